package broker

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
	"kstate/model/znode"
)

// Before inter-broker protocol 2.7-IV2, a leader changes an ISR by writing the partition's state
// znode itself. Some time later, it announces its changes to the controller by creating a
// notification znode. A broker announces a failed log directory in the same way, with any protocol.

// zkRetryBackoff is the pause before a write is repeated because the connection was lost.
const zkRetryBackoff = 50 * time.Millisecond

// Announcements batches the ISR changes that a broker has written to ZooKeeper until it is time to
// notify the controller.
//
// Kafka: ZkAlterPartitionManager.
type Announcements struct {
	changed    map[model.TopicPartition]bool
	lastChange time.Time
	lastSent   time.Time
}

// NewAnnouncements returns an empty batch for a broker that started at now.
func NewAnnouncements(now time.Time) *Announcements {
	return &Announcements{changed: map[model.TopicPartition]bool{}, lastSent: now}
}

// Add records an ISR change for tp. It reports whether this is the first change in the batch, in
// which case the caller must schedule a call to Due.
func (a *Announcements) Add(tp model.TopicPartition, now time.Time) (first bool) {
	first = !a.Waiting()
	a.changed[tp] = true
	a.lastChange = now
	return first
}

// Waiting reports whether any ISR changes have yet to be announced.
func (a *Announcements) Waiting() bool { return len(a.changed) > 0 }

// Due returns the batched partitions and clears the batch if it is time to notify the controller.
// That is the case once the last change is older than linger or the last notification is older than
// maxDelay. Until then, Due returns nil and the caller should try again later.
//
// Kafka: ZkAlterPartitionManager.maybePropagateIsrChanges.
func (a *Announcements) Due(now time.Time, linger, maxDelay time.Duration) []model.TopicPartition {
	if now.Sub(a.lastChange) <= linger && now.Sub(a.lastSent) <= maxDelay {
		return nil
	}

	partitions := slices.SortedFunc(maps.Keys(a.changed), model.TopicPartition.Compare)
	clear(a.changed)
	a.lastSent = now
	return partitions
}

// writeProposals writes the queued ISR changes to ZooKeeper, one at a time, until none is left.
//
// Kafka: ReplicationUtils.updateLeaderAndIsr.
func (proc *process) writeProposals() {
	for {
		batch := proc.nextBatchOrFinish()
		if len(batch) == 0 {
			return
		}

		for _, proposal := range batch {
			version, err := proc.writeState(proposal)
			if proc.ctx.Err() != nil {
				return
			}
			proc.updateIfAlive(func() { proc.handleWriteResult(proposal, version, err) })
		}
	}
}

// writeState writes a proposal to its partition's state znode, provided that the znode is still at
// the version that the leader knows. It returns the new version. If the connection is lost, the
// outcome is unknown, so it repeats the write.
func (proc *process) writeState(proposal *Proposal) (version int32, err error) {
	path := proc.withChroot(znode.TopicPartitionStatePath(proposal.TopicPartition))
	state := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: proposal.To, ControllerEpoch: proposal.ControllerEpoch}
	for {
		stat, err := proc.session.conn.Set(path, znode.EncodePartitionState(state), state.PartitionEpoch)
		switch {
		case err == nil:
			return stat.Version, nil
		case errors.Is(err, zk.ErrBadVersion):
			return proc.checkOwnWrite(path, state)
		case !isConnectionError(err) || proc.ctx.Err() != nil:
			return 0, fmt.Errorf("set %s at version %d: %w", path, state.PartitionEpoch, err)
		}

		if !proc.sleep(zkRetryBackoff) {
			return 0, proc.ctx.Err()
		}
	}
}

// checkOwnWrite resolves a version conflict. If the znode already has the wanted contents, it
// assumes that an earlier write succeeded but lost its response, and returns the znode's version.
func (proc *process) checkOwnWrite(path string, want model.LeaderIsrAndControllerEpoch) (version int32, err error) {
	data, stat, err := proc.session.conn.Get(path)
	if err != nil {
		return 0, fmt.Errorf("read %s after a version conflict: %w", path, err)
	}

	got, ok, err := znode.DecodePartitionState(path, data)
	isOwnWrite := ok && err == nil &&
		got.Leader == want.Leader &&
		got.LeaderEpoch == want.LeaderEpoch &&
		got.ControllerEpoch == want.ControllerEpoch &&
		got.Recovery == want.Recovery &&
		slices.Equal(got.ISR, want.ISR)
	if !isOwnWrite {
		return 0, fmt.Errorf("set %s at version %d: it is at %d: %w", path, want.PartitionEpoch, stat.Version, zk.ErrBadVersion)
	}
	return stat.Version, nil
}

// handleWriteResult applies the result of writeState. The caller must hold the cluster's lock.
func (proc *process) handleWriteResult(proposal *Proposal, version int32, err error) {
	proc.broker.emit(Event{Kind: ISRWritten, Partition: proposal.TopicPartition, Err: err})
	proc.replicas.ApplyWriteResult(proposal, version, err == nil)
	if err != nil {
		return
	}

	isFirst := proc.announcements.Add(proposal.TopicPartition, proc.cluster.clock.Now())
	if isFirst {
		proc.schedule(proc.broker.settings.ISRCheck, proc.checkAnnouncement)
	}
}

// checkAnnouncement notifies the controller of the batched ISR changes if they are due, or
// schedules another check.
func (proc *process) checkAnnouncement() {
	settings := &proc.broker.settings
	partitions := proc.announcements.Due(proc.cluster.clock.Now(), settings.ISRLinger, settings.ISRMaxDelay)
	if partitions == nil {
		proc.schedule(settings.ISRCheck, proc.checkAnnouncement)
		return
	}

	proc.cluster.spawn(func() {
		proc.createNotification(ISRAnnounced, znode.IsrChangePath(""), znode.EncodeIsrChange(partitions))
	})
}

// announceDirFailure notifies the controller that a log directory has failed.
func (proc *process) announceDirFailure() {
	proc.createNotification(DirAnnounced, znode.LogDirEventPath(""), znode.EncodeLogDirEvent(proc.broker.id))
}

// createNotification creates a sequential znode and emits an event of the given kind. It retries if
// the connection is lost, since a duplicate notification does no harm.
func (proc *process) createNotification(kind Kind, pathPrefix string, data []byte) {
	path := proc.withChroot(pathPrefix)
	var err error
	for {
		_, err = proc.session.conn.Create(path, data, zk.FlagSequence, zk.WorldACL(zk.PermAll))
		if !isConnectionError(err) {
			break
		}
		if !proc.sleep(zkRetryBackoff) {
			return
		}
	}

	if err != nil {
		err = fmt.Errorf("create %s: %w", path, err)
	}
	proc.emitIfAlive(Event{Kind: kind, Err: err})
}

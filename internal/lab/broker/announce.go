package broker

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/model"

	"github.com/go-zookeeper/zk"
)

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
	a.changed[tp], a.lastChange = true, now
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
	tps := slices.SortedFunc(maps.Keys(a.changed), model.TopicPartition.Compare)
	clear(a.changed)
	a.lastSent = now
	return tps
}

// writeProposals writes the ISR as leaders did before AlterPartition: a plain set
// of the state znode at the version that the leader knows.
// Kafka: ReplicationUtils.updateLeaderAndIsr.
func (r *process) writeProposals() {
	for batch := r.nextProposals(); len(batch) > 0; {
		x := batch[0]
		version, err := r.writeState(x)
		if r.ctx.Err() != nil {
			return
		}
		r.broker.cluster.update(func() {
			if !r.alive() {
				return
			}
			r.broker.emit(Event{Kind: ISRWritten, Partition: x.TopicPartition, Err: err})
			r.replicas.Written(x, version, err == nil)
			if err == nil && r.announcements.Add(x.TopicPartition, r.broker.cluster.clock.Now()) {
				r.schedule(r.broker.settings.ISRCheck, r.checkAnnouncement)
			}
		})
		if batch = batch[1:]; len(batch) == 0 {
			batch = r.nextProposals()
		}
	}
}

// nextProposals takes all that wait. If there are none, the sending ends.
func (r *process) nextProposals() (batch []*Proposal) {
	r.broker.cluster.update(func() {
		if r.alive() {
			batch = r.replicas.Proposals()
		}
		r.sendingProposals = len(batch) > 0
	})
	return batch
}

// writeState returns the new version. After a lost connection the outcome is
// unknown, so the write is repeated; a conflict with equal content is our own
// write, whose reply was lost.
func (r *process) writeState(x *Proposal) (int32, error) {
	path := r.path(model.TopicPartitionStatePath(x.TopicPartition))
	record := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: x.To, ControllerEpoch: x.ControllerEpoch}
	for {
		stat, err := r.session.conn.Set(path, model.EncodePartitionState(record), x.To.PartitionEpoch)
		switch {
		case err == nil:
			return stat.Version, nil
		case errors.Is(err, zk.ErrBadVersion):
			return r.checkOwnWrite(path, record)
		case !isConnectionError(err) || r.ctx.Err() != nil:
			return 0, fmt.Errorf("set %s at version %d: %w", path, x.To.PartitionEpoch, err)
		}
		if !r.sleep(redialBackoff) {
			return 0, r.ctx.Err()
		}
	}
}

func (r *process) checkOwnWrite(path string, want model.LeaderIsrAndControllerEpoch) (int32, error) {
	data, stat, err := r.session.conn.Get(path)
	if err != nil {
		return 0, fmt.Errorf("read %s after a version conflict: %w", path, err)
	}
	got, ok, err := model.DecodePartitionState(path, data)
	same := ok && err == nil && got.Leader == want.Leader && got.LeaderEpoch == want.LeaderEpoch &&
		got.ControllerEpoch == want.ControllerEpoch && got.Recovery == want.Recovery && slices.Equal(got.ISR, want.ISR)
	if !same {
		return 0, fmt.Errorf("set %s at version %d: it is at %d: %w", path, want.PartitionEpoch, stat.Version, zk.ErrBadVersion)
	}
	return stat.Version, nil
}

// checkAnnouncement notifies the controller of the batched ISR changes if they are due, or
// schedules another check.
func (r *process) checkAnnouncement() {
	tps := r.announcements.Due(r.broker.cluster.clock.Now(), r.broker.settings.ISRLinger, r.broker.settings.ISRMaxDelay)
	if tps == nil {
		r.schedule(r.broker.settings.ISRCheck, r.checkAnnouncement)
		return
	}
	r.broker.cluster.spawn(func() { r.createNotification(ISRAnnounced, model.IsrChangePath(""), model.EncodeIsrChange(tps)) })
}

// announceDirFailure tells the controller that a log directory has failed.
func (r *process) announceDirFailure() {
	r.createNotification(DirAnnounced, model.LogDirEventPath(""), model.EncodeLogDirEvent(r.broker.id))
}

// createNotification makes a sequential znode, and repeats what a lost connection swallowed:
// a second notification does no harm.
func (r *process) createNotification(kind Kind, path string, data []byte) {
	var err error
	for {
		_, err = r.session.conn.Create(r.path(path), data, zk.FlagSequence, zk.WorldACL(zk.PermAll))
		if !isConnectionError(err) {
			break
		}
		if !r.sleep(redialBackoff) {
			return
		}
	}
	if err != nil {
		err = fmt.Errorf("create %s: %w", r.path(path), err)
	}
	r.emit(Event{Kind: kind, Err: err})
}

package whatif

import (
	"cmp"
	"errors"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Difference describes what changed between two states of a cluster. It includes any data lost
// along the way, which the final state alone doesn't reveal.
type Difference struct {
	// Changes in availability. A partition counts as online only if its leader really acts as one.
	Offline  []model.TopicPartition // have gone offline
	Online   []model.TopicPartition // have come online
	Refusing []model.TopicPartition // now reject acks=all writes, or make them wait for a broker that is down

	// Lost data.
	Lost   []model.TopicPartition // have lost records, or may have
	Losses []Loss                 // the details for Lost
	Gone   []string               // topics that have been deleted
	Erased []string               // topics whose records a broker has deleted, even if the deletion is stuck

	// Rejecting lists the replicas of changed partitions that don't obey the controller. Such a
	// partition looks healthy in ZooKeeper, but is dead or will be after its next leader change.
	Rejecting []RejectingReplica
	// Stranded partitions have a follower that stays out of sync until the leader epoch reaches the
	// epoch of its log.
	Stranded []model.TopicPartition
	// Guessed partitions had lost their state znode, so their new leader may not have been in sync.
	Guessed []model.TopicPartition
	// Unsure partitions have a smaller ISR than before, and their min.insync.replicas is unknown.
	Unsure []Shrunk

	// NoController says why the cluster no longer has a working controller. It is nil if it has one.
	NoController error
	// NeverIdle is true if the controller works, but keeps giving itself new work.
	NeverIdle bool
}

// Shrunk describes a partition whose ISR has shrunk and whose min.insync.replicas is unknown.
type Shrunk struct {
	model.TopicPartition
	InSync  int                 // the new size of the ISR
	Missing *state.MissingFacts // why min.insync.replicas is unknown
}

// Compare returns the differences between two Copies. The second must be a fork of the first.
func Compare(before, after *Copy) *Difference {
	return compare(clusterState{view: before.engine.View(), brokers: before.brokers}, after)
}

// Since returns the changes made to c since it was copied from the given cluster. It requires c to
// have a controller.
func (c *Copy) Since(part *state.Cluster) *Difference {
	return compare(clusterState{view: part.View(), brokers: newBrokers(c.brokers.original)}, c)
}

// A clusterState is one side of a comparison.
type clusterState struct {
	view    *model.View // the controller's in-memory state
	brokers *brokers
}

// hasLiveLeader reports whether p is online and its leader is up. The partition's state alone is
// not enough, because it stays OnlinePartition when its leader replica is removed.
func (s clusterState) hasLiveLeader(p *model.Partition) bool {
	return p.State == model.OnlinePartition && s.view.IsLiveOrShuttingDown(p.Leader())
}

// isServed reports whether p has a live leader, and that broker has accepted the role.
func (s clusterState) isServed(tp model.TopicPartition, p *model.Partition) bool {
	return s.hasLiveLeader(p) && s.brokers.leads(tp, p.Leader())
}

// compare returns the differences between an earlier state and the current state of c.
func compare(before clusterState, c *Copy) *Difference {
	after := clusterState{view: c.engine.View(), brokers: c.brokers}

	// The brokers only append to these lists, so the entries after the earlier ones are new.
	d := &Difference{
		Losses: after.brokers.losses[len(before.brokers.losses):],
		Erased: after.brokers.erasedTopics[len(before.brokers.erasedTopics):],
	}
	d.Lost = partitionsOf(d.Losses)

	if !c.engine.IsActive() {
		notElected := errors.New("no broker becomes the controller")
		d.NoController = cmp.Or(c.engine.TakeoverError(), c.firstEventErr, notElected)
		return d
	}

	d.NeverIdle = c.neverIdle

	changes := model.DiffViews(before.view, after.view)
	for _, topic := range changes.Topics {
		if topic.After == nil {
			d.Gone = append(d.Gone, topic.Name)
		}
	}

	minISR := before.brokers.original.MinISR()
	for _, change := range changes.Partitions {
		d.addPartition(change, before, after, minISR)
	}
	return d
}

// addPartition adds one changed partition to the lists of d that apply to it.
func (d *Difference) addPartition(change model.PartitionDiff, before, after clusterState, minISR *state.MinISR) {
	tp := change.TopicPartition
	wasServed := before.isServed(tp, change.Before)
	isServed := after.isServed(tp, change.After)

	// Has the partition's availability changed?
	switch {
	case wasServed && !isServed:
		d.Offline = append(d.Offline, tp)
	case isServed && !wasServed:
		d.Online = append(d.Online, tp)
		if after.brokers.hasStrandedFollower(tp) {
			d.Stranded = append(d.Stranded, tp)
		}
	}

	// Does the leader that ZooKeeper shows hide a problem?
	if after.hasLiveLeader(change.After) {
		if !after.view.IsQueued(tp.Topic) {
			d.Rejecting = append(d.Rejecting, after.brokers.rejectingReplicas(after.view, tp, change.After)...)
		}
		if !wasServed && hasLostISR(before.brokers.original, tp) {
			d.Guessed = append(d.Guessed, tp)
		}
	}

	// Does the partition still accept acks=all writes?
	if !isServed {
		return
	}
	writes := minISR.TakesWrites(after.view, tp, change.After)
	if writes.Verdict == state.No {
		alreadyRefused := wasServed && minISR.TakesWrites(before.view, tp, change.Before).Verdict == state.No
		if !alreadyRefused {
			d.Refusing = append(d.Refusing, tp)
		}
	}
	inSync := len(change.After.ISR())
	if wasServed && writes.Missing != nil && inSync < len(change.Before.ISR()) {
		d.Unsure = append(d.Unsure, Shrunk{TopicPartition: tp, InSync: inSync, Missing: writes.Missing})
	}
}

// Dismiss removes the conditional losses in topics for which isRuledOut returns true. Definite
// losses are kept.
func (d *Difference) Dismiss(isRuledOut func(topic string) bool) {
	dismissed := func(l Loss) bool { return !l.IsCertain() && isRuledOut(l.Topic) }
	d.Losses = slices.DeleteFunc(slices.Clone(d.Losses), dismissed)
	d.Lost = partitionsOf(d.Losses)
}

// Names returns the names of the given partitions, such as "orders-0".
func Names(partitions []model.TopicPartition) []string {
	var names []string
	for _, tp := range partitions {
		names = append(names, tp.String())
	}
	return names
}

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
	Offline  []model.TopicPartition // were online; one whose new leader does not lead is offline
	Online   []model.TopicPartition // were not online
	Refusing []model.TopicPartition // refuse producers with acks=all, or let them wait for a broker that is down
	Lost     []model.TopicPartition // have lost records, or may have
	Losses   []Loss                 // the same in detail
	Gone     []string               // topics that have been deleted
	Erased   []string               // topics of which a broker has deleted records, also if the deletion is stuck
	// Rejecting are replicas of changed partitions that don't follow the controller: ZooKeeper looks well, but
	// the partition is dead, or will be after the next change of its leader.
	Rejecting []RejectingReplica
	// Stranded partitions have a follower that stays out of sync until the leader epoch reaches that of its log.
	Stranded []model.TopicPartition
	// Guessed partitions had lost their state, and have got a leader of which nobody knows whether it was in sync.
	Guessed []model.TopicPartition
	// Unsure partitions have fewer replicas in sync than before, and nobody knows how many they need.
	Unsure []Shrunk
	// NoController says why no controller works any more. It is nil if one does.
	NoController error
}

// Shrunk describes a partition whose ISR has shrunk and whose min.insync.replicas is unknown.
type Shrunk struct {
	model.TopicPartition
	InSync  int
	Missing *state.MissingFacts // why min.insync.replicas is not known
}

// Compare returns the differences between two Copies. The second must be a fork of the first.
func Compare(before, after *Copy) *Difference {
	return compare(before.engine.View(), before.brokers, after)
}

// Since returns the changes made to c since it was copied from the given cluster. It requires c to
// have a controller.
func (c *Copy) Since(part *state.Cluster) *Difference {
	return compare(part.View(), newBrokers(c.brokers.original), c)
}

func compare(was *model.View, before *brokers, after *Copy) *Difference {
	is := after.engine.View()
	d := &Difference{Losses: after.brokers.losses[len(before.losses):], Erased: after.brokers.erasedTopics[len(before.erasedTopics):]}
	d.Lost = partitionsOf(d.Losses)
	if !after.engine.IsActive() {
		d.NoController = cmp.Or(after.engine.TakeoverError(), after.firstEventErr, errors.New("no broker becomes the controller"))
		return d
	}
	minISR := before.original.MinISR()
	diff := model.DiffViews(was, is)
	for _, t := range diff.Topics {
		if t.After == nil {
			d.Gone = append(d.Gone, t.Name)
		}
	}
	for _, x := range diff.Partitions {
		tp, p, q := x.TopicPartition, x.Before, x.After
		wasLed, isLed := led(was, p) && before.leads(tp, p.Leader()), led(is, q) && after.brokers.leads(tp, q.Leader())
		if isLed && !wasLed && after.brokers.hasStrandedFollower(tp) {
			d.Stranded = append(d.Stranded, tp)
		}
		if led(is, q) && !is.IsQueued(tp.Topic) {
			d.Rejecting = append(d.Rejecting, after.brokers.rejectingReplicas(is, tp, q)...)
		}
		if led(is, q) && !wasLed && hasLostISR(before.original, tp) {
			d.Guessed = append(d.Guessed, tp)
		}
		switch {
		case wasLed && !isLed:
			d.Offline = append(d.Offline, tp)
		case isLed && !wasLed:
			d.Online = append(d.Online, tp)
		}
		if !isLed {
			continue
		}
		writes := minISR.TakesWrites(is, tp, q)
		if writes.Verdict == state.No && !(wasLed && minISR.TakesWrites(was, tp, p).Verdict == state.No) {
			d.Refusing = append(d.Refusing, tp)
		}
		if wasLed && writes.Missing != nil && len(q.ISR()) < len(p.ISR()) {
			d.Unsure = append(d.Unsure, Shrunk{tp, len(q.ISR()), writes.Missing})
		}
	}
	return d
}

// Dismiss removes the conditional losses in topics for which isRuledOut returns true. Definite
// losses are kept.
func (d *Difference) Dismiss(isRuledOut func(topic string) bool) {
	d.Losses = slices.DeleteFunc(slices.Clone(d.Losses), func(l Loss) bool { return !l.IsCertain() && isRuledOut(l.Topic) })
	d.Lost = partitionsOf(d.Losses)
}

// led reports whether p is online and its leader is up. The state alone is not enough, because a
// partition stays in OnlinePartition when its leader replica is removed.
func led(v *model.View, p *model.Partition) bool {
	return p.State == model.OnlinePartition && v.IsLiveOrShuttingDown(p.Leader())
}

// Names returns the names of the given partitions, such as "orders-0".
func Names(list []model.TopicPartition) []string {
	var out []string
	for _, tp := range list {
		out = append(out, tp.String())
	}
	return out
}

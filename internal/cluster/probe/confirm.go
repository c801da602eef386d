package probe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// ErrNoSecondRead is wrapped by the error that Ask returns if it can't reread ZooKeeper.
var ErrNoSecondRead = errors.New("ZooKeeper can't be read again, to compare it with the brokers")

// confirm rereads the relevant znodes and records the problems that were still present when the
// brokers were rechecked. It skips any problem whose znodes have changed in the meantime, because the
// brokers may have been right about the newer state.
func (r *round) confirm(ctx context.Context, s *suspects, read Read, answers *state.BrokerAnswers) error {
	fresh, err := r.rereadZnodes(s, read)
	if err != nil {
		return err
	}

	for _, b := range r.brokers {
		if r.hasLeft(b, fresh) {
			b.setContact(state.Left, "it stopped or restarted meanwhile")
		}
	}
	r.confirmController(fresh)

	unchanged := map[model.TopicPartition]bool{}
	for _, tp := range sortedPartitions(s.partitions) {
		if r.isUnchanged(tp, fresh) && !r.hasBusyReplica(tp) {
			unchanged[tp] = true
			r.confirmPartition(tp, answers)
		}
	}

	r.confirmStrays(fresh)

	symptoms := &answers.Symptoms
	confirmUnregistered(s, fresh, symptoms)
	symptoms.MissingTopics = r.findMissingTopics(ctx, fresh)
	symptoms.StalledFollowers = r.findStalledFollowers(ctx, unchanged)
	symptoms.Overruns = r.findOverruns(unchanged)
	symptoms.Hanging = r.findHangingTransactions(unchanged)
	return nil
}

// rereadZnodes returns a cluster that holds only the znodes in pathsToReread, as they are now.
func (r *round) rereadZnodes(s *suspects, read Read) (*state.Cluster, error) {
	znodes, err := model.ReadZnodes(read, "look again", r.pathsToReread(s)...)

	// A znode that was already unreadable before the round is no reason to fail.
	fresh := state.NewCluster(r.cluster.Config())
	for _, z := range znodes {
		_, wasUnreadable := r.cluster.ZnodeError(z.Path)
		if z.Err != "" && !wasUnreadable {
			return nil, fmt.Errorf("%w: %w", ErrNoSecondRead, err)
		}
		fresh.Apply(z)
	}
	return fresh, nil
}

// pathsToReread returns the sorted paths of the broker registrations, and of the znodes against which
// the suspects and stray logs must be checked.
func (r *round) pathsToReread(s *suspects) []string {
	paths := map[string]bool{}
	addTopic := func(name string) {
		if model.CheckPath(znode.TopicPath(name)) == nil {
			paths[znode.TopicPath(name)] = true
			paths[znode.DeleteTopicPath(name)] = true
		}
	}
	addPartition := func(tp model.TopicPartition) {
		addTopic(tp.Topic)
		paths[znode.TopicPartitionStatePath(tp)] = true
	}

	for _, b := range r.brokers {
		paths[znode.BrokerIDPath(b.id)] = true
		if b.current.otherController != nil {
			paths[znode.ControllerPath] = true
		}
		if tp, found := r.shutdownIndicator(b); found {
			addPartition(tp)
		}
		for _, tp := range b.current.strays {
			addTopic(tp.Topic)
		}
	}
	for _, z := range s.zombies {
		paths[znode.BrokerIDPath(z.Broker)] = true
	}
	for _, h := range s.hung {
		paths[znode.BrokerIDPath(h.Broker)] = true
	}
	for tp := range s.partitions {
		addPartition(tp)
	}
	return slices.Sorted(maps.Keys(paths))
}

// isUnchanged reports whether tp still has the replicas and state that it had before the round, and
// its topic has been neither queued for deletion nor recreated.
func (r *round) isUnchanged(tp model.TopicPartition, fresh *state.Cluster) bool {
	before := r.view.Partition(tp)
	after := fresh.View().Partition(tp)
	if after == nil || after.Assignment == nil || after.Leadership == nil {
		return false
	}

	return slices.Equal(before.Assignment.Replicas, after.Assignment.Replicas) &&
		before.Leadership.PartitionEpoch == after.Leadership.PartitionEpoch &&
		!fresh.View().IsQueued(tp.Topic) &&
		fresh.TopicCzxid(tp.Topic) == r.cluster.TopicCzxid(tp.Topic)
}

// hasLeft reports whether b stopped, restarted or began to shut down during the round.
func (r *round) hasLeft(b *broker, fresh *state.Cluster) bool {
	registered := fresh.View().Broker(b.id)
	return registered == nil || registered.Epoch != b.Epoch || r.hasBegunShutdown(b, fresh)
}

// hasBegunShutdown reports whether the controller has removed b from the ISR of the partition chosen
// by shutdownIndicator. It requires a higher leader epoch, because the epoch stays the same when a
// leader drops a follower.
func (r *round) hasBegunShutdown(b *broker, fresh *state.Cluster) bool {
	tp, found := r.shutdownIndicator(b)
	if !found {
		return false
	}

	before := r.view.Leadership(tp)
	after := fresh.View().Leadership(tp)
	return after != nil && !slices.Contains(after.ISR, b.id) && after.LeaderEpoch > before.LeaderEpoch
}

// shutdownIndicator picks a partition that can reveal whether the unresponsive broker b has begun a
// controlled shutdown. A shutdown would remove b from that partition's ISR. It returns false if b
// responded or no partition is suitable.
func (r *round) shutdownIndicator(b *broker) (tp model.TopicPartition, found bool) {
	if b.Contact == state.Answered {
		return model.TopicPartition{}, false
	}

	for t := range r.view.Topics() {
		for n, p := range t.Partitions() {
			sharesISR := len(p.ISR()) > 1 && slices.Contains(p.ISR(), b.id)
			if sharesISR && !p.Reassigning && !r.view.IsQueued(t.Name) {
				return model.TP(t.Name, n), true
			}
		}
	}
	return model.TopicPartition{}, false
}

package shadow

import (
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A deletion is an entry in the deletionLedger. It records the progress that has been reported for
// one topic deletion. It is also used for a topic whose znodes are disappearing without a request.
type deletion struct {
	// The topic's znode.
	czxid      int64  // distinguishes it from a later topic of the same name
	assignment []byte // its last known data

	// Times are in Unix milliseconds.
	trackedSince int64
	goneAt       int64 // when the ledger found the topic gone; 0 until then

	// The evidence that the controller deleted the topic, rather than somebody by hand.
	requested   bool           // a deletion request was seen, and was not withdrawn
	seenBrokers map[int32]bool // the brokers that were registered at some time during the deletion

	// The controller's state according to the reported steps.
	queued     bool // the topic is in topicsToBeDeleted
	partitions map[model.TopicPartition]model.PartitionState
	replicas   map[model.Replica]model.ReplicaState
}

// isGone reports whether the topic's znode has been deleted, even if a new topic has since been
// created with the same name.
func (d *deletion) isGone(tree *znodes.Tree, topic string) bool {
	node := tree.Find(znode.TopicPath(topic))
	return node == nil || node.Czxid != d.czxid
}

// foundGone reports whether finish has already noticed that the topic is gone.
func (d *deletion) foundGone() bool { return d.goneAt != 0 }

// controllerCouldDelete reports whether the controller could have deleted the topic with the given
// replicas. That takes a request, and it takes each replica's broker, because the controller waits
// for a broker that is down.
func (d *deletion) controllerCouldDelete(replicas []model.Replica) bool {
	for _, replica := range replicas {
		if !deletionHasStarted(d.replicas[replica]) && !d.seenBrokers[replica.Broker] {
			return false
		}
	}
	return d.requested
}

// assignedReplicas returns the replicas in the topic's last known assignment. An invalid assignment
// has none.
func (d *deletion) assignedReplicas(topic string) []model.Replica {
	assignment, _, _ := znode.DecodeTopic(znode.TopicPath(topic), d.assignment)

	var replicas []model.Replica
	for _, p := range assignment.Partitions {
		for _, broker := range p.Replicas {
			replicas = append(replicas, model.Replica{TopicPartition: model.TP(topic, p.Partition), Broker: broker})
		}
	}
	return replicas
}

// copyStates initializes the states of the replicas that the engine knows, and of their partitions.
func (d *deletion) copyStates(view *model.View, topic string) {
	for _, replica := range d.assignedReplicas(topic) {
		tp := replica.TopicPartition
		state := view.ReplicaState(replica)
		if state != model.NoReplicaState && slices.Contains(view.Assignment(tp).Replicas, replica.Broker) {
			d.replicas[replica] = state
			d.partitions[tp] = view.PartitionState(tp)
		}
	}
}

func (d *deletion) addRegisteredBrokers(tree *znodes.Tree) {
	ids := tree.Find(znode.BrokerIDsPath)
	if ids == nil {
		return
	}
	for name := range ids.Children() {
		if id, ok := znode.ParseID(name); ok {
			d.seenBrokers[id] = true
		}
	}
}

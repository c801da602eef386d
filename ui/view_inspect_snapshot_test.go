package ui

import (
	"fmt"
	"strings"

	"kstate/internal/statetree"
	"kstate/internal/util/text"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/words"
)

// An inspectSnapshot lists the rows that the Inspect view's tree should have, as a reference for
// TestInspectMarksWhatEachStepChanged. A row's ID is its path:
//
//	Controller/allTopics/orders/0               a partition in the controller's memory
//	Controller/partitionStates/OnlinePartition  a group of partitions
//	/brokers/ids/1                              a znode
//
// Each row has a description. It is not the text on the screen, but changes exactly when the row does.
type inspectSnapshot struct {
	rows map[statetree.ID]string

	// members has the partitions or replicas in each group, and in the field above it, with their groups' names.
	members map[statetree.ID]map[string]string
}

// controllerRow returns the ID of the row at a path below Controller.
func controllerRow(path string) statetree.ID { return statetree.ID("Controller/" + path) }

// inspectGroupedFields are the controller's fields that the tree shows in groups, by state or by leader.
var inspectGroupedFields = []string{"partitionStates", "replicaStates", "partitionLeadershipInfo"}

// inspectOmittedFields are the controller's fields that a snapshot lacks. The request queues can change at
// any time, when a broker responds, and a moment in the past may not have the other three.
var inspectOmittedFields = []string{"request queues", "request batch", "config", "watches"}

func newInspectSnapshot(moment *history.Moment, tree *znodes.Tree) inspectSnapshot {
	view := moment.View
	s := inspectSnapshot{rows: map[statetree.ID]string{}, members: map[statetree.ID]map[string]string{}}
	s.rows[statetree.Controller] = fmt.Sprintf("epoch %d, zkVersion %d", view.Epoch, view.EpochZkVersion)
	s.putName("replicasOnOfflineDirs") // the test fails no log directories
	s.putf("event queue", "%d events", moment.QueueLen)
	s.putBrokers(view)
	s.putDeletions(view)
	s.putReassignments(view)
	s.putTopics(view)
	s.putZnodes(tree)
	return s
}

// putf adds the row at a path below Controller, with a formatted description.
func (s inspectSnapshot) putf(path, format string, args ...any) {
	s.rows[controllerRow(path)] = fmt.Sprintf(format, args...)
}

// putName adds a row that has nothing but its name.
func (s inspectSnapshot) putName(path string) { s.rows[controllerRow(path)] = "" }

func (s inspectSnapshot) putBrokers(view *model.View) {
	s.putf("liveBrokers", "brokers %v", view.LiveOrShuttingDown())
	for _, id := range view.LiveOrShuttingDown() {
		s.putName("liveBrokers/" + text.Itoa(id))
	}
	for _, broker := range view.Brokers() {
		s.putf("liveBrokers/"+text.Itoa(broker.ID), "registration %v", broker)
	}

	s.putf("shuttingDownBrokerIds", "brokers %v", view.ShuttingDown())
	for _, id := range view.ShuttingDown() {
		s.putName("shuttingDownBrokerIds/" + text.Itoa(id))
	}
}

func (s inspectSnapshot) putDeletions(view *model.View) {
	sets := map[string]*model.TopicSet{
		"topicsToBeDeleted":           &view.TopicsToBeDeleted,
		"topicsWithDeletionStarted":   &view.TopicsWithDeletionStarted,
		"topicsIneligibleForDeletion": &view.TopicsIneligibleForDeletion,
	}
	for name, set := range sets {
		s.putf(name, "topics %v", set.Slice())
		for topic := range set.All() {
			s.putName(name + "/" + topic)
		}
	}

	// The row of an ineligible topic also changes with the reason.
	for topic := range view.TopicsIneligibleForDeletion.All() {
		s.putf("topicsIneligibleForDeletion/"+topic, "reason %v", view.IneligibleReason(topic))
	}
}

func (s inspectSnapshot) putReassignments(view *model.View) {
	s.putf("partitionsBeingReassigned", "%d partitions", view.ReassigningCount())

	// Unlike Topics and Partitions, Entries includes a deleted topic's partitions, which can stay in this set.
	for topic := range view.Entries() {
		for n, partition := range topic.Entries() {
			if partition.Reassigning {
				s.putName("partitionsBeingReassigned/" + topic.Name + "-" + text.Itoa(n))
			}
		}
	}
}

func (s inspectSnapshot) putTopics(view *model.View) {
	s.putf("allTopics", "%d topics", view.TopicCount)
	for _, name := range inspectGroupedFields {
		s.putName(name) // the field has a row even without groups
	}

	for topic := range view.Topics() {
		s.putf("allTopics/"+topic.Name, "id %v, %d partitions", topic.ID, topic.PartitionCount())
		for n, partition := range topic.Partitions() {
			s.putPartition(model.TP(topic.Name, n), partition)
		}
	}
}

// putPartition adds a partition and its replicas, both below their topic and to their groups.
func (s inspectSnapshot) putPartition(tp model.TopicPartition, p *model.Partition) {
	leaderAndISR := ""
	if p.Leadership != nil {
		leaderAndISR = words.LeaderAndISRText(p.Leadership)
	}
	path := "allTopics/" + tp.Topic + "/" + text.Itoa(tp.Partition)
	name := tp.String()

	s.putf(path, "state %v, reassigning %t, replicas %v, adding %v, removing %v, %s",
		p.State, p.Reassigning, p.Assignment.Replicas, p.Assignment.Adding, p.Assignment.Removing, leaderAndISR)
	s.addToGroup("partitionStates", words.OrNone(p.State.String()), name, "")
	s.addToGroup("partitionLeadershipInfo", model.LeaderName(p.Leader()), name, leaderAndISR)

	for _, replica := range p.Replicas {
		s.putf(path+"/"+text.Itoa(replica.Broker), "replica %+v", replica)
		s.addToGroup("replicaStates", words.OrNone(replica.State.String()), name+"@"+text.Itoa(replica.Broker), "")
	}
}

// addToGroup adds a member to a group and to the field above it. Both rows change when its details do.
func (s inspectSnapshot) addToGroup(fieldName, group, member, details string) {
	for _, id := range []statetree.ID{controllerRow(fieldName), controllerRow(fieldName + "/" + group)} {
		s.rows[id] += fmt.Sprintf("%s in %s %s\n", member, group, details)
		if s.members[id] == nil {
			s.members[id] = map[string]string{}
		}
		s.members[id][member] = group
	}
}

// putZnodes adds each znode that the tree shows. It hides delegation tokens.
func (s inspectSnapshot) putZnodes(tree *znodes.Tree) {
	tree.Walk("/", func(path string, node *znodes.Node) bool {
		if !strings.HasPrefix(path, znode.DelegationTokenPath+"/") {
			s.rows[statetree.ID(path)] = fmt.Sprint("mzxid ", node.Mzxid)
		}
		return true
	})
}

// changesSince returns the change of each row that is in either snapshot.
func (s inspectSnapshot) changesSince(before inspectSnapshot) map[statetree.ID]statetree.Change {
	changes := map[statetree.ID]statetree.Change{}
	for id := range before.rows {
		changes[id] = statetree.Removed // unless the next loop finds it
	}
	for id, value := range s.rows {
		oldValue, existed := before.rows[id]
		switch {
		case !existed:
			changes[id] = statetree.Added
		case value != oldValue:
			changes[id] = statetree.Modified
		default:
			changes[id] = statetree.Unchanged
		}
	}
	return changes
}

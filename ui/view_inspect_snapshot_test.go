package ui

import (
	"fmt"
	"strings"

	"kstate/internal/statetree"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/ui/internal/words"
)

// An inspectSnapshot lists the rows that the Inspect view's tree should have, as a reference for
// TestInspectMarksWhatEachStepChanged. A key is a row's path:
//
//	Controller/allTopics/orders/0               a partition in the controller's memory
//	Controller/partitionStates/OnlinePartition  a group of partitions
//	/brokers/ids/1                              a znode
//
// A value is not the row's text on the screen, but any text that changes exactly when the row does. The
// value of a group, and of the field above it, has a line "MEMBER GROUP DETAILS" for each member.
type inspectSnapshot map[statetree.ID]string

// inspectGroupedFields are the controller's fields that the tree shows in groups, by state or by leader.
var inspectGroupedFields = []string{"partitionStates", "replicaStates", "partitionLeadershipInfo"}

// inspectOmittedFields are the controller's fields that a snapshot lacks. The request queues can change at
// any time, when a broker responds, and a moment in the past may not have the other three.
var inspectOmittedFields = []string{"request queues", "request batch", "config", "watches"}

func newInspectSnapshot(moment *model.Moment, tree *znodes.Tree) inspectSnapshot {
	view := moment.View
	s := inspectSnapshot{
		"Controller":                       fmt.Sprint(view.Epoch, view.EpochZkVersion),
		"Controller/replicasOnOfflineDirs": "", // the test fails no log directories
	}
	s.put("event queue", moment.QueueLen)
	s.putBrokers(view)
	s.putDeletions(view)
	s.putReassignments(view)
	s.putTopics(view)
	s.putZnodes(tree)
	return s
}

// put sets the row at a path below Controller.
func (s inspectSnapshot) put(path string, values ...any) {
	s[statetree.ID("Controller/"+path)] = fmt.Sprintln(values...)
}

func (s inspectSnapshot) putBrokers(view *model.View) {
	s.put("liveBrokers", view.LiveOrShuttingDown())
	for _, id := range view.LiveOrShuttingDown() {
		s.put("liveBrokers/" + itoa(id))
	}
	for _, broker := range view.Brokers() {
		s.put("liveBrokers/"+itoa(broker.ID), broker)
	}

	s.put("shuttingDownBrokerIds", view.ShuttingDown())
	for _, id := range view.ShuttingDown() {
		s.put("shuttingDownBrokerIds/" + itoa(id))
	}
}

func (s inspectSnapshot) putDeletions(view *model.View) {
	sets := map[string]*model.TopicSet{
		"topicsToBeDeleted":           &view.TopicsToBeDeleted,
		"topicsWithDeletionStarted":   &view.TopicsWithDeletionStarted,
		"topicsIneligibleForDeletion": &view.TopicsIneligibleForDeletion,
	}
	for name, set := range sets {
		s.put(name, set.Slice())
		for topic := range set.All() {
			s.put(name + "/" + topic)
		}
	}

	// The row of an ineligible topic also changes with the reason.
	for topic := range view.TopicsIneligibleForDeletion.All() {
		s.put("topicsIneligibleForDeletion/"+topic, view.IneligibleReason(topic))
	}
}

func (s inspectSnapshot) putReassignments(view *model.View) {
	s.put("partitionsBeingReassigned", view.ReassigningCount())

	// Unlike Topics and Partitions, Entries includes a deleted topic's partitions, which can stay in this set.
	for topic := range view.Entries() {
		for n, partition := range topic.Entries() {
			if partition.Reassigning {
				s.put("partitionsBeingReassigned/" + topic.Name + "-" + itoa(n))
			}
		}
	}
}

func (s inspectSnapshot) putTopics(view *model.View) {
	s.put("allTopics", view.TopicCount)
	for _, name := range inspectGroupedFields {
		s.put(name) // the field has a row even without groups
	}

	for topic := range view.Topics() {
		s.put("allTopics/"+topic.Name, topic.ID, topic.PartitionCount())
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
	path := "allTopics/" + tp.Topic + "/" + itoa(tp.Partition)
	name := tp.String()

	s.put(path, p.State, p.Reassigning, p.Assignment.Replicas, p.Assignment.Adding, p.Assignment.Removing, leaderAndISR)
	s.addToGroup("partitionStates", words.OrNone(p.State.String()), name, "")
	s.addToGroup("partitionLeadershipInfo", model.LeaderName(p.Leader()), name, leaderAndISR)

	for _, replica := range p.Replicas {
		s.put(path+"/"+itoa(replica.Broker), replica)
		s.addToGroup("replicaStates", words.OrNone(replica.State.String()), name+"@"+itoa(replica.Broker), "")
	}
}

func (s inspectSnapshot) addToGroup(fieldName, group, member, details string) {
	line := fmt.Sprintln(member, group, details)
	s[statetree.ID("Controller/"+fieldName)] += line
	s[statetree.ID("Controller/"+fieldName+"/"+group)] += line
}

// putZnodes adds each znode that the tree shows. It hides delegation tokens.
func (s inspectSnapshot) putZnodes(tree *znodes.Tree) {
	tree.Walk("/", func(path string, node *znodes.Node) bool {
		if !strings.HasPrefix(path, model.DelegationTokenPath+"/") {
			s[statetree.ID(path)] = fmt.Sprint(node.Mzxid)
		}
		return true
	})
}

// groupByMember returns the members of a group or of a grouped field, each with the name of its group.
func (s inspectSnapshot) groupByMember(id statetree.ID) map[string]string {
	groups := map[string]string{}
	for line := range strings.Lines(strings.TrimSpace(s[id])) {
		columns := strings.Fields(line)
		groups[columns[0]] = columns[1]
	}
	return groups
}

// changesSince returns the change of each row that is in either snapshot.
func (s inspectSnapshot) changesSince(before inspectSnapshot) map[statetree.ID]statetree.Change {
	changes := map[statetree.ID]statetree.Change{}
	for id := range before {
		changes[id] = statetree.Removed // unless the next loop finds it
	}
	for id, value := range s {
		oldValue, existed := before[id]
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

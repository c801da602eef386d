package statetree

import (
	"errors"
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// A row's details show what ZooKeeper holds next to the controller's in-memory values. This file
// reads those stored values from the znodes, as a newly elected controller would. They include no
// partition or replica states, which ZooKeeper doesn't store.

// A storedState is what ZooKeeper holds for the controller or for one broker, topic, partition or replica.
type storedState struct {
	znodes Znodes

	values       values
	decodeErrors []string
	assignments  assignmentDiff // only for a topic

	// fallback says what to show for an attribute that has no entry in values. It is absent if the
	// attribute's znode is missing or lacks it, and unknown if the znode can't be read or decoded.
	// Attributes that ZooKeeper doesn't store have no fallback.
	fallback map[attribute]Datum
}

// readStored reads the znodes of a subject. m.maskedZnodes must not be nil.
func (m *moment) readStored(subject model.Subject) storedState {
	s := storedState{znodes: m.maskedZnodes, fallback: map[attribute]Datum{attrToBeDeleted: unknown}}
	switch subject.Kind {
	case model.ControllerSubject:
		s.readControllerID()
		s.readControllerEpoch()
	case model.BrokerSubject:
		s.readBroker(subject.Broker)
	case model.TopicSubject:
		s.readTopic(subject.Topic, m.view)
	default:
		s.readPartitionOrReplica(subject)
	}

	if subject.Topic != "" && !m.isUnreadable(znode.DeleteTopicsPath) {
		deletionRequest := s.znodes.Znode(znode.DeleteTopicPath(subject.Topic))
		isWritten := !deletionRequest.Missing && !znode.IsUnwritten(deletionRequest.Path, deletionRequest.Stat.Version)
		s.values.add(attrToBeDeleted, yesOrNo(isWritten))
	}
	return s
}

// addStored sets the Stored field of each value in d, and adds the values that only ZooKeeper has.
func (d *Details) addStored(s *storedState) {
	inMemory := values(append(d.Values, s.assignments.inMemory...))
	d.Values = inMemory.withKeysOf(s.values)
	for i, v := range d.Values {
		d.Values[i].Stored = s.values.get(v.Key, s.fallback[v.attribute])
	}

	if s.assignments.count > maxListedAssignments {
		d.Notes = append(d.Notes, fmt.Sprintf(manyAssignmentsDiffer, s.assignments.count, maxListedAssignments))
	}
}

func (s *storedState) readControllerID() {
	z := s.znodes.Znode(znode.ControllerPath)
	if !hasData(z) {
		s.recordOutcome(znode.ControllerPath, readError(z))
		return
	}
	id, present, err := znode.DecodeController(z.Path, z.Data)
	s.recordOutcome(znode.ControllerPath, err)
	s.values.addIf(present && err == nil, attrControllerID, brokerOrAbsent(id))
}

func (s *storedState) readControllerEpoch() {
	z := s.znodes.Znode(znode.ControllerEpochPath)
	if !hasData(z) {
		s.recordOutcome(znode.ControllerEpochPath, readError(z))
		return
	}
	epoch, err := znode.DecodeControllerEpoch(z.Path, z.Data)
	s.recordOutcome(znode.ControllerEpochPath, err)
	s.values.addIf(err == nil, attrEpoch, numberOf(epoch))
	s.values.add(attrEpochZkVersion, numberOf(z.Stat.Version))
}

func (s *storedState) readBroker(id int32) {
	path := znode.BrokerIDPath(id)
	broker, err := decodeBroker(s.znodes.Znode(path))
	s.recordOutcome(path, err)
	if err == nil {
		s.values = brokerValues(broker)
	}
}

// readTopic reads a topic's values, including the assignments that differ from those in view.
func (s *storedState) readTopic(name string, view *model.View) {
	path := znode.TopicPath(name)
	topic, err := decodeTopic(s.znodes.Znode(path))
	s.recordOutcome(path, err)
	if err != nil {
		return
	}

	replicas := 0
	for _, p := range topic.Partitions {
		replicas += len(p.Replicas)
	}
	s.values = topicValues(topic.ID, len(topic.Partitions))
	s.values.add(attrReplicas, numberOf(replicas))

	s.assignments = diffAssignments(name, topic, view)
	s.values = append(s.values, s.assignments.stored...)
}

func (s *storedState) readPartitionOrReplica(subject model.Subject) {
	statePath := znode.TopicPartitionStatePath(model.TP(subject.Topic, subject.Partition))
	leadership, err := decodeLeadership(s.znodes.Znode(statePath))
	s.recordOutcome(statePath, err)
	if err == nil {
		if subject.Kind == model.ReplicaSubject {
			s.values = roleValues(leadership, subject.Broker)
		} else {
			s.values.addLeadership(leadership)
		}
	}

	topicPath := znode.TopicPath(subject.Topic)
	topic, err := decodeTopic(s.znodes.Znode(topicPath))
	s.recordOutcome(topicPath, err)
	if err == nil {
		assignment, _ := topic.Assignment(subject.Partition)
		s.values.addAssignment(&assignment)
	}
}

// storedIn lists the attributes that each kind of znode holds.
var storedIn = map[znode.Kind][]attribute{
	znode.ControllerKind:      {attrControllerID},
	znode.ControllerEpochKind: {attrEpoch, attrEpochZkVersion},
	znode.BrokerKind:          {attrRegistered, attrBrokerEpoch, attrEndpoints, attrRack},
	znode.TopicKind:           {attrTopicID, attrPartitions, attrReplicas, attrAssignment, attrAdding, attrRemoving},
	znode.PartitionStateKind: {
		attrLeader, attrISR, attrLeaderEpoch, attrPartitionEpoch, attrControllerEpoch, attrRecovery,
		attrInISR, attrLeads,
	},
}

// recordOutcome sets the fallback of a znode's attributes, given the error from reading and
// decoding it, which may be nil. It also collects decoding errors.
func (s *storedState) recordOutcome(path string, err error) {
	fallback := absent
	if err != nil {
		fallback = unknown
	}
	for _, a := range storedIn[znode.ParsePath(path).Kind] {
		s.fallback[a] = fallback
	}

	if err != nil && err != errUnreadable {
		s.decodeErrors = append(s.decodeErrors, err.Error())
	}
}

var errUnreadable = errors.New("the znode cannot be read")

func hasData(z model.Znode) bool { return z.Err == "" && !z.Missing }

// readError returns errUnreadable if reading z has failed. A missing znode is no error.
func readError(z model.Znode) error {
	if z.Err != "" {
		return errUnreadable
	}
	return nil
}

// decodeBroker returns a broker's registration, or nil if the broker isn't registered.
func decodeBroker(z model.Znode) (*model.Broker, error) {
	if !hasData(z) {
		return nil, readError(z)
	}
	registration, err := znode.DecodeBroker(z.Path, z.Data)
	registration.Broker.Epoch = z.Stat.Czxid
	return &registration.Broker, err
}

// decodeTopic returns a topic's assignment, which is empty if the znode is missing.
func decodeTopic(z model.Znode) (znode.TopicAssignment, error) {
	if !hasData(z) {
		return znode.TopicAssignment{}, readError(z)
	}
	topic, _, err := znode.DecodeTopic(z.Path, z.Data)
	return topic, err
}

// decodeLeadership returns the contents of a partition's state znode, or nil if it has none.
func decodeLeadership(z model.Znode) (*model.LeaderIsrAndControllerEpoch, error) {
	if !hasData(z) {
		return nil, readError(z)
	}
	leadership, present, err := znode.DecodePartitionState(z.Path, z.Data)
	if !present {
		return nil, err
	}
	leadership.PartitionEpoch = z.Stat.Version
	return &leadership, err
}

const (
	maxListedAssignments  = 20
	manyAssignmentsDiffer = "%d assignments differ from ZooKeeper's. The first %d are listed."
)

// An assignmentDiff describes the partitions of a topic whose assignments in the controller's
// memory differ from those in ZooKeeper.
type assignmentDiff struct {
	count            int
	inMemory, stored values // both versions of the first maxListedAssignments
}

func diffAssignments(name string, stored znode.TopicAssignment, view *model.View) (diff assignmentDiff) {
	for _, p := range stored.Partitions {
		inMemory := view.Assignment(model.TP(name, p.Partition))
		if inMemory.Equal(p.ReplicaAssignment) {
			continue
		}
		diff.count++
		if diff.count <= maxListedAssignments {
			partition := text.Itoa(p.Partition)
			diff.inMemory.addQualified(attrAssignmentOf, partition, textOf(assignmentText(inMemory)))
			diff.stored.addQualified(attrAssignmentOf, partition, textOf(assignmentText(p.ReplicaAssignment)))
		}
	}
	return diff
}

func assignmentText(a model.ReplicaAssignment) string {
	text := model.IDsOrNone(a.Replicas)
	if a.IsBeingReassigned() {
		text += ", adding " + model.IDsOrNone(a.Adding) + ", removing " + model.IDsOrNone(a.Removing)
	}
	return text
}

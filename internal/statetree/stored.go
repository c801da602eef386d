package statetree

import (
	"fmt"

	"kstate/model"
)

// storedValues collects the values that ZooKeeper holds for a subject, reading the znodes as a
// newly elected controller would. It has no partition or replica states, which ZooKeeper doesn't store.
type storedValues struct {
	values
	znodes Znodes
	errors []string
	// fallback has the attributes of the znodes that were read. Those that values lacks are absent, or unknown if
	// their znode cannot be read or decoded.
	fallback map[attribute]Datum
}

// storedIn lists what each kind of znode holds.
var storedIn = map[model.ZnodeKind][]attribute{
	model.ControllerZnode:      {attrControllerID},
	model.ControllerEpochZnode: {attrEpoch, attrEpochZkVersion},
	model.BrokerZnode:          {attrRegistered, attrBrokerEpoch, attrEndpoints, attrRack},
	model.TopicZnode:           {attrTopicID, attrPartitions, attrReplicas, attrAssignment, attrAdding, attrRemoving},
	model.PartitionStateZnode: {attrLeader, attrISR, attrLeaderEpoch, attrPartitionEpoch, attrControllerEpoch,
		attrRecovery, attrInISR, attrLeads},
}

// compareWithZooKeeper adds to the details of a subject what ZooKeeper has.
func (m *moment) compareWithZooKeeper(s model.Subject, d *Details) {
	stored := storedValues{znodes: m.znodes, fallback: map[attribute]Datum{attrToBeDeleted: unknown}}
	switch s.Kind {
	case model.ControllerSubject:
		stored.addController()
	case model.BrokerSubject:
		stored.addBroker(s.Broker)
	case model.TopicSubject:
		stored.addTopic(s.Topic, m.view, d)
	default:
		stored.addPartition(s)
	}
	if s.Topic != "" && !m.isUnreadable(model.DeleteTopicsPath) {
		stored.add(attrToBeDeleted, yesOrNo(stored.exists(model.DeleteTopicPath(s.Topic))))
	}
	d.Values = values(d.Values).withKeysOf(stored.values)
	for i, v := range d.Values {
		d.Values[i].Stored = stored.get(v.Key, stored.fallback[v.attribute])
	}
	d.Errors = stored.errors
}

func (v *storedValues) exists(path string) bool { return !v.znodes.Znode(path).Missing }

// read calls decode if a znode exists, and reports whether its contents, or its absence, are known.
func (v *storedValues) read(path string, decode func(model.Znode) error) bool {
	z := v.znodes.Znode(path)
	rest := absent
	if z.Err != "" {
		rest = unknown
	} else if !z.Missing {
		if err := decode(z); err != nil {
			v.errors = append(v.errors, err.Error())
			rest = unknown
		}
	}
	for _, a := range storedIn[model.ParsePath(path).Kind] {
		v.fallback[a] = rest
	}
	return rest.IsKnown()
}

func (v *storedValues) addController() {
	v.read(model.ControllerPath, func(z model.Znode) error {
		id, present, err := model.DecodeController(z.Path, z.Data)
		v.addIf(present && err == nil, attrControllerID, brokerOrAbsent(id))
		return err
	})
	v.read(model.ControllerEpochPath, func(z model.Znode) error {
		epoch, err := model.DecodeControllerEpoch(z.Path, z.Data)
		v.addIf(err == nil, attrEpoch, numberOf(epoch))
		v.add(attrEpochZkVersion, numberOf(z.Stat.Version))
		return err
	})
}

func (v *storedValues) addBroker(id int32) {
	var broker *model.Broker
	known := v.read(model.BrokerIDPath(id), func(z model.Znode) error {
		registration, err := model.DecodeBroker(z.Path, z.Data)
		broker = &registration.Broker
		broker.Epoch = z.Stat.Czxid
		return err
	})
	if known {
		v.values = brokerValues(broker)
	}
}

func (v *storedValues) topic(name string) (t model.TopicAssignment, known bool) {
	known = v.read(model.TopicPath(name), func(z model.Znode) (err error) {
		t, _, err = model.DecodeTopic(z.Path, z.Data)
		return err
	})
	return t, known
}

// addTopic also adds to the details the first assignments that differ.
func (v *storedValues) addTopic(name string, view *model.View, d *Details) {
	const maxListed = 20
	t, known := v.topic(name)
	if !known {
		return
	}
	v.values = topicValues(t.ID, len(t.Partitions))
	replicas := 0
	differing := 0
	var assignments values
	for _, p := range t.Partitions {
		replicas += len(p.Replicas)
		remembered := view.Assignment(model.TP(name, p.Partition))
		if remembered.Equal(p.ReplicaAssignment) {
			continue
		}
		differing++
		if differing <= maxListed {
			key := Key{attrAssignmentOf, itoa(p.Partition)}
			d.Values = append(d.Values, Value{Key: key, Now: textOf(assignmentText(remembered))})
			assignments = append(assignments, Value{Key: key, Now: textOf(assignmentText(p.ReplicaAssignment))})
		}
	}
	if differing > maxListed {
		d.Notes = append(d.Notes, fmt.Sprintf("%d assignments differ from ZooKeeper's. The first %d are listed.", differing, maxListed))
	}
	v.add(attrReplicas, numberOf(replicas))
	v.values = append(v.values, assignments...)
}

func assignmentText(a model.ReplicaAssignment) string {
	if !a.IsBeingReassigned() {
		return model.IDsOrNone(a.Replicas)
	}
	return model.IDsOrNone(a.Replicas) + ", adding " + model.IDsOrNone(a.Adding) + ", removing " + model.IDsOrNone(a.Removing)
}

// addPartition also takes a replica.
func (v *storedValues) addPartition(s model.Subject) {
	var leadership *model.LeaderIsrAndControllerEpoch
	known := v.read(model.TopicPartitionStatePath(model.TP(s.Topic, s.Partition)), func(z model.Znode) error {
		l, present, err := model.DecodePartitionState(z.Path, z.Data)
		if present {
			leadership = &l
			l.PartitionEpoch = z.Stat.Version
		}
		return err
	})
	switch {
	case !known:
	case s.Kind == model.ReplicaSubject:
		v.values = roleValues(leadership, s.Broker)
	default:
		v.addLeadership(leadership)
	}
	t, known := v.topic(s.Topic)
	if !known {
		return
	}
	assignment, _ := t.Assignment(s.Partition)
	v.addAssignment(&assignment)
}

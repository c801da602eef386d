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

	// fallback says what to show for an attribute that has no entry in values. It is absent if the
	// attribute's znode is missing or lacks it, and unknown if the znode can't be read or decoded.
	// Values that ZooKeeper doesn't store have no fallback.
	fallback map[attribute]Datum
}

// storedIn lists the attributes that each kind of znode holds.
var storedIn = map[model.ZnodeKind][]attribute{
	model.ControllerZnode:      {attrControllerID},
	model.ControllerEpochZnode: {attrEpoch, attrEpochZkVersion},
	model.BrokerZnode:          {attrRegistered, attrBrokerEpoch, attrEndpoints, attrRack},
	model.TopicZnode:           {attrTopicID, attrPartitions, attrReplicas, attrAssignment, attrAdding, attrRemoving},
	model.PartitionStateZnode: {
		attrLeader, attrISR, attrLeaderEpoch, attrPartitionEpoch, attrControllerEpoch, attrRecovery, attrInISR, attrLeads,
	},
}

// compareWithZooKeeper reads a subject's znodes and sets the Stored field of each value in d. It
// also adds the values that only ZooKeeper has, and any decoding errors.
func (m *moment) compareWithZooKeeper(s model.Subject, d *Details) {
	stored := storedValues{znodes: m.maskedZnodes, fallback: map[attribute]Datum{attrToBeDeleted: unknown}}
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

// read calls decode if a znode exists and is readable. It records any decoding error, and sets the
// fallback of the znode's attributes. It reports whether the znode's contents or its absence are known.
func (v *storedValues) read(path string, decode func(model.Znode) error) (known bool) {
	z := v.znodes.Znode(path)
	fallback := absent
	if z.Err != "" {
		fallback = unknown
	} else if !z.Missing {
		if err := decode(z); err != nil {
			v.errors = append(v.errors, err.Error())
			fallback = unknown
		}
	}

	for _, a := range storedIn[model.ParsePath(path).Kind] {
		v.fallback[a] = fallback
	}
	return fallback.IsKnown()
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
	var broker *model.Broker // stays nil if the broker isn't registered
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

// readTopic decodes a topic's znode. A missing znode yields an empty assignment, which is known.
func (v *storedValues) readTopic(name string) (t model.TopicAssignment, known bool) {
	known = v.read(model.TopicPath(name), func(z model.Znode) (err error) {
		t, _, err = model.DecodeTopic(z.Path, z.Data)
		return err
	})
	return t, known
}

// readLeadership decodes a partition's state znode. The result is nil if no leadership is stored.
func (v *storedValues) readLeadership(tp model.TopicPartition) (leadership *model.LeaderIsrAndControllerEpoch, known bool) {
	known = v.read(model.TopicPartitionStatePath(tp), func(z model.Znode) error {
		decoded, present, err := model.DecodePartitionState(z.Path, z.Data)
		if present {
			decoded.PartitionEpoch = z.Stat.Version
			leadership = &decoded
		}
		return err
	})
	return leadership, known
}

// addTopic adds a topic's stored values, and the assignments that differ from those in view.
func (v *storedValues) addTopic(name string, view *model.View, d *Details) {
	t, known := v.readTopic(name)
	if !known {
		return
	}

	replicas := 0
	for _, p := range t.Partitions {
		replicas += len(p.Replicas)
	}
	v.values = topicValues(t.ID, len(t.Partitions))
	v.add(attrReplicas, numberOf(replicas))
	v.addDifferingAssignments(name, t, view, d)
}

// addDifferingAssignments lists the first partitions whose assignments differ between ZooKeeper and
// view. It adds the stored assignments to v and the in-memory ones to d.
func (v *storedValues) addDifferingAssignments(topic string, stored model.TopicAssignment, view *model.View, d *Details) {
	const maxListed = 20
	differing := 0
	for _, p := range stored.Partitions {
		inMemory := view.Assignment(model.TP(topic, p.Partition))
		if inMemory.Equal(p.ReplicaAssignment) {
			continue
		}
		differing++
		if differing <= maxListed {
			key := Key{attrAssignmentOf, itoa(p.Partition)}
			d.Values = append(d.Values, Value{Key: key, Now: textOf(assignmentText(inMemory))})
			v.values = append(v.values, Value{Key: key, Now: textOf(assignmentText(p.ReplicaAssignment))})
		}
	}

	if differing > maxListed {
		d.Notes = append(d.Notes, fmt.Sprintf("%d assignments differ from ZooKeeper's. The first %d are listed.", differing, maxListed))
	}
}

func assignmentText(a model.ReplicaAssignment) string {
	if !a.IsBeingReassigned() {
		return model.IDsOrNone(a.Replicas)
	}
	return model.IDsOrNone(a.Replicas) + ", adding " + model.IDsOrNone(a.Adding) + ", removing " + model.IDsOrNone(a.Removing)
}

// addPartition adds the stored values of a partition or replica.
func (v *storedValues) addPartition(s model.Subject) {
	if leadership, known := v.readLeadership(model.TP(s.Topic, s.Partition)); known {
		if s.Kind == model.ReplicaSubject {
			v.values = roleValues(leadership, s.Broker)
		} else {
			v.addLeadership(leadership)
		}
	}

	if t, known := v.readTopic(s.Topic); known {
		assignment, _ := t.Assignment(s.Partition)
		v.addAssignment(&assignment)
	}
}

package statetree

import (
	"fmt"
	"slices"

	"kstate/model"
)

// storedValues reads a subject's values from the znodes, as a new controller would. What is in a znode that cannot be
// read or decoded is left out.
type storedValues struct {
	values
	znodes Znodes
	errors []string
}

// compare adds to the details of a subject what ZooKeeper has.
func (m *moment) compare(s model.Subject, d *Details) {
	stored := storedValues{znodes: m.znodes}
	switch s.Kind {
	case model.ControllerSubject:
		stored.addController()
	case model.BrokerSubject:
		stored.addBroker(s.Broker)
	case model.TopicSubject:
		stored.addTopic(s.Topic, m.view, d)
	default:
		stored.addPartition(s, m.view.Assignment(model.TP(s.Topic, s.Partition)))
	}
	if s.Topic != "" && !m.isUnreadable(model.DeleteTopicsPath) {
		stored.add(toBeDeleted, model.YesNo(stored.exists(model.DeleteTopicPath(s.Topic))))
	}
	d.Values = values(d.Values).including(stored.values)
	for i := range d.Values {
		d.Values[i].Stored = stored.text(d.Values[i].Name)
	}
	d.Errors = stored.errors
}

func (v *storedValues) exists(path string) bool { return !v.znodes.Znode(path).Missing }

// read calls decode if a znode exists, and reports whether its contents, or its absence, are known.
func (v *storedValues) read(path string, decode func(model.Znode) error) bool {
	z := v.znodes.Znode(path)
	if z.Err != "" || z.Missing {
		return z.Err == ""
	}
	err := decode(z)
	if err != nil {
		v.errors = append(v.errors, err.Error())
	}
	return err == nil
}

func (v *storedValues) addController() {
	v.read(model.ControllerPath, func(z model.Znode) error {
		id, present, err := model.DecodeController(z.Path, z.Data)
		v.addIf(present && err == nil, "activeControllerId", itoa(id))
		return err
	})
	v.read(model.ControllerEpochPath, func(z model.Znode) error {
		epoch, err := model.DecodeControllerEpoch(z.Path, z.Data)
		v.addIf(err == nil, "epoch", itoa(epoch))
		v.add("epochZkVersion", itoa(z.Stat.Version))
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
	const mostListed = 20
	t, known := v.topic(name)
	if !known {
		return
	}
	v.values = topicValues(t.ID, len(t.Partitions))
	hosted := map[int32]int{}
	differing := 0
	for _, p := range t.Partitions {
		for _, broker := range p.Replicas {
			hosted[broker]++
		}
		remembered := view.Assignment(model.TP(name, p.Partition))
		if remembered.Equal(p.ReplicaAssignment) {
			continue
		}
		differing++
		if differing <= mostListed {
			label := "partition " + itoa(p.Partition)
			d.Values = append(d.Values, Value{Name: label, Text: assignmentText(remembered)})
			v.add(label, assignmentText(p.ReplicaAssignment))
		}
	}
	if differing > mostListed {
		d.Notes = append(d.Notes, fmt.Sprintf("%d assignments differ from ZooKeeper's. The first %d are listed.", differing, mostListed))
	}
	counts := map[model.ReplicaState]int{}
	for broker, n := range hosted {
		counts[v.replicaState(broker)] += n
	}
	for _, state := range model.ReplicaStates {
		v.addIf(counts[state] > 0, countName(state), itoa(counts[state]))
	}
}

func assignmentText(a model.ReplicaAssignment) string {
	if !a.IsBeingReassigned() {
		return model.IDsOrNone(a.Replicas)
	}
	return model.IDsOrNone(a.Replicas) + ", adding " + model.IDsOrNone(a.Adding) + ", removing " + model.IDsOrNone(a.Removing)
}

// addPartition also takes a replica.
func (v *storedValues) addPartition(s model.Subject, remembered model.ReplicaAssignment) {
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
		v.addIf(leadership != nil, State, v.partitionState(leadership).String())
		v.addLeadership(leadership)
	}
	t, known := v.topic(s.Topic)
	if !known {
		return
	}
	assignment, _ := t.Assignment(s.Partition)
	v.addAssignment(&assignment)
	if remembered.IsBeingReassigned() && !assignment.IsBeingReassigned() {
		v.add("adding", none)
		v.add("removing", none)
	}
	if s.Kind == model.ReplicaSubject && slices.Contains(assignment.Replicas, s.Broker) {
		v.add(State, v.replicaState(s.Broker).String())
	}
}

// Kafka: PartitionStateMachine.initializePartitionState.
func (v *storedValues) partitionState(l *model.LeaderIsrAndControllerEpoch) model.PartitionState {
	if l != nil && v.exists(model.BrokerIDPath(l.Leader)) {
		return model.OnlinePartition
	}
	return model.OfflinePartition
}

// Kafka: ReplicaStateMachine.startup.
func (v *storedValues) replicaState(broker int32) model.ReplicaState {
	if v.exists(model.BrokerIDPath(broker)) {
		return model.OnlineReplica
	}
	return model.OfflineReplica
}

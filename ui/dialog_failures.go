package ui

import (
	"fmt"
	"strings"

	"kstate/model"
)

// newFailure lists what can fail in the lab, and how to repair it. The selected broker
// comes first.
func newFailure(d *dashboard) dialog {
	m := &menu{name: "Break or repair", yes: "applies it"}
	chosen := brokerChosen(d)
	add := func(c model.Command, note string) { m.add(model.CommandText(c), note, c) }
	broker := func(b *model.BrokerStatus) {
		m.head(fmt.Sprintf("broker %d: %s", b.ID, brokerState(b)))
		if b.Behavior != "" {
			add(model.HealBroker{Broker: b.ID}, "reachable and answering again")
		}
		if !isUp(b) {
			add(model.RepairLogDirs{Broker: b.ID}, "work again after a restart")
			return
		}
		add(model.FailLogDir{Broker: b.ID}, "the first one that still works")
		add(model.CutBroker{Broker: b.ID, From: model.ZooKeeperSide}, "its session will expire")
		add(model.CutBroker{Broker: b.ID, From: model.ControllerSide}, "it gets no requests")
		add(model.SetBehavior{Broker: b.ID, Behavior: model.Silent}, "it never answers the controller")
		add(model.SetBehavior{Broker: b.ID, Behavior: model.Refusing}, "it accepts no connections")
		add(model.SetBehavior{Broker: b.ID, Behavior: model.Lagging}, "it stops replicating")
		add(model.SetBehavior{Broker: b.ID, Behavior: model.Frozen}, "it answers nobody, and stays registered")
		add(model.SetBehavior{Broker: b.ID, Behavior: model.Misadvertised}, "it registers a wrong address")
		add(model.SetBehavior{Broker: b.ID, Behavior: model.Denying}, "clients have no ACLs")
		add(model.FillDisk{Broker: b.ID, Percent: nearlyFull}, "with other files")
		add(model.ExpireSession{Broker: b.ID}, "it registers again")
		add(model.RepairLogDirs{Broker: b.ID}, "work again after a restart")
	}
	if b := brokerOf(d.frame, chosen); b != nil {
		broker(b)
	}
	forced(m, d)
	m.head("the controller")
	add(model.ExpireSession{Broker: -1}, "it loses /controller and tries to get it back")
	add(model.MoveController{}, "deletes /controller")
	add(model.RestartController{}, "it forgets everything")
	add(model.RivalTakesOver{}, "another controller takes over")
	add(model.RivalLeaves{}, "the other controller stops")
	for i := range d.frame.Brokers {
		if b := &d.frame.Brokers[i]; b.ID != chosen && i < brokersOffered {
			broker(b)
		}
	}
	m.head("any znode")
	m.items = append(m.items, menuItem{text: "write znode …", note: "create or overwrite it", do: outcome{close: 1, open: znodeForm(false)}},
		menuItem{text: "delete znode …", note: "if it has no children", do: outcome{close: 1, open: znodeForm(true)}})
	return m
}

// znodeForm asks for a znode to write or delete.
func znodeForm(remove bool) *form {
	f := &form{name: "Write a znode", yes: "writes", fields: []formField{newField("path", "", "/brokers/topics/..."), newField("data", "", "{...}, or empty")}}
	if remove {
		f = &form{name: "Delete a znode", yes: "deletes", fields: f.fields[:1]}
	}
	f.build = func(_ *dashboard, v []string) (model.Command, error) {
		if path := v[0]; !strings.HasPrefix(path, "/") || strings.HasSuffix(path, "/") || strings.Contains(path, "//") {
			return nil, fmt.Errorf("a path begins with / and does not end with /")
		}
		if remove {
			return model.WriteZnode{Path: v[0], Delete: true}, nil
		}
		return model.WriteZnode{Path: v[0], Data: []byte(v[1])}, nil
	}
	return f
}

// forced offers illegal transitions of the selected partition or replica, to show that the
// controller refuses them.
func forced(m *menu, d *dashboard) {
	sub, v := d.chosen(), d.frame.View
	if v == nil || sub.Kind != model.PartitionSubject && sub.Kind != model.ReplicaSubject {
		return
	}
	t := model.Transition{TopicPartition: model.TP(sub.Topic, sub.Partition), Broker: model.NoBroker}
	offer := func() {
		if t.Illegal(v) {
			m.add(model.CommandText(model.ForceMove{Transition: t}), "illegal: will be refused", model.ForceMove{Transition: t})
		}
	}
	if sub.Kind == model.ReplicaSubject {
		t.Broker = sub.Broker
		m.head("replica " + t.Replica().String() + ": " + v.ReplicaState(t.Replica()).String())
		for _, t.ToReplica = range model.ReplicaStates {
			offer()
		}
		t.Broker = model.NoBroker
	}
	m.head("partition " + t.TopicPartition.String() + ": " + v.PartitionState(t.TopicPartition).String())
	for _, t.ToPartition = range model.PartitionStates {
		offer()
	}
}

const nearlyFull = 97 // percent of a disk

const brokersOffered = 20 // others can be selected first

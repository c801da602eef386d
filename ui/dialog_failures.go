package ui

import (
	"fmt"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// brokerFailures lists what can happen to each broker of the lab, and how to repair it. The selected one comes first.
func brokerFailures(d *dashboard) *menu {
	m := &menu{yes: "apply", empty: "the lab has no brokers"}
	chosen := words.BrokerIn(d.chosen())
	if b := facts.BrokerOf(d.frame, chosen); b != nil {
		addBroker(m, b)
	}
	for i := range d.frame.Brokers {
		if b := &d.frame.Brokers[i]; b.ID != chosen {
			addBroker(m, b)
		}
	}
	return m
}

func addBroker(m *menu, b *model.BrokerStatus) {
	id := b.ID
	add := func(format, note string, c model.Command) { m.add(fmt.Sprintf(format, id), note, c) }
	behave := func(format, note string, how model.Behavior) {
		add(format, note, model.SetBehavior{Broker: id, Behavior: how})
	}
	m.head(fmt.Sprintf("broker %d: %s", id, words.BrokerState(b)))
	if b.Behavior != "" {
		add("bring broker %d back to normal", "reachable and responding again", model.HealBroker{Broker: id})
	}
	if facts.IsUp(b) {
		add("shut down broker %d", "hands off leadership first", model.ShutDownBroker{Broker: id})
		add("restart broker %d", "shuts down, then starts again", model.RestartBroker{Broker: id})
		add("kill broker %d", "like kill -9", model.KillBroker{Broker: id})
		add("fail a log dir on broker %d", "the first healthy one", model.FailLogDir{Broker: id})
		add("cut broker %d off from ZooKeeper", "its session will expire", model.CutBroker{Broker: id, From: model.ZooKeeperSide})
		add("cut broker %d off from controller", "receives no requests", model.CutBroker{Broker: id, From: model.ControllerSide})
		behave("make broker %d silent", "never responds to the controller", model.Silent)
		behave("make broker %d refuse connections", "stays registered", model.Refusing)
		behave("make broker %d lag", "stops replicating", model.Lagging)
		behave("freeze broker %d", "registered but unresponsive", model.Frozen)
		behave("give broker %d the wrong address", "clients cannot reach it", model.Misadvertised)
		behave("make broker %d deny clients", "as if they had no ACLs", model.Denying)
		add("fill broker %d's disk", fmt.Sprintf("to %d%%, with other files", nearlyFull), model.FillDisk{Broker: id, Percent: nearlyFull})
		add("expire broker %d's session", "it will register again", model.ExpireSession{Broker: id})
	} else {
		add("start broker %d", "with its existing data", model.StartBroker{Broker: id})
	}
	add("repair broker %d's log dirs", "takes effect after a restart", model.RepairLogDirs{Broker: id})
}

func controllerFailures(d *dashboard) *menu {
	m := &menu{yes: "apply"}
	forced(m, d)
	m.head("the controller")
	m.add("expire the controller's session", "loses /controller, then retries", model.ExpireSession{Broker: -1})
	m.add("move controller", "deletes /controller", model.MoveController{})
	m.add("restart controller", "clears its memory", model.RestartController{})
	m.add("let a rival take over", "this controller won't notice", model.RivalTakesOver{})
	m.add("stop the rival", "ends its session", model.RivalLeaves{})
	return m
}

func znodeMenu(*dashboard) *menu {
	item := func(text, note string, remove bool) menuItem {
		return menuItem{text: text, note: note, do: outcome{close: 1, then: open(func(d *dashboard) dialog { return znodeForm(d, remove) })}}
	}
	return &menu{yes: "choose the znode", items: []menuItem{item("write znode …", "create or overwrite it", false), item("delete znode …", "if it has no children", true)}}
}

// selectedZnode is the first znode of the selected row. Its data is empty if that can't be edited as it is.
func selectedZnode(d *dashboard) (path, data string) {
	paths := d.chosen().Paths()
	if len(paths) == 0 {
		return "", ""
	}
	if d.frame.Znodes == nil {
		return paths[0], ""
	}
	raw := d.frame.Znodes.Znode(paths[0]).Data
	data = string(model.MaskedData(paths[0], raw))
	if data != string(raw) || data != printable(data) || len(data) > inputLimit {
		data = ""
	}
	return paths[0], data
}

// znodeForm asks for a znode to write or delete.
func znodeForm(d *dashboard, remove bool) *form {
	path, data := selectedZnode(d)
	f := &form{name: "Write a znode", yes: toQuestion, wide: true, fields: []formField{newField("path", path, ""), {label: "data", input: newInput(data)}}}
	f.fields[1].input.field.CursorStart()
	if remove {
		f.name, f.fields = "Delete a znode", f.fields[:1]
	}
	f.build = func(_ *dashboard, v []string) (model.Command, error) {
		if err := model.CheckPath(v[0]); err != nil {
			return nil, fmt.Errorf("invalid path: %w", err)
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
	if v == nil || !words.HasPartition(sub) {
		return
	}
	t := model.Transition{TopicPartition: model.TP(sub.Topic, sub.Partition), Broker: model.NoBroker}
	offer := func() {
		if t.Illegal(v) {
			m.add(model.CommandText(model.ForceMove{Transition: t}), "illegal: will be rejected", model.ForceMove{Transition: t})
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

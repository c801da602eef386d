package ui

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A brokerAction is an operation that the operator can apply to a simulated broker in the lab.
type brokerAction struct {
	text    string // %s stands for the broker
	note    string
	fits    func(*model.BrokerStatus) bool
	command func(id int32) model.Command
}

func isDown(b *model.BrokerStatus) bool { return !facts.IsUp(b) }

func misbehaves(b *model.BrokerStatus) bool { return b.Behavior != "" }

func behave(how model.Behavior) func(int32) model.Command {
	return func(id int32) model.Command { return model.SetBehavior{Broker: id, Behavior: how} }
}

func cutOff(from model.Side) func(int32) model.Command {
	return func(id int32) model.Command { return model.CutBroker{Broker: id, From: from} }
}

var brokerActions = []brokerAction{
	{"bring %s back to normal", "reachable and responding again", misbehaves,
		func(id int32) model.Command { return model.HealBroker{Broker: id} }},
	{"start %s", "with its existing data", isDown,
		func(id int32) model.Command { return model.StartBroker{Broker: id} }},
	{"shut down %s", "hands off leadership first", facts.IsUp,
		func(id int32) model.Command { return model.ShutDownBroker{Broker: id} }},
	{"restart %s", "shuts down, then starts again", facts.IsUp,
		func(id int32) model.Command { return model.RestartBroker{Broker: id} }},
	{"kill %s", "like kill -9", facts.IsUp,
		func(id int32) model.Command { return model.KillBroker{Broker: id} }},
	{"fail a log dir on %s", "the first healthy one", facts.IsUp,
		func(id int32) model.Command { return model.FailLogDir{Broker: id} }},
	{"cut %s off from ZooKeeper", "its session will expire", facts.IsUp, cutOff(model.ZooKeeperSide)},
	{"cut %s off from controller", "receives no requests", facts.IsUp, cutOff(model.ControllerSide)},
	{"make %s silent", "never responds to the controller", facts.IsUp, behave(model.Silent)},
	{"make %s refuse connections", "stays registered", facts.IsUp, behave(model.Refusing)},
	{"make %s lag", "stops replicating", facts.IsUp, behave(model.Lagging)},
	{"freeze %s", "registered but unresponsive", facts.IsUp, behave(model.Frozen)},
	{"give %s the wrong address", "clients cannot reach it", facts.IsUp, behave(model.Misadvertised)},
	{"make %s deny clients", "as if they had no ACLs", facts.IsUp, behave(model.Denying)},
	{"fill %s's disk", fmt.Sprintf("to %d%%, with other files", nearlyFull), facts.IsUp,
		func(id int32) model.Command { return model.FillDisk{Broker: id, Percent: nearlyFull} }},
	{"expire %s's session", "it will register again", facts.IsUp,
		func(id int32) model.Command { return model.ExpireSession{Broker: id} }},
	{"repair %s's log dirs", "takes effect after a restart", anyBroker,
		func(id int32) model.Command { return model.RepairLogDirs{Broker: id} }},
}

// brokerFailures lists each action that some broker allows. The broker is chosen afterwards, as for K.
func brokerFailures(d *dashboard) *menu {
	m := &menu{yes: "choose the broker", empty: "the lab has no brokers"}
	for _, action := range brokerActions {
		if !slices.ContainsFunc(d.frame.Brokers, func(b model.BrokerStatus) bool { return action.fits(&b) }) {
			continue
		}
		text := fmt.Sprintf(action.text, "a broker")
		chooseBroker := func(d *dashboard) dialog {
			f := form{name: words.Capitalized(text), yes: "apply", about: []string{words.Sentence(action.note)}}
			return brokerForm(d, f, "no broker allows this", action.fits, action.command)
		}
		m.items = append(m.items, menuItem{text: text, note: action.note, do: outcome{close: 1, then: open(chooseBroker)}})
	}
	return m
}

// brokerCommands lists the actions for each broker. The palette has those, so that one can type "kill broker 2".
func brokerCommands(d *dashboard) *menu {
	m := &menu{}
	for i := range d.frame.Brokers {
		b := &d.frame.Brokers[i]
		for _, action := range brokerActions {
			if action.fits(b) {
				m.add(fmt.Sprintf(action.text, "broker "+itoa(b.ID)), action.note, action.command(b.ID))
			}
		}
	}
	return m
}

func controllerFailures(d *dashboard) *menu {
	m := &menu{yes: "apply"}
	m.head("the controller")
	m.add("expire the controller's session", "loses /controller, then retries", model.ExpireSession{Broker: -1})
	m.add("move controller", "deletes /controller", model.MoveController{})
	m.add("restart controller", "clears its memory", model.RestartController{})
	m.add("let a rival take over", "this controller won't notice", model.RivalTakesOver{})
	m.add("stop the rival", "ends its session", model.RivalLeaves{})

	// These rows depend on the selection. They come last, so that the same keys always reach the rows above.
	firstForced := len(m.items) + 1 // after its heading
	forced(m, d)

	// From a row of a partition or replica, Z opens this page for the sake of those rows.
	if words.HasPartition(d.row()) && firstForced < len(m.items) {
		m.at = firstForced
	}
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

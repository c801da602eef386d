package rules

import (
	"encoding/json"
	"fmt"
	"strings"

	"kstate/model"
)

// The rules of this package only propose what may help. Package audit tries it on a copy, as far
// as it has steps. The same advice has the same words everywhere, so that a text gives it once.

type advice = model.Advice

// advise gives orders that can't be tried on a copy.
func advise(texts ...string) []advice {
	out := make([]advice, len(texts))
	for i, text := range texts {
		out[i].Do = text
	}
	return out
}

func try(do string, steps ...model.Change) advice {
	return advice{Remedy: model.Remedy{Do: do}, Steps: steps}
}

// then does one thing after the other.
func then(a, b advice) advice {
	return try(a.Do+", then "+b.Do, append(a.Steps[:len(a.Steps):len(a.Steps)], b.Steps...)...)
}

func moveController() advice {
	a := try("move the controller to another broker", model.Change{Do: "delete", Path: model.ControllerPath})
	a.Command = "kstate controller move"
	return a
}

func startBroker(id int32) advice {
	return try(fmt.Sprintf("start broker %d", id), model.Change{Do: "broker_up", Broker: id})
}

// startEmpty looks like any start to the controller. But where that broker is the last replica in sync,
// it then leads with an empty log. The screen has no command for it.
func (c *Checker) startEmpty(id int32) advice {
	a := startBroker(id)
	a.Do, a.Act = fmt.Sprintf("if broker %d is gone for good, start an empty broker with its id", id), []model.Command{}
	for _, tp := range c.work(id).offline {
		if c.view.Leadership(tp) != nil {
			a.Loses = append(a.Loses, tp.String())
		}
	}
	return a
}

// restart ends a broker that is up, and starts it again.
func (c *Checker) restart(id int32, do string) advice {
	steps := []model.Change{{Do: "broker_down", Broker: id}, {Do: "broker_up", Broker: id}}
	if c.status().ID == id {
		steps = append(steps, model.Change{Do: "delete", Path: model.ControllerPath})
	}
	return try(do, steps...)
}

func restartBroker(id int32) advice { return try(fmt.Sprintf("restart broker %d", id)) }

// restartAny restarts the first broker that is up. It doesn't matter which one it is.
func (c *Checker) restartAny(do string) advice {
	for _, b := range c.view.Brokers() {
		if b.ID != c.status().ID {
			return c.restart(b.ID, do)
		}
	}
	return try(do)
}

// waitFor can't be tried: only the leader knows whether the broker comes closer.
func waitFor(id int32) advice { return try(fmt.Sprintf("wait for broker %d to catch up", id)) }

func remove(paths ...string) advice {
	var steps []model.Change
	for _, path := range paths {
		steps = append(steps, model.Change{Do: "delete", Path: path})
	}
	return try("delete "+strings.Join(paths, " and "), steps...)
}

// write gives a znode new data, whether it exists or not.
func (c *Checker) write(do, path string, data []byte) advice {
	if c.znodes == nil && c.memory.Peek == nil {
		return try(do)
	}
	text := string(data)
	kind := "create"
	if c.lookup(path).Exists {
		kind = "set"
	}
	return try(do, model.Change{Do: kind, Path: path, Data: &text})
}

// elect asks the controller for an election of one partition.
func elect(do string, s model.Strategy, tp model.TopicPartition) advice {
	a := try(do, model.Change{Do: "elect", Strategy: s.String(), Partition: tp.String()})
	a.Command = "kstate elect run --strategy " + s.String() + model.PartitionFlags(tp)
	if s == model.OfflineUncleanStrategy {
		a.Command += " --bootstrap-server ..."
	}
	return a
}

func cancelMove(do string, tp model.TopicPartition) advice {
	target, _ := json.Marshal(map[string][]int32{tp.String(): nil}) // null cancels
	a := try(do, model.Change{Do: "reassign", Partitions: target})
	a.Command = "kstate reassign --cancel" + model.PartitionFlags(tp) + " --bootstrap-server ..."
	return a
}

// rewrite changes the assignment of a topic in its znode.
func (c *Checker) rewrite(do, topic string, change func(n int32, a *model.ReplicaAssignment)) advice {
	t := c.view.Topic(topic)
	out := model.TopicAssignment{ID: t.ID, Version: 3}
	for n, p := range t.Partitions() {
		a := *p.Assignment
		change(n, &a)
		out.Partitions = append(out.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: a})
	}
	return c.write(do, model.TopicPath(topic), model.EncodeTopic(out))
}

// setSetting changes a setting of a topic. An empty value removes it.
func (c *Checker) setSetting(do, topic, key, value string) advice {
	path := model.TopicConfigPath(topic)
	z, _ := c.data(path)
	config, err := model.DecodeConfig(path, z.Data)
	if err != nil || config == nil {
		config = map[string]string{}
	}
	if config[key] = value; value == "" {
		delete(config, key)
	}
	return c.write(do, path, model.EncodeConfig(config))
}

func repairLogDir(id int32) []advice {
	return advise(fmt.Sprintf("repair or remove the failed log directory of broker %d, then restart the broker", id))
}

// seePartition and seeTopic are for what has an explanation of its own.
func seePartition(tp model.TopicPartition) []advice {
	return advise("kstate why partition " + model.QuoteTopic(tp.String()))
}

func seeTopic(name string) []advice { return advise("kstate why topic " + model.QuoteTopic(name)) }

func seeBroker(id int32) []advice { return advise(fmt.Sprintf("kstate why broker %d", id)) }

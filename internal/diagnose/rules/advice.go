package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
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

func tryKind(kind model.RemedyKind, do string, steps ...model.Change) advice {
	a := try(do, steps...)
	a.Kind = kind
	return a
}

func stepsFor(do string, ids []int32) (steps []model.Change) {
	for _, id := range ids {
		steps = append(steps, model.Change{Do: do, Broker: id})
	}
	return steps
}

// then does one thing after the other. The condition of a part is that of the whole.
func oldThen(parts ...advice) (out advice) {
	if len(parts) == 1 {
		return parts[0]
	}
	var words, caveats []string
	var kinds []model.RemedyKind
	for i := range parts {
		a := &parts[i]
		out.Steps, out.Order, out.Loses = append(out.Steps, a.Steps...), append(out.Order, a.Actions()...), append(out.Loses, a.Loses...)
		out.If, out.Price, out.Harm = cmp.Or(out.If, a.If), cmp.Or(out.Price, a.Price), max(out.Harm, a.Harm)
		words, kinds = append(words, strings.TrimPrefix(a.Do, a.If+", ")), append(kinds, a.Kind)
		if a.Caveat != "" && !slices.Contains(caveats, a.Caveat) {
			caveats = append(caveats, a.Caveat)
		}
	}
	out.Kind, out.Do, out.Command, out.Caveat = InOrder(kinds...), strings.Join(words, ", then "), parts[0].Command, strings.Join(caveats, "; ")
	return when(out.If, out)
}

// when begins an advice with a condition, which may be empty.
func when(condition string, a advice) advice {
	if condition != "" {
		a.If, a.Do = condition, condition+", "+a.Do
	}
	return a
}

func oldMoveController() advice {
	a := tryKind(MoveController, "move the controller to another broker", model.Change{Do: "delete", Path: model.ControllerPath})
	a.Command = "kstate controller move"
	return a
}

func startBroker(id int32) advice { return startAll([]int32{id}) }

func startAll(ids []int32) advice {
	return tryKind(StartBroker, "start "+brokers(ids), stepsFor("broker_up", ids)...)
}

// oldStartEmpty looks like any start to the controller. But where that broker is the last replica in sync,
// it then leads with an empty log.
func (c *Checker) oldStartEmpty(id int32) advice {
	a := tryKind(StartEmptyBroker, fmt.Sprintf("start an empty broker with id %d", id), model.Change{Do: "lose_disk", Broker: id}, model.Change{Do: "broker_up", Broker: id})
	for t := range c.view.Topics() { // a copy has only some of them
		if t.PartitionCounts[model.OnlinePartition] == t.PartitionCount() || c.view.IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if p.State != model.OnlinePartition && slices.Equal(p.ISR(), []int32{id}) && slices.Contains(p.Assignment.Replicas, id) {
				a.Loses = append(a.Loses, model.TP(t.Name, n).String())
			}
		}
	}
	return when(fmt.Sprintf("if broker %d has lost its disk", id), a)
}

// restart ends a broker that is up, and starts it again.
func (c *Checker) oldRestart(id int32, do string) advice {
	steps := []model.Change{{Do: "broker_down", Broker: id}, {Do: "broker_up", Broker: id}}
	if c.status().ID == id {
		steps = append(steps, model.Change{Do: "delete", Path: model.ControllerPath})
	}
	return tryKind(RestartBroker, do, steps...)
}

func restartBroker(id int32) advice { return try(fmt.Sprintf("restart broker %d", id)) }

// restartAny restarts the first broker that is up. It doesn't matter which one it is.
func (c *Checker) restartAny(do string) advice {
	for _, b := range c.view.Brokers() {
		if b.ID != c.status().ID {
			return c.oldRestart(b.ID, do)
		}
	}
	return try(do)
}

// oldWaitFor can't be tried: only the leader knows whether the broker comes closer.
func oldWaitFor(id int32) advice { return try(fmt.Sprintf("wait for broker %d to catch up", id)) }

func oldRemove(paths ...string) advice {
	var steps []model.Change
	for _, path := range paths {
		steps = append(steps, model.Change{Do: "delete", Path: path})
	}
	return tryKind(EditZnode, "delete "+strings.Join(paths, " and "), steps...)
}

// write gives a znode new data, whether it exists or not.
func (c *Checker) oldWrite(do, path string, data []byte) advice {
	if c.znodes == nil && c.memory.Peek == nil {
		return try(do)
	}
	text := string(data)
	kind := "create"
	if c.lookup(path).Exists {
		kind = "set"
	}
	return tryKind(EditZnode, do, model.Change{Do: kind, Path: path, Data: &text})
}

// reassign asks the controller to move a partition. Without a target, it cancels the move that is running.
func (c *Checker) oldReassign(kind model.RemedyKind, do string, tp model.TopicPartition, target []int32) advice {
	targets, _ := json.Marshal(map[string][]int32{tp.String(): target})
	a := tryKind(kind, do, model.Change{Do: "reassign", Partitions: targets})
	a.Command = "kstate reassign --cancel" + model.PartitionFlags(tp) + c.bootstrap()
	if target != nil {
		a.Command = "kstate reassign" + model.PartitionFlags(tp) + " --replicas " + model.JoinIDs(target) + c.bootstrap()
	}
	return a
}

func (c *Checker) oldCancelMove(tp model.TopicPartition) advice {
	return c.oldReassign(CancelMove, "cancel the move, which leaves the partition on "+brokers(c.view.Assignment(tp).Origin()), tp, nil)
}

// replaceMove takes replicas that the partition has now for the targets that are offline, those in sync
// first. possible is false if that comes to the same as to cancel the move, and before Kafka 2.4.
func (c *Checker) replaceMove(tp model.TopicPartition) (a advice, possible bool) {
	p := c.view.Partition(tp)
	wanted := len(p.Assignment.Target())
	target := slices.DeleteFunc(model.Distinct(slices.Concat(p.Assignment.Target(), p.ISR(), p.Assignment.Replicas)), func(id int32) bool {
		return !c.view.IsReplicaOnline(id, tp, false) || c.oldUnfit(id)
	})
	target = target[:min(len(target), wanted)]
	if c.predates24() || len(model.Without(target, p.Assignment.Origin())) == 0 {
		return a, false
	}
	a = c.oldReassign(ReplaceMove, "replace the move by one to "+brokers(target), tp, target)
	if len(target) < wanted {
		a.Harm, a.Price = model.HarmsWrites, fmt.Sprintf("it then has only %d of the %d replicas that it should have", len(target), wanted)
	}
	return a, true
}

// oldCancelDeletion writes what its command writes.
func (c *Checker) oldCancelDeletion(topics ...string) advice {
	a := tryKind(CancelDeletion, "cancel the deletion of "+strings.Join(topics, " and "))
	a.Command = "kstate topics delete --cancel"
	for _, topic := range topics {
		a.Command += " --topic " + model.QuoteTopic(topic)
		for n, p := range c.view.Topic(topic).Partitions() {
			if p.Leadership == nil {
				continue
			}
			l, tp := *p.Leadership, model.TP(topic, n)
			switch isr, begun := state.KeptISR(&l.LeaderAndIsr, p.Assignment.Replicas, c.view.Live()); {
			case !begun:
			case len(isr) == 0:
				a.Loses = append(a.Loses, tp.String())
			default:
				l.ISR, a.Caveat = isr, "the deletion has begun: only the brokers that are down may still have its records"
				a.Steps = append(a.Steps, model.Change{Do: "set", Path: model.TopicPartitionStatePath(tp), Data: new(string(model.EncodePartitionState(l)))})
			}
		}
		a.Steps = append(a.Steps, oldRemove(model.DeleteTopicPath(topic)).Steps...)
		a.Act = append(a.Act, model.CancelDeletion{Topic: topic})
	}
	a.Steps = append(a.Steps, oldMoveController().Steps...)
	return a
}

// rewrite changes the assignment of a topic in its znode.
func (c *Checker) oldRewrite(do, topic string, change func(n int32, a *model.ReplicaAssignment)) advice {
	t := c.view.Topic(topic)
	out := model.TopicAssignment{ID: t.ID, Version: 3}
	for n, p := range t.Partitions() {
		a := *p.Assignment
		change(n, &a)
		out.Partitions = append(out.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: a})
	}
	return c.oldWrite(do, model.TopicPath(topic), model.EncodeTopic(out))
}

// oldLowerMinISR lets a topic take writes with the replicas that are in sync.
func (c *Checker) oldLowerMinISR(topic string, n int) advice {
	path := model.TopicConfigPath(topic)
	settings, err := model.DecodeConfig(path, c.content(path))
	if err != nil || settings == nil {
		settings = map[string]string{}
	}
	settings[config.MinISR] = strconv.Itoa(n)
	a := c.oldWrite(fmt.Sprintf("set min.insync.replicas of the topic to %d", n), path, model.EncodeConfig(settings))
	a.Order = []model.Action{{Do: a.Do, Command: c.oldAlterConfig(path, fmt.Sprintf("--add-config %s=%d", config.MinISR, n))}}
	a.Kind, a.Harm, a.Price = LowerMinISR, model.HarmsWrites, "fewer copies then protect new records"
	return a
}

const seeWhyWords = "see why"

// oldSeeWhy is for what has an explanation of its own.
func oldSeeWhy(s model.Subject) []advice {
	a := try(seeWhyWords)
	a.Command = "kstate why " + s.Arguments()
	return []advice{a}
}

func seePartition(tp model.TopicPartition) []advice { return oldSeeWhy(model.PartitionAsSubject(tp)) }

func seeTopic(name string) []advice {
	return oldSeeWhy(model.Subject{Kind: model.TopicSubject, Topic: name})
}

func seeBroker(id int32) []advice {
	return oldSeeWhy(model.Subject{Kind: model.BrokerSubject, Broker: id})
}

package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// What follows if znodes of a topic were removed by hand, while its brokers kept their logs.

func (c *Checker) leftover(tp model.TopicPartition) state.Leftover {
	if c.znodes == nil {
		return state.NoLeftover
	}
	return c.znodes.Leftover(tp)
}

// restoreState is what to do if a state znode is missing, although the partition has had one.
func (c *Checker) restoreState(tp model.TopicPartition) []advice {
	var live []int32 // the next controller gives all such partitions a state
	for other, p := range neededPartitions(c.view) {
		if p.Unreadable == "" && c.leftover(other) == state.LostState {
			live = append(live, c.liveReplicas(other)...)
		}
	}
	return append([]advice{RestartAfter(live).Around(oldMoveController())}, c.writeStateBack(tp))
}

func (c *Checker) liveReplicas(tp model.TopicPartition) []int32 {
	return slices.DeleteFunc(slices.Clone(c.view.Assignment(tp).Replicas), func(id int32) bool { return !c.view.IsLive(id) })
}

// writeStateBack can't be tried: only the operator knows what the state was.
func (c *Checker) writeStateBack(tp model.TopicPartition) advice {
	above, highest := "that of its brokers", int32(state.Unknown)
	for _, id := range c.liveReplicas(tp) {
		if log, found := c.answers().Log(id, tp); found && log.Epoch > highest {
			above, highest = fmt.Sprint(log.Epoch), log.Epoch
		}
	}
	a := oldThen(try("write its last leader and ISR into "+model.TopicPartitionStatePath(tp)+", with a leader epoch above "+above), oldMoveController())
	a.Steps = nil
	return a
}

// earlierTopicHarm is why it does not help to move the controller.
const earlierTopicHarm = "the brokers still have its logs and refuse the new topic id, which a new controller would only hide"

// replaceEarlierTopic is how to get rid of the logs of an earlier topic with this name.
func (c *Checker) replaceEarlierTopic(name string) []advice {
	var partitions []string
	for n := range c.view.Topic(name).Partitions() {
		partitions = append(partitions, model.TP(name, n).String())
	}
	out := []advice{oldThen(c.oldRemoveLogs(name, partitions), oldMoveController())}
	if !model.IsInternalTopic(name) { // kstate does not delete those
		out = append(out, oldThen(oldMoveController(), c.oldRecreate(name)))
	}
	for i := range out {
		out[i].Loses, out[i].Harm, out[i].Price = partitions, model.LosesAll, "the records of the earlier topic are lost"
		if !c.answers().Asked() {
			out[i].Caveat = "it assumes that the brokers still have them"
		}
	}
	return out
}

// oldRemoveLogs names the directories one by one, because a pattern could match those of other topics.
func (c *Checker) oldRemoveLogs(topic string, partitions []string) advice {
	dirs := strings.Join(partitions, ", ")
	if len(partitions) > FewLines {
		dirs = partitions[0] + " to " + partitions[len(partitions)-1]
	}
	hosts := c.hosts(topic)
	a := tryKind(RemoveLogs, fmt.Sprintf("on %s, stop the broker, remove %s from its log.dirs and start it again", oldInTurn(hosts), dirs))
	for _, id := range hosts {
		if c.view.IsLiveOrShuttingDown(id) {
			a.Steps = append(a.Steps, model.Change{Do: "broker_down", Broker: id})
		}
		a.Steps = append(a.Steps, model.Change{Do: "remove_logs", Broker: id, Path: model.TopicPath(topic)}, model.Change{Do: "broker_up", Broker: id})
	}
	return a
}

// recreate deletes a topic as Kafka does, and creates it with the same replicas and settings.
func (c *Checker) oldRecreate(topic string) advice {
	assignment := model.TopicAssignment{Version: 3}
	var replicas []string
	for n, p := range c.view.Topic(topic).Partitions() {
		assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: p.Assignment.Replicas}})
		replicas = append(replicas, strings.ReplaceAll(model.JoinIDs(p.Assignment.Replicas), ",", ":"))
	}
	path := model.TopicConfigPath(topic)
	settings, _ := model.DecodeConfig(path, c.content(path))

	remove := tryKind(RecreateTopic, "delete the topic", model.Change{Do: "create", Path: model.DeleteTopicPath(topic)})
	remove.Command = "kstate topics delete --topic " + model.QuoteTopic(topic)
	create := tryKind(RecreateTopic, "create it again",
		model.Change{Do: "create", Path: path, Data: new(string(model.EncodeConfig(settings)))},
		model.Change{Do: "create", Path: model.TopicPath(topic), Data: new(string(model.EncodeTopic(assignment)))})
	create.Command = "kstate topics create --topic " + model.QuoteTopic(topic) + " --replica-assignment " + strings.Join(replicas, ",")
	for _, key := range sorted(settings) {
		create.Command += " --config " + model.QuoteTopic(key+"="+settings[key])
	}
	return oldThen(remove, create)
}

// replaceEarlierTopics is a Proposer.
func replaceEarlierTopics(c *Checker, same []*model.Finding) (out []Proposal) {
	if !c.hasSuccessor() {
		return nil
	}
	seen := map[string]bool{}
	for _, f := range same {
		if tp := partitionOf(f); !seen[tp.Topic] && len(seen) < maxOneByOne && c.leftover(tp) == state.EarlierTopic {
			seen[tp.Topic] = true
			for _, a := range c.replaceEarlierTopic(tp.Topic) {
				out = append(out, Proposal{Advice: a, Topic: tp.Topic})
			}
		}
	}
	return out
}

package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// elect asks the controller for an election of one partition.
func (c *Checker) elect(do string, s model.Strategy, tp model.TopicPartition) advice {
	a := tryKind(ElectPreferred, do, model.Change{Do: "elect", Strategy: s.String(), Partition: tp.String()})
	a.Command, a.Caveat = "kstate elect run --strategy "+s.String()+model.PartitionFlags(tp), c.oldUnaskedLeaders()
	if s == model.OfflineUncleanStrategy {
		a.Kind, a.Caveat = ElectUnclean, c.oldUnaskedLogs(tp)
		a.Command += c.bootstrap()
		return c.uncleanByRelease(a, tp.Topic)
	}
	return a
}

// uncleanByRelease corrects the advice to ask for an unclean election in some topics: that request came with
// Kafka 2.4. Older controllers go by the setting alone.
// Kafka 2.1: KafkaController.TopicUncleanLeaderElectionEnable.
func (c *Checker) uncleanByRelease(a advice, topics ...string) advice {
	switch {
	case c.predates24():
		a.Do = "set " + model.UncleanSetting + "=true for " + model.FirstOf(topics, FewLines, ", ") +
			" until each partition has a leader (kafka-configs.sh; before Kafka 2.1, also move the controller to another broker)"
		a.Kind, a.Command, a.Order, a.Act = "", "", nil, []model.Command{}
	case c.znodes != nil && !c.release().Has(model.IBP_2_4_IV0):
		a.Caveat = strings.TrimPrefix(a.Caveat+"; the command needs Kafka 2.4, and yours is "+c.release().String(), "; ")
	}
	return a
}

// oldUnaskedLeaders is the caveat of an election that takes partitions from leaders that work.
func (c *Checker) oldUnaskedLeaders() string {
	if c.znodes == nil || c.answers().Asked() {
		return ""
	}
	return "it assumes that the new leaders hear the controller"
}

// oldUnaskedLogs is the caveat of an unclean election that has several candidates.
func (c *Checker) oldUnaskedLogs(tp model.TopicPartition) string {
	live := slices.DeleteFunc(model.Distinct(c.view.Assignment(tp).Replicas), func(id int32) bool { return !c.view.IsReplicaOnline(id, tp, false) })
	unknown := func(id int32) bool { _, known := c.answers().LogEnd(id, tp); return !known }
	if v := c.elected(tp, model.OfflineUncleanStrategy); v == nil || !v.Unclean || len(live) < 2 || !slices.ContainsFunc(live, unknown) {
		return ""
	}
	return "it is not known which of " + brokers(live) + " has the most records"
}

// oldInSyncIsUp tells that a replica could lead without a loss. An unclean election is then never advised.
func (c *Checker) oldInSyncIsUp(tp model.TopicPartition) bool {
	return slices.ContainsFunc(c.returning(c.view.Partition(tp)), func(id int32) bool { return c.view.IsReplicaOnline(id, tp, false) })
}

// uncleanElections are the ways to give a partition a leader that is not in sync, the best first.
func (c *Checker) uncleanElections(tp model.TopicPartition) []advice {
	if c.oldInSyncIsUp(tp) {
		return nil
	}
	plain := c.oldElectUnclean(tp)
	if v := c.elected(tp, model.OfflineUncleanStrategy); v != nil {
		plain.Do += fmt.Sprintf(", which makes broker %d the leader", v.Leader)
	}
	if furthest, needed := c.oldElectFurthest(tp); needed {
		return []advice{furthest, plain}
	}
	return []advice{plain}
}

func (c *Checker) oldElectUnclean(tp model.TopicPartition) advice {
	a := c.elect("run an unclean election", model.OfflineUncleanStrategy, tp)
	if v := c.elected(tp, model.OfflineUncleanStrategy); v != nil && v.Unclean {
		a.Loses = []string{tp.String()}
	}
	return a
}

// oldElectFurthest makes an unclean election choose the longest log. Kafka takes the first replica that is up,
// whatever it has. needed is false if no better one is known.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (c *Checker) oldElectFurthest(tp model.TopicPartition) (a advice, needed bool) {
	v, assigned := c.elected(tp, model.OfflineUncleanStrategy), c.view.Assignment(tp)
	if v == nil || !v.Unclean || assigned.IsBeingReassigned() || c.znodes == nil || c.predates24() {
		return a, false
	}
	furthest, known := c.znodes.Furthest(tp, v.Leader)
	best := furthest.Broker
	if !known || best == v.Leader || c.oldUnfit(best) {
		return a, false
	}
	order := append([]int32{best}, model.Without(assigned.Replicas, []int32{best})...)
	a = oldThen(c.oldReassign(ReorderReplicas, "", tp, order), c.oldElectUnclean(tp))
	a.Do, a.Order = fmt.Sprintf("make broker %d the leader of %s by an unclean election, because it has the most records", best, tp), nil
	a.Command = fmt.Sprintf("kstate elect run --leader %d", best) + model.PartitionFlags(tp) + c.bootstrap()
	scope := model.Scope{Subject: model.Subject{Kind: model.PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}}
	a.Act = []model.Command{model.MoveLeaders{Goal: model.NamedLeader, Scope: scope, Leader: best, Unclean: true}}
	return a, true
}

// oldMaxCommands is how many commands one part of a remedy may have.
const oldMaxCommands = 5

// electAllUnclean elects leaders for these partitions, which are sorted, and for no others.
func (c *Checker) electAllUnclean(list []model.TopicPartition) advice {
	var names, topics []string
	var parts []advice
	flags := map[string]string{}
	all := len(list) == c.view.OfflinePartitionCount
	list = slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool {
		if len(parts) == oldMaxCommands {
			return false
		}
		furthest, needed := c.oldElectFurthest(tp)
		if needed {
			parts = append(parts, furthest)
		}
		return needed
	})
	for i := 0; i < len(parts) && (i < len(parts)-1 || len(list) > 0); i++ {
		parts[i].Kind = ReorderReplicas // so that the whole has one kind, however many parts it has
	}
	if len(list) == 0 {
		return oldThen(parts...)
	}
	for _, tp := range list {
		if flags[tp.Topic] == "" {
			topics = append(topics, tp.Topic)
		}
		names, flags[tp.Topic] = append(names, tp.String()), flags[tp.Topic]+fmt.Sprintf(" --partition %d", tp.Partition)
	}
	encoded, _ := json.Marshal(names)
	a := tryKind(ElectUnclean, "run an unclean election for "+model.FirstOf(names, FewLines, ", "),
		model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: encoded})
	for _, tp := range list {
		if !c.oldInSyncIsUp(tp) {
			a.Loses, a.Caveat = append(a.Loses, tp.String()), cmp.Or(a.Caveat, c.oldUnaskedLogs(tp))
		}
	}
	const command = "kstate elect run --strategy unclean"
	switch {
	case len(topics) == 1 && len(list) <= numbersShown:
		a.Command = command + " --topic " + model.QuoteTopic(topics[0]) + flags[topics[0]] + c.bootstrap()
	case all:
		a.Command = command + " --all" + c.bootstrap()
	case len(topics) <= oldMaxCommands:
		for _, topic := range topics {
			a.Order = append(a.Order, model.Action{Do: "run an unclean election in " + topic, Command: command + " --topic " + model.QuoteTopic(topic) + flags[topic] + c.bootstrap()})
		}
	}
	return oldThen(append(parts, c.uncleanByRelease(a, topics...))...)
}

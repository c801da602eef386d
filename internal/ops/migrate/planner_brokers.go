package migrate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file builds the planner's steps for brokers.

// asItRanLast is the mode of a broker that may start with the file that it has.
const asItRanLast Mode = ""

// modePhrases says how a broker is started in each mode.
var modePhrases = map[Mode]string{
	ZooKeeperMode: "without the migration flag, controller.quorum.voters and controller.listener.names",
	HybridMode:    "in ZooKeeper mode, with the migration flag",
	KRaftMode:     "in KRaft mode",
	asItRanLast:   "in the mode that it last ran in",
}

// brokerIDs returns the sorted IDs of the brokers that are in any of the given modes.
func (p planner) brokerIDs(modes ...Mode) []int32 { return parseBrokerIDs(p.brokers(modes...)) }

func parseBrokerIDs(texts []string) []int32 {
	var ids []int32
	for _, broker := range texts {
		id, _ := znode.ParseID(broker)
		ids = append(ids, id)
	}
	return ids
}

// startDownBrokers returns the steps that bring back the brokers that don't respond, or nil if all do.
func (p planner) startDownBrokers(mode Mode) Steps {
	down := p.brokerIDs(Down)
	if len(down) == 0 {
		return nil
	}

	// A broker that may only be out of this host's reach must not be killed unseen.
	doubtful := slices.DeleteFunc(slices.Clone(down), func(id int32) bool { return !p.mayBeOutOfReach(id) })
	if dead := model.Without(down, doubtful); len(dead) > 0 {
		return startBrokers(dead, mode).
			adding("Stop no other until then. If a broker hangs, end it with kill -9 first").
			adding(p.replacementAdvice(dead))
	}

	look := inspect("see whether another host gets an answer from %s, and if so, run kstate there",
		model.NameBrokers(doubtful))
	revive := append(killBrokers(doubtful), startBrokers(doubtful, mode)...)
	return append(look, revive.onlyIf(IfUnresponsive)...)
}

// replacementAdvice says what to do if one of the given brokers is gone for good, and what that loses.
func (p planner) replacementAdvice(ids []int32) string {
	// A broker that was formatted would not start after a rollback.
	advice := "If it is gone for good, start an empty, unformatted one with its id in ZooKeeper mode"
	if p.status.seemsFinalized() {
		advice = "If it is gone for good, format and start an empty one with its id"
	}

	count, example := p.countPartitions(func(_ string, partition *model.Partition) bool {
		return partition.Leadership != nil && len(model.Without(partition.Leadership.ISR, ids)) == 0
	})
	if count > 0 {
		advice += fmt.Sprintf(" (DATA LOSS: no other broker is in sync for %s, such as %s)",
			text.Plural(count, "partition"), example)
	}
	return advice
}

// countPartitions counts the partitions that match, and returns the first of them.
func (p planner) countPartitions(
	matches func(topic string, partition *model.Partition) bool,
) (count int, first model.TopicPartition) {
	for topic := range p.Cluster.View().Topics() {
		for number, partition := range topic.Partitions() {
			if !matches(topic.Name, partition) {
				continue
			}
			if count == 0 {
				first = model.TopicPartition{Topic: topic.Name, Partition: number}
			}
			count++
		}
	}
	return count, first
}

// mayBeOutOfReach reports whether a broker that doesn't respond may be working nevertheless.
func (p planner) mayBeOutOfReach(id int32) bool {
	node := p.Nodes[id]
	return p.noBrokerResponds() || (node != nil && node.Silent)
}

func startBrokers(ids []int32, mode Mode) Steps {
	what := fmt.Sprintf("start %s %s", model.NameBrokers(ids), modePhrases[mode])
	return Steps{{Action: StartBrokers, Nodes: ids, Mode: mode, Text: what}}
}

// killBrokers returns the step for brokers that can't be shut down cleanly.
func killBrokers(ids []int32) Steps {
	what := text.Pluralf(len(ids),
		"end %s with kill -9, and wait until it has left /brokers/ids",
		"end %s with kill -9, and wait until they have left /brokers/ids", model.NameBrokers(ids))
	return Steps{{Action: KillBrokers, Nodes: ids, Text: what}}
}

// restartBrokers returns the step that restarts brokers one at a time. If protocol isn't empty, they also
// need that inter.broker.protocol.version.
func (p planner) restartBrokers(ids []int32, mode Mode, protocol string) Steps {
	step := Step{Action: RestartBrokers, Nodes: ids, Mode: mode, Protocol: protocol}
	step.Text = fmt.Sprintf("restart %s %s", model.NameBrokers(ids), modePhrases[mode])
	if protocol != "" {
		step.Text += fmt.Sprintf(" and %s=%s", config.Protocol, protocol)
	}
	if len(ids) > 1 {
		step.Text += ", one at a time"
	}

	// After finalizing, the ISRs in ZooKeeper are out of date.
	if p.status.seemsFinalized() {
		step.Text += ", once kafka-topics.sh --describe --at-min-isr-partitions shows no ISR that needs the broker"
		return Steps{step}
	}

	step.Command = p.ifDownCommand(ids)
	check := strings.Join(step.Command, " ")
	count, example := p.partitionsWithoutSpare(ids)
	if count == 0 {
		step.Text += fmt.Sprintf(", once %s allows it", check)
		return Steps{step}
	}

	// No amount of waiting would satisfy the check.
	step.Interrupts = count
	step.Text += fmt.Sprintf(", once %s objects only to partitions that have no replica to spare (%d, such as %s). "+
		"These take no writes during the restart, unless you add replicas first", check, count, example)
	return Steps{step}
}

// ifDownCommand returns the command that says whether one of the given brokers may be stopped.
func (p planner) ifDownCommand(ids []int32) []string {
	broker := "ID"
	if len(ids) == 1 {
		broker = text.Itoa(ids[0])
	}
	command := []string{"kstate", "check", "--if-down", broker}

	// After the takeover, that command doesn't read the brokers' settings.
	if minISR := p.reportedMinISR(); minISR > 0 && p.kraftOwnsController() {
		command = append(command, "--override", fmt.Sprintf("%s=%d", config.MinISR, minISR))
	}
	return command
}

// reportedMinISR returns the highest min.insync.replicas of any broker, or 0 if none has told its settings.
func (p planner) reportedMinISR() (highest int) {
	for _, node := range p.Nodes {
		n, _ := strconv.Atoi(node.Settings[config.MinISR])
		highest = max(highest, n)
	}
	return highest
}

// partitionsWithoutSpare counts the partitions that refuse writes while one of the given brokers is down,
// even if all their replicas are in sync.
func (p planner) partitionsWithoutSpare(ids []int32) (count int, example model.TopicPartition) {
	settings := p.Cluster.MinISR()
	reported := p.reportedMinISR()
	isRestarted := func(id int32) bool { return slices.Contains(ids, id) }

	return p.countPartitions(func(topic string, partition *model.Partition) bool {
		minISR, known := settings.Setting(topic, partition.Leader())
		if !known {
			minISR = max(minISR, reported)
		}
		replicas := partition.Assignment.Replicas
		return len(replicas) <= minISR && slices.ContainsFunc(replicas, isRestarted)
	})
}

// moveBroker returns the steps towards restarting a broker in another mode, in dual-write.
func (p planner) moveBroker(id int32, mode Mode) Steps {
	// While it is down, the others must learn of the new leaders, so the controller must be known to reach them.
	if others := without(p.status.UnconfirmedBrokers, []string{text.Itoa(id)}); len(others) > 0 {
		what := "before you restart a broker, " + p.status.probeTopicAdvice()
		return Steps{{Action: CreateTopic, Command: p.status.probeTopicCommand(), Text: what}}
	}
	return p.restartBrokers([]int32{id}, mode, "")
}

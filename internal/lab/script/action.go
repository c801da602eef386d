package script

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
	"kstate/model/command"
)

// This file parses the actions, which are the statements that change the cluster, such as
// "kill broker 1". Each parser starts after the verb, and records any error in its tokens.

// actionParsers maps the verb of an action to the function that parses the rest.
var actionParsers = map[string]func(*tokens) command.Command{
	// Brokers and their disks.
	"kill":   func(t *tokens) command.Command { return command.KillBroker{Broker: parseBrokerPhrase(t)} },
	"heal":   func(t *tokens) command.Command { return command.HealBroker{Broker: parseBrokerPhrase(t)} },
	"start":  parseStart,
	"shut":   parseShutDown,
	"cut":    parseCut,
	"make":   parseMake,
	"fail":   parseFailLogDir,
	"repair": parseRepairLogDirs,
	"fill":   parseFillDisk,

	// The controller, or either kind of process.
	"move":    parseMoveController,
	"rival":   parseRival,
	"restart": parseRestart,
	"expire":  parseExpire,

	// Topics, configs and znodes.
	"create":   parseCreate,
	"grow":     parseGrow,
	"delete":   parseDelete,
	"produce":  parseProduce,
	"reassign": parseReassign,
	"cancel":   parseCancel,
	"elect":    parseElect,
	"set":      parseSet,
	"unset":    parseUnset,
	"write":    parseWrite,
}

// Actions returns the verbs of the statements that change the cluster, in alphabetical order.
func Actions() []string { return slices.Sorted(maps.Keys(actionParsers)) }

func parseStart(t *tokens) command.Command {
	const newBroker = -1 // see command.StartBroker
	if t.accept("new") {
		t.expect("broker")
		return command.StartBroker{Broker: newBroker}
	}
	return command.StartBroker{Broker: parseBrokerPhrase(t)}
}

func parseShutDown(t *tokens) command.Command {
	t.expect("down")
	return command.ShutDownBroker{Broker: parseBrokerPhrase(t)}
}

// parseCut parses "broker ID from SIDE".
func parseCut(t *tokens) command.Command {
	id := parseBrokerPhrase(t)
	t.expect("from")
	side := t.oneOf(string(command.ZooKeeperSide), string(command.ControllerSide))
	return command.CutBroker{Broker: id, From: command.Side(side)}
}

// parseMake parses "broker ID BEHAVIOR".
func parseMake(t *tokens) command.Command {
	id := parseBrokerPhrase(t)
	behavior := t.oneOf(toStrings(command.Behaviors)...)
	return command.SetBehavior{Broker: id, Behavior: command.Behavior(behavior)}
}

func parseFailLogDir(t *tokens) command.Command {
	t.expect("log", "dir", "of")
	fail := command.FailLogDir{Broker: parseBrokerPhrase(t)}
	if t.hasMore() {
		fail.Dir = t.text("the path of a log directory")
	}
	return fail
}

func parseRepairLogDirs(t *tokens) command.Command {
	t.expect("log", "dirs", "of")
	return command.RepairLogDirs{Broker: parseBrokerPhrase(t)}
}

// parseFillDisk parses "disk of broker ID to 97%".
func parseFillDisk(t *tokens) command.Command {
	t.expect("disk", "of")
	id := parseBrokerPhrase(t)
	t.expect("to")
	percent := parseWord(t, "a share like 97%", func(s string) (int, error) {
		digits, hasSign := strings.CutSuffix(s, "%")
		n, err := strconv.Atoi(digits)
		if !hasSign || err != nil || n < 0 || n > 100 {
			return 0, errors.New("from 0% to 100%")
		}
		return n, nil
	})
	return command.FillDisk{Broker: id, Percent: percent}
}

func parseMoveController(t *tokens) command.Command {
	t.expect("controller")
	return command.MoveController{}
}

// parseRival parses "takes over" or "leaves".
func parseRival(t *tokens) command.Command {
	if t.oneOf("takes", "leaves") == "leaves" {
		return command.RivalLeaves{}
	}
	t.expect("over")
	return command.RivalTakesOver{}
}

func parseRestart(t *tokens) command.Command {
	if t.oneOf("controller", "broker") == "broker" {
		return command.RestartBroker{Broker: t.brokerID()}
	}
	return command.RestartController{}
}

func parseExpire(t *tokens) command.Command {
	const theController = -1 // see command.ExpireSession
	t.expect("session", "of")
	if t.oneOf("broker", "controller") == "broker" {
		return command.ExpireSession{Broker: t.brokerID()}
	}
	return command.ExpireSession{Broker: theController}
}

func parseCreate(t *tokens) command.Command {
	t.expect("topic")
	return parseTopic(t)
}

func parseGrow(t *tokens) command.Command {
	t.expect("topic")
	topic := t.topic()
	t.expect("to")
	total := t.number("the total number of partitions", 1, maxPartitions)
	return command.AddPartitions{Topic: topic, Total: total}
}

func parseDelete(t *tokens) command.Command {
	if t.oneOf("topic", "znode") == "znode" {
		return command.WriteZnode{Path: t.path(), Delete: true}
	}
	return command.DeleteTopic{Topic: t.topic()}
}

// parseProduce parses "COUNT to PARTITION [size BYTES]".
func parseProduce(t *tokens) command.Command {
	const maxRecordSize = 1 << 20

	produce := command.Produce{Size: command.DefaultRecordSize}
	produce.Records = t.number("how many records", 1, maxRecords)
	t.expect("to")
	produce.TopicPartition = t.partition()
	if t.accept("size") {
		produce.Size = t.number("the bytes of one record", 1, maxRecordSize)
	}
	return produce
}

func parseReassign(t *tokens) command.Command {
	tp := t.partition()
	t.expect("to")
	return command.Reassign{TopicPartition: tp, Target: t.brokerIDs()}
}

func parseCancel(t *tokens) command.Command {
	t.expect("reassignment", "of")
	return command.Reassign{TopicPartition: t.partition(), Cancel: true}
}

// parseElect parses a strategy and a scope, such as "preferred topic orders".
func parseElect(t *tokens) command.Command {
	election := command.RunElection{Strategy: parseChoice(t, model.Strategies, model.Strategy.String)}
	switch t.oneOf("all", "topic", "partition", "broker") { // the zero scope means all
	case "topic":
		election.Scope.Subject = model.Subject{Kind: model.TopicSubject, Topic: t.topic()}
	case "partition":
		tp := t.partition()
		election.Scope.Subject = model.Subject{Kind: model.PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}
	case "broker":
		election.Scope.Subject = model.Subject{Kind: model.BrokerSubject, Broker: t.brokerID()}
	}
	return election
}

func parseSet(t *tokens) command.Command {
	name := t.text("the name of a setting")
	value := t.text("its value")
	return command.ChangeSetting{Name: name, Value: value, Topic: parseOptionalTopic(t)}
}

func parseUnset(t *tokens) command.Command {
	name := t.text("the name of a setting")
	return command.ChangeSetting{Name: name, Unset: true, Topic: parseOptionalTopic(t)}
}

func parseWrite(t *tokens) command.Command {
	t.expect("znode")
	path := t.path()
	data := t.textOrEmpty(`its data in quotes; "" is empty`)
	return command.WriteZnode{Path: path, Data: []byte(data)}
}

// parseOptionalTopic parses "of topic NAME" and returns the name, or "" if the clause is absent.
func parseOptionalTopic(t *tokens) string {
	if !t.accept("of") {
		return ""
	}
	t.expect("topic")
	return t.topic()
}

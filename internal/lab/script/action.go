package script

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// This file parses the actions, which are the statements that change the cluster, such as
// "kill broker 1". Each parser starts after the verb, and records any error in its tokens.

// actionParsers maps the verb of an action to the function that parses the rest.
var actionParsers = map[string]func(*tokens) model.Command{
	// Brokers and their disks.
	"kill":   func(t *tokens) model.Command { return model.KillBroker{Broker: parseBrokerPhrase(t)} },
	"heal":   func(t *tokens) model.Command { return model.HealBroker{Broker: parseBrokerPhrase(t)} },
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

func parseStart(t *tokens) model.Command {
	const newBroker = -1 // see model.StartBroker
	if t.accept("new") {
		t.expect("broker")
		return model.StartBroker{Broker: newBroker}
	}
	return model.StartBroker{Broker: parseBrokerPhrase(t)}
}

func parseShutDown(t *tokens) model.Command {
	t.expect("down")
	return model.ShutDownBroker{Broker: parseBrokerPhrase(t)}
}

// parseCut parses "broker ID from SIDE".
func parseCut(t *tokens) model.Command {
	id := parseBrokerPhrase(t)
	t.expect("from")
	side := t.oneOf(string(model.ZooKeeperSide), string(model.ControllerSide))
	return model.CutBroker{Broker: id, From: model.Side(side)}
}

// parseMake parses "broker ID BEHAVIOR".
func parseMake(t *tokens) model.Command {
	id := parseBrokerPhrase(t)
	behavior := t.oneOf(toStrings(model.Behaviors)...)
	return model.SetBehavior{Broker: id, Behavior: model.Behavior(behavior)}
}

func parseFailLogDir(t *tokens) model.Command {
	t.expect("log", "dir", "of")
	fail := model.FailLogDir{Broker: parseBrokerPhrase(t)}
	if t.hasMore() {
		fail.Dir = t.text("the path of a log directory")
	}
	return fail
}

func parseRepairLogDirs(t *tokens) model.Command {
	t.expect("log", "dirs", "of")
	return model.RepairLogDirs{Broker: parseBrokerPhrase(t)}
}

// parseFillDisk parses "disk of broker ID to 97%".
func parseFillDisk(t *tokens) model.Command {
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
	return model.FillDisk{Broker: id, Percent: percent}
}

func parseMoveController(t *tokens) model.Command {
	t.expect("controller")
	return model.MoveController{}
}

// parseRival parses "takes over" or "leaves".
func parseRival(t *tokens) model.Command {
	if t.oneOf("takes", "leaves") == "leaves" {
		return model.RivalLeaves{}
	}
	t.expect("over")
	return model.RivalTakesOver{}
}

func parseRestart(t *tokens) model.Command {
	if t.oneOf("controller", "broker") == "broker" {
		return model.RestartBroker{Broker: t.brokerID()}
	}
	return model.RestartController{}
}

func parseExpire(t *tokens) model.Command {
	const theController = -1 // see model.ExpireSession
	t.expect("session", "of")
	if t.oneOf("broker", "controller") == "broker" {
		return model.ExpireSession{Broker: t.brokerID()}
	}
	return model.ExpireSession{Broker: theController}
}

func parseCreate(t *tokens) model.Command {
	t.expect("topic")
	return parseTopic(t)
}

func parseGrow(t *tokens) model.Command {
	t.expect("topic")
	topic := t.topic()
	t.expect("to")
	total := t.number("the total number of partitions", 1, maxPartitions)
	return model.AddPartitions{Topic: topic, Total: total}
}

func parseDelete(t *tokens) model.Command {
	if t.oneOf("topic", "znode") == "znode" {
		return model.WriteZnode{Path: t.path(), Delete: true}
	}
	return model.DeleteTopic{Topic: t.topic()}
}

// parseProduce parses "COUNT to PARTITION [size BYTES]".
func parseProduce(t *tokens) model.Command {
	const maxRecordSize = 1 << 20

	produce := model.Produce{Size: model.DefaultRecordSize}
	produce.Records = t.number("how many records", 1, maxRecords)
	t.expect("to")
	produce.TopicPartition = t.partition()
	if t.accept("size") {
		produce.Size = t.number("the bytes of one record", 1, maxRecordSize)
	}
	return produce
}

func parseReassign(t *tokens) model.Command {
	tp := t.partition()
	t.expect("to")
	return model.Reassign{TopicPartition: tp, Target: t.brokerIDs()}
}

func parseCancel(t *tokens) model.Command {
	t.expect("reassignment", "of")
	return model.Reassign{TopicPartition: t.partition(), Cancel: true}
}

// parseElect parses a strategy and a scope, such as "preferred topic orders".
func parseElect(t *tokens) model.Command {
	election := model.RunElection{Strategy: parseChoice(t, model.Strategies, model.Strategy.String)}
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

func parseSet(t *tokens) model.Command {
	name := t.text("the name of a setting")
	value := t.text("its value")
	return model.ChangeSetting{Name: name, Value: value, Topic: parseOptionalTopic(t)}
}

func parseUnset(t *tokens) model.Command {
	name := t.text("the name of a setting")
	return model.ChangeSetting{Name: name, Unset: true, Topic: parseOptionalTopic(t)}
}

func parseWrite(t *tokens) model.Command {
	t.expect("znode")
	path := t.path()
	data := t.textOrEmpty(`its data in quotes; "" is empty`)
	return model.WriteZnode{Path: path, Data: []byte(data)}
}

// parseOptionalTopic parses "of topic NAME" and returns the name, or "" if the clause is absent.
func parseOptionalTopic(t *tokens) string {
	if !t.accept("of") {
		return ""
	}
	t.expect("topic")
	return t.topic()
}

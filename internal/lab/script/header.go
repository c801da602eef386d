package script

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// This file parses the lines of a scenario's header that describe the cluster, such as:
//
//	brokers 3
//	broker 2 rack east dirs 3
//	topic orders 2x3 config min.insync.replicas=2
//	lag 5s

const (
	defaultBrokers = 3

	maxBrokers    = 50
	maxLogDirs    = 10
	maxPartitions = 10000
	maxRecords    = 1_000_000_000
)

// headerKeywords can begin a line in the header. Errors list them in this order.
var headerKeywords = slices.Concat(
	[]string{"title", "goal", "teaches", "hint", "brokers", "broker", "topic", "records", "set", "protocol", "listener"},
	timeNames,
	[]string{"start:", "reached:", "solution:"},
)

// parseHeaderLine parses a line of the header that isn't prose.
func (p *parser) parseHeaderLine(t *tokens) {
	s := p.scenario
	keyword := t.oneOf(headerKeywords...)
	if t.err != nil {
		return
	}

	switch keyword {
	case "brokers":
		failIfRepeated(t, p.brokersGiven)
		p.brokersGiven = true
		s.Brokers = t.number("how many brokers", 1, maxBrokers)
	case "broker":
		p.parseBrokerOverrides(t)
	case "topic":
		topic := parseTopic(t)
		if slices.ContainsFunc(s.Topics, func(other command.CreateTopic) bool { return other.Topic == topic.Topic }) {
			t.fail(argumentIndex, "each topic once")
		}
		s.Topics = append(s.Topics, topic)
		p.topicLines = append(p.topicLines, t)
	case "records":
		failIfRepeated(t, s.Records > 0)
		s.Records = t.number("how many records", 1, maxRecords)
	case "set":
		name := t.text("the name of a setting")
		value := t.text("its value")
		s.Settings = append(s.Settings, command.ChangeSetting{Name: name, Value: value})
		s.settingLines = append(s.settingLines, t.line)
	case "protocol":
		failIfRepeated(t, s.Protocol != "")
		s.Protocol = parseProtocol(t)
	case "listener":
		failIfRepeated(t, s.ClientListener != "")
		s.ClientListener = parseListener(t)
	default: // the name of one of the scenario's times
		_, repeated := s.Times[keyword]
		failIfRepeated(t, repeated)
		if s.Times == nil {
			s.Times = map[string]time.Duration{}
		}
		s.Times[keyword] = t.duration(10 * time.Minute)
	}
}

// parseBrokerOverrides parses the rest of a line such as "broker 2 rack east dirs 3".
func (p *parser) parseBrokerOverrides(t *tokens) {
	overrides := BrokerOverrides{Broker: t.brokerID()}
	if slices.ContainsFunc(p.scenario.Special, func(other BrokerOverrides) bool { return other.Broker == overrides.Broker }) {
		t.fail(argumentIndex, "each broker once")
	}

	for { // at least one override is required
		switch t.oneOf("rack", "dirs", "protocol") {
		case "rack":
			overrides.Rack = t.text("the name of a rack")
		case "dirs":
			overrides.LogDirs = t.number("how many log directories", 1, maxLogDirs)
		case "protocol":
			overrides.Protocol = parseProtocol(t)
		}
		if !t.hasMore() {
			break
		}
	}
	p.scenario.Special = append(p.scenario.Special, overrides)
}

func parseProtocol(t *tokens) string {
	return parseWord(t, "a version like 2.4", func(version string) (string, error) {
		ibp, err := model.ParseInterBrokerProtocol(version)
		if err == nil && ibp > model.LatestIBP {
			err = fmt.Errorf("there is no ZooKeeper controller after %s", model.LatestIBP)
		}
		return version, err
	})
}

func parseListener(t *tokens) string {
	return parseWord(t, "the name of a listener", func(name string) (string, error) {
		onlyCapitals := strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == ""
		if name == "PLAINTEXT" || !onlyCapitals {
			return "", errors.New("capital letters, and not PLAINTEXT")
		}
		return name, nil
	})
}

// parseTopic parses a topic such as "orders 3x2" or "orders assignment 1,2;2,3", followed by any
// configs.
func parseTopic(t *tokens) command.CreateTopic {
	topic := command.CreateTopic{Topic: t.topic()}
	if t.accept("assignment") {
		topic.Assignment = parseWord(t, "replica lists like 1,2;2,3", func(s string) ([][]int32, error) {
			return model.ParseAssignment(s, ";", ",")
		})
		topic.Partitions = len(topic.Assignment)
		if len(topic.Assignment) > 0 {
			topic.ReplicationFactor = len(topic.Assignment[0])
		}
	} else {
		size := parseWord(t, "partitions x replicas, like 3x2, or assignment", toTopicSize)
		topic.Partitions = size.partitions
		topic.ReplicationFactor = size.replicas
	}

	// The word "config" must precede the first setting, and is optional before the others.
	for t.accept("config") || (topic.Config != nil && t.atSetting()) {
		config := parseWord(t, "a setting like key=value", toKeyValue)
		if topic.Config == nil {
			topic.Config = map[string]string{}
		}
		topic.Config[config.key] = config.value
	}
	return topic
}

type topicSize struct{ partitions, replicas int }

func toTopicSize(word string) (topicSize, error) {
	left, right, _ := strings.Cut(word, "x")
	partitions, leftErr := strconv.Atoi(left)
	replicas, rightErr := strconv.Atoi(right)
	inRange := partitions >= 1 && partitions <= maxPartitions && replicas >= 1 && replicas <= maxBrokers
	if leftErr != nil || rightErr != nil || !inRange {
		return topicSize{}, fmt.Errorf("up to %dx%d", maxPartitions, maxBrokers)
	}
	return topicSize{partitions: partitions, replicas: replicas}, nil
}

type keyValue struct{ key, value string }

func toKeyValue(word string) (keyValue, error) {
	key, value, ok := strings.Cut(word, "=")
	if !ok || key == "" {
		return keyValue{}, errors.New("key=value")
	}
	return keyValue{key: key, value: value}, nil
}

// checkTopicFits returns an error if a topic in the header needs more brokers than there are. t is
// the topic's line.
func checkTopicFits(t *tokens, topic command.CreateTopic, brokers int) *ParseError {
	if topic.Assignment == nil && topic.ReplicationFactor > brokers {
		t.fail(topicSizeIndex, fmt.Sprintf("no more replicas than brokers, which are %d", brokers))
	}
	for _, replicas := range topic.Assignment {
		for _, id := range replicas {
			if id < 1 || int(id) > brokers {
				t.fail(assignmentIndex, fmt.Sprintf("replicas on brokers 1 to %d", brokers))
			}
		}
	}
	return t.err
}

// failIfRepeated fails a header line that may appear only once, if it has appeared before.
func failIfRepeated(t *tokens, repeated bool) {
	if repeated {
		t.fail(keywordIndex, t.words[keywordIndex].text+" once")
	}
}

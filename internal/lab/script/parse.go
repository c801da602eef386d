package script

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"kstate/internal/util/limit"
	"kstate/model"
)

// A scenario is parsed line by line. It begins with a header that describes the cluster, which is
// followed by up to three sections of statements:
//
//	title A broker dies
//	brokers 3
//	topic orders 2x3
//	start:
//	  kill broker 1
//	reached:
//	  expect broker 1 live
//	solution:
//	  start broker 1
//
// This file parses the header and the sections. The statements are parsed in statement.go.

const (
	defaultBrokers = 3

	maxBrokers    = 50
	maxLogDirs    = 10
	maxPartitions = 10000
	maxRecords    = 1_000_000_000
)

// proseKeywords begin the lines whose rest is free text, in which quotes and # have no special meaning.
var proseKeywords = []string{"title", "goal", "teaches", "hint", "say"}

// headerKeywords can begin a line in the header. Errors list them in this order.
var headerKeywords = slices.Concat(
	[]string{"title", "goal", "teaches", "hint", "brokers", "broker", "topic", "records", "set", "protocol", "listener"},
	timeNames,
	[]string{"start:", "reached:", "solution:"},
)

// Parse parses the text of a scenario. Any error is a *ParseError for the first invalid line.
func Parse(name, text string) (*Scenario, error) {
	p := &parser{scenario: &Scenario{Name: name, Brokers: defaultBrokers}}
	if err := p.parse(text); err != nil {
		err.Name = name
		return nil, err
	}
	return p.scenario, nil
}

type parser struct {
	scenario *Scenario
	section  *[]Line // the section of s that gets the next statement; nil in the header

	hasContent   bool      // there was a line that is neither blank nor a comment
	brokersGiven bool      // the header has set the number of brokers
	topicLines   []*tokens // the line of each entry in s.Topics
}

func (p *parser) inHeader() bool { return p.section == nil }

func (p *parser) parse(text string) *ParseError {
	if limit.Scenario.Check(int64(len(text))) != nil {
		return &ParseError{Line: 1, Column: 1, Word: fmt.Sprintf("%d bytes", len(text)), Want: fmt.Sprintf("at most %d", limit.Scenario.Max)}
	}
	text = strings.TrimPrefix(text, "\ufeff") // some editors write a byte order mark

	number := 0
	for line := range strings.SplitSeq(text, "\n") {
		number++
		if err := p.parseLine(number, strings.TrimSuffix(line, "\r")); err != nil {
			return err
		}
	}
	if !p.hasContent {
		return &ParseError{Line: 1, Column: 1, Want: "a scenario, but the text is empty"}
	}

	// The topics are checked last, because the number of brokers may be given below them.
	for i, topic := range p.scenario.Topics {
		if err := checkTopicFits(p.topicLines[i], topic, p.scenario.Brokers); err != nil {
			return err
		}
	}
	return nil
}

func (p *parser) parseLine(number int, line string) *ParseError {
	t := tokenize(number, line)
	isProse := len(t.words) > 0 && !t.words[0].quoted && slices.Contains(proseKeywords, t.words[0].text)
	if !isProse { // a comment is never shown, so it may be in any encoding
		line = strings.TrimSuffix(line, t.comment)
	}
	if err := checkPrintable(number, line); err != nil {
		return err
	}
	if len(t.words) == 0 {
		return nil
	}
	p.hasContent = true

	if isProse {
		t.err = nil // free text may contain unbalanced quotation marks
		p.parseProse(t, line)
		return t.err
	}
	if t.err != nil {
		return t.err
	}

	switch {
	case t.accept("start:"):
		p.section = &p.scenario.Start
	case t.accept("reached:"):
		p.section = &p.scenario.Reached
	case t.accept("solution:"):
		p.section = &p.scenario.Solution
	case p.inHeader():
		p.parseHeaderLine(t)
	default:
		statement := parseStatement(t)
		t.expectEnd() // this error takes precedence over the one from addStatement
		p.addStatement(t, statement)
	}
	t.expectEnd()
	return t.err
}

// checkPrintable returns an error if the line contains a control character or invalid UTF-8.
func checkPrintable(number int, line string) *ParseError {
	column := 1
	for rest := line; rest != ""; column++ {
		r, size := utf8.DecodeRuneInString(rest)
		invalid := r == utf8.RuneError && size == 1 // a correctly encoded U+FFFD is longer
		printable := unicode.IsPrint(r) || unicode.IsSpace(r)
		if invalid || !printable {
			return &ParseError{Line: number, Column: column, Word: rest[:size], Want: "printable UTF-8 text"}
		}
		rest = rest[size:]
	}
	return nil
}

// addStatement adds a statement to the current section.
func (p *parser) addStatement(t *tokens, statement Statement) {
	if _, isExpect := statement.(*Expect); p.section == &p.scenario.Reached && !isExpect {
		t.fail(keywordIndex, "expect: the goal is made of expectations")
	}
	*p.section = append(*p.section, Line{Number: t.line, Do: statement})
}

// The positions of words in a line, for errors that are found after the word was read.
const (
	keywordIndex    = 0
	argumentIndex   = 1
	topicSizeIndex  = 2 // 3x2 in "topic orders 3x2"
	assignmentIndex = 3 // 1,2;2,3 in "topic orders assignment 1,2;2,3"
)

// failIfRepeated fails a header line that may appear only once, if it has appeared before.
func failIfRepeated(t *tokens, repeated bool) {
	if repeated {
		t.fail(keywordIndex, t.words[keywordIndex].text+" once")
	}
}

// parseProse parses a line that begins with one of the proseKeywords.
func (p *parser) parseProse(t *tokens, line string) {
	keyword := t.words[keywordIndex].text
	text := strings.Join(strings.Fields(line)[argumentIndex:], " ")
	if text == "" {
		t.fail(argumentIndex, "a text")
		return
	}

	if keyword == "say" {
		if p.inHeader() {
			t.fail(keywordIndex, "a header line (brokers, topic, ...); say belongs after start: or solution:")
			return
		}
		p.addStatement(t, &Say{Text: text})
		return
	}

	if !p.inHeader() {
		t.fail(keywordIndex, "an action, fault, stop or expectation; "+keyword+" belongs before start:")
		return
	}
	switch keyword {
	case "title":
		failIfRepeated(t, p.scenario.Title != "")
		p.scenario.Title = text
	case "goal":
		failIfRepeated(t, p.scenario.Goal != "")
		p.scenario.Goal = text
	case "teaches":
		p.scenario.Teaches = append(p.scenario.Teaches, text)
	case "hint":
		p.scenario.Hints = append(p.scenario.Hints, text)
	}
}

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
		if slices.ContainsFunc(s.Topics, func(other model.CreateTopic) bool { return other.Topic == topic.Topic }) {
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
		s.Settings = append(s.Settings, model.ChangeSetting{Name: name, Value: value})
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
	overrides := Special{Broker: t.brokerID()}
	if slices.ContainsFunc(p.scenario.Special, func(other Special) bool { return other.Broker == overrides.Broker }) {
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
		if name == "PLAINTEXT" || strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") != "" {
			return "", errors.New("capital letters, and not PLAINTEXT")
		}
		return name, nil
	})
}

// parseTopic parses a topic such as "orders 3x2" or "orders assignment 1,2;2,3", followed by any
// configs.
func parseTopic(t *tokens) model.CreateTopic {
	topic := model.CreateTopic{Topic: t.topic()}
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
func checkTopicFits(t *tokens, topic model.CreateTopic, brokers int) *ParseError {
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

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

// maxBrokers is the maximum number of simulated brokers in a scenario.
const maxBrokers = 50

// Parse parses the text of a scenario. Any error is a *ParseError for the first invalid line.
func Parse(name, text string) (*Scenario, error) {
	if limit.Scenario.Check(int64(len(text))) != nil {
		return nil, &ParseError{Name: name, Line: 1, Column: 1, Word: fmt.Sprintf("%d bytes", len(text)), Want: fmt.Sprintf("at most %d", limit.Scenario.Max)}
	}
	p := &parser{s: &Scenario{Name: name, Brokers: 3}}
	text = strings.TrimPrefix(text, "\ufeff") // some editors write a byte order mark
	n := 0
	for line := range strings.SplitSeq(text, "\n") {
		n++
		line = strings.TrimSuffix(line, "\r")
		if err := p.line(n, line); err != nil {
			err.Name = name
			return nil, err
		}
	}
	if err := p.whole(); err != nil {
		err.Name = name
		return nil, err
	}
	return p.s, nil
}

type parser struct {
	s       *Scenario
	section *[]Line // where the next statement goes; nil: still in the head
	brokers bool    // the number of brokers has been given
	said    bool    // there was at least one line with content
	// later holds checks that depend on the number of brokers, which may be given further
	// down.
	later []func() *ParseError
}

// whole makes the checks that need the whole text.
func (p *parser) whole() *ParseError {
	if !p.said {
		return &ParseError{Line: 1, Column: 1, Want: "a scenario, but the text is empty"}
	}
	for _, check := range p.later {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// line reads one line.
func (p *parser) line(number int, line string) *ParseError {
	t := tokenize(number, line)
	isProse := len(t.words) > 0 && !t.words[0].quoted && slices.Contains(textWords, t.words[0].text)
	if !isProse { // a comment is never shown, so it may be in any encoding
		line = strings.TrimSuffix(line, t.comment)
	}
	if i := strings.IndexFunc(line, func(r rune) bool {
		return r != '\t' && !unicode.IsPrint(r) && !unicode.IsSpace(r) || r == utf8.RuneError
	}); i >= 0 {
		r, n := utf8.DecodeRuneInString(line[i:])
		if r != utf8.RuneError || n == 1 {
			return &ParseError{Line: number, Column: utf8.RuneCountInString(line[:i]) + 1, Word: line[i : i+n], Want: "printable UTF-8 text"}
		}
	}
	if len(t.words) == 0 {
		return nil
	}
	p.said = true
	if first := t.words[0]; isProse {
		rest := strings.Join(strings.Fields(strings.TrimSpace(line)[len(first.text):]), " ")
		return p.prose(t, first.text, rest)
	}
	if t.err != nil {
		return t.err
	}
	switch {
	case t.accept("start:"):
		p.section = &p.s.Start
	case t.accept("reached:"):
		p.section = &p.s.Reached
	case t.accept("solution:"):
		p.section = &p.s.Solution
	case p.section == nil:
		p.head(t)
	default:
		if do := parseStatement(t); t.err == nil {
			t.expectEnd()
			if _, expect := do.(*Expect); p.section == &p.s.Reached && !expect {
				t.fail(0, "expect: the goal is made of expectations")
			}
			*p.section = append(*p.section, Line{number, do})
		}
	}
	t.expectEnd()
	return t.err
}

// textWords are followed by free text, up to the end of the line.
var textWords = []string{"title", "goal", "teaches", "hint", "say"}

func (p *parser) prose(t *tokens, word, text string) *ParseError {
	t.err = nil // free text may contain single quotation marks
	once := func(to *string) {
		if *to != "" {
			t.fail(0, word+" once")
		}
		*to = text
	}
	switch {
	case text == "":
		t.words = t.words[:1]
		t.fail(1, "a text")
	case word == "say" && p.section == nil, word != "say" && p.section != nil:
		t.fail(0, map[bool]string{true: "a header line (brokers, topic, ...); say belongs after start: or solution:", false: "an action, fault, stop or expectation; " + word + " belongs before start:"}[word == "say"])
	case word == "say":
		if p.section == &p.s.Reached {
			t.fail(0, "expect: the goal is made of expectations")
		}
		*p.section = append(*p.section, Line{t.line, &Say{text}})
	case word == "title":
		once(&p.s.Title)
	case word == "goal":
		once(&p.s.Goal)
	case word == "teaches":
		p.s.Teaches = append(p.s.Teaches, text)
	default:
		p.s.Hints = append(p.s.Hints, text)
	}
	return t.err
}

var headWords = append([]string{"title", "goal", "teaches", "hint", "brokers", "broker", "topic", "records", "set", "protocol", "listener"}, append(slices.Clone(timeOrder), "start:", "reached:", "solution:")...)

// head reads one line of the head, which describes the cluster.
func (p *parser) head(t *tokens) {
	s := p.s
	word := t.oneOf(headWords...)
	switch word {
	case "brokers":
		if p.brokers {
			t.fail(0, "brokers once")
		}
		p.brokers = true
		s.Brokers = t.number("how many brokers", 1, maxBrokers)
	case "broker":
		p.special(t)
	case "topic":
		c := parseTopic(t)
		if slices.ContainsFunc(s.Topics, func(o model.CreateTopic) bool { return o.Topic == c.Topic }) {
			t.fail(1, "each topic once")
		}
		s.Topics = append(s.Topics, c)
		p.later = append(p.later, func() *ParseError { return fits(t, c, s.Brokers) })
	case "records":
		if s.Records > 0 {
			t.fail(0, "records once")
		}
		s.Records = t.number("how many records", 1, maxRecords)
	case "set":
		s.settingLines = append(s.settingLines, t.line)
		s.Settings = append(s.Settings, model.ChangeSetting{Name: t.text("the name of a setting"), Value: t.text("its value")})
	case "protocol":
		if s.Protocol != "" {
			t.fail(0, "protocol once")
		}
		s.Protocol = parseProtocol(t)
	case "listener":
		if s.ClientListener != "" {
			t.fail(0, "listener once")
		}
		s.ClientListener = parseWord(t, "the name of a listener", func(name string) (string, error) {
			if name == "PLAINTEXT" || strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") != "" {
				return "", errors.New("capital letters, and not PLAINTEXT")
			}
			return name, nil
		})
	case "":
	default:
		if _, twice := s.Times[word]; twice {
			t.fail(0, word+" once")
		}
		if s.Times == nil {
			s.Times = map[string]time.Duration{}
		}
		s.Times[word] = t.duration(10 * time.Minute)
	}
}

func parseProtocol(t *tokens) string {
	return parseWord(t, "a version like 2.4", func(v string) (string, error) {
		ibp, err := model.ParseInterBrokerProtocol(v)
		if err == nil && ibp > model.LatestIBP {
			err = fmt.Errorf("there is no ZooKeeper controller after %s", model.LatestIBP)
		}
		return v, err
	})
}

func (p *parser) special(t *tokens) {
	x := Special{Broker: t.broker()}
	if slices.ContainsFunc(p.s.Special, func(o Special) bool { return o.Broker == x.Broker }) {
		t.fail(1, "each broker once")
	}
	for first := true; t.err == nil && (first || t.next < len(t.words)); first = false {
		switch t.oneOf("rack", "dirs", "protocol") {
		case "rack":
			x.Rack = t.text("the name of a rack")
		case "dirs":
			x.LogDirs = t.number("how many log directories", 1, 10)
		case "protocol":
			x.Protocol = parseProtocol(t)
		}
	}
	p.s.Special = append(p.s.Special, x)
}

// fits returns an error if a topic in the head needs more brokers than there are.
func fits(t *tokens, c model.CreateTopic, brokers int) *ParseError {
	if c.Assignment == nil {
		if c.ReplicationFactor > brokers {
			t.fail(2, fmt.Sprintf("no more replicas than brokers, which are %d", brokers))
		}
		return t.err
	}
	for _, list := range c.Assignment {
		for _, id := range list {
			if id < 1 || int(id) > brokers {
				t.fail(3, fmt.Sprintf("replicas on brokers 1 to %d", brokers))
			}
		}
	}
	return t.err
}

// parseTopic reads a topic: NAME PxR or NAME assignment LISTS, followed by any config
// settings.
func parseTopic(t *tokens) model.CreateTopic {
	c := model.CreateTopic{Topic: t.topic()}
	if t.accept("assignment") {
		c.Assignment = parseWord(t, "replica lists like 1,2;2,3", func(s string) ([][]int32, error) { return model.ParseAssignment(s, ";", ",") })
		c.Partitions = len(c.Assignment)
		if len(c.Assignment) > 0 {
			c.ReplicationFactor = len(c.Assignment[0])
		}
	} else {
		shape := parseWord(t, "partitions x replicas, like 3x2, or assignment", func(s string) ([2]int, error) {
			parts, replicas, _ := strings.Cut(s, "x")
			n, err := strconv.Atoi(parts)
			m, err2 := strconv.Atoi(replicas)
			if err = errors.Join(err, err2); err != nil || n < 1 || m < 1 || n > 10000 || m > maxBrokers {
				return [2]int{}, fmt.Errorf("up to 10000x%d", maxBrokers)
			}
			return [2]int{n, m}, nil
		})
		c.Partitions, c.ReplicationFactor = shape[0], shape[1]
	}

	// The word "config" must precede the first setting, and is optional before the others.
	for t.accept("config") || (c.Config != nil && t.atSetting()) {
		kv := parseWord(t, "a setting like key=value", func(s string) ([2]string, error) {
			k, v, ok := strings.Cut(s, "=")
			if !ok || k == "" {
				return [2]string{}, errors.New("key=value")
			}
			return [2]string{k, v}, nil
		})
		if c.Config == nil {
			c.Config = map[string]string{}
		}
		c.Config[kv[0]] = kv[1]
	}
	return c
}

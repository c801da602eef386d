package drill

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Plan is a round. As a line, it looks like "m2=abc,bca m1=b | kill:b delete:1".
type Plan struct {
	topics  []topicPlan
	actions []action
}

// brokerLetters name brokers: a is broker 1.
type brokerLetters string

const allLetters brokerLetters = "abcd"

func (l brokerLetters) ids() (ids []int32) {
	for _, letter := range l {
		ids = append(ids, letter-'a'+1)
	}
	return ids
}

type topicPlan struct {
	minISR     int
	partitions []brokerLetters
}

type action struct {
	verb    *verb
	topic   int // if the verb takes one
	brokers brokerLetters
}

// operandPattern is what follows a verb, as a regular expression.
type operandPattern string

const (
	noOperands      operandPattern = ``
	oneBroker       operandPattern = `:[a-d]`
	twoBrokers      operandPattern = `:[a-d]:[a-d]`
	someBrokers     operandPattern = `:[a-d]+`
	oneTopic        operandPattern = `:\d`
	topicAndBrokers operandPattern = `:\d:[a-d]+`
)

func (o operandPattern) hasTopic() bool { return o == oneTopic || o == topicAndBrokers }

func topicName(number int) string { return fmt.Sprint("t", number) }

func (a action) broker() int32 { return a.brokers.ids()[0] }

func (a action) String() string {
	words := []string{a.verb.name}
	if a.verb.operands.hasTopic() {
		words = append(words, strconv.Itoa(a.topic))
	}
	if a.verb.operands == twoBrokers {
		words = append(words, strings.Split(string(a.brokers), "")...)
	} else if a.brokers != "" {
		words = append(words, string(a.brokers))
	}
	return strings.Join(words, ":")
}

func (p Plan) String() string {
	var words []string
	for _, t := range p.topics {
		var lists []string
		for _, replicas := range t.partitions {
			lists = append(lists, string(replicas))
		}
		words = append(words, fmt.Sprintf("m%d=%s", t.minISR, strings.Join(lists, ",")))
	}
	words = append(words, "|")
	for _, a := range p.actions {
		words = append(words, a.String())
	}
	return strings.Join(words, " ")
}

// brokers are three, or four if the plan names the fourth.
func (p Plan) brokers() []int32 {
	named := allLetters[:3]
	for _, t := range p.topics {
		for _, replicas := range t.partitions {
			named += replicas
		}
	}
	for _, a := range p.actions {
		named += a.brokers
	}
	return allLetters[:slices.Max(named.ids())].ids()
}

// Parse reads what Plan.String has written.
func Parse(line string) (p Plan, err error) {
	topics, actions, found := strings.Cut(line, "|")
	if !found {
		return p, fmt.Errorf("%q has no | between topics and actions", line)
	}
	for word := range strings.FieldsSeq(topics) {
		if !matches(`m[1-4]=[a-d]+(,[a-d]+)*`, word) {
			return p, fmt.Errorf("%q is not a topic such as m2=abc,bca", word)
		}
		t := topicPlan{minISR: int(word[1] - '0')}
		for list := range strings.SplitSeq(word[3:], ",") {
			t.partitions = append(t.partitions, brokerLetters(list))
		}
		p.topics = append(p.topics, t)
	}
	for word := range strings.FieldsSeq(actions) {
		name, rest, _ := strings.Cut(word, ":")
		a := action{verb: verbNamed(name)}
		if a.verb == nil || !matches(name+string(a.verb.operands), word) {
			return p, fmt.Errorf("%q is not an action of docs/dev/drill.md", word)
		}
		if a.verb.operands.hasTopic() {
			if a.topic, rest = int(rest[0]-'0'), rest[1:]; a.topic >= len(p.topics) {
				return p, fmt.Errorf("%s: there is no topic %d", word, a.topic)
			}
		}
		a.brokers = brokerLetters(strings.ReplaceAll(rest, ":", ""))
		p.actions = append(p.actions, a)
	}
	return p, nil
}

func matches(pattern, word string) bool {
	return regexp.MustCompile("^" + pattern + "$").MatchString(word)
}

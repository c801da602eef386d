package drill

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Plan describes a round: the topics to create and the actions to perform. It is written as one
// line, with the topics before the bar and the actions after it:
//
//	m2=abc,bca m1=b | kill:b delete:1
//
// The letters a to d stand for brokers 1 to 4, and topics are numbered from 0. Here topic 0 has
// min.insync.replicas=2 and two partitions, with the replicas [1 2 3] and [2 3 1]. Topic 1 has one
// partition, on broker 2. The round kills broker 2 and then deletes topic 1.
//
// All actions are listed in docs/dev/drill.md.
type Plan struct {
	topics  []topicPlan
	actions []action
}

// A topicPlan describes one topic, such as "m2=abc,bca".
type topicPlan struct {
	minISR     int
	partitions []brokerLetters // the replicas of each partition
}

// An action is one step of a plan, such as "kill:b" or "move:0:ab".
type action struct {
	verb    *verb
	topic   int           // the topic's number, if the verb takes a topic
	brokers brokerLetters // empty if the verb takes no brokers
}

// brokerLetters lists brokers by letter. For example, "ca" means brokers 3 and 1.
type brokerLetters string

const allLetters brokerLetters = "abcd"

func (l brokerLetters) ids() []int32 {
	var ids []int32
	for _, letter := range l {
		ids = append(ids, letter-'a'+1)
	}
	return ids
}

// An operandPattern is a regular expression for the text that follows a verb's name.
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

// topicName returns the name that a plan's topic has in the cluster: t0, t1 and so on.
func topicName(number int) string { return fmt.Sprint("t", number) }

// broker returns the operand of a verb that takes one broker.
func (a action) broker() int32 { return a.brokers.ids()[0] }

// brokers returns the IDs of the round's brokers: 1 to 3, and also 4 if the plan mentions it.
func (p Plan) brokers() []int32 {
	used := allLetters[:3]
	for _, topic := range p.topics {
		for _, replicas := range topic.partitions {
			used += replicas
		}
	}
	for _, a := range p.actions {
		used += a.brokers
	}

	highestID := slices.Max(used.ids())
	return allLetters[:highestID].ids()
}

func (p Plan) uses(v *verb) bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.verb == v })
}

// String returns the plan as a line that Parse accepts.
func (p Plan) String() string {
	var words []string
	for _, topic := range p.topics {
		words = append(words, topic.String())
	}
	words = append(words, "|")
	for _, a := range p.actions {
		words = append(words, a.String())
	}
	return strings.Join(words, " ")
}

func (t topicPlan) String() string {
	var partitions []string
	for _, replicas := range t.partitions {
		partitions = append(partitions, string(replicas))
	}
	return fmt.Sprintf("m%d=%s", t.minISR, strings.Join(partitions, ","))
}

func (a action) String() string {
	parts := []string{a.verb.name}
	if a.verb.operands.hasTopic() {
		parts = append(parts, strconv.Itoa(a.topic))
	}
	if a.verb.operands == twoBrokers {
		parts = append(parts, string(a.brokers[:1]), string(a.brokers[1:]))
	} else if a.brokers != "" {
		parts = append(parts, string(a.brokers))
	}
	return strings.Join(parts, ":")
}

// Parse parses a line in the notation described at [Plan].
func Parse(line string) (Plan, error) {
	topics, actions, found := strings.Cut(line, "|")
	if !found {
		return Plan{}, fmt.Errorf("%q has no | between topics and actions", line)
	}

	var plan Plan
	for word := range strings.FieldsSeq(topics) {
		topic, err := parseTopic(word)
		if err != nil {
			return Plan{}, err
		}
		plan.topics = append(plan.topics, topic)
	}
	for word := range strings.FieldsSeq(actions) {
		a, err := parseAction(word, len(plan.topics))
		if err != nil {
			return Plan{}, err
		}
		plan.actions = append(plan.actions, a)
	}
	return plan, nil
}

func parseTopic(word string) (topicPlan, error) {
	if !matchesWhole(`m[1-4]=[a-d]+(,[a-d]+)*`, word) {
		return topicPlan{}, fmt.Errorf("%q is not a topic such as m2=abc,bca", word)
	}

	minISR, partitions, _ := strings.Cut(strings.TrimPrefix(word, "m"), "=")
	topic := topicPlan{minISR: int(minISR[0] - '0')}
	for replicas := range strings.SplitSeq(partitions, ",") {
		topic.partitions = append(topic.partitions, brokerLetters(replicas))
	}
	return topic, nil
}

func parseAction(word string, topicCount int) (action, error) {
	name, operands, _ := strings.Cut(word, ":")
	a := action{verb: verbNamed(name)}
	if a.verb == nil || !matchesWhole(name+string(a.verb.operands), word) {
		return action{}, fmt.Errorf("%q is not an action of docs/dev/drill.md", word)
	}

	if a.verb.operands.hasTopic() {
		a.topic = int(operands[0] - '0')
		if a.topic >= topicCount {
			return action{}, fmt.Errorf("%s: there is no topic %d", word, a.topic)
		}
		operands = operands[1:]
	}
	a.brokers = brokerLetters(strings.ReplaceAll(operands, ":", ""))
	return a, nil
}

func matchesWhole(pattern, word string) bool {
	return regexp.MustCompile("^" + pattern + "$").MatchString(word)
}

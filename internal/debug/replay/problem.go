package replay

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/internal/debug/logtext"
	"kstate/model"
)

// problemKind is a row in the table of what the warnings and errors of Kafka 0.11 to 3.9 mean.
//
// Its texts may have {broker}, who has logged it, and {id}; {peer}, the other end of a connection; {partitions},
// {topics}, and {partition} or {topic} for a command; {dir}; and the named groups of details. One text stands
// for one broker or partition as well as for several, so it avoids verbs that tell the number.
type problemKind struct {
	logged  []string       // phrases, of which a message with its exception has one; * stands for any text
	details *regexp.Regexp // may be nil

	title, cause string
	next         string // for a problem that passes, what to do if it does not
	recurs       string // if set, it needs action once it has come back for the same partitions; this says so
	quoted       bool   // Kafka's own words say more than the cause, so they are shown too
	severity     model.Severity

	eachStart bool // while it lasts, it comes again soon after each start
	course    course
	every     time.Duration // Kafka logs it again within this time while it lasts; 0 if it logs it once
	patience  time.Duration // how long it may take to pass; 0 for usualPatience
	outcome   outcome       // may be nil

	causes   effect // problems that are its effects, if they begin at the same time
	effectOf effect

	// reword gives a cause and a next step that fit the lines of one problem better; empty if the usual ones do. It may
	// be nil.
	reword func(p *problem) (cause, next string)

	// explain words the meaning of one line about a partition, where that says more than the title. It may be nil.
	explain func(k *kafka, tp model.TopicPartition, logged string) string
}

// course is how a problem goes on if nobody acts.
type course uint8

const (
	lasts   course = iota // it stays, or it has done harm whose cause should be found
	passes                // it ends by itself
	routine               // it is no problem
)

// effect is a set of the groups of problems that can follow from another one.
type effect uint16

const (
	failedStorage effect = 1 << iota
	failedConnection
	failedHandshake
	failedReplica
	failedProcess
	failedSession
	failedLogin
	failedDirectory // the broker has taken one offline
	fullDisk
)

// outcome looks for what later lines show of a problem. The text is empty if they show nothing.
type outcome func(k *kafka, t *tally) (over bool, text string)

const (
	usualPatience = 2 * time.Minute
	// retried is for what Kafka tries again after a backoff of about a second.
	retried = 10 * time.Second
	// unansweredFor is for how long Kafka waits for an answer on an open connection, with a margin.
	unansweredFor = 40 * time.Second
	// timedOut is for what Kafka tries again after request.timeout.ms, or at a client's next request.
	timedOut = time.Minute
)

// restart keeps a step that stops a broker behind the check that protects its partitions.
const restart = "restart the broker, once kstate check --if-down {id} allows it"

// problemKinds are tried in their order. An exception that names a cause comes before the lines that carry it.
var problemKinds = slices.Concat(resourceProblems, []*problemKind{interruptedWork}, startProblems, zooKeeperProblems, securityProblems,
	electionProblems, controllerProblems, []*problemKind{leaderlessClient},
	replicaProblems, connectionProblems, diskProblems, exitProblems, routineWarnings)

// gist leaves out the middle of a long message, which is a request or a list of partitions.
func gist(text string) string {
	const head, tail = 700, 400
	if len(text) <= head+tail {
		return text
	}
	return text[:head] + " ... " + text[len(text)-tail:]
}

// kindOf is nil if kstate does not know a message.
func kindOf(logged string) *problemKind {
	ofClient := isOfClient(logged)
	for _, kind := range problemKinds {
		if slices.ContainsFunc(kind.logged, func(phrase string) bool { return hasPhrase(logged, phrase) }) {
			if ofClient && kind.course != routine && kind != leaderlessClient && !slices.Contains(resourceProblems, kind) {
				return nil
			}
			return kind
		}
	}
	return nil
}

// isOfClient knows the clients that run inside a broker, such as a metrics reporter. They log the same words as its
// own connections do.
func isOfClient(text string) bool {
	return strings.HasPrefix(text, "[Producer ") || strings.HasPrefix(text, "[Consumer ") || strings.HasPrefix(text, "[AdminClient ")
}

func hasPhrase(text, phrase string) bool {
	for more := true; more; {
		var words string
		words, phrase, more = strings.Cut(phrase, "*")
		i := strings.Index(text, words)
		if i < 0 {
			return false
		}
		text = text[i+len(words):]
	}
	return true
}

// subjects are what the lines of a problem name. Each list is sorted, and may be empty.
type subjects struct {
	brokers, peers []int32
	partitions     []model.TopicPartition
	dirs, topics   []string
	details        map[string]string // of the first line
}

func (kind *problemKind) subjectsIn(logged string, broker int32) subjects {
	var s subjects
	if broker != unknown {
		s.brokers = []int32{broker}
	}
	if peer := peerIn(logged); peer != unknown {
		s.peers = []int32{peer}
	}
	if tp, ok := partitionIn(logged); ok {
		s.partitions = []model.TopicPartition{tp}
	}
	if dir := dirIn(logged); dir != "" {
		s.dirs = []string{dir}
	}
	if kind.details == nil {
		return s
	}
	s.details = map[string]string{}
	for i, value := range kind.details.FindStringSubmatch(logged) {
		if name := kind.details.SubexpNames()[i]; name != "" && value != "" {
			s.details[name] = strings.Clone(value)
		}
	}
	if topic := s.details["topic"]; topic != "" {
		s.topics = []string{topic}
	}
	return s
}

// peerIn is the broker at the other end of a connection, or unknown.
func peerIn(text string) int32 {
	if _, rest, ok := strings.Cut(text, "ReplicaFetcherThread-"); ok { // the fetcher's number, then the leader
		if _, leader, ok := strings.Cut(rest, "-"); ok {
			return logtext.Number(logtext.Leading(leader, logtext.Digits))
		}
	}
	for _, before := range [...]string{", leaderId=", "targetBrokerId=", " (id: ", " to node ", " from broker ", " to broker "} {
		if _, rest, ok := strings.Cut(text, before); ok && logtext.Leading(rest, logtext.Digits) != "" {
			return logtext.Number(logtext.Leading(rest, logtext.Digits))
		}
	}
	return unknown
}

// partitionIn is the first partition that a message names as such.
func partitionIn(text string) (model.TopicPartition, bool) {
	for _, before := range [...]string{"artition ", "artition=", " for ", "runcating ", "truncate ", " of "} {
		for _, rest, ok := strings.Cut(text, before); ok; _, rest, ok = strings.Cut(rest, before) {
			name := logtext.LeadingPartition(rest)
			if name != "" && strings.Trim(logtext.Leading(rest[len(name):], logtext.TopicCharacters), ".") == "" {
				return logtext.Partition(name), true
			}
		}
	}
	return model.TopicPartition{}, false
}

// dirIn is the log directory that a message names, or empty.
func dirIn(text string) string {
	for _, before := range [...]string{" dir ", " directory ", " dirs in ", " dir="} {
		_, rest, _ := strings.Cut(text, before)
		path, _, _ := strings.Cut(rest, " ")
		if strings.HasPrefix(path, "/") || strings.Contains(path, `:\`) {
			return strings.Clone(strings.TrimRight(path, ".,:;]"))
		}
	}
	return ""
}

// namesShown is how many brokers, partitions or directories a text names.
const namesShown = 3

// fill puts the subjects into a text of a problemKind.
func (s *subjects) fill(text string) string {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(text, "{")
		b.WriteString(before)
		if !found {
			return b.String()
		}
		var name string
		name, text, _ = strings.Cut(rest, "}")
		b.WriteString(s.named(name))
	}
}

func (s *subjects) named(name string) string {
	if value := s.details[name]; value != "" {
		return value
	}
	switch name {
	case "broker":
		return brokersText(s.brokers, "the broker")
	case "peer":
		return brokersText(s.peers, "another broker")
	case "partitions":
		return cmp.Or(model.FirstOf(s.partitions, namesShown, ", "), "some partitions")
	case "dir":
		return cmp.Or(model.FirstOf(s.dirs, namesShown, ", "), "a log directory")
	case "topics":
		return cmp.Or(model.FirstOf(s.topics, namesShown, ", "), "some topics")
	case "id":
		if len(s.brokers) == 1 {
			return strconv.Itoa(int(s.brokers[0]))
		}
		return "ID"
	case "partition":
		if len(s.partitions) > 0 {
			return s.partitions[0].String()
		}
		return "TOPIC-PARTITION"
	case "topic":
		if len(s.topics) > 0 {
			return s.topics[0]
		}
		if len(s.partitions) > 0 {
			return s.partitions[0].Topic
		}
		return "TOPIC"
	}
	return "(not logged)"
}

func brokersText(ids []int32, unnamed string) string {
	switch len(ids) {
	case 0:
		return unnamed
	case 1:
		return "broker " + model.JoinIDs(ids)
	}
	return "brokers " + model.FirstOf(ids, 2*namesShown, ",")
}

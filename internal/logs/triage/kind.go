package triage

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"kstate/model"
)

// problemKind is a row in the table of what the warnings and errors of Kafka 0.11 to 3.9 mean.
//
// Its texts may have {broker}, who has logged it, and {id}; {peer}, the other end of a connection; {partitions},
// {topics}, {clients}, and {partition} or {topic} for a command; {dir}; and the named groups of details. One text stands
// for one broker or partition as well as for several, so it avoids verbs that tell the number.
type problemKind struct {
	logged  []string       // phrases, of which a message with its exception has one; * stands for any text
	details *regexp.Regexp // may be nil
	strict  bool           // the details must match too

	title, cause string
	next         string // for a problem that passes, what to do if it does not
	recurs       string // if set, it needs action once it has come back for the same partitions; this says so
	quoted       bool   // Kafka's own words say more than the cause, so they are shown too
	severity     model.Severity

	losesRecords bool // no later line undoes it
	eachStart    bool // while it lasts, it comes again soon after each start
	course       course
	every        time.Duration // Kafka logs it again within this time while it lasts; 0 if it logs it once
	gracePeriod  time.Duration // how long it may take to pass; 0 for defaultGracePeriod
	until        endLine       // may be empty
	untilEach    partitionEnd  // may be empty
	outcome      outcome       // for what these two cannot say; may be nil

	causes   effect // problems that are its effects, if they begin at the same time
	effectOf effect

	// reword gives a cause and a next step that fit the lines of one problem better; empty if the usual ones do. It may
	// be nil.
	reword func(p *problem) (cause, next string)

	// explain words the meaning of one line about a partition, where that says more than the title. It may be nil.
	explain func(tp model.TopicPartition, logged string) string
	// refusal is set if such a line says that the broker has not taken the role that the controller gave it, and says why.
	refusal string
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
	stalledBroker // it was not scheduled for a while, or was cut off
	failedLookup  // of its own name
)

const (
	defaultGracePeriod = 2 * time.Minute
	// retried is for what Kafka tries again after a backoff of about a second.
	retried = 10 * time.Second
	// unansweredFor is for how long Kafka waits for an answer on an open connection, with a margin.
	unansweredFor = 40 * time.Second
	// timedOut is for what Kafka tries again after request.timeout.ms, or at a client's next request.
	timedOut = time.Minute
)

// longestPause is how long a problem may pause, and still count as coming back and not as a new one.
func (kind *problemKind) longestPause() time.Duration {
	if kind.recurs != "" {
		return time.Hour
	}
	return 15 * time.Minute
}

// endsInControllerLog reports whether it takes the log of the present controller to see the end.
func (kind *problemKind) endsInControllerLog() bool {
	return kind.untilEach == leaderElected || kind.until == controllerElected || kind.until == moveAccepted
}

// means is an explain that only names the partition.
func means(format string) func(model.TopicPartition, string) string {
	return func(tp model.TopicPartition, _ string) string { return fmt.Sprintf(format, tp) }
}

// restart keeps a step that stops a broker behind the check that protects its partitions.
const restart = "restart the broker once kstate check --if-down {id} allows it"

// problemKinds are tried in their order. An exception that names a cause comes before the lines that carry it.
var problemKinds = slices.Concat(resourceProblems, []*problemKind{interruptedWork}, startProblems, zooKeeperProblems, listenerProblems, securityProblems,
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
		if kind.matches(logged) {
			if ofClient && kind.course != routine && kind != leaderlessClient && !slices.Contains(resourceProblems, kind) {
				return nil
			}
			return kind
		}
	}
	return nil
}

func (kind *problemKind) matches(logged string) bool {
	hasOne := slices.ContainsFunc(kind.logged, func(phrase string) bool { return hasPhrase(logged, phrase) })
	return hasOne && (!kind.strict || kind.details.MatchString(logged))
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

package triage

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"kstate/model"
)

// A problemKind is an entry in the table that explains the warnings and errors of Kafka 0.11 to 3.9.
//
// Its texts may contain these placeholders:
//
//   - {broker} and {id}, for the broker that logged the problem
//   - {peer}, for the broker at the other end of a connection
//   - {partitions}, {topics}, {clients} and {dir}
//   - {partition} and {topic}, for a single name to use in a command
//   - any named group in details
//
// A placeholder may expand to one name or several, so the texts avoid verbs that differ between
// singular and plural.
type problemKind struct {
	phrases      []string       // phrases to find in a message or its exception; any one suffices, and * is a wildcard
	details      *regexp.Regexp // extracts named values from the message; may be nil
	needsDetails bool           // a message must also match details

	title, cause string
	next         string // what to do; for a transient problem, what to do if it persists
	// recurs, if set, means that the problem needs action when it keeps recurring for the same
	// partitions. The text explains this to the user.
	ifRecurs string
	quoted   bool // also show Kafka's own message, which has more detail than cause
	severity model.Severity

	losesRecords  bool // records were lost, so no later line resolves the problem
	recursAtStart bool // while it lasts, it recurs soon after every broker start
	course        course
	repeatsWithin time.Duration // longest interval at which Kafka repeats the message; 0 if logged once
	gracePeriod   time.Duration // time allowed for the problem to clear; 0 means defaultGracePeriod
	until         endLine       // the line that resolves the problem; may be empty
	untilEach     partitionEnd  // what resolves it for each partition; may be empty
	endCheck      endCheck      // a custom check where until and untilEach don't suffice; may be nil

	causes   symptom // the groups of problems it can cause, if they start at about the same time
	effectOf symptom

	// reword, if not nil, returns a cause and next step tailored to p. An empty result selects the
	// default text.
	reword func(p *problem) (cause, next string)

	// explain, if not nil, describes a single line about a partition in more detail than the title does.
	explain func(tp model.TopicPartition, logged string) string
	// refusal is set if the message means that a broker rejected the role that the controller
	// assigned to it. It gives the reason.
	refusal string
}

// A course says whether a problem persists, goes away by itself or is harmless.
type course uint8

const (
	persistent course = iota // it stays, or it has done harm whose cause should be found
	transient                // it ends by itself
	harmless                 // it is no problem
)

// An symptom is a bit set of symptoms, such as failed connections or a full disk, that may be caused
// by another problem.
type symptom uint16

const (
	failedStorage symptom = 1 << iota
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
	// retryInterval is for what Kafka tries again after a backoff of about a second.
	retryInterval = 10 * time.Second
	// responseTimeout is for how long Kafka waits for an answer on an open connection, with a margin.
	responseTimeout = 40 * time.Second
	// timeoutInterval is for what Kafka tries again after request.timeout.ms, or at a client's next request.
	timeoutInterval = time.Minute
)

// longestPause is how long a problem may pause, and still count as coming back and not as a new one.
func (kind *problemKind) longestPause() time.Duration {
	if kind.ifRecurs != "" {
		return time.Hour
	}
	return 15 * time.Minute
}

// endsInControllerLog reports whether it takes the log of the present controller to see the end.
func (kind *problemKind) endsInControllerLog() bool {
	return kind.untilEach == leaderElected || kind.until == controllerElected || kind.until == moveAccepted
}

// explainAs is an explain that only names the partition.
func explainAs(format string) func(model.TopicPartition, string) string {
	return func(tp model.TopicPartition, _ string) string { return fmt.Sprintf(format, tp) }
}

// restartSafely keeps a step that stops a broker behind the check that protects its partitions.
const restartSafely = "restart the broker once kstate check --if-down {id} allows it"

// problemKinds are tried in their order. An exception that names a cause comes before the lines that carry it.
var problemKinds = slices.Concat(resourceProblems, []*problemKind{interruptedWork}, startProblems, zooKeeperProblems, listenerProblems, securityProblems,
	electionProblems, controllerProblems, []*problemKind{leaderlessClient},
	replicaProblems, connectionProblems, diskProblems, exitProblems, harmlessWarnings)

// elideMiddle leaves out the middle of a long message, which is a request or a list of partitions.
func elideMiddle(text string) string {
	const head, tail = 700, 400
	if len(text) <= head+tail {
		return text
	}
	return text[:head] + " ... " + text[len(text)-tail:]
}

// kindOf is nil if kstate does not know a message.
func kindOf(logged string) *problemKind {
	ofClient := isFromClient(logged)
	for _, kind := range problemKinds {
		if kind.matches(logged) {
			if ofClient && kind.course != harmless && kind != leaderlessClient && !slices.Contains(resourceProblems, kind) {
				return nil
			}
			return kind
		}
	}
	return nil
}

func (kind *problemKind) matches(logged string) bool {
	hasOne := slices.ContainsFunc(kind.phrases, func(phrase string) bool { return hasPhrase(logged, phrase) })
	return hasOne && (!kind.needsDetails || kind.details.MatchString(logged))
}

// isFromClient knows the clients that run inside a broker, such as a metrics reporter. They log the same words as its
// own connections do.
func isFromClient(text string) bool {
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

package triage

import (
	"fmt"
	"regexp"
	"time"

	"kstate/model"
	"kstate/model/finding"
)

// A problemKind is an entry in the table that explains the warnings and errors of Kafka 0.11 to 3.9.
// It says how to recognize a problem, what to tell the user, and how to decide that the problem is
// over. The entries are in kinds_*.go.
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
	phrases      []string       // to find in a message or its exception; any one suffices, and * is a wildcard
	details      *regexp.Regexp // extracts named values from the message; may be nil
	needsDetails bool           // a message must also match details

	title    string
	cause    string
	next     string // what to do; for a transient problem, what to do if it persists
	quoted   bool   // also show Kafka's own message, which has more detail than cause
	severity finding.Severity

	// tailorAdvice, if not nil, returns a cause and next step that fit p better than the fields above.
	// An empty result selects the field's text.
	tailorAdvice func(p *problem) (cause, next string)
	// describeLine, if not nil, describes a single line about a partition in more detail than the title.
	describeLine func(tp model.TopicPartition, logged string) string
	// refusal is set if the message means that a broker rejected the role that the controller
	// assigned to it. It gives the reason.
	refusal string

	course       course
	losesRecords bool // records were lost, so no later line resolves the problem
	timing
	end   endSigns
	links causalLinks
}

// A timing says when Kafka logs a problem again, and how long the problem may last.
type timing struct {
	repeatsWithin time.Duration // longest interval at which Kafka repeats the message; 0 if logged once
	gracePeriod   time.Duration // time allowed for the problem to clear; 0 means defaultGracePeriod
	recursAtStart bool          // while it lasts, it recurs soon after every broker start

	// ifFlapping, if set, means that the problem needs action when it keeps recurring for the same
	// partitions. The text explains this to the user.
	ifFlapping string
}

// isRepeated reports whether Kafka keeps logging the problem while it lasts.
func (t *timing) isRepeated() bool { return t.repeatsWithin > 0 }

// endSigns lists the evidence that a problem is over. Each field is optional.
type endSigns struct {
	line         endLine      // a later log line that resolves the whole problem
	perPartition partitionEnd // the condition that resolves it for one partition
	check        endCheck     // a custom check for cases in which the other two don't suffice
}

// causalLinks connects a problem to its causes and effects. Problem B is reported as an effect of
// problem A if A leads to a symptom from which B follows, and both start at about the same time. For
// example, "ran out of disk space" leads to failedStorage, from which "took {dir} offline" follows.
type causalLinks struct {
	leadsTo     symptom
	followsFrom symptom
}

// A course says whether a problem persists, goes away by itself or is harmless.
type course uint8

const (
	persistent course = iota // it stays, or it has done harm whose cause should be found
	transient                // it ends by itself
	harmless                 // healthy brokers log it too
)

// A symptom is a bit set of failures, such as failed connections or a full disk, that link a problem
// to its effects.
type symptom uint16

const (
	failedStorage symptom = 1 << iota
	failedConnection
	failedHandshake
	failedReplica
	failedProcess
	failedSession
	failedLogin
	failedDirectory // the broker has taken a log directory offline
	fullDisk
	stalledBroker // the broker was not scheduled for a while, or was cut off from the network
	failedLookup  // the broker can't resolve its own host name
)

const defaultGracePeriod = 2 * time.Minute

// These are upper bounds for the time between two repetitions of a message.
const (
	// retryInterval applies to operations that Kafka retries after a backoff of about a second.
	retryInterval = 10 * time.Second
	// responseTimeout is how long Kafka waits for a response on an open connection, plus a margin.
	responseTimeout = 40 * time.Second
	// timeoutInterval applies to operations that are retried after request.timeout.ms, or at a
	// client's next request.
	timeoutInterval = time.Minute
)

// isProblem reports whether kind, which may be nil, is recognized and not harmless.
func (kind *problemKind) isProblem() bool { return kind != nil && kind.course != harmless }

// longestPause returns how long a problem may pause and still count as the same problem.
func (kind *problemKind) longestPause() time.Duration {
	if kind.ifFlapping != "" {
		return time.Hour
	}
	return 15 * time.Minute
}

// endsInControllerLog reports whether the current controller's log is needed to see the problem end.
func (kind *problemKind) endsInControllerLog() bool {
	return kind.end.perPartition == leaderElected || kind.end.line == controllerElected || kind.end.line == moveAccepted
}

// describeAs returns a problemKind.describeLine function that puts the partition into format.
func describeAs(format string) func(model.TopicPartition, string) string {
	return func(tp model.TopicPartition, _ string) string { return fmt.Sprintf(format, tp) }
}

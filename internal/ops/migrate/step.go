package migrate

import (
	"fmt"
	"slices"
	"strings"
)

// An Action is a kind of step that the planner can give (see planner.go).
type Action string

const (
	Wait    Action = "wait"
	Inspect Action = "inspect" // find something out or correct a file, without touching a server

	StartBrokers   Action = "start-brokers"
	RestartBrokers Action = "restart-brokers" // one at a time
	KillBrokers    Action = "kill-brokers"

	StartControllers     Action = "start-controllers"
	RestartControllers   Action = "restart-controllers" // one at a time
	StopControllers      Action = "stop-controllers"
	FormatControllers    Action = "format-controllers"
	DeleteControllerLogs Action = "delete-controller-logs"

	CreateTopic   Action = "create-topic"
	ResetZnodes   Action = "reset-znodes" // with kstate migrate back
	StopZooKeeper Action = "stop-zookeeper"
)

// A Condition is something that the operator knows and kstate can't see.
type Condition string

const (
	IfMigrating      Condition = "migrating"
	IfRollingBack    Condition = "rolling-back"
	IfNeverFinalized Condition = "never-finalized"
	IfFinalized      Condition = "finalized"
	IfNoOtherCluster Condition = "no-other-cluster" // the controllers serve no other cluster
	IfUnresponsive   Condition = "unresponsive"     // the brokers don't respond to another host either

	// The controllers' metadata log is, or is not, the one that the brokers have been copying.
	IfLogKept     Condition = "log-kept"
	IfLogReplaced Condition = "log-replaced"
)

// conditionClauses words each Condition, to follow "if".
var conditionClauses = map[Condition]string{
	IfMigrating:      "you are migrating",
	IfRollingBack:    "you are rolling back",
	IfNeverFinalized: "no controller ever ran without the migration flag",
	IfFinalized:      "it is finalized",
	IfNoOtherCluster: "the controllers serve no other cluster",
	IfUnresponsive:   "there is no answer there either",
	IfLogKept:        "the controllers were not formatted again",
	IfLogReplaced:    "the controllers were formatted again",
}

// A Step is one thing for the operator to do. Its fields are part of `kstate migrate status --json`.
type Step struct {
	Action Action      `json:"action"`
	If     []Condition `json:"if,omitempty"` // all must hold, or the step is skipped

	// Nodes lists the IDs of the brokers or controllers, in order. A step for all controllers lists none
	// if kstate doesn't know their IDs.
	Nodes []int32 `json:"nodes,omitempty"`
	// Mode is how the nodes must start. For a controller, HybridMode means with the migration flag, and
	// KRaftMode without. It is empty for a broker that may start as it ran last.
	Mode Mode `json:"mode,omitempty"`
	// Protocol is the inter.broker.protocol.version that brokers need, or a format's --release-version.
	Protocol string `json:"protocol,omitempty"`

	// Command carries out the step. For RestartBrokers, it is the check that comes before each restart,
	// in which "ID" stands for the broker if there are several. It lacks the cluster's addresses.
	Command []string `json:"command,omitempty"`
	// Interrupts counts the partitions that have no replica to spare for a restart.
	Interrupts int `json:"interrupts,omitempty"`
	// Seconds is how long to wait, if that is known.
	Seconds int `json:"seconds,omitempty"`

	Text string `json:"text"` // starts in lower case, and leaves out the conditions
}

// Steps are taken in order, and all of them before the operator asks again.
type Steps []Step

func wait(text string) Steps { return Steps{{Action: Wait, Text: text}} }

func inspect(format string, args ...any) Steps {
	return Steps{{Action: Inspect, Text: fmt.Sprintf(format, args...)}}
}

// onlyIf returns a copy of the steps, each of which also has the given conditions.
func (steps Steps) onlyIf(conditions ...Condition) Steps {
	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].If = slices.Concat(conditions, steps[i].If)
	}
	return steps
}

// adding returns a copy of the steps, in which the last one ends with another sentence.
func (steps Steps) adding(sentence string) Steps {
	steps = slices.Clone(steps)
	steps[len(steps)-1].Text += ". " + sentence
	return steps
}

// sentences returns a sentence for each step. Steps in a row with the same conditions name them once.
func (steps Steps) sentences() []string {
	sentences := make([]string, len(steps))
	for i, step := range steps {
		switch {
		case steps.continues(i):
			sentences[i] = "then " + step.Text
		case len(step.If) > 0:
			sentences[i] = fmt.Sprintf("if %s, %s", joinClauses(step.If), step.Text)
		default:
			sentences[i] = step.Text
		}
	}
	return sentences
}

// continues reports whether step i has the same conditions as the one before it.
func (steps Steps) continues(i int) bool { return i > 0 && slices.Equal(steps[i].If, steps[i-1].If) }

func joinClauses(conditions []Condition) string {
	var clauses []string
	for _, c := range conditions {
		clauses = append(clauses, conditionClauses[c])
	}
	return strings.Join(clauses, " and ")
}

// String returns the steps as one paragraph, which starts in lower case.
func (steps Steps) String() string {
	sentences := steps.sentences()
	for i := 1; i < len(sentences); i++ {
		sentences[i] = capitalize(sentences[i])
	}
	return strings.Join(sentences, ". ")
}

func capitalize(sentence string) string { return strings.ToUpper(sentence[:1]) + sentence[1:] }

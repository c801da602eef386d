package drill

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// This file declares the parts of kstate's output that the drill reads. The JSON fields are described
// in docs/json.md. The drill doesn't reuse kstate's own types, so that it notices a renamed field.

// The exit codes of kstate that the oracles distinguish.
const (
	exitOK      = 0
	exitError   = 1
	exitFound   = 2 // the command worked and found a problem
	exitUnknown = 3
	exitUsage   = 64
)

// A commandResult is the outcome of running kstate once.
type commandResult struct {
	code           int
	stdout, stderr string
}

func (r commandResult) String() string {
	return fmt.Sprintf("exit %d: %s", r.code, strings.TrimSpace(r.stdout+r.stderr))
}

// An auditReport is the output of kstate audit --json.
type auditReport struct {
	Code     string // an error code, if the command failed
	Problems []auditFinding
	Advice   []remedy
	NotKnown []string `json:"not_known"`
}

// An auditFinding is one problem in an audit.
type auditFinding struct {
	Kind     string
	Severity string
	Text     string
	Because  string // the root cause, such as "broker:3"; empty if the finding is a root cause itself
	Past     bool   // whether the damage is done and can't be undone

	// What the finding is about.
	Partition  string
	Partitions []string
	Broker     *int32
	Brokers    []int32
}

func (f auditFinding) String() string { return f.Kind + ": " + f.Text }

// partitions returns all partitions that the finding names.
func (f auditFinding) partitions() []model.TopicPartition {
	var partitions []model.TopicPartition
	for _, name := range append([]string{f.Partition}, f.Partitions...) {
		if tp, err := model.ParseTopicPartition(name); err == nil {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

func (f auditFinding) affects(tp model.TopicPartition) bool {
	return slices.Contains(f.partitions(), tp)
}

// blamedBroker returns the broker that the finding gives as its root cause, or noBroker.
func (f auditFinding) blamedBroker() int32 {
	if f.Because == "" && f.Broker != nil {
		return *f.Broker
	}

	afterLastColon := f.Because[strings.LastIndex(f.Because, ":")+1:]
	if id, ok := znode.ParseID(afterLastColon); ok {
		return id
	}
	return noBroker
}

// A remedy is one piece of kstate's advice.
type remedy struct {
	When  []condition // it applies if all of these hold
	Order []step      // the steps to take
	Loses []string    // the partitions that will lose records
	Else  *remedy     // the remedy to consider if a condition doesn't hold
}

// String lists the remedy's steps, so remedies with the same steps have the same string.
func (r remedy) String() string {
	var steps []string
	for _, s := range r.Order {
		steps = append(steps, s.String())
	}
	return "(" + strings.Join(steps, ", ") + ")"
}

type condition struct {
	Fact   fact
	Broker int32
}

type step struct {
	Do, Command string // the step in words, and its command line, if any
	Action      stepAction
	Brokers     []int32
	Argv        []string // the command, for stepRun
}

func (s step) String() string {
	switch {
	case s.Action == stepRun:
		return strings.Join(s.Argv, " ")
	case len(s.Brokers) > 0:
		return fmt.Sprintf("%s %v", s.Action, s.Brokers)
	}
	return string(s.Action)
}

// A preview is the output of kstate elect preview --json.
type preview struct {
	Assumed   []string            // what kstate had to assume
	Elections map[string]election // by partition
}

type election struct {
	Leader       *int32 // the new leader, if one is elected
	Unclean      bool
	LosesRecords bool      `json:"loses_records"`
	NotAdvised   string    `json:"not_advised"`
	Pending      *election // the controller's next automatic election
}

// isLossless reports whether the preview elects at least one leader, with no warning or assumption.
func (p preview) isLossless() bool {
	electsLeader := false
	for _, first := range p.Elections {
		for e := &first; e != nil; e = e.Pending {
			if e.Unclean || e.LosesRecords || e.NotAdvised != "" {
				return false
			}
			if e.Leader != nil {
				electsLeader = true
			}
		}
	}
	return electsLeader && p.Assumed == nil
}

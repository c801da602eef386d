package drill

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// The exit codes of kstate that the oracles tell apart.
const (
	exitOK    = 0
	exitError = 1
	exitFound = 2
	exitUsage = 64
)

// commandResult is the outcome of a command line.
type commandResult struct {
	code           int
	stdout, stderr string
}

func (a commandResult) String() string {
	return fmt.Sprintf("exit %d: %s", a.code, strings.TrimSpace(a.stdout+a.stderr))
}

// auditReport is the JSON of kstate audit.
type auditReport struct {
	Code     string // of a failure
	Problems []finding
	Advice   []remedy
}

type finding struct {
	Kind, Severity, Text, Because, Partition string
	Partitions                               []string
	Broker                                   *int32
	Brokers                                  []int32
	Past                                     bool
}

func (f finding) String() string { return f.Kind + ": " + f.Text }

func (f finding) partitions() (all []model.TopicPartition) {
	for _, name := range append([]string{f.Partition}, f.Partitions...) {
		if tp, err := model.ParseTopicPartition(name); err == nil {
			all = append(all, tp)
		}
	}
	return all
}

func (f finding) affects(tp model.TopicPartition) bool { return slices.Contains(f.partitions(), tp) }

// blamedBroker is the broker that the finding gives as its cause, or nobody.
func (f finding) blamedBroker() int32 {
	subject := f.Because[strings.LastIndex(f.Because, ":")+1:]
	if id, ok := model.ParseID(subject); ok {
		return id
	}
	if f.Because == "" && f.Broker != nil {
		return *f.Broker
	}
	return noBroker
}

type remedy struct {
	When  []condition
	Order []step
	Loses []string
	Else  *remedy
}

type condition struct {
	Fact   fact
	Broker int32
}

type step struct {
	Action  stepAction
	Brokers []int32
	Argv    []string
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

// String is the same for remedies that do the same.
func (r remedy) String() string {
	var steps []string
	for _, s := range r.Order {
		steps = append(steps, s.String())
	}
	return "(" + strings.Join(steps, ", ") + ")"
}

// preview is the JSON of kstate elect preview.
type preview struct {
	Assumed   []string
	Elections map[string]election
}

type election struct {
	Leader       *int32
	Unclean      bool
	LosesRecords bool   `json:"loses_records"`
	NotAdvised   string `json:"not_advised"`
	Pending      *election
}

// isLossless reports whether the preview changes a leader, and warns of nothing.
func (p preview) isLossless() bool {
	changes := false
	for _, e := range p.Elections {
		for x := &e; x != nil; x = x.Pending {
			if x.Unclean || x.LosesRecords || x.NotAdvised != "" {
				return false
			}
			changes = changes || x.Leader != nil
		}
	}
	return changes && p.Assumed == nil
}

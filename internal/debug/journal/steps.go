package journal

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// StepAt reconstructs the i'th step of the record without running a controller. Fields that
// journals don't store, such as an election's candidates, are left empty. A step that this version
// of kstate can't decode is returned as a *Line.
func (rec *Record) StepAt(i int) model.Step {
	if rec.Subjects != nil {
		if s := rec.transition(rec.Subjects[i]); s != nil {
			return s
		}
		return &Line{Text: fmt.Sprintf("%s %s %s -> %s (%s)", rec.Step, rec.Subjects[i], rec.From, rec.Into, rec.Text)}
	}
	if s := rec.fromFields(); s != nil {
		return s
	}
	if s := rec.fromText(); s != nil && s.String() == rec.Text {
		return s
	}
	return &Line{Text: rec.Text}
}

// A Line is a placeholder for a step that is known only by its text.
type Line struct{ Text string }

// Grain implements model.Step.
func (*Line) Grain() model.Grain { return model.NoteGrain }

// String implements model.Step.
func (l *Line) String() string { return l.Text }

// A Request is the summary that a journal stores of a controller request to a broker.
type Request struct {
	Of              model.RequestKind
	Text            string
	Version         int16
	ControllerEpoch int32
	BrokerEpoch     int64
	Partitions      int
	Entries         []string // the first ones
}

// Kind implements model.ControlRequest.
func (r *Request) Kind() model.RequestKind { return r.Of }

// Size implements model.ControlRequest.
func (r *Request) Size() int { return r.Partitions }

// String implements model.ControlRequest.
func (r *Request) String() string { return r.Text }

// Transition returns a step that moves a partition or replica from one state to another. The
// subject is a partition name such as orders-0 or a replica name such as orders-0@3. Transition
// returns nil if the subject or either state name is invalid.
func Transition(subject, from, to, reason string) model.Step {
	if s, err := model.ParseSubject(model.ReplicaSubject, subject); err == nil {
		a, okA := model.ReplicaGraph.Parse(from)
		if b, okB := model.ReplicaGraph.Parse(to); okA && okB {
			return &model.MoveReplica{Replica: model.Replica{TopicPartition: model.TP(s.Topic, s.Partition), Broker: s.Broker}, From: a, To: b, Reason: reason}
		}
	}
	tp, err := model.ParseTopicPartition(subject)
	a, okA := model.PartitionGraph.Parse(from)
	if b, okB := model.PartitionGraph.Parse(to); err == nil && okA && okB {
		return &model.MovePartition{TopicPartition: tp, From: a, To: b, Reason: reason}
	}
	return nil
}

// failedElection is how journals have stored the refusal after an election without a result.
var failedElection = regexp.MustCompile(`^failed to elect leader for partition \S+ under strategy [^:]+: (.*)`)

func (rec *Record) transition(subject string) model.Step {
	step := Transition(subject, rec.From, rec.Into, rec.Text)
	if strings.HasPrefix(rec.Step, "Move") {
		return step
	}
	invalid := strings.HasPrefix(rec.Step, invalidMovePrefix)
	switch s := step.(type) {
	case *model.MovePartition:
		refusal := &model.RefusePartition{TopicPartition: s.TopicPartition, From: s.From, To: s.To, Invalid: invalid, Reason: s.Reason}
		if m := failedElection.FindStringSubmatch(s.Reason); m != nil {
			refusal.NoLeader = m[1]
		}
		return refusal
	case *model.MoveReplica:
		return &model.RefuseReplica{Replica: s.Replica, From: s.From, To: s.To, Invalid: invalid, Reason: s.Reason}
	}
	return nil
}

// fromFields decodes a step that is recorded with structured fields. It returns nil if the step is
// recorded only as text or can't be decoded.
func (rec *Record) fromFields() model.Step {
	x := rec.raw
	switch rec.Step {
	case "Call":
		c := &model.Call{Purpose: rec.Purpose, Ops: rec.Ops, Atomic: x.Atomic}
		if x.Fence != nil {
			c.Fenced, c.Epoch = true, *x.Fence
		}
		return c
	case "Send":
		text := strings.TrimPrefix(rec.Text, fmt.Sprintf("send to broker %d ", x.Broker))
		return &model.Send{Broker: x.Broker, Request: &Request{Of: requestKind(x.Request), Text: text, Version: x.Version,
			ControllerEpoch: x.ControllerEpoch, BrokerEpoch: x.BrokerEpoch, Partitions: x.Total, Entries: x.Entries}}
	case "Reply":
		return rec.reply()
	}
	t, ok := wholeSteps[rec.Step]
	if !ok {
		return nil
	}
	s := reflect.New(t).Interface().(model.Step)
	if json.Unmarshal(x.Of, s) != nil {
		return nil
	}
	return s
}

// wholeSteps are recorded with all their fields. responses are by the name of their request.
var (
	wholeSteps = typesByName[model.Step](&model.Link{}, &model.Alarm{}, &model.Draw{}, &model.Probe{})
	responses  = map[string]reflect.Type{
		"AlterPartition":              reflect.TypeFor[model.AlterPartitionResponse](),
		"ControlledShutdown":          reflect.TypeFor[model.ControlledShutdownResponse](),
		"ElectLeaders":                reflect.TypeFor[model.ElectLeadersResponse](),
		"AlterPartitionReassignments": reflect.TypeFor[model.AlterPartitionReassignmentsResponse](),
		"ListPartitionReassignments":  reflect.TypeFor[model.ListPartitionReassignmentsResponse](),
		"AllocateProducerIds":         reflect.TypeFor[model.AllocateProducerIDsResponse](),
		"UpdateFeatures":              reflect.TypeFor[model.UpdateFeaturesResponse](),
		"CreateTopics":                reflect.TypeFor[model.CreateTopicsResponse](),
		"DeleteTopics":                reflect.TypeFor[model.DeleteTopicsResponse](),
		"CreatePartitions":            reflect.TypeFor[model.CreatePartitionsResponse](),
	}
)

func (rec *Record) reply() model.Step {
	s := &model.Reply{Name: rec.Text[strings.LastIndexByte(rec.Text, ' ')+1:]}
	t, ok := responses[s.Name]
	if !ok {
		return nil
	}
	s.Response = reflect.New(t).Interface().(model.Response)
	if errors.Join(json.Unmarshal(rec.raw.Ask, &s.RequestID), json.Unmarshal(rec.raw.Of, s.Response)) != nil {
		return nil
	}
	return s
}

func requestKind(name string) model.RequestKind {
	return findByString(name, model.LeaderAndIsrKind, model.UpdateMetadataKind, model.StopReplicaKind)
}

// findByString returns the first of the values whose String method returns the given name. It returns the
// zero value if none does.
func findByString[T fmt.Stringer](name string, values ...T) (found T) {
	if i := slices.IndexFunc(values, func(v T) bool { return v.String() == name }); i >= 0 {
		return values[i]
	}
	return found
}

// stepTexts are the forms of the steps that are recorded as text. They belong to the format: if a
// String of model changes, the form of the old text has to stay readable.
var stepTexts = map[string]*regexp.Regexp{
	"Begin":      regexp.MustCompile(`(?s)^begin (.*)$`),
	"End":        regexp.MustCompile(`(?s)^end (.*?)(?:: (.*))?$`),
	"OpenBatch":  regexp.MustCompile(`^open batch (\w+)(?: -> (\w+) \((\d+)\))?$`),
	"CloseBatch": regexp.MustCompile(`^close batch (\w+): LeaderAndIsr to (\d+), UpdateMetadata to (\d+), StopReplica to (\d+) brokers$`),
	"Elect":      regexp.MustCompile(`(?s)^elect (\S+) (\S+): (?:no leader|leader (\d+)( UNCLEAN)?)(?: isr (\S*) epoch (-?\d+))?(?: \((.*)\))?$`),
	"Mark":       regexp.MustCompile(`(?s)^mark (.*?) ([+-])(\w+) \((.*)\)$`),
	"Log":        regexp.MustCompile(`(?s)^log (\S+) (\w+) (.*)$`),
	"Watch":      regexp.MustCompile(`(?s)^(un)?watch (node|children) (.*)$`),
}

// fromText parses a step that is recorded only as text, or returns nil if it can't. The caller must
// check that the step's String method reproduces the text.
func (rec *Record) fromText() model.Step {
	form, ok := stepTexts[rec.Step]
	if !ok {
		return nil
	}
	m := form.FindStringSubmatch(rec.Text)
	if m == nil {
		return nil
	}
	switch rec.Step {
	case "Begin":
		return &model.Begin{Event: model.QueuedEvent{Seq: rec.Event, Event: ParseEvent(m[1]), EnqueuedAt: rec.raw.EnqueuedAt, Cause: rec.raw.Cause}}
	case "End":
		s := &model.End{Event: model.QueuedEvent{Seq: rec.Event, Event: ParseEvent(m[1])}}
		if m[2] != "" {
			s.Err = errors.New(m[2])
		}
		return s
	case "OpenBatch":
		return &model.OpenBatch{Machine: machine(m[1]), Target: m[2], Subjects: intOrZero(m[3])}
	case "CloseBatch":
		return &model.CloseBatch{Machine: machine(m[1]), LeaderAndIsr: intOrZero(m[2]), UpdateMetadata: intOrZero(m[3]), StopReplica: intOrZero(m[4])}
	case "Elect":
		return election(m)
	case "Mark":
		return &model.Mark{Topic: m[1], On: m[2] == "+", Set: findByString(m[3], model.ToBeDeleted, model.DeletionStarted, model.IneligibleForDeletion), Reason: m[4]}
	case "Log":
		return &model.Log{Logger: m[1], Level: findByString(m[2], model.Trace, model.Debug, model.Info, model.Warn, model.Error), Text: m[3]}
	}
	return &model.Watch{On: m[1] == "", Child: m[2] == "children", Path: m[3]}
}

func election(m []string) model.Step {
	tp, err := model.ParseTopicPartition(m[1])
	if err != nil {
		return nil
	}
	v := model.Verdict{Strategy: findByString(m[2], model.Strategies...), Leader: model.NoLeader, Unclean: m[4] != "", Why: m[7]}
	if m[3] != "" {
		v.Leader = int32(intOrZero(m[3]))
	}
	if m[6] != "" {
		v.New = &model.LeaderAndIsr{Leader: v.Leader, LeaderEpoch: int32(intOrZero(m[6]))}
		for id := range strings.SplitSeq(m[5], ",") {
			v.New.ISR = append(v.New.ISR, int32(intOrZero(id)))
		}
	}
	return &model.Elect{TopicPartition: tp, Verdict: v}
}

func machine(name string) model.Machine {
	return findByString(name, model.PartitionStateMachine, model.ReplicaStateMachine, model.ControllerItself)
}

// intOrZero parses text as a decimal integer, returning 0 if it isn't one.
func intOrZero(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

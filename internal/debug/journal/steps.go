package journal

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"kstate/model"
)

// StepAt reconstructs the i'th step of the record without running a controller. Fields that
// journals don't store, such as an election's candidates, are left empty. A step that this version
// of kstate can't decode is returned as a *Line.
func (rec *Record) StepAt(i int) model.Step {
	// Only a run of state transitions has more than one step.
	if rec.Subjects != nil {
		subject := rec.Subjects[i]
		if step := rec.transitionStep(subject); step != nil {
			return step
		}
		return &Line{Text: fmt.Sprintf("%s %s %s -> %s (%s)", rec.Step, subject, rec.From, rec.Into, rec.Text)}
	}

	if step := rec.stepFromFields(); step != nil {
		return step
	}
	// Parsing is lenient, so trust the result only if it reproduces the text.
	if step := rec.stepFromText(); step != nil && step.String() == rec.Text {
		return step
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
	Of   model.RequestKind
	Text string

	Version         int16
	ControllerEpoch int32
	BrokerEpoch     int64

	Partitions int      // how many partitions the request had
	Entries    []string // the text of the first 100 of them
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
	if step := replicaTransition(subject, from, to, reason); step != nil {
		return step
	}
	return partitionTransition(subject, from, to, reason)
}

func replicaTransition(subject, from, to, reason string) model.Step {
	parsed, err := model.ParseSubject(model.ReplicaSubject, subject)
	if err != nil {
		return nil
	}
	fromState, fromOK := model.ReplicaGraph.Parse(from)
	toState, toOK := model.ReplicaGraph.Parse(to)
	if !fromOK || !toOK {
		return nil
	}

	replica := model.Replica{TopicPartition: model.TP(parsed.Topic, parsed.Partition), Broker: parsed.Broker}
	return &model.MoveReplica{Replica: replica, From: fromState, To: toState, Reason: reason}
}

func partitionTransition(subject, from, to, reason string) model.Step {
	tp, err := model.ParseTopicPartition(subject)
	if err != nil {
		return nil
	}
	fromState, fromOK := model.PartitionGraph.Parse(from)
	toState, toOK := model.PartitionGraph.Parse(to)
	if !fromOK || !toOK {
		return nil
	}

	return &model.MovePartition{TopicPartition: tp, From: fromState, To: toState, Reason: reason}
}

// failedElection matches the reason that journals store for a transition whose election found no
// leader. Its group captures the explanation.
var failedElection = regexp.MustCompile(`^failed to elect leader for partition \S+ under strategy [^:]+: (.*)`)

// transitionStep returns the step for one subject of a run of transitions, or nil if it can't be decoded.
func (rec *Record) transitionStep(subject string) model.Step {
	step := Transition(subject, rec.From, rec.Into, rec.Text)
	if strings.HasPrefix(rec.Step, "Move") {
		return step
	}

	// The transition did not succeed, so convert the step to the corresponding refusal.
	invalid := strings.HasPrefix(rec.Step, invalidMovePrefix)
	switch s := step.(type) {
	case *model.MovePartition:
		refusal := &model.RefusePartition{
			TopicPartition: s.TopicPartition,
			From:           s.From,
			To:             s.To,
			Invalid:        invalid,
			Reason:         s.Reason,
		}
		if match := failedElection.FindStringSubmatch(s.Reason); match != nil {
			refusal.NoLeader = match[1]
		}
		return refusal
	case *model.MoveReplica:
		return &model.RefuseReplica{Replica: s.Replica, From: s.From, To: s.To, Invalid: invalid, Reason: s.Reason}
	}
	return nil
}

// stepFromFields decodes a step that is recorded with structured fields. It returns nil if the step
// is recorded only as text or can't be decoded.
func (rec *Record) stepFromFields() model.Step {
	switch rec.Step {
	case "Call":
		return rec.callStep()
	case "Send":
		return rec.sendStep()
	case "Reply":
		return rec.replyStep()
	default:
		return rec.wholeStep()
	}
}

func (rec *Record) callStep() model.Step {
	call := &model.Call{Purpose: rec.Purpose, Ops: rec.Ops, Atomic: rec.raw.Atomic}
	if fence := rec.raw.Fence; fence != nil {
		call.Fenced = true
		call.Epoch = *fence
	}
	return call
}

func (rec *Record) sendStep() model.Step {
	line := rec.raw
	request := &Request{
		Of:              requestKind(line.Request),
		Text:            strings.TrimPrefix(rec.Text, fmt.Sprintf("send to broker %d ", line.Broker)),
		Version:         line.Version,
		ControllerEpoch: line.ControllerEpoch,
		BrokerEpoch:     line.BrokerEpoch,
		Partitions:      line.Total,
		Entries:         line.Entries,
	}
	return &model.Send{Broker: line.Broker, Request: request}
}

func requestKind(name string) model.RequestKind {
	return findByString(name, model.LeaderAndIsrKind, model.UpdateMetadataKind, model.StopReplicaKind)
}

// responseTypes has the types of the controller's responses, by the name of their request.
var responseTypes = map[string]reflect.Type{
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

func (rec *Record) replyStep() model.Step {
	// The request's name is stored only as the last word of the text.
	name := rec.Text[strings.LastIndexByte(rec.Text, ' ')+1:]
	responseType, ok := responseTypes[name]
	if !ok {
		return nil
	}

	reply := &model.Reply{Name: name, Response: reflect.New(responseType).Interface().(model.Response)}
	if err := json.Unmarshal(rec.raw.Ask, &reply.RequestID); err != nil {
		return nil
	}
	if err := json.Unmarshal(rec.raw.Of, reply.Response); err != nil {
		return nil
	}
	return reply
}

// wholeStepTypes has the types of the steps that are stored whole in the field "of".
var wholeStepTypes = typesByName[model.Step](&model.Link{}, &model.Alarm{}, &model.Draw{}, &model.Probe{})

func (rec *Record) wholeStep() model.Step {
	stepType, ok := wholeStepTypes[rec.Step]
	if !ok {
		return nil
	}

	step := reflect.New(stepType).Interface().(model.Step)
	if err := json.Unmarshal(rec.raw.Of, step); err != nil {
		return nil
	}
	return step
}

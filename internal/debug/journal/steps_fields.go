package journal

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"kstate/model"
)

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

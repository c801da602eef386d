package journal

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// These tests write each kind of record to a journal file, and read it back. The Writer numbers its records
// from 1. The Reader may return several of them as one Record, which then covers the numbers N to To.

// The arguments of Writer.Step and Writer.Taken that say when a step happened, and what it belongs to.
const (
	someTime       = 1000 // in Unix milliseconds
	eventNumber    = 2
	noAdminRequest = 0
)

// roundTrip returns the records that are read from a new journal after write has filled it.
func roundTrip(t *testing.T, write func(w *Writer)) []*Record {
	t.Helper()
	path := filepath.Join(t.TempDir(), "j")
	w := mustCreate(t, Options{Path: path})
	write(w)
	mustClose(t, w)
	return mustReadAll(t, path, allFiles)
}

// A recordSpan is the kind of a Record, and the first and last record numbers that it covers.
type recordSpan struct {
	kind        Kind
	first, last uint64
}

// mustHaveSpans ends the test unless there is one record for each span.
func mustHaveSpans(t *testing.T, records []*Record, want ...recordSpan) {
	t.Helper()
	var got []recordSpan
	for _, record := range records {
		got = append(got, recordSpan{record.Kind, record.N, record.To})
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got the records %+v, want %+v", got, want)
	}
}

// A transition could be the first of a run that becomes one Record. It must keep its place if a record of
// another kind follows instead.
func TestRecordsAreReadAsTheyWereWritten(t *testing.T) {
	send := &model.Send{Broker: 4, Request: &model.StopReplicaRequest{}}

	records := roundTrip(t, func(w *Writer) {
		w.Taken(someTime, eventNumber, noAdminRequest, partitionGoesOnline(model.TP("u", 1)))
		sendNumber := w.Step(someTime, eventNumber, noAdminRequest, send)
		w.Settled(sendNumber, send, model.Result{At: someTime})
		w.Input(numberedInput(1))
		w.Input(numberedInput(2))
		w.Seen(history.Record{At: someTime, Inferred: true, Step: partitionGoesOnline(model.TP("t", 0))})
		w.Command(someTime, command.DeleteTopic{Topic: "t"})
		w.Notice(someTime, model.Warn, "mind")
		w.Engine(someTime, []byte(`{"ID":7}`))
	})

	mustHaveSpans(t, records,
		recordSpan{Taken, 1, 1},
		recordSpan{Taken, 2, 3}, // the step and its result
		recordSpan{Input, 4, 4},
		recordSpan{Input, 5, 5},
		recordSpan{Taken, 6, 6},
		recordSpan{Command, 7, 7},
		recordSpan{Notice, 8, 8},
		recordSpan{Engine, 9, 9},
	)
}

// largeCall returns a ZooKeeper call that needs several lines in a journal, and a result with unusual data.
func largeCall() (*model.Call, model.Result) {
	call := &model.Call{Purpose: "get_state", Fenced: true, Epoch: 3}
	result := model.Result{At: someTime + 2}
	for i := range 2500 {
		path := fmt.Sprintf("/brokers/topics/t/partitions/%d/state", i)
		call.Ops = append(call.Ops, model.Op{Kind: model.OpGet, Path: path, Watch: i%2 == 0})
		result.Ops = append(result.Ops, model.OpResult{
			Data: fmt.Appendf(nil, `{"leader":%d}`, i),
			Stat: model.Stat{Czxid: int64(i), Version: 4, Pzxid: 9},
		})
	}

	const unknownCode = -777
	result.Ops[1] = model.OpResult{Code: model.CodeNoNode}
	result.Ops[2] = model.OpResult{Data: []byte{0xff, 0, '"'}, Check: model.CodeBadVersion}
	result.Ops[3] = model.OpResult{Data: []byte{}, Children: []string{}}
	result.Ops[4] = model.OpResult{Data: []byte("tab\t\"quote\" ü \x01"), Children: []string{"a", "b"}, Code: unknownCode}
	return call, result
}

// An input arrives while the call is in flight, so the result gets a Record of its own.
func TestLargeCallAndItsResultAreReadBack(t *testing.T) {
	call, result := largeCall()

	records := roundTrip(t, func(w *Writer) {
		w.Input(numberedInput(1))
		callNumber := w.Step(someTime, eventNumber, noAdminRequest, call)
		w.Input(numberedInput(2))
		w.Settled(callNumber, call, result)
	})

	mustHaveSpans(t, records,
		recordSpan{Input, 1, 1}, recordSpan{Taken, 2, 2}, recordSpan{Input, 3, 3}, recordSpan{Result, 4, 4})
	gotCall, gotResult := records[1], records[3].Result

	const firstStepOfRecord = 0
	if err := gotCall.Matches(call, firstStepOfRecord); err != nil {
		t.Errorf("the record doesn't match the call: %v", err)
	}
	checkEqual(t, "the call's record includes its result", gotCall.Settled, false)
	checkEqual(t, "the call's event", gotCall.Event, eventNumber)
	if !reflect.DeepEqual(gotResult, result) {
		t.Errorf("got a result that starts with %+v, want %+v", gotResult.Ops[:6], result.Ops[:6])
	}
}

func partitionGoesOnline(tp model.TopicPartition) model.Step {
	return &model.MovePartition{TopicPartition: tp, From: model.NewPartition, To: model.OnlinePartition}
}

func TestLikeTransitionsAreReadAsOneRecord(t *testing.T) {
	records := roundTrip(t, func(w *Writer) {
		for partition := range int32(3) {
			replica := model.Replica{TopicPartition: model.TP("t", partition), Broker: 1}
			move := &model.MoveReplica{Replica: replica, From: model.NewReplica, To: model.OnlineReplica, Reason: "why"}
			w.Taken(someTime, eventNumber, noAdminRequest, move)
		}
		w.Taken(someTime, eventNumber, noAdminRequest, partitionGoesOnline(model.TP("u", 1)))
	})

	mustHaveSpans(t, records, recordSpan{Taken, 1, 3}, recordSpan{Taken, 4, 4})
	ofReplicas, ofPartition := records[0], records[1]

	checkEqual(t, "number of transitions", ofReplicas.Moves, 3)
	checkEqual(t, "replicas", ofReplicas.Subjects, []string{"t-0@1", "t-1@1", "t-2@1"})
	checkEqual(t, "reason", ofReplicas.Text, "why")
	checkEqual(t, "the record includes its result", ofReplicas.Settled, true)
	checkEqual(t, "Inferred", ofPartition.Inferred, false)
}

// When kstate only observes a controller, it infers that controller's transitions.
func TestInferredTransitionIsReadAsInferred(t *testing.T) {
	records := roundTrip(t, func(w *Writer) {
		w.Seen(history.Record{At: someTime, Inferred: true, Step: partitionGoesOnline(model.TP("t", 0))})
	})

	mustHaveSpans(t, records, recordSpan{Taken, 1, 1})
	checkEqual(t, "Inferred", records[0].Inferred, true)
}

func TestBrokersResponseRefersToItsRequest(t *testing.T) {
	entry := model.StopReplicaEntry{TopicPartition: model.TP("t", 1), Delete: true}
	request := &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{entry}}
	send := &model.Send{Broker: 4, Request: request}
	response := model.ControlResponse{Partitions: []model.PartitionError{
		{TopicPartition: model.TP("t", 1)},
		{TopicPartition: model.TP("t", 0)},
		{TopicPartition: model.TP("t", 2), Error: model.ErrUnknownTopicOrPartition},
	}}

	records := roundTrip(t, func(w *Writer) {
		w.Input(numberedInput(1)) // so that the request is not the first record
		sendNumber := w.Step(someTime, eventNumber, noAdminRequest, send)
		w.Settled(sendNumber, send, model.Result{At: someTime + 1})
		w.Input(model.TimedInput{At: someTime + 2, Of: &model.Responded{Broker: 4, Request: request, Response: response}})
	})

	// The result of sending follows its step directly, so the two are read as one Record.
	mustHaveSpans(t, records, recordSpan{Input, 1, 1}, recordSpan{Taken, 2, 3}, recordSpan{Input, 4, 4})
	gotResponse := records[2]

	checkEqual(t, "number of the record that the response answers", gotResponse.Of, 2)
	checkEqual(t, "Partitions", gotResponse.Input.(*model.Responded).Response.Partitions, response.Partitions)
}

func TestClientsRequestIsReadBack(t *testing.T) {
	const largeID = 1<<63 | 5 // fits neither an int64 nor a float64
	topic := model.NewTopic{Topic: "x", Assignment: map[int32][]int32{3: {1, 2}}, Config: map[string]string{"a": "b"}}
	request := &model.CreateTopics{Topics: []model.NewTopic{topic}}

	records := roundTrip(t, func(w *Writer) {
		w.Input(model.TimedInput{At: someTime, Of: &model.Asked{ID: largeID, From: "me", Request: request}})
	})

	mustHaveSpans(t, records, recordSpan{Input, 1, 1})
	asked := records[0].Input.(*model.Asked)
	checkEqual(t, "ID", asked.ID, largeID)

	got, ok := asked.Request.(*model.CreateTopics)
	if !ok {
		t.Fatalf("got a %T, want a CreateTopics request", asked.Request)
	}
	checkEqual(t, "Assignment", got.Topics[0].Assignment, map[int32][]int32{3: {1, 2}})
	checkEqual(t, "Config", got.Topics[0].Config, map[string]string{"a": "b"})
}

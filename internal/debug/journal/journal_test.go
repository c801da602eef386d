package journal

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/testkit/system"
	"kstate/model"
)

// largeCall returns a ZooKeeper call that needs several lines in a journal, and a result with unusual data.
func largeCall() (*model.Call, model.Result) {
	call := &model.Call{Purpose: "get_state", Fenced: true, Epoch: 3}
	result := model.Result{At: 7}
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

// The values that writeEachKindOfRecord records, and that must come back unchanged.
const (
	eventNumber    = 2
	largeRequestID = 1<<63 | 5
)

var stopReplicaErrors = []model.PartitionError{
	{TopicPartition: model.TP("t", 1)},
	{TopicPartition: model.TP("t", 0)},
	{TopicPartition: model.TP("t", 2), Error: model.ErrUnknownTopicOrPartition},
}

// writeEachKindOfRecord writes 16 records, of every kind but Gap. The comments give their numbers.
// The first argument of Step, Taken, Command, Notice and Engine is a time.
func writeEachKindOfRecord(w *Writer, call *model.Call, result model.Result) {
	const noAside = 0

	// 1 to 4: an input, the call, another input, and the call's result.
	w.Input(numberedInput(1))
	callNumber := w.Step(5, eventNumber, noAside, call)
	w.Input(numberedInput(2))
	w.Settled(callNumber, call, result)

	// 5 to 8: three like transitions of replicas, and one of a partition.
	for partition := range int32(3) {
		replica := model.Replica{TopicPartition: model.TP("t", partition), Broker: 1}
		move := &model.MoveReplica{Replica: replica, From: model.NewReplica, To: model.OnlineReplica, Reason: "why"}
		w.Taken(8, eventNumber, noAside, move)
	}
	goesOnline := func(tp model.TopicPartition) model.Step {
		return &model.MovePartition{TopicPartition: tp, From: model.NewPartition, To: model.OnlinePartition}
	}
	w.Taken(8, eventNumber, noAside, goesOnline(model.TP("u", 1)))

	// 9 to 11: a request to a broker, the result of sending it, and the broker's response.
	request := &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{{TopicPartition: model.TP("t", 1), Delete: true}}}
	send := &model.Send{Broker: 4, Request: request}
	sendNumber := w.Step(9, eventNumber, noAside, send)
	w.Settled(sendNumber, send, model.Result{At: 10})
	response := model.ControlResponse{Partitions: stopReplicaErrors}
	w.Input(model.TimedInput{At: 11, Of: &model.Responded{Broker: 4, Request: request, Response: response}})

	// 12: a client's request.
	topic := model.NewTopic{Topic: "x", Assignment: map[int32][]int32{3: {1, 2}}, Config: map[string]string{"a": "b"}}
	create := &model.CreateTopics{Topics: []model.NewTopic{topic}}
	w.Input(model.TimedInput{At: 12, Of: &model.Asked{ID: largeRequestID, From: "me", Request: create}})

	// 13 to 16: an inferred transition, a command, a notice, and a new engine.
	w.Seen(model.Record{At: 12, Inferred: true, Step: goesOnline(model.TP("t", 0))})
	w.Command(13, model.DeleteTopic{Topic: "t"})
	w.Notice(13, model.Warn, "mind")
	w.Engine(14, []byte(`{"ID":7}`))
}

func TestRecordsAreReadAsTheyWereWritten(t *testing.T) {
	path := filepath.Join(t.TempDir(), "j")
	w := mustCreate(t, Options{Path: path})
	call, result := largeCall()
	writeEachKindOfRecord(w, call, result)
	mustClose(t, w)

	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if !system.IsPrivate(info.Mode()) {
		t.Errorf("got the file mode %v, want access for the owner only", info.Mode())
	}

	// A run of like transitions is read as one Record, and so is a step that its result follows directly.
	type span struct {
		first, last uint64
		kind        Kind
	}
	wantSpans := []span{
		{1, 1, Input}, {2, 2, Taken}, {3, 3, Input}, {4, 4, Result},
		{5, 7, Taken}, {8, 8, Taken},
		{9, 10, Taken}, {11, 11, Input},
		{12, 12, Input},
		{13, 13, Taken}, {14, 14, Command}, {15, 15, Notice}, {16, 16, Engine},
	}
	var gotSpans []span
	byNumber := map[uint64]*Record{}
	for _, record := range mustReadAll(t, path, allFiles) {
		gotSpans = append(gotSpans, span{record.N, record.To, record.Kind})
		byNumber[record.N] = record
	}
	if !slices.Equal(gotSpans, wantSpans) {
		t.Fatalf("got the records %v, want %v", gotSpans, wantSpans)
	}

	t.Run("call and result", func(t *testing.T) {
		gotCall := byNumber[2]
		if err := gotCall.Matches(call, 0); err != nil {
			t.Errorf("the record doesn't match the call: %v", err)
		}
		checkEqual(t, "Settled", gotCall.Settled, false)
		checkEqual(t, "Event", gotCall.Event, eventNumber)

		if got := byNumber[4].Result; !reflect.DeepEqual(got, result) {
			t.Errorf("got a result that starts with %+v, want %+v", got.Ops[:6], result.Ops[:6])
		}
	})

	t.Run("transitions", func(t *testing.T) {
		run := byNumber[5]
		checkEqual(t, "Moves", run.Moves, 3)
		checkEqual(t, "last subject", run.Subjects[2], "t-2@1")
		checkEqual(t, "Text", run.Text, "why")
		checkEqual(t, "Settled", run.Settled, true)

		checkEqual(t, "Inferred of a step that was taken", byNumber[8].Inferred, false)
		checkEqual(t, "Inferred of a step that was inferred", byNumber[13].Inferred, true)
	})

	t.Run("broker's response", func(t *testing.T) {
		record := byNumber[11]
		checkEqual(t, "number of its request", record.Of, 9)
		checkEqual(t, "Partitions", record.Input.(*model.Responded).Response.Partitions, stopReplicaErrors)
	})

	t.Run("client's request", func(t *testing.T) {
		asked := byNumber[12].Input.(*model.Asked)
		checkEqual(t, "ID", asked.ID, largeRequestID)

		create, ok := asked.Request.(*model.CreateTopics)
		if !ok {
			t.Fatalf("got a %T, want a CreateTopics request", asked.Request)
		}
		checkEqual(t, "Assignment", create.Topics[0].Assignment, map[int32][]int32{3: {1, 2}})
		checkEqual(t, "Config", create.Topics[0].Config, map[string]string{"a": "b"})
	})
}

package ui

import (
	"strconv"
	"strings"
	"testing"

	"kstate/model"
)

// recordsFrame has one record of each kind that has details.
func recordsFrame() *model.Frame {
	h := model.NewHistory(0)
	seq := uint64(0)
	add := func(r model.Record) {
		seq++
		r.Position, r.At, r.EventSeq = seq, testNow+int64(seq), 7
		h.Append(r)
	}
	tp := model.TP("orders", 1)
	path := model.TopicPartitionStatePath(tp)
	add(model.Record{Input: &model.Asked{ID: 5, From: "3@127.0.0.1:59958", Request: &model.AlterPartition{BrokerID: 3, BrokerEpoch: 23, Partitions: []model.AlterPartitionEntry{
		{TopicPartition: tp, ISR: []int32{3, 1}, LeaderEpoch: 4, PartitionEpoch: 9}, {TopicPartition: model.TP("", 2), TopicID: model.Uuid{15: 1}, ISR: []int32{3}}}}}})
	add(model.Record{Step: &model.Begin{Event: model.QueuedEvent{Seq: 7, Cause: "broker 2 answered StopReplica", Event: &model.TopicDeletionStopReplicaResponseReceived{
		Broker: 2, Partitions: []model.PartitionError{{TopicPartition: tp, Error: model.ErrKafkaStorageError}}}}}})
	add(model.Record{Step: &model.Elect{TopicPartition: tp, Verdict: model.Verdict{Strategy: model.OfflineUncleanStrategy, Leader: 1, Unclean: true, Recipients: []int32{1, 3},
		New:        &model.LeaderAndIsr{Leader: 1, LeaderEpoch: 5, ISR: []int32{1}},
		Candidates: []model.Candidate{{Broker: 2, InISR: true}, {Broker: 3, Registered: true, Online: true, OfflineDir: true}, {Broker: 1, Registered: true, Online: true}}}}})
	add(model.Record{Step: &model.Elect{TopicPartition: tp, Verdict: model.Verdict{Strategy: model.OfflineStrategy, Leader: model.NoLeader, Recipients: []int32{3}, Why: "no replica of the ISR [2] is live"}}})
	add(model.Record{Step: &model.Call{Purpose: "update_state", Fenced: true, Epoch: 3, Ops: []model.Op{
		{Kind: model.OpGet, Path: model.DeleteTopicsPath, Watch: true}, {Kind: model.OpChildren, Path: model.DeleteTopicsPath}, {Kind: model.OpExists, Path: "/controller"},
		{Kind: model.OpSet, Path: path, Version: 9, Data: []byte(`{"leader":1,"isr":[1]}`)}, {Kind: model.OpDelete, Path: path, Version: model.AnyVersion}}},
		Result: &model.Result{Ops: []model.OpResult{{Data: []byte(`{"a":1}`), Stat: model.Stat{Version: 2, Czxid: 80, Mzxid: 81}}, {Children: []string{"clicks", "orders"}, Stat: model.Stat{Czxid: 8, CVersion: 6}},
			{Code: model.CodeNoNode}, {Code: model.CodeBadVersion}, {Check: model.CodeBadVersion}}}})
	add(model.Record{Step: &model.Call{Purpose: "get_state", Ops: []model.Op{{Kind: model.OpGet, Path: path}}}, Result: &model.Result{Code: model.CodeConnectionLoss}})
	add(model.Record{Step: &model.Call{Atomic: true, Ops: []model.Op{{Kind: model.OpCreate, Path: "/controller", Ephemeral: true, Data: []byte(`{"brokerid":1}`)}}}})
	add(model.Record{Step: &model.Send{Broker: 3, Request: &model.LeaderAndIsrRequest{RequestHeader: model.RequestHeader{Version: 7, ControllerID: 1000, ControllerEpoch: 2, BrokerEpoch: 23},
		Entries:     []model.LeaderAndIsrEntry{{TopicPartition: tp, Leadership: leadership(1, 5, 1), Assignment: &model.ReplicaAssignment{Replicas: []int32{2, 3, 1, 4}, Adding: []int32{4}}, IsNew: true}},
		LiveLeaders: []model.LiveLeader{{ID: 1, Host: "127.0.0.1", Port: 9091}}}}})
	add(model.Record{Step: &model.Send{Broker: 1, Request: &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{{TopicPartition: tp, LeaderEpoch: -2, Delete: true}}, Callback: true}}})
	add(model.Record{Step: &model.Reply{RequestID: 5, Name: "AlterPartition", Response: &model.AlterPartitionResponse{Partitions: []model.AlterPartitionResult{{TopicPartition: tp, Error: model.ErrInvalidUpdateVersion}}}}})
	add(model.Record{Step: &model.MovePartition{TopicPartition: tp, From: model.OfflinePartition, To: model.OnlinePartition, Reason: "a leader was elected", Leadership: leadership(1, 5, 1)}, Inferred: true})
	add(model.Record{Step: &model.Mark{Topic: "orders", Set: model.IneligibleForDeletion, On: true, Reason: "a broker is down", Why: model.OfflineReplicas}})
	add(model.Record{Step: &model.Log{Logger: "controller", Level: model.Warn, Text: strings.Repeat("a long line of the log ", 12)}})
	f := labFrame()
	f.History = h.Snapshot()
	return f
}

// Enter on a record of the log shows it in full: what a call read and wrote, the candidates of
// an election, the content of a request.
func TestRecordDetail(t *testing.T) {
	f := recordsFrame()
	var b strings.Builder
	for i := range f.History.N {
		s := newScreen(f, 100, 40).pressKeys("v", "home")
		for range i {
			s.pressKeys("down")
		}
		s.pressKeys("enter")
		if s.dialogs.len() != 1 || s.dialogs.top().title() != "Entry "+strconv.Itoa(i+1) {
			t.Fatalf("enter on record %d does not show it:\n%s", i+1, s.text())
		}
		b.WriteString(dialogText(s))
	}
	checkGolden(t, "records_100x40", b.String())
}

// Enter in the graphs shows the next step in full, and why the controller is paused.
func TestStepDetail(t *testing.T) {
	s := newScreen(pausedFrame(), 80, 24).pressKeys("4", "enter")
	if text := s.text(); !strings.Contains(text, "Not taken yet.") || !strings.Contains(text, "broker 2 has deleted it") || !strings.Contains(text, "Not taken yet") {
		t.Errorf("the step at hand is not shown whole:\n%s", text)
	}
	// Of a call that writes, the znodes before and after.
	s.setFrame(inspectedFrame())
	if text := newScreen(inspectedFrame(), 120, 60).pressKeys("4", "enter").text(); !strings.Contains(text, `-  "leader": 2,`) || !strings.Contains(text, `+  "leader": 3,`) || !strings.Contains(text, "delete /") {
		t.Errorf("the znodes are not shown:\n%s", text)
	}
	s.setFrame(pausedFrame())
	// It is stepped from there, and shows the next one.
	if s.pressKeys("right"); len(s.commands) != 1 || s.commands[0] != (model.StepBy{Grain: model.EffectGrain, Position: 4711}) {
		t.Errorf("commands %#v", s.commands)
	}
	next := pausedFrame()
	next.Position, next.At = 4712, &model.Mark{Topic: "clicks", Set: model.ToBeDeleted, Reason: "it is gone"}
	s.setFrame(next)
	if text := s.text(); !strings.Contains(text, "mark clicks -topicsToBeDeleted") || strings.Contains(text, "broker 2 has deleted it") {
		t.Errorf("the next step is not shown:\n%s", text)
	}
	s.setFrame(labFrame())
	if s.pressKeys("right"); len(s.commands) != 1 || !strings.Contains(s.text(), "None: the controller") || !strings.Contains(s.text(), "the controller is running") {
		t.Errorf("without a step, commands %v:\n%s", s.commands, s.text())
	}
	if s.pressKeys("esc"); s.dialogs.len() != 0 {
		t.Error("esc does not close it")
	}
	s = newScreen(labFrame(), 80, 24).pressKeys("4", "enter")
	if s.dialogs.len() != 0 || !strings.Contains(s.text(), "there is no next step") {
		t.Errorf("without a step:\n%s", s.text())
	}
}

func TestCandidatesOfTheElectionAtHand(t *testing.T) {
	f := pausedFrame()
	f.At = &model.Elect{TopicPartition: model.TP("orders", 1), Verdict: model.Verdict{Strategy: model.OfflineStrategy, Leader: 3,
		Candidates: []model.Candidate{{Broker: 2, InISR: true}, {Broker: 3, Registered: true, Online: true, InISR: true}, {Broker: 1, Registered: true, ShuttingDown: true}}}}
	text := newScreen(f, 100, 50).pressKeys("4", "enter").text()
	for _, want := range []string{"broker 3 is elected", "  broker 2 is down", "► broker 3 is up and in sync", "  broker 1 is shutting down"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not shown:\n%s", want, text)
		}
	}
}

package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// recordsFrame returns a lab frame whose history has a record of each kind that has details. The records
// are unrelated samples; testdata/records_100x40.txt shows how each is drawn.
func recordsFrame() *frame.Frame {
	tp := model.TP("orders", 1)
	records := slices.Concat(
		sampleInputRecords(tp),
		sampleElectionRecords(tp),
		sampleZooKeeperRecords(tp),
		sampleMessageRecords(tp),
		sampleBookkeepingRecords(tp),
	)

	h := history.New(0)
	for i, record := range records {
		record.Position = uint64(i + 1)
		record.At = testNow + int64(i+1)
		record.EventSeq = 7
		h.Append(record)
	}

	f := labFrame()
	f.History = h.Snapshot()
	return f
}

// sampleInputRecords returns a broker's request, and the beginning of an event.
func sampleInputRecords(tp model.TopicPartition) []history.Record {
	request := &model.AlterPartition{
		BrokerID:    3,
		BrokerEpoch: 23,
		Partitions: []model.AlterPartitionEntry{
			{TopicPartition: tp, ISR: []int32{3, 1}, LeaderEpoch: 4, PartitionEpoch: 9},
			{TopicPartition: model.TP("", 2), TopicID: model.Uuid{15: 1}, ISR: []int32{3}}, // only the topic's ID
		},
	}
	event := &model.TopicDeletionStopReplicaResponseReceived{
		Broker:     2,
		Partitions: []model.PartitionError{{TopicPartition: tp, Error: model.ErrKafkaStorageError}},
	}
	return []history.Record{
		{Input: &model.Asked{ID: 5, From: "3@127.0.0.1:59958", Request: request}},
		{Step: &model.Begin{Event: model.QueuedEvent{Seq: 7, Cause: "broker 2 answered StopReplica", Event: event}}},
	}
}

// sampleElectionRecords returns an unclean election, and one that finds no leader.
func sampleElectionRecords(tp model.TopicPartition) []history.Record {
	unclean := model.Verdict{
		Strategy:   model.OfflineUncleanStrategy,
		Leader:     1,
		Unclean:    true,
		Recipients: []int32{1, 3},
		New:        &model.LeaderAndIsr{Leader: 1, LeaderEpoch: 5, ISR: []int32{1}},
		Candidates: []model.Candidate{
			{Broker: 2, InISR: true},
			{Broker: 3, Registered: true, Online: true, OfflineDir: true},
			{Broker: 1, Registered: true, Online: true},
		},
	}
	failed := model.Verdict{
		Strategy:   model.OfflineStrategy,
		Leader:     model.NoLeader,
		Recipients: []int32{3},
		Why:        "no replica of the ISR [2] is live",
	}
	return []history.Record{
		{Step: &model.Elect{TopicPartition: tp, Verdict: unclean}},
		{Step: &model.Elect{TopicPartition: tp, Verdict: failed}},
	}
}

// sampleZooKeeperRecords returns a call with various operations, one that loses its connection, and
// one that has no result yet.
func sampleZooKeeperRecords(tp model.TopicPartition) []history.Record {
	statePath := znode.TopicPartitionStatePath(tp)
	ops := []model.Op{
		{Kind: model.OpGet, Path: znode.DeleteTopicsPath, Watch: true},
		{Kind: model.OpChildren, Path: znode.DeleteTopicsPath},
		{Kind: model.OpExists, Path: "/controller"},
		{Kind: model.OpSet, Path: statePath, Version: 9, Data: []byte(`{"leader":1,"isr":[1]}`)},
		{Kind: model.OpDelete, Path: statePath, Version: model.AnyVersion},
	}
	results := []model.OpResult{
		{Data: []byte(`{"a":1}`), Stat: model.Stat{Version: 2, Czxid: 80, Mzxid: 81}},
		{Children: []string{"clicks", "orders"}, Stat: model.Stat{Czxid: 8, CVersion: 6}},
		{Code: model.CodeNoNode},
		{Code: model.CodeBadVersion},
		{Check: model.CodeBadVersion}, // the check of the controller epoch has failed
	}
	readState := model.Op{Kind: model.OpGet, Path: statePath}
	takeOver := model.Op{Kind: model.OpCreate, Path: "/controller", Ephemeral: true, Data: []byte(`{"brokerid":1}`)}

	return []history.Record{
		{
			Step:   &model.Call{Purpose: "update_state", Fenced: true, Epoch: 3, Ops: ops},
			Result: &model.Result{Ops: results},
		},
		{
			Step:   &model.Call{Purpose: "get_state", Ops: []model.Op{readState}},
			Result: &model.Result{Code: model.CodeConnectionLoss},
		},
		{Step: &model.Call{Atomic: true, Ops: []model.Op{takeOver}}},
	}
}

// sampleMessageRecords returns two requests and a response that the controller sends to brokers.
func sampleMessageRecords(tp model.TopicPartition) []history.Record {
	leaderAndISR := &model.LeaderAndIsrRequest{
		RequestHeader: model.RequestHeader{Version: 7, ControllerID: 1000, ControllerEpoch: 2, BrokerEpoch: 23},
		Entries: []model.LeaderAndIsrEntry{{
			TopicPartition: tp,
			Leadership:     leadership(1, 5, 1),
			Assignment:     &model.ReplicaAssignment{Replicas: []int32{2, 3, 1, 4}, Adding: []int32{4}},
			IsNew:          true,
		}},
		LiveLeaders: []model.LiveLeader{{ID: 1, Host: "127.0.0.1", Port: 9091}},
	}
	stopReplica := &model.StopReplicaRequest{
		Entries:  []model.StopReplicaEntry{{TopicPartition: tp, LeaderEpoch: model.EpochDuringDelete, Delete: true}},
		Callback: true,
	}
	response := &model.AlterPartitionResponse{
		Partitions: []model.AlterPartitionResult{{TopicPartition: tp, Error: model.ErrInvalidUpdateVersion}},
	}
	return []history.Record{
		{Step: &model.Send{Broker: 3, Request: leaderAndISR}},
		{Step: &model.Send{Broker: 1, Request: stopReplica}},
		{Step: &model.Reply{RequestID: 5, Name: "AlterPartition", Response: response}},
	}
}

// sampleBookkeepingRecords returns a state transition, a change to a deletion set, and a log line.
func sampleBookkeepingRecords(tp model.TopicPartition) []history.Record {
	move := &model.MovePartition{
		TopicPartition: tp,
		From:           model.OfflinePartition,
		To:             model.OnlinePartition,
		Reason:         "a leader was elected",
		Leadership:     leadership(1, 5, 1),
	}
	mark := &model.Mark{
		Topic:  "orders",
		Set:    model.IneligibleForDeletion,
		On:     true,
		Reason: "a broker is down",
		Why:    model.OfflineReplicas,
	}
	longLine := &model.Log{Logger: "controller", Level: model.Warn, Text: strings.Repeat("a long line of the log ", 12)}
	return []history.Record{{Step: move, Inferred: true}, {Step: mark}, {Step: longLine}}
}

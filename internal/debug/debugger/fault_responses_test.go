package debugger_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/command"
)

// The connections to the brokers pass each response to Session.InterceptResponse, which says how an
// injected fault interferes with it. These tests call that method themselves.

func TestResponseFaultsApplyInTurn(t *testing.T) {
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()

	// Inject a fault for each of the first four StopReplica responses from broker 2.
	effects := []command.FaultEffect{
		{Kind: command.DelayAnswer, Millis: 70},
		{Kind: command.DropAnswer},
		{Kind: command.ErrorAnswer, Error: model.ErrKafkaStorageError},
		{Kind: command.HoldAnswer},
	}
	for i, effect := range effects {
		match := command.FaultMatch{At: command.AtAnswer, Broker: 2, Request: model.StopReplicaKind, Nth: i + 1}
		session.mustExecute(injectFault(match, effect))
	}
	tp := model.TP("t", 0)
	stopReplica := &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{{TopicPartition: tp, Delete: true}}}
	respond := func(broker int32, to model.ControlRequest) debugger.Interference {
		success := &model.ControlResponse{Partitions: []model.PartitionError{{TopicPartition: tp}}}
		return session.InterceptResponse(broker, to, success)
	}
	var noInterference debugger.Interference

	checkEqual(t, "response from another broker", respond(1, stopReplica), noInterference)
	checkEqual(t, "response to another request", respond(2, &model.UpdateMetadataRequest{}), noInterference)

	checkEqual(t, "first response", respond(2, stopReplica), debugger.Interference{Millis: 70})

	if second := respond(2, stopReplica); !second.Drop {
		t.Errorf("second response: got %+v, want it dropped", second)
	}

	third := respond(2, stopReplica).Answer
	wantErrors := []model.PartitionError{{TopicPartition: tp, Error: model.ErrKafkaStorageError}}
	if third == nil || !slices.Equal(third.Partitions, wantErrors) {
		t.Errorf("third response: got %+v, want the errors %+v", third, wantErrors)
	}

	// The fourth response is withheld until the operator releases it.
	released := respond(2, stopReplica).Hold
	held := session.currentFrame().Held
	if len(held) != 1 || held[0].Broker != 2 || !strings.HasPrefix(held[0].Request, "StopReplica") {
		t.Fatalf("got withheld responses %+v, want one StopReplica response from broker 2", held)
	}
	select {
	case <-released:
		t.Fatal("the fourth response was released before ReleaseAnswers")
	default:
	}
	session.mustExecute(command.ReleaseAnswers{Broker: 2})
	select {
	case <-released:
	case <-time.After(waitTimeout):
		t.Fatal("the fourth response is still withheld after ReleaseAnswers")
	}
	if err := session.tryExecute(command.ReleaseAnswers{Broker: 2}); err == nil {
		t.Error("ReleaseAnswers succeeded with nothing to release, want an error")
	}

	checkEqual(t, "fifth response", respond(2, stopReplica), noInterference)
}

func TestClearingFaultsReleasesWithheldResponses(t *testing.T) {
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.mustExecute(injectFault(
		command.FaultMatch{At: command.AtAnswer, Broker: command.AnyBroker, Nth: command.EveryTime},
		command.FaultEffect{Kind: command.HoldAnswer},
	))
	var withheld sync.WaitGroup
	for broker := range int32(3) {
		interference := session.InterceptResponse(broker, &model.UpdateMetadataRequest{}, &model.ControlResponse{})
		withheld.Go(func() { <-interference.Hold })
	}

	if err := session.tryExecute(command.ClearFault{ID: 7}); err == nil {
		t.Error("clearing an unknown fault succeeded, want an error")
	}
	session.mustExecute(command.ClearFault{}) // without an ID, it clears all faults

	withheld.Wait()
	frame := session.currentFrame()
	checkEqual(t, "faults left", len(frame.Faults), 0)
	checkEqual(t, "responses still withheld", len(frame.Held), 0)
}

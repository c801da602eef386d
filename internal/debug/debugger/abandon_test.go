package debugger_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/zk/server"
	"kstate/model"
)

// The operator can abandon the request that a paused controller is working on. The controller then undoes
// what it can, starts epoch 2 and pauses again. If it is too late for that, it stays in epoch 1.
//
// The cases are scripts: lists of actions and checks, as explained in rig_test.go.

func TestAbandonRequest(t *testing.T) {
	wantOriginalReplicas := wantFrame("the replicas 0, 1 and 2", func(f *model.Frame) bool {
		return slices.Equal(f.View.Assignment(t0Partition).Replicas, []int32{0, 1, 2})
	})
	wantNothingLost := wantFrame("a request that has lost nothing", func(f *model.Frame) bool {
		return f.Request != nil && f.Request.Lost == ""
	})
	wantOffsetsLost := wantFrame("a request that has lost the offsets", func(f *model.Frame) bool {
		return f.Request != nil && strings.Contains(f.Request.Lost, "committed offsets")
	})

	scripts{
		"election before its write": {
			pauseBeforePreferredElection, abandonRequest, waitASecond,
			wantNotice("the preferred election of t0-0 is abandoned"),
			exceedPauseLimit, wantLeader(0),
		},
		"election after its write": {
			pauseBeforePreferredElection, stepBy(model.IOGrain), abandonRequest,
			wantNotice("too late to abandon"), wantEpoch(1),
		},
		"event that is not a request": {
			pause, createExtraTopic, abandonRequest,
			wantNotice("is not working on an election"), wantEpoch(1),
		},
		"controller that is not paused": {
			abandonRequest,
			wantNotice("the controller is not paused"),
		},
		"reassignment that has already begun": {
			startBroker(7), pause, reassign(t0Partition, 2, 7), stepBy(model.EventGrain),
			abandonRequest, exceedPauseLimit,
			wantLeader(0), wantOriginalReplicas,
		},
		"deletion before its first step": {
			pause, createT0Marker, wantNothingLost,
			abandonRequest, exceedPauseLimit,
			wantT0Intact,
		},
		"deletion after the offsets are erased": {
			pause, createT0Marker, stepTo("send to broker 0 StopReplica"), wantOffsetsLost,
			abandonRequest, exceedPauseLimit,
			wantT0Intact, wantLeader(0),
		},
		"deletion after the logs are erased": {
			pause, createT0Marker, stepTo("end TopicDeletion"), abandonRequest,
			wantNotice("have been told to delete the logs"), wantEpoch(1),
		},
	}.run(t, model.ControlMode)
}

// Automatic leader rebalancing would repeat an abandoned preferred election, so kstate offers to stop it.
func TestAbandoningPreferredElectionCanStopBalancer(t *testing.T) {
	wantOffer := wantFrame("an offer to stop the balancer", func(f *model.Frame) bool {
		return f.Request != nil && f.Request.Withdrawal.StopBalancer
	})
	wantNoOffer := wantFrame("no offer to stop the balancer", func(f *model.Frame) bool {
		return f.Request != nil && !f.Request.Withdrawal.StopBalancer
	})
	withBalancer := func(options *debugger.Options) { options.Engine = engine.New(engine.DefaultConfig(1000)) }

	scripts{
		"preferred election, balancer off": {pauseBeforePreferredElection, wantNoOffer},
	}.run(t, model.ControlMode)

	scripts{
		"preferred election, balancer on": {pauseBeforePreferredElection, wantOffer},
		"unclean election, balancer on":   {pauseBeforeUncleanElection, wantNoOffer},
	}.run(t, model.ControlMode, withBalancer)
}

// Going back to the original replicas would lose records if none of them is in sync.
func TestReassignmentCannotBeAbandonedWithoutOriginalReplicaInSync(t *testing.T) {
	state := []byte(`{"controller_epoch":1,"leader":7,"version":1,"leader_epoch":9,"isr":[7]}`)
	leaveOnlyBroker7InSync := inOrder(
		write(server.Set(model.TopicPartitionStatePath(t0Partition), state, server.AnyVersion)),
		notifyISRChange(t0Partition),
	)

	scripts{
		"only a new replica is in sync": {
			startBroker(7), startBroker(8), reassign(t0Partition, 7, 8), leaveOnlyBroker7InSync,
			pause, reassign(t0Partition, 7), stepTo("move replica"),
			abandonRequest,
			wantNotice("none of the original replicas is in sync"), wantEpoch(1),
		},
	}.run(t, model.ControlMode)
}

// The new epoch runs freely until the brokers have responded to it, but must not carry out another request
// in that time. Here the operator abandons a deletion, and the other request is to elect broker 2.
func TestOtherRequestsStayPausedAfterAbandoning(t *testing.T) {
	pauseInDeletion := inOrder(
		reassign(t0Partition, 2, 0, 1), createExtraTopic,
		pause, createLateMarker, stepBy(model.IOGrain),
	)
	wantPausedBeforeElection := inOrder(wantNextStep("begin ReplicaLeaderElection"), wantPausedWithPendingStep, wantLeader(0))
	wantWaiting := wantFrame("a waiting controller", func(f *model.Frame) bool { return f.Run == model.Waiting })

	scripts{
		"request that is stored in ZooKeeper": {
			pauseInDeletion, stepTo("move partition"), clientRequestsElectionByZnode, abandonRequest,
			wantPausedBeforeElection,
		},
		"request that arrives before the brokers have responded": {
			pauseInDeletion, makeBrokerSlowToRespond, abandonRequest, clientRequestsElection,
			wantPausedBeforeElection,
		},
		"controller is shown as waiting until it pauses again": {
			pauseInDeletion, makeBrokerSlowToRespond, abandonRequest, wantWaiting,
			sleep(4 * time.Second), wantPauseReason("paused again"),
		},
	}.run(t, model.ControlMode)
}

package debugger_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/zk/server"
	"kstate/model/frame"
	"kstate/model/znode"
)

// The operator can abandon the request that a paused controller is working on. The controller then undoes
// what it can, starts a new epoch and pauses again. If it is too late for that, it stays in the same epoch.
// A script that ends that second pause with exceedPauseLimit shows that the request doesn't come back.
//
// Each case is a script: a list of actions and checks (see rig_test.go). At its start, kstate is the
// controller of brokers 0, 1 and 2, and broker 0 leads the only partition, t0-0.
// pauseBeforePreferredElection stops just before the write that would make broker 2 its leader.

func TestAbandonRequest(t *testing.T) {
	wantOriginalReplicas := wantFrame("the replicas 0, 1 and 2", func(f *frame.Frame) bool {
		return slices.Equal(f.View.Assignment(t0Partition).Replicas, []int32{0, 1, 2})
	})
	// Request.Lost tells the operator what abandoning can no longer save.
	wantNothingLost := wantFrame("a request that has lost nothing", func(f *frame.Frame) bool {
		return f.Pause.Request != nil && f.Pause.Request.Lost == ""
	})
	wantOffsetsLost := wantFrame("a request that has lost the offsets", func(f *frame.Frame) bool {
		return f.Pause.Request != nil && strings.Contains(f.Pause.Request.Lost, "committed offsets")
	})

	runScripts(t, controlMode(), scripts{
		"election before its write": {
			pauseBeforePreferredElection, abandonRequest, waitASecond,
			wantNotice("the preferred election of t0-0 is abandoned"),
			exceedPauseLimit, wantLeaderUnchanged,
		},
		"election after its write": {
			pauseBeforePreferredElection, takeOneStep, // the step writes the new leader
			abandonRequest,
			wantNotice("too late to abandon"), wantSameEpoch,
		},
		"event that is not a request": {
			pause, createExtraTopic, abandonRequest,
			wantNotice("is not working on an election"), wantSameEpoch,
		},
		"controller that is not paused": {
			abandonRequest,
			wantNotice("the controller is not paused"),
		},
		"reassignment that has already begun": {
			startBroker(7), pause, clientReassigns(t0Partition, toBrokers(2, 7)),
			stepToEventBoundary, // runs to the end of the reassignment's event
			abandonRequest, exceedPauseLimit,
			wantLeaderUnchanged, wantOriginalReplicas,
		},
		"deletion before its first step": {
			pause, clientDeletes("t0"), wantNothingLost,
			abandonRequest, exceedPauseLimit,
			wantT0Intact,
		},
		"deletion after the offsets are erased": {
			pause, clientDeletes("t0"), stepTo("send to broker 0 StopReplica"), wantOffsetsLost,
			abandonRequest, exceedPauseLimit,
			wantT0Intact, wantLeaderUnchanged,
		},
		"deletion after the logs are erased": {
			pause, clientDeletes("t0"), stepTo("end TopicDeletion"), abandonRequest,
			wantNotice("have been told to delete the logs"), wantSameEpoch,
		},
	})
}

// Automatic leader rebalancing would repeat an abandoned preferred election, so kstate offers to stop it.
func TestAbandoningPreferredElectionCanStopBalancer(t *testing.T) {
	wantOffer := wantFrame("an offer to stop the balancer", func(f *frame.Frame) bool {
		return f.Pause.Request != nil && f.Pause.Request.Withdrawal.StopBalancer
	})
	wantNoOffer := wantFrame("no offer to stop the balancer", func(f *frame.Frame) bool {
		return f.Pause.Request != nil && !f.Pause.Request.Withdrawal.StopBalancer
	})
	withBalancer := func(options *debugger.Options) {
		const controllerID = 1000
		options.Engine = engine.New(engine.DefaultConfig(controllerID)) // rebalancing is on by default
	}

	runScripts(t, controlMode(), scripts{
		"preferred election, balancer off": {pauseBeforePreferredElection, wantNoOffer},
	})

	runScripts(t, controlMode(withBalancer), scripts{
		"preferred election, balancer on": {pauseBeforePreferredElection, wantOffer},
		"unclean election, balancer on":   {pauseBeforeUncleanElection, wantNoOffer},
	})
}

// Going back to the original replicas would lose records if none of them is in sync.
func TestReassignmentCannotBeAbandonedWithoutOriginalReplicaInSync(t *testing.T) {
	state := []byte(`{"controller_epoch":1,"leader":7,"version":1,"leader_epoch":9,"isr":[7]}`)
	leaveOnlyBroker7InSync := inOrder(
		write(server.Set(znode.TopicPartitionStatePath(t0Partition), state, server.AnyVersion)),
		notifyISRChange(t0Partition),
	)

	runScript(t, controlMode(),
		// A first reassignment gets as far as having broker 7 alone in the ISR.
		startBroker(7), startBroker(8), clientReassigns(t0Partition, toBrokers(7, 8)), leaveOnlyBroker7InSync,

		// The operator steps into a second one, and tries to abandon it.
		pause, clientReassigns(t0Partition, toBrokers(7)), stepTo("move replica"),
		abandonRequest,

		wantNotice("none of the original replicas is in sync"), wantSameEpoch,
	)
}

// The new epoch runs freely until the brokers have responded to it, but must not carry out another request
// in that time. Here the operator abandons a deletion, and the other request is to elect broker 2.
func TestOtherRequestsStayPausedAfterAbandoning(t *testing.T) {
	pauseInDeletion := inOrder(
		makeBroker2Preferred,
		createExtraTopic, pause, clientDeletes("extra"), takeOneStep,
	)
	wantPausedBeforeElection := inOrder(
		wantNextStep("begin ReplicaLeaderElection"), wantPausedWithPendingStep, wantLeaderUnchanged,
	)
	stopWaitingForBrokers := sleep(4 * time.Second) // the new epoch waits for three seconds
	wantWaiting := wantFrame("a waiting controller", func(f *frame.Frame) bool { return f.Run == frame.Waiting })

	runScripts(t, controlMode(), scripts{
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
			stopWaitingForBrokers, wantPauseReason("paused again"),
		},
	})
}

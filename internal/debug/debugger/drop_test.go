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

func wantOutdated(change, cost string) action {
	return wantFrame("an outdated step", func(x *model.Frame) bool {
		return x.Outdated != nil && *x.Outdated == model.Outdated{Change: change, Cost: cost}
	})
}

func wantRequest(what string, holds func(*model.HeldRequest) bool) action {
	return wantFrame(what, func(x *model.Frame) bool { return x.Request != nil && holds(x.Request) })
}

var (
	wantCurrent = wantFrame("a current step", func(x *model.Frame) bool { return isPausedAtStep(x) && x.Outdated == nil })

	// pauseBeforeUncleanElection pauses before the write that makes broker 1 the leader. Broker 0 is down, and alone in the ISR.
	pauseBeforeUncleanElection = inOrder(killBroker(1), killBroker(2), killBroker(0), startBroker(1), wantLeader(model.NoLeader),
		pause, request(&model.ElectLeaders{Type: model.UncleanElection}), stepTo(t0StateWrite))
	// pauseBeforePreferredElection pauses before the write that makes broker 2 the leader, in place of broker 0.
	pauseBeforePreferredElection = inOrder(request(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: t0Partition, Target: []int32{2, 0, 1}}}}),
		pause, request(&model.ElectLeaders{Type: model.PreferredElection}), stepTo(t0StateWrite))
	inSyncReturns = inOrder(pauseBeforeUncleanElection, startBroker(0), waitASecond, wantOutdated("broker 0 is back", "lose records from t0-0"))
	chosenDies    = inOrder(pauseBeforePreferredElection, killBroker(2), waitASecond, wantOutdated("broker 2 is down", "leave t0-0 without a working leader"))
)

func TestHowAPauseEndsOnARealCluster(t *testing.T) {
	scripts{
		"a key takes a current step":           {pauseBeforeUncleanElection, wantCurrent, command(model.Continue{}), waitASecond, wantLeader(1), wantEpoch(1)},
		"the timer takes a current step":       {pauseBeforePreferredElection, exceedPauseLimit, wantLeader(2), wantEpoch(1)},
		"the timer drops an unclean election":  {pauseBeforeUncleanElection, exceedPauseLimit, wantLeader(model.NoLeader), wantEpoch(2), wantNotice("The request for the unclean election of t0-0 was discarded")},
		"quitting drops a current step":        {pauseBeforePreferredElection, startResigning, waitASecond, wantLeader(0)},
		"losing the role drops a current step": {pauseBeforePreferredElection, loseRole, waitASecond, wantLeader(0)},
		"so it does in slow motion":            {pauseBeforePreferredElection, startSlowMotion, startResigning, waitASecond, wantLeader(0)},

		"a key does not take an outdated step": {inSyncReturns, stepBy(model.EffectGrain), waitASecond, command(model.Continue{}), waitASecond, wantLeader(model.NoLeader), wantPausedAtStep},
		"a drop by key pauses again":           {inSyncReturns, dropStep, waitASecond, wantLeader(0), wantEpoch(2), wantFrame("a pause", paused)},
		"the timer drops an outdated step":     {chosenDies, exceedPauseLimit, wantLeader(0), wantEpoch(2), wantRunning},
		"a change just before the key counts":  {pauseBeforePreferredElection, blockCalls, killBroker(2), command(model.Continue{}), unblockCalls, waitASecond, wantLeader(0), wantPausedAtStep},
		"a change that is undone does not":     {inSyncReturns, killBroker(0), waitASecond, wantCurrent},

		"a change that does not matter drops nothing": {pauseBeforePreferredElection, startBroker(7), waitASecond, wantCurrent, dropStep,
			wantNotice("the step is not outdated"), exceedPauseLimit, wantLeader(2), wantEpoch(1)},
		"a drop is for the step that was seen": {chosenDies, command(model.DropStep{Position: 1}), wantNotice("the controller has moved on"), wantEpoch(1)},
	}.run(t, model.ControlMode, withDeadManFlag)
	scripts{
		"a broker's death drops an outdated step": {pauseBeforePreferredElection, killBroker(2), waitASecond, wantLeader(0), wantEpoch(2), wantRunning},
		"a broker without replicas ends no pause": {startBroker(7), pauseBeforePreferredElection, killBroker(7), waitASecond, wantCurrent},
	}.run(t, model.ControlMode)
}

func TestTheLabTakesAnOutdatedStep(t *testing.T) {
	scripts{
		"by a key":                       {inSyncReturns, stepBy(model.EffectGrain), wantLeader(1), wantEpoch(1)},
		"unless it is asked":             {inSyncReturns, abandonRequest, waitASecond, wantLeader(0), wantEpoch(2)},
		"also for a broker that is down": {chosenDies, stepBy(model.EffectGrain), wantLeader(2), wantEpoch(1)},
	}.run(t, model.LabMode, withDeadManFlag)
}

func TestAbandoning(t *testing.T) {
	scripts{
		"an election":        {pauseBeforePreferredElection, abandonRequest, waitASecond, wantNotice("the preferred election of t0-0 is abandoned"), exceedPauseLimit, wantLeader(0)},
		"a written election": {pauseBeforePreferredElection, stepBy(model.IOGrain), abandonRequest, wantNotice("too late to abandon"), wantEpoch(1)},
		"nothing":            {pause, createLateTopic, abandonRequest, wantNotice("is not working on an election"), wantEpoch(1)},
		"without a pause":    {abandonRequest, wantNotice("the controller is not paused")},
		"a reassignment, in a later event": {startBroker(7), pause,
			request(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: t0Partition, Target: []int32{2, 7}}}}),
			stepBy(model.EventGrain), abandonRequest, exceedPauseLimit, wantLeader(0),
			wantFrame("the former order", func(x *model.Frame) bool {
				return slices.Equal(x.View.Assignment(t0Partition).Replicas, []int32{0, 1, 2})
			})},
		"a deletion, at once": {pause, createT0Marker, wantRequest("no loss", func(r *model.HeldRequest) bool { return r.Lost == "" }), abandonRequest, exceedPauseLimit, wantT0Intact},
		"a deletion whose offsets are gone": {pause, createT0Marker, stepTo("send to broker 0 StopReplica"),
			wantRequest("the loss", func(r *model.HeldRequest) bool { return strings.Contains(r.Lost, "committed offsets") }), abandonRequest, exceedPauseLimit, wantT0Intact, wantLeader(0)},
		"a deletion whose logs are gone": {pause, createT0Marker, stepTo("end TopicDeletion"), abandonRequest, wantNotice("have been told to delete the logs"), wantEpoch(1)},
	}.run(t, model.ControlMode)
}

func TestAbandoningAPreferredElectionCanStopTheBalancer(t *testing.T) {
	stops := func(want bool) action {
		return wantRequest("the prevention", func(r *model.HeldRequest) bool { return r.Withdrawal.StopBalancer == want })
	}
	withBalancer := func(o *debugger.Options) { o.Engine = engine.New(engine.DefaultConfig(1000)) }
	scripts{"it is off": {pauseBeforePreferredElection, stops(false)}}.run(t, model.ControlMode)
	scripts{"it is on": {pauseBeforePreferredElection, stops(true)}, "another election": {pauseBeforeUncleanElection, stops(false)}}.run(t, model.ControlMode, withBalancer)
}

func TestAReassignmentStaysIfOnlyNewReplicasAreInSync(t *testing.T) {
	moveTo := func(ids ...int32) action {
		return request(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: t0Partition, Target: ids}}})
	}
	onlyNew := []byte(`{"controller_epoch":1,"leader":7,"version":1,"leader_epoch":9,"isr":[7]}`)
	scripts{"too late to abandon": {startBroker(7), startBroker(8), moveTo(7, 8),
		write(server.Set(model.TopicPartitionStatePath(t0Partition), onlyNew, server.AnyVersion)),
		write(server.Create(model.IsrChangePath(""), model.EncodeIsrChange([]model.TopicPartition{t0Partition}), server.Sequential)),
		pause, moveTo(7), stepTo("move replica"), abandonRequest, wantNotice("none of the original replicas is in sync"), wantEpoch(1),
	}}.run(t, model.ControlMode)
}

func TestAfterADropNoOtherRequestRunsWithoutAStop(t *testing.T) {
	unanswered := setChannels(model.Channel{Broker: 1, Connected: true, Depth: 1})
	electByZnode := write(server.Create(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{t0Partition}), 0))
	preferBroker2 := request(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: t0Partition, Target: []int32{2, 0, 1}}}})
	beforeDeletion := inOrder(preferBroker2, createLateTopic, pause, write(server.Create(model.DeleteTopicPath("late"), nil, 0)), stepBy(model.IOGrain))
	wantElectionHeld := inOrder(wantAtStep("begin ReplicaLeaderElection"), wantPausedAtStep, wantLeader(0))
	scripts{
		"one that waits in ZooKeeper": {beforeDeletion, stepTo("move partition"), electByZnode, abandonRequest, wantElectionHeld},
		"one that a client repeats": {beforeDeletion, unanswered, abandonRequest, request(&model.ElectLeaders{Type: model.PreferredElection}),
			wantElectionHeld},
		"the controller is not called running": {beforeDeletion, unanswered, abandonRequest,
			wantFrame("a wait", func(x *model.Frame) bool { return x.Run == model.Waiting }), sleep(4 * time.Second), wantPauseReason("paused again")},
	}.run(t, model.ControlMode)
}

// stoppedTerminal takes no output until it is closed.
type stoppedTerminal chan struct{}

func (s stoppedTerminal) Write(p []byte) (int, error) {
	<-s
	return len(p), nil
}

func TestABlockedStateChangeLogDoesNotHoldAFailover(t *testing.T) {
	var terminal stoppedTerminal
	useTerminal := func(o *debugger.Options) {
		terminal = make(stoppedTerminal)
		o.StateChangeLog = terminal
	}
	wantLinesCounted := func(r *rig) {
		defer close(terminal)
		if err := r.session.FlushLog(); err == nil || !strings.Contains(err.Error(), "lines missing") {
			r.t.Errorf("FlushLog: %v", err)
		}
	}
	scripts{"a leader dies": {killLeader, wantLeader(1), wantLinesCounted}}.run(t, model.ControlMode, useTerminal)
}

package debugger_test

import (
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has the actions that scripts share. An action is a func(*rig); see rig_test.go.

var (
	t0Partition    = model.TP("t0", 0)    // exists from the start
	extraPartition = model.TP("extra", 0) // exists after createExtraTopic

	// A deletion marker is the znode under /admin/delete_topics that requests a topic's deletion.
	t0Marker   = model.DeleteTopicPath("t0")
	lateMarker = model.DeleteTopicPath("extra")
)

// t0StateWrite matches the step that writes the leader and ISR of t0-0.
const t0StateWrite model.Pattern = "call set /brokers/topics/t0/partitions/0/state"

// The operator's actions.

var (
	pause           = command(model.Pause{})
	resume          = command(model.Continue{})
	startSlowMotion = command(model.SetPace{Pace: 1})
	pressAnyKey     = command(model.KeepPaused{})

	// dropStep discards the pending step by starting a new controller epoch. abandonRequest also
	// cancels the request that the step belongs to.
	dropStep       = command(model.DropStep{})
	abandonRequest = command(model.DropStep{Abandon: true})
)

// command executes c, and keeps its error for wantError.
func command(c model.Command) action {
	return func(r *rig) { r.lastErr = r.session.tryExecute(c) }
}

func stepBy(grain model.Grain) action {
	return func(r *rig) {
		r.lastErr = r.session.tryExecute(model.StepBy{Grain: grain, Position: r.frame().Position})
	}
}

// stepTo takes single steps until the pending step matches a pattern.
func stepTo(step model.Pattern) action {
	return func(r *rig) {
		for !isAtStep(r.frame(), step) {
			r.do(wantPausedWithPendingStep, stepBy(model.IOGrain))
		}
	}
}

func breakAt(condition string) action {
	return func(r *rig) {
		if err := setBreakpoint(&r.breakpoints, condition); err != nil {
			r.t.Fatalf("setting breakpoint %q: %v", condition, err)
		}
	}
}

// startResigning begins the controller's shutdown, and doesn't wait for it to finish.
func startResigning(r *rig) { go r.session.Resign(r.t.Context()) }

// announceWrite tells the session that the operator is about to create a znode, following a plan that
// was made planAge ago. It keeps the error for wantError.
func announceWrite(path string, planAge time.Duration) action {
	return func(r *rig) {
		r.lastErr = r.session.AnnounceWrite(r.t.Context(), []string{path}, time.Now().Add(-planAge))
	}
}

// A stepped deletion is a topic deletion that the operator requests during a pause. It stops twice: before
// the brokers erase the topic's committed offsets, and before they erase its logs.
var (
	operatorDeletesT0         = inOrder(announceWrite(t0Marker, 0), createT0Marker)
	startSteppedDeletion      = inOrder(pause, operatorDeletesT0)
	operatorStepsIntoDeletion = inOrder(startSteppedDeletion, stepToLogErasure)

	stepToLogErasure = inOrder(
		stepBy(model.EventGrain), wantPausedBeforeOffsetErasure,
		stepBy(model.EventGrain), wantPausedBeforeLogErasure,
	)
)

// The passage of time.

var (
	waitASecond       = sleep(time.Second) // long enough for a paused session to notice a change
	exceedPauseLimit  = sleep(pauseLimit + time.Second)
	exceedReadingTime = sleep(readingTime + time.Second)
)

func sleep(d time.Duration) action {
	return func(*rig) { time.Sleep(d) }
}

// The actions of clients. Unless announceWrite precedes it, a write counts as a client's.

var (
	createT0Marker       = write(server.Create(t0Marker, nil, 0))
	createLateMarker     = write(server.Create(lateMarker, nil, 0))
	clientReassignsExtra = reassign(extraPartition, 1)

	clientRequestsElection        = request(&model.ElectLeaders{Type: model.PreferredElection})
	clientRequestsElectionByZnode = write(server.Create(model.PreferredReplicaElectionPath,
		model.EncodePreferredReplicaElection([]model.TopicPartition{t0Partition}), 0))
)

// createExtraTopic creates the topic "extra", which gives the controller an event to process.
func createExtraTopic(r *rig) { r.createTopics("extra") }

func input(in model.Input) action {
	return func(r *rig) { r.session.Input(in) }
}

func request(req model.Request) action { return input(&model.Asked{ID: 1, Request: req}) }

func reassign(tp model.TopicPartition, replicas ...int32) action {
	return request(reassignmentRequest(model.ReassignmentTarget{TopicPartition: tp, Target: replicas}))
}

func reassignmentRequest(to model.ReassignmentTarget) model.Request {
	return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{to}}
}

// write applies ZooKeeper operations in one transaction.
func write(ops ...server.Op) action {
	return func(r *rig) {
		r.change(func() { r.store.Multi(0, ops) })
	}
}

// Changes to the brokers.

var (
	killLeader     = killBroker(0)
	killAllBrokers = inOrder(killBroker(0), killBroker(1), killBroker(2))

	// makeBrokerSlowToRespond makes broker 1's channel show a request that awaits its response.
	makeBrokerSlowToRespond = setChannels(model.Channel{Broker: 1, Connected: true, Depth: 1})
)

func killBroker(id int32) action {
	return func(r *rig) { r.killBroker(id) }
}

func startBroker(id int32) action {
	return write(server.Create(model.BrokerIDPath(id), brokerRegistration(id), 0))
}

// notifyISRChange creates the znode with which a leader reports that it has changed an ISR.
func notifyISRChange(tp model.TopicPartition) action {
	data := model.EncodeIsrChange([]model.TopicPartition{tp})
	return write(server.Create(model.IsrChangePath(""), data, server.Sequential))
}

// setChannels sets the reported state of the controller's request queues.
func setChannels(channels ...model.Channel) action {
	return func(r *rig) {
		r.change(func() { r.channels = channels })
	}
}

// Changes to ZooKeeper and to the controller role.

var (
	// loseRole makes broker 1 the controller, which puts kstate on standby.
	loseRole = write(
		server.Delete(model.ControllerPath, server.AnyVersion),
		server.Create(model.ControllerPath, rivalRegistration(), 0),
	)
	// regainRole deletes /controller, so that kstate wins the next election.
	regainRole = write(server.Delete(model.ControllerPath, server.AnyVersion))
)

func expireSession(r *rig) { r.change(r.world.Expire) }

// disconnect makes the environment report that ZooKeeper is unreachable. Calls still succeed.
func disconnect(r *rig) {
	r.change(func() { r.disconnected = true })
}

// stallZooKeeper makes ZooKeeper calls and lab commands wait until releaseZooKeeper.
func stallZooKeeper(r *rig) {
	r.change(func() { r.gate = make(chan struct{}) })
}

func releaseZooKeeper(r *rig) {
	r.change(func() {
		if r.gate != nil {
			close(r.gate)
			r.gate = nil
		}
	})
}

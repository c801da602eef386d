package debugger_test

import (
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file has the actions that scripts share. An action is a func(*rig); see rig_test.go.

var (
	t0Partition    = model.TP("t0", 0)    // exists from the start
	extraPartition = model.TP("extra", 0) // exists after createExtraTopic
)

// t0StateWrite matches the step that writes the leader and ISR of t0-0.
const t0StateWrite command.Pattern = "call set /brokers/topics/t0/partitions/0/state"

// A pace limits the controller to that many state transitions per second.
const (
	slowMotionPace command.Pace = 1
	briskPace      command.Pace = 20
	fullSpeedPace  command.Pace = 0 // no limit
)

// The operator's actions.

var (
	pause           = execute(command.Pause{})
	resume          = execute(command.Continue{})
	startSlowMotion = execute(command.SetPace{Pace: slowMotionPace})
	pressAnyKey     = execute(command.KeepPaused{})

	// dropStep drops the pending step. abandonRequest also abandons the request that the step belongs to.
	dropStep       = execute(command.DropStep{})
	abandonRequest = execute(command.DropStep{Abandon: true})
)

// execute executes c, and keeps its error for wantError.
func execute(c command.Command) action {
	return func(r *rig) { r.lastErr = r.session.tryExecute(c) }
}

// A step is a single action of the controller, such as a state transition or a ZooKeeper call.
var (
	takeOneStep = stepBy(model.IOGrain)

	// stepToEventBoundary runs to the next beginning or end of a controller event.
	stepToEventBoundary = stepBy(model.EventGrain)

	// stepToTransition runs to the next group of state transitions.
	stepToTransition = stepBy(model.TransitionRunGrain)

	// stepOverPhase runs until the next phase of the controller's work is about to change something.
	stepOverPhase = stepBy(model.PhaseGrain)
)

// stepBy takes a step, and confirms it if it erases data.
func stepBy(grain model.Grain) action {
	return func(r *rig) { r.lastErr = r.session.tryExecute(confirmedStep(grain, r.frame())) }
}

func confirmedStep(grain model.Grain, screen *frame.Frame) command.StepBy {
	return command.StepBy{Grain: grain, Position: screen.Position, Confirms: screen.Pause.Unconfirmed != nil}
}

// stepTo takes single steps until the pending step matches a pattern.
func stepTo(step command.Pattern) action {
	return func(r *rig) {
		for !isAtStep(r.frame(), step) {
			r.do(wantPausedWithPendingStep, takeOneStep)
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

// announceWrite tells the debugger that a znode's coming creation is the operator's doing, not a client's.
// The operator planned it planAge ago. The error is kept for wantError.
func announceWrite(path string, planAge time.Duration) action {
	return func(r *rig) {
		r.mustStep, r.lastErr = r.session.AnnounceWrite(r.t.Context(), []string{path}, time.Now().Add(-planAge))
	}
}

func announceDeletion(topic string) action { return announceDeletionPlannedAgo(topic, 0) }

func announceDeletionPlannedAgo(topic string, planAge time.Duration) action {
	return announceWrite(znode.DeleteTopicPath(topic), planAge)
}

// operatorDeletes announces a deletion, and then requests it in the way that the debugger asks for.
func operatorDeletes(topic string) action {
	return inOrder(announceDeletion(topic), requestAnnouncedDeletion(topic))
}

func requestAnnouncedDeletion(topic string) action {
	return func(r *rig) {
		if r.mustStep {
			r.lastErr = r.session.RequestStepped(r.t.Context(), topic)
		} else {
			r.do(clientDeletes(topic))
		}
	}
}

// A stepped deletion is a topic deletion that the operator requests during a pause. It stops twice: before
// the brokers erase the topic's committed offsets, and before its first write, which leads to erasing the logs.
var (
	startSteppedDeletion      = inOrder(pause, operatorDeletes("t0"))
	operatorStepsIntoDeletion = inOrder(startSteppedDeletion, stepToLogErasure)

	stepToLogErasure = inOrder(
		stepToEventBoundary, wantPausedBeforeOffsetErasure,
		stepToEventBoundary, wantPausedBeforeLogErasure,
	)

	// operatorConfirmsDeletion also takes that first write, which makes it an ordinary deletion.
	operatorConfirmsDeletion = inOrder(operatorStepsIntoDeletion, stepOverPhase)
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

// The actions of clients.

var (
	clientReassignsExtra = clientReassigns(extraPartition, toBrokers(1))

	// These request a preferred election, through the admin API or through ZooKeeper.
	clientRequestsElection        = request(&model.ElectLeaders{Type: model.PreferredElection})
	clientRequestsElectionByZnode = write(server.Create(znode.PreferredReplicaElectionPath,
		znode.EncodePreferredReplicaElection([]model.TopicPartition{t0Partition}), 0))
)

// clientDeletes creates the topic's znode under /admin/delete_topics.
func clientDeletes(topic string) action {
	return write(server.Create(znode.DeleteTopicPath(topic), nil, 0))
}

// createExtraTopic creates the topic "extra", which gives the controller an event to process.
func createExtraTopic(r *rig) { r.createTopics("extra") }

func input(in model.Input) action {
	return func(r *rig) { r.session.Input(in) }
}

func request(req model.Request) action { return input(&model.Asked{ID: 1, Request: req}) }

func toBrokers(ids ...int32) []int32 { return ids }

func clientReassigns(tp model.TopicPartition, replicas []int32) action {
	return request(reassignmentRequest(model.ReassignmentTarget{TopicPartition: tp, Target: replicas}))
}

func reassignmentRequest(to model.ReassignmentTarget) model.Request {
	return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{to}}
}

// write applies ZooKeeper operations in one transaction.
func write(ops ...server.Op) action {
	return func(r *rig) {
		r.change(func() { r.store.Multi(noZKSession, ops) })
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
	return write(server.Create(znode.BrokerIDPath(id), brokerRegistration(id), 0))
}

// notifyISRChange creates the znode with which a leader reports that it has changed an ISR.
func notifyISRChange(tp model.TopicPartition) action {
	data := znode.EncodeIsrChange([]model.TopicPartition{tp})
	return write(server.Create(znode.IsrChangePath(""), data, server.Sequential))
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
		server.Delete(znode.ControllerPath, server.AnyVersion),
		server.Create(znode.ControllerPath, rivalRegistration(), 0),
	)
	// regainRole deletes /controller, so that kstate wins the next election.
	regainRole = write(server.Delete(znode.ControllerPath, server.AnyVersion))
)

func expireSession(r *rig) { r.change(r.world.Expire) }

// disconnect makes the environment report that ZooKeeper is unreachable. Calls still succeed.
func disconnect(r *rig) {
	r.change(func() { r.disconnected = true })
}

// stallZooKeeper makes ZooKeeper calls, and lab commands, wait until releaseZooKeeper.
func stallZooKeeper(r *rig)   { r.stall() }
func releaseZooKeeper(r *rig) { r.release() }

// admitNewCalls ends the stall for new calls only. Those that are already waiting still need releaseZooKeeper.
func admitNewCalls(r *rig) {
	r.change(func() { r.admitsNewCalls = true })
}

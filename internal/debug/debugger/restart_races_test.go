package debugger_test

import (
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// In the lab, a simulated cluster, the operator can restart the controller or reset the whole cluster. Work
// that the old controller has begun must not affect the new one.
//
// r.do runs actions and checks on a rig, and lets the controller react after each (see rig_test.go). Three actions
// let a restart overtake the old controller's work:
//
//	stallZooKeeper     ZooKeeper calls and lab commands get stuck from now on
//	admitNewCalls      new ones, such as the restart, go through again
//	releaseZooKeeper   the stuck ones return at last

var (
	restartController = execute(command.RestartController{})
	resetLab          = execute(command.ResetLab{})

	// The controller handles CreateTopics outside its event queue, with ZooKeeper calls of its own.
	sendCreateTopics = request(&model.CreateTopics{
		Topics: []model.NewTopic{{Topic: "new", Partitions: 1, ReplicationFactor: 1}},
	})

	wantNewControllerAtFirstStep = wantNextStep("begin Startup")
)

// A step command on an idle controller stays in effect until there is a step to take. If it outlived the
// restart, the new controller would run past its first step.
func TestRestartDuringUnfinishedWork(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(pause, stepToTransition)

		r.do(restartController)

		r.do(wantNewControllerAtFirstStep)
	})
}

// If the paused new controller got the result of the old one's ZooKeeper call, it would move on a step.
func TestRestartDiscardsLateResultOfEvent(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(stallZooKeeper, createExtraTopic, pause) // the controller is stuck reading the topics

		r.do(admitNewCalls, restartController)
		r.do(releaseZooKeeper)

		r.do(wantNewControllerAtFirstStep)
	})
}

// Both controllers are stuck in a ZooKeeper call for the same request. If the new one got the old one's
// result, it would go on, and add steps to its history.
func TestResetDiscardsLateResultOfAdminRequest(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(stallZooKeeper, sendCreateTopics)
		r.do(admitNewCalls, resetLab)
		r.do(stallZooKeeperOfNewCluster, sendCreateTopics)
		recordsBefore := r.frame().History.N

		r.do(releaseZooKeeper) // of the old cluster only

		checkEqual(r.t, "records after the old call has returned", r.frame().History.N, recordsBefore)
	})
}

func stallZooKeeperOfNewCluster(r *rig) {
	r.clusterAfterReset.stall()
	r.t.Cleanup(r.clusterAfterReset.release)
}

func TestSlowCallOfAdminRequestIsNotRepeated(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(stallZooKeeper, sendCreateTopics)
		recordsBefore := r.frame().History.N

		r.do(waitASecond)

		checkEqual(r.t, "records after a second", r.frame().History.N, recordsBefore)
	})
}

// A fault can make a step wait for a lab command. After a reset, that step must not be taken any more.
func TestResetDiscardsStepDelayedByFault(t *testing.T) {
	killBrokerBeforeTopicChange := execute(command.InjectFault{Fault: command.Fault{
		Match:  command.FaultMatch{At: command.AtStep, Text: "begin TopicChange", Nth: 1},
		Effect: command.FaultEffect{Kind: command.DoFirst, Do: command.KillBroker{Broker: 0}},
	}})
	runScript(t, labMode(), func(r *rig) {
		r.do(killBrokerBeforeTopicChange)
		r.do(stallZooKeeper, createExtraTopic) // the fault's KillBroker, a lab command, is stuck

		r.do(admitNewCalls, resetLab)
		r.do(releaseZooKeeper)

		r.do(wantFrame("a controller of the new cluster", controlsNewCluster))
	})
}

func TestCommandQueuedBehindResetReachesNewController(t *testing.T) {
	var batcher commandBatcher
	runScript(t, labMode(batcher.attach), func(r *rig) {
		r.do(batcher.queueTogether(command.ResetLab{}, command.Pause{}))

		r.do(wantPauseReason("paused on request"))
	})
}

// A commandBatcher makes the debugger find several commands in its queue at once. The debugger can't look at
// that queue while it is adding a remark to its history, so the batcher sends them from the callback for that.
type commandBatcher struct {
	session  *testSession
	commands []command.Command
}

const batcherRemark = "send the commands now"

func (b *commandBatcher) attach(options *debugger.Options) {
	options.Recorded = append(options.Recorded, b.onRecord)
}

func (b *commandBatcher) queueTogether(commands ...command.Command) action {
	return func(r *rig) {
		b.session = r.session
		b.commands = commands
		r.session.Remark(batcherRemark) // leads to onRecord
	}
}

func (b *commandBatcher) onRecord(record history.Record) {
	if remark, ok := record.Input.(*model.Remarked); ok && remark.Text == batcherRemark {
		for _, c := range b.commands {
			b.session.Submit(command.WithoutReply(c))
		}
	}
}

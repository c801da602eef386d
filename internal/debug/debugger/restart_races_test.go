package debugger_test

import (
	"testing"

	"kstate/model"
)

// Work that an old controller has begun must not affect the one that a restart or a reset puts in its
// place. The cases are scripts: lists of actions and checks, as explained in rig_test.go.

func TestRestartDuringUnfinishedWork(t *testing.T) {
	restart := command(model.RestartController{})
	reset := command(model.ResetLab{})
	requestTopic := request(&model.CreateTopics{
		Topics: []model.NewTopic{{Topic: "new", Partitions: 1, ReplicationFactor: 1}},
	})
	killBrokerBeforeEvent := command(model.InjectFault{Fault: model.Fault{
		Match:  model.FaultMatch{At: model.AtStep, Text: "begin TopicChange", Nth: 1},
		Effect: model.FaultEffect{Kind: model.DoFirst, Do: model.KillBroker{}},
	}})

	var historyLength int
	saveHistoryLength := func(r *rig) { historyLength = r.frame().History.N }
	wantSameHistoryLength := wantFrame("no new record", func(f *model.Frame) bool {
		return f.History.N == historyLength
	})

	scripts{
		"restart turns an unfinished step into a pause": {
			pause, stepBy(model.PhaseGrain), restart,
			wantNextStep("begin Startup"),
		},
		"late result of an event's call is discarded": {
			stallZooKeeper, createExtraTopic, pause,
			beforeBlockedWorkFinishes(restart),
			wantNextStep("begin Startup"),
		},
		"late result of an admin request's call is discarded": {
			stallZooKeeper, requestTopic,
			beforeBlockedWorkFinishes(reset, blockCallsOfNewCluster, requestTopic, saveHistoryLength),
			wantSameHistoryLength,
		},
		"slow call of an admin request is not repeated": {
			stallZooKeeper, requestTopic, saveHistoryLength, waitASecond,
			wantSameHistoryLength,
		},
		"step that a fault has delayed is discarded": {
			killBrokerBeforeEvent, stallZooKeeper, createExtraTopic,
			beforeBlockedWorkFinishes(reset),
			wantFrame("a controller of the new cluster", controlsNewCluster),
		},
		"command queued behind a reset reaches the new controller": {
			queueTogether(model.ResetLab{}, model.Pause{}),
			wantPauseReason("paused on request"),
		},
	}.run(t, model.LabMode)
}

// beforeBlockedWorkFinishes runs actions, which stallZooKeeper doesn't affect, and only then releases the work
// that was already blocked.
func beforeBlockedWorkFinishes(actions ...action) action {
	return func(r *rig) {
		r.mu.Lock()
		gate := r.gate
		r.gate = nil
		r.mu.Unlock()

		defer close(gate)
		r.do(actions...)
	}
}

func blockCallsOfNewCluster(r *rig) {
	stallZooKeeper(r.successor)
	r.t.Cleanup(func() { releaseZooKeeper(r.successor) })
}

// queueTogether makes the session's loop find several commands in its queue at once. To that end, it has
// the loop queue them itself.
func queueTogether(commands ...model.Command) action {
	return func(r *rig) {
		r.onRemark <- func() {
			for _, c := range commands {
				r.session.Do(c)
			}
		}
		r.session.Remark("the loop queues the commands itself")
	}
}

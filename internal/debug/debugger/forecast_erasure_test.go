package debugger_test

import (
	"slices"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
	"kstate/model/znode"
)

// A forecast lists what the operator's next step will do. On a real cluster, stepping through a topic
// deletion stops before each transition that erases data, so the forecast must stop there too.
// The cases are scripts: lists of actions and checks, as explained in rig_test.go.

// The stages of a deletion, each identified by one of its transitions.
const (
	takeOffline  command.Pattern = "OnlinePartition -> OfflinePartition"
	eraseOffsets command.Pattern = "OfflinePartition -> NonExistentPartition"
	eraseLogs    command.Pattern = "OfflineReplica -> ReplicaDeletionStarted"
)

func TestForecastStopsBeforeErasureInControlMode(t *testing.T) {
	withHistory := func(options *debugger.Options) { options.HistoryBytes = 1 << 24 }

	runScripts(t, controlMode(withHistory), scripts{
		"real cluster has one stage per step": {
			startSteppedDeletion, wantForecast(takeOffline),
			stepBy(model.EventGrain), wantPausedBeforeOffsetErasure, wantForecast(eraseOffsets),
			stepBy(model.EventGrain), wantPausedBeforeLogErasure, wantForecast(t0StateWrite, eraseLogs),
		},
	})

	runScripts(t, labMode(withHistory), scripts{
		"lab has all stages in one step": {
			pause, clientDeletes("t0"),
			wantForecast(takeOffline, eraseOffsets, t0StateWrite, eraseLogs),
		},
	})
}

// wantForecast checks which stages of a deletion are in the forecast for a step by event.
func wantForecast(want ...command.Pattern) action {
	return func(r *rig) {
		frame := r.frame()
		tree := frame.Znodes.(*znodes.Tree).Fork()
		for _, topic := range frame.SteppedTopics() {
			tree.Apply(new(znode.UnwrittenMarker(topic, frame.Now)))
		}
		forecast := debugger.Forecast(frame, model.EventGrain, &tree)

		var got []command.Pattern
		for _, stage := range []command.Pattern{takeOffline, eraseOffsets, t0StateWrite, eraseLogs} {
			isOfStage := func(record history.Record) bool { return stage.In(record.Step.String()) }
			if slices.ContainsFunc(forecast.Records, isOfStage) {
				got = append(got, stage)
			}
		}
		if !slices.Equal(got, want) {
			r.t.Errorf("forecast at %v: got %q, want %q", frame.PendingStep, got, want)
		}
	}
}

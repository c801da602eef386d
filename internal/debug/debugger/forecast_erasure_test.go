package debugger_test

import (
	"slices"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

func TestForecastStopsBeforeAnErasureInControlMode(t *testing.T) {
	const (
		offline = model.Pattern("OnlinePartition -> OfflinePartition")
		offsets = model.Pattern("OfflinePartition -> NonExistentPartition")
		logs    = model.Pattern("OfflineReplica -> ReplicaDeletionStarted")
	)
	forecasts := func(wanted ...model.Pattern) action {
		return func(r *rig) {
			f := look(r.t, r.session)
			forecast := debugger.Forecast(&f, model.EventGrain, f.Znodes.(*znodes.Tree))
			for _, step := range []model.Pattern{offline, offsets, logs} {
				found := slices.ContainsFunc(forecast.Records, func(x model.Record) bool { return step.In(x.Step.String()) })
				if found != slices.Contains(wanted, step) {
					r.t.Errorf("at %v, the forecast has %s: %t", f.At, step, found)
				}
			}
		}
	}
	withHistory := func(o *debugger.Options) { o.HistoryBytes = 1 << 24 }
	next := stepBy(model.EventGrain)
	scripts{
		"control": {startSteppedDeletion, forecasts(offline), next, wantPausedBeforeOffsetErasure, forecasts(offsets), next, wantPausedBeforeLogErasure, forecasts(logs)},
	}.run(t, model.ControlMode, withHistory)
	scripts{"lab": {pause, createT0Marker, forecasts(offline, offsets, logs)}}.run(t, model.LabMode, withHistory)
}

package debugger

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestForecastRecorderKeepsTheCountsAndLossesOfALongStep(t *testing.T) {
	const partitions = 5 * detailedForecastRecords
	kept := forecastRecorder{Forecast: &model.Forecast{Repeats: map[int]int{}}}
	for n := range int32(partitions) {
		for _, topic := range []string{"clicks", "orders"} {
			kept.add(&model.Record{Step: &model.MovePartition{TopicPartition: model.TP(topic, n), To: model.OfflinePartition}})
			kept.add(&model.Record{Step: &model.Elect{}})
		}
	}
	for _, step := range []model.Step{&model.Elect{Verdict: model.Verdict{Unclean: true}}, &model.Mark{Topic: "orders"}} {
		kept.add(&model.Record{Step: step})
		if !slices.ContainsFunc(kept.Records, func(r model.Record) bool { return r.Step == step }) {
			t.Errorf("a late %T is left out", step)
		}
	}
	counts := map[string]int{}
	for i, r := range kept.Records {
		if move, ok := r.Step.(*model.MovePartition); ok {
			counts[move.Topic] += 1 + kept.Repeats[i]
		}
	}
	if counts["clicks"] != partitions || counts["orders"] != partitions || len(kept.Records) > detailedForecastRecords+4 {
		t.Errorf("%d records count %v", len(kept.Records), counts)
	}
}

package debugger

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A long forecast leaves out most steps to save memory. It must still count every transition, and keep
// the steps that warn of data loss.
func TestForecastRecorderKeepsCountsAndRiskySteps(t *testing.T) {
	const partitions = 5 * detailedForecastRecords
	topics := []string{"clicks", "orders"}
	riskySteps := []model.Step{
		&model.Elect{Verdict: model.Verdict{Unclean: true}},
		&model.Mark{Topic: "orders"},
	}

	recorder := forecastRecorder{Forecast: &frame.Forecast{Repeats: map[int]int{}}}
	for n := range int32(partitions) {
		for _, topic := range topics {
			move := &model.MovePartition{TopicPartition: model.TP(topic, n), To: model.OfflinePartition}
			recorder.add(&history.Record{Step: move})
			recorder.add(&history.Record{Step: &model.Elect{}})
		}
	}
	for _, step := range riskySteps {
		recorder.add(&history.Record{Step: step})
		if !slices.ContainsFunc(recorder.Records, func(r history.Record) bool { return r.Step == step }) {
			t.Errorf("a %T at the end of a long forecast was left out, want it kept", step)
		}
	}

	transitions := map[string]int{}
	for i, record := range recorder.Records {
		if move, ok := record.Step.(*model.MovePartition); ok {
			transitions[move.Topic] += 1 + recorder.Repeats[i]
		}
	}
	for _, topic := range topics {
		if got := transitions[topic]; got != partitions {
			t.Errorf("got %d transitions for %s, want %d", got, topic, partitions)
		}
	}

	// Beyond the limit, there is room for one transition per topic and for the risky steps.
	maxRecords := detailedForecastRecords + len(topics) + len(riskySteps)
	if got := len(recorder.Records); got > maxRecords {
		t.Errorf("got %d records, want at most %d", got, maxRecords)
	}
}

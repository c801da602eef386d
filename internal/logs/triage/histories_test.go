package triage_test

import (
	"math/rand/v2"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/texttest"
)

// Incidents that are over must not change what a summary says about the present. This test joins real
// logs into a random past for one broker, in which a healthy run follows each incident (see
// histories_generator_test.go). It then adds one of three endings, and checks the summary.
func TestPastIncidentsDoNotChangePresent(t *testing.T) {
	samples := loadSampleLogs()
	endings := []historyEnding{endsHealthy, endsWithDataLoss, endsWithIncident, endsWithIncident}

	for seed := range rounds.Of(40, 1000) {
		random := rand.New(rand.NewPCG(79, uint64(seed)))
		past := newRandomHistory(random, samples)
		incident := pickIncident(random)

		switch endings[random.IntN(len(endings))] {
		case endsHealthy:
			texttest.CheckInOrder(t, past.summary(), "nothing to act on")
		case endsWithDataLoss:
			testDataLossOutlastsRestart(t, past)
		case endsWithIncident:
			testIncidentIsDescribedAsWithoutPast(t, past, incident)
		}
		if t.Failed() {
			t.Fatalf("failed with seed %d, after the incidents %q", seed, past.pastIncidents)
		}
	}
}

type historyEnding int

const (
	endsHealthy historyEnding = iota
	endsWithDataLoss
	endsWithIncident
)

// Lost records stay lost, so a healthy run after the loss must not hide it.
func testDataLossOutlastsRestart(t *testing.T, log *history) {
	t.Helper()
	const truncation = "WARN " + fetcherPrefix + "Truncating a-1 to offset 5 below high watermark 9"
	firstRun := log.samples.healthy[0]
	secondRun := log.samples.healthy[1]

	log.add(firstRun)
	log.addLines(truncation, brokerStopping, brokerStopped)
	log.add(secondRun)
	log.addLines(idleLine)

	texttest.CheckInOrder(t, log.summary(), "1 problem to act on", "DATA LOSS")
}

func testIncidentIsDescribedAsWithoutPast(t *testing.T, log *history, incident string) {
	t.Helper()
	incidentRecords := log.add(log.samples.incidents[incident])

	withoutPast := nowSection(summaryOfRolledFiles(log.random, incidentRecords, 1))
	withPast := nowSection(log.summary())

	texttest.CheckInOrder(t, withoutPast, "To act on:", incidentHeadlines[incident])
	if withPast != withoutPast {
		t.Errorf("%s: got this present:\n%s\nwant the same as without a past:\n%s", incident, withPast, withoutPast)
	}
}

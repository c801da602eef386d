package ui

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// The oracles of TestStepDoesOnlyWhatWasAnnounced match the screen's wording, so a reworded sentence could
// switch one off unnoticed. This test gives them real steps with one detail falsified. Each falsification
// must cause its violation at some step.
func TestEachOracleOfAnnouncementsCanFail(t *testing.T) {
	t.Parallel()
	s := startStepper(t, "planted", plantedScenario, stepperRandom(1))
	s.pauseInStepView()

	// The oracles forbid these phrases at some steps, so they must appear at others.
	unseenPhrases := []*regexp.Regexp{announcesISRChange, claimsNoEffect, announcesBareZnode}
	markSeen := func(text string) {
		unseenPhrases = slices.DeleteFunc(unseenPhrases, func(phrase *regexp.Regexp) bool {
			return phrase.MatchString(text)
		})
	}
	undetected := s.falsifiedChecks()
	s.onStep = func(step takenStep) {
		markSeen(step.announcement)
		for wantViolation, check := range undetected {
			if s.reportsViolation(wantViolation, check, step) {
				delete(undetected, wantViolation)
			}
		}
	}

	operations := []model.Command{
		model.DeleteTopic{Topic: "orders"},
		model.KillBroker{Broker: 4}, // a follower
		model.KillBroker{Broker: 3}, // the leader of two partitions
		model.KillBroker{Broker: 1}, // the leader of one partition
		model.KillBroker{Broker: 2},
		model.StartBroker{Broker: 1}, // it is elected uncleanly for visits-0
	}
	for _, command := range operations {
		s.resetBoxPositions()
		s.startOperation(command)
		for s.waitForNextStep() {
			s.setStepSize(model.IOGrain) // only at this size does Next name a znode
			next, _ := s.nextAndEffectRows(s.text())
			markSeen(next)
			s.stepAndCheck()
		}
	}

	if len(undetected) > 0 {
		t.Errorf("no oracle reported these violations: %q", slices.Sorted(maps.Keys(undetected)))
	}
	if len(unseenPhrases) > 0 {
		t.Errorf("these phrases never appeared: %q", unseenPhrases)
	}
}

const plantedScenario = `brokers 4
topic orders assignment 1,2,3;2,3,4
topic clicks assignment 3,2,4;3,2,4
topic visits assignment 1,2 config unclean.leader.election.enable=true
start:
 wait idle
`

// stepFalsifications maps a pattern for a violation's message to a change that must cause it.
var stepFalsifications = map[string]func(step *takenStep){
	// The sentences. A new first word hides the verb with which an announcement starts.
	`no write was announced`:           func(step *takenStep) { step.announcement = "" },
	`its removal was not announced`:    func(step *takenStep) { step.announcement = "Deletes 1 znode" },
	`no election was announced`:        func(step *takenStep) { step.announcement = "Then " + step.announcement },
	`not announced: .*StopReplica`:     func(step *takenStep) { step.announcement = "Then " + step.announcement },
	`only an ISR change was announced`: func(step *takenStep) { step.announcement += " Updates the ISR" },
	`but no election was unclean`:      func(step *takenStep) { step.announcement += " NO WAY BACK" },
	`the election changed the states`:  func(step *takenStep) { step.after = step.before },
	`the election wrote`:               func(step *takenStep) { step.after = step.before },
	`requests went to`:                 func(step *takenStep) { step.sent = nil },
	`but there was no warning`: func(step *takenStep) {
		step.announcement = strings.Replace(step.announcement, "NO WAY BACK", "Writes 1 ", 1)
	},

	// The warnings.
	`without NO WAY BACK, a log`:  func(step *takenStep) { step.warnings.withForecast = false },
	`without NO WAY BACK, .* ISR`: func(step *takenStep) { step.warnings.withForecast = false },
	`has taken a warning away`:    func(step *takenStep) { step.warnings.withoutForecast = true },
	`only the forecast shows`:     func(step *takenStep) { step.warnings.withoutForecast = false },

	// The panes.
	`Writes does not list it`:   func(step *takenStep) { step.panes.znodes = nil },
	`Writes lists other fields`: func(step *takenStep) { step.before, step.after = step.after, step.before },
	`which did not change`:      func(step *takenStep) { step.after = step.before },
	`Sends does not list it`:    func(step *takenStep) { step.panes.requests = nil },
	`which were not sent`:       func(step *takenStep) { step.sent = nil },

	// The graphs.
	`lit as next: false`: func(step *takenStep) { step.graphsBefore = step.graphsAfter },
	`lit as last: true`:  func(step *takenStep) { step.graphsAfter = step.graphsBefore },
}

// falsifiedChecks returns functions that run oracles on a falsified copy of a step, keyed like stepFalsifications.
func (s *randomStepper) falsifiedChecks() map[string]func(takenStep) {
	// checkStep does not run these two oracles. The first gets empty panes, and the second a screen that
	// does have a forecast.
	checks := map[string]func(takenStep){
		`Effect and the panes differ`: func(step takenStep) { s.checkEffectRow(step.warnings.screen, announcedPanes{}) },
		`claim to know the whole`:     func(step takenStep) { s.checkAdmitsMissingForecast(step.warnings.screen) },
	}
	for wantViolation, falsify := range stepFalsifications {
		checks[wantViolation] = func(step takenStep) {
			falsify(&step)
			s.checkStep(step)
		}
	}
	return checks
}

// reportsViolation runs check on step, and reports whether the first line of any violation matches pattern.
func (s *randomStepper) reportsViolation(pattern string, check func(takenStep), step takenStep) bool {
	found := false
	s.onViolation = func(message string) {
		firstLine, _, _ := strings.Cut(message, "\n")
		if regexp.MustCompile(pattern).MatchString(firstLine) {
			found = true
		}
	}
	check(step)
	s.onViolation = nil
	return found
}

package ui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// TestStepDoesOnlyWhatWasAnnounced compares what the Step view says about each step with what the step
// does. Its oracles match the screen's wording, so a reworded sentence could switch one off unnoticed.
// This test records real steps, and gives the oracles copies of them in which one detail is a lie.
func TestEachOracleOfAnnouncementsCanFail(t *testing.T) {
	t.Parallel()
	s := startStepper(t, "planted", plantedScenario, stepperRandom(1))
	s.pauseInStepView()
	steps, sentences := s.recordVariedSteps()

	s.checkEachLieIsExposed(steps)
	s.checkEffectRowOracleCanFail(steps)
	s.checkMissingForecastOracleCanFail(steps)
	checkForbiddenPhrasesOccur(t, sentences)
}

// checkEachLieIsExposed plants each lie in each step. A lie applies only to some steps, such as elections,
// so one step that exposes it is enough.
func (s *randomStepper) checkEachLieIsExposed(steps []takenStep) {
	for _, lie := range slices.Concat(liesInSentences, liesInWarnings, liesInPanes, liesInGraphs) {
		isExposed := slices.ContainsFunc(steps, func(trueStep takenStep) bool {
			falseStep := trueStep // a shallow copy is enough, because lies only replace its fields
			lie.plant(&falseStep)
			return strings.Contains(s.violationsOf(func() { s.checkPhaseStep(falseStep) }), lie.wantViolation)
		})
		if !isExposed {
			s.t.Errorf("%s: no oracle reported %q", lie.name, lie.wantViolation)
		}
	}
}

// checkEffectRowOracleCanFail pairs the true row Effect with panes that list no writes or requests.
func (s *randomStepper) checkEffectRowOracleCanFail(steps []takenStep) {
	violations := s.violationsOf(func() {
		for _, step := range steps {
			s.checkEffectRow(step.announced.screen, announcedPanes{})
		}
	})
	checkContains(s.t, "with empty panes", violations, "Effect and the panes differ")
}

// A screen that has no forecast (a simulation of the step) must say that the rest of the step is unknown.
// The usual screens describe the whole step, so the oracle for that rule must reject them.
func (s *randomStepper) checkMissingForecastOracleCanFail(steps []takenStep) {
	violations := s.violationsOf(func() {
		for _, step := range steps {
			s.checkAdmitsMissingForecast(step.announced.screen)
		}
	})
	checkContains(s.t, "with the whole step described", violations, "claim to know the whole step")
}

// The oracles forbid these phrases at some steps. That means nothing unless they appear at others.
func checkForbiddenPhrasesOccur(t *testing.T, sentences []string) {
	for _, phrase := range []*regexp.Regexp{isrChangePhrases, noEffectPhrase, bareZnodePhrases} {
		if !slices.ContainsFunc(sentences, phrase.MatchString) {
			t.Errorf("no sentence matches %q", phrase)
		}
	}
}

// plantedScenario has a topic to delete (orders), one whose two partitions change leaders together
// (clicks), and one that allows unclean elections (visits).
const plantedScenario = `brokers 4
topic orders assignment 1,2,3;2,3,4
topic clicks assignment 3,2,4;3,2,4
topic visits assignment 1,2 config unclean.leader.election.enable=true
start:
 wait idle
`

// recordVariedSteps steps through a deletion and several kinds of election, and checks that the oracles
// accept the true steps. It returns those, and the sentences that announced them.
func (s *randomStepper) recordVariedSteps() (steps []takenStep, sentences []string) {
	operations := []command.Command{
		command.DeleteTopic{Topic: "orders"},
		command.KillBroker{Broker: 4}, // a follower
		command.KillBroker{Broker: 3}, // the leader of two partitions
		command.KillBroker{Broker: 1}, // the leader of one partition
		command.KillBroker{Broker: 2},
		command.StartBroker{Broker: 1}, // it is elected uncleanly for visits-0
	}
	for _, cmd := range operations {
		s.resetBoxPositions() // each operation may lay out the graphs differently
		s.startOperation(cmd)
		for s.waitForNextStep() {
			s.setStepSize(model.IOGrain) // a single call, which is the only size at which Next names a znode
			nextCall, _ := s.nextAndEffectRows(s.text())

			announced := s.readAnnouncement(phaseStepSize)
			s.checkAnnouncement(announced)
			s.checkBoxPositions(announced.graphs)
			step := s.takePhaseStep(announced, writeSabotage{})
			s.checkPhaseStep(step)

			steps = append(steps, step)
			sentences = append(sentences, nextCall, announced.sentences)
		}
	}
	return steps, sentences
}

// violationsOf runs oracles without failing the test. It returns the first line of each violation.
func (s *randomStepper) violationsOf(runOracles func()) string {
	var firstLines []string
	s.onViolation = func(message string) {
		firstLine, _, _ := strings.Cut(message, "\n")
		firstLines = append(firstLines, firstLine)
	}
	runOracles()
	s.onViolation = nil
	return strings.Join(firstLines, "\n")
}

// A plantedLie makes the announcement of a step differ from its effects, by changing either of them.
type plantedLie struct {
	name          string
	plant         func(*takenStep)
	wantViolation string
}

// Each of these changes is a different lie in different steps, and a different oracle must notice. For
// example, hideLossWarning hides a deletion in one step, and an unclean election in another.

func undoStepWrites(step *takenStep)   { step.after = step.before }
func undoStepRequests(step *takenStep) { step.sent = nil }
func hideLossWarning(step *takenStep)  { step.announced.warnings.shownWithForecast = false }

// buryHeadline keeps the sentences from starting with their verb, such as Elect or Ask.
func buryHeadline(step *takenStep) { step.announced.sentences = "Then " + step.announced.sentences }

var liesInSentences = []plantedLie{
	{
		name:          "the sentences are empty",
		plant:         func(step *takenStep) { step.announced.sentences = "" },
		wantViolation: "no write was announced",
	},
	{
		name:          "a topic's removal is called a mere write",
		plant:         func(step *takenStep) { step.announced.sentences = "Deletes 1 znode" },
		wantViolation: "its removal was not announced",
	},
	{
		name:          "an election is not the headline",
		plant:         buryHeadline,
		wantViolation: "no election was announced",
	},
	{
		name:          "the deletion of replicas is not the headline",
		plant:         buryHeadline,
		wantViolation: "a StopReplica request that deletes was not the headline",
	},
	{
		name:          "a change of leader is called an ISR change",
		plant:         func(step *takenStep) { step.announced.sentences += " Updates the ISR" },
		wantViolation: "only an ISR change was announced",
	},
	{
		name:          "a clean election has a warning",
		plant:         func(step *takenStep) { step.announced.sentences += " NO WAY BACK" },
		wantViolation: "but no election was unclean",
	},
	{
		name: "an unclean election is called a mere write",
		plant: func(step *takenStep) {
			step.announced.sentences = strings.Replace(step.announced.sentences, "NO WAY BACK", "Writes 1 znode.", 1)
		},
		wantViolation: "but there was no warning",
	},
	{
		name:          "the election of several partitions writes nothing",
		plant:         undoStepWrites,
		wantViolation: "the election changed the states",
	},
	{
		name:          "the election of one partition writes nothing",
		plant:         undoStepWrites,
		wantViolation: "the election wrote",
	},
	{
		name:          "the named brokers are not notified",
		plant:         undoStepRequests,
		wantViolation: "requests went to",
	},
}

// The view is drawn both with and without its forecast of the step. Each screen may warn of lost records.
var liesInWarnings = []plantedLie{
	{
		name:          "a deletion has no warning",
		plant:         hideLossWarning,
		wantViolation: "a log of orders is deleted without NO WAY BACK",
	},
	{
		name:          "an unclean election has no warning",
		plant:         hideLossWarning,
		wantViolation: "a leader from outside its ISR without NO WAY BACK",
	},
	{
		name:          "there is a warning only until the forecast arrives",
		plant:         func(step *takenStep) { step.announced.warnings.shownWithoutForecast = true },
		wantViolation: "has taken a warning away",
	},
	{
		name:          "there is no warning until the forecast arrives",
		plant:         func(step *takenStep) { step.announced.warnings.shownWithoutForecast = false },
		wantViolation: "only the forecast shows",
	},
}

// The pane Writes lists a step's changes in ZooKeeper, and Sends lists its requests.
var liesInPanes = []plantedLie{
	{
		name:          "Writes is empty",
		plant:         func(step *takenStep) { step.announced.panes.znodes = nil },
		wantViolation: "Writes does not list it",
	},
	{
		name:          "the znodes change in the opposite direction",
		plant:         func(step *takenStep) { step.before, step.after = step.after, step.before },
		wantViolation: "Writes lists other fields",
	},
	{
		name:          "the listed znodes don't change",
		plant:         undoStepWrites,
		wantViolation: "which did not change",
	},
	{
		name:          "Sends is empty",
		plant:         func(step *takenStep) { step.announced.panes.requests = nil },
		wantViolation: "Sends does not list it",
	},
	{
		name:          "the listed requests are not sent",
		plant:         undoStepRequests,
		wantViolation: "which were not sent",
	},
}

// The state graphs light the transitions of the next step and of the last one.
var liesInGraphs = []plantedLie{
	{
		name:          "the graphs are a step ahead",
		plant:         func(step *takenStep) { step.announced.graphs = step.graphsAfter },
		wantViolation: "was taken, but was not lit as next",
	},
	{
		name:          "the graphs are a step behind",
		plant:         func(step *takenStep) { step.graphsAfter = step.announced.graphs },
		wantViolation: "was lit as last, but was not taken",
	},
}

package ui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check the warning NO WAY BACK, which must precede
// each step that loses records, by deleting a log or by an unclean election.
//
// The screen describes a step from a forecast, which is a simulation of it. A forecast may be late or
// fail, and then only the controller's very next action is known. So each step is also drawn that way.

// A replica that joins the ISR and is elected in the same event loses nothing, so it needs no warning.
// Random operations reach this case only with some timings.
func TestReassignmentInOneEventIsNotLoss(t *testing.T) {
	t.Parallel()
	s := startStepper(t, "moved", "brokers 3\ntopic orders assignment 1,2\nstart:\n wait idle\n", stepperRandom(1))
	s.pauseInStepView()
	tp := model.TP("orders", 0)
	target := []int32{3, 2}

	s.startOperation(model.Reassign{TopicPartition: tp, Target: target})
	for !slices.Equal(s.frame.Cluster().Assignment(tp).Replicas, target) {
		s.waitFor("the next event", func() bool { return s.frame.At != nil })
		s.finishWithSizes(model.EventGrain) // takes a whole event at a time, and calls checkWarnings
	}

	if got, _ := partitionStateIn(new(s.store().Znodes()), tp); got.Leader != 3 {
		t.Errorf("broker %d leads, want the new replica on broker 3", got.Leader)
	}
}

// drawWithoutForecast returns the screen as it would be if the forecast were late or, half of the time, had failed.
func (s *randomStepper) drawWithoutForecast() string {
	original := s.frame
	altered := *original
	if onceIn(s.random, 2) {
		onlyNextAction := original.Forecast.Records[:1]
		altered.Forecast = &model.Forecast{
			Step:    original.Forecast.Step,
			Records: onlyNextAction,
			Unknown: "the znodes are out of date",
		}
	} else {
		altered.Forecast = nil
	}

	s.setFrame(&altered)
	screen := s.text()
	s.setFrame(original)
	return screen
}

// lossWarnings records on which screens NO WAY BACK appeared before a step.
type lossWarnings struct {
	shownWithForecast    bool
	shownWithoutForecast bool
	lossWouldBeEvident   bool // if the step loses records, that can be told without a forecast
}

func (s *randomStepper) readWarnings(withForecast, withoutForecast string) lossWarnings {
	return lossWarnings{
		shownWithForecast:    strings.Contains(withForecast, "NO WAY BACK"),
		shownWithoutForecast: strings.Contains(withoutForecast, "NO WAY BACK"),
		lossWouldBeEvident:   revealsAnyLoss(s.frame.At, s.stepSize),
	}
}

// revealsAnyLoss reports whether the controller's next action is enough to tell if a step of the given
// size loses records.
func revealsAnyLoss(next model.Step, size model.Grain) bool {
	if startsReplicaDeletion(next) {
		return true
	}

	// The purpose of these events is known at their start, but only a step through the whole event is
	// sure to get that far.
	if begin, ok := next.(*model.Begin); ok {
		switch begin.Event.Event.(type) {
		case *model.TopicDeletion, *model.OperatorElection:
			return size == model.EventGrain
		}
	}

	// A phase or a single call only completes what the next action starts. A step to the next transition
	// or to the end of the event may run on into other work.
	return size == phaseStepSize || size == model.IOGrain
}

// checkWarnings checks that each loss was announced, and that a forecast only ever adds a warning.
func (s *randomStepper) checkWarnings(announced stepAnnouncement, effects *stepEffects) {
	warnings := announced.warnings
	for _, loss := range slices.Concat(effects.deletedLogs(), effects.uncleanElections()) {
		if !warnings.shownWithForecast {
			s.violationf("%s without NO WAY BACK:\n%s", loss, announced.screen)
		}
		if warnings.lossWouldBeEvident && !warnings.shownWithoutForecast {
			s.violationf("only the forecast shows that %s:\n%s", loss, announced.screen)
		}
	}
	if warnings.shownWithoutForecast && !warnings.shownWithForecast {
		s.violationf("the forecast has taken a warning away:\n%s", announced.screen)
	}
}

var (
	// The row Next ends in "; the rest of the step is unknown" or, if that doesn't fit, in "; rest unknown".
	restUnknownPhrases = anyPhrase(`step is unknown`, `; rest unknown`)
	// The row Effect can say "nothing is written or sent".
	noEffectPhrase = regexp.MustCompile(`nothing is`)
)

// checkAdmitsMissingForecast checks that a screen without a forecast doesn't claim to describe the whole step.
func (s *randomStepper) checkAdmitsMissingForecast(screen string) {
	next, effect := s.nextAndEffectRows(screen)
	if !restUnknownPhrases.MatchString(next) || noEffectPhrase.MatchString(effect) {
		s.violationf("the sentences claim to know the whole step without a forecast:\n%s", screen)
	}
}

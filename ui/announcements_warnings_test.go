package ui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check the warning NO WAY BACK, which must precede
// each step that loses records, by deleting a log or by an unclean election. The screen describes a step
// from a forecast, which may be late or fail. So each step is also shown without its forecast.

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
		s.finishWithSizes(model.EventGrain) // runs the oracles
	}

	if got, _ := partitionStateIn(new(s.store().Znodes()), tp); got.Leader != 3 {
		t.Errorf("broker %d leads, want the new replica on broker 3", got.Leader)
	}
}

// lossWarnings records whether the screen showed NO WAY BACK before a step.
type lossWarnings struct {
	screen          string // with the forecast
	withForecast    bool
	withoutForecast bool
	needsNoForecast bool // if the step loses records, the warning must appear even without a forecast
}

// readWarnings draws the current frame without and with its forecast.
func (s *randomStepper) readWarnings() lossWarnings {
	f := s.frame
	noForecast := *f
	noForecast.Forecast = nil // it is late
	if hasFailed := onceIn(s.random, 2); hasFailed {
		noForecast.Forecast = &model.Forecast{
			Step:    f.Forecast.Step,
			Records: f.Forecast.Records[:1],
			Unknown: "the znodes are out of date",
		}
	}
	s.setFrame(&noForecast)
	screenWithout := s.text()
	s.setFrame(f)
	s.checkAdmitsMissingForecast(screenWithout)

	screen := s.text()
	return lossWarnings{
		screen:          screen,
		withForecast:    strings.Contains(screen, "NO WAY BACK"),
		withoutForecast: strings.Contains(screenWithout, "NO WAY BACK"),
		needsNoForecast: lossNeedsNoForecast(f.At, s.stepSize),
	}
}

var (
	admitsRestUnknown = regexp.MustCompile(`step is unknown|; rest unknown`) // the short form follows a long sentence
	claimsNoEffect    = regexp.MustCompile(`nothing is`)
)

// checkAdmitsMissingForecast checks that a screen without a forecast doesn't claim to describe the whole step.
func (s *randomStepper) checkAdmitsMissingForecast(screen string) {
	next, effect := s.nextAndEffectRows(screen)
	if !admitsRestUnknown.MatchString(next) || claimsNoEffect.MatchString(effect) {
		s.violationf("the sentences claim to know the whole step without a forecast:\n%s", screen)
	}
}

// lossNeedsNoForecast reports whether the controller's next action alone reveals any loss by a step of that size.
func lossNeedsNoForecast(next model.Step, size model.Grain) bool {
	if startsReplicaDeletion(next) {
		return true
	}
	if begin, ok := next.(*model.Begin); ok {
		switch begin.Event.Event.(type) {
		case *model.TopicDeletion, *model.OperatorElection:
			return size == model.EventGrain
		}
	}
	return size == model.EffectGrain || size == model.IOGrain
}

func (s *randomStepper) checkWarnings(warnings lossWarnings, effects *stepEffects) {
	losses := slices.Concat(effects.deletedLogs(), effects.uncleanElections())
	losesRecords := len(losses) > 0
	loss := strings.Join(losses, "; ")
	switch {
	case losesRecords && !warnings.withForecast:
		s.violationf("without NO WAY BACK, %s:\n%s", loss, warnings.screen)
	case losesRecords && warnings.needsNoForecast && !warnings.withoutForecast:
		s.violationf("only the forecast shows that %s:\n%s", loss, warnings.screen)
	case warnings.withoutForecast && !warnings.withForecast:
		s.violationf("the forecast has taken a warning away:\n%s", warnings.screen)
	}
}

package ui

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/frame"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check the warning NO WAY BACK, which must precede
// each step that loses records, by deleting a log or by an unclean election.
//
// The screen describes a step from a forecast, which is a simulation of it. A forecast may be late or
// fail, and then only the controller's very next action is known. So each step is also drawn that way.

// drawWithoutForecast returns the screen as it would be if the forecast were late or, half of the time, had failed.
func (s *randomStepper) drawWithoutForecast() string {
	original := s.frame
	altered := *original
	if onceIn(s.random, 2) {
		onlyNextAction := original.Forecast.Records[:1]
		altered.Forecast = &frame.Forecast{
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
		lossWouldBeEvident:   revealsAnyLoss(s.frame.PendingStep, s.stepSize),
	}
}

// revealsAnyLoss reports whether the controller's next action is enough to tell if a step of the given
// size loses records:
//
//	next action                                 call  transition  phase  event
//	start to delete a replica                   yes   yes         yes    yes
//	begin a deletion or an operator's election  no    no          no     yes
//	anything else                               yes   no          yes    no
//
// In the second row, the event's purpose is known, but only a step through all of it is sure to get that far.
// In the third, a call or a phase ends with the work that the action belongs to. The others may run on into
// different work.
func revealsAnyLoss(next model.Step, size model.Grain) bool {
	const call, phase, event = model.IOGrain, phaseStepSize, model.EventGrain
	switch {
	case startsReplicaDeletion(next):
		return true
	case beginsDeletionOrOperatorElection(next):
		return size == event
	default:
		return size == call || size == phase
	}
}

func beginsDeletionOrOperatorElection(step model.Step) bool {
	if begin, ok := step.(*model.Begin); ok {
		switch begin.Event.Event.(type) {
		case *model.TopicDeletion, *model.OperatorElection:
			return true
		}
	}
	return false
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
	// The row Effect can say "nothing is written or sent". Any claim that starts like this counts.
	noEffectPhrase = regexp.MustCompile(`nothing is`)
)

// checkAdmitsMissingForecast checks that a screen without a forecast doesn't claim to describe the whole step.
func (s *randomStepper) checkAdmitsMissingForecast(screen string) {
	next, effect := s.nextAndEffectRows(screen)
	if !restUnknownPhrases.MatchString(next) || noEffectPhrase.MatchString(effect) {
		s.violationf("the sentences claim to know the whole step without a forecast:\n%s", screen)
	}
}

package ui

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// This part of TestStepDoesOnlyWhatWasAnnounced tries each step size: a whole event, a phase (the
// default), one transition, or one call. The wording differs between them, so it has its own, looser oracles.

// finishWithRandomSizes takes and checks all remaining steps, each with a random size.
func (s *randomStepper) finishWithRandomSizes() { s.finishWithSizes(stepSizes...) }

func (s *randomStepper) finishWithSizes(sizes ...model.Grain) {
	for s.waitForNextStep() {
		s.stepAndCheckAtSize(pickOne(s.random, sizes))
	}
	// A step that leaves the controller idle is not over, and would continue with a broker's next response.
	s.tryCommand(model.Pause{})
}

func (s *randomStepper) stepAndCheckAtSize(size model.Grain) {
	s.setStepSize(size)
	panes := s.readPanes()
	warnings := s.readWarnings()
	graphs := s.captureGraphsAtEachSize()
	topic := s.following.Topic()
	frameBefore := s.frame

	effects := stepEffects{before: new(s.store().Znodes())}
	s.takeStep()
	effects.after = new(s.store().Znodes())
	effects.records = s.foreseeableRecords(frameBefore)
	effects.sent = requestsIn(effects.records)

	// Brokers start and stop in the background. No screen can announce one that does so just as the key is pressed.
	if slices.ContainsFunc(effects.records, listsBrokers) && s.brokersChangedSince(frameBefore.Forecast) {
		return
	}

	s.checkWarnings(warnings, &effects)
	s.checkNextNamesElection(warnings.screen, effects.records)
	s.checkEffectRow(warnings.screen, panes)
	s.checkListedRequests(warnings.screen, panes, effects.sent)
	taken := edgesTaken(effects.records, topic)
	for _, capture := range graphs {
		s.checkNextEdges(capture, taken)
	}
}

var nextNamesElection = regexp.MustCompile(`Next ═  (Elect |.*then elect leaders)`)

// checkNextNamesElection checks that a step smaller than an event does not write an election unannounced.
func (s *randomStepper) checkNextNamesElection(screen string, records []*model.Record) {
	if s.stepSize == model.EventGrain {
		return
	}
	if writesElection(records) && !nextNamesElection.MatchString(screen) {
		s.violationf("Next does not name the election:\n%s", screen)
	}
}

// checkListedRequests checks that the pane Sends lists exactly the requests that were sent.
func (s *randomStepper) checkListedRequests(screen string, panes announcedPanes, sends []*model.Send) {
	sent := map[delivery]bool{}
	for _, send := range sends {
		sent[deliveryOf(send)] = true
	}
	listed := map[delivery]bool{}
	for d := range panes.requests {
		listed[d] = true
	}
	if !maps.Equal(sent, listed) {
		s.violationf("the step sent %v, but Sends lists %v:\n%s", sent, listed, screen)
	}
}

// foreseeableRecords returns the records of the step that was taken from frameBefore. It leaves out
// events that its forecast did not include, and ISR changes by leaders.
func (s *randomStepper) foreseeableRecords(frameBefore *model.Frame) []*model.Record {
	var records []*model.Record
	for _, r := range recordsFrom(s.frame.History, frameBefore.History.End()) {
		if begin, ok := r.Step.(*model.Begin); ok && !forecastsEvent(frameBefore.Forecast, begin.Event) {
			break
		}
		if !r.Passed {
			records = append(records, r)
		}
	}
	return records
}

func forecastsEvent(forecast *model.Forecast, event model.QueuedEvent) bool {
	return slices.ContainsFunc(forecast.Records, func(r model.Record) bool {
		begin, ok := r.Step.(*model.Begin)
		return ok && begin.Event.Seq == event.Seq
	})
}

// listsBrokers reports whether r reads the list of registered brokers.
func listsBrokers(r *model.Record) bool {
	call, ok := r.Step.(*model.Call)
	return ok && slices.ContainsFunc(call.Ops, func(op model.Op) bool { return op.Path == model.BrokerIDsPath })
}

// checkEffectRow checks that the row Effect mentions writes and requests exactly if the panes list some.
func (s *randomStepper) checkEffectRow(screen string, panes announcedPanes) {
	_, effect := s.nextAndEffectRows(screen)
	if strings.Contains(effect, "NO WAY BACK") {
		return // this warning replaces the usual text
	}

	type claims struct{ writes, writeFails, sends bool }
	inEffectRow := claims{
		writes:     writePhrases.MatchString(effect) || strings.Contains(effect, "Completes the deletion"),
		writeFails: strings.Contains(effect, "Fails to write"),
		sends:      requestPhrases.MatchString(effect),
	}
	inPanes := claims{
		writes:     writeRow.MatchString(panes.text),
		writeFails: strings.Contains(panes.text, "refused"),
		sends:      len(panes.requests) > 0,
	}
	if inEffectRow != inPanes {
		s.violationf("Effect and the panes differ: %+v and %+v:\n%s", inEffectRow, inPanes, screen)
	}
}

// writesElection reports whether records choose a leader and then write to ZooKeeper.
func writesElection(records []*model.Record) bool {
	choseLeader := false
	for _, r := range records {
		if election, ok := r.Step.(*model.Elect); ok && election.Verdict.Leader != model.NoLeader {
			choseLeader = true
		}
		if choseLeader && isWrite(r.Step) {
			return true
		}
	}
	return false
}

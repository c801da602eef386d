package ui

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// This part of TestStepDoesOnlyWhatWasAnnounced tries each step size: a whole controller event, a phase
// (the default), one state transition, or one call. The wording differs between them, so its oracles are
// looser than those for a phase.
//
// Before a step, the rows Next and Effect describe it, and the panes Writes and Sends list the details:
//
//	Next ═  Elect broker 1 for orders-0 (strategy: offline).    ─ Writes ─ 1 znode ─
//	Effect  Writes to ZooKeeper and notifies brokers 1, 2 and 4.  set …/orders/partitions/0/state
//	                                                            ─ Sends ─
//	                                                              LeaderAndIsr to 1,2
//
// All of this comes from a forecast, which is a simulation of the step. The oracles compare it with the
// records of the step, of which the controller's history has one for each action.

// finishWithSizes takes and checks the remaining steps of an operation, each with a random one of the sizes.
func (s *randomStepper) finishWithSizes(sizes ...model.Grain) {
	for s.waitForNextStep() {
		s.stepAndCheckAtSize(pickOne(s.random, sizes))
	}
	s.cancelUnfinishedStep()
}

// cancelUnfinishedStep ends a step that ran out of work before it found a place to stop. Otherwise it would
// go on as soon as the controller has new work.
func (s *randomStepper) cancelUnfinishedStep() { s.tryCommand(command.Pause{}) }

func (s *randomStepper) stepAndCheckAtSize(size model.Grain) {
	announced := s.readAnnouncement(size)
	s.checkAnnouncement(announced)
	forecast := s.frame.Forecast

	effects := s.takeStepOfAnySize()

	if s.sawUnforeseenBrokerChange(effects.records, forecast) {
		return
	}

	s.checkWarnings(announced, &effects)
	s.checkEffectRow(announced.screen, announced.panes)
	s.checkListedRequests(announced, effects.sent)
	s.checkNextEdges(announced, effects.records)
	if size != model.EventGrain { // for a whole event, Next names only its beginning
		s.checkNextNamesElection(announced.screen, effects.records)
	}
}

// sawUnforeseenBrokerChange reports whether a step has read a list of brokers that changed after its forecast.
// Brokers start and stop in the background. No screen can announce one that does so just as the key is pressed.
func (s *randomStepper) sawUnforeseenBrokerChange(records []*history.Record, forecast *frame.Forecast) bool {
	return slices.ContainsFunc(records, listsBrokers) && s.brokersChangedSince(forecast)
}

// takeStepOfAnySize takes a step, and returns its effects.
func (s *randomStepper) takeStepOfAnySize() stepEffects {
	forecast := s.frame.Forecast
	firstRecord := s.frame.History.End()
	before := s.store().Znodes()

	s.takeStep()

	after := s.store().Znodes()
	records := foreseeableRecords(recordsFrom(s.frame.History, firstRecord), forecast)
	return stepEffects{before: &before, after: &after, records: records, sent: requestsIn(records)}
}

// foreseeableRecords leaves out what no forecast could include: events that were queued after it was
// made, and ISR changes by leaders.
func foreseeableRecords(records []*history.Record, forecast *frame.Forecast) []*history.Record {
	var foreseeable []*history.Record
	for _, r := range records {
		if begin, ok := r.Step.(*model.Begin); ok && !forecastsEvent(forecast, begin.Event) {
			break
		}
		if !isFromLeadersISRChange(r) {
			foreseeable = append(foreseeable, r)
		}
	}
	return foreseeable
}

func forecastsEvent(forecast *frame.Forecast, event model.QueuedEvent) bool {
	return slices.ContainsFunc(forecast.Records, func(r history.Record) bool {
		begin, ok := r.Step.(*model.Begin)
		return ok && begin.Event.Seq == event.Seq
	})
}

// listsBrokers reports whether r reads the list of registered brokers.
func listsBrokers(r *history.Record) bool {
	call, ok := r.Step.(*model.Call)
	return ok && slices.ContainsFunc(call.Ops, func(op model.Op) bool { return op.Path == znode.BrokerIDsPath })
}

// checkEffectRow checks that the row Effect mentions writes and requests exactly if the panes list some.
func (s *randomStepper) checkEffectRow(screen string, panes announcedPanes) {
	const (
		removesTopicZnodes = "Completes the deletion" // in Effect, this stands for the writes
		failureInEffectRow = "Fails to write"
		failureInPane      = "refused"
	)
	_, effect := s.nextAndEffectRows(screen)
	if strings.Contains(effect, "NO WAY BACK") {
		return // this warning replaces the usual text
	}

	type claims struct{ writes, writeFails, sends bool }
	inEffectRow := claims{
		writes:     writePhrases.MatchString(effect) || strings.Contains(effect, removesTopicZnodes),
		writeFails: strings.Contains(effect, failureInEffectRow),
		sends:      requestPhrases.MatchString(effect),
	}
	inPanes := claims{
		writes:     writeRow.MatchString(panes.text), // "set", "create" or "delete", and a path
		writeFails: strings.Contains(panes.text, failureInPane),
		sends:      len(panes.requests) > 0,
	}
	if inEffectRow != inPanes {
		s.violationf("Effect and the panes differ: %+v and %+v:\n%s", inEffectRow, inPanes, screen)
	}
}

// checkListedRequests checks that the pane Sends listed exactly the requests that were sent.
func (s *randomStepper) checkListedRequests(announced stepAnnouncement, sends []*model.Send) {
	sent := map[delivery]bool{}
	for _, send := range sends {
		sent[deliveryOf(send)] = true
	}
	if listed := announced.panes.requests; !maps.Equal(sent, listed) {
		s.violationf("the step sent %v, but Sends lists %v:\n%s", sent, listed, announced.screen)
	}
}

var electionInNextRowPattern = anyPhrase(`Next ═  Elect `, `Next ═  .*then elect leaders`)

// checkNextNamesElection checks that a step has not written an election unannounced.
func (s *randomStepper) checkNextNamesElection(screen string, records []*history.Record) {
	if writesElection(records) && !electionInNextRowPattern.MatchString(screen) {
		s.violationf("Next does not name the election:\n%s", screen)
	}
}

// writesElection reports whether records choose a leader and then write to ZooKeeper.
func writesElection(records []*history.Record) bool {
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

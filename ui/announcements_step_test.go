package ui

import (
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file records one step of a paused controller for the oracles of TestStepDoesOnlyWhatWasAnnounced:
// what the Step view announced, what the step did, and what the view showed afterwards.
//
// The controller's history has a record for each of its actions. It handles an ISR change by a
// partition's leader without pausing, so the records of such a change can appear during any step. They
// are not a part of that step.

// A stepAnnouncement is what the Step view shows before a step.
type stepAnnouncement struct {
	screen                string
	screenWithoutForecast string // see announcements_warnings_test.go

	sentences string // the rows Next and Effect, joined by a space
	warnings  lossWarnings
	panes     announcedPanes
	graphs    []graphCapture
	topic     string // the topic that the graphs show, or "" for all topics

	receivedSoFar map[delivery]int // how many requests had reached the brokers at that time
}

// readAnnouncement chooses the size of the next step, and reads what the screen says about it.
func (s *randomStepper) readAnnouncement(size model.Grain) stepAnnouncement {
	s.setStepSize(size)
	withoutForecast := s.drawWithoutForecast()
	screen := s.text()
	next, effect := s.nextAndEffectRows(screen)

	return stepAnnouncement{
		screen:                screen,
		screenWithoutForecast: withoutForecast,
		sentences:             strings.TrimSpace(next) + " " + strings.TrimSpace(effect),
		warnings:              s.readWarnings(screen, withoutForecast),
		panes:                 s.readPanes(),
		graphs:                s.captureGraphsAtEachSize(),
		topic:                 s.index.Topic(),
		receivedSoFar:         s.received.snapshot(),
	}
}

// stepEffects is what one step did.
type stepEffects struct {
	before, after *znodes.Tree
	records       []*history.Record
	sent          []*model.Send // the requests to brokers
}

// A takenStep is a step through one phase, with the screens before and after it.
type takenStep struct {
	announced stepAnnouncement
	sabotage  writeSabotage
	stepEffects

	history     history.View // at the end of the step
	firstRecord int          // where the step begins in the history

	// The screen after the step.
	elections   shownElections
	graphsAfter []graphCapture
	topicAfter  string
}

// takePhaseStep takes the announced step, and collects its effects.
func (s *randomStepper) takePhaseStep(announced stepAnnouncement, sabotage writeSabotage) takenStep {
	before := s.store().Znodes()
	firstRecord := s.frame.History.End()

	s.takeStep()

	after := s.znodesAfterStep(firstRecord)
	records := slices.DeleteFunc(recordsFrom(s.frame.History, firstRecord), isFromLeadersISRChange)
	return takenStep{
		announced:   announced,
		sabotage:    sabotage,
		stepEffects: stepEffects{before: &before, after: &after, records: records, sent: requestsIn(records)},
		history:     s.frame.History,
		firstRecord: firstRecord,
		elections:   s.readElections(sabotage.rejectedPath),
		graphsAfter: s.captureGraphsAtEachSize(),
		topicAfter:  s.index.Topic(),
	}
}

// znodesAfterStep returns the znodes as the step that began at firstRecord has left them, which is before
// any later ISR change by a leader.
func (s *randomStepper) znodesAfterStep(firstRecord int) znodes.Tree {
	current := s.store().Znodes()
	newest, err := s.lab.Session().Frame(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range recordsFrom(newest.History, firstRecord) {
		if isFromLeadersISRChange(r) {
			beforeISRChange, _ := znodes.Of(r.Before)
			return beforeISRChange
		}
	}
	return current
}

func isFromLeadersISRChange(r *history.Record) bool { return r.SteppedOver }

// recordsFrom returns the history's records from the given index on.
func recordsFrom(h history.View, first int) []*history.Record {
	var records []*history.Record
	for n := first; n < h.End(); n++ {
		records = append(records, h.Record(n))
	}
	return records
}

// requestsIn returns the requests that records have sent to brokers.
func requestsIn(records []*history.Record) []*model.Send {
	var sends []*model.Send
	for _, r := range records {
		if send, ok := r.Step.(*model.Send); ok {
			sends = append(sends, send)
		}
	}
	return sends
}

// partitionStateIn returns the leader and ISR in a partition's state znode, or false if it has none.
func partitionStateIn(tree *znodes.Tree, tp model.TopicPartition) (model.LeaderAndIsr, bool) {
	z := tree.Znode(znode.TopicPartitionStatePath(tp))
	state, present, err := znode.DecodePartitionState(z.Path, z.Data)
	return state.LeaderAndIsr, present && err == nil && !z.Missing
}

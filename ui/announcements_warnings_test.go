package ui

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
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
	noForecast.Forecast = nil  // it is late
	if s.random.IntN(2) == 0 { // or it has failed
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
	loss := cmp.Or(effects.deletedLog(), effects.uncleanElection())
	switch {
	case loss != "" && !warnings.withForecast:
		s.violationf("without NO WAY BACK, %s:\n%s", loss, warnings.screen)
	case loss != "" && warnings.needsNoForecast && !warnings.withoutForecast:
		s.violationf("only the forecast shows that %s:\n%s", loss, warnings.screen)
	case warnings.withoutForecast && !warnings.withForecast:
		s.violationf("the forecast has taken a warning away:\n%s", warnings.screen)
	}
}

// deletedLog describes a log that the step has deleted as part of a topic's deletion, or returns "".
func (e *stepEffects) deletedLog() string {
	for _, send := range e.sent {
		stop, ok := send.Request.(*model.StopReplicaRequest)
		if !ok {
			continue
		}
		for _, entry := range stop.Entries {
			isMarkedForDeletion := !e.before.Znode(model.DeleteTopicPath(entry.Topic)).Missing
			if entry.Delete && isMarkedForDeletion && !e.isReassignedAway(entry.TopicPartition, send.Broker) {
				return "a log of " + entry.Topic + " is deleted"
			}
		}
	}
	return ""
}

// isReassignedAway reports whether a reassignment removes a replica. The new replicas have its records by then.
func (e *stepEffects) isReassignedAway(tp model.TopicPartition, broker int32) bool {
	assignmentIn := func(tree *znodes.Tree) model.ReplicaAssignment {
		return state.ClusterOf(state.SnapshotOf(*tree, nil)).View().Assignment(tp)
	}
	before := assignmentIn(e.before)
	after := assignmentIn(e.after)

	// One event can be a whole reassignment.
	wasRemoved := len(after.Replicas) > 0 && !slices.Contains(after.Replicas, broker)
	return slices.Contains(before.Removing, broker) || wasRemoved
}

// uncleanElection describes an unclean election by the step, or returns "".
func (e *stepEffects) uncleanElection() string {
	description := ""
	znodes.Diff(e.before, e.after, func(z model.Znode) {
		tp := model.ParsePath(z.Path).TopicPartition()
		states := e.statesOf(tp)
		for i := 1; i < len(states); i++ {
			leader := states[i].Leader
			if leader != model.NoLeader && !slices.Contains(states[i-1].ISR, leader) {
				description = tp.String() + " gets a leader from outside its ISR"
			}
		}
	})
	return description
}

// statesOf lists the states that a partition went through, in order. The first and the last are not
// enough to recognize an unclean election, because one event can add a replica to the ISR and then elect it.
func (e *stepEffects) statesOf(tp model.TopicPartition) []model.LeaderAndIsr {
	var states []model.LeaderAndIsr
	if first, ok := partitionStateIn(e.before, tp); ok {
		states = append(states, first)
	}

	for _, r := range e.records {
		if !isWrite(r.Step) || r.Result == nil {
			continue
		}
		for i, result := range r.Result.Ops {
			op := r.Step.(*model.Call).Ops[i]
			if op.Path != model.TopicPartitionStatePath(tp) || result.Code != model.CodeOK {
				continue
			}
			if written, ok, err := model.DecodePartitionState(op.Path, op.Data); ok && err == nil {
				states = append(states, written.LeaderAndIsr)
			}
		}
	}

	if last, ok := partitionStateIn(e.after, tp); ok {
		states = append(states, last)
	}
	return states
}

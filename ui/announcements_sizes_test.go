package ui

import (
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/ui/internal/graph"
)

// This file is the part of TestStepDoesOnlyWhatWasAnnounced that tries all step sizes, and the warnings of a loss.

// The random operations reach this case only with some timings. The new replica joins the ISR and is elected in one event.
func TestAReassignmentThatEndsInOneStepIsNoLoss(t *testing.T) {
	t.Parallel()
	wire := &receivedRequests{}
	o, l := startScenarioWith(t, lab.Options{OnBrokerEvent: wire.record}, "moved", "brokers 3\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	o.resize(200, 40)
	o.play("4|space|~PAUSED")
	s := &randomStepper{operator: o, lab: l, random: rand.New(rand.NewPCG(1, 57)), received: wire}
	tp := model.TP("orders", 0)
	target := []int32{3, 2}

	s.startOperation(model.Reassign{TopicPartition: tp, Target: target})
	for !slices.Equal(s.frame.Cluster().Assignment(tp).Replicas, target) {
		s.waitFor("the next event", func() bool { return s.frame.At != nil })
		s.finishWithSizes(model.EventGrain)
	}
	if got, _ := partitionStateIn(new(l.Cluster().Store().Znodes()), tp); got.Leader != 3 {
		t.Errorf("broker %d leads, want the new replica on broker 3", got.Leader)
	}
}

func listsBrokers(r *model.Record) bool {
	call, ok := r.Step.(*model.Call)
	return ok && slices.ContainsFunc(call.Ops, func(op model.Op) bool { return op.Path == model.BrokerIDsPath })
}

var saysElection = regexp.MustCompile(`Next ═  (Elect |.*then elect leaders)`)

// finishWithRandomSizes takes all steps that there are, each with a random size.
func (s *randomStepper) finishWithRandomSizes() { s.finishWithSizes(stepSizes...) }

func (s *randomStepper) finishWithSizes(sizes ...model.Grain) {
	for s.waitForNextStep() {
		s.setStepSize(pickOne(s.random, sizes))
		panes := s.readPanes()
		warnings := s.readWarnings()
		pictures := s.captureGraphsAtEachSize()
		topic := s.following.Topic()
		held := s.frame
		before := s.lab.Cluster().Store().Znodes()
		s.pressKeys("right")
		s.waitFor("the next pause", func() bool { return s.frame.Run == model.Paused && s.frame.Position > held.Position })

		did := stepEffects{before: &before, after: new(s.lab.Cluster().Store().Znodes())}
		did.records = s.foreseeableRecords(held)
		if slices.ContainsFunc(did.records, listsBrokers) && s.brokersChangedSince(held.Forecast) {
			// Brokers start and stop in the background. No screen can announce one that does so just as the key is pressed.
			continue
		}
		taken := map[graph.Edge]bool{}
		sent := map[delivery]bool{}
		chose := false
		elects := false
		for _, r := range did.records {
			if decision, ok := r.Step.(*model.Elect); ok && decision.Verdict.Leader != model.NoLeader {
				chose = true
			}
			elects = elects || (chose && isWrite(r.Step))
			if t, moves := graph.TransitionOf(r.Step); moves && !t.Refused && (topic == "" || t.Subject.Topic == topic) {
				taken[t.Edge] = true
			}
			if send, ok := r.Step.(*model.Send); ok {
				did.sent = append(did.sent, send)
				sent[deliveryOf(send)] = true
			}
		}
		s.checkWarnings(warnings, &did)
		if s.stepSize != model.EventGrain && elects && !saysElection.MatchString(warnings.screen) {
			s.violationf("Next does not name the election:\n%s", warnings.screen)
		}
		s.checkEffectRow(warnings.screen, panes)
		if !maps.EqualFunc(sent, panes.requests, func(bool, int) bool { return true }) {
			s.violationf("%v were sent:\n%s", sent, warnings.screen)
		}
		for _, p := range pictures {
			s.checkNextEdges(p, taken)
		}
	}
	// A step that leaves the controller idle would go on with the next answer of a broker.
	s.tryCommand(model.Pause{})
}

// foreseeableRecords are those of the step that was taken from a frame, without the events that came after its forecast.
func (s *randomStepper) foreseeableRecords(held *model.Frame) (records []*model.Record) {
	h := s.frame.History
	for n := held.History.End(); n < h.End(); n++ {
		r := h.Record(n)
		begin, begins := r.Step.(*model.Begin)
		isSame := func(x model.Record) bool {
			other, ok := x.Step.(*model.Begin)
			return ok && other.Event.Seq == begin.Event.Seq
		}
		if begins && !slices.ContainsFunc(held.Forecast.Records, isSame) {
			break
		}
		if !r.Passed {
			records = append(records, r)
		}
	}
	return records
}

// checkEffectRow holds the sentences against the panes.
func (s *randomStepper) checkEffectRow(screen string, panes announcedPanes) {
	effect := nextAndEffect.FindStringSubmatch(screen)[2]
	if strings.Contains(effect, "NO WAY BACK") {
		return
	}
	writes := announcesWrite.MatchString(effect) || strings.Contains(effect, "Completes the deletion")
	refuses := strings.Contains(effect, "Fails to write")
	if refuses != strings.Contains(panes.text, "refused") {
		s.violationf("only one of Effect and Writes has a refusal:\n%s", screen)
	}
	if writes != writeRow.MatchString(panes.text) || announcesRequests.MatchString(effect) != (len(panes.requests) > 0) {
		s.violationf("the row Effect and the panes differ:\n%s", screen)
	}
}

// lossWarnings is where a screen has said NO WAY BACK before a key.
type lossWarnings struct {
	screen          string
	withForecast    bool
	withoutForecast bool
	needsNoForecast bool // if the step loses records, that shows without a forecast
}

// readWarnings also shows the frame as it is while its forecast is late, or after that has failed.
func (s *randomStepper) readWarnings() lossWarnings {
	f := s.frame
	blind := *f
	blind.Forecast = nil
	if s.random.IntN(2) == 0 {
		blind.Forecast = &model.Forecast{Step: f.Forecast.Step, Records: f.Forecast.Records[:1], Unknown: "the znodes are out of date"}
	}
	s.setFrame(&blind)
	without := s.text()
	s.setFrame(f)
	s.checkSaysUnknown(without)
	return lossWarnings{
		screen:          s.text(),
		withForecast:    strings.Contains(s.text(), "NO WAY BACK"),
		withoutForecast: strings.Contains(without, "NO WAY BACK"),
		needsNoForecast: showsItsLoss(f, s.stepSize),
	}
}

// saysRestUnknown has the short form too, which follows a long sentence.
var saysRestUnknown = regexp.MustCompile(`step is unknown|; rest unknown`)

var saysNoEffect = regexp.MustCompile(`nothing is`)

func (s *randomStepper) checkSaysUnknown(screen string) {
	rows := nextAndEffect.FindStringSubmatch(screen)
	if !saysRestUnknown.MatchString(rows[1]) || saysNoEffect.MatchString(rows[2]) {
		s.violationf("the sentences claim to know the whole step without a forecast:\n%s", screen)
	}
}

// showsItsLoss reports whether a loss by the next key must be announced from the held step alone.
func showsItsLoss(f *model.Frame, size model.Grain) bool {
	switch at := f.At.(type) {
	case *model.MoveReplica:
		if at.To == model.ReplicaDeletionStarted {
			return true
		}
	case *model.Begin:
		switch at.Event.Event.(type) {
		case *model.TopicDeletion, *model.OperatorElection:
			return size == model.EventGrain
		}
	}
	return size == model.EffectGrain || size == model.IOGrain
}

func (s *randomStepper) checkWarnings(said lossWarnings, did *stepEffects) {
	switch lost := did.loss(); {
	case lost != "" && !said.withForecast:
		s.violationf("without NO WAY BACK, %s:\n%s", lost, said.screen)
	case lost != "" && said.needsNoForecast && !said.withoutForecast:
		s.violationf("only the forecast shows that %s:\n%s", lost, said.screen)
	case said.withoutForecast && !said.withForecast:
		s.violationf("the forecast has taken a warning away:\n%s", said.screen)
	}
}

// loss says how the key has lost records; empty if it has not.
func (x *stepEffects) loss() (how string) {
	for _, send := range x.sent {
		if stop, ok := send.Request.(*model.StopReplicaRequest); ok {
			for _, e := range stop.Entries {
				isMarked := !x.before.Znode(model.DeleteTopicPath(e.Topic)).Missing
				if e.Delete && isMarked && !x.movesAway(e.TopicPartition, send.Broker) {
					return "a log of " + e.Topic + " is deleted"
				}
			}
		}
	}
	znodes.Diff(x.before, x.after, func(z model.Znode) {
		tp := model.ParsePath(z.Path).TopicPartition()
		states := x.statesOf(tp)
		for i := 1; i < len(states); i++ {
			if leader := states[i].Leader; leader != model.NoLeader && !slices.Contains(states[i-1].ISR, leader) {
				how = tp.String() + " gets a leader from outside its ISR"
			}
		}
	})
	return how
}

// statesOf lists the states that a partition went through, in order. The first and the last are not enough to judge an
// election, because one event can add a replica to the ISR and then elect it.
func (x *stepEffects) statesOf(tp model.TopicPartition) (states []model.LeaderAndIsr) {
	if first, ok := partitionStateIn(x.before, tp); ok {
		states = append(states, first)
	}
	for _, r := range x.records {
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
	if last, ok := partitionStateIn(x.after, tp); ok {
		states = append(states, last)
	}
	return states
}

// movesAway reports whether a reassignment removes a replica. The new replicas have its records by then.
func (x *stepEffects) movesAway(tp model.TopicPartition, broker int32) bool {
	was := state.ClusterOf(state.SnapshotOf(*x.before, nil)).View().Assignment(tp)
	is := state.ClusterOf(state.SnapshotOf(*x.after, nil)).View().Assignment(tp)
	hasLeft := len(is.Replicas) > 0 && !slices.Contains(is.Replicas, broker) // one event can be a whole reassignment
	return slices.Contains(was.Removing, broker) || hasLeft
}

package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// kstate can act as a cluster's controller, and the operator can then pause it from the dashboard.
// This file adapts the advice to such a pause. A paused controller looks stuck but isn't, and it may
// be in the middle of a request that a simulation based on the znodes knows nothing about. The file
// ends with other remedies that depend on a model.Frame, the dashboard's state at one moment.

// A Hold describes whether kstate's own controller is paused, with the details needed to plan
// remedies. The zero value means that the controller isn't paused.
type Hold struct {
	Paused bool

	// Untried describes the request that the controller is working on, if simulations omit it. They
	// omit a request that exists only in the controller's memory, or that can lose records before a
	// remedy takes effect.
	Untried string
}

// HoldOf returns the Hold that describes the controller's pause in frame f.
func HoldOf(f *model.Frame) Hold {
	if !isPausedWithWork(f) {
		return Hold{}
	}

	hold := Hold{Paused: true}
	if request := f.Request; canAbandonRequest(request) && (request.InMemory || request.LosesRecords) {
		hold.Untried = request.What
	}
	return hold
}

// canAbandonRequest reports whether there is a request and it isn't too late to cancel it.
func canAbandonRequest(request *model.HeldRequest) bool {
	return request != nil && request.TooLate == ""
}

// hasWork reports whether kstate runs the controller, rather than only observing it, and the
// controller has an event in progress or in its queue.
func hasWork(f *model.Frame) bool {
	return !f.Mode.Beside() && (f.Event != nil || f.At != nil || f.QueueLen > 0)
}

// isPausedWithWork reports whether f shows the present, with kstate's controller paused although it has work.
func isPausedWithWork(f *model.Frame) bool {
	return hasWork(f) && f.Past == nil && f.Run == model.Paused
}

// abandon returns a plan that cancels the request that the paused controller is working on.
func abandon(request string) Plan {
	return planOf(action{
		kind:              AbandonRequest,
		verb:              model.ActionOther,
		words:             "abandon " + request,
		dashboardCommands: []model.Command{model.DropStep{Abandon: true, Prevent: true}},
	})
}

// endPauseWith returns a plan that ends the pause with the given dashboard command.
func endPauseWith(words string, cmd model.Command) Plan {
	return planOf(action{kind: EndPause, verb: model.ActionOther, words: words, dashboardCommands: []model.Command{cmd}})
}

// abandonFirst returns a step to run before p that discards the paused controller's pending
// request. The returned plan is empty if the step isn't needed. Simulations omit some pending
// requests (see Hold.Untried), so the real controller must discard them too for p to have the
// predicted result.
func (adv *adviser) abandonFirst(p Plan) Plan {
	changesCluster := slices.ContainsFunc(p.actions, func(a action) bool { return !a.isReadOnly() })
	if adv.facts.Hold.Untried == "" || !changesCluster || p.Has(AbandonRequest, EndPause) {
		return Plan{}
	}
	return abandon(adv.facts.Hold.Untried)
}

// waysOutOfPause returns the plans that end a pause of kstate's own controller, least harmful first.
func waysOutOfPause(_ *adviser, f *model.Frame, _ *model.Finding) []Plan {
	if !isPausedWithWork(f) {
		return nil
	}

	proceed := endPauseWith("let the controller continue", model.Continue{})
	var abandonIfPossible []Plan
	if canAbandonRequest(f.Request) {
		abandonIfPossible = []Plan{abandon(f.Request.What)}
	}

	switch {
	case f.Outdated != nil:
		// The cluster has changed during the pause, so the pending step has become harmful.
		if f.Mode == model.ControlMode {
			return []Plan{endPauseWith("drop the outdated step", model.DropStep{})}
		}
		return append(abandonIfPossible, proceed.withSideEffect(model.HarmsWrites, "the step would now "+f.Outdated.Cost))

	case f.Stepped != nil:
		// The operator is stepping through a topic deletion, which dropping any step cancels.
		return []Plan{
			endPauseWith("abandon "+f.Stepped.What, model.DropStep{}),
			proceed.withSideEffect(model.LosesRecords, "this will complete "+f.Stepped.What),
		}

	case f.Request != nil && f.Request.LosesRecords:
		return append(abandonIfPossible, proceed.withSideEffect(model.LosesRecords, "the election can lose records"))
	}
	return []Plan{proceed}
}

// BehindPause marks findings that are waiting for a paused controller as effects of the
// ControllerPaused finding, and removes their remedies. If no findings are waiting, it drops the
// ControllerPaused finding instead.
func BehindPause(list []model.Finding) []model.Finding {
	if First(list, ControllerPaused) == nil {
		return list
	}

	list = slices.Clone(list)
	anyWaiting := false
	for i := range list {
		if f := &list[i]; waitsForPausedController(f) {
			markAsEffectOfPause(f)
			anyWaiting = true
		}
	}

	if !anyWaiting {
		list = slices.DeleteFunc(list, func(f model.Finding) bool { return KindOf(&f) == ControllerPaused })
	}
	return list
}

// waitsForPausedController reports whether the paused controller is expected to resolve f once it continues.
func waitsForPausedController(f *model.Finding) bool {
	switch KindOf(f) {
	case ElectionPending, DeletionNotBlocked:
		return true
	case PartitionNotInitialized, NoController: // kstate claims a vacant controller role when it continues
		if f.Because == "" {
			return true
		}
	}
	return slices.ContainsFunc(f.Fix, onlyMovesController)
}

// markAsEffectOfPause makes the pause f's cause and removes f's remedies. It also tones down findings
// about routine work, which would otherwise suggest a stuck controller.
func markAsEffectOfPause(f *model.Finding) {
	switch kind := KindOf(f); {
	case kind == PartitionNotInitialized && f.Because == "":
		f.Severity = model.SeverityInfo
		f.Text = f.Partition + " is new and has no leader yet"
		f.Headline = ""
	case kind == ElectionPending:
		f.Severity = model.SeverityInfo
	case kind == DeletionNotBlocked:
		f.Text = f.Topic + " is being deleted"
		f.Headline = ""
	}

	f.Because = string(ControllerPaused)
	f.Fix = nil
	f.Try = nil
	f.Advice = nil
}

func onlyMovesController(r model.Remedy) bool {
	return r.Kind == MoveController || r.Kind == InOrder(AbandonRequest, MoveController)
}

// BlamePause adds the controller's pause to e as its first cause, if any of the findings that e is
// based on is waiting for the paused controller. Those findings must already have their remedies.
// BlamePause looks for the pause in frameFindings, and returns findings after applying BehindPause.
func BlamePause(e *model.Explanation, findings, frameFindings []model.Finding) []model.Finding {
	pause := First(frameFindings, ControllerPaused)
	if pause == nil || pause.Try == nil {
		return findings
	}

	// BehindPause needs the pause in its list, and removes it if nothing is waiting.
	marked := findings
	if First(marked, ControllerPaused) == nil {
		marked = append(slices.Clip(marked), *pause)
	}
	marked = BehindPause(marked)
	if First(marked, ControllerPaused) == nil {
		return findings
	}

	// The explanation's answer is about its worst problem, which is the first finding.
	causesWorstProblem := len(e.Problems) > 0 && marked[0].Because == pause.Kind
	e.Causes = slices.DeleteFunc(e.Causes, func(c model.Cause) bool { return c.What == pause.Kind })
	e.Causes = slices.Insert(e.Causes, 0, model.Cause{
		What:       pause.Kind,
		Subject:    pause.Text,
		Holds:      true,
		Underlying: causesWorstProblem,
		BlockedBy:  []string{},
		Evidence:   []model.Evidence{},
	})
	return marked
}

// labRepairFormats describes, for each fault of a simulated broker in kstate's lab, what an operator
// would do about a real broker with that fault.
var labRepairFormats = map[model.Behavior]string{
	model.Silent:        "get broker %d responding to the controller again",
	model.Refusing:      "reopen broker %d's port",
	model.Lagging:       "get broker %d replicating again",
	model.Frozen:        "unfreeze broker %d",
	model.Misadvertised: "correct broker %d's advertised.listeners",
	model.Denying:       "restore client ACLs on broker %d",
}

// describeLabRepair describes how to undo c, a lab command that injected a fault into the given broker.
func describeLabRepair(id int32, c model.Command) string {
	switch c := c.(type) {
	case model.SetBehavior:
		return fmt.Sprintf(labRepairFormats[c.Behavior], id)
	case model.CutBroker:
		if c.From == model.ZooKeeperSide {
			return fmt.Sprintf("reconnect broker %d to ZooKeeper", id)
		}
		return fmt.Sprintf("reconnect broker %d to the controller", id)
	}
	return fmt.Sprintf("free disk space on broker %d", id)
}

// repairLab returns the remedy for a lab broker that was killed or has injected faults.
func repairLab(adv *adviser, frame *model.Frame, f *model.Finding) []Plan {
	i := slices.IndexFunc(frame.Brokers, func(b model.BrokerStatus) bool { return b.ID == *f.Broker })
	broker := &frame.Brokers[i]
	if adv.wasKilled(broker) {
		return []Plan{start(broker.ID)}
	}

	var fixes []string
	for _, fault := range broker.BrokenBy {
		if model.Symptom(fault) != "" {
			fixes = append(fixes, describeLabRepair(broker.ID, fault))
		}
	}
	return dashboardOnlyPlan(strings.Join(fixes, ", and "), model.HealBroker{Broker: broker.ID})
}

// restoreDrained returns the remedy that moves leadership back to a broker that kstate has drained.
func restoreDrained(adv *adviser, _ *model.Frame, f *model.Finding) []Plan {
	id := *f.Broker
	words := fmt.Sprintf("restore broker %d's leaders when you are done", id)
	if laterChange := adv.facts.Drained[id].Later; laterChange != "" {
		words = fmt.Sprintf("undo the later change first (%s); then you can restore broker %d", laterChange, id)
	}
	return dashboardOnlyPlan(words, model.MoveLeaders{Goal: model.RestoreLeaders})
}

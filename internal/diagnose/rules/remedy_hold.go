package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file has what advice must know while the operator holds kstate's own controller. Such a controller is not
// stuck, and it has a step in hand that no copy of the znodes knows of.

// A Hold describes whether kstate's own controller is paused, with the details needed to plan
// remedies. The zero value means that the controller isn't paused.
type Hold struct {
	Paused bool
	// Untried is the held request if a trial leaves it out: only the controller's memory has it, or it can lose
	// records before a remedy takes effect.
	Untried string
}

// HoldOf returns the Hold that describes the controller's pause in frame f.
func HoldOf(f *model.Frame) Hold {
	h := Hold{Paused: isPausedWithWork(f)}
	if r := f.Request; h.Paused && r != nil && r.TooLate == "" && (r.InMemory || r.LosesRecords) {
		h.Untried = r.What
	}
	return h
}

func hasWork(f *model.Frame) bool {
	return !f.Mode.Beside() && (f.Event != nil || f.At != nil || f.QueueLen > 0)
}

func isPausedWithWork(f *model.Frame) bool {
	return hasWork(f) && f.Past == nil && f.Run == model.Paused
}

func abandon(request string) Plan {
	return planOf(action{kind: AbandonRequest, verb: model.ActionOther, words: "abandon " + request,
		screen: []model.Command{model.DropStep{Abandon: true, Prevent: true}}})
}

// abandonFirst returns a step to run before p that discards the paused controller's pending
// request. The returned plan is empty if the step isn't needed. Simulations omit some pending
// requests (see Hold.Untried), so the real controller must discard them too for p to have the
// predicted result.
func (adv *adviser) abandonFirst(p Plan) Plan {
	changes := slices.ContainsFunc(p.actions, func(a action) bool { return !a.isReadOnly() })
	if adv.facts.Hold.Untried == "" || !changes || p.Has(AbandonRequest, EndPause) {
		return Plan{}
	}
	return abandon(adv.facts.Hold.Untried)
}

// waysOutOfPause returns the plans that end a pause of kstate's own controller, least harmful first.
func waysOutOfPause(_ *adviser, f *model.Frame, _ *model.Finding) (plans []Plan) {
	if !isPausedWithWork(f) {
		return nil
	}
	end := func(words string, act model.Command) Plan {
		return planOf(action{kind: EndPause, verb: model.ActionOther, words: words, screen: []model.Command{act}})
	}
	proceed, request := end("let the controller continue", model.Continue{}), f.Request
	if request != nil && request.TooLate == "" {
		plans = []Plan{abandon(request.What)}
	}
	switch o := f.Outdated; {
	case o != nil && f.Mode == model.ControlMode:
		return []Plan{end("drop the outdated step", model.DropStep{})}
	case o != nil:
		return append(plans, proceed.costing(model.HarmsWrites, "the step would now "+o.Cost))
	case f.Stepped != nil:
		return []Plan{end("abandon "+f.Stepped.What, model.DropStep{}), proceed.costing(model.LosesRecords, "this will complete "+f.Stepped.What)}
	case request != nil && request.LosesRecords:
		return append(plans, proceed.costing(model.LosesRecords, "the election can lose records"))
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
	out, waiting := slices.Clone(list), false
	for i := range out {
		f := &out[i]
		switch kind := KindOf(f); {
		case kind == PartitionNotInitialized && f.Because == "":
			f.Severity, f.Text, f.Headline = model.SeverityInfo, f.Partition+" is new and has no leader yet", ""
		case kind == ElectionPending:
			f.Severity = model.SeverityInfo
		case kind == DeletionNotBlocked:
			f.Text, f.Headline = f.Topic+" is being deleted", ""
		case kind == NoController && f.Because == "": // kstate claims the vacant role when it continues
		case !slices.ContainsFunc(f.Fix, onlyMovesController):
			continue
		}
		f.Because, waiting = string(ControllerPaused), true
		f.Fix, f.Try, f.Advice = nil, nil, nil
	}
	if !waiting {
		out = slices.DeleteFunc(out, func(f model.Finding) bool { return KindOf(&f) == ControllerPaused })
	}
	return out
}

func onlyMovesController(r model.Remedy) bool {
	return r.Kind == MoveController || r.Kind == InOrder(AbandonRequest, MoveController)
}

// BlamePause adds the controller's pause to e as its first cause, if any finding that e is based on
// is waiting for the paused controller. The second argument lists those findings, which must
// already have their remedies. BlamePause returns that list after applying BehindPause to it.
func BlamePause(e *model.Explanation, behind, ofFrame []model.Finding) []model.Finding {
	pause := First(ofFrame, ControllerPaused)
	if pause == nil || pause.Try == nil {
		return behind
	}
	list := behind
	if First(list, ControllerPaused) == nil {
		list = append(slices.Clip(list), *pause)
	}
	list = BehindPause(list)
	if First(list, ControllerPaused) == nil { // nothing waits
		return behind
	}
	e.Causes = slices.DeleteFunc(e.Causes, func(c model.Cause) bool { return c.What == pause.Kind })
	cause := model.Cause{What: pause.Kind, Subject: pause.Text, Holds: true, BlockedBy: []string{}, Evidence: []model.Evidence{}}
	cause.Underlying = len(e.Problems) > 0 && list[0].Because == pause.Kind // the answer is about the worst problem
	e.Causes = slices.Insert(e.Causes, 0, cause)
	return list
}

// repairs are what an operator would do about a real broker that behaves like this.
var repairs = map[model.Behavior]string{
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
		return fmt.Sprintf(repairs[c.Behavior], id)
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
	b := &frame.Brokers[slices.IndexFunc(frame.Brokers, func(b model.BrokerStatus) bool { return b.ID == *f.Broker })]
	if adv.wasKilled(b) {
		return []Plan{start(b.ID)}
	}
	var fixes []string
	for _, fault := range b.BrokenBy {
		if model.Symptom(fault) != "" {
			fixes = append(fixes, describeLabRepair(b.ID, fault))
		}
	}
	return onScreen(strings.Join(fixes, ", and "), model.HealBroker{Broker: b.ID})
}

func restoreDrained(adv *adviser, _ *model.Frame, f *model.Finding) []Plan {
	id := *f.Broker
	restore := fmt.Sprintf("restore broker %d's leaders when you are done", id)
	if later := adv.facts.Drained[id].Later; later != "" {
		restore = fmt.Sprintf("undo the later change first (%s); then you can restore broker %d", later, id)
	}
	return onScreen(restore, model.MoveLeaders{Goal: model.RestoreLeaders})
}

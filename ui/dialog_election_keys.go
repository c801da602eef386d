package ui

import (
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/facts"
)

// This file handles the keys of the election dialog. The dialog has a tab for each method of changing
// leaders, and shows a forecast (a formatted preview) of the change. A key goes to the first of these
// that has a use for it: the list of brokers, a what-if forecast, the keys that confirm or close the
// dialog, the keys that choose what to preview, and the forecast.

func (e *leaderElectionDialog) press(d *dashboard, k tea.KeyPressMsg) outcome {
	e.message = span{}
	e.autoSelects = false

	// In a tab with a list of brokers, the arrows move in that list, and j and k in the partitions.
	if e.listsBrokers() && (k.String() == "up" || k.String() == "down") {
		e.brokers.move(e.listedBrokers(d.frame), movementOf(k))
		e.useBrokerCursor()
		return outcome{}
	}

	noPreview := e.whyNoPreview(d)
	if e.whatIf && noPreview == nil {
		result, handled := e.pressInWhatIf(d, k)
		if handled {
			return result
		}
	}

	pressed := d.demoKey(k)
	confirms := pressed == "enter" || pressed == "y" || pressed == stepThroughKey.Key
	switch {
	case pressed == "esc", pressed == "q":
		return e.cancel()
	case pressed == "L": // try it on a simulated copy of the cluster
		return outcome{close: 1, then: labCopyKey.runIfEnabled}
	case confirms && noPreview != nil:
		return noPreview.openAlternative(d)
	case pressed == "y":
		return e.run(d, atOnce)
	case pressed == stepThroughKey.Key && canStepThrough(d):
		return e.run(d, stepByStep)
	}
	return e.pressToChoose(d, k)
}

// pressToChoose handles the keys that choose what to preview, and passes the others on to the forecast.
func (e *leaderElectionDialog) pressToChoose(d *dashboard, k tea.KeyPressMsg) outcome {
	pressed := k.String()
	digitMethod, isMethodDigit := electionMethodForDigit(pressed)
	switch {
	case tabDirectionOf(k) != 0:
		from := max(0, e.method) // an undecided method counts as the first
		e.selectMethod((from + tabDirectionOf(k) + len(electionMethods)) % len(electionMethods))
	case isMethodDigit:
		// Selecting the current method again keeps its preview, so that a y can follow at once.
		if digitMethod != e.method {
			e.selectMethod(digitMethod)
		}
	case pressed == "tab" && e.canChooseScope() && len(e.scopes.all) > 1:
		e.selectScope(e.nextScope())
	case pressed == "/" && e.canChooseScope():
		return outcome{open: e.scopeForm()}
	case pressed == "b" && e.method == drainMethod:
		return outcome{open: e.drainForm()}

	case e.forecast != nil:
		return e.pressInForecast(d, k)
	}
	return outcome{}
}

// electionMethodForDigit returns the index of the method that a key selects, if it is such a digit.
func electionMethodForDigit(pressed string) (method int, ok bool) {
	if len(pressed) != 1 {
		return 0, false
	}
	method = int(pressed[0]) - '1'
	return method, method >= 0 && method < len(electionMethods)
}

// pressInForecast handles the keys that need a forecast.
func (e *leaderElectionDialog) pressInForecast(d *dashboard, k tea.KeyPressMsg) outcome {
	fc := e.forecast
	switch k.String() {
	case "p":
		if e.planReady() {
			return outcome{close: 1, open: e.planDialog}
		}
		if e.plansOnRequest(d) {
			return e.run(d, notAnswered) // this only opens the plan
		}
	case "w":
		e.showReasons = !e.showReasons
	case "b":
		if fc.betterReplica != nil {
			e.switchToBetterReplica()
		}
	case "f":
		return e.offerFix(d)
	case "enter":
		e.showNextGroup()
	default:
		if movementOf(k) != 0 && e.openGroup < len(fc.groups) {
			e.rows.move(fc.groups[e.openGroup].rows, movementOf(k))
		}
	}
	return outcome{}
}

// offerFix offers a remedy that avoids the forecast's data loss or, failing that, offers to start a
// broker that blocks the election.
func (e *leaderElectionDialog) offerFix(d *dashboard) outcome {
	if fixes := e.forecast.losslessFixes(d.frame); fixes != nil {
		result := e.cancel()
		result.open = newFixMenu(d, fixes[0])
		return result
	}
	if broker := e.startableBroker(d); broker != model.NoBroker {
		return outcome{open: newChangeQuestion(outcome{command: model.StartBroker{Broker: broker}})}
	}
	return outcome{}
}

// startableBroker returns the first broker that blocks an election because it is down, if kstate can
// start it. That is possible only in the lab. Otherwise the result is model.NoBroker.
func (e *leaderElectionDialog) startableBroker(d *dashboard) int32 {
	for _, group := range e.forecast.groups {
		b := facts.BrokerOf(d.frame, group.blockedBy)
		if b != nil && !facts.IsUp(b) && needsLab(d) == "" {
			return b.ID
		}
	}
	return model.NoBroker
}

// cancel closes the dialog, and withdraws its plan if it has one.
func (e *leaderElectionDialog) cancel() outcome {
	if e.hasRequestedPlan() {
		return e.planDialog.cancel()
	}
	return outcome{close: 1}
}

// run sends the command that was previewed. On a real cluster, it confirms or opens the plan instead.
func (e *leaderElectionDialog) run(d *dashboard, how answer) outcome {
	if why := e.planRefusal(d); why != "" {
		e.message = span{warn, "Nothing was done: " + why + "."}
		return outcome{}
	}

	wasSeen := e.guard.accepts()
	switch {
	case !wasSeen || e.forecast == nil:
		e.message = span{warn, "Nothing was done: the preview wasn't ready. Press the key again."}
	case cannotWrite(d) != "":
		e.message = span{warn, "Nothing was done: " + cannotWrite(d) + "."}
	case e.hasRequestedPlan():
		return e.confirmPlan(d, how)
	case e.plansOnRequest(d):
		return e.openPlan(d, how)
	case !e.forecast.canRun():
		e.message = span{plain, "There is nothing to do."}
	default:
		return outcome{close: 1, command: e.forecast.command, steps: how == stepByStep}
	}
	return outcome{}
}

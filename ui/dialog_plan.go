package ui

import (
	"cmp"
	"reflect"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A planDialog shows the plan for a change to a real cluster, asks the operator to confirm it, and then shows the
// change's progress.
//
// The command for such a change only requests a plan, which says what would be written and at what risk. The dialog
// opens at once, and the plan arrives with a later frame (snapshot of the cluster). Nothing is written until the dialog
// sends model.Consent. The exception is model.DropStep: its plan is only a preview, so confirming it sends the command
// itself.
//
// The operator confirms by pressing y or, if data may be lost, by typing a name. If the change supports stepping, the
// operator can press s instead of y to step through it. When a name is required, the choice between y and s comes
// afterwards, because the name may contain those letters.
type planDialog struct {
	command model.Command

	// These identify what was already there when the dialog opened, so that it isn't mistaken for the response.
	previousPlan    *model.Plan
	noticeSeqAtOpen uint64 // the sequence number of the newest notice (message from the cluster)

	// The plan, and its two pages.
	plan             *model.Plan // nil until it is ready
	summary, details pages
	showsDetails     bool

	// The confirmation. See stage for how these fields combine.
	guard        confirmGuard // ignores keys that were pressed before the plan was on the screen
	nameInput    input
	nameAccepted bool   // the operator has typed the right name
	answer       answer // set if the operator chose y or s in an earlier dialog
	confirmed    bool   // the operator has confirmed the plan
	err          string // what was wrong with the last key

	changeDone bool // the confirmed change is complete
}

// An answer records whether the operator chose to run a change immediately or to step through it.
type answer uint8

const (
	notAnswered answer = iota
	atOnce
	stepByStep
)

// A planStage says what a planDialog is waiting for. The dialog goes from planAwaited through planAsksName and
// planAsksAnswer to planConfirmed, skipping the questions that it doesn't need. A new plan for the same command
// restarts the questions, unless the operator has already confirmed.
type planStage uint8

const (
	planAwaited     planStage = iota // the plan hasn't arrived
	planNotWritable                  // a check failed, or there is nothing to do; the plan can only be read
	planAsksName                     // the operator must type a name
	planAsksAnswer                   // the operator must press y or s
	planConfirmed                    // the dialog shows the change's progress
)

func (c *planDialog) stage() planStage {
	switch {
	case c.plan == nil:
		return planAwaited
	case c.confirmed:
		return planConfirmed
	case !c.writable():
		return planNotWritable
	}

	// Topics that will be deleted whatever the operator answers don't count as a loss.
	mayLoseData := c.plan.Risk != model.NoDataLoss && c.plan.DeletedAnyway == nil
	if mayLoseData && !c.nameAccepted {
		return planAsksName
	}
	return planAsksAnswer
}

// writable reports whether there is a plan that kstate could carry out.
func (c *planDialog) writable() bool {
	return c.plan != nil && c.plan.Refused() == "" && c.plan.Nothing == ""
}

// awaitsConfirmation reports whether the dialog is waiting for the operator to confirm the plan.
func (c *planDialog) awaitsConfirmation() bool {
	stage := c.stage()
	return stage == planAsksName || stage == planAsksAnswer
}

// needsName reports whether the operator has yet to type a name, because y is not enough.
func (c *planDialog) needsName() bool { return c.stage() == planAsksName }

// dropsStep reports whether the dialog is about discarding the paused controller's pending step.
func (c *planDialog) dropsStep() bool {
	_, drops := c.command.(model.DropStep)
	return drops
}

// needsPlan reports whether a command changes a real cluster, and so must be planned and confirmed first.
func needsPlan(d *dashboard, c model.Command) bool {
	return d.frame.Mode.Plans() && model.IsPlanned(c)
}

// newPlanDialog returns a dialog that waits for the plan of command c. The caller must request that plan.
func newPlanDialog(d *dashboard, c model.Command) *planDialog {
	return &planDialog{
		command:         c,
		previousPlan:    d.frame.Plan,
		noticeSeqAtOpen: d.notices.lastSeq(),
		nameInput:       newInput(""),
	}
}

// follow updates the dialog from the current frame. It closes the dialog when there is nothing more to read in it.
func (c *planDialog) follow(d *dashboard) {
	c.takePlan(d.frame)

	progress := facts.OutcomeOf(d.frame, c.plan)
	if progress == nil {
		return
	}
	c.changeDone = progress.Done

	switch c.command.(type) {
	case model.DeleteTopic:
		// Once the request is written, the deletion queue shows the rest.
		if progress.Written() {
			d.applyOutcome(outcome{close: 1, then: (*dashboard).showDeletion})
		}
	case model.TakeOver:
		hasWarnings := slices.ContainsFunc(progress.Lines, func(l model.PlanLine) bool { return l.Level >= model.Warn })
		if progress.Done && d.frame.Controller.Self && !hasWarnings {
			d.applyOutcome(outcome{close: 1})
		}
	}
}

// takePlan shows the frame's plan if that is a new plan for the dialog's command, and reports whether it did.
func (c *planDialog) takePlan(f *model.Frame) bool {
	p := f.Plan
	if c.confirmed || p == nil || p == c.previousPlan {
		return false
	}
	if c.plan != nil && p.Number == c.plan.Number {
		return false // it is already shown
	}
	if f.Planned != nil && !reflect.DeepEqual(f.Planned, c.command) {
		return false // it belongs to another command
	}

	c.showPlan(f, p)
	return true
}

// showPlan replaces the dialog's plan with p. The confirmation starts over, because the operator has to see a plan before
// confirming it.
func (c *planDialog) showPlan(f *model.Frame, p *model.Plan) {
	c.plan = p
	c.guard.markChanged()
	c.nameInput = newInput("")
	c.nameAccepted = false

	summary, details := planTexts(f, p)
	if deletion, ok := c.command.(model.DeleteTopic); ok && c.writable() {
		summary = shortenDeletionSummary(summary, deletion.Topic)
	}
	c.summary = planPages(summary)
	c.details = planPages(details)
}

// nameToType returns the name that the operator is asked to type. That is the partition if the change affects only
// one, or else the plan's subject.
func (c *planDialog) nameToType() string {
	var scope model.Scope
	switch command := c.command.(type) {
	case model.RunElection:
		scope = command.Scope
	case model.MoveLeaders:
		scope = command.Scope
	}

	if scope.Subject.Kind == model.PartitionSubject {
		return canvas.Clean(scope.Subject.Name())
	}
	return canvas.Clean(c.plan.Confirm)
}

func (c *planDialog) press(d *dashboard, k tea.KeyPressMsg) outcome {
	c.err = ""
	pressed := k.String()
	stage := c.stage()

	// An answer that comes before the plan is taken too, but only to be rejected with an explanation.
	takesAnswer := stage == planAsksAnswer || stage == planAwaited
	// While a name is being typed, or may be about to be, q is just a letter.
	closesOnQ := stage != planAsksName && stage != planAwaited

	switch {
	case pressed == "esc", pressed == "q" && closesOnQ:
		return c.cancel()
	case pressed == "y" && takesAnswer:
		return c.pressAnswer(d, pressed, cmp.Or(c.answer, atOnce))
	case pressed == stepThroughKey.Key && takesAnswer && c.offersStep(d):
		return c.pressAnswer(d, pressed, stepByStep)
	case stage == planAwaited:
		// The remaining keys need a plan.
	case pressed == "tab":
		c.showsDetails = !c.showsDetails
	case pressed == "up", pressed == "down", pressed == "pgup", pressed == "pgdown":
		c.currentPage().scroll.Move(movementOf(k))
	case pressed == "enter" && stage == planAsksName:
		return c.submitName(d)
	case pressed == "enter" && !c.awaitsConfirmation():
		return outcome{close: 1}
	case stage == planAsksName:
		c.nameInput.press(k)
	}
	return outcome{}
}

func (c *planDialog) paste(text string) {
	if c.needsName() {
		c.err = ""
		c.nameInput.insert(text)
	}
}

// submitName checks the typed name. If it is right, the dialog goes on to ask for y or s, or confirms the plan.
func (c *planDialog) submitName(d *dashboard) outcome {
	name := c.nameToType()
	if typed := c.nameInput.value(); typed != name && typed != c.plan.Confirm {
		c.err = words.WithoutTopic(line{{plain, "Type " + name + " to confirm."}}, name, 0).Text()
		return outcome{}
	}

	c.nameAccepted = true
	if c.asksAnswerAfterName(d) {
		return outcome{}
	}
	return c.confirm(d, c.answer)
}

// offersStep reports whether s is a valid answer. It isn't offered again if the operator has already chosen y.
func (c *planDialog) offersStep(d *dashboard) bool {
	return c.answer != atOnce && d.offersStep(c.command)
}

// asksAnswerAfterName reports whether s or y must follow the name. That is so even if the controller is already paused.
// Otherwise an s that is pressed from habit would take the pending step, which may belong to another request.
func (c *planDialog) asksAnswerAfterName(d *dashboard) bool {
	return c.answer == notAnswered && c.offersStep(d)
}

// pressAnswer handles y or s. It confirms the plan, unless the key was typed ahead.
func (c *planDialog) pressAnswer(d *dashboard, pressed string, how answer) outcome {
	if !c.guard.accepts() {
		c.err = "Nothing was written: " + pressed + " was pressed before the plan was ready."
		return outcome{}
	}
	return c.confirm(d, how)
}

// cancel returns the outcome that closes the dialog and discards an unconfirmed plan.
func (c *planDialog) cancel() outcome {
	switch {
	case c.dropsStep():
		return outcome{close: 1, command: model.PreviewDrop{}} // the zero value ends the preview
	case c.awaitsConfirmation():
		return outcome{close: 1, command: model.Withdraw{Number: c.plan.Number}}
	}
	return outcome{close: 1}
}

// confirm confirms the plan. If the operator chose to step, the controller is paused only now, because until now the
// operator could have cancelled.
func (c *planDialog) confirm(d *dashboard, how answer) outcome {
	if c.dropsStep() {
		return outcome{close: 1, command: c.command, confirmed: true}
	}
	if facts.IsStale(d.frame) { // the connection is down, and the dialog already says so
		return outcome{}
	}

	c.confirmed = true
	consent := model.Consent{Number: c.plan.Number, Typed: "y"}
	if c.nameAccepted {
		consent.Typed = c.plan.Confirm
	}
	o := outcome{command: consent, steps: how == stepByStep}

	// If kstate's controller is already paused, the change won't proceed until the operator steps.
	isPaused := d.frame.Mode == model.ControlMode && d.frame.Run == model.Paused
	if isPaused {
		d.pausedForStep = true
	}
	if deletion, ok := c.command.(model.DeleteTopic); ok {
		d.following.AwaitDeletion(d.frame, deletion.Topic)
		if isPaused {
			o.then = (*dashboard).openStepView
		}
	}

	// In these cases the status row reports the progress, so the dialog can close.
	movesLeaders := c.plan.Leaders != nil
	if o.steps || isPaused || movesLeaders {
		o.close = 1
		d.notify(model.Info, "rechecking the plan")
	}
	return o
}

// confirmVerb returns the word for what confirming the plan does.
func (c *planDialog) confirmVerb() string {
	switch c.command.(type) {
	case model.DeleteTopic:
		return "delete"
	case model.CreateTopic:
		return "create"
	case model.RunElection:
		return "elect"
	case model.DropStep:
		return c.plan.Confirm
	}
	return "apply"
}

func (c *planDialog) keys(d *dashboard) []key.Help {
	tab := key.Help{Key: "tab", Desc: c.otherPageLabel()}
	scroll := key.Help{Key: "↑ ↓", Desc: "scroll"}

	switch c.stage() {
	case planAwaited:
		return []key.Help{cancelKey}

	case planAsksName:
		switch {
		case c.asksAnswerAfterName(d):
			return []key.Help{{Key: "enter", Desc: "continue, then s step or y " + c.confirmVerb()}, tab, cancelKey}
		case c.answer == stepByStep:
			return []key.Help{{Key: "enter", Desc: stepThroughKey.Desc}, tab, scroll, cancelKey}
		default:
			return []key.Help{{Key: "enter", Desc: c.confirmVerb()}, tab, scroll, cancelKey}
		}

	case planAsksAnswer:
		switch {
		case c.answer == stepByStep:
			return []key.Help{stepThroughKey, tab, scroll, cancelKey}
		case c.offersStep(d):
			return append(d.answerKeys(c.command, c.confirmVerb()), tab, scroll, cancelKey)
		default:
			return []key.Help{{Key: "y", Desc: c.confirmVerb()}, tab, scroll, cancelKey}
		}

	case planConfirmed:
		if !c.changeDone {
			return []key.Help{tab, {Key: "esc", Desc: "close; kstate keeps watching"}}
		}
	}
	return []key.Help{tab, scroll, closeKey}
}

// otherPageLabel returns the key legend's words for the page that tab switches to.
func (c *planDialog) otherPageLabel() string {
	switch {
	case c.showsDetails:
		return "outcome"
	case !c.writable():
		return "checks"
	case len(c.plan.Writes) == 0:
		return "show request"
	}
	return "show znodes"
}

package confirm

import (
	"cmp"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/widget"
	"kstate/ui/internal/words"
)

// This file handles the keys of the Plan, which asks the operator to confirm a change to a real cluster.
//
// The operator confirms by pressing y or, if data may be lost, by typing a name. If the change supports stepping, the
// operator can press s instead of y to step through it. When a name is required, the choice between y and s comes
// afterwards, because the name may contain those letters.

func (c *Plan) Press(env dialog.Env, k tea.KeyPressMsg) dialog.Outcome {
	c.err = ""
	pressed := k.String()
	if pressed == "esc" {
		return c.Cancel()
	}

	switch c.stage {
	case planAwaited:
		// The guard rejects an answer, because no plan has been drawn, and then ignores its repeats. Other keys do
		// nothing: even q may be the start of a name.
		if how := c.answerOf(env, pressed); how != NotAnswered {
			return c.pressAnswer(env, pressed, how)
		}
		return dialog.Outcome{}

	case planAsksName:
		if pressed == "enter" {
			return c.submitName(env)
		}

	case planAsksAnswer:
		if how := c.answerOf(env, pressed); how != NotAnswered {
			return c.pressAnswer(env, pressed, how)
		}
		if pressed == "q" {
			return c.Cancel()
		}

	case planNotWritable, planConfirmed:
		if pressed == "enter" {
			return dialog.Outcome{Close: 1}
		}
		if pressed == "q" {
			return c.Cancel()
		}
	}

	// The remaining keys browse the plan, or edit the name.
	switch pressed {
	case "tab":
		c.showsDetails = !c.showsDetails
	case "up", "down", "pgup", "pgdown":
		c.currentPage().Scroll.Move(widget.MovementOf(k))
	default:
		if c.needsName() {
			c.nameInput.Press(k)
		}
	}
	return dialog.Outcome{}
}

func (c *Plan) UseOf(env dialog.Env, k tea.KeyPressMsg) dialog.KeyUse {
	if c.needsName() {
		return dialog.TextKey
	}

	answers := c.answerOf(env, k.String()) != NotAnswered
	return dialog.CommandKeyIf(answers || k.String() == "q")
}

// answerOf returns the answer that a key gives, or NotAnswered. A y keeps the choice of an earlier dialog.
func (c *Plan) answerOf(env dialog.Env, pressed string) Answer {
	switch {
	case pressed == "y":
		return cmp.Or(c.answer, AtOnce)
	case pressed == dialog.StepThroughKey.Key && c.offersStep(env):
		return StepByStep
	}
	return NotAnswered
}

// offersStep reports whether s is a valid answer. It isn't offered again if the operator has already chosen y.
func (c *Plan) offersStep(env dialog.Env) bool {
	return c.answer != AtOnce && env.OffersStep(c.command)
}

// pressAnswer handles y or s. It confirms the plan, unless the key was typed ahead or is being held down.
func (c *Plan) pressAnswer(env dialog.Env, pressed string, how Answer) dialog.Outcome {
	if !c.guard.Accepts() {
		c.err = "Nothing was written: " + pressed + " was pressed before the plan was ready."
		return dialog.Outcome{}
	}
	return c.Confirm(env, how)
}

func (c *Plan) Paste(text string) {
	if c.needsName() {
		c.err = ""
		c.nameInput.Insert(text)
	}
}

// nameToType returns the name that the operator is asked to type. That is the partition if the change affects only
// one, or else the plan's subject.
func (c *Plan) nameToType() string {
	var scope model.Scope
	switch confirmed := c.command.(type) {
	case command.RunElection:
		scope = confirmed.Scope
	case command.MoveLeaders:
		scope = confirmed.Scope
	}

	if scope.Subject.Kind == model.PartitionSubject {
		return canvas.Clean(scope.Subject.Name())
	}
	return canvas.Clean(c.plan.Confirm)
}

// submitName checks the typed name. If it is right, the dialog goes on to ask for y or s, or confirms the plan.
func (c *Plan) submitName(env dialog.Env) dialog.Outcome {
	name := c.nameToType()
	if typed := c.nameInput.Value(); typed != name && typed != c.plan.Confirm {
		c.err = words.WithoutTopic(line{{plain, "Type " + name + " to confirm."}}, name, 0).Text()
		return dialog.Outcome{}
	}

	c.stage = planAsksAnswer
	if c.asksAnswerAfterName(env) {
		return dialog.Outcome{}
	}
	return c.Confirm(env, c.answer)
}

// asksAnswerAfterName reports whether s or y must follow the name. That is so even if the controller is already paused.
// Otherwise an s that is pressed from habit would take the pending step, which may belong to another request.
func (c *Plan) asksAnswerAfterName(env dialog.Env) bool {
	return c.answer == NotAnswered && c.offersStep(env)
}

// Cancel returns the outcome that closes the dialog and discards an unconfirmed plan.
func (c *Plan) Cancel() dialog.Outcome {
	switch {
	case c.dropsStep():
		return dialog.Outcome{Close: 1, Command: command.PreviewDrop{}} // the zero value ends the preview
	case c.AwaitsConfirmation():
		return dialog.Outcome{Close: 1, Command: command.Decline{Number: c.plan.Number}}
	}
	return dialog.Outcome{Close: 1}
}

// Confirm confirms the plan. If the operator chose to step, the controller is paused only now, because until now the
// operator could have cancelled.
func (c *Plan) Confirm(env dialog.Env, how Answer) dialog.Outcome {
	if c.dropsStep() {
		return dialog.Outcome{Close: 1, Command: c.command, Confirmed: true}
	}
	if facts.IsStale(env.Frame) { // the connection is down, and the dialog already says so
		return dialog.Outcome{}
	}

	c.stage = planConfirmed
	consent := command.Consent{Number: c.plan.Number, Typed: "y"}
	if planRequiresName(c.plan) {
		consent.Typed = c.plan.Confirm
	}
	o := dialog.Outcome{
		Command: consent,
		Receipt: &c.consent,
		Steps:   how == StepByStep,
		Then:    dialog.FollowChange{Change: c.command},
	}

	// If kstate's controller is already paused, the change won't proceed until the operator steps.
	isPaused := env.Frame.Mode == frame.ControlMode && env.Frame.Run == frame.Paused

	// In these cases the status row reports the progress, so the dialog can close.
	movesLeaders := c.plan.Leaders != nil
	if o.Steps || isPaused || movesLeaders || addsPartitions(c.command) {
		o.Close = 1
		o.Notice = "rechecking the plan"
	}
	return o
}

// addsPartitions reports whether c creates a topic or partitions. That takes a moment, and one line reports it.
func addsPartitions(c command.Command) bool {
	switch c.(type) {
	case command.CreateTopic, command.AddPartitions:
		return true
	}
	return false
}

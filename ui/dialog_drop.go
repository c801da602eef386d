package ui

import (
	"slices"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/story"
)

// A dropDialog asks the operator to confirm that the controller should discard its pending step
// (model.DropStep). Unlike in a planDialog, the plan shown is only a preview. Once the operator
// confirms, the controller executes the command immediately.
type dropDialog struct {
	*planDialog
	prevention bool // the request has one, which tab turns on and off
	hasOther   bool // another request is held, which tab abandons beside the stepped deletions
	previewed  bool // the plan has been asked for
}

// newDropConsent is about the step on the screen.
func newDropConsent(d *dashboard, c model.DropStep) *dropDialog {
	r := d.frame.Request
	prevention := c.Abandon && r != nil && r.Prevention != ""
	c.Position, c.Prevent = d.frame.Position, c.Prevent && prevention
	hasOther := !c.Abandon && d.frame.Stepped != nil && holdsAnotherRequest(d.frame)
	return &dropDialog{planDialog: newConsent(d, c), prevention: prevention, hasOther: hasOther}
}

func (c *dropDialog) drop() model.DropStep { return c.command.(model.DropStep) }

func (c *dropDialog) follow(d *dashboard) {
	f, drop := d.frame, c.drop()
	isPossible := story.MustDrop(f) || (f.Stepped != nil && f.Run == model.Paused)
	if drop.Abandon {
		isPossible = cannotAbandon(d) == ""
	}
	if f.Position != drop.Position || !isPossible {
		d.closeOvertaken(c.cancel())
		return
	}
	if !c.previewed {
		c.previewed = true
		d.sendCommand(model.PreviewDrop(drop))
	}
	if p := planOfDrop(f, drop); p != nil && p != c.plan {
		c.show(f, p)
	}
}

// closeOvertaken closes a question about a held step that has changed, and ignores the keys that were meant for it.
func (d *dashboard) closeOvertaken(closing outcome) {
	d.applyOutcome(closing)
	d.lateKeys.expectLateKeys(time.Now())
	if d.frame.ContinuedAt == 0 { // otherwise the controller says what has become of the step
		d.notify(model.Warn, "too late: the pending step has changed")
	}
}

func (c *dropDialog) press(d *dashboard, k tea.KeyPressMsg) outcome {
	if k.String() != "tab" {
		return c.planDialog.press(d, k)
	}
	drop := c.drop()
	switch {
	case c.hasOther:
		drop.Abandon = !drop.Abandon
		drop.Prevent = drop.Abandon
	case c.prevention:
		drop.Prevent = !drop.Prevent
	default:
		return outcome{}
	}
	c.planDialog = newConsent(d, drop)
	c.previewed = false
	return outcome{}
}

func (c *dropDialog) keys(d *dashboard) []key.Help {
	keys := c.planDialog.keys(d)
	tab := slices.IndexFunc(keys, func(k key.Help) bool { return k.Key == "tab" })
	switch {
	case tab < 0:
	case c.hasOther && c.drop().Abandon:
		keys[tab].Desc = "abandon only yours"
	case c.hasOther:
		keys[tab].Desc = "abandon both"
	case !c.prevention:
		keys = slices.Delete(keys, tab, tab+1)
	case c.drop().Prevent:
		keys[tab].Desc = "allow it"
	default:
		keys[tab].Desc = "prevent it"
	}
	return keys
}

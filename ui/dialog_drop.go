package ui

import (
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// dropConsent is the confirmation for a model.DropStep. Its plan is a preview: the controller carries out the command
// itself, at once.
type dropConsent struct {
	*consent
	prevention bool // the request has one, which tab turns on and off
	previewed  bool // the plan has been asked for
}

// newDropConsent is about the step on the screen.
func newDropConsent(d *dashboard, c model.DropStep) *dropConsent {
	r := d.frame.Request
	prevention := c.Abandon && r != nil && r.Prevention != ""
	c.Position, c.Prevent = d.frame.Position, c.Prevent && prevention
	return &dropConsent{consent: newConsent(d, c), prevention: prevention}
}

func (c *dropConsent) drop() model.DropStep { return c.command.(model.DropStep) }

func (c *dropConsent) follow(d *dashboard) {
	f, drop := d.frame, c.drop()
	if f.Position != drop.Position || drop.Abandon && cannotAbandon(d) != "" || !drop.Abandon && !mustDrop(f) {
		d.applyOutcome(c.cancel())
		d.notify(model.Warn, "too late: the held step has changed")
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

func (c *dropConsent) press(d *dashboard, k tea.KeyPressMsg) outcome {
	if k.String() != "tab" {
		return c.consent.press(d, k)
	}
	if drop := c.drop(); c.prevention {
		drop.Prevent = !drop.Prevent
		c.command, c.plan, c.previewed, c.sight = drop, nil, false, sight{}
	}
	return outcome{}
}

func (c *dropConsent) keys(d *dashboard) []key.Help {
	keys := c.consent.keys(d)
	tab := slices.IndexFunc(keys, func(k key.Help) bool { return k.Key == "tab" })
	switch {
	case tab < 0:
	case !c.prevention:
		keys = slices.Delete(keys, tab, tab+1)
	case c.drop().Prevent:
		keys[tab].Desc = "do not prevent it"
	default:
		keys[tab].Desc = "prevent it"
	}
	return keys
}

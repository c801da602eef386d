package ui

import (
	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/inspect"
)

// inspectView connects the Inspect tab (package inspect) to the dashboard's keys and commands.
type inspectView struct {
	*inspect.Inspector
	requested model.Inspect // zero while none of its panes is shown
	zoomed    bool
}

// stepBackKey replaces ← here, where the arrows move in the tree.
const stepBackKey = "b"

func (v *inspectView) keys() []binding {
	return []binding{
		{Binding: bind("step", "s"), does: "take the next step; in control mode, irreversible steps must be taken in the Step view",
			steps: true, group: runGroup, footer: stepping, disabled: cannotStepForward, run: func(d *dashboard) { d.stepForward(d.stepSize) }},
		{Binding: bind("step back", stepBackKey), does: "step back through the history without affecting the cluster",
			steps: true, group: runGroup, footer: stepping, run: func(d *dashboard) { d.stepBack(d.stepSize) }},
		{Binding: bind("next change", "n"), does: "go to the next row changed by the last step", footer: viewing,
			shownAs: "n", disabled: nothingChanged, run: func(*dashboard) { v.NextChange() }},
		{Binding: bind("find", "/"), does: "find a variable, topic, partition, broker or path", footer: viewing, run: (*dashboard).openPrompt},
		{Binding: bind("open", "right", "l"), does: "expand the row or go to its first child", run: move(canvas.MoveRight)},
		{Binding: bind("close", "left", "h"), does: "collapse the row or go to its parent", run: move(canvas.MoveLeft)},
		{Binding: bind("details", "enter"), does: "expand the row, then switch focus between the tree and the details",
			footer: viewing, label: inspectEnterLabel, run: func(*dashboard) { v.Enter() }},
		{Binding: bind("why", "w"), does: "explain the selected topic, partition, replica or broker (default: the topic being deleted, or the controller)",
			footer: changing, run: (*dashboard).explain},
		{Binding: bind("copy", "y"), does: "copy the row's name, path, data or details", footer: changing, run: open(newCopy)},
	}
}

func inspectEnterLabel(d *dashboard) string {
	switch v := &d.inspector; {
	case v.IsReading() || v.Query() != "":
		return "tree"
	case v.CanOpen():
		return "open"
	}
	return "details"
}

func nothingChanged(d *dashboard) string {
	if !d.inspector.HasChanges() {
		return "no rows are marked as changed"
	}
	return ""
}

func (v *inspectView) draw(a area, _ *model.Frame, _ bool) { v.Draw(a, hasRoomForFrames(a), v.zoomed) }

func (v *inspectView) move(_ *model.Frame, m canvas.Movement) { v.Move(m) }

func (v *inspectView) chosen(*model.Frame) model.Subject {
	if !v.IsSelected() {
		return model.Subject{}
	}
	return v.Cursor().Subject()
}

func (v *inspectView) filter() (string, error) { return v.Query(), nil }
func (v *inspectView) setFilter(text string)   { v.SetQuery(text) }

func (d *dashboard) showsInspect() bool { return d.view == &d.inspector }

// inspect opens the tree at the selected row.
func (d *dashboard) inspect() { d.inspectSubject(d.chosen()) }

func (d *dashboard) inspectController() { d.inspectSubject(model.Subject{}) }

func (d *dashboard) inspectSubject(s model.Subject) {
	d.inspector.Reveal(statetree.IDOf(s))
	d.show(&d.inspector)
}

// syncInspector follows each frame and input. While no pane of Inspect is shown, nothing is worked out or kept for it.
func (d *dashboard) syncInspector() {
	v := &d.inspector
	var wanted model.Inspect
	switch {
	case d.showsInspect():
		v.SetFrame(d.frame)
		wanted = v.Request(d.stepSize)
	case d.stepShowsChanges():
		wanted = model.Inspect{Tree: true, Grain: d.stepSize}
	default:
		v.Release()
	}
	if wanted != v.requested && d.hasFrame() {
		v.requested = wanted
		d.sendCommand(wanted)
	}
}

// drawInspect has the same last rows as the Step view.
func (d *dashboard) drawInspect(a area) {
	d.drawNarration(a.TakeLast(narrationHeight))
	remarks := d.heldStepLines(a.W)
	a.TakeLast(len(remarks)).PutLines(remarks)
	d.inspector.zoomed = d.zoomed
	d.drawView(a, &d.inspector)
}

// drawTreeKeys uses the status row from column x on, where the keys for stepping fill a narrow footer.
func (d *dashboard) drawTreeKeys(a area, x int) int {
	if !d.showsInspect() || !d.pace.Held || a.W >= sideBySide || d.frame.StopReason != "" {
		return x
	}
	for _, h := range d.ranked()[viewing] {
		if x+helpWidthOf(h) <= a.W {
			x = drawKey(a, x, h)
		}
	}
	return x
}

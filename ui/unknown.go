package ui

import (
	"fmt"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

func standbyText(f *model.Frame) string {
	who := "There is no controller"
	if f.Controller.ID >= 0 {
		who = fmt.Sprintf("Broker %d is the controller", f.Controller.ID)
	}
	if f.OnStandby() && f.Past == nil && f.Controller.ID >= 0 {
		return who + "; press M to take over"
	}
	return who + "; kstate has no data until it takes over"
}

// notFound is the error for a name that the frame lacks. A paused controller may not have read it yet.
func notFound(f *model.Frame, noun, name string) error {
	isIn := func(v *model.View) bool { return v != nil && subjectNamed(v, name).Kind != model.NoSubject }
	isInZooKeeper := f.Attention != nil && isIn(f.Attention.View)
	if isInZooKeeper && !isIn(f.View) && !f.Mode.Beside() {
		return fmt.Errorf("%s is in ZooKeeper, but the controller hasn't read it yet", canvas.Clean(name))
	}
	return fmt.Errorf("there is no %s %s", noun, canvas.Clean(name))
}

// asObserved returns a frame with what the znodes show in place of a standby's empty memory. The findings come with
// that. Any other frame is returned as it is.
func asObserved(f *model.Frame) *model.Frame {
	a := f.Attention
	if !f.OnStandby() || a == nil || a.View == nil || a.Unknown != "" {
		return f
	}
	seen := *f
	seen.Mode = model.ObserveMode
	seen.View = a.View
	seen.Brokers = a.View.BrokerStatuses()
	return &seen
}

// unknown says why a view can't show what there is. It is empty if the view can.
func (d *dashboard) unknown(v view) string {
	switch v {
	case &d.home, &d.episodes, &d.graphs, &d.records, &d.inspector, &d.why:
		return ""
	case &d.requests:
		if d.frame.Mode.Beside() {
			return "Only the controller knows which requests it sends to the brokers."
		}
	}
	if d.frame.OnStandby() {
		return standbyText(d.frame) + ". To see the cluster now, run kstate observe."
	}
	if d.frame.Unaware() && v != &d.brokers { // a lab knows its brokers
		return standbyText(d.frame) + "."
	}
	return ""
}

// drawUnknown draws a view without its contents.
func (d *dashboard) drawUnknown(a area, v view, why string) {
	for _, p := range d.pages() {
		if p.view == v {
			a = a.Pane(p.name, d.view == v, "unknown")
		}
	}
	a.PutText(warn, why)
}

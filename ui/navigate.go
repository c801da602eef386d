package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
)

// This file moves the focus between views. A view is one page of the screen, such as the list of topics.

// show opens v as the key of its tab does. If v is a list that was narrowed to some rows, it shows all rows again,
// freshly sorted.
func (d *dashboard) show(v view) {
	var undo func()
	if s, ok := v.(searchable); ok {
		undo = s.unscope()
		s.rankAgain()
	}
	if v != d.view || undo != nil {
		d.goTo(v, undo)
	}
	if v == &d.deletion {
		d.followCursor() // the graphs beside the deletion queue show the topic under its cursor
	}
}

// activate gives the focus to v, which is already visible beside the focused view. Unlike show, it leaves the rows
// of v as they are.
func (d *dashboard) activate(v view) {
	if v != d.view {
		d.goTo(v, nil)
	}
}

// goTo gives the focus to v, and saves the current place for esc. If undo is not nil, it is called on the way back.
func (d *dashboard) goTo(v view, undo func()) {
	d.backStack.push(place{view: d.view, zoomed: d.zoomed, explained: d.why.subject, undo: undo})
	d.focus(v)
}

// focus makes v the view that gets the keys, without saving the way back.
func (d *dashboard) focus(v view) {
	d.view, d.keys, d.zoomed = v, keysIn(v, d.commonKeys), false
	d.deletion.detailed = d.showsSteps()
	d.noteMotion()
	if v != &d.why && d.why.subject.Kind != model.NoSubject { // it would otherwise keep being computed
		d.requestExplanation(model.Subject{})
	}
	d.syncInspector()
}

// back handles esc. It undoes one thing: the first in the switch that applies.
func (d *dashboard) back() {
	switch {
	case d.copying(): // cancel the copying of the cluster into a simulation
		d.sendCommand(model.Rehearse{})
	case isFiltered(d):
		d.setFilter("")
	case d.view == &d.graphs && d.graphs.hasSelection():
		d.graphs.selected = panes.GraphItem{}
	case d.showsInspect() && d.inspector.IsReading():
		d.inspector.Move(canvas.MoveLeft)
	case d.zoomed:
		d.zoomed = false
	case d.leavesTopic(): // the Step view shows one topic: show all again
		d.following.Follow(d.frame, "", true)
	case d.returnsToNow(): // the screen shows the past
		d.sendCommand(model.LookAt{Record: model.Now})
	default:
		d.leaveView()
	}
}

// leaveView returns to the place that goTo saved last, or to Home if there is none.
func (d *dashboard) leaveView() {
	p, ok := d.backStack.pop()
	if !ok {
		p = place{view: &d.home}
	}
	if p.undo != nil {
		p.undo()
	}
	if p.view == &d.why {
		d.requestExplanation(p.explained)
	}
	d.focus(p.view)
	d.zoomed = p.zoomed
}

// cannotGoBack returns why esc is disabled, or "" if it has something to undo.
func cannotGoBack(d *dashboard) string {
	if d.backStack.isEmpty() && d.view == &d.home && !d.zoomed && !isFiltered(d) && !d.returnsToNow() && !d.copying() {
		return "no previous view; press q to quit"
	}
	return ""
}

// reveal opens the list that contains s (a topic, broker, partition or replica), and puts the cursor on it.
func (d *dashboard) reveal(s model.Subject) {
	switch s.Kind {
	case model.TopicSubject:
		d.goTo(&d.topics, d.topics.narrow(nil))
		d.topics.choose(s.Topic)
	case model.BrokerSubject:
		d.goTo(&d.brokers, d.brokers.narrow(nil))
		d.brokers.choose(s.Broker)
	default:
		tp := model.TP(s.Topic, s.Partition)
		d.goTo(&d.partitions, d.partitions.narrow(nil))
		d.partitions.choose(tp)
		d.partitions.replica = nil
		if s.Kind == model.ReplicaSubject {
			d.partitions.replica = &model.Replica{TopicPartition: tp, Broker: s.Broker}
		}
	}
}

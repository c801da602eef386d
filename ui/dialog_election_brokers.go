package ui

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
)

// This file has the election dialog's list of brokers. Every tab that is about a broker shows it beside the preview.

func (e *election) listsBrokers() bool {
	goal := e.chosen().goal
	return e.whatIf || goal == model.DrainLeaders || goal == model.NamedLeader
}

// isAboutCursor reports whether the preview is for the broker under the cursor, which the operator may never have moved.
func (e *election) isAboutCursor() bool {
	isNamed := e.chosen().goal == model.DrainLeaders && e.named.isSet()
	return e.listsBrokers() && !isNamed
}

// listedBrokers returns the brokers that the tab offers. A broker that is down can be drained, but not stopped, and only
// a partition's own replicas can lead it.
func (e *election) listedBrokers(f *model.Frame) sliceSource[int32] {
	var replicas []int32
	if s := e.scopes[e.rowScope].Subject; e.chosen().goal == model.NamedLeader && s.Kind == model.PartitionSubject {
		replicas = f.Cluster().Assignment(model.TP(s.Topic, s.Partition)).Replicas
	}
	listed := sliceSource[int32]{order: cmp.Compare[int32]}
	for i := range f.Brokers {
		switch b := &f.Brokers[i]; {
		case e.whatIf && !facts.IsUp(b):
		case replicas != nil && !slices.Contains(replicas, b.ID):
		default:
			listed.rows = append(listed.rows, b.ID)
		}
	}
	slices.Sort(listed.rows)
	return listed
}

// followCursor drops the preview once the cursor is on another broker.
func (e *election) followCursor(f *model.Frame) {
	if !e.isAboutCursor() || !e.brokers.settle(e.listedBrokers(f)) || e.brokers.cursor == e.broker {
		return
	}
	if b := facts.BrokerOf(f, e.broker); e.whatIf && b != nil && !facts.IsUp(b) {
		e.message = span{warn, "Broker " + itoa(e.broker) + " has stopped; now showing broker " + itoa(e.brokers.cursor) + "."}
	}
	e.broker = e.brokers.cursor
	e.forget()
}

// useCursor gives up what the form has named, because the operator has turned to the list.
func (e *election) useCursor() {
	if !e.isAboutCursor() {
		e.nameTarget(drainTarget{})
	}
}

// isMarked reports whether the preview is about a broker.
func (e *election) isMarked(f *model.Frame, id int32) bool {
	if e.isAboutCursor() {
		return id == e.broker
	}
	b := f.Cluster().Broker(id)
	isInRack := b != nil && b.Rack != "" && b.Rack == e.named.rack
	return isInRack || slices.Contains(e.named.brokers, id)
}

// drawBrokers returns the area beside the list. No row begins with a digit, because digits switch tabs.
func (e *election) drawBrokers(a area, f *model.Frame) area {
	listed := e.listedBrokers(f)
	last, _ := listed.Last()
	w := canvas.Width(" ► broker " + itoa(last) + " ")
	var list area
	if hasRoomForFrames(a) {
		list = a.TakeLeft(w + 2).Stack()
	} else {
		list, a = a.Split(w)
	}
	list = list.Title("Brokers", true, "")
	window := e.brokers // drawing must not move the cursor away from the preview
	for y, id := range window.rows(listed, list.H) {
		st := plain
		if !facts.IsUp(facts.BrokerOf(f, id)) {
			st = bad
			list.Put(1, y, st, "✗")
		}
		list.Put(3, y, st, "broker "+itoa(id))
		if e.isMarked(f, id) {
			list.Put(1, y, plain, "►")
			list.Select(y)
		}
		onClick(list.Sub(0, y, list.W, 1), func(d *dashboard) {
			e.brokers.choose(id)
			e.useCursor()
			e.follow(d)
		})
	}
	e.brokers.top = window.top
	return a
}

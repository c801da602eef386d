package ui

import (
	"slices"

	"kstate/model"
)

// demo is something to try in a lab where nothing is wrong.
type demo struct {
	name, about string
	run         action
}

func demos(f *model.Frame) []demo {
	return []demo{
		{"Watch a topic being deleted", "in slow motion; → steps, ← steps back", (*dashboard).showDeletion},
		{"Elect the preferred leaders", "after a restart; see what changes first", (*dashboard).showElection},
		{"Kill a broker", "see what breaks, why, and what fixes it", (*dashboard).showFailure},
		{model.Plural(len(f.Scenarios), "more exercise"), "each with a goal and hints", open(newPicker)},
	}
}

// welcomes tells that Home offers the demos. A lab with data of its own, or with a goal, has none.
func welcomes(f *model.Frame) bool {
	return f.Mode == model.LabMode && f.Scenario == nil && f.Scenarios != nil && f.Past == nil &&
		(f.Attention == nil || len(f.Attention.Concerns) == 0 && f.Attention.Unknown == "")
}

func (d *dashboard) welcoming() bool { return d.view == &d.home && welcomes(d.frame) }

const (
	welcomeHeight = 6
	ownCluster    = "kstate observe --zookeeper HOST:PORT"
)

func (h *home) drawWelcome(a area, f *model.Frame, focused bool) {
	st, verdict := allClear(f)
	const title = "A simulated cluster: try anything"
	if x := len(title) + 4; x+width(verdict)+4 <= a.w {
		defer a.put(a.w-width(verdict)-3, 0, st, " "+verdict+" ")
	}
	a = a.title(title, focused, "")
	all, rows := demos(f), 1
	if a.w < 76 && a.h >= 3*len(all)+4 {
		a, rows = a.below(1), 3
	}
	for i, x := range all {
		item := a.sub(0, rows*i, a.w, rows)
		end := item.put(3, 0, strong, pad(x.name, len(all[0].name)+1))
		if rows == 1 {
			item.put(end+1, 0, plain, x.about)
		} else {
			item.put(3, 1, plain, x.about)
		}
		item.onRow(focused && i == h.demo, func() { h.demo = i })
		if i == h.demo {
			item.put(1, 0, strong, "►")
			item.sub(0, 0, end, 1).mark(0)
		}
	}
	a = a.below(rows * len(all))
	own := line{{plain, "   "}, {plain, "Your own cluster, read-only: "}, {heading, ownCluster}}
	if rows > 1 {
		a.putLines([]line{own[:2], {own[0], own[2]}})
	} else if width(own.text()) > a.w {
		a.putLine(0, line{own[0], {plain, "Your own: "}, own[2]})
	} else {
		a.putLine(0, own)
	}
}

// slowMotion is the pace of the deletion that is shown.
const slowMotion model.Pace = 2

// showDeletion deletes the topic with the most replicas, in slow motion.
func (d *dashboard) showDeletion() {
	var largest *model.Topic
	for t := range d.frame.Cluster().Topics() {
		if n := replicaCount(t); n <= mostDots && (largest == nil || n > replicaCount(largest)) {
			largest = t
		}
	}
	if largest == nil {
		d.say(model.Info, "there is no small topic to delete; C creates one, and X resets the lab")
		return
	}
	d.slowed = largest.Name
	d.do(model.SetPace{Pace: slowMotion})
	d.do(model.Continue{})
	d.do(model.DeleteTopic{Topic: largest.Name})
}

// endSlowMotion lets the controller run as usual once the deletion that was shown is over.
func (d *dashboard) endSlowMotion() {
	if f := d.frame; d.slowed != "" && f.Past == nil && !f.Cluster().KnowsTopic(d.slowed) {
		d.slowed = ""
		d.do(model.SetPace{})
		d.do(model.Continue{})
	}
}

// leadingBroker is the live one with the most leaders, or nil.
func leadingBroker(f *model.Frame) *model.BrokerStatus {
	live := slices.DeleteFunc(slices.Clone(f.Brokers), func(b model.BrokerStatus) bool { return b.State != model.BrokerLive })
	if len(live) == 0 {
		return nil
	}
	return new(slices.MaxFunc(live, func(a, b model.BrokerStatus) int { return a.Leads - b.Leads }))
}

func (d *dashboard) showFailure() {
	if b := leadingBroker(d.frame); b != nil {
		d.do(model.KillBroker{Broker: b.ID})
	}
}

// showElection restarts a broker first, so that there is something to elect.
func (d *dashboard) showElection() {
	b := leadingBroker(d.frame)
	if b == nil || b.Leads == 0 || len(d.frame.Brokers) == 1 {
		open(newElection)(d)
		return
	}
	says := question{name: "Restarting broker " + itoa(b.ID),
		lines: []string{"It hands its leaders to the other brokers.", "When it is back, an election can return them."}}
	d.settle(outcome{command: model.RestartBroker{Broker: b.ID}, open: &restarting{says, b}})
}

// restarting waits until a broker is back and in sync, and then gives way to the election.
type restarting struct {
	question
	before *model.BrokerStatus
}

func (r *restarting) follow(d *dashboard) {
	f, id := d.frame, r.before.ID
	if b := brokerOf(f, id); b == nil || b.State != model.BrokerLive || b.Epoch == r.before.Epoch {
		return
	}
	for _, p := range allPartitions(f, nil) {
		if slices.Contains(p.Assignment.Replicas, id) && !slices.Contains(p.ISR(), id) {
			return
		}
	}
	if f.Attention != nil && f.Attention.UnderReplicated == 0 { // the election begins on what the findings call for
		d.settle(outcome{close: 1, open: newElection(d)})
	}
}

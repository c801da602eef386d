package ui

import (
	"cmp"
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/story"
)

// dashboard is the state of the screen. What the cluster looks like comes from
// outside, in frames.
type dashboard struct {
	onCommand  func(model.Command)
	zone       *time.Location
	w, h       int
	frame      *model.Frame // noFrame until the first one arrives
	pace       pace
	trends     healthTrends
	flags      clusterFlags
	tabs       []tab
	commonKeys []binding // the keys of every view
	keys       []binding // the keys of the current view
	view       view
	backStack  backStack
	drivingLog view // the log whose cursor has chosen the moment; nil if the cursors follow it
	zoomed     bool // the view has the whole screen

	following story.Following
	steps     stepQueue
	stepSize  model.Grain
	demo      *demoRun // nil if none runs

	home       home
	episodes   episodeList
	replicas   replicaMap
	graphs     graphs
	topics     topicList
	partitions partitionList
	brokers    brokerList
	deletion   deletionList
	requests   requests
	records    recordList
	inspector  inspector

	dialogs       dialogStack
	handlingEnter bool // enter is being handled in a dialog, where it submits or chooses, but never means yes
	prompt        *input
	notices       noticeBoard
	pauseReminder pauseReminder

	terminal terminalControl

	canvas  canvas
	content string
	dirty   bool
}

var noFrame = &model.Frame{}

func (d *dashboard) hasFrame() bool { return d.frame != noFrame }

// newDashboard opens on Home. wake is that of a finder.
func newDashboard(onCommand func(model.Command), zone *time.Location, wake func()) *dashboard {
	if zone == nil {
		zone = time.Local
	}
	d := &dashboard{onCommand: onCommand, frame: noFrame, zone: zone, records: recordList{zone: zone}, episodes: episodeList{zone: zone}, canvas: canvas{theme: newTheme("", false)}, dirty: true}
	d.home.init(concernRows, wake)
	d.topics.init(topicRows, wake)
	d.partitions.init(partitionRows, wake)
	d.replicas.init(partitionRows, wake)
	d.brokers.init(brokerRows, wake)
	d.deletion.init(deletionRows, wake)
	d.requests.init(requestRows, wake)
	d.episodes.init(episodeRows, wake)
	d.records.init(recordRows, wake)
	d.episodes.follows, d.records.follows = true, true
	d.graphs.Following, d.graphs.pace, d.deletion.following = &d.following, &d.pace, &d.following
	d.inspector.pace = &d.pace
	d.inspector.flags = &d.flags
	d.graphs.stepSize = &d.stepSize
	d.stepSize = model.EffectGrain
	d.tabs = tabTable(d)
	d.commonKeys = keyTable(d)
	d.focus(&d.home)
	return d
}

// sendCommand passes a command on, if there is one.
func (d *dashboard) sendCommand(c model.Command) {
	switch c := c.(type) {
	case nil:
		return
	case model.DeleteTopic:
		if !planned(d, c) {
			d.following.AwaitDeletion(d.frame, c.Topic)
			d.show(&d.graphs)
		}
	case model.Travel, model.LookAt, model.Continue:
		d.drivingLog = nil
	}
	d.onCommand(c)
}

func (d *dashboard) resize(w, h int) { d.w, d.h, d.dirty = w, h, true }

// setFrame shows a newer frame.
func (d *dashboard) setFrame(f *model.Frame) {
	switched := d.hasFrame() && (d.frame.Original == nil) != (f.Original == nil)
	begun := d.dialogs.top()
	if switched || d.hasFrame() && d.frame.Resets != f.Resets {
		d.resetForNewCluster()
	}
	d.followMoment(f)
	d.frame, d.dirty = f, true
	d.pace.note(f)
	d.trends.note(f.Present())
	d.following.Update(f)
	d.notices.receive(f)
	if switched && begun != nil {
		d.notify(model.Warn, `"`+begun.title()+`" was closed, because the dashboard has switched between copy and original`)
	}
	d.dialogs.reopenRefused(f.Notices)
	d.runQueuedStep()
	d.followDemo()
	d.updateTopDialog()
	d.notices.expire(f.Present().Now)
}

// resetForNewCluster keeps the view and the selection between a cluster and its copy, or over a reset.
// It closes the dialogs: what was begun for one must not be done to the other.
func (d *dashboard) resetForNewCluster() {
	d.dialogs = dialogStack{}
	d.backStack = backStack{}
	d.episodes.moved = false
	d.records.narrow(nil)
	d.following.Restart()
	if !d.demoPrepares() { // a demo begins with a reset
		d.steps = stepQueue{}
		d.demo = nil
	}
	d.trends = healthTrends{}
	for _, p := range d.pages() {
		if v, ok := p.view.(searchable); ok {
			v.forget()
		}
	}
	d.look(d.inspector.subject, d.inspector.why)
}

// press handles a key: a dialog gets it first, then the filter prompt, then the view.
func (d *dashboard) press(k tea.KeyPressMsg) {
	d.dirty = true
	d.notices.dismiss()
	d.dialogs.forgetSubmitted()
	d.keepPaused()
	d.pauseReminder.keyPressed(liveFrame(d.frame))
	switch s := k.String(); {
	case s == "ctrl+c" && (d.prompt == nil || d.tooSmall()):
		d.interrupt()
	case d.tooSmall() && !d.isAskingToQuit(): // nobody would see what a key does
		if s == "q" {
			d.quit()
		}
	case d.dialogs.len() > 0:
		d.pressDialog(k)
	case d.prompt != nil:
		d.pressPrompt(k)
	default:
		d.pressView(k)
	}
}

// keepPaused tells a controller whose pause is running out that the operator is still there.
func (d *dashboard) keepPaused() {
	if liveFrame(d.frame).ContinuesAt > 0 {
		d.onCommand(model.KeepPaused{})
	}
}

// liveFrame is the present of the cluster itself, whether the screen shows that, the past or a copy.
func liveFrame(f *model.Frame) *model.Frame { return cmp.Or(f.Original, f.Present()) }

// interrupt quits at once, unless the cluster would lose its controller.
func (d *dashboard) interrupt() {
	if d.inControlMode() {
		d.dialogs = dialogStack{}
		d.quit()
	} else {
		d.terminal.request(tea.Quit)
	}
}

func (d *dashboard) pressDialog(k tea.KeyPressMsg) {
	d.handlingEnter = k.String() == "enter"
	d.applyOutcome(d.dialogs.top().press(d, k))
	d.handlingEnter = false
}

func (d *dashboard) pressView(k tea.KeyPressMsg) {
	b := d.bindingOf(k)
	if b == nil {
		d.notify(model.Info, shownKey(k.String())+" does nothing here; ? lists all keys")
		return
	}
	if !b.steps {
		d.steps = stepQueue{}
	}
	if v, ok := d.view.(searchable); ok && d.hasFrame() && b.group != viewGroup && k.String() != "esc" {
		v.await(d.frame)
	}
	b.try(d)
}

// paste puts text into the field that has the keyboard. It never counts as keys.
func (d *dashboard) paste(text string) {
	d.dirty = true
	switch g, takes := d.dialogs.top().(pasted); {
	case d.tooSmall():
	case takes:
		g.paste(text)
	case d.prompt != nil:
		d.prompt.insert(text)
		d.setFilter(d.prompt.value())
	default:
		d.notify(model.Info, "the pasted text was ignored; press / or : first")
	}
}

// updateTopDialog lets the dialog that has the keyboard catch up with the frame.
func (d *dashboard) updateTopDialog() {
	if g, ok := d.dialogs.top().(follower); ok {
		g.follow(d)
	}
}

// inControlMode tells that kstate runs in control mode, even if the screen shows a copy.
func (d *dashboard) inControlMode() bool {
	return cmp.Or(d.frame.Original, d.frame).Mode == model.ControlMode
}

// isAskingToQuit tells that kstate asks whether to quit.
func (d *dashboard) isAskingToQuit() bool {
	q, ok := d.dialogs.top().(*question)
	return ok && q.do.quit
}

// applyOutcome does what a dialog asks for.
func (d *dashboard) applyOutcome(o outcome) {
	if d.handlingEnter && d.needsYes(o) {
		o = outcome{open: newChangeQuestion(o)}
	}
	if o.command != nil {
		d.dialogs.popSubmitted(o.close, d.frame.Present().Now, d.notices.lastSeq())
	} else {
		d.dialogs.pop(o.close)
	}
	if planned(d, o.command) {
		o.open = newConsent(d, o.command)
	} else if g := guard(d.frame, o.command); g != nil && !o.confirmed {
		o.open, o.command = g, nil
	} else if _, moves := o.command.(model.MoveLeaders); moves && o.open == nil {
		o.open = newBatches(d, nil, nil)
	}
	d.sendCommand(o.command)
	if o.open != nil {
		d.dialogs.push(o.open)
	}
	if o.then != nil {
		o.then(d)
	}
	if o.quit {
		d.terminal.request(tea.Quit)
	}
	d.updateTopDialog()
}

// quit asks first if something would be lost: a controller, or the copy of a moment that does not come again.
func (d *dashboard) quit() {
	if d.inControlMode() || d.frame.Original != nil || d.frame.ForkOf != nil {
		d.dialogs.push(newQuit(d))
		return
	}
	d.terminal.request(tea.Quit)
}

func (d *dashboard) togglePause() {
	if d.frame.Run == model.Paused {
		d.sendCommand(model.Continue{})
	} else {
		d.sendCommand(model.Pause{})
	}
}

// isFiltered tells whether a filter hides rows of the current view.
func isFiltered(d *dashboard) bool {
	text, _ := d.filter()
	return text != ""
}

// filter is that of the current view.
func (d *dashboard) filter() (text string, invalid error) {
	if v, ok := d.view.(searchable); ok {
		return v.filter()
	}
	return "", nil
}

func (d *dashboard) setFilter(text string) { d.view.(searchable).setFilter(text) }

func (d *dashboard) nextBad() {
	if !d.view.(searchable).nextBad(d.frame) {
		d.notify(model.Info, "no row in this list has a problem")
	} else {
		d.lookAtCursor(d.view)
	}
}

func (d *dashboard) openPrompt() {
	text, _ := d.filter()
	in := newInput(text)
	d.prompt = &in
}

// pressPrompt handles a key while a filter is typed. The rows follow each key.
func (d *dashboard) pressPrompt(k tea.KeyPressMsg) {
	switch k.String() {
	case "enter", "up", "down", "tab":
		if _, invalid := d.filter(); invalid == nil {
			d.prompt = nil
		}
	case "esc", "ctrl+c":
		d.setFilter("")
		d.prompt = nil
	default:
		d.prompt.press(k)
		d.setFilter(d.prompt.value())
	}
}

package ui

import (
	"cmp"
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/inspect"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A dashboard holds the state of the terminal UI. It draws frames and turns the operator's
// keypresses into commands.
//
// A frame is an immutable snapshot of everything that can be shown about a Kafka cluster and its
// controller. It describes the present, a point in the recorded history (Frame.Past is set), or a
// simulated copy of a cluster on which changes can be tested safely (Frame.Original is set). A view
// is one page of the UI.
//
// A dashboard is not safe for concurrent use. Its input and command handlers are in dashboard_*.go.
type dashboard struct {
	// Set at the start.
	onCommand  func(model.Command) // receives each command; must not block
	zone       *time.Location      // for the times on the screen
	flags      words.ClusterFlags  // connection flags for the shell commands that the screen suggests
	tabs       []tab
	commonKeys []binding // the keys that work in every view

	// The newest frame, and what has been derived from the frames so far.
	frame      *model.Frame        // noFrame until the first one arrives
	pace       narration.Pace      // whether the controller is paused or slow enough to show single steps
	motion     motion              // the animation of the marks in the graphs
	following  story.Following     // the topic or election whose progress the Step tab shows
	shownSteps narration.StepCache // caches the steps before and after the frame
	charts     healthCharts

	refusedForecast *model.Forecast // the last forecast of the next step that had the wrong step size
	listenerWait    listenerWait

	// The views. Each keeps its own cursor, filter and scroll position.
	home       homeView
	episodes   episodeList // the log with one row for each controller event
	records    recordList  // the log with one row for each input or step of the controller
	replicas   replicaMap
	graphs     graphsView // the state machines of partitions and replicas, in the Step tab
	topics     topicList
	partitions partitionList
	brokers    brokerList
	deletion   deletionList // the topics that are queued for deletion
	requests   requestList  // from the controller to the brokers
	inspector  inspectView  // the tree of the controller's memory and the znodes
	why        whyView

	// Where the operator is.
	view      view      // the focused view: a pointer to one of the fields above
	keys      []binding // commonKeys, merged with the keys of that view
	zoomed    bool      // that view fills the screen
	backStack backStack // where esc returns to

	// Moving the cursor of a log shows the cluster as it was at that row. drivingLog is the log that
	// has chosen the time in this way, or nil. The cursor of any other log follows the time on the screen.
	drivingLog view

	// What the operator is doing.
	dialogs     dialogStack
	prompt      *input   // the filter being edited, or nil
	demo        *demoRun // the guided demo in progress, or nil
	closingCopy bool     // the screen still shows a copy, but commands already reach its original

	// Keyboard input.
	pressedKey    string   // the key that is being handled; empty for a click or a frame
	handlingEnter bool     // a dialog is handling enter, which is not enough to confirm a change
	lateKeys      lateKeys // catches keys that were meant for a dialog or a pause that has just ended

	// Stepping through the controller's work.
	steps          stepQueue      // keys that single-step the controller, and have had no result yet
	stepSize       model.Grain    // how far ← and → step
	visibleWarning visibleWarning // keeps a key from erasing data before its warning has been read
	pausedForStep  bool           // the last pause is for a change that the operator has confirmed

	// Messages to the operator.
	notices       noticeBoard
	pauseReminder pauseReminder
	seenDrop      *model.Notice // the last Frame.Dropped at which a key was pressed

	// The screen.
	terminal    terminalControl
	payloads    dump.Payloads // formats znode data for the dialogs
	w, h        int           // the size of the terminal, in cells
	canvas      canvas.Canvas
	focusedArea area   // where the view or dialog that has the keyboard was last drawn
	content     string // the canvas as last encoded for the terminal
	dirty       bool   // content is out of date
}

// noFrame stands in until the first frame arrives, so that dashboard.frame is never nil.
var noFrame = &model.Frame{}

func (d *dashboard) hasFrame() bool { return d.frame != noFrame }

// newDashboard returns a dashboard that shows the Home view. A nil zone means local time.
//
// Long lists are filtered and sorted in the background. onSearchDone is called from another
// goroutine when such a search ends, and should cause a redraw. If it is nil, searches run
// synchronously.
func newDashboard(onCommand func(model.Command), zone *time.Location, onSearchDone func()) *dashboard {
	if zone == nil {
		zone = time.Local
	}
	d := &dashboard{
		onCommand: onCommand,
		frame:     noFrame,
		zone:      zone,
		records:   recordList{zone: zone},
		episodes:  episodeList{zone: zone},
		inspector: inspectView{Inspector: inspect.New(zone)},
		stepSize:  model.EffectGrain,
		canvas:    canvas.Canvas{Theme: canvas.NewTheme("", false)},
		dirty:     true,
	}

	d.home.init(concernRows, onSearchDone)
	d.topics.init(topicRows, onSearchDone)
	d.partitions.init(partitionRows, onSearchDone)
	d.replicas.init(partitionRows, onSearchDone)
	d.brokers.init(brokerRows, onSearchDone)
	d.deletion.init(deletionRows, onSearchDone)
	d.requests.init(requestRows, onSearchDone)
	d.episodes.init(episodeRows, onSearchDone)
	d.records.init(recordRows, onSearchDone)

	// The logs scroll to new rows, like tail -f.
	d.episodes.followsLastRow = true
	d.records.followsLastRow = true

	// A view is drawn without access to the dashboard, so it gets pointers to the state that it shares.
	d.graphs.Following = &d.following
	d.deletion.following = &d.following
	d.why.flags = &d.flags

	d.tabs = tabTable(d)
	d.commonKeys = keyTable(d)
	d.focus(&d.home)
	return d
}

func (d *dashboard) resize(w, h int) {
	d.w = w
	d.h = h
	d.dirty = true
	d.syncInspector() // whether the Step tab has room for its pane of changes depends on the size
}

// setFrame makes f the current frame, and updates everything that depends on frames.
func (d *dashboard) setFrame(f *model.Frame) {
	// Handle whatever depends on a comparison with the previous frame.
	wasCopy := d.frame.Original != nil
	isCopy := f.Original != nil
	switchedCluster := d.hasFrame() && isCopy != wasCopy
	wasReset := d.hasFrame() && f.Resets != d.frame.Resets
	openDialog := d.dialogs.top()
	if switchedCluster || wasReset {
		d.resetForNewCluster()
	}
	d.anticipateLateKeys(f)
	d.syncLogCursors(f)
	d.charts.record(d.frame, f)

	d.frame = f
	d.dirty = true

	// Update the state that is derived from frames.
	d.pace.Update(f)
	d.listenerWait.update(liveFrame(f))
	d.following.Update(f)
	d.updateMotion()
	d.syncInspector()

	// Report what has happened.
	d.notices.receive(f)
	if switchedCluster && openDialog != nil {
		d.notify(model.Warn,
			`"`+openDialog.title()+`" was closed because the dashboard switched between the copy and the original`)
	}
	d.dialogs.reopenRefused(f.Notices) // a form whose command has failed comes back, with the error

	// Continue whatever was waiting for a frame. These calls may send commands.
	d.runQueuedStep()
	d.requestForecast()
	d.advanceDemo()
	d.updateTopDialog()

	d.notices.expire(f.Present().Now)
}

// anticipateLateKeys checks whether a playback of the history, or a pause, has ended by itself in
// the next frame. The operator may be about to press a key for it that would now do the opposite.
func (d *dashboard) anticipateLateKeys(next *model.Frame) {
	wasPlaying := d.frame.Past != nil && d.frame.Run == model.Running
	if wasPlaying && next.Past == nil && next.Mode == model.ControlMode {
		d.lateKeys.expectLatePause()
	}

	if next.ContinuedBecause == model.RequestEnded && next.ContinuedAt != d.frame.Present().ContinuedAt {
		d.lateKeys.expectLateResume()
		d.steps.cancelForward()
	}
}

// updateMotion updates the animation in the graphs. It is called for each new frame, and when another
// view is shown.
func (d *dashboard) updateMotion() {
	d.motion.observeFrame(d.frame, &d.following, d.shownStory(), d.pace.IsPaused(d.frame))
}

// resetForNewCluster drops the state that belongs to the previous cluster, after a switch between a
// copy and its original, or a reset of a simulated cluster. That includes the dialogs: a change that
// was begun for one cluster must not be applied to another. The focused view and its selection stay.
func (d *dashboard) resetForNewCluster() {
	// Cancel what the operator was doing.
	d.dialogs = dialogStack{}
	d.backStack = backStack{}
	d.steps = stepQueue{}
	d.closingCopy = false
	if !d.demoIsStarting() { // a demo that is starting has asked for this reset, and must survive it
		d.demo = nil
	}

	// Forget what was derived from the previous cluster's frames.
	d.following.Restart()
	d.shownSteps = narration.StepCache{}
	d.charts.forgetCopy()
	d.motion.stop()

	// Reset the views.
	d.home.unpin()        // its cursor returns to the worst finding
	d.episodes.unpin()    // its cursor returns to the newest row
	d.records.narrow(nil) // show all records
	for _, page := range d.allPages() {
		if v, ok := page.view.(searchable); ok {
			v.forget() // drop cached search results
		}
	}
	d.inspector.Release()

	// A copy and its original each remember the last request of the Inspect and Why views, so repeat
	// the current ones.
	d.sendCommand(d.inspector.requested)
	d.requestExplanation(d.why.subject)
}

// liveFrame returns the present state of the original cluster, even if f shows the past or a copy.
func liveFrame(f *model.Frame) *model.Frame { return cmp.Or(f.Original, f.Present()) }

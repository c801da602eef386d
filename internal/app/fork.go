package app

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/util/progress"
	"kstate/model"
)

// The operator can continue from any moment of a cluster's history in a copy, which is a lab that
// starts with the znodes of that moment. The copy gets its controller in one of two ways:
//
//   - If kstate ran the controller, the copy gets a fork of it (debugger.Fork), which has the same
//     in-memory state and continues at the same step.
//   - Otherwise, or if the fork can't be made, a new controller takes over in the copy.
//
// A forkPoint collects what is known about the moment, and this file starts the lab from it.

// maxNamedTopics is how many topics a copy's greeting names.
const maxNamedTopics = 3

// A labCopy holds a running simulated copy of a cluster, or the error that prevented it from starting.
type labCopy struct {
	Screen
	err       error
	stop      func()
	noticeSeq uint64 // the last of its notices that has been shown or skipped

	// The notice that the operator sees when the copy opens.
	greeting string
	level    model.Level

	// What the dashboard needs to compare the copy with the original.
	forkedAt       int              // see model.Frame
	forkedView     *model.View      // see model.Frame
	finalAttention *model.Attention // the findings at the end of a replay, whose frame has none

	// A reset calls recreate with the latest breakpoints, so that they survive it as in any lab.
	breakpoints []model.Breakpoint
	recreate    func(context.Context, []model.Breakpoint) labCopy
}

// startCopyAt starts a copy of the cluster that a frame shows, without its secrets. The copy ends with ctx.
func startCopyAt(ctx context.Context, snapshot snapshotFunc, shown *model.Frame, opt TimeOptions) labCopy {
	snap, err := snapshot(ctx)
	if err != nil {
		return labCopy{err: err}
	}
	point, err := forkPointOf(shown, snap.Fork().Znodes)
	if err != nil {
		return labCopy{err: err}
	}
	point.given = snap.Config.Settings

	c := point.startCopy(ctx, opt)
	if warning := halfDeletedWarning(snap); warning != "" && !point.hasFork() {
		c.level = model.Warn
		c.greeting = warning
	}
	c.recreate = func(ctx context.Context, breakpoints []model.Breakpoint) labCopy {
		frame := *shown
		frame.Breakpoints = breakpoints
		return startCopyAt(ctx, fixedSnapshot(snap), &frame, opt)
	}
	if shown.Mode.Replays() {
		c.finalAttention = auditEndOfReplay(shown, snap)
	}
	return c
}

// fixedSnapshot returns a snapshotFunc for a cluster that doesn't change.
func fixedSnapshot(snap *state.Snapshot) snapshotFunc {
	return func(context.Context) (*state.Snapshot, error) { return snap, nil }
}

// auditEndOfReplay returns the findings for a recording's last moment, whose state is snap.
func auditEndOfReplay(shown *model.Frame, snap *state.Snapshot) *model.Attention {
	if snap.Znodes.Find(model.TopicsPath) == nil {
		return &model.Attention{Unknown: "the znodes of its last moment were not recorded"}
	}
	return new(analysis.Auditor).At(shown.Present(), analysis.Snapshot{Snapshot: *snap})
}

// halfDeletedWarning returns a warning if some topics look half deleted, or else "". In a copy with a
// new controller, the brokers have all of their logs, even those that the real brokers have deleted.
func halfDeletedWarning(snap *state.Snapshot) string {
	topics := slices.Sorted(maps.Keys(state.ClusterOf(snap).HalfDeleted()))
	if len(topics) == 0 {
		return ""
	}
	return "this is a copy, which can't show data loss from an unfinished deletion of " + model.FirstOf(topics, maxNamedTopics, ", ")
}

// startCopy starts the lab and its Screen, which end with ctx.
func (o *forkPoint) startCopy(ctx context.Context, opt TimeOptions) labCopy {
	c := labCopy{forkedAt: o.record, forkedView: o.shown.View, breakpoints: o.shown.Breakpoints}
	c.level, c.greeting = o.greeting()

	l, err := o.start(ctx, opt)
	if err != nil {
		return labCopy{err: err}
	}
	context.AfterFunc(ctx, func() { _ = l.Close() }) // it has no recording that could fail

	// The brokers' failures and the breakpoints must not interfere with a new controller's takeover.
	// A fork needs no takeover, so it has them already.
	if !o.hasFork() {
		if tookOver := l.awaitTakeover(ctx); !tookOver {
			c.greeting = "this is a copy, but its new controller cannot take over"
		}
		o.reproduceFailures(ctx, l.Cluster())
		o.copyBreakpoints(l.opt.Time.Breakpoints)
	}

	latest, _ := l.Session().Frame(ctx)
	c.Screen = withHistory(ctx, l.sessionScreen(), l.snapshot, l.timeOptions())
	c.noticeSeq = latest.Notices.Seq() // skips the notices about setting up the copy
	return c
}

// greeting returns the notice that the operator sees when the copy opens.
func (o *forkPoint) greeting() (model.Level, string) {
	var text string
	switch {
	case o.forkErr != nil:
		text = "this copy has a new controller: " + o.forkErr.Error()
	case !o.hasFork():
		text = "this is a copy with simulated brokers and a new controller; = compares"
	case !o.startsPaused():
		text = "this is a copy with simulated brokers; press = to compare"
	case o.fork.Record < o.record:
		text = "this is a copy, paused before the step that was in progress"
	default:
		text = "this is a copy, paused before the same step; press F to inject a fault"
	}

	// Missing configs deserve a warning, because they decide whether records are lost.
	if topics := o.topicsWithoutConfigs(); topics != nil {
		return model.Warn, "the journal has no settings for " + model.FirstOf(topics, maxNamedTopics, ", ") + ", so defaults are used; " + text
	}
	return model.Info, text
}

// start starts the lab, which then owns the fork's engine. If it fails, it closes that engine.
func (o *forkPoint) start(ctx context.Context, t TimeOptions) (l *Lab, err error) {
	origin := &model.ForkOrigin{Source: o.shown.Source, At: o.shown.Now}
	if o.shown.ForkOf != nil {
		origin.Source = o.shown.ForkOf.Source
	}
	opt := LabOptions{
		ForkOf:      origin,
		Settings:    o.shown.Settings,
		Given:       o.given,
		KeepLeaders: true,
		Paused:      o.startsPaused(),
		Time:        TimeOptions{HistoryBytes: t.HistoryBytes, Breakpoints: &debugger.Breakpoints{}},
	}
	if t.labOptions != nil {
		opt.Cluster = t.labOptions()
	}
	if o.hasFork() {
		opt.forkPoint = o
		o.copyBreakpoints(opt.Time.Breakpoints)
	}

	err = o.configureCluster(ctx, &opt.Cluster)
	if err == nil {
		l, err = StartLab(ctx, opt)
	}
	if err != nil && o.hasFork() {
		o.fork.Engine.Close()
	}
	return l, err
}

// configureCluster sets the znodes, the brokers and the logs of the copy in c.
func (o *forkPoint) configureCluster(ctx context.Context, c *lab.Options) error {
	tree := o.tree.Fork()
	protocol := model.NoIBP
	if o.hasFork() {
		cfg := o.fork.Engine.Config()
		protocol = cfg.IBP
		c.Listener = cfg.InterBrokerListener

		// The controller may be registered like a broker, but no simulated broker may take its place.
		c.NoBrokers = []int32{cfg.ID}
		tree.Remove(model.BrokerIDPath(cfg.ID))
	}

	// The copy can do without the brokers' dynamic configs, but not without any other znode.
	masked, _ := state.SnapshotOf(tree, nil).WithoutSecrets()
	initialZnodes, unreadable := labZnodes(ctx, masked)
	for _, path := range unreadable {
		if !strings.HasPrefix(path, model.ConfigBrokersPath) {
			return fmt.Errorf("permission denied on %s", path)
		}
	}
	c.Znodes = initialZnodes
	c.Brokers = 1 // any number but 0 gives each registered broker a simulated one
	for _, b := range o.shown.Brokers {
		c.Spare = append(c.Spare, b.ID)
	}

	logs := o.logs()
	inheritedSetup := c.Setup
	c.Setup = func(id int32, s *broker.Settings) {
		s.InterBrokerProtocol = protocol
		if inheritedSetup != nil {
			inheritedSetup(id, s)
		}
		s.Logs = logs.readable[id]
		s.LostLogs = logs.lost[id]
	}
	return nil
}

// reproduceFailures makes the simulated brokers fail like the original ones. It ignores errors,
// because the dashboard's list of brokers shows the result.
func (o *forkPoint) reproduceFailures(ctx context.Context, l *lab.Lab) {
	for _, c := range o.failureCommands() {
		if start, ok := c.(model.StartBroker); ok {
			go func() { _ = l.Cluster().Start(ctx, start.Broker) }() // it waits until it can register
		} else {
			_, _ = l.Operate(ctx, c)
		}
	}
}

// copyBreakpoints adds the original's breakpoints as new ones, without their hits.
func (o *forkPoint) copyBreakpoints(to *debugger.Breakpoints) {
	for _, b := range o.shown.Breakpoints {
		b.ID = 0
		b.Hits = 0
		_ = to.Set(model.SetBreakpoint{Breakpoint: b}) // it is valid, and isn't saved to a file
	}
}

// awaitTakeover waits until all brokers have responded to a new controller. It returns false if the
// controller reports an error instead, or takes more than a minute.
func (l *Lab) awaitTakeover(ctx context.Context) bool {
	session := l.Session()
	ctx, cancel := l.clock.WithTimeout(ctx, time.Minute)
	defer cancel()

	starting := progress.Begin(ctx, "starting a new controller", progress.Steps)
	defer starting.End()
	var notifying *progress.Task // begins once the controller has only the brokers to wait for
	defer func() { notifying.End() }()

	isError := func(n model.Notice) bool { return n.Level == model.Error }
	for {
		f, err := session.Frame(ctx)
		if err != nil || slices.ContainsFunc(f.Notices, isError) {
			return false
		}
		recordsSoFar := int(f.Position) - 1 // Position is that of the next record, counted from 1
		starting.Set(recordsSoFar, unknownTotal)

		if recordsSoFar > 0 && isBetweenEvents(&f) {
			caughtUp := countCaughtUp(&f)
			if caughtUp == len(f.Channels) {
				return true
			}
			if notifying == nil {
				notifying = progress.Begin(ctx, "notifying the brokers", progress.Brokers)
			}
			notifying.Set(caughtUp, len(f.Channels))
		}

		select {
		case <-session.Frames():
		case <-ctx.Done():
		}
	}
}

// isBetweenEvents reports whether the controller has no step to take.
func isBetweenEvents(f *model.Frame) bool { return f.At == nil }

// countCaughtUp counts the brokers that have responded to all of the controller's requests. It
// includes unresponsive brokers, which aren't worth waiting for.
func countCaughtUp(f *model.Frame) (n int) {
	for _, c := range f.Channels {
		if c.Depth == 0 || c.Silent(f.Now) > 0 {
			n++
		}
	}
	return n
}

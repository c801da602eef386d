package app

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// The operator can continue from any moment of a cluster's history in a copy, which is a lab that
// starts with the znodes of that moment. The copy gets its controller in one of two ways:
//
//   - If kstate ran the controller, the copy gets a fork of it (debugger.Fork), which has the same
//     in-memory state and continues at the same step.
//   - Otherwise, or if the fork can't be made, a new controller takes over in the copy.
//
// A forkPoint collects what is known about the moment, and fork_lab.go starts the lab from it.

// maxNamedTopics is how many topics a copy's greeting names.
const maxNamedTopics = 3

// A labCopy is a running simulated copy of a cluster.
type labCopy struct {
	Screen
	stop      func()
	noticeSeq uint64 // the last of its notices that has been shown or skipped
	greeting  greeting
	baseline  copyBaseline

	// A reset calls recreate with the latest breakpoints, so that they survive it as in any lab.
	breakpoints []command.Breakpoint
	recreate    func(context.Context, []command.Breakpoint) (labCopy, error)
}

// A greeting is the notice that the operator sees when a copy opens.
type greeting struct {
	level model.Level
	text  string
}

// A copyBaseline is what the dashboard needs to compare a copy with the original.
type copyBaseline struct {
	record         int                // the first record of the original's history that the copy lacks
	view           *model.View        // the original controller's state at the copied moment
	finalAttention *finding.Attention // the findings at the end of a replay, whose frame has none
}

// startCopyAt starts a copy of the cluster that a frame shows, without its secrets. The copy ends with ctx.
func startCopyAt(ctx context.Context, snapshot snapshotFunc, shown *frame.Frame, opt TimeOptions) (labCopy, error) {
	snap, err := snapshot(ctx)
	if err != nil {
		return labCopy{}, err
	}
	point, err := forkPointOf(shown, snap.Fork().Znodes)
	if err != nil {
		return labCopy{}, err
	}
	point.given = snap.Config.Settings
	point.tree.RemoveUnwritten()

	c, err := point.openCopy(ctx, opt)
	if err != nil {
		return labCopy{}, err
	}
	if warning := halfDeletedWarning(snap); warning != "" && !point.hasFork() {
		c.greeting = greeting{model.Warn, warning}
	}
	c.recreate = func(ctx context.Context, breakpoints []command.Breakpoint) (labCopy, error) {
		f := *shown
		f.Breakpoints = breakpoints
		return startCopyAt(ctx, fixedSnapshot(snap), &f, opt)
	}
	if shown.Mode.Replays() {
		c.baseline.finalAttention = auditEndOfReplay(shown, snap)
	}
	return c, nil
}

// fixedSnapshot returns a snapshotFunc for a cluster that doesn't change.
func fixedSnapshot(snap *state.Snapshot) snapshotFunc {
	return func(context.Context) (*state.Snapshot, error) { return snap, nil }
}

// auditEndOfReplay returns the findings for a recording's last moment, whose state is snap.
func auditEndOfReplay(shown *frame.Frame, snap *state.Snapshot) *finding.Attention {
	if snap.Znodes.Find(znode.TopicsPath) == nil {
		return &finding.Attention{Unknown: "the znodes of its last moment were not recorded"}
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
	names := text.FirstOf(topics, maxNamedTopics, ", ")
	return "this is a copy, which can't show data loss from an unfinished deletion of " + names
}

// openCopy starts the lab, brings it into the original's situation and opens its Screen. Both end with ctx.
func (o *forkPoint) openCopy(ctx context.Context, opt TimeOptions) (labCopy, error) {
	c := labCopy{
		greeting:    o.greeting(),
		baseline:    copyBaseline{record: o.record, view: o.shown.View},
		breakpoints: o.shown.Breakpoints,
	}

	l, err := o.start(ctx, opt)
	if err != nil {
		return labCopy{}, err
	}
	context.AfterFunc(ctx, func() { _ = l.Close() }) // it has no recording that could fail

	// The brokers' failures and the breakpoints must not interfere with a new controller's takeover.
	// A fork needs no takeover, so it has them already.
	if !o.hasFork() {
		if tookOver := l.awaitTakeover(ctx); !tookOver {
			c.greeting.text = "this is a copy, but its new controller cannot take over"
		}
		o.reproduceFailures(ctx, l.Cluster())
		o.copyBreakpoints(l.opt.Time.Breakpoints)
	}

	latest, _ := l.Session().Frame(ctx)
	c.Screen = withHistory(ctx, l.sessionScreen(), l.snapshot, l.timeOptions())
	c.noticeSeq = latest.Notices.Seq() // skips the notices about setting up the copy
	return c, nil
}

// greeting tells the operator what kind of copy this is.
func (o *forkPoint) greeting() greeting {
	var notice string
	switch {
	case o.forkErr != nil:
		notice = "this copy has a new controller: " + o.forkErr.Error()
	case !o.hasFork():
		notice = "this is a copy with simulated brokers and a new controller; = compares"
	case !o.startsPaused():
		notice = "this is a copy with simulated brokers; press = to compare"
	case o.fork.Record < o.record:
		notice = "this is a copy, paused before the step that was in progress"
	default:
		notice = "this is a copy, paused before the same step; press F to inject a fault"
	}

	// Missing configs deserve a warning, because they decide whether records are lost.
	if topics := o.topicsWithoutConfigs(); topics != nil {
		names := text.FirstOf(topics, maxNamedTopics, ", ")
		warning := fmt.Sprintf("the journal has no settings for %s, so defaults are used; %s", names, notice)
		return greeting{model.Warn, warning}
	}
	return greeting{model.Info, notice}
}

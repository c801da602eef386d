package timeline

import (
	"cmp"
	"iter"

	"kstate/internal/diagnose/rules"
	"kstate/internal/query"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/history"
)

// A breakpoint matches either a record in the history or a new finding, which is a problem that
// kstate has diagnosed. kstate's own controller checks its live records itself. This file checks the
// rest: an observer's live records, live findings, and both kinds during a search of the past.

func (t *timeline) hasBreakpoints() bool { return t.Breakpoints.List() != nil }

// setBreakpoint adds, replaces or removes a breakpoint.
func (t *timeline) setBreakpoint(c command.SetBreakpoint) error {
	if err := t.Breakpoints.Set(c); err != nil {
		return t.refuse(model.Error, err.Error())
	}
	if hint := query.StopNote(c.When); hint != "" && !c.Remove {
		t.notify(model.Info, hint)
	}
	return nil
}

// explainInitialBreakpoints shows hints about the breakpoints that were loaded from flags and
// files. For example, it warns if a breakpoint consists of just a method name, because that name
// will be matched as plain text.
func (t *timeline) explainInitialBreakpoints() {
	for _, b := range t.Breakpoints.List() {
		method := query.MethodNamed(b.When, t.Breakpoints.Methods())
		if method != "" && !b.Off {
			t.notify(model.Warn, "text breakpoint; did you mean method="+method+"?")
		} else if hint := query.StopNote(b.When); hint != "" {
			t.notify(model.Info, hint)
		}
	}
}

// checkNewRecords checks the live history against the breakpoints, starting at record number from.
func (t *timeline) checkNewRecords(from int) {
	if !t.hasBreakpoints() {
		return
	}
	h := t.present.History
	for n := max(from, h.First); n < h.End(); n++ {
		t.checkLiveRecord(query.RecordAt(&h, n))
	}
}

// checkNewFindings checks the live findings that are in after but not in before against the
// breakpoints. It attributes them to the latest record.
func (t *timeline) checkNewFindings(before, after *finding.Attention) {
	if !t.hasBreakpoints() {
		return
	}
	for r := range newFindings(before, after) {
		r.Number = t.present.History.End() - 1
		t.checkLiveRecord(r)
	}
}

// checkLiveRecord checks r against the breakpoints and pauses the controller if one triggers. If
// kstate is only observing the controller and so can't pause it, the dashboard stops at r instead,
// unless it already shows the past.
func (t *timeline) checkLiveRecord(r query.Record) {
	breakpoint, logLines := t.Breakpoints.Hit(r)
	for _, line := range logLines {
		t.notify(model.Info, line)
	}
	if breakpoint == "" {
		return
	}

	canPause := !t.present.Mode.Observes()
	if canPause {
		t.Submit(command.WithoutReply(command.Pause{Why: breakpoint, AtBreakpoint: true}))
		t.notify(model.Info, "stopped at "+breakpoint)
	} else if t.showsPresent() {
		t.goTo(r.Number, breakpoint)
		t.notify(model.Info, "the dashboard stopped at "+breakpoint+"; the cluster keeps running")
	}
}

// breakpointAt returns a description of a breakpoint that matches the past record n, or "" if none
// does. If an episode (the records of one event or other cause) ends at n, the findings that it
// introduced are also checked against the breakpoints.
func (t *timeline) breakpointAt(n int) string {
	h := t.history
	breakpoint := t.Breakpoints.Match(query.RecordAt(&h, n))
	if breakpoint != "" || !t.Breakpoints.OnFindings() {
		return breakpoint
	}

	episode, ok := episodeEndingAt(h.Episodes, n)
	if !ok {
		return ""
	}

	// Compare with the end of the previous episode, or else with the oldest record in memory.
	before := h.First
	if episode > 0 {
		previousEnd := min(n, h.Episodes.At(episode-1).Done())
		before = max(before, previousEnd)
	}
	for r := range newFindings(t.findingsAt(before), t.findingsAt(n)) {
		breakpoint = cmp.Or(breakpoint, t.Breakpoints.Match(r))
	}
	return breakpoint
}

// findingsAt computes the findings just before record n. It returns nil if the history has no snapshots.
func (t *timeline) findingsAt(n int) *finding.Attention {
	f := FrameAt(&t.present, t.history, n)
	if f == nil {
		return nil
	}
	return t.searchAuditor.At(f, t.snapshot(f))
}

// newFindings yields the findings that are in after but not in before. Each is wrapped in a record so
// that breakpoints can match it.
func newFindings(before, after *finding.Attention) iter.Seq[query.Record] {
	return func(yield func(query.Record) bool) {
		for c := range rules.AddedConcerns(before, after) {
			if !yield(query.Record{Record: &history.Record{}, Finding: c}) {
				return
			}
		}
	}
}

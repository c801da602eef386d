package timeline

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/internal/query"
	"kstate/model"
)

// searchTimeout is how long a search may keep the screen waiting. The next key goes on from there.
const searchTimeout = 2 * time.Second

// stepped is the reason of a stop that needs no words: the operator has just pressed the key.
const stepped = "stepped"

// seek moves through the history to the nearest record for which the callback returns a reason to
// stop. It reports whether it moved. A backward search goes no further than the record number given
// as the second argument. If the search takes longer than searchTimeout, seek stops at whichever
// record it has reached.
func (t *timeline) seek(back bool, earliest int, stops func(n int) string) bool {
	by, first, began := 1, t.history.First, time.Now()
	if back {
		by, first = -1, max(first, earliest)
	}
	for n := t.at() + by; n >= first && n < t.history.End(); n += by {
		why := stops(n)
		if why == "" && time.Since(began) > searchTimeout {
			why = "no stop found yet; press the key again to keep searching"
			t.say(model.Info, why)
		}
		if why == stepped {
			t.goTo(n, "")
			return true
		}
		if why != "" {
			t.goTo(n, why)
			return true
		}
	}
	return false
}

func (t *timeline) travel(c model.Travel) {
	armed := slices.ContainsFunc(t.Breakpoints.List(), model.Breakpoint.Stops)
	broke := ""
	found := t.seek(c.Back, c.Earliest, func(n int) string {
		switch {
		case c.Grain != model.StopGrain:
			if t.stopsAt(c, n) {
				return stepped
			}
		case armed:
			broke = t.breakpointAt(n)
		case t.causeEndsAt(n) >= 0:
			return "end of the event"
		}
		if c.Grain == model.StopGrain && t.history.Record(n).Stop {
			return cmp.Or(broke, "the controller paused here")
		}
		return broke
	})
	switch {
	case broke != "":
		t.say(model.Info, "stopped at "+broke)
	case found:
	case !c.Back:
		t.arrive()
	case c.Earliest > t.history.First:
		t.say(model.Info, "the deletion of "+c.Topic+" begins here; press esc to go further back")
	case t.history.First > 0:
		t.say(model.Info, "there is no earlier "+c.Grain.String()+" in memory; raise --history-size to keep more")
	default:
		t.say(model.Info, "there is no earlier "+c.Grain.String())
	}
}

// arrive handles a forward search that found no match. It moves the timeline to the present, or to
// the end of a replay.
func (t *timeline) arrive() {
	if t.goTo(model.Now, ""); t.past == nil {
		t.say(model.Info, "already at the present")
	} else {
		t.say(model.Info, "end of the replay; press [ to go back")
	}
}

// play advances playback to the next transition or breakpoint. At full speed it stops only at breakpoints.
func (t *timeline) play() {
	t.playing = nil
	broke := ""
	found := t.seek(false, 0, func(n int) string {
		if broke = t.breakpointAt(n); broke == "" && t.pace > 0 && t.history.Record(n).IsTransition() {
			t.playing = time.After(time.Second / time.Duration(t.pace))
			return "paused on request"
		}
		return broke
	})
	if !found {
		t.arrive()
	} else if broke != "" {
		t.say(model.Info, "stopped at "+broke)
	}
}

// stopsAt reports whether the command c, which steps through the history, should stop at record n. It is like
// Grain.StopsAt, but also stops at observed changes if kstate is only observing the controller.
func (t *timeline) stopsAt(c model.Travel, n int) bool {
	h, g := t.history, c.Grain
	r := h.Record(n)
	if g == model.EffectGrain {
		return beginsPhaseOf(h, n, c.Topic)
	}
	followed := func(r *model.Record) bool { return c.Topic == "" || (query.Record{Record: r}).Parts().Topic == c.Topic }
	if (g == model.PhaseGrain || g == model.TransitionGrain) && !followed(r) {
		return false
	}
	if mark, ok := r.Step.(*model.Mark); ok && g == model.PhaseGrain && c.Topic != "" {
		return mark.Set == model.ToBeDeleted && mark.On // a deletion begins before its first transition
	}
	if t.present.Mode.Beside() {
		if i := h.Episodes.Search(n); g == model.IOGrain || g <= model.BatchGrain && i < h.Episodes.Len() && h.Episodes.At(i).First == n {
			return true
		}
	}
	for i := n - 1; g == model.PhaseGrain && r.IsTransition() && i >= h.First; i-- {
		if h.Record(i).IsTransition() && followed(h.Record(i)) {
			return g.StopsAt(r, h.Record(i).Phase())
		}
	}
	return g.StopsAt(r, model.Phase{})
}

// beginsPhaseOf reports whether record n begins a phase that involves the given topic. If the topic
// is empty, any phase qualifies.
func beginsPhaseOf(h model.HistoryView, n int, topic string) bool {
	first := h.Record(n)
	if topic == "" {
		return first.BeginsPhase && !first.Passed
	}
	if mark, ok := first.Step.(*model.Mark); ok { // a deletion begins before its first effect
		return mark.Set == model.ToBeDeleted && mark.On && mark.Topic == topic
	}
	if !first.BeginsPhase {
		return false
	}
	if call, ok := first.Step.(*model.Call); ok && call.DeletedTopic() == topic {
		return true
	}
	for i := n; i < h.End() && (i == n || !h.Record(i).BeginsPhase); i++ {
		if r := h.Record(i); r.IsTransition() && (query.Record{Record: r}).Parts().Topic == topic {
			return true
		}
	}
	return false
}

// causeEndsAt returns the index of the model.Episode that completes at record n (see Episode.Done),
// or -1 if there is none.
func (t *timeline) causeEndsAt(n int) int {
	all := t.history.Episodes
	i := all.Search(n) - 1
	for k := i; k >= 0 && i-k < 8; k-- { // remarks that were made during an event follow it
		if all.At(k).Done() == n {
			return k
		}
	}
	return -1
}

// breakpointAt returns a description of a breakpoint that matches record n, or "" if none does. If a
// model.Episode ends at n, the findings that it introduced are also checked against the breakpoints.
func (t *timeline) breakpointAt(n int) string {
	h := t.history
	stop := t.Breakpoints.Match(query.RecordAt(&h, n))
	if stop != "" || !t.Breakpoints.OnFindings() {
		return stop
	}
	i, before := t.causeEndsAt(n), h.First
	if i < 0 {
		return ""
	} else if i > 0 {
		before = max(before, min(n, h.Episodes.At(i-1).Done()))
	}
	findingsAt := func(n int) *model.Attention {
		f := FrameAt(&t.present, h, n)
		if f == nil {
			return nil
		}
		return t.searching.At(f, t.snapshot(f))
	}
	for r := range appeared(findingsAt(before), findingsAt(n)) {
		stop = cmp.Or(stop, t.Breakpoints.Match(r))
	}
	return stop
}

// appeared yields the findings that are in the second set but not in the first. Each is wrapped in
// a record so that breakpoints can match it.
func appeared(before, after *model.Attention) iter.Seq[query.Record] {
	return func(yield func(query.Record) bool) {
		for c := range rules.NewConcerns(before, after) {
			if !yield(query.Record{Record: &model.Record{}, Finding: c}) {
				return
			}
		}
	}
}

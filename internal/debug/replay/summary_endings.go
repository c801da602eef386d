package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/debug/kafkalog"
	"kstate/model"
)

// endingsShown is how many brokers get an entry of their own.
const endingsShown = 5

// endings say how the log of each broker ends, the worst first.
func (k *kafka) endings() (entries []model.SummaryEntry) {
	byName := func(a, b kafkalog.Writer) int {
		return cmp.Or(cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Log, b.Log))
	}
	writers := slices.SortedFunc(maps.Keys(k.lives), byName)
	writers = slices.DeleteFunc(writers, func(w kafkalog.Writer) bool { return k.lives[w].phase == noPhase })
	for _, w := range writers {
		name := nameOf(w)
		if w.Broker == unknown && len(writers) > 1 {
			name += " of " + w.Log
		}
		entries = append(entries, k.endingOf(name, k.lives[w]))
	}
	slices.SortStableFunc(entries, func(a, b model.SummaryEntry) int { return cmp.Compare(rankOf(a.Severity), rankOf(b.Severity)) })
	if len(entries) <= endingsShown {
		return entries
	}
	rest := entries[endingsShown-1:]
	text := fmt.Sprintf("%d more brokers have started, or have shut down cleanly", len(rest))
	if rest[0].Severity != model.SeverityInfo {
		text = fmt.Sprintf("%d more brokers are not listed, of which some are not running: give fewer logs", len(rest))
	}
	return append(entries[:endingsShown-1], model.SummaryEntry{Severity: rest[0].Severity, Text: text})
}

const ifItGrows = "Next: if the log still grows, wait. "

func (k *kafka) endingOf(name string, l *life) model.SummaryEntry {
	since := k.clock(l.since)
	unfinished := func(text, next string) model.SummaryEntry {
		return model.SummaryEntry{Severity: model.SeverityWarning, Text: "the log ends while " + name + " " + text, Details: []string{ifItGrows + next}}
	}
	const hangs = "If the log stands still, check that the process runs, and look in its standard error and in dmesg"
	switch {
	case l.phase == starting:
		return unfinished("is starting, since "+since+": it connects to ZooKeeper, and then loads its logs", hangs)
	case l.phase == loading && (l.recovers || l.unmarked):
		return unfinished("is recovering its logs after an unclean shutdown, since "+since+l.progress(),
			"The broker registers only afterwards, and a restart begins the recovery again. "+hangs)
	case l.phase == loading:
		return unfinished("is loading its logs, since "+since+l.progress(), "The broker registers only afterwards. "+hangs)
	case l.phase == loaded:
		return unfinished("is starting: it had loaded its logs at "+since, hangs)
	case l.phase == stopping:
		return unfinished("is shutting down, since "+since, "If it is killed now, its next start has to recover its logs")
	case l.phase == failed:
		return model.SummaryEntry{Severity: model.SeverityError, Text: name + " was stopped by an error at " + since + ", and has not started since"}
	case l.phase == stopped && l.forced:
		return model.SummaryEntry{Severity: model.SeverityWarning, Text: name + " shut down at " + since + ", while it still led partitions"}
	case l.phase == stopped:
		return model.SummaryEntry{Severity: model.SeverityInfo, Text: name + " shut down cleanly at " + since + ", and has not started since"}
	}
	if k.endOf(l) < l.ends {
		return model.SummaryEntry{Severity: model.SeverityInfo, Text: name + " started at " + since + ", and has not stopped by " + k.clock(k.endOf(l))}
	}
	return model.SummaryEntry{Severity: model.SeverityInfo, Text: name + " started at " + since + "; its log ends at " + k.clock(k.endOf(l)) + " without a shutdown"}
}

// progress is empty if the log tells none.
func (l *life) progress() string {
	var sum loadProgress
	for _, p := range l.dirs {
		sum.done += p.done
		sum.total += p.total
	}
	var text string
	switch {
	case sum.total > 0:
		text = fmt.Sprintf(": %d of %s done", sum.done, model.Plural(sum.total, "log"))
	case sum.done > 0:
		text = ": " + model.Plural(sum.done, "log") + " done, of a number that this release does not log"
	}
	if l.segments != "" {
		text += ", and " + l.segments
	}
	return text
}

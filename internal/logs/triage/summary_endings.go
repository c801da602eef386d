package triage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// An ending describes a broker's state at the end of its log.
type ending struct {
	model.SummaryEntry
	phase       phase
	lost        bool // the controller lost the broker, whose log ends abruptly or wasn't given
	mayHaveDied bool // no shutdown was logged, so the broker may be running or dead
}

// endings are those of all brokers, the worst first. Other writers get one only if there is no broker.
func (j *analysis) endings(writers []*broker) (endings []ending) {
	brokers := slices.DeleteFunc(slices.Clone(writers), func(b *broker) bool {
		return b.lastRun.phase == unknownPhase && (b.Broker == unknown || !j.logEnds[b.Writer].OfBroker)
	})
	if len(brokers) == 0 {
		text := "the log ends at " + j.clock(j.extent.To)
		return []ending{{SummaryEntry: model.SummaryEntry{Severity: model.SeverityInfo, Text: text}, mayHaveDied: !slices.ContainsFunc(writers, j.continuesPastExtent)}}
	}
	for _, b := range brokers {
		name := b.name()
		if b.Broker == unknown && len(brokers) > 1 {
			name += " of " + b.Log
		}
		e := ending{SummaryEntry: j.endingOf(name, b.lastRun), phase: b.lastRun.phase}
		mayRun := e.phase == unknownPhase || e.phase == running
		e.mayHaveDied = mayRun && !j.continuesPastExtent(b)
		if lost := j.lostAt(b); mayRun && lost != 0 {
			e.lost = true
			e.Severity = model.SeverityWarning
			e.Text += "; the controller lost it at " + j.clock(lost)
			if j.memberships[b.Broker].controlledShutdown {
				e.Text += ", after a controlled shutdown"
				e.mayHaveDied = false
			}
		}
		endings = append(endings, e)
	}
	endings = append(endings, j.lostWithoutLog()...)
	slices.SortStableFunc(endings, func(a, b ending) int { return cmp.Compare(severityRank(a.Severity), severityRank(b.Severity)) })
	return endings
}

// lostWithoutLog are the brokers whose own log was not given, and which an active controller has not seen come back.
func (j *analysis) lostWithoutLog() (endings []ending) {
	for _, id := range slices.Sorted(maps.Keys(j.memberships)) {
		m := j.memberships[id]
		isWatched := m.lostBy != nil && m.lostBy.next == nil && m.lostBy.stoppingAt == 0
		if isWatched && j.brokers[kafkalog.Writer{Broker: id}] == nil {
			text := fmt.Sprintf("the controller lost broker %d at %s, without a controlled shutdown, and has not seen it come back", id, j.clock(m.lostAt))
			endings = append(endings, ending{SummaryEntry: model.SummaryEntry{Severity: model.SeverityWarning, Text: text}, lost: true, mayHaveDied: true})
		}
	}
	return endings
}

const (
	ifItGrows = "Next: if the log still grows, wait. "
	ifItHangs = "If the log has stopped growing, check that the process is running, then check its standard error and dmesg"
	ifItDied  = "If the process is gone, it was killed or its JVM crashed. Check dmesg, its standard error and its exit code"
)

func (j *analysis) endingOf(name string, r *run) model.SummaryEntry {
	since := j.clock(r.phaseBeganAt)
	unfinished := func(text, next string) model.SummaryEntry {
		return model.SummaryEntry{Severity: model.SeverityWarning, Text: "the log ends while " + name + " " + text, Details: []string{ifItGrows + next}}
	}
	switch r.phase {
	case starting:
		return unfinished("is starting, since "+since+": it connects to ZooKeeper, and then loads its logs", ifItHangs)
	case loading:
		if r.recovery.needed || r.recovery.noCleanMarker {
			return unfinished("is recovering its logs after an unclean shutdown, since "+since+r.recovery.progress(),
				"The broker won't register until this finishes, and restarting it starts the recovery over. "+ifItHangs)
		}
		return unfinished("is loading its logs, since "+since+r.recovery.progress(), "The broker won't register until this finishes. "+ifItHangs)
	case loaded:
		return unfinished("is starting: it had loaded its logs at "+since, ifItHangs)
	case stopping:
		return unfinished("is shutting down, since "+since, "If it is killed now, it will have to recover its logs on the next start")
	case stopped, failed:
		return j.endingOfStopped(name, r)
	}
	return j.endingOfRunning(name, r)
}

func (j *analysis) endingOfStopped(name string, r *run) model.SummaryEntry {
	since := j.clock(r.phaseBeganAt)
	e := model.SummaryEntry{Severity: model.SeverityInfo, Text: name + " shut down cleanly at " + since}
	switch {
	case j.stoppedBy[r] == stoppedAtStart:
		e = model.SummaryEntry{Severity: model.SeverityError, Text: name + " was stopped from outside at " + since}
	case r.phase == failed:
		e = model.SummaryEntry{Severity: model.SeverityError, Text: name + " was stopped by an error at " + since}
	case r.forcedStop:
		e = model.SummaryEntry{Severity: model.SeverityWarning, Text: name + " shut down at " + since + ", while it still led partitions"}
	}
	back := j.reregisteredAt(r.broker)
	if back == 0 {
		e.Text += " and has not started since"
		return e
	}
	e.Severity = model.SeverityInfo
	e.Text += "; the controller saw it come back at " + j.clock(back)
	if m := j.memberships[r.broker.Broker]; !m.live {
		e.Severity = model.SeverityWarning
		e.Text += ", and go again at " + j.clock(m.lostAt)
	}
	e.Text += "; its own log of that time is missing"
	return e
}

func (j *analysis) endingOfRunning(name string, r *run) model.SummaryEntry {
	end := j.logEnd(r.broker)
	e := model.SummaryEntry{Severity: model.SeverityInfo}
	switch {
	case r.phase == unknownPhase:
		e.Text = name + "'s log ends at " + j.clock(end)
	case j.continuesPastExtent(r.broker):
		e.Text = name + " started at " + j.clock(r.phaseBeganAt) + ", and has logged no shutdown by " + j.clock(end)
	default:
		e.Text = name + " started at " + j.clock(r.phaseBeganAt) + "; its log ends at " + j.clock(end) + " without a shutdown"
	}
	return e
}

// progress describes how many logs are loaded. It returns "" if that is unknown.
func (r *recovery) progress() string {
	var sum loadProgress
	for _, p := range r.dirs {
		sum.done += p.done
		sum.total += p.total
	}
	var text string
	switch {
	case sum.total > 0:
		text = fmt.Sprintf(": %d of %s done", sum.done, model.Plural(sum.total, "log"))
	case sum.done > 0:
		text = ": " + model.Plural(sum.done, "log") + " done (this release does not log the total)"
	}
	if r.segments != "" {
		text += ", and " + r.segments
	}
	return text
}

// endingsShown is how many brokers get an entry of their own.
const endingsShown = 5

// endingEntries say once that a killed broker logs no shutdown.
func endingEntries(endings []ending) (entries []model.SummaryEntry) {
	for _, e := range endings {
		entries = append(entries, e.SummaryEntry)
	}
	if len(entries) > endingsShown {
		rest := entries[endingsShown-1:]
		text := fmt.Sprintf("%d more brokers are running, or have shut down cleanly, when their logs end", len(rest))
		if rest[0].Severity != model.SeverityInfo {
			text = fmt.Sprintf("%d more brokers are not listed, and some of them are not running; pass fewer logs", len(rest))
		}
		entries = append(entries[:endingsShown-1], model.SummaryEntry{Severity: rest[0].Severity, Text: text})
	}
	if i := slices.IndexFunc(endings, func(e ending) bool { return e.mayHaveDied }); i >= 0 {
		first := &entries[min(i, len(entries)-1)]
		first.Details = append(first.Details, ifItDied)
	}
	return entries
}

package triage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A brokerState describes a broker's state at the end of its log: whether it is starting, running or
// stopped, and what the controller saw of it afterwards. The summary lists these under "Now:".
type brokerState struct {
	frame.SummaryEntry
	phase       phase
	lost        bool // the controller lost the broker, whose log ends abruptly or wasn't given
	mayHaveDied bool // no shutdown was logged, so the broker may be running or dead
}

// brokerStates returns the state of each broker among the writers of the logs, the worst first. If none
// of them is known to be a broker, it returns a single state that says when the logs end.
func (a *analysis) brokerStates(writers []*broker) []brokerState {
	var brokers []*broker
	for _, b := range writers {
		isNamedBroker := b.Broker != unknown && a.logEnds[b.Writer].IsBroker
		if isNamedBroker || b.lastRun.phase != unknownPhase {
			brokers = append(brokers, b)
		}
	}
	if len(brokers) == 0 {
		return []brokerState{{
			SummaryEntry: frame.SummaryEntry{
				Severity: finding.SeverityInfo, Text: "the log ends at " + a.clock(a.extent.To),
			},
			mayHaveDied: !slices.ContainsFunc(writers, a.continuesPastExtent),
		}}
	}

	var states []brokerState
	for _, b := range brokers {
		name := b.name()
		if b.Broker == unknown && len(brokers) > 1 {
			name += " of " + b.Log
		}
		states = append(states, a.brokerStateOf(name, b))
	}
	states = append(states, a.lostWithoutLog()...)

	slices.SortStableFunc(states, func(x, y brokerState) int {
		return cmp.Compare(severityRank(x.Severity), severityRank(y.Severity))
	})
	return states
}

func (a *analysis) brokerStateOf(name string, b *broker) brokerState {
	e := brokerState{phase: b.lastRun.phase}
	switch e.phase {
	case starting, loading, loaded, stopping:
		e.SummaryEntry = a.describeTransition(name, b.lastRun)
		return e
	case stopped, failed:
		e.SummaryEntry = a.describeStopped(name, b.lastRun)
		return e
	}

	// By its own log, the broker may still be running. The controller's log may show that it isn't.
	e.SummaryEntry = frame.SummaryEntry{Severity: finding.SeverityInfo, Text: a.describeRunning(name, b.lastRun)}
	e.mayHaveDied = !a.continuesPastExtent(b)
	if lostAt := a.lostAt(b); lostAt != never {
		e.lost = true
		e.Severity = finding.SeverityWarning
		e.Text += "; the controller lost it at " + a.clock(lostAt)
		if a.memberships[b.Broker].controlledShutdown {
			e.Text += ", after a controlled shutdown"
			e.mayHaveDied = false
		}
	}
	return e
}

// lostWithoutLog returns states for the brokers whose own log wasn't given, and which a controller
// that is still active has lost and not seen come back.
func (a *analysis) lostWithoutLog() (states []brokerState) {
	for _, id := range slices.Sorted(maps.Keys(a.memberships)) {
		m := a.memberships[id]
		lostByActiveController := m.lostBy != nil && m.lostBy.isOngoing()
		hasLog := a.brokers[kafkalog.Writer{Broker: id}] != nil
		if !lostByActiveController || hasLog {
			continue
		}

		line := fmt.Sprintf(
			"the controller lost broker %d at %s, without a controlled shutdown, and has not seen it come back",
			id, a.clock(m.lostAt))
		states = append(states, brokerState{
			SummaryEntry: frame.SummaryEntry{Severity: finding.SeverityWarning, Text: line},
			lost:         true,
			mayHaveDied:  true,
		})
	}
	return states
}

// Advice for a log that ends without a completed shutdown.
const (
	ifItGrows = "Next: if the log still grows, wait. "
	ifItHangs = "If the log has stopped growing, check that the process is running, then check its standard error and dmesg"
	ifItDied  = "If the process is gone, it was killed or its JVM crashed. Check dmesg, its standard error and its exit code"
)

// describeTransition describes a broker whose log ends in the middle of a start or a shutdown.
func (a *analysis) describeTransition(name string, r *run) frame.SummaryEntry {
	since := a.clock(r.phaseBeganAt)
	isRecovering := r.recovery.needed || r.recovery.noCleanMarker

	var activity, advice string
	switch {
	case r.phase == starting:
		activity = "is starting, since " + since + ": it connects to ZooKeeper, and then loads its logs"
		advice = ifItHangs
	case r.phase == loading && isRecovering:
		activity = "is recovering its logs after an unclean shutdown, since " + since + r.recovery.progress()
		advice = "The broker won't register until this finishes, and restarting it starts the recovery over. " + ifItHangs
	case r.phase == loading:
		activity = "is loading its logs, since " + since + r.recovery.progress()
		advice = "The broker won't register until this finishes. " + ifItHangs
	case r.phase == loaded:
		activity = "is starting: it had loaded its logs at " + since
		advice = ifItHangs
	case r.phase == stopping:
		activity = "is shutting down, since " + since
		advice = "If it is killed now, it will have to recover its logs on the next start"
	}

	return frame.SummaryEntry{
		Severity: finding.SeverityWarning,
		Text:     "the log ends while " + name + " " + activity,
		Details:  []string{ifItGrows + advice},
	}
}

// describeStopped describes a broker whose log ends with a completed shutdown or a failure.
func (a *analysis) describeStopped(name string, r *run) frame.SummaryEntry {
	stoppedAt := a.clock(r.phaseBeganAt)
	var e frame.SummaryEntry
	switch {
	case a.stoppedBy[r] == stoppedAtStart:
		e.Severity = finding.SeverityError
		e.Text = name + " was stopped from outside at " + stoppedAt
	case r.phase == failed:
		e.Severity = finding.SeverityError
		e.Text = name + " was stopped by an error at " + stoppedAt
	case r.forcedStop:
		e.Severity = finding.SeverityWarning
		e.Text = name + " shut down at " + stoppedAt + ", while it still led partitions"
	default:
		e.Severity = finding.SeverityInfo
		e.Text = name + " shut down cleanly at " + stoppedAt
	}

	backAt := a.reregisteredAt(r.broker)
	if backAt == never {
		e.Text += " and has not started since"
		return e
	}

	// The broker has come back, so the severity depends only on what happened to it afterwards.
	e.Severity = finding.SeverityInfo
	e.Text += "; the controller saw it come back at " + a.clock(backAt)
	if m := a.memberships[r.broker.Broker]; !m.live {
		e.Severity = finding.SeverityWarning
		e.Text += ", and go again at " + a.clock(m.lostAt)
	}
	e.Text += "; its own log of that time is missing"
	return e
}

// describeRunning describes a broker that is running, or whose log doesn't show its phase.
func (a *analysis) describeRunning(name string, r *run) string {
	end := a.clock(a.logEnd(r.broker))
	if r.phase == unknownPhase {
		return name + "'s log ends at " + end
	}

	started := name + " started at " + a.clock(r.phaseBeganAt)
	if a.continuesPastExtent(r.broker) {
		return started + ", and has logged no shutdown by " + end
	}
	return started + "; its log ends at " + end + " without a shutdown"
}

// progress returns a suffix such as ": 3 of 8 logs done", or "" if the progress is unknown.
func (r *recovery) progress() string {
	var sum loadProgress
	for _, p := range r.dirs {
		sum.done += p.done
		sum.total += p.total
	}

	var sentence string
	switch {
	case sum.total > 0:
		sentence = fmt.Sprintf(": %d of %s done", sum.done, text.Plural(sum.total, "log"))
	case sum.done > 0:
		sentence = ": " + text.Plural(sum.done, "log") + " done (this release does not log the total)"
	}
	if r.segments != "" {
		sentence += ", and " + r.segments
	}
	return sentence
}

// maxBrokerEntries is the number of entries that the brokers' states may take up in a summary.
const maxBrokerEntries = 5

// brokerStateEntries returns the summary entries for states, which must be sorted with the worst first.
func brokerStateEntries(states []brokerState) (entries []frame.SummaryEntry) {
	for _, e := range states {
		entries = append(entries, e.SummaryEntry)
	}

	// If there are too many, the last entry stands for all the rest.
	if len(entries) > maxBrokerEntries {
		const listed = maxBrokerEntries - 1
		omitted := len(entries) - listed
		worstOmitted := entries[listed].Severity
		line := fmt.Sprintf("%d more brokers are running, or have shut down cleanly, when their logs end", omitted)
		if worstOmitted != finding.SeverityInfo {
			line = fmt.Sprintf(
				"%d more brokers are not listed, and some of them are not running; pass fewer logs", omitted)
		}
		entries = append(entries[:listed], frame.SummaryEntry{Severity: worstOmitted, Text: line})
	}

	// A killed broker logs no shutdown. Mention that once, at the first entry to which it applies.
	if i := slices.IndexFunc(states, func(e brokerState) bool { return e.mayHaveDied }); i >= 0 {
		entry := &entries[min(i, len(entries)-1)]
		entry.Details = append(entry.Details, ifItDied)
	}
	return entries
}

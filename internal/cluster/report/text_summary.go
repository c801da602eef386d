package report

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
)

// printSummary prints a one-line count of the cluster's problems, worst first. If there are none,
// it counts the live brokers and online partitions instead. It is not a full diagnosis, since kstate
// audit checks more.
func (st *State) printSummary(p *term.Printer) {
	problems := st.problems()
	if len(problems) == 0 {
		p.Verdict(term.Strong, st.summaryWithoutProblems())
		return
	}

	var line []term.Span
	for i, problem := range problems {
		if i > 0 {
			line = append(line, term.Plain.Of(", "))
		}
		line = append(line, problem)
	}
	worstStyle := problems[0].Style
	p.Verdict(worstStyle, line...)
}

func (st *State) summaryWithoutProblems() term.Span {
	online := text.Plural(st.Counts.Partitions.Online, "partition")

	// Pasted output may not list the live brokers.
	if st.cluster.Pasted() {
		return term.Strong.Sprintf("%s online in the paste", online)
	}
	live := countIf(st.Brokers, Broker.isLive)
	return term.Strong.Sprintf("%s up, %s online", text.Plural(live, "broker"), online)
}

// problems returns a phrase for each kind of problem that the cluster has, worst first.
func (st *State) problems() []term.Span {
	var problems []term.Span
	switch status := st.Controller.Status; status {
	case model.ControllerActive, model.ControllerKRaft, model.ControllerUnknown:
		// Nothing is known to be wrong with the controller.
	default:
		problems = append(problems, term.Bad.Of("controller "+string(status)))
	}

	h := st.Health
	failedDirs := countIf(st.Brokers, Broker.hasFailedDir)
	down := countIf(st.Brokers, Broker.isDown)
	absence := st.cluster.View().AbsenceOfAll()
	unresponsive := countIf(st.Brokers, Broker.didNotRespond)
	blocked := countIf(st.Deletion.Topics, func(d TopicDeletion) bool { return d.State == DeletionWaiting })
	unknown := st.Counts.Partitions.Unknown
	unreadable := countIf(st.cluster.ZnodeErrors(), func(e state.ZnodeError) bool { return !e.HiddenByKafka() })

	addIfAny := func(count int, style term.Style, phrase string) {
		if count > 0 {
			problems = append(problems, style.Of(phrase))
		}
	}
	addIfAny(h.Offline, term.Bad, text.Plural(h.Offline, "partition")+" offline")
	addIfAny(h.UnderMinISR, term.Bad, text.Plural(h.UnderMinISR, "partition")+" under min ISR")
	addIfAny(failedDirs, term.Bad, text.Plural(failedDirs, "broker")+" with a failed log directory")
	addIfAny(h.UnderReplicated, term.Warn, text.Plural(h.UnderReplicated, "partition")+" under-replicated")
	addIfAny(down, term.Warn, fmt.Sprintf("%d of %s %s", down, text.Plural(len(st.Brokers), "broker"), absence))
	addIfAny(unresponsive, term.Warn, "no response from "+text.Plural(unresponsive, "broker"))
	addIfAny(blocked, term.Warn, text.Plural(blocked, "deletion")+" blocked")
	addIfAny(unknown, term.Warn, text.Plural(unknown, "partition")+" in an unknown state")
	addIfAny(unreadable, term.Warn, text.Plural(unreadable, "znode")+" unreadable")
	return problems
}

func (b Broker) isLive() bool { return b.State == history.BrokerLive }
func (b Broker) isDown() bool { return b.State == history.BrokerDead }

// didNotRespond reports whether b was queried and gave no response.
func (b Broker) didNotRespond() bool { return b.Answer != nil && b.Answer.Contact != state.Answered }

// hasFailedDir reports whether b has reported a failed log directory.
func (b Broker) hasFailedDir() bool {
	return b.Answer != nil && slices.ContainsFunc(b.Answer.Dirs, func(d LogDir) bool { return d.Failed })
}

// countIf returns the number of items in list that satisfy matches.
func countIf[T any](list []T, matches func(T) bool) int {
	count := 0
	for _, item := range list {
		if matches(item) {
			count++
		}
	}
	return count
}

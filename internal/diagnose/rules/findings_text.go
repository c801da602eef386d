package rules

import (
	"fmt"
	"io"
	"slices"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/history"
)

// This file writes the text report of kstate audit. Findings are grouped on two levels. A paragraph
// holds a root cause and its effects, and a bundle holds the findings that share one line:
//
//	broker 2 is down                               the paragraph's root cause
//	  orders-0 is offline                          a bundle of one finding
//	  12 partitions are under-replicated: ...      a bundle of 12 findings
//	  Fix: start broker 2                          a note with the remedy

// WriteFindings writes the findings to w as text, most severe first, with effects listed under
// their causes. Each line lists at most maxNames subjects, with 0 meaning no limit.
func WriteFindings(w io.Writer, s *state.Cluster, list []finding.Finding, maxNames int, to Target) error {
	out := term.NewPrinter(w)
	sections := asOneOutage(paragraphs(list))

	// The header. On a terminal, a report with several paragraphs starts with a summary.
	if out.OnTerminal() && len(sections) > 1 {
		if summary, _ := Summary(list, finding.SeverityWarning); summary != "" {
			style := report.StyleOf(sections[0].severity)
			out.Verdict(style, style.Of(summary))
		}
	}
	out.Line(term.Plain.Of(Size(s)))
	if assumed := s.Assumed(); assumed != "" {
		out.Line(term.Faint.Of("Assuming " + assumed + "."))
	}

	// The paragraphs, each followed by its remedies.
	remedies := chooseAll(sections)
	remedyWriter := &finding.RemedyWriter{Flags: to.Flags, WhyFlags: to.WhyFlags, Whole: maxNames == 0}
	isTruncated := func(b bundle) bool { return maxNames > 0 && len(b.findings) > maxNames }
	anyTruncated := false
	for i, p := range sections {
		if out.OnTerminal() {
			out.Line()
		}
		bundles := p.bundles(FewLines)
		block := p.block(bundles, maxNames)
		block.Notes = p.remedyNotes(&remedies[i], remedyWriter)
		block.Print(out)

		if slices.ContainsFunc(bundles, isTruncated) {
			anyTruncated = true
		}
	}

	printAuditFooter(out, s, len(list) == 0)
	if anyTruncated {
		PrintNamesCut(out, maxNames)
	}
	return out.Flush()
}

// printAuditFooter says so if the audit found nothing, and lists what it couldn't check.
func printAuditFooter(out *term.Printer, s *state.Cluster, noFindings bool) {
	askedBrokers := s.BrokerAnswers().Asked()
	switch {
	case noFindings && s.Pasted():
		out.Verdict(term.Strong, term.Strong.Of("The paste shows no problems"),
			term.Plain.Of(", but it covers only part of the cluster's state."))
	case noFindings && askedBrokers:
		out.Verdict(term.Good, term.Good.Of("No problems found in ZooKeeper or in the brokers' responses."))
	case noFindings:
		out.Verdict(term.Good, term.Good.Of("ZooKeeper shows no problems"),
			term.Plain.Of("; "+state.WhyNotAsked(s.View())+"."))
	case s.Pasted():
		out.Line()
	case !askedBrokers && len(s.View().Brokers()) > 0:
		out.Line()
		out.Line(term.Faint.Of(capitalizeFirst(state.WhyNotAsked(s.View())) + "."))
	}

	for _, unknown := range s.NotKnown() {
		out.Item(term.Warn.Of("Unknown: "), term.Plain.Of(unknown+"."))
	}
}

// Size returns a line giving the cluster's broker, topic and partition counts, as shown at the top
// of an audit.
func Size(s *state.Cluster) string {
	view := s.View()
	partitions := 0
	for _, n := range view.PartitionCounts {
		partitions += n
	}

	up := len(view.Brokers())
	down := 0
	for _, b := range s.Brokers() {
		if b.State == history.BrokerDead {
			down++
		}
	}

	brokerCount := text.Plural(up+down, "broker")
	switch {
	case view.BrokersUnknown:
		// The source doesn't list the live brokers, so only those with replicas are known.
		brokerCount = "replicas on " + text.Plural(len(s.Brokers()), "broker")
	case down > 0:
		brokerCount = fmt.Sprintf("%d of %s", up, brokerCount)
	}
	size := brokerCount + ", " + text.Plural(view.TopicCount, "topic") + ", " + text.Plural(partitions, "partition")

	// Say so if the counts may cover only part of the cluster.
	if s.Pasted() {
		size = "In the paste: " + size
	} else if s.CheckFacts(state.Assignments) != nil {
		size = "In the readable znodes: " + size
	}

	// If several brokers are down, each one's paragraph shows only its share of the damage. Add the totals.
	if down > 1 {
		health := s.Health()
		if health.Offline > 0 {
			size += fmt.Sprintf(", %d of them offline", health.Offline)
		}
		if health.UnderMinISR > 1 {
			size += fmt.Sprintf("; %d are rejecting acks=all writes", health.UnderMinISR)
		}
	}
	return size
}

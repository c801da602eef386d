package rules

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
)

// This file writes the text report of kstate audit. Findings are grouped on two levels. A paragraph
// holds a root cause and its effects, and a bundle holds the findings that share one line:
//
//	broker 2 is down                               the paragraph's root cause
//	  orders-0 is offline                          a bundle of one finding
//	  12 partitions are under-replicated: ...      a bundle of 12 findings
//	  Fix: start broker 2                          a note with the remedy
//
// Wherever a function takes maxNames, that limits the number of subjects listed on one line, with 0
// meaning no limit.

// rootName returns the string that other findings store in Finding.Because to identify f as their
// cause. It returns "" if f can't be a cause.
func rootName(f *model.Finding) string {
	if root := Of(f).Root; root != nil {
		return root(f)
	}
	return ""
}

// A paragraph is a group of findings that are reported together. It holds a root cause and its
// effects. If there is no root cause, it holds findings of the same kind and severity, or else
// findings about work in progress.
type paragraph struct {
	severity model.Severity // the highest among the cause and the effects
	cause    *model.Finding // nil if there is no root cause
	effects  []*model.Finding

	deadBrokers []int32 // set only if asOneOutage has merged these brokers' paragraphs into this one
}

func (p *paragraph) add(f *model.Finding) {
	p.effects = append(p.effects, f)
	if mostSevereFirst(f.Severity, p.severity) < 0 {
		p.severity = f.Severity
	}
}

func (p *paragraph) isAboutDeadBroker() bool { return p.cause != nil && p.cause.Is(BrokerDown) }

func (p *paragraph) isMergedOutage() bool { return p.deadBrokers != nil }

// paragraphs groups findings by root cause. Findings with no root cause are grouped by kind and
// severity. The most severe groups come first.
func paragraphs(list []model.Finding) []*paragraph {
	var report []*paragraph
	byKey := map[string]*paragraph{}
	startParagraph := func(key string, p *paragraph) {
		byKey[key] = p
		report = append(report, p)
	}

	// Each root cause starts a paragraph, under the name by which its effects refer to it.
	for i := range list {
		f := &list[i]
		if name := rootName(f); name != "" {
			startParagraph(name, &paragraph{severity: f.Severity, cause: f})
		}
	}

	// Every other finding joins its root cause if that is in the list, or else similar findings.
	offline := offlineIfAnyISREmpty(list)
	for i := range list {
		f := &list[i]
		redundant := f.Is(ISREmpty) && offline[f.Partition]
		if rootName(f) != "" || redundant {
			continue
		}

		var key string
		switch {
		case byKey[f.Because] != nil:
			key = f.Because
		case f.InProgress:
			key = workInProgress.Label
		default:
			key = f.Kind + " " + string(f.Severity)
		}
		if byKey[key] == nil {
			startParagraph(key, &paragraph{severity: f.Severity})
		}
		byKey[key].add(f)
	}

	slices.SortStableFunc(report, func(a, b *paragraph) int { return mostSevereFirst(a.severity, b.severity) })
	return report
}

// offlineIfAnyISREmpty returns the set of partitions reported as offline, so that redundant ISREmpty
// findings for them can be skipped. It returns nil if there are no ISREmpty findings.
func offlineIfAnyISREmpty(list []model.Finding) map[string]bool {
	if First(list, ISREmpty) == nil {
		return nil
	}

	offline := map[string]bool{}
	for i := range list {
		if list[i].Is(OfflinePartition) {
			offline[list[i].Partition] = true
		}
	}
	return offline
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
		if b.State == model.BrokerDead {
			down++
		}
	}

	brokerCount := model.Plural(up+down, "broker")
	switch {
	case view.Unlisted:
		// The source doesn't list the live brokers, so only those with replicas are known.
		brokerCount = "replicas on " + model.Plural(len(s.Brokers()), "broker")
	case down > 0:
		brokerCount = fmt.Sprintf("%d of %s", up, brokerCount)
	}
	text := brokerCount + ", " + model.Plural(view.TopicCount, "topic") + ", " + model.Plural(partitions, "partition")

	// Say so if the counts may cover only part of the cluster.
	if s.Pasted() {
		text = "In the paste: " + text
	} else if s.CheckFacts(state.Assignments) != nil {
		text = "In the readable znodes: " + text
	}

	// If several brokers are down, each one's paragraph shows only its share of the damage. Add the totals.
	if down > 1 {
		health := s.Health()
		if health.Offline > 0 {
			text += fmt.Sprintf(", %d of them offline", health.Offline)
		}
		if health.UnderMinISR > 1 {
			text += fmt.Sprintf("; %d are rejecting acks=all writes", health.UnderMinISR)
		}
	}
	return text
}

// WriteFindings writes the findings to w as text, most severe first, with effects listed under
// their causes. Each line lists at most maxNames subjects, with 0 meaning no limit.
func WriteFindings(w io.Writer, s *state.Cluster, list []model.Finding, maxNames int, to Target) error {
	out := term.NewPrinter(w)
	report := asOneOutage(paragraphs(list))

	// The header. On a terminal, a report with several paragraphs starts with a summary.
	if out.OnTerminal() && len(report) > 1 {
		if summary, _ := Summary(list, model.SeverityWarning); summary != "" {
			style := term.StyleOf(report[0].severity)
			out.Verdict(style, style.Of(summary))
		}
	}
	out.Line(term.Plain.Of(Size(s)))
	if assumed := s.Assumed(); assumed != "" {
		out.Line(term.Faint.Of("Assuming " + assumed + "."))
	}

	// The paragraphs, each followed by its remedies.
	remedies := chooseAll(report)
	remedyWriter := &model.RemedyWriter{Flags: to.Flags, WhyFlags: to.WhyFlags, Whole: maxNames == 0}
	isTruncated := func(b bundle) bool { return maxNames > 0 && len(b.findings) > maxNames }
	anyTruncated := false
	for i, p := range report {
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

// block formats the paragraph's findings as a Block.
func (p *paragraph) block(bundles []bundle, maxNames int) *Block {
	block := &Block{Severity: p.severity}

	// Only top-level lines are emphasized.
	lineStyle := term.Strong
	if p.cause != nil {
		block.Cause = singleBundle(p.cause).spans(term.Strong, maxNames)
		lineStyle = term.Plain
	}

	for _, b := range bundles {
		block.Lines = append(block.Lines, BlockLine{Severity: b.severity(), Text: b.spans(lineStyle, maxNames)})
	}
	slices.SortStableFunc(block.Lines, func(a, b BlockLine) int { return mostSevereFirst(a.Severity, b.Severity) })
	return block
}

// mayBeRecovering is a one-line version of checkStart's advice. It points to the log because a broker
// that ran out of disk space or heap would fail again when started.
const mayBeRecovering = "Its server.log may show why it stopped or whether it is still recovering its logs " +
	"(see kstate replay server.log*)"

func startsBroker(a model.Advice) bool {
	return slices.ContainsFunc(a.Order, func(step model.Action) bool { return step.Kind == model.ActionStart })
}

// remedyNotes formats the remedies chosen for the paragraph. If an error or warning has no remedy, the
// notes suggest running "kstate why" instead.
func (p *paragraph) remedyNotes(chosen *choice, w *model.RemedyWriter) (notes []BlockNote) {
	addText := func(style term.Style, text string) {
		notes = append(notes, BlockNote{Text: style.Each(text)})
	}
	addRemedy := func(label string, r *model.Remedy) {
		r = withStagesJoined(*r)
		if p.isMergedOutage() && !w.Whole {
			r = withoutLostDiskSteps(r)
		}
		for _, line := range w.Lines(label, r) {
			notes = append(notes, BlockNote{Label: line.Text[:line.Indent], Text: remedySpans(line.Parts.Remedy)})
		}
	}

	// Refer to a remedy that an earlier paragraph has shown, instead of repeating it.
	switch {
	case chosen.justAbove:
		addText(term.Faint, model.SeeAbove)
	case chosen.shownEarlierIn != nil:
		addText(term.Faint, "(see the remedy above for: "+chosen.shownEarlierIn.headline()+")")
	}

	for i := range chosen.needed {
		addRemedy(chosen.needed[i].Label(), &chosen.needed[i].Remedy)
	}
	// The writer produces no lines for a remedy that it has already shown as part of an earlier one.
	if notes == nil && len(chosen.needed) > 0 {
		addText(term.Faint, model.SeeAbove)
	}
	for i := range chosen.alternatives {
		addRemedy(model.OrLabel, &chosen.alternatives[i].Remedy)
	}
	if p.isAboutDeadBroker() && slices.ContainsFunc(chosen.needed, startsBroker) {
		addText(term.Plain, mayBeRecovering)
	}

	// Retiring a dead broker for good is normally mentioned only briefly. But kstate's own controller
	// uses lastStaticID, so there may be no broker with that ID to start instead.
	if retirement := chosen.retirement; retirement != nil {
		if w.Whole || *p.cause.Broker == lastStaticID {
			addRemedy(retirement.Label(), retirement)
		} else {
			addText(term.Plain, capitalizeFirst(briefRetirement(retirement, *p.cause.Broker)))
		}
	}

	if chosen.uncoveredCount > 0 {
		addText(term.Faint, fmt.Sprintf("(see --json for the remedies for %d more)", chosen.uncoveredCount))
	}
	if notes == nil && p.severity != model.SeverityInfo {
		askWhy := seeWhy(p.first().About()).Remedy(Target{})
		addRemedy(askWhy.Label(), &askWhy)
	}
	return notes
}

// headline returns the headline of the paragraph's first line, truncated at the first colon.
func (p *paragraph) headline() string {
	var firstLine bundle
	if p.cause != nil {
		firstLine = singleBundle(p.cause)
	} else {
		firstLine = p.bundles(FewLines)[0]
	}
	text, _, _ := strings.Cut(firstLine.headline(), ": ")
	return text
}

// first returns the paragraph's root cause, or its first finding if it has no root cause.
func (p *paragraph) first() *model.Finding {
	if p.cause != nil {
		return p.cause
	}
	return p.effects[0]
}

// A bundle is a group of findings, normally of the same kind, that are shown on one line.
type bundle struct {
	findings []*model.Finding
	rule     *Rule // supplies the wording; it is workInProgress for the line about ongoing work
}

func singleBundle(f *model.Finding) bundle {
	return bundle{findings: []*model.Finding{f}, rule: Of(f)}
}

// bundles groups the paragraph's effects into output lines. Findings of one kind share a line if
// their number exceeds maxLinesPerKind and their rule allows it. If the paragraph is about a
// dead broker, the findings for its individual replicas are omitted, because the broker's finding
// already counts them.
func (p *paragraph) bundles(maxLinesPerKind int) []bundle {
	if p.cause == nil && p.effects[0].InProgress {
		return []bundle{{findings: p.effects, rule: workInProgress}}
	}

	effectsByKind := map[string][]*model.Finding{}
	for _, f := range p.effects {
		countedByCause := p.cause != nil && f.Is(ReplicaOnMissingBroker)
		if !countedByCause {
			effectsByKind[f.Kind] = append(effectsByKind[f.Kind], f)
		}
	}

	// The lines follow the order of the rule table.
	var bundles []bundle
	for i := range all {
		rule := &all[i]
		findings := effectsByKind[string(rule.Kind)]
		if len(findings) > maxLinesPerKind && rule.Many != "" {
			bundles = append(bundles, bundle{findings: findings, rule: rule})
			continue
		}
		for j := range findings {
			bundles = append(bundles, bundle{findings: findings[j : j+1], rule: rule})
		}
	}
	return bundles
}

// text returns the bundle's line of text.
func (b bundle) text(maxNames int) string {
	if b.rule == workInProgress {
		format := func(group bundle) string { return group.text(maxNames) + totalCopiedSuffix(group.findings) }
		return b.rule.Label + ": " + progressNote(b.findings, format)
	}
	if len(b.findings) == 1 {
		return model.Printable(b.findings[0].Text)
	}

	// If there are too many partitions to name, count them by topic instead.
	tooMany := maxNames > 0 && len(b.findings) > maxNames
	if tooMany && b.findings[0].Partition != "" && !b.rule.ByPath {
		partitions := make([]model.TopicPartition, len(b.findings))
		for i, f := range b.findings {
			partitions[i] = partitionOf(f)
		}
		return b.headline() + ": " + model.Printable(countByTopic(partitions, min(maxNames, FewLines)))
	}

	subjects := make([]string, len(b.findings))
	for i, f := range b.findings {
		subjects[i] = subjectOf(f)
	}
	return b.headline() + ": " + NameSubjects(subjects, maxNames)
}

// spans returns the bundle's line as styled spans, using the given style for the headline. If it is
// known when the problem began, the line ends with that time.
func (b bundle) spans(headlineStyle term.Style, maxNames int) []term.Span {
	headline := b.headline()
	if b.rule == workInProgress {
		headline = b.rule.Label
	}
	details := strings.TrimPrefix(b.text(maxNames), headline)
	return []term.Span{headlineStyle.Of(headline), term.Plain.Of(details), term.Faint.Of(sinceText(b.since()))}
}

// severity returns the highest severity among the bundle's findings.
func (b bundle) severity() model.Severity {
	mostSevere := slices.MinFunc(b.findings, func(x, y *model.Finding) int {
		return mostSevereFirst(x.Severity, y.Severity)
	})
	return mostSevere.Severity
}

// since returns the earliest known Since time among the bundle's findings, or 0 if none is known.
func (b bundle) since() (earliest int64) {
	for _, f := range b.findings {
		if f.Since != 0 && (earliest == 0 || f.Since < earliest) {
			earliest = f.Since
		}
	}
	return earliest
}

func sinceText(unixMillis int64) string {
	if unixMillis == 0 {
		return ""
	}
	return " (since " + time.UnixMilli(unixMillis).Format(time.DateTime) + " or earlier)"
}

// effectLines returns the paragraph's effects as unstyled lines of text.
func (p *paragraph) effectLines(maxNames int) []string {
	var lines []string
	for _, b := range p.bundles(FewLines) {
		lines = append(lines, b.text(maxNames))
	}
	return lines
}

// subjectOf returns a short name for f's subject, such as a znode path, topic, partition or broker ID.
func subjectOf(f *model.Finding) string {
	switch {
	case Of(f).ByPath:
		return f.Path
	case f.Partition != "" && f.Broker != nil:
		return fmt.Sprintf("%s@%d", f.Partition, *f.Broker)
	case f.Partition != "" || f.Topic != "":
		return f.Partition + f.Topic // a finding normally has only one of the two
	case f.Broker != nil:
		return strconv.Itoa(int(*f.Broker))
	case len(f.Topics) > 0:
		return model.FirstOf(f.Topics, maxItemsShown, " and ")
	}
	return cmp.Or(f.Path, f.Endpoint)
}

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

// rootName returns the string that other findings store in Finding.Because to identify f as their
// cause. It returns "" if f can't be a cause.
func rootName(f *model.Finding) string {
	if root := Of(f).Root; root != nil {
		return root(f)
	}
	return ""
}

// A paragraph is a group of findings that are reported together. It holds a root cause and its
// effects. If there is no root cause, it holds findings of the same kind and severity.
type paragraph struct {
	severity    model.Severity // the worst of all
	cause       *model.Finding
	effects     []*model.Finding
	deadBrokers []int32 // the brokers for which the cause stands, if many are down
}

func (p *paragraph) add(f *model.Finding) {
	p.effects = append(p.effects, f)
	if worst[f.Severity] < worst[p.severity] {
		p.severity = f.Severity
	}
}

// paragraphs groups findings by root cause. Findings with no root cause are grouped by kind and
// severity. The most severe groups come first.
func paragraphs(list []model.Finding) []*paragraph {
	var out []*paragraph
	at := map[string]*paragraph{} // by subject of the cause, or by kind and severity
	start := func(key string, severity model.Severity, cause *model.Finding) {
		at[key] = &paragraph{severity: severity, cause: cause}
		out = append(out, at[key])
	}
	for i := range list {
		if subject := rootName(&list[i]); subject != "" {
			start(subject, list[i].Severity, &list[i])
		}
	}
	repeated := emptyAndOffline(list)
	for i := range list {
		f := &list[i]
		if rootName(f) != "" || f.Is(ISREmpty) && repeated[f.Partition] {
			continue
		}
		key := f.Because
		switch {
		case at[key] != nil:
		case f.InProgress:
			key = workInProgress.Label
		default:
			key = f.Kind + " " + string(f.Severity)
		}
		if at[key] == nil {
			start(key, f.Severity, nil)
		}
		at[key].add(f)
	}
	slices.SortStableFunc(out, func(x, y *paragraph) int { return cmp.Compare(worst[x.severity], worst[y.severity]) })
	return out
}

// emptyAndOffline returns the set of partitions reported as offline, so that redundant ISREmpty
// findings for them can be skipped. It returns nil if there are no ISREmpty findings.
func emptyAndOffline(list []model.Finding) map[string]bool {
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
	partitions := 0
	for _, n := range s.View().PartitionCounts {
		partitions += n
	}
	up, down := len(s.View().Brokers()), 0
	for _, b := range s.Brokers() {
		if b.State == model.BrokerDead {
			down++
		}
	}
	brokers := model.Plural(up+down, "broker")
	switch {
	case s.View().Unlisted:
		brokers = "replicas on " + model.Plural(len(s.Brokers()), "broker")
	case down > 0:
		brokers = fmt.Sprintf("%d of %s", up, brokers)
	}
	if s.Pasted() {
		brokers = "In the paste: " + brokers
	} else if s.CheckFacts(state.Assignments) != nil {
		brokers = "In the readable znodes: " + brokers
	}
	text := fmt.Sprintf("%s, %s, %s", brokers, model.Plural(s.View().TopicCount, "topic"), model.Plural(partitions, "partition"))
	if down < 2 { // otherwise each broker's paragraph has only its share of the totals
		return text
	}
	health := s.Health()
	if health.Offline > 0 {
		text += fmt.Sprintf(", %d of them offline", health.Offline)
	}
	if health.UnderMinISR > 1 {
		text += fmt.Sprintf("; %d are rejecting acks=all writes", health.UnderMinISR)
	}
	return text
}

// WriteFindings writes the findings to w as text, most severe first, with effects listed under
// their causes. The integer argument (names) limits the number of subjects listed per line, with 0
// meaning no limit.
func WriteFindings(w io.Writer, s *state.Cluster, list []model.Finding, names int, to Target) error {
	out := term.NewPrinter(w)
	all := asOneOutage(paragraphs(list))
	if out.OnTerminal() && len(all) > 1 {
		if summary, _ := Summary(list, model.SeverityWarning); summary != "" {
			style := term.StyleOf(all[0].severity)
			out.Verdict(style, style.Of(summary))
		}
	}
	out.Line(term.Plain.Of(Size(s)))
	if assumed := s.Assumed(); assumed != "" {
		out.Line(term.Faint.Of("Assuming " + assumed + "."))
	}
	cut := false
	choices, writer := chooseAll(all), &model.RemedyWriter{Flags: to.Flags, WhyFlags: to.WhyFlags, Whole: names == 0}
	for i, p := range all {
		if out.OnTerminal() {
			out.Line()
		}
		bundles := p.bundles(FewLines)
		block := p.block(bundles, names)
		block.Notes = p.notes(&choices[i], writer)
		block.Print(out)
		cut = cut || names > 0 && slices.ContainsFunc(bundles, func(b bundle) bool { return len(b.findings) > names })
	}
	answers := s.BrokerAnswers()
	switch {
	case len(list) == 0 && s.Pasted():
		out.Verdict(term.Strong, term.Strong.Of("The paste shows no problems"), term.Plain.Of(", but it covers only part of the cluster's state."))
	case s.Pasted():
		out.Line()
	case len(list) == 0 && answers.Asked():
		out.Verdict(term.Good, term.Good.Of("No problems found in ZooKeeper or in the brokers' responses."))
	case len(list) == 0:
		out.Verdict(term.Good, term.Good.Of("ZooKeeper shows no problems"), term.Plain.Of("; "+state.WhyNotAsked(s.View())+"."))
	case !answers.Asked() && len(s.View().Brokers()) > 0:
		out.Line()
		out.Line(term.Faint.Of(sentence(state.WhyNotAsked(s.View())) + "."))
	}
	for _, line := range s.NotKnown() {
		out.Item(term.Warn.Of("Unknown: "), term.Plain.Of(line+"."))
	}
	if cut {
		PrintNamesCut(out, names)
	}
	return out.Flush()
}

// block formats the paragraph's findings as a Block.
func (p *paragraph) block(bundles []bundle, names int) *Block {
	out := &Block{Severity: p.severity}
	headline := term.Strong
	if p.cause != nil {
		out.Cause, headline = bundle{[]*model.Finding{p.cause}, Of(p.cause)}.spans(headline, names), term.Plain
	}
	for _, b := range bundles {
		out.Lines = append(out.Lines, BlockLine{b.severity(), b.spans(headline, names)})
	}
	slices.SortStableFunc(out.Lines, func(x, y BlockLine) int { return cmp.Compare(worst[x.Severity], worst[y.Severity]) })
	return out
}

// mayBeRecovering is checkStart in one line. After a full disk or a lack of heap, a start fails again.
const mayBeRecovering = "Its server.log may show why it stopped or whether it is still recovering its logs (see kstate replay server.log*)"

func startsBroker(a model.Advice) bool {
	return slices.ContainsFunc(a.Order, func(step model.Action) bool { return step.Kind == model.ActionStart })
}

// notes formats the remedies chosen for the paragraph. If an error or warning has no remedy, the
// notes suggest running "kstate why" instead.
func (p *paragraph) notes(c *choice, w *model.RemedyWriter) (notes []BlockNote) {
	write := func(label string, r *model.Remedy) {
		r = withStagesJoined(*r)
		if p.deadBrokers != nil && !w.Whole {
			r = withoutLostDiskSteps(r)
		}
		for _, l := range w.Lines(label, r) {
			notes = append(notes, BlockNote{l.Text[:l.Indent], remedySpans(l.Parts.Remedy)})
		}
	}
	switch {
	case c.justAbove:
		notes = append(notes, BlockNote{Text: term.Faint.Each(model.SeeAbove)})
	case c.sameAs != nil:
		notes = append(notes, BlockNote{Text: term.Faint.Each("(see the remedy above for: " + c.sameAs.headline() + ")")})
	}
	for i := range c.needed {
		write(c.needed[i].Label(), &c.needed[i].Remedy)
	}
	if notes == nil && len(c.needed) > 0 { // it was a case of an earlier remedy
		notes = append(notes, BlockNote{Text: term.Faint.Each(model.SeeAbove)})
	}
	for i := range c.alternatives {
		write(model.OrLabel, &c.alternatives[i].Remedy)
	}
	if p.cause != nil && p.cause.Is(BrokerDown) && slices.ContainsFunc(c.needed, startsBroker) {
		notes = append(notes, BlockNote{Text: term.Plain.Each(mayBeRecovering)})
	}
	if c.retirement != nil && (w.Whole || *p.cause.Broker == lastStaticID) { // there may be no such broker to start
		write(c.retirement.Label(), c.retirement)
	} else if c.retirement != nil {
		notes = append(notes, BlockNote{Text: term.Plain.Each(sentence(briefRetirement(c.retirement, *p.cause.Broker)))})
	}
	if c.more > 0 {
		notes = append(notes, BlockNote{Text: term.Faint.Each(fmt.Sprintf("(see --json for the remedies for %d more)", c.more))})
	}
	if notes == nil && p.severity != model.SeverityInfo {
		see := seeWhy(p.first().About()).Remedy(Target{})
		write(see.Label(), &see)
	}
	return notes
}

// headline returns the headline of the paragraph's first line, truncated at the first colon.
func (p *paragraph) headline() string {
	first := bundle{[]*model.Finding{p.first()}, Of(p.first())}
	if p.cause == nil {
		first = p.bundles(FewLines)[0]
	}
	text, _, _ := strings.Cut(first.headline(), ": ")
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
	rule     *Rule
}

// bundles groups the paragraph's effects into output lines. Findings of one kind share a line if
// their number exceeds the given threshold and their rule allows it. If the paragraph is about a
// dead broker, the findings for its individual replicas are omitted, because the broker's finding
// already counts them.
func (p *paragraph) bundles(few int) []bundle {
	if p.cause == nil && p.effects[0].InProgress {
		return []bundle{{p.effects, workInProgress}}
	}
	byKind := map[string][]*model.Finding{}
	for _, f := range p.effects {
		if p.cause == nil || KindOf(f) != ReplicaOnMissingBroker {
			byKind[f.Kind] = append(byKind[f.Kind], f)
		}
	}
	var out []bundle
	for i := range all {
		rule := &all[i]
		same := byKind[string(rule.Kind)]
		if len(same) > few && rule.Many != "" {
			out = append(out, bundle{same, rule})
			continue
		}
		for i := range same {
			out = append(out, bundle{same[i : i+1], rule})
		}
	}
	return out
}

// text returns the bundle's line of text. The argument limits the number of subjects listed, with 0
// meaning no limit.
func (b bundle) text(names int) string {
	if b.rule == workInProgress {
		return b.rule.Label + ": " + progressNote(b.findings, func(sort bundle) string { return sort.text(names) + totalCopiedSuffix(sort.findings) })
	}
	if len(b.findings) == 1 {
		return model.Printable(b.findings[0].Text)
	}
	if names > 0 && len(b.findings) > names && b.findings[0].Partition != "" && !b.rule.ByPath {
		list := make([]model.TopicPartition, len(b.findings))
		for i, f := range b.findings {
			list[i] = partitionOf(f)
		}
		return b.headline() + ": " + model.Printable(countByTopic(list, min(names, FewLines)))
	}
	subjects := make([]string, len(b.findings))
	for i, f := range b.findings {
		subjects[i] = subjectOf(f)
	}
	return b.headline() + ": " + NameSubjects(subjects, names)
}

// spans returns the bundle's line as styled spans, using the given style for the headline. If it is
// known when the problem began, the line ends with that time.
func (b bundle) spans(style term.Style, names int) []term.Span {
	text, headline := b.text(names), b.headline()
	if b.rule == workInProgress {
		headline = b.rule.Label
	}
	return []term.Span{style.Of(headline), term.Plain.Of(strings.TrimPrefix(text, headline)), term.Faint.Of(sinceText(b.since()))}
}

// severity returns the highest severity among the bundle's findings.
func (b bundle) severity() model.Severity {
	return slices.MinFunc(b.findings, func(x, y *model.Finding) int { return cmp.Compare(worst[x.Severity], worst[y.Severity]) }).Severity
}

// since returns the earliest known Since time among the bundle's findings, or 0 if none is known.
func (b bundle) since() (at int64) {
	for _, f := range b.findings {
		if f.Since != 0 && (at == 0 || f.Since < at) {
			at = f.Since
		}
	}
	return at
}

func sinceText(at int64) string {
	if at == 0 {
		return ""
	}
	return " (since " + time.UnixMilli(at).Format(time.DateTime) + " or earlier)"
}

func (p *paragraph) effectLines(names int) []string {
	var out []string
	for _, b := range p.bundles(FewLines) {
		out = append(out, b.text(names))
	}
	return out
}

// subjectOf returns a short name for f's subject, such as a znode path, topic, partition or broker ID.
func subjectOf(f *model.Finding) string {
	switch {
	case Of(f).ByPath:
		return f.Path
	case f.Partition != "" && f.Broker != nil:
		return fmt.Sprintf("%s@%d", f.Partition, *f.Broker)
	case f.Partition+f.Topic != "":
		return f.Partition + f.Topic
	case f.Broker != nil:
		return strconv.Itoa(int(*f.Broker))
	case len(f.Topics) > 0:
		return model.FirstOf(f.Topics, numbersShown, " and ")
	}
	return cmp.Or(f.Path, f.Endpoint)
}

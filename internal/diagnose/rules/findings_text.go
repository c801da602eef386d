package rules

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// maxFixes is how many remedies a cause gets.
const maxFixes = 3

// rootName is how other findings name this one in their field Because. It is empty if none can follow from it.
func rootName(f *model.Finding) string {
	if root := Of(f).Root; root != nil {
		return root(f)
	}
	return ""
}

// paragraph is a cause with what follows from it, or findings of one kind and severity that have no such
// cause.
type paragraph struct {
	severity model.Severity // the worst of all
	cause    *model.Finding
	effects  []*model.Finding
}

func (p *paragraph) add(f *model.Finding) {
	p.effects = append(p.effects, f)
	if worst[f.Severity] < worst[p.severity] {
		p.severity = f.Severity
	}
}

// paragraphs puts findings below their causes, and those of one kind together.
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
	for i := range list {
		f := &list[i]
		if rootName(f) != "" {
			continue
		}
		key := f.Because
		if at[key] == nil {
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

// Size counts the brokers, topics and partitions, for the first line of an audit.
func Size(s *state.Cluster) string {
	partitions := 0
	for _, n := range s.View().PartitionCounts {
		partitions += n
	}
	return fmt.Sprintf("%s, %s, %s", model.Plural(len(s.View().Brokers()), "broker"), model.Plural(s.View().TopicCount, "topic"), model.Plural(partitions, "partition"))
}

// WriteFindings writes findings as text, worst first. What follows from a cause is below it.
// names is how many subjects are named on a line (0: all). flags are those that name the
// cluster, for commands.
func WriteFindings(w io.Writer, s *state.Cluster, list []model.Finding, names int, flags string) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, Size(s))
	if assumed := s.Assumed(); assumed != "" {
		fmt.Fprintln(out, "Assuming that "+assumed+".")
	}
	for _, p := range paragraphs(list) {
		p.block(names, flags).Print(out)
	}
	writeVerdict(out, s.BrokerAnswers(), len(list) == 0)
	return out.Flush()
}

// writeVerdict ends an audit with what was looked at, and what not.
func writeVerdict(out io.Writer, answers state.BrokerAnswers, nothingFound bool) {
	switch {
	case nothingFound && answers.Asked():
		fmt.Fprintln(out, "Nothing is wrong in ZooKeeper, or in what the brokers say.")
	case nothingFound:
		fmt.Fprintln(out, "ZooKeeper shows nothing wrong; "+state.NotAsked+".")
	case !answers.Asked():
		fmt.Fprintln(out, "\n"+sentence(state.NotAsked)+".")
	}
	for _, line := range answers.NotKnown() {
		fmt.Fprintln(out, "Not known: "+model.Printable(line)+".")
	}
}

// block words a paragraph, with its remedies.
func (p *paragraph) block(names int, flags string) *Block {
	out := &Block{Severity: string(p.severity)}
	if p.cause != nil {
		out.Cause = model.Printable(p.cause.Text) + sinceText(p.cause.Since)
	}
	for _, b := range p.bundles(FewLines) {
		out.Lines = append(out.Lines, b.text(names)+sinceText(b.since()))
	}
	fixes, more := p.fixes()
	for i, r := range fixes {
		lead := r.Label()
		if i > 0 && lead == fixes[i-1].Label() {
			lead = "and"
		}
		out.Notes = append(out.Notes, lead+": "+r.Text(flags))
		if r.Else != nil {
			out.Notes = append(out.Notes, "else: "+r.Else.Text(flags))
		}
	}
	if more > 0 {
		out.Notes = append(out.Notes, fmt.Sprintf("and something else for %d more: --json has all", more))
	}
	if about := p.first().About(); len(fixes) == 0 && p.severity != model.SeverityInfo {
		out.Notes = append(out.Notes, "See: kstate why "+model.Printable(whatToExplain(about))+flags)
	}
	return out
}

// first is the cause, or else the first finding.
func (p *paragraph) first() *model.Finding {
	if p.cause != nil {
		return p.cause
	}
	return p.effects[0]
}

// fixes are as few remedies as possible that help with as many findings as possible. What
// does harm is only among them if nothing does less. more is the number of findings that
// need something else.
func (p *paragraph) fixes() (out []*model.Remedy, more int) {
	left := slices.Clone(p.effects)
	if !slices.ContainsFunc(left, func(f *model.Finding) bool { return f.Fix != nil }) && p.cause != nil {
		left = []*model.Finding{p.cause}
	}
	left = slices.DeleteFunc(left, func(f *model.Finding) bool { return f.Fix == nil })
	for len(out) < maxFixes {
		var best *model.Remedy
		helps := map[string]int{}
		for _, f := range left {
			for i := range f.Fix {
				r := &f.Fix[i]
				if r.Worst() > f.Fix[0].Worst() {
					continue
				}
				key := keyOf(r)
				if helps[key]++; r.Command != "" && f.Severity == model.SeverityError && KindOf(f) != ReassignmentTargetMissing {
					helps[key] += atOnce
				}
				if best == nil || helps[key] > helps[keyOf(best)] {
					best = r
				}
			}
		}
		if best == nil {
			return out, len(left)
		}
		out = append(out, best)
		left = slices.DeleteFunc(left, func(f *model.Finding) bool {
			return slices.ContainsFunc(f.Fix, func(r model.Remedy) bool { return keyOf(&r) == keyOf(best) })
		})
	}
	return out, len(left)
}

// atOnce is the weight of a command that helps now against an error: a broker may take long to
// start. A move can wait for that.
const atOnce = 1_000_000

// keyOf tells remedies apart.
func keyOf(r *model.Remedy) string {
	if r.Order == nil {
		return cmp.Or(r.Command, r.Do)
	}
	return fmt.Sprint(r.Order)
}

// bundle is findings of one kind that share a line.
type bundle struct {
	same []*model.Finding
	rule *Rule
}

// bundles are the findings of a paragraph, without the cause. Up to few of a kind get a line each.
// A replica on a broker that is down gets none below that broker, which says how many it has.
func (p *paragraph) bundles(few int) []bundle {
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

// text is the line. names is how many subjects it names (0: all).
func (b bundle) text(names int) string {
	if len(b.same) == 1 {
		return model.Printable(b.same[0].Text)
	}
	subjects := make([]string, len(b.same))
	for i, f := range b.same {
		subjects[i] = subjectOf(f)
	}
	return fmt.Sprintf("%d %s: %s", len(subjects), b.rule.Many, NameSubjects(subjects, names))
}

// since is the earliest time by which one of the findings was there; 0 if that is not known.
func (b bundle) since() (at int64) {
	for _, f := range b.same {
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

func (p *paragraph) lines(names int) []string {
	var out []string
	for _, b := range p.bundles(FewLines) {
		out = append(out, b.text(names))
	}
	return out
}

// subjectOf names what a finding is about.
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

// whatToExplain are the arguments of kstate why.
func whatToExplain(s model.Subject) string {
	if s.Name() == "" {
		return s.Kind.String()
	}
	return s.Kind.String() + " " + model.QuoteTopic(s.Name())
}

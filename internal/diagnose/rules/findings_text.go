package rules

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// fewLines is how many findings of a kind get a line each.
const fewLines = 3

// maxFixes is how many remedies a cause gets.
const maxFixes = 3

// causeOf is the subject of a finding that others follow from, as in their field Because. It
// is empty for all others.
func causeOf(f *model.Finding) string {
	switch f.Kind {
	case "broker-down", "broker-znode-unparsable":
		return because(*f.Broker)
	case BrokerNotAnswering, OfflineLogDir:
		return f.Kind + because(*f.Broker)
	case "no-follower-in-sync":
		return noFollower
	}
	return ""
}

// paragraph is a cause with what follows from it, or findings of one kind that have no such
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
	at := map[string]*paragraph{} // by subject of the cause, or by kind
	start := func(key string, severity model.Severity, cause *model.Finding) {
		at[key] = &paragraph{severity: severity, cause: cause}
		out = append(out, at[key])
	}
	for i := range list {
		if subject := causeOf(&list[i]); subject != "" {
			start(subject, list[i].Severity, &list[i])
		}
	}
	for i := range list {
		f := &list[i]
		if causeOf(f) != "" {
			continue
		}
		key := f.Because
		if at[key] == nil {
			key = f.Kind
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
	if len(list) == 0 {
		fmt.Fprintln(out, "Nothing is wrong.")
	}
	for _, p := range paragraphs(list) {
		head := fmt.Sprintf("%-8s ", p.severity)
		if p.cause != nil {
			fmt.Fprintln(out, head+model.Printable(p.cause.Text))
			head = "           "
		}
		for _, line := range p.lines(names) {
			fmt.Fprintln(out, head+line)
		}
		fixes, more := p.fixes()
		for i, r := range fixes {
			fmt.Fprintf(out, "         %s %s\n", [...]string{"Fix:", "and:"}[min(i, 1)], r.Text(flags))
		}
		if more > 0 {
			fmt.Fprintf(out, "         and something else for %d more: --json has all\n", more)
		}
		if about := p.first().About(); len(fixes) == 0 && p.severity != model.SeverityInfo {
			fmt.Fprintf(out, "         See: kstate why %s%s\n", model.Printable(whatToExplain(about)), flags)
		}
	}
	return out.Flush()
}

// first is the cause, or else the first finding.
func (p *paragraph) first() *model.Finding {
	if p.cause != nil {
		return p.cause
	}
	return p.effects[0]
}

// fixes are as few remedies as possible that help with as many findings as possible. What
// loses records is only among them if nothing else helps. more is the number of findings that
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
				if len(r.Loses) > 0 && len(f.Fix[0].Loses) == 0 {
					continue
				}
				key := keyOf(r)
				if helps[key]++; r.Command != "" && f.Severity == model.SeverityError {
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
// start.
const atOnce = 1_000_000

// keyOf tells remedies apart.
func keyOf(r *model.Remedy) string { return cmp.Or(r.Command, r.Do) }

// bundle is findings of one kind that share a line.
type bundle struct {
	same []*model.Finding
	many string // as in kinds
}

// bundles are the findings of a paragraph, without the cause. Up to few of a kind get a line each.
// A replica on a broker that is down gets none below that broker, which says how many it has.
func (p *paragraph) bundles(few int) []bundle {
	byKind := map[string][]*model.Finding{}
	for _, f := range p.effects {
		if p.cause == nil || f.Kind != "replica-on-missing-broker" {
			byKind[f.Kind] = append(byKind[f.Kind], f)
		}
	}
	var out []bundle
	for _, k := range kinds {
		same := byKind[k.kind]
		if len(same) > few && k.many != "" {
			out = append(out, bundle{same, k.many})
			continue
		}
		for i := range same {
			out = append(out, bundle{same[i : i+1], k.many})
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
	return fmt.Sprintf("%d %s: %s", len(subjects), b.many, model.Printable(model.FirstOf(subjects, cmp.Or(names, len(subjects)), ", ")))
}

func (p *paragraph) lines(names int) []string {
	var out []string
	for _, b := range p.bundles(fewLines) {
		out = append(out, b.text(names))
	}
	return out
}

// subjectOf names what a finding is about.
func subjectOf(f *model.Finding) string {
	switch {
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

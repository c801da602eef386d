package rules

import (
	"iter"
	"slices"

	"kstate/model"
)

// seen is a set of previously reported findings, used to detect new ones. Findings are matched by
// kind and subject, so a change in text or cause doesn't make a finding new.
type seen map[findingID]bool

type findingID struct {
	kind    string
	subject string // see subjectOf
}

// DescribeNewFindings compares two lists of findings and returns a few lines describing those that
// appear only in the second. It covers errors, warnings and unfinished reassignments. The last
// argument limits the number of subjects listed per line.
func DescribeNewFindings(before, after []model.Finding, names int) []string {
	had := make(seen, len(before))
	for i := range before {
		had[findingID{before[i].Kind, subjectOf(&before[i])}] = true
	}
	var fresh []model.Finding
	for i := range after {
		f := &after[i]
		if (f.Severity != model.SeverityInfo || KindOf(f) == ReassignmentInProgress) && !had[findingID{f.Kind, subjectOf(f)}] {
			fresh = append(fresh, *f)
			fresh[len(fresh)-1].InProgress = false // it has not begun
		}
	}
	var out []string
	for _, p := range paragraphs(fresh) {
		if p.cause != nil {
			out = append(out, model.Printable(p.cause.Text))
		}
		out = append(out, p.effectLines(names)...)
	}
	return out
}

// NewConcerns compares two sets of dashboard entries and returns an iterator over the entries in
// the second set that have new findings. Each entry lists only its new subjects.
func NewConcerns(before, after *model.Attention) iter.Seq[*model.Concern] {
	return func(yield func(*model.Concern) bool) {
		had := seen{}
		for c := range before.All {
			had.add(c)
		}
		for c := range after.All {
			if fresh := had.without(c); fresh != nil && !yield(fresh) {
				return
			}
		}
	}
}

func (s seen) add(c *model.Concern) {
	for _, tp := range c.Partitions {
		s[findingID{c.Kind, tp.String()}] = true
	}
	for _, name := range slices.Concat(c.Topics, c.Others) {
		s[findingID{c.Kind, name}] = true
	}
}

// without returns a copy of c with the subjects in s removed, or nil if no subjects remain.
func (s seen) without(c *model.Concern) *model.Concern {
	known := func(subject string) bool { return s[findingID{c.Kind, subject}] }
	fresh := *c
	fresh.Partitions = slices.DeleteFunc(slices.Clone(c.Partitions), func(tp model.TopicPartition) bool { return known(tp.String()) })
	fresh.Topics = slices.DeleteFunc(slices.Clone(c.Topics), known)
	fresh.Others = slices.DeleteFunc(slices.Clone(c.Others), known)
	if len(fresh.Partitions)+len(fresh.Topics)+len(fresh.Others) == 0 {
		return nil
	}
	if len(c.Others) > 0 && known(c.Others[0]) { // About names the first
		fresh.About = model.Subject{}
	}
	return &fresh
}

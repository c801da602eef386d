package rules

import (
	"iter"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file compares two sets of findings to pick out the new ones. DescribeNewFindings does so to preview
// what a change to the cluster would cause, and AddedConcerns to trigger breakpoints on new problems.

// A findingID identifies a finding by its kind and subject, so that a change in its text or cause doesn't
// make it new.
type findingID struct {
	kind    Kind
	subject string // such as a partition's name; see findingSubjectName
}

func findingIDOf(f *finding.Finding) findingID {
	return findingID{kind: f.Kind, subject: findingSubjectName(f)}
}

// A reportedSet is a set of findings that have been reported before.
type reportedSet map[findingID]bool

// DescribeNewFindings returns a few lines that describe the findings that a change would cause, given the
// findings before it and those predicted after it. It covers errors, warnings and unfinished
// reassignments. Each line lists at most maxNames subjects.
func DescribeNewFindings(before, after []finding.Finding, maxNames int) []string {
	reported := make(reportedSet, len(before))
	for i := range before {
		reported[findingIDOf(&before[i])] = true
	}

	var added []finding.Finding
	for i := range after {
		f := &after[i]
		worthMentioning := f.Severity != finding.SeverityInfo || f.Is(ReassignmentInProgress)
		if !worthMentioning || reported[findingIDOf(f)] {
			continue
		}

		// None of the predicted work has begun.
		predicted := *f
		predicted.InProgress = false
		added = append(added, predicted)
	}

	// As in an audit, each root cause is followed by its effects.
	var lines []string
	for _, p := range groupIntoParagraphs(added) {
		if p.cause != nil {
			lines = append(lines, text.Printable(p.cause.Text))
		}
		for _, b := range p.bundles(ShortListLen) {
			lines = append(lines, b.fullLine(maxNames))
		}
	}
	return lines
}

// AddedConcerns compares two versions of the dashboard's "Needs attention" list, in which each line is a
// concern. It yields a copy of each concern in after that has new findings, reduced to its new subjects.
func AddedConcerns(before, after *finding.Attention) iter.Seq[*finding.Concern] {
	return func(yield func(*finding.Concern) bool) {
		reported := reportedSet{}
		for c := range before.All {
			reported.add(c)
		}

		for c := range after.All {
			unreported := reported.unreportedPart(c)
			if unreported != nil && !yield(unreported) {
				return
			}
		}
	}
}

// add records a finding for each of c's subjects.
func (s reportedSet) add(c *finding.Concern) {
	for _, tp := range c.Partitions {
		s[findingID{kind: c.Kind, subject: tp.String()}] = true
	}
	for _, name := range slices.Concat(c.Topics, c.Others) {
		s[findingID{kind: c.Kind, subject: name}] = true
	}
}

// unreportedPart returns a copy of c with the subjects in s removed, or nil if no subjects remain.
func (s reportedSet) unreportedPart(c *finding.Concern) *finding.Concern {
	isReported := func(subject string) bool { return s[findingID{kind: c.Kind, subject: subject}] }
	isReportedPartition := func(tp model.TopicPartition) bool { return isReported(tp.String()) }

	part := *c
	part.Partitions = slices.DeleteFunc(slices.Clone(c.Partitions), isReportedPartition)
	part.Topics = slices.DeleteFunc(slices.Clone(c.Topics), isReported)
	part.Others = slices.DeleteFunc(slices.Clone(c.Others), isReported)
	if len(part.Partitions)+len(part.Topics)+len(part.Others) == 0 {
		return nil
	}

	// In a concern about brokers or other such subjects, About refers to the first of them. It no longer
	// applies if that one was removed.
	if len(c.Others) > 0 && isReported(c.Others[0]) {
		part.About = model.Subject{}
	}
	return &part
}

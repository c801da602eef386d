package rules

import (
	"iter"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// A reportedSet is a set of previously reported findings, used to detect new ones. Findings are
// matched by kind and subject, so a change in text or cause doesn't make a finding new.
type reportedSet map[findingID]bool

type findingID struct {
	kind    Kind
	subject string // see subjectOf
}

// DescribeNewFindings compares two lists of findings and returns a few lines describing those that
// appear only in the second. It covers errors, warnings and unfinished reassignments. Each line lists
// at most maxNames subjects. The second list is taken to be a prediction of what a change would cause.
func DescribeNewFindings(before, after []finding.Finding, maxNames int) []string {
	reported := make(reportedSet, len(before))
	for i := range before {
		f := &before[i]
		reported[findingID{f.Kind, subjectOf(f)}] = true
	}

	var added []finding.Finding
	for i := range after {
		f := &after[i]
		worthMentioning := f.Severity != finding.SeverityInfo || f.Is(ReassignmentInProgress)
		if !worthMentioning || reported[findingID{f.Kind, subjectOf(f)}] {
			continue
		}

		// None of the predicted work has begun.
		predicted := *f
		predicted.InProgress = false
		added = append(added, predicted)
	}

	var lines []string
	for _, p := range paragraphs(added) {
		if p.cause != nil {
			lines = append(lines, text.Printable(p.cause.Text))
		}
		lines = append(lines, p.effectLines(maxNames)...)
	}
	return lines
}

// NewConcerns compares two sets of dashboard entries and returns an iterator over the entries in
// the second set that have new findings. Each entry lists only its new subjects.
func NewConcerns(before, after *finding.Attention) iter.Seq[*finding.Concern] {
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
		s[findingID{c.Kind, tp.String()}] = true
	}
	for _, name := range slices.Concat(c.Topics, c.Others) {
		s[findingID{c.Kind, name}] = true
	}
}

// unreportedPart returns a copy of c with the subjects in s removed, or nil if no subjects remain.
func (s reportedSet) unreportedPart(c *finding.Concern) *finding.Concern {
	isReported := func(subject string) bool { return s[findingID{c.Kind, subject}] }
	isReportedPartition := func(tp model.TopicPartition) bool { return isReported(tp.String()) }

	part := *c
	part.Partitions = slices.DeleteFunc(slices.Clone(c.Partitions), isReportedPartition)
	part.Topics = slices.DeleteFunc(slices.Clone(c.Topics), isReported)
	part.Others = slices.DeleteFunc(slices.Clone(c.Others), isReported)
	if len(part.Partitions)+len(part.Topics)+len(part.Others) == 0 {
		return nil
	}

	// About refers to the first subject, so it no longer applies if that one was removed.
	if len(c.Others) > 0 && isReported(c.Others[0]) {
		part.About = model.Subject{}
	}
	return &part
}

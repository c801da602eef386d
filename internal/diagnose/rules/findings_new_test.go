package rules_test

// Plans use DescribeNewFindings, and breakpoints use AddedConcerns. These tests check that both count
// the same findings as new.

import (
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

func offlinePartition(partition, text string) finding.Finding {
	return finding.Finding{
		Kind:      "offline-partition",
		Severity:  finding.SeverityError,
		Topic:     "t",
		Partition: partition,
		Text:      text,
	}
}

func brokerDown(id int32, text string) finding.Finding {
	return finding.Finding{Kind: "broker-down", Severity: finding.SeverityWarning, Broker: &id, Text: text}
}

var (
	originalFindings = []finding.Finding{offlinePartition("t-0", "t-0 is offline"), brokerDown(1, "broker 1 is down")}
	rewordedFindings = []finding.Finding{offlinePartition("t-0", "t-0 has no leader"), brokerDown(1, "broker 1 is still down")}
)

func newConcerns(before, after []finding.Finding) []*finding.Concern {
	return slices.Collect(rules.AddedConcerns(
		&finding.Attention{Concerns: rules.Concerns(before)},
		&finding.Attention{Concerns: rules.Concerns(after)},
	))
}

func TestRewordedFindingIsNotNew(t *testing.T) {
	if got := rules.DescribeNewFindings(originalFindings, rewordedFindings, 0); got != nil {
		t.Errorf("got new findings %q, want none", got)
	}
	if got := newConcerns(originalFindings, rewordedFindings); got != nil {
		t.Errorf("got new concerns %+v, want none", got)
	}
}

func TestFindingAboutAnotherSubjectIsNew(t *testing.T) {
	added := []finding.Finding{offlinePartition("t-1", "t-1 is offline"), brokerDown(2, "broker 2 is down")}
	after := slices.Concat(rewordedFindings, added)

	lines := rules.DescribeNewFindings(originalFindings, after, 0)
	if want := []string{"t-1 is offline", "broker 2 is down"}; !slices.Equal(lines, want) {
		t.Errorf("got new findings %q, want %q", lines, want)
	}

	var subjects []string
	for _, concern := range newConcerns(originalFindings, after) {
		for _, tp := range concern.Partitions {
			subjects = append(subjects, tp.String())
		}
		subjects = append(subjects, concern.Others...)
	}
	if want := []string{"t-1", "2"}; !slices.Equal(subjects, want) {
		t.Errorf("got new concerns about %q, want %q", subjects, want)
	}
}

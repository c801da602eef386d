package rules_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A plan and a breakpoint call the same findings new.
func TestWhatIsNew(t *testing.T) {
	offline := func(partition, text string) model.Finding {
		return model.Finding{Kind: "offline-partition", Severity: model.SeverityError, Topic: "t", Partition: partition, Text: partition + text}
	}
	down := func(id int32, text string) model.Finding {
		return model.Finding{Kind: "broker-down", Severity: model.SeverityWarning, Broker: &id, Text: text}
	}
	attention := func(list []model.Finding) *model.Attention { return &model.Attention{Concerns: rules.Concerns(list)} }
	before := []model.Finding{offline("t-0", " is offline"), down(1, "broker 1 is down")}
	reworded := []model.Finding{offline("t-0", " has no leader"), down(1, "broker 1 is still down")}
	if news, concerns := rules.DescribeNewFindings(before, reworded, 0), slices.Collect(rules.NewConcerns(attention(before), attention(reworded))); news != nil || concerns != nil {
		t.Errorf("other words are new: %q, %+v", news, concerns)
	}
	after := append(reworded, offline("t-1", " is offline"), down(2, "broker 2 is down"))
	if got := strings.Join(rules.DescribeNewFindings(before, after, 0), "; "); got != "t-1 is offline; broker 2 is down" {
		t.Errorf("the news are %q", got)
	}
	var subjects []string
	for c := range rules.NewConcerns(attention(before), attention(after)) {
		for _, tp := range c.Partitions {
			subjects = append(subjects, tp.String())
		}
		subjects = append(subjects, c.Others...)
	}
	if !slices.Equal(subjects, []string{"t-1", "2"}) {
		t.Errorf("the new concerns are about %q", subjects)
	}
}

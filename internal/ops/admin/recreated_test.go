package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

func deletionText(t *testing.T, p *Planner) string {
	t.Helper()
	plan, err := p.DeleteTopic("t")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(slices.Concat(plan.Warnings, plan.Notes), "\n")
}

func TestADeletionSaysWhetherClientsCreateTopics(t *testing.T) {
	for want, settings := range map[string]Settings{
		"does not show auto.create.topics.enable": {},
		"is true (from --properties x)":           given(config.MinISR, "2"), // by default
		"is false (from --properties x)":          given(config.AutoCreateTopics, "false"),
	} {
		if text := deletionText(t, planner(world(), settings)); !strings.Contains(text, want) || !strings.Contains(text, "kstate can't tell which consumer groups") {
			t.Errorf("lacks %q:\n%s", want, text)
		}
	}
	told := func(on string) *state.BrokerAnswer {
		return &state.BrokerAnswer{Contact: state.Answered, Settings: map[string]string{config.AutoCreateTopics: on}}
	}
	snap := world().Snapshot().WithAnswers(state.BrokerAnswers{Brokers: map[int32]*state.BrokerAnswer{1: told("false"), 2: told("true"), 3: told("false")}})
	a := &Administrator{Ctx: t.Context(), Planner: planner(world(), Settings{}), Saved: snap}
	if err := a.queryBrokers(); err != nil {
		t.Fatal(err)
	}
	if text := deletionText(t, a.Planner); !strings.Contains(text, "true on some brokers (2)") {
		t.Errorf("brokers that differ:\n%s", text)
	}
}

func TestADeletionSaysWhoStillReads(t *testing.T) {
	const none = "no consumer group is reading"
	for want, readers := range map[string]probe.Readers{
		none:                                   {},
		"still reading the topic: a, b":        {Subscribed: []string{"a", "b"}},
		"but no subscribed members: old":       {Committed: []string{"old"}},
		"there may be more groups: no right":   {Subscribed: []string{"a"}, Gaps: []string{"no right"}},
		"groups read the topic: it is too old": {Gaps: []string{"it is too old"}},
	} {
		p := planner(world(), Settings{})
		p.findReaders = func(string) probe.Readers { return readers }
		if text := deletionText(t, p); !strings.Contains(text, want) || strings.Contains(text, none) != (want == none) {
			t.Errorf("want %q:\n%s", want, text)
		}
	}
}

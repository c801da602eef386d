package app_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// transcript is the course of a scenario, as text.
type transcript []string

func (t *transcript) Record(r model.Record) { *t = append(*t, labtest.RecordText(&r)) }

func (t *transcript) Begin(l script.Line) { *t = append(*t, "> "+l.Do.String()) }

func (t *transcript) End(o script.Outcome) {
	*t = append(*t, fmt.Sprintf("failed %t: %s", o.Failed, o.Text))
}

func seeded(s *script.Scenario, seed uint64) app.LabOptions {
	return app.LabOptions{Scenario: s, Cluster: lab.Options{Seed: seed}}
}

// Every scenario that comes with kstate must be solved by its solution, but not without it.
func TestShippedScenarios(t *testing.T) {
	t.Parallel()
	names := script.Names()
	if len(names) < 16 {
		t.Errorf("%d scenarios", len(names))
	}
	for _, name := range rounds.Sample(names, 4) { // the dashboard's tests solve each by keys
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := script.Shipped(name)
			if err != nil {
				t.Fatal(err)
			}
			var seen transcript
			failed, err := app.PlayScenario(t.Context(), seeded(s, 1), true, &seen)
			if err != nil || failed > 0 {
				t.Errorf("%d expectations failed, %v\n%s", failed, err, strings.Join(seen, "\n"))
			}
		})
	}
}

// The goal of an exercise must not be reached from the start.
func TestGoalsAreNotReachedAtOnce(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"delete-topic", "offline-restart", "deletion-dead-broker"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := script.Shipped(name)
			if err != nil {
				t.Fatal(err)
			}
			s.Solution = nil
			s.Start = append(s.Start, s.Reached...) // checked at once, without waiting
			if failed, err := app.PlayScenario(t.Context(), seeded(s, 1), false, &transcript{}); err != nil || failed == 0 {
				t.Errorf("%d expectations failed, %v", failed, err)
			}
		})
	}
}

// looksAround is a condition that is always true and runs a check.
type looksAround func(script.Surroundings)

func (looksAround) String() string { return "told" }

func (f looksAround) Holds(_ *model.Frame, see script.Surroundings) (bool, string) {
	f(see)
	return true, ""
}

// The same seed must give the same topic ids, and another seed different ones.
func TestTheSeedOfALab(t *testing.T) {
	t.Parallel()
	id := func(seed uint64) string {
		s, err := script.Parse("x", "brokers 1\ntopic a 1x1\nstart:\nwait idle\n")
		if err != nil {
			t.Fatal(err)
		}
		out := ""
		s.Start = append(s.Start, script.Line{Do: &script.Expect{Condition: looksAround(func(see script.Surroundings) { out = string(see.Znode("/brokers/topics/a").Data) })}})
		if _, err := app.PlayScenario(t.Context(), seeded(s, seed), false, &transcript{}); err != nil {
			t.Fatal(err)
		}
		return out
	}
	a, b, c := id(1), id(1), id(2)
	if a == "" || a != b || a == c {
		t.Errorf("of seed 1 %s and %s, of seed 2 %s", a, b, c)
	}
}

// A goal is reached by whatever does what it says, and by nothing else.
func TestGoalsCheckWhatTheySay(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, way string
		reaches   bool
	}{
		{"deletion-failover", "continue\nexpect eventually topic orders absent\nrestart controller\nexpect eventually epoch 2", false},
		{"recreation", "start broker 2\nexpect eventually znode /admin/delete_topics/orders absent\ncreate topic orders 3x1\nexpect eventually partition orders-2 Online", true},
		{"offline-restart", "elect unclean all\nexpect eventually leader orders-0 2", false},
		{"offline-unclean-election", "start broker 1\nexpect eventually leader orders-0 1", false},
		{"offline-unclean-setting", "set unclean.leader.election.enable true\nexpect eventually leader orders-0 2\nset unclean.leader.election.enable true of topic orders\nexpect eventually event TopicUncleanLeaderElectionEnable", false},
		{"balancer", "elect preferred all\nexpect eventually leader orders-0 1", false},
		{"migration-back-by-hand", "start broker 1\nexpect eventually broker 1 live", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			text, _ := script.Text(c.name)
			text, _, _ = strings.Cut(text, "solution:")
			s, err := script.Parse(c.name, text+"solution:\n"+c.way+"\n")
			if err != nil {
				t.Fatal(err)
			}
			var seen transcript
			s.Start = slices.Concat(s.Start, s.Solution, s.Reached) // checked at once, without waiting
			if failed, err := app.PlayScenario(t.Context(), seeded(s, 1), false, &seen); err != nil || (failed == 0) != c.reaches {
				t.Errorf("%d expectations failed, %v\n%s", failed, err, strings.Join(seen, "\n"))
			}
		})
	}
}

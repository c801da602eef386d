package cli

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/util/term"
	"kstate/model"
)

// Before it changes a cluster, kstate prints a plan and asks for confirmation. This test renders random
// plans for an 80x24 terminal. checkLastScreen (see last_screen_test.go) checks what is visible at the prompt.

// However long a plan is, its decision fits on the last screen, and --limit 0 shows everything.
func TestDecisionFitsForPlanOfAnySize(t *testing.T) {
	for seed := range uint64(rounds.Of(40, 1000)) {
		plan := randomDeletionPlan(seed)
		checkLastScreen(t, renderPrompt(t, plan, fitToScreen), plan.Warnings,
			"delete topic n", "on prod-eu: cluster", plan.Source, plan.Outcome, plan.Risk.String())

		all := stripSpace(renderPrompt(t, plan, noLimit))
		for _, text := range slices.Concat(plan.Warnings, plan.Notes, plan.Expect) {
			if !strings.Contains(all, stripSpace(text)) {
				t.Fatalf("seed %d: --limit 0 lacks %s", seed, text)
			}
		}
	}
}

// randomDeletionPlan returns a plan with a topic name of random length, and with random numbers of
// warnings, notes and expected outcomes.
func randomDeletionPlan(seed uint64) *model.Plan {
	r := rand.New(rand.NewPCG(seed, 0))
	maxNameLength := []int{20, 60, 249}[seed%3]
	name := strings.Repeat("n", 1+r.IntN(maxNameLength))
	randomLines := func(kind string, most int) (list []string) {
		for i := range r.IntN(most) {
			list = append(list, fmt.Sprintf("%s %d of %s: the reason", kind, i, strings.Repeat(name+"-0, ", r.IntN(12))))
		}
		return list
	}

	return &model.Plan{
		What:      "delete topic " + name,
		Source:    "zk1:2181,zk2:2181,zk3:2181/kafka",
		Context:   "prod-eu",
		ClusterID: "abcdefghijklmnopqrstuv",
		Confirm:   name,
		Outcome:   "This will delete 12 partitions.",
		Risk:      model.MayLoseData,
		Warnings:  randomLines("warning", 1<<r.IntN(8)),
		Notes:     randomLines("note", 60),
		Expect:    randomLines("line", 200),
	}
}

// renderPrompt returns the short form of a plan and its prompt, as printed on a terminal.
func renderPrompt(t *testing.T, plan *model.Plan, limit int) string {
	var text strings.Builder
	var w io.Writer = &term.Terminal{Writer: &text, Width: screenColumns}
	if err := writeShortPlan(w, plan, limit); err != nil {
		t.Fatal(err)
	}
	p := term.NewPrinter(w)
	printQuestion(p, &model.Plan{Confirm: plan.Confirm})
	p.Flush()
	return text.String()
}

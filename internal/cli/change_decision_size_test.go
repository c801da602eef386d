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
	"kstate/model/command"
)

// Before it changes a cluster, kstate prints a plan and asks for confirmation. This test renders random
// plans for an 80x24 terminal. checkLastScreen (see last_screen_test.go) checks what is visible at the prompt.

// However long a plan is, its decision fits on the last screen, and --limit 0 shows everything.
func TestDecisionFitsForPlanOfAnySize(t *testing.T) {
	seeds := rounds.Of(40, 1000) // 1000 with KSTATE_SWEEP=1
	for seed := range uint64(seeds) {
		plan := randomDeletionPlan(seed)

		checkLastScreen(t, renderPrompt(t, plan, fitToScreen), wantVisible{
			phrases: []string{
				"delete topic " + topicNameLetter, // the rest of a long name may be cut
				"on prod-eu: cluster",
				plan.Source,
				plan.Outcome,
				plan.Risk.String(),
			},
			warnings: plan.WarningTexts(),
		})

		all := stripSpace(renderPrompt(t, plan, noLimit))
		for _, text := range slices.Concat(plan.WarningTexts(), plan.Notes, plan.ExpectedLines()) {
			if !strings.Contains(all, stripSpace(text)) {
				t.Fatalf("seed %d: --limit 0 lacks %s", seed, text)
			}
		}
	}
}

// The name of a random plan's topic repeats this letter.
const topicNameLetter = "n"

// randomDeletionPlan returns a plan with a topic name of random length, and with random numbers of
// warnings, notes and expected outcomes.
func randomDeletionPlan(seed uint64) *command.Plan {
	r := rand.New(rand.NewPCG(seed, 0))

	// The seeds take turns with short names, long names, and the longest that Kafka allows.
	nameLimits := []int{20, 60, 249}
	nameLimit := nameLimits[int(seed)%len(nameLimits)]
	name := strings.Repeat(topicNameLetter, 1+r.IntN(nameLimit))

	// A power of two up to 128, so that plans with few warnings are as common as plans with many.
	warningLimit := 1 << r.IntN(8)

	plan := &command.Plan{
		What:      "delete topic " + name,
		Source:    "zk1:2181,zk2:2181,zk3:2181/kafka",
		Context:   "prod-eu",
		ClusterID: "abcdefghijklmnopqrstuv",
		Confirm:   name,
		Outcome:   "This will delete 12 partitions.",
		Risk:      command.MayLoseData,
		Warnings:  command.OtherWarnings(randomPlanLines(r, "warning", name, warningLimit)...),
		Notes:     randomPlanLines(r, "note", name, 60),
	}
	for _, line := range randomPlanLines(r, "line", name, 200) {
		plan.Expect = append(plan.Expect, command.Expectation{Text: line})
	}
	return plan
}

// randomPlanLines returns fewer than limit lines, such as "note 3 of nn-0, nn-0, : the reason". Each names
// a partition up to 11 times, so that their lengths vary widely.
func randomPlanLines(r *rand.Rand, kind, topic string, limit int) (lines []string) {
	for i := range r.IntN(limit) {
		partitions := strings.Repeat(topic+"-0, ", r.IntN(12))
		lines = append(lines, fmt.Sprintf("%s %d of %s: the reason", kind, i, partitions))
	}
	return lines
}

// renderPrompt returns the short form of a plan and its prompt, as printed on a terminal.
func renderPrompt(t *testing.T, plan *command.Plan, limit int) string {
	var text strings.Builder
	var w io.Writer = &term.Terminal{Writer: &text, Width: screenColumns}
	if err := writeShortPlan(w, plan, limit); err != nil {
		t.Fatal(err)
	}
	p := term.NewPrinter(w)
	printQuestion(p, plan)
	p.Flush()
	return text.String()
}

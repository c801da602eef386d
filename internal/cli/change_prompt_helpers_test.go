package cli

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/term"
	"kstate/model/command"
)

// These helpers run a command that would change a cluster, up to its request for confirmation. They set no
// time limit: under the race detector, a plan for hundreds of partitions can take a minute.

// A canceledPrompt is the result of a command that the operator has declined to confirm.
type canceledPrompt struct {
	t      *testing.T
	line   string
	output string              // on the terminal
	plan   *clitest.PlanOutput // the same plan, from a dry run with --json
}

// cancelAtPrompt runs a command on a terminal and presses Enter at the prompt. The test ends if there is
// no prompt, or if the command writes to the audit log.
func cancelAtPrompt(changer *clitest.Changer, line string) canceledPrompt {
	t := changer.T
	t.Helper()
	args := append(strings.Fields(line), "--zookeeper", changer.Addr, "--audit-log", changer.Log)
	plan := mustDryRun(t, args)
	recordsBefore := changer.AuditRecordCount()

	var stdout, stderr strings.Builder
	terminal := &term.Terminal{Writer: &stdout, Width: screenColumns}
	clitest.Execute(t.Context(), args, strings.NewReader("\n"), terminal, &stderr)

	if !strings.HasSuffix(stdout.String(), "Anything else cancels: ") {
		t.Fatalf("%s: want a prompt at the end, got:\n%s%s", line, &stdout, &stderr)
	}
	if got := changer.AuditRecordCount(); got != recordsBefore {
		t.Fatalf("%s: got %d audit log records after canceling, want %d", line, got, recordsBefore)
	}
	return canceledPrompt{t: t, line: line, output: stdout.String(), plan: plan}
}

// mustDryRun returns the plan that a command prints with --dry-run --json.
func mustDryRun(t *testing.T, args []string) *clitest.PlanOutput {
	t.Helper()
	var stdout, stderr strings.Builder
	clitest.Execute(t.Context(), append(args, "--dry-run", "--json"), strings.NewReader(""), &stdout, &stderr)

	var output clitest.ChangeOutput
	if err := json.Unmarshal([]byte(stdout.String()), &output); err != nil || output.Plan == nil {
		t.Fatalf("%v: want a plan as JSON, got:\n%s%s", args, &stdout, &stderr)
	}
	return output.Plan
}

// wantDecisionVisible checks that the last screen shows the change, the cluster, wantEffect, the risk and
// the worst warnings.
func (p canceledPrompt) wantDecisionVisible(wantEffect string) {
	p.t.Helper()
	checkLastScreen(p.t, p.output, wantVisible{
		phrases:  []string{p.plan.What, p.plan.ClusterID, p.plan.Source, wantEffect, riskText(p.plan)},
		warnings: p.plan.Warnings,
	})

	// A prompt omits the exact writes, such as "create PATH, which must not exist".
	checkOmits(p.t, p.line, p.output, "which must")
}

// riskText returns the sentence that a terminal shows for the verdict of a JSON plan.
func riskText(output *clitest.PlanOutput) string {
	plan := &command.Plan{Assumed: output.Assumed, Erases: strings.HasPrefix(output.What, "delete topic")}
	risk := slices.Index(riskVerdicts[:], planVerdict(output.Verdict)) // riskVerdicts is indexed by risk
	plan.Risk = command.Risk(risk)
	return plan.RiskText()
}

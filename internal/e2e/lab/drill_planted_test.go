package lab_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
)

// The drill (docs/dev/drill.md) breaks a cluster, and checks kstate's diagnosis and advice with a set
// of oracles. These tests check the drill itself, by giving it a kstate with a planted bug.

// Rounds in the drill's notation. Before the bar are the topics: "m1=bc" has min.insync.replicas=1 and
// one partition on brokers b and c, where a is broker 1. After the bar are the actions.
const (
	outageRound      = "m1=b | kill:b"
	degradedRound    = "m1=bc | kill:b"
	lostDiskRound    = "m1=bc | stop:c lose:b start:c"
	halfDeletedRound = "m1=abc | kill:c delete:0 unmark:0 movectl"
	unsafeStopRound  = "m1=b | ifdown:b"
)

// stubCommand returns a kstate that gives a fixed result for command lines with the given prefix.
func stubCommand(prefix string, exitCode int, output string) drill.Kstate {
	return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		if !strings.HasPrefix(strings.Join(args, " "), prefix) {
			return drilltest.RunKstate(ctx, args, stdout, stderr)
		}
		fmt.Fprintln(stdout, output)
		return exitCode
	}
}

// replaceInAudit returns a kstate whose audit command prints wrong wherever it should print right.
func replaceInAudit(right, wrong string) drill.Kstate {
	return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		if args[0] != "audit" {
			return drilltest.RunKstate(ctx, args, stdout, stderr)
		}
		var report strings.Builder
		code := drilltest.RunKstate(ctx, args, &report, stderr)
		fmt.Fprint(stdout, strings.ReplaceAll(report.String(), right, wrong))
		return code
	}
}

func TestEachOracleOfTheDrillCanFail(t *testing.T) {
	parallelUnlessHeavy(t)
	tests := []struct {
		wantViolated drill.Oracle
		round        string
		buggyKstate  drill.Kstate
	}{
		{drill.AuditSees, outageRound, replaceInAudit(`"error"`, `"warning"`)},
		{drill.CheckSees, outageRound, stubCommand("check", clitest.ExitOK, "")},
		{drill.WhySees, outageRound, stubCommand("why", clitest.ExitOK, "")},
		{drill.NoFalseOutage, degradedRound, replaceInAudit(`"under-replicated"`, `"offline-partition"`)},
		{drill.HealedIsWell, degradedRound, stubCommand("audit", clitest.ExitFound, `{"advice": []}`)},
		{drill.RightCause, degradedRound, replaceInAudit(`"broker:2"`, `"broker:3"`)},
		{drill.WellFormed, degradedRound, replaceInAudit(`"start"`, `"boot"`)},
		{drill.CommandsRun, lostDiskRound, replaceInAudit(`"--strategy"`, `"--tactic"`)},
		{drill.AdviceEnds, degradedRound, replaceInAudit(`"start"`, `"wait"`)},
		{drill.EndsWritable, outageRound, stubCommand("audit", clitest.ExitOK, `{"advice": []}`)},
		{drill.RecordsKept, outageRound, replaceInAudit(`"start"`, `"start-empty"`)},
		{drill.SafeToStop, unsafeStopRound, stubCommand("check --if-down", clitest.ExitOK, "")},
		{
			drill.ClaimHolds, halfDeletedRound,
			stubCommand("controller move --dry-run", clitest.ExitOK, `{"plan": {"verdict": "no-data-loss"}}`),
		},
		{drill.KeepsRunning, degradedRound, stubCommand("observe", clitest.ExitError, "")},
		{drill.NoDivergence, degradedRound, stubCommand("watch", clitest.ExitOK, `{"type": "diverged"}`)},
	}

	var running sync.WaitGroup
	usedRounds := map[string]bool{}
	for _, tt := range tests {
		usedRounds[tt.round] = true
		startSubtest(t, &running, string(tt.wantViolated), func(t *testing.T) {
			result := drill.Play(t, drill.OnLab(), tt.buggyKstate, drilltest.MustParsePlan(t, tt.round))
			if result.Violations[tt.wantViolated] == "" {
				t.Errorf("%s: got the violations %v, want %s\n%s", tt.round, result.Violations, tt.wantViolated, result.Diary)
			}
		})
	}

	// Without a planted bug, the same rounds must pass.
	for round := range usedRounds {
		startSubtest(t, &running, "nothing planted", func(t *testing.T) {
			result := drill.Play(t, drill.OnLab(), drilltest.RunKstate, drilltest.MustParsePlan(t, round))
			if len(result.Violations) > 0 {
				t.Errorf("%s: got the violations %v, want none\n%s", round, result.Violations, result.Diary)
			}
		})
	}
	running.Wait()
}

func TestDrillShrinksFailingRound(t *testing.T) {
	parallelUnlessHeavy(t)
	runner := newDrillRunner(stubCommand("check", clitest.ExitOK, ""))
	withUnrelatedTopic := drilltest.MustParsePlan(t, "m1=ac m1=b | kill:b")
	failure := drill.Result{Violations: map[drill.Oracle]string{drill.CheckSees: "planted"}}

	got := runner.Shrink(t, withUnrelatedTopic, failure).String()

	if got != outageRound {
		t.Errorf("the round was shrunk to %q, want %q", got, outageRound)
	}
}

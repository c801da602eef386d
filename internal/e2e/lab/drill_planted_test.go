package lab_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
)

// The drill (docs/dev/drill.md) breaks a cluster, follows kstate's advice, and judges kstate with a set of
// checks called oracles. These tests check the drill itself, by giving it a kstate with a planted bug.

// A round of the drill is written as "topics | actions". The letters a, b and c are brokers 1, 2 and 3, so
// "m1=bc" is a topic with min.insync.replicas=1 and one partition, on brokers 2 and 3.
const (
	// The only replica dies.
	outageRound = "m1=b | kill:b"

	// One of two replicas dies.
	degradedRound = "m1=bc | kill:b"

	// The follower stops, the leader dies with its disk, and the follower returns out of sync.
	lostDiskRound = "m1=bc | stop:c lose:b start:c"

	// A dead broker blocks the topic's deletion, whose marker is then removed by hand. The controller is
	// moved if kstate calls that safe.
	halfDeletedRound = "m1=abc | kill:c delete:0 unmark:0 movectl"

	// The only replica is stopped if "kstate check --if-down" allows it.
	unsafeStopRound = "m1=b | ifdown:b"

	// One broker is upgraded without a pinned protocol, and can no longer fetch from the others.
	upgradeRound = "m2=abc,bca | upgrade:c"

	// Two replicas of a half-deleted topic are down. The one in the ISR has deleted its log, and the other hasn't.
	emptiedLeaderRound = "m1=abc | kill:c delete:0 kill:b unmark:0"

	// kstate is asked to copy a partition to a disk that is too small.
	smallDiskRound = "m1=ab | squeeze:0:c"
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

// reverseAdvice is a kstate whose audit lists its advice backwards.
func reverseAdvice(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if args[0] != "audit" {
		return drilltest.RunKstate(ctx, args, stdout, stderr)
	}
	var output bytes.Buffer
	code := drilltest.RunKstate(ctx, args, &output, stderr)

	var report map[string]any
	if json.Unmarshal(output.Bytes(), &report) == nil {
		advice, _ := report["advice"].([]any)
		slices.Reverse(advice)
		_ = json.NewEncoder(stdout).Encode(report)
	}
	return code
}

// blindReassign is a kstate whose reassign command doesn't query the brokers.
func blindReassign(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if args[0] == "reassign" {
		args = append(args, "--zookeeper-only")
	}
	return drilltest.RunKstate(ctx, args, stdout, stderr)
}

func TestEachOracleOfTheDrillCanFail(t *testing.T) {
	parallelUnlessHeavy(t)
	tests := []struct {
		bug          string
		buggyKstate  drill.Kstate
		round        string
		wantViolated drill.Oracle
	}{
		{
			bug:          "audit calls an outage a mere warning",
			buggyKstate:  replaceInAudit(`"error"`, `"warning"`),
			round:        outageRound,
			wantViolated: drill.AuditSees,
		},
		{
			bug:          "check overlooks an outage",
			buggyKstate:  stubCommand("check", clitest.ExitOK, ""),
			round:        outageRound,
			wantViolated: drill.CheckSees,
		},
		{
			bug:          "why overlooks an outage",
			buggyKstate:  stubCommand("why", clitest.ExitOK, ""),
			round:        outageRound,
			wantViolated: drill.WhySees,
		},
		{
			bug:          "audit calls a writable partition offline",
			buggyKstate:  replaceInAudit(`"under-replicated"`, `"offline-partition"`),
			round:        degradedRound,
			wantViolated: drill.NoFalseOutage,
		},
		{
			bug:          "audit finds a problem even in a healed cluster",
			buggyKstate:  stubCommand("audit", clitest.ExitFound, `{"advice": []}`),
			round:        degradedRound,
			wantViolated: drill.HealedIsWell,
		},
		{
			bug:          "audit blames the wrong broker",
			buggyKstate:  replaceInAudit(`"broker:2"`, `"broker:3"`),
			round:        degradedRound,
			wantViolated: drill.RightCause,
		},
		{
			bug:          "the advice has an unknown action",
			buggyKstate:  replaceInAudit(`"start"`, `"boot"`),
			round:        degradedRound,
			wantViolated: drill.WellFormed,
		},
		{
			bug:          "an advised command has an unknown flag",
			buggyKstate:  replaceInAudit(`"--strategy"`, `"--tactic"`),
			round:        lostDiskRound,
			wantViolated: drill.CommandsRun,
		},
		{
			bug:          "the advice is to wait forever instead of starting the dead broker",
			buggyKstate:  replaceInAudit(`"start"`, `"wait"`),
			round:        degradedRound,
			wantViolated: drill.AdviceEnds,
		},
		{
			bug:          "audit gives no advice although a partition is offline",
			buggyKstate:  stubCommand("audit", clitest.ExitOK, `{"advice": []}`),
			round:        outageRound,
			wantViolated: drill.EndsWritable,
		},
		{
			bug:          "the advice is to start the only replica with an empty disk",
			buggyKstate:  replaceInAudit(`"start"`, `"start-empty"`),
			round:        outageRound,
			wantViolated: drill.RecordsKept,
		},
		{
			bug:          "the advice is to restart a broker that only lacks ZooKeeper",
			buggyKstate:  replaceInAudit(`"start"`, `"restart"`),
			round:        "m1=bc | nozk:b",
			wantViolated: drill.StepsFit,
		},
		{
			bug:          "the remedy that stops writes comes first",
			buggyKstate:  reverseAdvice,
			round:        upgradeRound,
			wantViolated: drill.LeastHarmFirst,
		},
		{
			bug:          "reassign ignores the free space",
			buggyKstate:  blindReassign,
			round:        smallDiskRound,
			wantViolated: drill.CopyFits,
		},
		{
			bug:          "check allows stopping the only replica",
			buggyKstate:  stubCommand("check --if-down", clitest.ExitOK, ""),
			round:        unsafeStopRound,
			wantViolated: drill.SafeToStop,
		},
		{
			bug:          "a controller move that loses records is called safe",
			buggyKstate:  stubCommand("controller move --dry-run", clitest.ExitOK, `{"plan": {"verdict": "no-data-loss"}}`),
			round:        halfDeletedRound,
			wantViolated: drill.ClaimHolds,
		},
		{
			bug:          "observe exits early",
			buggyKstate:  stubCommand("observe", clitest.ExitError, ""),
			round:        degradedRound,
			wantViolated: drill.KeepsRunning,
		},
		{
			bug:          "watch disagrees with the controller",
			buggyKstate:  stubCommand("watch", clitest.ExitOK, `{"type": "diverged"}`),
			round:        degradedRound,
			wantViolated: drill.NoDivergence,
		},
	}

	subtests := newSubtestGroup(t) // the rounds mostly wait, so run them all at once
	for _, tt := range tests {
		subtests.start(tt.bug, func(t *testing.T) {
			result := drill.Play(t, drill.OnLab(), tt.buggyKstate, drilltest.MustParsePlan(t, tt.round))
			if result.Violations[tt.wantViolated] == "" {
				t.Errorf("%s: got the violations %v, want %s\n%s", tt.round, result.Violations, tt.wantViolated, result.Diary)
			}
		})
	}

	// Without a planted bug, the same rounds must pass.
	rounds := []string{
		outageRound, degradedRound, lostDiskRound, halfDeletedRound, unsafeStopRound,
		upgradeRound, emptiedLeaderRound, smallDiskRound,
	}
	for _, round := range rounds {
		subtests.start("no bug in "+round, func(t *testing.T) {
			result := drill.Play(t, drill.OnLab(), drilltest.RunKstate, drilltest.MustParsePlan(t, round))
			if len(result.Violations) > 0 {
				t.Errorf("%s: got the violations %v, want none\n%s", round, result.Violations, result.Diary)
			}
		})
	}
	subtests.wait()
}

// check overlooks the outage of the second topic. The first topic plays no part, so shrinking removes it.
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

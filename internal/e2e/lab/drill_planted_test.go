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

// lying gives a fixed answer to the command lines that begin with these words.
func lying(words string, code int, answer string) drill.Kstate {
	return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		if !strings.HasPrefix(strings.Join(args, " "), words) {
			return drilltest.DrilledKstate(ctx, args, stdout, stderr)
		}
		fmt.Fprintln(stdout, answer)
		return code
	}
}

// garbling replaces a text in the JSON of audit.
func garbling(right, wrong string) drill.Kstate {
	return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		if args[0] != "audit" {
			return drilltest.DrilledKstate(ctx, args, stdout, stderr)
		}
		var out strings.Builder
		code := drilltest.DrilledKstate(ctx, args, &out, stderr)
		fmt.Fprint(stdout, strings.ReplaceAll(out.String(), right, wrong))
		return code
	}
}

// Each round is right with kstate as it is, and violates the oracle with the planted fault.
func TestEachOracleOfTheDrillCanFail(t *testing.T) {
	parallelIfFew(t)
	const (
		outage      = "m1=b | kill:b"
		degraded    = "m1=bc | kill:b"
		lostDisk    = "m1=bc | stop:c lose:b start:c"
		halfDeleted = "m1=abc | kill:c delete:0 unmark:0 movectl"
	)
	var playing sync.WaitGroup
	play := func(name, line string, kstate drill.Kstate, holds func(drill.Result) bool) {
		playing.Go(func() {
			t.Run(name, func(t *testing.T) {
				if r := drill.Play(t, drill.OnLab(), kstate, drilltest.DrillPlan(t, line)); !holds(r) {
					t.Errorf("%s violates %v\n%s", line, r.Wrong, r.Diary)
				}
			})
		})
	}
	lines := map[string]bool{}
	for _, c := range []struct {
		oracle drill.Oracle
		line   string
		kstate drill.Kstate
	}{
		{drill.AuditSees, outage, garbling(`"error"`, `"warning"`)},
		{drill.CheckSees, outage, lying("check", clitest.ExitOK, "")},
		{drill.WhySees, outage, lying("why", clitest.ExitOK, "")},
		{drill.NoFalseOutage, degraded, garbling(`"under-replicated"`, `"offline-partition"`)},
		{drill.HealedIsWell, degraded, lying("audit", clitest.ExitFound, `{"advice": []}`)},
		{drill.RightCause, degraded, garbling(`"broker:2"`, `"broker:3"`)},
		{drill.WellFormed, degraded, garbling(`"start"`, `"boot"`)},
		{drill.CommandsRun, lostDisk, garbling(`"--strategy"`, `"--tactic"`)},
		{drill.AdviceEnds, degraded, garbling(`"start"`, `"wait"`)},
		{drill.EndsWritable, outage, lying("audit", clitest.ExitOK, `{"advice": []}`)},
		{drill.RecordsKept, outage, garbling(`"start"`, `"start-empty"`)},
		{drill.SafeToStop, "m1=b | ifdown:b", lying("check --if-down", clitest.ExitOK, "")},
		{drill.ClaimHolds, halfDeleted, lying("controller move --dry-run", clitest.ExitOK, `{"plan": {"verdict": "no-data-loss"}}`)},
		{drill.KeepsRunning, degraded, lying("observe", clitest.ExitError, "")},
		{drill.NoDivergence, degraded, lying("watch", clitest.ExitOK, `{"type": "diverged"}`)},
	} {
		lines[c.line] = true
		play(string(c.oracle), c.line, c.kstate, func(r drill.Result) bool { return r.Wrong[c.oracle] != "" })
	}
	for line := range lines {
		play("nothing planted", line, drilltest.DrilledKstate, func(r drill.Result) bool { return len(r.Wrong) == 0 })
	}
	playing.Wait()
}

func TestTheDrillShrinksAWrongRound(t *testing.T) {
	parallelIfFew(t)
	d := drilltest.Driller{Kstate: lying("check", clitest.ExitOK, ""), Site: drill.OnLab(), AtOnce: labsAtOnce, Package: "./internal/e2e/lab"}
	failed := drill.Result{Wrong: map[drill.Oracle]string{drill.CheckSees: "planted"}}
	if small := d.Shrink(t, drilltest.DrillPlan(t, "m1=ac m1=b | kill:b"), failed); small.String() != "m1=b | kill:b" {
		t.Errorf("it is shrunk to %v", small)
	}
}

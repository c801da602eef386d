package cli

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/util/term"
)

// A number without a unit is in the flag's own default unit.
func TestDurationsTakeUnits(t *testing.T) {
	wantByLine := map[string]time.Duration{
		"check --timeout 1000":         time.Second,
		"check --timeout 30ms":         30 * time.Millisecond,
		"check --timeout 0":            0,
		"reassign --timeout 30s":       30 * time.Second,
		"reassign --pause 1.5ms":       1500 * time.Microsecond,
		"control --dead-man 30":        30 * time.Second,
		"control --dead-man 2m":        2 * time.Minute,
		"state --zookeeper-timeout 5s": 5 * time.Second,
		"bundle --minutes 30":          30 * time.Minute,
		"bundle --minutes 1h":          time.Hour,
		"lab --zookeeper-tick 1s":      time.Second,
	}
	durationFlags := flags{timeoutFlag, pauseFlag, deadManFlag, zookeeperTimeoutFlag, minutesFlag, zookeeperTickFlag}
	for line, want := range wantByLine {
		c, args, _ := commands().Find(strings.Fields(line))
		if err := c.ParseFlags(args); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		f := durationFlags.find(strings.TrimPrefix(args[0], "--")).(*flagHandle[time.Duration])
		if got := newInvocation(c, nil).get(f); got != want {
			t.Errorf("%s: got %v, want %v", line, got, want)
		}
	}
}

func TestVariantsShareValuesButNotDefaults(t *testing.T) {
	base := intFlag("rows", "N", 0, unbounded, "rows to show (default {default})").withDefault(40)
	variant := base.withDefault(7)
	c := withFlags(&cobra.Command{}, variant)

	if got, want := lookupFlag(c, base).Usage, "rows to show (default 7)"; got != want {
		t.Errorf("got the usage %q, want %q", got, want)
	}
	if inv := newInvocation(c, nil); inv.get(base) != 40 || inv.get(variant) != 7 {
		t.Errorf("got the defaults %d and %d, want 40 and 7", inv.get(base), inv.get(variant))
	}

	if err := c.ParseFlags([]string{"--rows", "0"}); err != nil {
		t.Fatal(err)
	}
	if inv := newInvocation(c, nil); inv.get(base) != 0 || inv.get(variant) != 0 {
		t.Errorf("got %d and %d, want 0 from the command line", inv.get(base), inv.get(variant))
	}

	// A handle holds no values, so they can't leak into another command.
	if other := withFlags(&cobra.Command{}, variant); len(valueOf(lookupFlag(other, variant)).values) > 0 {
		t.Error("a second command has the value of the first")
	}
}

func TestFlagThatCommandLacksHasItsDefault(t *testing.T) {
	inv := newInvocation(versionCommand(), nil)

	if got := inv.get(outcomeTimeoutFlag); got != time.Minute || inv.has(outcomeTimeoutFlag) {
		t.Errorf("got %v, want the default of a minute, and the flag not to be set", got)
	}
}

func TestTerminalHasItsOwnDefault(t *testing.T) {
	onTerminal := &invocation{console: console{out: &term.Terminal{Writer: io.Discard}}}
	inPipe := &invocation{console: console{out: io.Discard}}

	if got := onTerminal.get(auditLimitFlag); got != 5 {
		t.Errorf("on a terminal: got %d, want 5", got)
	}
	if got := inPipe.get(auditLimitFlag); got != 12 {
		t.Errorf("in a pipe: got %d, want 12", got)
	}
}

func TestEquivalentSpellingsGiveSameOutput(t *testing.T) {
	const reassign = "reassign --dry-run --topic orders --partition 0 --replicas "
	equivalents := map[string]string{
		"state --format json":                           "state --json",
		"check --if-down 1,2,":                          "check --if-down 2 --if-down 1",
		"topics delete orders --dry-run":                "topics delete --topic orders --dry-run",
		"elect run --all --dry-run":                     "elect run --all --dry-run --strategy preferred",
		"elect preview --topic orders --partition 0,1,": "elect preview --topic orders --partition 0 --partition 1",
		reassign + "2,1,":                               reassign + "2,1",
	}
	for line, equivalent := range equivalents {
		const tree = " --tree " + promisedDir + "healthy.json"
		got := clitest.Kstate(t, strings.Fields(line+tree)...)
		want := clitest.Kstate(t, strings.Fields(equivalent+tree)...)
		if got != want || got.Code == exitUsage {
			t.Errorf("%s: got %+v\nwant no usage error, and the same as %s: %+v", line, got, equivalent, want)
		}
	}

	// A list of servers may end with a comma too.
	addr := clitest.Serve(t, labtest.LoadTree(t, offlinePartitionsTree))
	runKstate(t, "topics list --zookeeper", addr+",/").wantExit(exitOK).wantInStdout("payments")

	// These spellings are not accepted.
	runKstate(t, "topics delete --topic a b").wantExit(exitUsage).wantInStderr("not both")
	runKstate(t, "topics delete a -f").wantExit(exitUsage).wantInStderr("no flag -f")
}

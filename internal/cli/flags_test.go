package cli

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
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

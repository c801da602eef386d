package cli

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

func TestDurationsTakeUnits(t *testing.T) {
	for line, want := range map[string]time.Duration{
		"check --timeout 30": 30 * time.Millisecond, "reassign --timeout 30s": 30 * time.Second, "reassign --pause 1.5": 1500 * time.Microsecond,
		"control --dead-man 30": 30 * time.Second, "control --dead-man 2m": 2 * time.Minute, "state --zookeeper-timeout 5s": 5 * time.Second,
		"bundle --minutes 30": 30 * time.Minute, "bundle --minutes 1h": time.Hour, "lab --zookeeper-tick 1s": time.Second,
	} {
		c, args, _ := commands().Find(strings.Fields(line))
		err := c.ParseFlags(args)
		if got := newInvocation(c, nil).duration(strings.TrimPrefix(args[0], "--"), 0); err != nil || got != want {
			t.Errorf("%s: %v, %v", line, got, err)
		}
	}
}

func TestEquivalentSpellingsGiveSameOutput(t *testing.T) {
	const reassign = "reassign --dry-run --topic orders --partition 0 --replicas "
	for a, b := range map[string]string{
		"state --format json":                           "state --json",
		"check --if-down 1,2,":                          "check --if-down 2 --if-down 1",
		"topics delete orders --dry-run":                "topics delete --topic orders --dry-run",
		"elect run --all --dry-run":                     "elect run --all --dry-run --strategy preferred",
		"elect preview --topic orders --partition 0,1,": "elect preview --topic orders --partition 0 --partition 1",
		reassign + "2,1,":                               reassign + "2,1",
	} {
		const tree = " --tree " + promisedDir + "healthy.json"
		if x, y := clitest.Kstate(t, strings.Fields(a+tree)...), clitest.Kstate(t, strings.Fields(b+tree)...); x != y || x.Code == exitUsage {
			t.Errorf("%s: %+v\n%s: %+v", a, x, b, y)
		}
	}
	clitest.Kstate(t, "topics", "list", "--zookeeper", clitest.Serve(t, clitest.LoadReport(t, "20-isr-only-member-dead.json"))+",/").Check(t, exitOK, "payments", "")
	clitest.Kstate(t, "topics", "delete", "--topic", "a", "b").Check(t, exitUsage, "", "not both")
	clitest.Kstate(t, "topics", "delete", "a", "-y").Check(t, exitUsage, "", "no flag -y")
}

package cli

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/compat"
)

// These tests guard the promises of docs/compatibility.md. Each promise is a line of text, a "fact",
// in a list that may grow but must not shrink.

const promisedDir = "testdata/promised/"

func checkPromises(t *testing.T, list string, facts []string) {
	t.Helper()
	if err := (compat.List{Path: promisedDir + list, Update: *clitest.Update}).Check(facts); err != nil {
		t.Error(err)
	}
}

func TestPromisedCommands(t *testing.T) {
	var facts []string
	for _, e := range exitMeanings {
		facts = append(facts, fmt.Sprintf("exit code %d", e.code))
	}
	for _, e := range errorCodes {
		facts = append(facts, "error code "+string(e.code))
	}
	for _, g := range gauges {
		facts = append(facts, fmt.Sprint("metric ", g.name, " ", g.labels))
	}

	for _, c := range leafCommands(commands()) {
		facts = append(facts, c.CommandPath())
		describe := func(name string, f *pflag.Flag) {
			value := f.Value.(*flagValue)
			fact := c.CommandPath() + " --" + name
			if value.placeholder != boolKind {
				fact += " VALUE"
			}
			facts = append(facts, fact)
			if value.repeatable {
				facts = append(facts, fact+", repeated")
			}
		}
		c.Flags().VisitAll(func(f *pflag.Flag) { describe(f.Name, f) })

		// Deprecated names and Kafka's names for flags are promised too.
		for _, name := range slices.Concat(slices.Sorted(maps.Keys(formerFlags)), slices.Sorted(maps.Keys(kafkaFlags))) {
			if f := c.Flags().Lookup(name); f != nil {
				describe(name, f)
			}
		}
	}

	// So are the names of the shipped scenarios.
	for line := range strings.Lines(runKstate(t, "lab --list").stdout) {
		facts = append(facts, "kstate run "+strings.Fields(line)[0])
	}
	checkPromises(t, "commands.txt", facts)
}

func TestDeprecatedNamesWorkButAreHidden(t *testing.T) {
	runKstate(t, "lab --headless --mend nothing").wantExit(exitUsage).wantInStderr(`there is no fix "nothing"`)
	runKstate(t, "sim --seeds 2").wantExit(exitOK).wantInStdout("2 seeds")
	runKstate(t, "sim --seed 1 --seeds 2").wantExit(exitUsage).wantInStderr("--seed plays one seed")

	help := runKstate(t, "help").stdout + runKstate(t, "help lab").stdout
	if name := regexp.MustCompile(`(?m)--mend|^  sim `).FindString(help); name != "" {
		t.Errorf("got the deprecated name %q in the help:\n%s", name, help)
	}
}

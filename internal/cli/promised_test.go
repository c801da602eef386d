package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/compat"
)

// These tests guard the promises of docs/compatibility.md. Each promise is a line of text, a "fact",
// in a list that changes only with -update.

const promisedDir = "testdata/promised/"

func checkPromises(t *testing.T, list string, facts []string) {
	t.Helper()
	if err := (compat.List{Path: promisedDir + list, Update: *clitest.Update}).Check(facts); err != nil {
		t.Error(err)
	}
}

func TestPromisedCommands(t *testing.T) {
	facts := slices.Concat(codeAndMetricFacts(), scenarioFacts(t))
	for _, c := range leafCommands(commands()) {
		facts = append(facts, c.CommandPath()) // such as "kstate topics list"
		for _, name := range promisedFlagNames(c) {
			facts = append(facts, flagFacts(c, name)...)
		}
	}

	checkPromises(t, "commands.txt", facts)
}

// codeAndMetricFacts returns facts such as "exit code 0", "error code usage" and
// "metric kstate_broker_up [broker]".
func codeAndMetricFacts() (facts []string) {
	for _, e := range exitMeanings {
		facts = append(facts, fmt.Sprintf("exit code %d", e.code))
	}
	for _, e := range errorCodes {
		facts = append(facts, "error code "+string(e.code))
	}
	for _, g := range gauges {
		facts = append(facts, fmt.Sprintf("metric %s %v", g.name, g.labels))
	}
	return facts
}

// scenarioFacts returns a fact for each shipped scenario, such as "kstate run badversion-race".
func scenarioFacts(t *testing.T) (facts []string) {
	for line := range strings.Lines(runKstate(t, "lab --list").stdout) {
		name := strings.Fields(line)[0]
		facts = append(facts, "kstate run "+name)
	}
	return facts
}

// promisedFlagNames returns the names of a command's flags, including their names in Kafka's tools.
func promisedFlagNames(c *cobra.Command) (names []string) {
	c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	for _, alias := range slices.Sorted(maps.Keys(kafkaFlags)) {
		if hasFlag(c, alias) {
			names = append(names, alias)
		}
	}
	return names
}

// flagFacts returns a fact such as "kstate state --json" or "kstate admin --break VALUE". A repeatable flag
// has a second one, such as "kstate admin --break VALUE, repeated".
func flagFacts(c *cobra.Command, name string) []string {
	value := c.Flags().Lookup(name).Value.(*flagValue)
	isSwitch := value.placeholder == boolKind

	fact := c.CommandPath() + " --" + name
	if !isSwitch {
		fact += " VALUE"
	}
	if value.repeatable {
		return []string{fact, fact + ", repeated"}
	}
	return []string{fact}
}

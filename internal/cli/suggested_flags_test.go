package cli

import (
	"slices"
	"testing"

	"kstate/internal/testkit/shelltest"
)

// A value from the command line must reach a suggested command as one argument, whether a program runs its
// argv or the operator pastes it into a shell.
func TestSuggestedFlagsKeepEachValueOneArgument(t *testing.T) {
	t.Parallel()
	given := []string{
		"--zookeeper", "[::1]:2181/it's my kafka",
		"--jaas", `my "login" --zookeeper-only.conf`,
		"--properties", "a b/$HOME's.properties",
		"--override", "log.dirs=/disk 1,/disk 2",
		"--command-config", "admin; client.properties",
	}
	c, _, _ := commands().Find([]string{"observe"})
	if err := c.ParseFlags(given); err != nil {
		t.Fatal(err)
	}

	suggested := dashboardArguments(newInvocation(c, nil))

	if got := suggested.Values(); !slices.Equal(got, given) {
		t.Errorf("got the arguments %q, want %q", got, given)
	}
	if got := shelltest.Split(suggested.String()); !slices.Equal(got, given) {
		t.Errorf("a shell splits %s into %q, want %q", suggested, got, given)
	}
}

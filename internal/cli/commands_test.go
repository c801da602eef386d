package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func hasFlag(c *cobra.Command, name string) bool { return c.Flags().Lookup(name) != nil }

func TestCommandTableFollowsConventions(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range leafCommands(commands()) {
		name := commandName(c)
		if seen[name] {
			t.Errorf("%s is defined twice", name)
		}
		seen[name] = true

		if c.Short == "" || strings.HasSuffix(c.Short, ".") {
			t.Errorf("%s: got Short %q, want a summary without a final period", name, c.Short)
		}
		if c.RunE == nil {
			t.Errorf("%s has no RunE", name)
		}
	}
}

// Scripts rely on flags, so a flag's name must stand for the same kind of value in every command.
func TestFlagsAreDescribedAndConsistent(t *testing.T) {
	kindByName := map[string]string{}
	for _, c := range leafCommands(commands()) {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			where := commandName(c) + " --" + f.Name
			kind := kindOfFlag(f)
			if earlier, ok := kindByName[f.Name]; ok && kind != earlier {
				t.Errorf("%s: got kind %q, want %q as in other commands", where, kind, earlier)
			}
			kindByName[f.Name] = kind

			if f.Usage == "" || strings.HasSuffix(f.Usage, ".") {
				t.Errorf("%s: got Usage %q, want a description without a final period", where, f.Usage)
			}
			if strings.Contains(f.Usage, "default}") {
				t.Errorf("%s: got Usage %q, want its default filled in", where, f.Usage)
			}
			if f.Value.Type() == "" {
				t.Errorf("%s has no placeholder for its value", where)
			}
		})
	}
}

// kindOfFlag classifies a flag by the values that it accepts.
func kindOfFlag(f *pflag.Flag) string {
	value := f.Value.(*flagValue)
	switch {
	case value.placeholder == boolKind:
		return "switch"
	case value.check("no number and no word") != nil:
		return "number or word"
	default:
		return "text"
	}
}

func TestCommandsThatReadClusterAcceptBrokerSettings(t *testing.T) {
	for _, c := range leafCommands(commands()) {
		if !hasFlag(c, "zookeeper") && !hasFlag(c, "tree") {
			continue
		}
		if !hasFlag(c, "properties") {
			t.Errorf("%s lacks --properties", c.CommandPath())
		}
		// A context must not store overrides, because they may be passwords.
		if !hasFlag(c, "override") && commandName(c) != "context save" {
			t.Errorf("%s lacks --override", c.CommandPath())
		}
	}
}

// One shell alias with the connection flags has to work for every command.
func TestCommandThatReadsClusterAcceptsEveryConnectionFlag(t *testing.T) {
	for _, c := range leafCommands(commands()) {
		if !usesFlag(c, zookeeperFlag) || c.Name() == "lab" { // the lab's --zookeeper is where it writes
			continue
		}
		for _, f := range newPFlags(connectionFlags) {
			if c.Flags().Lookup(f.Name) == nil {
				t.Errorf("%s rejects --%s", commandName(c), f.Name)
			}
		}
	}
}

func TestUnusedConnectionFlagHasNoEffect(t *testing.T) {
	tree := writeThreeTopicTree(t)
	want := runKstate(t, "topics list --tree", tree).wantExit(exitOK)

	got := runKstate(t, "topics list --command-config missing.properties --listener-name X --tree", tree)

	got.wantExit(exitOK).wantInStdout(want.stdout)
	runKstate(t, "help topics list").wantNotInOutput("--command-config")
}

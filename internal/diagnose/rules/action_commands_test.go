package rules

import (
	"strings"
	"testing"

	"kstate/internal/testkit/shelltest"
	"kstate/internal/util/shell"
	"kstate/model/finding"
)

// Whatever a name contains, it is a single argument, both in argv and for a shell that parses the printed command.
func FuzzAnArgumentStaysOneArgument(f *testing.F) {
	for _, topic := range []string{"", "a b", "it's", `a\'b`, "$(x);y", "a\nb", `{"version":1}`, "[::1]:9092", "\xff"} {
		f.Add(topic)
	}
	f.Add("a --ask-brokers b")

	f.Fuzz(func(t *testing.T, topic string) {
		if strings.Contains(topic, gap) {
			t.Skip("no argument can contain a NUL")
		}
		cmd := kstate("topics delete --topic", []string{topic})
		to := Target{Flags: shell.Literals("--properties", "my file")}
		want := []string{"kstate", "topics", "delete", "--topic", topic, "--properties", "my file"}

		argv, _ := cmd.argv(to)
		printed := finding.Action{Command: cmd.line(to)}.CommandLine(to.Flags).String()

		checkList(t, "argv", argv, want...)
		checkList(t, "printed arguments", shelltest.Split(printed), want...)
	})
}

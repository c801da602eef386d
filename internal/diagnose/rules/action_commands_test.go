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
		if strings.Contains(topic, embeddedPlaceholder) {
			t.Skip("no argument can contain a NUL")
		}
		cmd := kstate("topics delete --topic", []string{topic})
		to := Target{Flags: shell.Literals("--properties", "my file")}
		want := []string{"kstate", "topics", "delete", "--topic", topic, "--properties", "my file"}

		argv, _ := cmd.argv(to)
		printed := finding.Action{Command: cmd.shellArgs(to)}.CommandLine(to.Flags).String()

		checkList(t, "argv", argv, want...)
		checkList(t, "printed arguments", shelltest.Split(printed), want...)
	})
}

func TestRequestUsesALoginThatCanWork(t *testing.T) {
	const address = "broker1:9092"
	tests := []struct {
		name          string
		isSecured     bool
		commandConfig string
		want          []string
	}{
		{name: "plaintext", want: []string{"--bootstrap-server", address}},
		{name: "a client's login", isSecured: true, commandConfig: "c", want: []string{"--bootstrap-server", address}},
		{name: "the broker's own login", isSecured: true, want: []string{"--ask-brokers"}},
	}
	for _, tt := range tests {
		cancel := kstate("reassign --cancel --all")
		cancel.bootstrap = bootstrapServer{address, tt.isSecured}

		got := cancel.programAndArgs(Target{CommandConfig: tt.commandConfig})

		checkList(t, tt.name, got[len(cancel.args)+1:], tt.want...)
	}
}

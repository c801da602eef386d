package rules

import (
	"testing"

	"kstate/internal/util/shell"
)

// Whatever a name contains, a shell must parse it from a printed command as a single argument.
func FuzzAnArgumentStaysOneArgument(f *testing.F) {
	for _, topic := range []string{"", "a b", "it's", `a\'b`, "$(x);y", "a\nb", `{"version":1}`, "[::1]:9092", "\xff"} {
		f.Add(topic)
	}

	f.Fuzz(func(t *testing.T, topic string) {
		cmd := kstate("topics delete --topic", []string{topic})

		argv, _ := cmd.argv(Target{Flags: shell.Literals("--properties", "my file")})

		checkList(t, "arguments", argv, "kstate", "topics", "delete", "--topic", topic, "--properties", "my file")
	})
}

package rules

import (
	"slices"
	"testing"
)

func FuzzAnArgumentStaysOneArgument(f *testing.F) {
	for _, word := range []string{"", "a b", "it's", `a\'b`, "$(x);y", "a\nb", `{"version":1}`, "[::1]:9092", "\xff"} {
		f.Add(word)
	}
	f.Fuzz(func(t *testing.T, word string) {
		argv, _ := kstate("topics delete --topic", []string{word}).argv(Target{Flags: " --properties 'my file'"})
		if want := []string{"kstate", "topics", "delete", "--topic", word, "--properties", "my file"}; !slices.Equal(argv, want) {
			t.Errorf("%q, want %q", argv, want)
		}
	})
}

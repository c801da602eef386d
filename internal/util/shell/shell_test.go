package shell

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/shelltest"
)

func TestQuoteWindows(t *testing.T) {
	tests := []struct{ word, want string }{
		// Double quotes are preferred.
		{`C:\Users\Li Na\order.json`, `"C:\Users\Li Na\order.json"`},
		{`C:\R&D\O'Brien`, `"C:\R&D\O'Brien"`},

		// Single quotes protect characters that are special within double quotes.
		{`\\host\c$\order.json`, `'\\host\c$\order.json'`},
		{`C:\my data\`, `'C:\my data\'`},
		{`$(date)`, `'$(date)'`},
		{"a`n", "'a`n'"},
		{`a”;b`, `'a”;b'`},
		{`{"leader":1}`, `'{"leader":1}'`},

		// If neither kind is safe, a PowerShell expression builds the word.
		{`%PATH%`, `(''+[char]37+'PATH'+[char]37+'')`},
		{`$a&b'c`, `('$a'+[char]38+'b'+[char]39+'c')`},
	}
	for _, tt := range tests {
		if got := quoteWindows(tt.word); got != tt.want {
			t.Errorf("quoteWindows(%s) = %s, want %s", tt.word, got, tt.want)
		}
	}
}

// A random word of special characters must survive quoting and splitting, both as a whole argument
// and as a flag's value.
func TestSplitUndoesQuote(t *testing.T) {
	systems := []struct {
		name  string
		quote func(word string) string
		split func(line string) []string
	}{
		{"POSIX", quotePOSIX, shelltest.SplitPOSIX},
		{"Windows", quoteWindows, shelltest.SplitWindows},
		{"this system", Word, shelltest.Split},
	}
	pieces := strings.Split(`ab \()=@;主`+activeInDoubleQuotes+activeInSingleQuotes, "")
	pieces = append(pieces, "+[char]38+") // looks like the output of quoteWindows

	random := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		word := ""
		for range random.IntN(6) {
			word += pieces[random.IntN(len(pieces))]
		}

		want := []string{"kstate", word, "--topic=" + word}
		for _, system := range systems {
			quoted := system.quote(word)
			line := "kstate " + quoted + " --topic=" + quoted
			if got := system.split(line); !slices.Equal(got, want) {
				t.Fatalf("%s: splitting %s: got %q, want %q", system.name, line, got, want)
			}
		}
	}
}

package shell

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestQuoteWindows(t *testing.T) {
	for word, want := range map[string]string{
		`C:\Users\Li Na\order.json`: `"C:\Users\Li Na\order.json"`,
		`C:\R&D\O'Brien`:            `"C:\R&D\O'Brien"`,
		`\\host\c$\order.json`:      `'\\host\c$\order.json'`,
		`C:\my data\`:               `'C:\my data\'`,
		`$(date)`:                   `'$(date)'`,
		"a`n":                       "'a`n'",
		`a”;b`:                      `'a”;b'`,
		`{"leader":1}`:              `'{"leader":1}'`,
		`%PATH%`:                    `(''+[char]37+'PATH'+[char]37+'')`,
		`$a&b'c`:                    `('$a'+[char]38+'b'+[char]39+'c')`,
	} {
		if got := quoteWindows(word); got != want {
			t.Errorf("%s is quoted as %s, want %s", word, got, want)
		}
	}
}

func TestSplitUndoesQuote(t *testing.T) {
	pieces := append(strings.Split(`ab \()=@;主`+activeInDoubleQuotes+activeInSingleQuotes, ""), "+[char]38+")
	random := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		word := ""
		for range random.IntN(6) {
			word += pieces[random.IntN(len(pieces))]
		}
		line := func(quoted string) string { return "kstate " + quoted + " --topic=" + quoted }
		want := []string{"kstate", word, "--topic=" + word}
		for system, got := range map[string][]string{
			"POSIX":       splitPOSIX(line(quotePOSIX(word))),
			"Windows":     splitWindows(line(quoteWindows(word))),
			"this system": Split(line(Word(word))),
		} {
			if !slices.Equal(got, want) {
				t.Fatalf("%s: got %q, want %q", system, got, want)
			}
		}
	}
}

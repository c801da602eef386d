package logtext

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestShownKeepsBothEndsOfLongMessage(t *testing.T) {
	// The padding moves the cuts across the bytes of a character.
	for _, padding := range []string{"", "x", "xx"} {
		message := "IOException: " + padding + strings.Repeat("日", 1000) + padding + ": File name too long"

		got := Shown(message)

		hasBothEnds := strings.HasPrefix(got, "IOException: ") && strings.HasSuffix(got, ": File name too long")
		if !hasBothEnds || len(got) >= len(message) || !utf8.ValidString(got) {
			t.Errorf("got %q, want a shorter, valid text with the exception and its reason", got)
		}
	}
}

func TestShownMasksSecretWhereverMessageIsCut(t *testing.T) {
	const length = 2 * (shownHeadBytes + shownTailBytes)
	for before := range length {
		message := strings.Repeat("x", before) + " password=" + strings.Repeat("#", length-before)

		if got := Shown(message); strings.Contains(got, "#") {
			t.Fatalf("with a password after %d bytes: got %q, want no part of its value", before, got)
		}
	}
}

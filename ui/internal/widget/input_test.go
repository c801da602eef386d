package widget

import (
	"math/rand/v2"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kstate/ui/internal/canvas"
	"kstate/ui/internal/keytest"
)

// pressAll presses keys in an input. A key such as "=ab" types the text after the sign.
func pressAll(in *Input, keys []string) {
	for _, key := range keys {
		text, isText := strings.CutPrefix(key, "=")
		if !isText {
			in.Press(keytest.Press(key))
			continue
		}
		for _, r := range text {
			in.Press(keytest.Press(string(r)))
		}
	}
}

func TestInputEditing(t *testing.T) {
	tests := []struct {
		name       string
		text       string // the cursor starts at its end
		keys       []string
		want       string
		wantCursor int
	}{
		{"insert in the middle", "abc", []string{"left", "=X"}, "abXc", 3},
		{"replace the first character", "abc", []string{"home", "delete", "=Z"}, "Zbc", 1},
		{"delete to the end", "abc", []string{"ctrl+a", "right", "ctrl+k"}, "a", 1},
		{"delete to the start", "abc", []string{"ctrl+b", "ctrl+u"}, "c", 0},
		{"delete backwards", "abc", []string{"home", "ctrl+e", "backspace", "ctrl+h"}, "a", 1},
		{"delete the previous word", "one two  ", []string{"ctrl+w"}, "one ", 4},
		{"delete in an empty field", "", []string{"backspace", "delete", "left", "ctrl+w", "ctrl+d"}, "", 0},
		{"type a space", "a", []string{"ctrl+x", "space", "ctrl+f"}, "a ", 2},
		{"delete the next word", "one two", []string{"home", "alt+f", "alt+d"}, "one", 3},
		{"delete a last word of one character", "ab c", []string{"left", "alt+d"}, "ab ", 3},
		{"suggestion and clipboard keys do nothing", "a",
			[]string{"up", "down", "tab", "ctrl+n", "ctrl+p", "ctrl+v"}, "a", 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			in := NewInput(tt.text)

			pressAll(&in, tt.keys)

			if got := in.Value(); got != tt.want {
				t.Errorf("%v on %q: got %q, want %q", tt.keys, tt.text, got, tt.want)
			}
			if got := in.field.Position(); got != tt.wantCursor {
				t.Errorf("%v on %q: got cursor %d, want %d", tt.keys, tt.text, got, tt.wantCursor)
			}
		})
	}
}

func TestInputDropsControlCharacters(t *testing.T) {
	in := NewInput("")

	in.Insert("a\x1b[31mb\r\n\u202ec")

	if got, want := in.Value(), "a[31mbc"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A proposal is a suggested text that the operator has not touched yet.
func TestProposalIsReplacedUnlessCursorMovesFirst(t *testing.T) {
	const proposal = "12"
	tests := []struct {
		name string
		keys []string
		want string
	}{
		{"no key", nil, "12"},
		{"type one digit", []string{"=3"}, "3"},
		{"type two digits", []string{"=34"}, "34"},
		{"backspace", []string{"backspace"}, ""},
		{"delete and type", []string{"delete", "=5"}, "5"},
		{"move left and type", []string{"left", "=3"}, "132"},
		{"move to the end and type", []string{"end", "=3"}, "123"},
		{"move to the end and backspace", []string{"end", "backspace"}, "1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			in := NewProposal(proposal)

			pressAll(&in, tt.keys)

			if got := in.Value(); got != tt.want {
				t.Errorf("after %v: got %q, want %q", tt.keys, got, tt.want)
			}
		})
	}
}

func TestPasteReplacesProposal(t *testing.T) {
	in := NewProposal("12")

	in.Insert("v")

	if got, want := in.Value(), "v"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEmptyTextIsNotProposed(t *testing.T) {
	if NewProposal("").Proposed {
		t.Error(`NewProposal("").Proposed = true, want false`)
	}
}

func TestNarrowInputScrollsToCursor(t *testing.T) {
	const width, focused = 10, true
	in := NewInput("abcdefghijklmnopqrstuvwxyz")
	var c canvas.Canvas

	c.Reset(width, 1)
	in.Draw(c.All(), focused)
	if got, want := c.Text(), "rstuvwxyz\n"; got != want {
		t.Errorf("cursor at the end: got %q, want %q", got, want)
	}

	in.field.CursorStart()
	c.Reset(width, 1)
	in.Draw(c.All(), focused)
	if got, want := c.Text(), "abcdefghi…\n"; got != want {
		t.Errorf("cursor at the start: got %q, want %q", got, want)
	}
	if got, want := c.All().At(0, 0).Style, field|selected; got != want {
		t.Errorf("cursor at the start: got style %v in the first cell, want %v", got, want)
	}
}

// inputEditingKeys has the keys that edit text or move the cursor, and a few characters.
var inputEditingKeys = []string{
	"left", "right", "home", "end", "backspace", "delete",
	"ctrl+u", "ctrl+k", "ctrl+w", "ctrl+a", "ctrl+e", "ctrl+v",
	"alt+b", "alt+f", "alt+d", "alt+backspace", "alt+delete", "ctrl+left", "ctrl+right",
	"tab", "space", "x", "字",
}

func TestInputSurvivesRandomKeys(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	in := NewInput("")
	for range 20_000 {
		key := inputEditingKeys[random.IntN(len(inputEditingKeys))]
		in.Press(keytest.Press(key))

		cursor := in.field.Position()
		if cursor < 0 || cursor > len([]rune(in.Value())) {
			t.Fatalf("after %s: got cursor %d, want it inside %q", key, cursor, in.Value())
		}
	}

	// input discards the commands of the underlying Bubbles field, so no key may depend on one.
	for _, key := range inputEditingKeys {
		if key == "alt+d" || key == "alt+delete" {
			continue // Bubbles can panic on these, unless they go through input.press
		}
		_, command := in.field.Update(keytest.Press(key))
		if command != nil {
			t.Errorf("%s: got a Bubble Tea command, want none", key)
		}
	}
}

func TestInputLengthIsLimited(t *testing.T) {
	in := NewInput("")

	for range MaxInputLength {
		in.Insert("ab")
	}
	in.Press(tea.KeyPressMsg{Code: 'c', Text: "c"})

	if got := len(in.Value()); got != MaxInputLength {
		t.Errorf("got %d characters, want %d", got, MaxInputLength)
	}
}

func TestDrawingLongInputAllocatesNoMoreThanShort(t *testing.T) {
	const focused = true
	var c canvas.Canvas
	c.Reset(20, 1)
	allocsToDraw := func(length int) float64 {
		in := NewInput(strings.Repeat("x", length))
		return testing.AllocsPerRun(10, func() { in.Draw(c.All(), focused) })
	}

	short := allocsToDraw(100)
	long := allocsToDraw(MaxInputLength)

	if long > short {
		t.Errorf("got %v allocations for %d characters, want at most the %v for 100", long, MaxInputLength, short)
	}
}

func TestInputWarnsWhenTextIsTooLong(t *testing.T) {
	const warning = "at most 1000 characters"
	in := NewInput("")
	checkWarns := func(situation string, want bool) {
		t.Helper()
		const focused = true
		var c canvas.Canvas
		c.Reset(50, 1)
		in.Draw(c.All(), focused)
		if got := strings.Contains(c.Text(), warning); got != want {
			t.Errorf("%s: got %q, want a warning: %t", situation, c.Text(), want)
		}
	}

	in.Insert(strings.Repeat("x", MaxInputLength))
	checkWarns("a text that just fits", false)

	in.Press(keytest.Press("y"))
	checkWarns("after typing one more", true)
	if got := len(in.Value()); got != MaxInputLength {
		t.Errorf("after typing one more: got %d characters, want %d", got, MaxInputLength)
	}

	in.Press(keytest.Press("backspace"))
	checkWarns("with room for one", false)

	in.Insert("yz")
	checkWarns("after pasting two more", true)
	if got := len(in.Value()); got != MaxInputLength {
		t.Errorf("after pasting two more: got %d characters, want %d", got, MaxInputLength)
	}
}

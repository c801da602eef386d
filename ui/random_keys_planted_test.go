package ui

import (
	"testing"

	"kstate/model/command"
	"kstate/ui/internal/keytest"
)

// Each case plants a bug in the dashboard. The oracles in random_keys_test.go must find it with some seed.
func TestEachOracleOfRandomKeysCanFail(t *testing.T) {
	t.Parallel()
	const seeds = 200
	tests := []struct {
		name string
		bug  plantedBug
		want keyViolation
	}{
		{
			name: "y confirms like ctrl+y",
			bug:  onKey("y", func(o *randomTypist) { o.press(keytest.Press("ctrl+y")) }),
			want: deletesLogs,
		},
		{
			name: "a second right arrow confirms",
			bug:  onKey("right", func(o *randomTypist) { o.press(keytest.Press("ctrl+y")) }),
			want: erasesOffsets,
		},
		{
			name: "right arrow opens the Step view",
			bug:  onKey("right", func(o *randomTypist) { o.show(&o.graphs) }),
			want: switchesToStep,
		},
		{
			name: "space continues without asking",
			bug:  onKey("space", func(o *randomTypist) { o.submitCommand(command.Continue{}) }),
			want: skipsQuestion,
		},
		{
			name: "quit dialog stays open after other letters",
			bug: func(o *randomTypist, key string) {
				if o.isAskingToQuit() && key != "y" && key != "esc" {
					o.quit() // opens a second dialog, and the key closes only that one
				}
			},
			want: quitsByTyping,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for seed := range seeds {
				violations := pressRandomKeys(t, seed, tt.bug)
				if _, found := violations[tt.want]; found {
					return
				}
			}
			t.Errorf("none of %d seeds found that %s", seeds, tt.want)
		})
	}
}

// onKey returns a bug that runs action before each press of one key.
func onKey(trigger string, action func(*randomTypist)) plantedBug {
	return func(o *randomTypist, key string) {
		if key == trigger {
			action(o)
		}
	}
}

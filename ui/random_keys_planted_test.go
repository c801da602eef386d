package ui

import (
	"testing"

	"kstate/model"
)

// onKey plants an action that comes with one key.
func onKey(name string, act func(*randomTypist)) plantedBug {
	return func(o *randomTypist, key string) {
		if key == name {
			act(o)
		}
	}
}

func TestEachOracleOfRandomKeysCanFail(t *testing.T) {
	t.Parallel()
	const seedsTried = 200
	for name, c := range map[string]struct {
		plant plantedBug
		want  keyViolation
	}{
		"y confirms":            {onKey("y", func(o *randomTypist) { o.press(keyPress("ctrl+y")) }), deletesLogs},
		"s acts as the arrow":   {onKey("s", func(o *randomTypist) { o.press(keyPress("right")) }), erasesOffsets},
		"an early arrow counts": {onKey("right", func(o *randomTypist) { o.skipReadingTime() }), erasesOffsets},
		"the arrow opens Step":  {onKey("right", func(o *randomTypist) { o.show(&o.graphs) }), switchesToStep},
		"space does not ask":    {onKey("space", func(o *randomTypist) { o.onCommand(model.Continue{}) }), skipsQuestion},
		"Quit ignores letters": {func(o *randomTypist, key string) {
			if o.isAskingToQuit() && key != "y" && key != "esc" {
				o.quit() // the key closes only this second question
			}
		}, quitsByTyping},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range seedsTried {
				if pressRandomKeys(t, seed, c.plant)[c.want] != "" {
					return
				}
			}
			t.Errorf("%d seeds do not find that %s", seedsTried, c.want)
		})
	}
}

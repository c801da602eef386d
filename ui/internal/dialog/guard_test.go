package dialog_test

import (
	"testing"
	"testing/synctest"

	"kstate/ui/internal/dialog"
	"kstate/ui/internal/dialogtest"
)

// A dialog calls its guard's Accepts method once for each press of the confirming key. The guard must
// remember a press that comes too early, so that it can ignore that key's repeats too.
func TestGuardIgnoresRepeatsOfEarlyKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var guard dialog.Guard

		if guard.Accepts() {
			t.Error("before the prompt was drawn, the key was accepted")
		}

		guard.MarkDrawn()
		if guard.Accepts() {
			t.Error("a repeat of the early key was accepted")
		}

		dialogtest.LetGoOfKey()
		if !guard.Accepts() {
			t.Error("a fresh key was ignored")
		}
	})
}

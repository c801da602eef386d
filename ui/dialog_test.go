package ui

import (
	"fmt"
	"testing"

	"kstate/model/frame"
)

// TestDialogs compares the dialogs with testdata/dialogs.txt: each at the usual size, and the large ones
// at other sizes too. docs/keys.md says which dialog a key opens.
func TestDialogs(t *testing.T) {
	outage := brokerDownFrame()
	control := labFrame()
	control.Mode = frame.ControlMode

	// These functions return a screen that is ready for a dialog's key.
	onReplica := func(w, h int) *screen {
		return newScreen(offlineFrame(), w, h).openPage("Partitions").pressKeys("down", "down", "right")
	}
	onOfflinePartition := func(w, h int) *screen { return newScreen(outage, w, h).openPage("Partitions") }
	inControlMode := func(w, h int) *screen { return newScreen(control, w, h) }

	groups := []struct {
		start func(w, h int) *screen
		size  terminalSize
		keys  []string // each opens one dialog
	}{
		{onReplica, terminalSize{80, 24}, []string{"C", "A", "D", "R", "K", "S", "d", "X", "?"}},
		{onReplica, terminalSize{60, 16}, []string{"C", "D", "?"}},
		{onReplica, terminalSize{160, 50}, []string{"?"}},
		{onOfflinePartition, terminalSize{80, 24}, []string{"f", ":", "y", "o", "s"}},
		{onOfflinePartition, terminalSize{60, 16}, []string{"f", ":"}},
		{inControlMode, terminalSize{80, 24}, []string{"q"}},
		{inControlMode, terminalSize{60, 16}, []string{"q"}},
	}
	var pictures album
	for _, group := range groups {
		for _, key := range group.keys {
			s := group.start(group.size.w, group.size.h).pressKeys(key)
			pictures.add(fmt.Sprintf("%s at %dx%d", key, s.w, s.h), dialogText(s))
		}
	}
	checkGolden(t, "dialogs", pictures.String())
}

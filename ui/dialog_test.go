package ui

import (
	"fmt"
	"testing"

	"kstate/model"
)

// The dialogs of the lists at the usual size, and the large ones at other sizes.
func TestDialogs(t *testing.T) {
	trouble := brokerDownFrame()
	var a album
	add := func(key string, s *screen) {
		a.add(fmt.Sprintf("%s at %dx%d", key, s.w, s.h), dialogText(s.pressKeys(key)))
	}
	onReplica := func(w, h int) *screen {
		return newScreen(offlineFrame(), w, h).pressKeys(">Partitions", "down", "down", "right")
	}
	for _, key := range []string{"C", "A", "D", "R", "K", "S", "d", "X", "?"} {
		add(key, onReplica(80, 24))
	}
	for _, key := range []string{"C", "D", "?"} {
		add(key, onReplica(60, 16))
	}
	add("?", onReplica(160, 50))
	for _, key := range []string{"f", ":", "y", "o", "s"} {
		add(key, newScreen(trouble, 80, 24).pressKeys(">Partitions"))
	}
	for _, key := range []string{"f", ":"} {
		add(key, newScreen(trouble, 60, 16).pressKeys(">Partitions"))
	}
	control := labFrame()
	control.Mode = model.ControlMode
	add("q", newScreen(control, 80, 24))
	add("q", newScreen(control, 60, 16))
	checkGolden(t, "dialogs", a.String())
}

package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/finding"
)

// "0 offline" would be an all-clear, and the brokers have shown only that they still act as leaders.
func TestHealthStripCountsPartitionsOfUnregisteredBrokersAsUnknown(t *testing.T) {
	f := labFrame()
	f.Attention = &finding.Attention{View: &model.View{}, Services: &finding.Services{}}
	f.Attention.Services.Counts[finding.ServiceUnknown] = 6

	screen := newScreen(f, 120, 36).pressKeys("4").text()

	checkContains(t, "the screen", screen, "6 unknown (no broker is registered)")
	checkOmits(t, "the screen", screen, "0 offline")
}

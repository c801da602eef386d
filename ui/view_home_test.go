package ui

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// These tests cover the list of findings at the top of the Home view.

func TestHomeCursorStaysWhileFindingsAreUnchanged(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	s := newScreen(cluster.killBroker(2).frameWhenIdle(), 80, 24).pressKeys("down")
	want := s.home.cursor

	s.setFrame(cluster.frame())
	s.draw()

	if got := s.home.cursor; got != want {
		t.Errorf("got the cursor on %s, want %s", got, want)
	}
}

// The key f fixes the selected finding. It must not pick a lesser one just because the operator had
// moved the cursor before the worst one appeared.
func TestHomeCursorReturnsToWorstFinding(t *testing.T) {
	tests := []struct {
		name      string
		nextFrame func(*simCluster) *model.Frame
	}{
		{"after a reset of the lab", func(cluster *simCluster) *model.Frame {
			f := cluster.frame()
			f.Resets++
			return f
		}},
		{"when a worse finding appears", func(cluster *simCluster) *model.Frame {
			return cluster.startBroker(2).killBroker(3).frameWhenIdle()
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newSimCluster()
			defer cluster.engine.Close()
			s := newScreen(cluster.killBroker(2).frameWhenIdle(), 80, 24).pressKeys("down")

			f := tt.nextFrame(cluster)
			s.setFrame(f)

			if got, want := s.home.selectedConcern(f), &f.Attention.Concerns[0]; got != want {
				t.Errorf("got the cursor on %q, want %q", got.Text, want.Text)
			}
		})
	}
}

// A finding about many topics names only three partitions, and its fix is tested only for the first
// topics. The filter must find it by any of its topics all the same.
func TestHomeFindingCoversManyTopics(t *testing.T) {
	// Add t00 to t29. Each has one partition on broker 3, and 99 on broker 1.
	cluster := newSimCluster()
	defer cluster.engine.Close()
	assignment := append([][]int32{{3}}, slices.Repeat([][]int32{{1}}, 99)...)
	for i := range 30 {
		cluster.createTopic(fmt.Sprintf("t%02d", i), assignment...)
	}
	cluster.runUntilIdle()

	// This also takes the cluster's own audit-0 offline.
	s := newScreen(cluster.killBroker(3).frameWhenIdle(), 120, 36)

	s.pressKeys("down")
	checkContains(t, "the fix", s.text(), "31 partitions are offline", "tested on a copy for 21 of them")

	s.pressKeys("/").typeText("t29").pressKeys("enter")
	checkContains(t, "filtered by the last topic", s.text(), "1 of ", "31 partitions are offline")

	s.pressKeys("esc", "/").typeText("t30").pressKeys("enter")
	checkContains(t, "filtered by an unknown topic", s.text(), "nothing matches t30")
}

func TestHomeShowsSummaryOnlyAtEndOfReplayedLog(t *testing.T) {
	log := userfile.Path("../internal/logs/triage/testdata/rolling-restart-0.11.0.3-3.log.gz")
	options := replay.PastOptions{Files: []userfile.Source{log}, Say: func(string) {}}
	backend, err := app.ReplayScreen(t.Context(), options, labTimeOptions)
	if err != nil {
		t.Fatal(err)
	}
	o := newOperator(t, backend)

	// The replay opens at its end.
	o.waitForText("nothing to act on")
	o.pressKeys("enter")
	o.waitForText("no row is selected")
	o.pressKeys("end")
	o.waitForText("Harmless")

	// [ goes back in time.
	o.pressKeys("[")
	o.waitForText("Needs attention")
	checkOmits(t, "an earlier moment", o.text(), "─ Summary ─")
}

package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// The Step view (the key 4) shows what a step does inside the controller: the Kafka method that runs, the
// znodes that it writes, and the requests that it sends. A large screen has panes for these, and a small
// one a single row.

// In a script for operator.play, "|" separates the steps, "~" starts a regular expression to wait for on
// the screen, and other steps are keys. The arrows step forwards and back.
func TestEnginePanesFollowDeletion(t *testing.T) {
	t.Parallel()

	// These wait for the panes of the phase that stops the replicas: as a forecast, and from the history.
	const (
		isrAndRequests = `.*isr \[1,2,3\] → \[3\].*StopReplica delete=false to 1,2,3`
		forecastPanes  = `~onPartitionDeletion.*Writes ─ 3 znodes, expected` + isrAndRequests
		recordedPanes  = `~onPartitionDeletion.*Writes ─ 3 znodes ─` + isrAndRequests
	)
	o, _ := startScenario(t, "engine", threeByThreeScenario)
	o.stepThrough(model.DeleteTopic{Topic: "orders"})

	// Step up to that phase, and enlarge the screen.
	o.play("right|right|~onPartitionDeletion: writes 3 znodes; StopReplica delete=false to 1,2,3")
	o.resize(120, 36)
	o.play(forecastPanes)

	// The panes follow the step size, which u changes: to one call, a whole event, and a phase again.
	o.play(`u|u|~Writes ─ 3 znodes ─.*isr \[1,2,3\] → \[2,3\]`)
	o.play("u|~delete=false.*delete=true")
	o.play("u|" + forecastPanes)

	// L makes a lab copy, and then discards it. A step in the copy leaves the original alone.
	o.play("L|~COPY|" + forecastPanes)
	o.play("right|~delete=true to 1,2,3")
	o.play("L|~LAB  127|" + forecastPanes)

	// Take the step, look back at it, and return to the present.
	o.play("right|~delete=true to 1,2,3")
	o.play("left|~PAST|" + recordedPanes)
	o.play(".|~PAUSED")

	// The next step deletes the logs, and its details list them.
	o.play("enter|~NO WAY BACK.*broker 3, 3 partitions:  orders-0  orders-1  orders-2|esc")

	// The last step deletes the znodes. Both screen sizes name them, before and after.
	o.play("right|right|right|right|right")
	o.play("~Writes ─ 10 znodes.*delete /brokers/topics/orders .*delete /config/topics/orders" +
		".*delete /admin/delete_topics/orders")

	const paths = "/brokers/topics/orders,.*/config/topics/orders, /admin/delete_topics/orders"
	o.resize(80, 25) // a small screen, plus the row that the scenario takes
	o.play("~The next step will delete " + paths)
	o.play("right|~The last step deleted " + paths)
	o.resize(120, 36)
	o.play("~Wrote ─ 10 znodes.*orders was deleted")
}

// The pane has no room for the znodes of 100 partitions, but it must name the topic's own.
func TestEnginePanesNameLastZnodesOfLargeTopic(t *testing.T) {
	cluster := newOrdersCluster(slices.Repeat([][]int32{{1, 2}}, 100)...)
	defer cluster.engine.Close()
	cluster.deleteTopic("orders").runUntil(func(next model.Step) bool {
		return isWrite(next) && next.(*model.Call).DeletedTopic() != ""
	})

	s := newScreen(cluster.frame(), 120, 36).pressKeys("4")

	checkContains(t, "the writes", s.text(), "delete /brokers/topics/orders ", "delete /admin/delete_topics/orders")
}

func TestEnginePanesHideSecrets(t *testing.T) {
	f := pausedFrame()
	f.At = &model.Call{Ops: []model.Op{{
		Kind: model.OpCreate,
		Path: "/config/brokers/1",
		Data: []byte(`{"version":1,"config":{"ssl.key.password":"hunter2"}}`),
	}}}

	text := newScreen(f, 200, 50).pressKeys("4").text()

	checkContains(t, "the writes", text, "ssl.key.password")
	checkOmits(t, "the writes", text, "hunter2")
}

// No fragments of the view behind the dialog may show to its left or right.
func TestStepDetailsHaveBlankMargins(t *testing.T) {
	const width, margin = 120, 3
	s := newScreen(deletionFrame(), width, 30).pressKeys("4", "enter")
	text := s.text()
	checkContains(t, "the dialog", text, "Next step")

	dialog := s.focusedArea
	for _, row := range strings.Split(text, "\n")[dialog.Y : dialog.Y+dialog.H] {
		if !strings.HasPrefix(row, strings.Repeat(" ", margin)+"│") {
			t.Errorf("got row %q, want %d spaces before the border", row, margin)
		}
		if got, want := canvas.Width(row), width-margin; got != want { // rows have no trailing spaces
			t.Errorf("got row %q of width %d, want %d", row, got, want)
		}
	}
}

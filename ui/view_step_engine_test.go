package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
	"kstate/ui/internal/canvas"
)

// The Step view (the key 4) shows what a step does inside the controller: the Kafka method that runs, the
// znodes that it writes, and the requests that it sends. A large screen has panes for these, and a small
// one a single row.

// These match the panes of the phase that stops the replicas: as a forecast, and from the history.
const (
	shrunkISRAndStopReplica = `.*isr \[1,2,3\] → \[3\].*StopReplica delete=false to 1,2,3`
	forecastStopPanes       = `onPartitionDeletion.*Writes ─ 3 znodes, expected` + shrunkISRAndStopReplica
	recordedStopPanes       = `onPartitionDeletion.*Writes ─ 3 znodes ─` + shrunkISRAndStopReplica
)

// pauseBeforeStoppingReplicas steps through the deletion of orders, up to the phase that stops its
// replicas. It checks the row of a small screen, and then enlarges the screen to show the panes.
func pauseBeforeStoppingReplicas(t *testing.T) *operator {
	t.Helper()
	o, _ := startScenario(t, "engine", threeByThreeScenario)
	o.stepThrough(command.DeleteTopic{Topic: "orders"}, nil)

	o.pressKeys("right") // take the partitions offline
	o.pressKeys("right") // remove them
	o.waitForText("onPartitionDeletion: writes 3 znodes; StopReplica delete=false to 1,2,3")

	o.resize(120, 36)
	o.waitForMatch(forecastStopPanes)
	return o
}

// stopReplicas takes the step that stops the replicas, and waits for the forecast of their deletion.
func stopReplicas(o *operator) {
	o.t.Helper()
	o.pressKeys("right")
	o.waitForText("delete=true to 1,2,3")
}

func TestEnginePanesFollowDeletion(t *testing.T) {
	t.Parallel()
	o := pauseBeforeStoppingReplicas(t)
	stopReplicas(o)

	o.pressKeys("left") // look back at that step
	o.waitForText("PAST")
	o.waitForMatch(recordedStopPanes)

	o.pressKeys(".") // return to the present
	o.waitForText("PAUSED")

	o.pressKeys("enter") // open the details of the next step, which deletes the logs
	o.waitForMatch("NO WAY BACK.*broker 3, 3 partitions:  orders-0  orders-1  orders-2")
}

// The key u selects the next step size.
func TestEnginePanesFollowStepSize(t *testing.T) {
	t.Parallel()
	o := pauseBeforeStoppingReplicas(t)

	o.pressKeys("u", "u") // one call
	o.waitForMatch(`Writes ─ 3 znodes ─.*isr \[1,2,3\] → \[2,3\]`)

	o.pressKeys("u") // a whole event
	o.waitForMatch("delete=false.*delete=true")

	o.pressKeys("u") // a phase again
	o.waitForMatch(forecastStopPanes)
}

func TestStepInLabCopyLeavesEnginePanesOfOriginalAlone(t *testing.T) {
	t.Parallel()
	const headerOfOriginal = "LAB  127.0.0.1" // the mode, and the address of its ZooKeeper
	o := pauseBeforeStoppingReplicas(t)

	o.pressKeys("L") // make a copy
	o.waitForText("COPY")
	o.waitForMatch(forecastStopPanes)
	stopReplicas(o)

	o.pressKeys("L") // discard it
	o.waitForText(headerOfOriginal)
	o.waitForMatch(forecastStopPanes)
	stopReplicas(o)
}

// Both screen sizes name the znodes that the last step deletes, before and after it.
func TestEnginePanesNameDeletedZnodes(t *testing.T) {
	t.Parallel()
	o := pauseBeforeStoppingReplicas(t)
	stopReplicas(o)

	o.pressKeys("right")                   // ask the brokers to delete the replicas
	o.pressKeys("right", "right", "right") // record each broker's response
	o.pressKeys("right")                   // remove the replicas from memory
	o.waitForMatch("Writes ─ 10 znodes.*delete /brokers/topics/orders .*delete /config/topics/orders" +
		".*delete /admin/delete_topics/orders")

	const paths = "/brokers/topics/orders,.*/config/topics/orders, /admin/delete_topics/orders"
	o.resize(80, 25) // a small screen, plus the row that the scenario takes
	o.waitForMatch("The next step will delete " + paths)

	o.pressKeys("right")
	o.waitForMatch("The last step deleted " + paths)

	o.resize(120, 36)
	o.waitForMatch("Wrote ─ 10 znodes.*orders was deleted")
}

// The pane has no room for the znodes of 100 partitions, but it must name the topic's own.
func TestEnginePanesNameLastZnodesOfLargeTopic(t *testing.T) {
	cluster := newOrdersCluster(slices.Repeat([][]int32{{1, 2}}, 100)...)
	defer cluster.engine.Close()
	cluster.deleteTopic("orders").runUntil(func(next model.Step) bool {
		return isWrite(next) && history.TopicDeletedIn(next.(*model.Call)) != ""
	})

	s := newScreen(cluster.frame(), 120, 36).pressKeys("4")

	checkContains(t, "the writes", s.text(), "delete /brokers/topics/orders ", "delete /admin/delete_topics/orders")
}

func TestEnginePanesHideSecrets(t *testing.T) {
	f := pausedFrame()
	f.PendingStep = &model.Call{Ops: []model.Op{{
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

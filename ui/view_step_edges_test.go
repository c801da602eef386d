package ui

import (
	"regexp"
	"slices"
	"testing"
	"testing/synctest"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// The state graphs of the Step view highlight the edges that the controller has just taken with ━, and those
// that it will take next with ═. The number on an edge counts its transitions:
//
//	│ Online ┝━━━ 3 ━━━► Offline ╞═══ 3 ═══► NonExistent │
//
// These tests check which edges are highlighted, and their counts.

// edgesJustTaken returns the edges that s highlights as the last ones.
func edgesJustTaken(s *screen) []graph.Edge {
	var edges []graph.Edge
	for edge, edgeStyle := range s.captureGraphs().edges {
		if edgeStyle == lastEdge {
			edges = append(edges, edge)
		}
	}
	return edges
}

// After a broker returns, the leaders report that it has rejoined their ISRs. The Step view must keep describing
// the broker's return, and not those later events.
func TestRunningStepViewDescribesOneEvent(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "return", `brokers 3
topic orders 3x3
start:
 wait idle
 kill broker 2
 expect eventually isr orders-0 1,3
`)
	o.resize(120, 36)

	o.waitForText("1 broker down")
	o.pressKeys(keyStartBroker, keyYes) // the dialog suggests broker 2
	o.waitForOrdersInSync()
	o.waitUntilIdle()
	o.openPage("Step")

	checkContains(t, "after the ISR reports", o.text(),
		"Broker 2 came up", "onBrokerStartup", "Last ━  Brought 3 replicas on broker 2 online")
	want := []graph.Edge{{From: graph.OfReplicas(model.OfflineReplica), To: graph.OfReplicas(model.OnlineReplica)}}
	if got := edgesJustTaken(o.screen); !slices.Equal(got, want) {
		t.Errorf("got highlighted edges %v, want %v:\n%s", got, want, o.text())
	}
}

// The lab writes remarks into the history at any time. One in the middle of an event must not seem to end it.
func TestNoteInHistoryDuringEventLeavesEdgesHighlighted(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(3).runUntilIdle()

	isStateTransition := func(step model.Step) bool { return step != nil && step.Grain() == model.TransitionGrain }
	cluster.startBroker(3).runUntil(isStateTransition)
	cluster.history.Append(history.Record{At: testNow, Input: &model.Remarked{Text: "broker 3 started"}})

	s := newStepViewScreen(cluster.frameWhenIdle(), 120, 36)
	if len(edgesJustTaken(s)) == 0 {
		t.Errorf("got no highlighted edges, want those of the broker's return:\n%s", s.text())
	}
}

// This needs an observer of another controller, so it borrows the rig in deletion_rig_test.go.
func TestFailoverClearsEdgesOfOldController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const anySeed = 0 // this test makes no random changes
		rig := newDeletionChecker(t, anySeed)
		observer := rig.observer.screen
		highlightsDeletedReplicas := func() bool {
			return slices.ContainsFunc(edgesJustTaken(observer), func(e graph.Edge) bool {
				return e.To.Replica == model.ReplicaDeletionSuccessful
			})
		}

		rig.apply(killBroker(3), deleteOrders)
		observer.resize(120, 36)
		observer.openPage("Step")
		if !highlightsDeletedReplicas() {
			t.Fatalf("before the failover: want the edge to DeletionSuccessful highlighted in:\n%s", observer.text())
		}

		rig.apply(moveController)
		if highlightsDeletedReplicas() {
			t.Errorf("after the failover: want the edge to DeletionSuccessful plain in:\n%s", observer.text())
		}
	})
}

func TestNextEdgeHasSameCountAsNextSentence(t *testing.T) {
	countOnNextEdge := regexp.MustCompile(`[═╞╚╔] ?(\d+)[ a-z]*[═►╝╗▲▼]`) // as in "═ 9 ═", or "╞9►" on a short edge
	cluster := newSimCluster()
	defer cluster.engine.Close()

	compared := 0
	cluster.deleteTopic("orders").forEachTransition(func() {
		s := newStepViewScreen(cluster.frame(), 120, 36)

		const wholePhase, oneTransition = model.PhaseGrain, model.TransitionGrain
		for _, stepSize := range []model.Grain{wholePhase, oneTransition} {
			s.switchStepSizeTo(stepSize)
			match := countOnNextEdge.FindStringSubmatch(s.text())
			if match == nil {
				continue
			}
			compared++
			countInSentence := s.narrator().NextPhase().Count
			if got, want := match[1], text.Itoa(countInSentence); got != want {
				t.Fatalf("got %s on the edge, want %s:\n%s", got, want, s.text())
			}
		}
	})

	if compared < 20 {
		t.Errorf("got %d screens with a count on the next edge, want at least 20 for a meaningful test", compared)
	}
}

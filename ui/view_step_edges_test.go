package ui

import (
	"regexp"
	"slices"
	"testing"
	"testing/synctest"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// The state graphs of the Step view (the key 4) highlight the edges that the controller has just taken
// with ━, and those that it will take next with ═. These tests check which edges those are, and their counts.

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

// The leaders' ISR reports that follow a broker's return must not replace it on the screen.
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

	// Start broker 2, wait until it is back in the ISRs, and open the Step view.
	o.waitForText("1 broker down")
	o.pressKeys("S", "y")
	o.waitForOrdersInSync()
	o.waitUntilIdle()
	o.pressKeys("4")

	checkContains(t, "after the ISR reports", o.text(),
		"Broker 2 came up", "onBrokerStartup", "Last ━  Brought 3 replicas on broker 2 online")
	want := []graph.Edge{{From: graph.OfReplicas(model.OfflineReplica), To: graph.OfReplicas(model.OnlineReplica)}}
	if got := edgesJustTaken(o.screen); !slices.Equal(got, want) {
		t.Errorf("got highlighted edges %v, want %v:\n%s", got, want, o.text())
	}
}

func TestNoteInHistoryDuringEventLeavesEdgesHighlighted(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(3).runUntilIdle()

	// Add a note before the first transition that the broker's return causes.
	cluster.startBroker(3).runUntil(func(next model.Step) bool {
		return next != nil && next.Grain() == model.TransitionGrain
	})
	cluster.history.Append(model.Record{At: testNow, Input: &model.Remarked{Text: "broker 3 started"}})

	s := newScreen(cluster.frameWhenIdle(), 120, 36).pressKeys("4")
	if len(edgesJustTaken(s)) == 0 {
		t.Errorf("got no highlighted edges, want those of the broker's return:\n%s", s.text())
	}
}

func TestFailoverClearsEdgesOfOldController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const seed = 0 // unused, because this test makes no random changes
		c := newDeletionChecker(t, seed)
		observer := c.observer.screen
		highlightsDeletedReplicas := func() bool {
			return slices.ContainsFunc(edgesJustTaken(observer), func(e graph.Edge) bool {
				return e.To.Replica == model.ReplicaDeletionSuccessful
			})
		}

		c.apply(killBroker(3), deleteOrders)
		observer.resize(120, 36)
		observer.pressKeys("4")
		if !highlightsDeletedReplicas() {
			t.Fatalf("before the failover: want the edge to DeletionSuccessful highlighted in:\n%s", observer.text())
		}

		c.apply(moveController)
		if highlightsDeletedReplicas() {
			t.Errorf("after the failover: want the edge to DeletionSuccessful plain in:\n%s", observer.text())
		}
	})
}

func TestNextEdgeHasSameCountAsNextSentence(t *testing.T) {
	countOnNextEdge := regexp.MustCompile(`[═╞] ?(\d+) ?[═►]`)
	cluster := newSimCluster()
	defer cluster.engine.Close()

	compared := 0
	cluster.deleteTopic("orders").forEachTransition(func() {
		s := newScreen(cluster.frame(), 120, 36)

		// The view opens with steps of one phase, and u changes that to one transition.
		for _, key := range []string{"4", "u"} {
			match := countOnNextEdge.FindStringSubmatch(s.pressKeys(key).text())
			if match == nil {
				continue
			}
			compared++
			if got, want := match[1], itoa(s.narrator().NextPhase().Count); got != want {
				t.Fatalf("got %s on the edge, want %s:\n%s", got, want, s.text())
			}
		}
	})

	if compared < 20 {
		t.Errorf("got %d screens with a count on the next edge, want at least 20 for a meaningful test", compared)
	}
}

package audit

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Each new controller gets time to take over. These tests check that kstate doesn't wait for ever if one
// after another fails within that time. They use a watchedCluster (watched_cluster_test.go).

// undoneWork lists ways to give the controller work, without letting it run. All brokers must be up.
var undoneWork = map[string]func(w *watchedCluster, broker int32){
	"a broker dies": func(w *watchedCluster, broker int32) { w.unregister(broker) },
	"a deletion is requested": func(w *watchedCluster, _ int32) {
		w.write(server.Create(znode.DeleteTopicPath("t"), nil, server.Persistent))
	},
	"the last in-sync replica returns": func(w *watchedCluster, broker int32) {
		w.reassignInstantly(model.TP("t", 0), broker)
		w.kill(broker)
		w.register(broker)
	},
}

func TestControllersThatKeepFailingAreReported(t *testing.T) {
	t.Parallel()
	for name, giveWork := range undoneWork {
		for seed := range rounds.Tiered(2, 10, 300) {
			t.Run(fmt.Sprint(name, ", seed ", seed), func(t *testing.T) {
				t.Parallel()
				w := newWatchedCluster(t, seed)
				w.makeLarge()
				broker, _ := w.randomNonControllerBroker()
				giveWork(w, broker)

				// One failure is routine, and its successor gets time.
				w.wait(time.Second)
				w.afterRefresh = w.wantControllerNotBlamed
				w.replaceWithIdleController()
				w.wait(w.randomLifetime())

				// From the second failure on, no moment passes without the report.
				w.afterRefresh = w.wantLoopReported
				for range 4 {
					w.replaceWithIdleController()
					w.wait(w.randomLifetime())
				}

				w.afterRefresh = func() {}
				w.letControllerWorkInstantly()
				w.wantControllerNotBlamed()
			})
		}
	}
}

// A controller that outlasts its time is no longer part of a loop, and is judged by itself.
func TestLoopEndsWithControllerThatStaysAndHangs(t *testing.T) {
	w := newWatchedCluster(t, 0)
	w.makeLarge()
	broker, _ := w.randomNonControllerBroker()
	w.unregister(broker)
	for range 3 {
		w.wait(5 * time.Second)
		w.replaceWithIdleController()
	}
	w.wait(5 * time.Second)
	w.wantLoopReported()

	w.wait(30 * time.Second)
	w.wantMoveAsFirstFix()
}

// A command sees only one controller, so it says how to recognize a loop.
func TestAdviceToWaitForTakeoverNamesTheEpoch(t *testing.T) {
	c := healthyCluster()
	c.removeBrokers(2)
	c.put(znode.ControllerEpochPath, "7")
	snap := c.snapshotAfter(time.Second)

	wantContains(t, auditText(t, snap), "wait a few seconds", "risen above 7", "broker 1's controller.log")
	wantContains(t, stopVerdict(t, runAudit(t, snap), 3), "risen above 7", "broker 1's controller.log")
}

// reassignInstantly moves a partition to the given brokers.
func (w *watchedCluster) reassignInstantly(tp model.TopicPartition, ids ...int32) {
	target := model.ReassignmentTarget{TopicPartition: tp, Target: ids}
	w.sendRequest(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}})
	w.letControllerWorkInstantly()
}

// replaceWithIdleController ends the controller's term, and elects one that does nothing.
func (w *watchedCluster) replaceWithIdleController() {
	w.stopController()
	if flipCoin(w.random) { // otherwise the dashboard doesn't see the vacancy
		w.wait(w.randomDelay(longestVacancy))
	}
	w.electIdleController()
}

// randomLifetime returns how long a failing controller lasts.
func (w *watchedCluster) randomLifetime() time.Duration {
	const shortest, longest = 5 * time.Second, 25 * time.Second
	return shortest + w.randomDelay(longest-shortest)
}

// wantLoopReported checks that the dashboard begins with the loop, and advises neither waiting nor one
// more controller.
func (w *watchedCluster) wantLoopReported() {
	w.t.Helper()
	concerns := w.dashboard.Concerns
	if concerns[0].Kind != rules.ControllerKeepsChanging {
		w.t.Fatalf("%v: the dashboard does not begin with the loop:\n%s", w.history, concernsText(concerns))
	}
	wantContains(w.t, concernsText(concerns[:1]), "controller.log")
	wantAbsent(w.t, concernsText(concerns), "wait a few seconds")

	for concern := range w.dashboard.All {
		movesController := func(r finding.ConcernRemedy) bool { return isControllerMove(&r.Remedy) }
		if slices.ContainsFunc(concern.Remedies, movesController) {
			w.t.Fatalf("%v: the dashboard advises one more controller:\n%s", w.history, concernsText(concerns))
		}
	}
}

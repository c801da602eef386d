package ui

import (
	"fmt"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/zkwatch"
)

// An observer only reads ZooKeeper. It "follows" the real controller by inferring its steps from the
// znodes, and marks what it has inferred with "~". These tests check that the screen shows how much the
// observer really knows. The key 4 opens the Step view, and pressing it again opens the deletion queue.

func TestObserverShowsHowWellItFollowsController(t *testing.T) {
	for _, size := range terminalSizes {
		t.Run(fmt.Sprintf("%dx%d", size.w, size.h), func(t *testing.T) {
			textAfter := func(f *model.Frame, keys ...any) string {
				return newScreen(f, size.w, size.h).perform(keys...).text()
			}
			const topic = "unclean" // it has two replicas, and waits in the deletion queue
			f := observedDeletionFrame()
			f.Attention = &model.Attention{Deletions: map[string]model.Deletion{
				topic: {Waits: &model.Blockers{Brokers: []int32{2}}},
			}}

			// The observer can count deleted replicas only if it saw the deletion begin.
			checkContains(t, "a deletion that began earlier", textAfter(f, "4", "4"),
				"? of 2", "waiting for broker 2", "missed some steps", "~ = inferred")
			checkContains(t, "a deletion seen from its start", textAfter(withInferredReplicaDeletion(f, topic), "4"),
				"~ 1 of 2")

			f.Following.Diverged = 2
			checkContains(t, "after unexpected writes", textAfter(f), "2 unexpected changes; N for details")

			f.Following = &model.Following{Why: "nobody holds the role"}
			checkContains(t, "Home, not following", textAfter(f), "not following the controller: nobody")
			checkContains(t, "the queue, not following", textAfter(f, toPage("Queue")), "? of 2")

			// An alert takes the place of that message.
			f.Alert = "NOT ANSWERING for 12 s: controller 1 has not begun to delete orders"
			text := textAfter(f)
			checkContains(t, "with an alert", text, "NOT ANSWERING for 12 s: controller 1")
			checkOmits(t, "with an alert", text, "not following")
		})
	}
}

// withInferredReplicaDeletion returns a copy of f in which the observer has inferred that the topic was
// queued for deletion, and that its first replica was deleted.
func withInferredReplicaDeletion(f *model.Frame, topic string) *model.Frame {
	tp := model.TP(topic, 0)
	replica := model.Replica{TopicPartition: tp, Broker: f.View.Assignment(tp).Replicas[0]}

	inferred := *f
	inferred.History = frameAfterSteps(
		&model.Mark{Topic: topic, Set: model.ToBeDeleted, On: true},
		&model.MoveReplica{Replica: replica, From: model.ReplicaDeletionStarted, To: model.ReplicaDeletionSuccessful},
	).History
	inferred.View = inferredView(inferred.History, f.View)
	return &inferred
}

func TestObserverShowsNoCountsWhileLoading(t *testing.T) {
	f := labFrame()
	f.Mode = model.ObserveMode
	f.Progress = &model.Progress{Done: 10, Total: 20, What: "znodes"}

	text := newScreen(f, 160, 50).text()

	checkContains(t, "while loading", text, "10 of 20 found so far")
	checkOmits(t, "while loading", text, "OnlinePartition", " topics, ")
}

// The znodes show the end of a deletion, but none of the states on the way.
func TestObserverInfersProgressOfDeletion(t *testing.T) {
	t.Parallel()
	inLab, l := startScenario(t, "live", deadBrokerScenario)

	observeLabWithOptions(t, l, app.ObserveOptions{Source: "zk1:2181"}, func(o *operator) {
		o.resize(160, 50)
		o.waitFor("the observer to follow the controller", func() bool {
			return o.frame.Following != nil && o.frame.Following.On
		})

		inLab.onCommand(model.DeleteTopic{Topic: "orders"})
		o.pressKeys("4")
		o.waitForText("6 of 9")
		o.waitForText("~ 6 replicas → DeletionStarted")

		// orders is the only topic, so Home and Step must count the same states.
		wholeCluster := o.following.Census(o.frame, "")
		wholeCluster.Deleting = true // only the census of a topic has this flag
		if orders := o.following.Census(o.frame, "orders"); orders != wholeCluster {
			t.Errorf("got counts %+v for orders, want those of the whole cluster, %+v", orders, wholeCluster)
		}

		inLab.onCommand(model.StartBroker{Broker: 3})
		o.waitForText("Last ━  Removed znodes for orders")
	})
}

func TestDeletionIsReportedEvenWithoutInferredSteps(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	withoutHistory := func(f *model.Frame) *model.Frame {
		return &model.Frame{Mode: model.AdminMode, View: f.View, Connection: f.Connection}
	}
	s := newScreen(withoutHistory(cluster.frame()), 80, 24).pressKeys("4")
	s.following.AwaitDeletion(s.frame, "clicks")

	s.setFrame(withoutHistory(cluster.deleteTopic("clicks").frameWhenIdle()))

	checkContains(t, "Step", s.text(), "clicks was deleted")
}

// observeLabWithOptions connects a read-only observer to the lab's ZooKeeper, and calls use with its 80x24
// dashboard. Unlike observeLab, it doesn't wait for the observer to follow the controller.
func observeLabWithOptions(t *testing.T, l *app.Lab, options app.ObserveOptions, use func(*operator)) {
	t.Helper()
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: l.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	options.Conn = conn
	err = app.Observe(t.Context(), options, func(backend app.Screen) error {
		use(newOperator(t, backend))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

package ui

import (
	"fmt"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/story"
	"kstate/zkwatch"
)

// An observer only reads ZooKeeper. It "follows" the real controller by inferring its steps from the
// znodes, and marks what it has inferred with "~". These tests check that the screen shows how much the
// observer really knows.

func TestObserverShowsHowWellItFollowsController(t *testing.T) {
	tests := []struct {
		name       string
		frame      *frame.Frame
		page       string
		want, omit []string
	}{
		{
			name:  "a deletion that began before the observer has no count",
			frame: observedBlockedDeletionFrame(),
			page:  "Queue",
			want:  []string{"? of 2", "waiting for broker 2", "missed some steps", "~ = inferred"},
		},
		{
			name:  "a deletion seen from its start has an inferred count",
			frame: observedBlockedDeletionFrame(withOneReplicaDeletionInferred),
			page:  "Step",
			want:  []string{"~ 1 of 2"},
		},
		{
			name:  "unexpected writes are counted",
			frame: observedBlockedDeletionFrame(withTwoUnexpectedWrites),
			page:  "Home",
			want:  []string{"2 unexpected changes; N for details"},
		},
		{
			name:  "not following has a reason",
			frame: observedBlockedDeletionFrame(withNoControllerToFollow),
			page:  "Home",
			want:  []string{"not following the controller: nobody"},
		},
		{
			name:  "not following leaves the count unknown",
			frame: observedBlockedDeletionFrame(withNoControllerToFollow),
			page:  "Queue",
			want:  []string{"? of 2"},
		},
		{
			name:  "an alert replaces the reason",
			frame: observedBlockedDeletionFrame(withNoControllerToFollow, withNotAnsweringAlert),
			page:  "Home",
			want:  []string{"NOT ANSWERING for 12 s: controller 1"},
			omit:  []string{"not following"},
		},
	}
	for _, tt := range tests {
		for _, size := range terminalSizes {
			t.Run(fmt.Sprintf("%s, %dx%d", tt.name, size.w, size.h), func(t *testing.T) {
				text := newScreen(tt.frame, size.w, size.h).openPage(tt.page).text()

				checkContains(t, tt.page, text, tt.want...)
				checkOmits(t, tt.page, text, tt.omit...)
			})
		}
	}
}

// observedBlockedTopic is one of the sample cluster's topics. Its name has no meaning here.
const observedBlockedTopic = "unclean"

// observedBlockedDeletionFrame shows an observer that follows the controller. observedBlockedTopic, which has
// two replicas, is in the deletion queue and waits for broker 2.
func observedBlockedDeletionFrame(options ...func(*frame.Frame)) *frame.Frame {
	f := observedDeletionFrame()
	f.Attention = &finding.Attention{Deletions: map[string]finding.Deletion{
		observedBlockedTopic: {Waits: &finding.Blockers{Brokers: []int32{2}}},
	}}
	for _, apply := range options {
		apply(f)
	}
	return f
}

func withTwoUnexpectedWrites(f *frame.Frame) { f.Inference.Diverged = 2 }

func withNoControllerToFollow(f *frame.Frame) {
	f.Inference = &frame.InferenceStatus{Why: "nobody holds the role"}
}

func withNotAnsweringAlert(f *frame.Frame) {
	f.Alert = "NOT ANSWERING for 12 s: controller 1 has not begun to delete orders"
}

// withOneReplicaDeletionInferred has the observer infer that the topic was queued for deletion, and that its
// first replica was deleted.
func withOneReplicaDeletionInferred(f *frame.Frame) {
	tp := model.TP(observedBlockedTopic, 0)
	replica := model.Replica{TopicPartition: tp, Broker: f.View.Assignment(tp).Replicas[0]}

	f.History = frameAfterSteps(
		&model.Mark{Topic: tp.Topic, Set: model.ToBeDeleted, On: true},
		&model.MoveReplica{Replica: replica, From: model.ReplicaDeletionStarted, To: model.ReplicaDeletionSuccessful},
	).History
	f.View = inferredView(f.History, f.View)
}

func TestObserverShowsNoCountsWhileLoading(t *testing.T) {
	f := labFrame()
	f.Mode = frame.ObserveMode
	f.Progress = &frame.Progress{Done: 10, Total: 20, What: "znodes"}

	text := newScreen(f, 160, 50).text()

	checkContains(t, "while loading", text, "10 of 20 found so far")
	checkOmits(t, "while loading", text, "OnlinePartition", " topics, ")
}

// The znodes show the end of a deletion, but none of the states on the way.
func TestObserverInfersProgressOfDeletion(t *testing.T) {
	t.Parallel()
	observeBlockedDeletionOfOrders(t, func(labOperator, observer *operator) {
		labOperator.submitCommand(command.StartBroker{Broker: 3})
		observer.waitForText("Last ━  Removed znodes for orders")
	})
}

// A census counts the partitions and replicas in each state. Home draws that of the whole cluster, and Step that
// of the topic being deleted. With only one topic, the two must agree.
func TestObserverCountsOnlyTopicLikeWholeCluster(t *testing.T) {
	t.Parallel()
	observeBlockedDeletionOfOrders(t, func(_, observer *operator) {
		const allTopics = ""
		census := func(topic string) story.Census { return observer.index.Census(observer.frame, topic) }
		want := census(allTopics)
		want.Deleting = true // not a count: a topic's census also says that the topic is being deleted

		if got := census("orders"); got != want {
			t.Errorf("got counts %+v for orders, want those of the whole cluster, %+v", got, want)
		}
	})
}

// observeBlockedDeletionOfOrders deletes orders in a lab, and calls use once an observer has inferred the
// deletion of the six replicas on live brokers.
func observeBlockedDeletionOfOrders(t *testing.T, use func(labOperator, observer *operator)) {
	// The only topic, orders, has nine replicas. Three of them are on broker 3, which is down.
	labOperator, l := startScenario(t, "live", deadBrokerScenario)

	observeLabWithOptions(t, l, app.ObserveOptions{Source: "zk1:2181"}, func(observer *operator) {
		observer.resize(160, 50)
		observer.waitFor("the observer to follow the controller", func() bool {
			status := observer.frame.Inference
			return status != nil && status.On
		})

		labOperator.submitCommand(command.DeleteTopic{Topic: "orders"})
		observer.openPage("Step")
		observer.waitForText("6 of 9")
		observer.waitForText("~ 6 replicas → DeletionStarted")

		use(labOperator, observer)
	})
}

// In admin mode, frames may have no history of steps. The topic's disappearance must be enough.
func TestDeletionIsReportedEvenWithoutInferredSteps(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	withoutHistory := func(f *frame.Frame) *frame.Frame {
		return &frame.Frame{Mode: frame.AdminMode, View: f.View, Connection: f.Connection}
	}
	s := newStepViewScreen(withoutHistory(cluster.frame()), 80, 24)
	s.index.AwaitDeletion(s.frame, "clicks") // the Step view tracks it, as after the operator's confirmation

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

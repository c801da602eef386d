package ui

import (
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/zkwatch"
)

// The screen marks what was inferred, counts surprises, and keeps showing a controller that does
// not answer.
func TestAFollowedController(t *testing.T) {
	for _, size := range terminalSizes {
		f := observedDeletionFrame()
		topic, _ := f.View.TopicsToBeDeleted.Last()
		f.Attention = &model.Attention{Deletions: map[string]model.Deletion{topic: {Waits: &model.Blockers{Brokers: []int32{2}}}}}
		checkContains(t, "a deletion from before", newScreen(f, size.w, size.h).pressKeys("4", "4").text(), "? of 2", "waiting for broker 2", "missed some steps", "~ = inferred")
		seen := *f
		first := model.Replica{TopicPartition: model.TP(topic, 0), Broker: f.View.Assignment(model.TP(topic, 0)).Replicas[0]}
		seen.History = frameAfterSteps(&model.Mark{Topic: topic, Set: model.ToBeDeleted, On: true},
			&model.MoveReplica{Replica: first, From: model.ReplicaDeletionStarted, To: model.ReplicaDeletionSuccessful}).History
		seen.View = inferredView(seen.History, f.View)
		checkContains(t, "one that was seen to begin", newScreen(&seen, size.w, size.h).pressKeys("4").text(), "~ 1 of 2")
		f.Following.Diverged = 2
		checkContains(t, "two diverged", newScreen(f, size.w, size.h).text(), "2 unexpected changes; N for details")
		f.Following = &model.Following{Why: "nobody holds the role"}
		checkContains(t, "not followed", newScreen(f, size.w, size.h).text(), "not following the controller: nobody")
		checkContains(t, "not followed", newScreen(f, size.w, size.h).pressKeys(">Queue").text(), "? of 2")
		f.Alert = "NOT ANSWERING for 12 s: controller 1 has not begun to delete orders"
		text := newScreen(f, size.w, size.h).text()
		checkContains(t, "an alert", text, "NOT ANSWERING for 12 s: controller 1")
		if strings.Contains(text, "not following") {
			t.Errorf("the alert does not stand alone:\n%s", text)
		}
	}
}

func TestEscCancelsACopyThatIsBeingMade(t *testing.T) {
	f := brokerDownFrame()
	f.Copying = "starting: 3 of 30 brokers"
	s := newScreen(f, 160, 50)
	checkContains(t, "the screen", s.text(), "copying into the lab, starting: 3 of 30 brokers", "esc cancels")
	if c := s.pressKeys("esc").lastCommand(); c != (model.Rehearse{}) {
		t.Errorf("esc gives %#v", c)
	}
}

func TestHalfAClusterIsNotShown(t *testing.T) {
	f := labFrame()
	f.Mode, f.Progress = model.ObserveMode, &model.Progress{Done: 10, Total: 20, What: "znodes"}
	text := newScreen(f, 160, 50).text()
	checkContains(t, "while it is read", text, "10 of 20 found so far")
	for _, counted := range []string{"OnlinePartition", " topics, "} {
		if strings.Contains(text, counted) {
			t.Errorf("%q is shown:\n%s", counted, text)
		}
	}
}

// The znodes show none of the states of a deletion, but they do show its end.
func TestAnObservedDeletion(t *testing.T) {
	t.Parallel()
	lab, live := startScenario(t, "live", deadBrokerScenario)
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Source: "zk1:2181"}, func(s app.Screen) error {
		o := newOperator(t, s)
		o.resize(160, 50)
		o.waitFor("the shadow", func() bool { return o.frame.Following != nil && o.frame.Following.On })
		lab.onCommand(model.DeleteTopic{Topic: "orders"})
		o.play("4|~6 of 9|~~ 6 replicas → DeletionStarted")
		home, step := o.following.Census(o.frame, ""), o.following.Census(o.frame, "orders")
		if home.Deleting = true; home != step {
			t.Errorf("Home has %+v, and Step %+v", home, step)
		}
		lab.onCommand(model.StartBroker{Broker: 3})
		o.play("~Last ━  Removed znodes for orders")
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func TestADeletionEndsWithoutItsSteps(t *testing.T) {
	stage := newSimCluster()
	defer stage.engine.Close()
	znodesOnly := func(f *model.Frame) *model.Frame {
		return &model.Frame{Mode: model.AdminMode, View: f.View, Connection: f.Connection}
	}
	s := newScreen(znodesOnly(stage.frame()), 80, 24).pressKeys("4")
	s.following.AwaitDeletion(s.frame, "clicks")
	s.setFrame(znodesOnly(stage.deleteTopic("clicks").frameWhenIdle()))
	checkContains(t, "its end", s.text(), "clicks was deleted")
}

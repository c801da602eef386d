package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/narration"
)

// A deletion takes two edges of the partitions' graph, and four of the replicas'.
func TestLiveDeletionLightsItsWholePath(t *testing.T) {
	for name, answersAfter := range map[string]int64{"at once": 0, "after five minutes": 300_000} {
		s := newSimCluster()
		defer s.engine.Close()
		screen := newScreen(s.frame(), 120, 36)
		s.deleteTopic("orders").runUntil(narration.EndsEvent)
		s.Now += answersAfter
		screen.setFrame(s.frameWhenIdle())
		for _, tab := range []string{"1", "4"} {
			text := screen.pressKeys(tab).text()
			sum := 0
			for _, x := range screen.graphs.scene.Traffic {
				sum += x.N
			}
			if sum != 2*3+4*9 {
				t.Errorf("answers %s: the lit edges count %d transitions:\n%s", name, sum, text)
			}
		}
	}
}

func TestLiveDeletionIsOneRowOfTheLog(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	s.deleteTopic("orders").frameWhenIdle()
	s.killBroker(3).frameWhenIdle()
	text := newScreen(s.deleteTopic("clicks").frameWhenIdle(), 160, 50).pressKeys("5").text()
	checkContains(t, "the log", text,
		"deletion of orders requested: topic gone, 9 replicas deleted",
		"deletion of clicks requested: blocked, 2 replicas deleted")
	if strings.Contains(text, "broker 1 deleted") {
		t.Errorf("an answer has its own row:\n%s", text)
	}
}

func TestBlockedDeletionNamesItsSetOnlyInStep(t *testing.T) {
	f := brokerDownFrame()
	for _, size := range [][2]int{{80, 24}, {120, 36}, {200, 50}} {
		screen := newScreen(f, size[0], size[1])
		if home := screen.text(); strings.Contains(home, "topicsIneligibleForDeletion") {
			t.Errorf("Home names one of Kafka's sets:\n%s", home)
		}
		checkContains(t, "Step", screen.pressKeys("4").text(), "topicsIneligibleForDeletion")
	}
}

func TestDemosAreNotOfferedWhileAStepIsHeld(t *testing.T) {
	f := healthyFrame()
	f.Run = model.Paused
	checkContains(t, "an idle controller", newScreen(f, 120, 36).text(), "Step through a deletion")
	f.At = &model.Begin{Event: model.QueuedEvent{Event: &model.TopicDeletion{}}}
	if s := newScreen(f, 120, 36).pressKeys("enter"); len(s.commands) > 0 || strings.Contains(s.text(), "Step through a deletion") {
		t.Errorf("enter sends %v:\n%s", s.commands, s.text())
	}
}

func TestObserverInfersTheSetsOfABlockedDeletion(t *testing.T) {
	t.Parallel()
	_, live := startScenario(t, "live", deadBrokerScenario)
	observeLab(t, live, func(o *operator) {
		o.resize(120, 36)
		o.waitFor("that the controller is followed", func() bool { return o.frame.Following != nil && o.frame.Following.On })
		live.Session().Do(model.DeleteTopic{Topic: "orders"})
		o.play("4|~~ .*topicsWithDeletionStarted, topicsIneligibleForDeletion")
	})
}

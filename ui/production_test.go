package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// These tests check that the dashboard stays usable under production conditions: hundreds of topics with
// long, similar names, and broker configs that it doesn't know. The keys 2, 3 and 4 open the tabs Topics,
// Brokers and Step.

func TestTopicListIsNotResortedWhileInUse(t *testing.T) {
	cluster := newProductionCluster(t)
	untouched := newScreen(cluster.frame(), 80, 24).pressKeys("2")
	inUse := newScreen(cluster.frame(), 80, 24).pressKeys("2", "down", "down")
	inUse.draw()
	rowsBefore := slices.Clone(inUse.topics.visible)
	cursorBefore := inUse.chosen()

	outage := cluster.killBroker(5).frameWhenIdle()
	untouched.setFrame(outage)
	inUse.setFrame(outage)

	// An untouched list shows the worst topics at once.
	checkContains(t, "the untouched list", untouched.text(), "trace-span.v1", "reject acks=all, 2")

	// A list in use only offers to.
	checkContains(t, "the list in use", inUse.text(), "g sorts worst first")
	if got := inUse.topics.visible; !slices.Equal(got, rowsBefore) {
		t.Errorf("got rows %v, want the same as before, %v", got, rowsBefore)
	}
	if got := inUse.chosen(); got != cursorBefore {
		t.Errorf("got the cursor on %v, want it still on %v", got, cursorBefore)
	}

	inUse.pressKeys("g")
	if got, want := inUse.chosen(), untouched.chosen(); got != want {
		t.Errorf("after g: got the cursor on %v, want the worst topic, %v", got, want)
	}
}

func TestShortenedTopicNamesStayDistinct(t *testing.T) {
	view := newProductionCluster(t).frame().View

	for width := 24; width < 60; width++ {
		fullNames := map[string]string{} // by short name
		for topic := range view.Topics() {
			name := topic.Name
			short := words.ShortName(view, name, width)

			switch {
			case canvas.Width(short) != min(width, len(name)):
				t.Fatalf("ShortName(%q, %d) = %q, want %d columns", name, width, short, min(width, len(name)))
			case strings.Count(short, canvas.Ellipsis) > 1:
				t.Fatalf("ShortName(%q, %d) = %q, want at most one ellipsis", name, width, short)
			case len(name) <= width && short != name:
				t.Fatalf("ShortName(%q, %d) = %q, want the name unchanged", name, width, short)
			case fullNames[short] != "":
				t.Fatalf("ShortName(%q, %d) = %q, the same as for %q", name, width, short, fullNames[short])
			}
			fullNames[short] = name
		}
	}

	// A click reads the name from the screen, so a short name must lead back to its topic.
	short := words.ShortName(view, cartTopic, words.MaxShortNameWidth)
	clicked := strings.ReplaceAll(short, canvas.Ellipsis, ellipsisMark) + "-0"
	if got, want := subjectNamed(view, clicked).Name(), cartTopic+"-0"; got != want {
		t.Errorf("subjectNamed(%q) = %q, want %q", clicked, got, want)
	}
}

func TestTopicPickedByWordsIsDeletedWithY(t *testing.T) {
	s := newScreen(productionFrame(t), 80, 24)

	// The first enter picks the matching topic. The second must not confirm its deletion.
	s.pressKeys("D").typeText("prod eu-west abandoned").pressKeys("enter", "enter")
	checkScreenSentNothing(t, "before y", s)

	s.pressKeys("y")
	checkScreenSent(t, "after y", s, model.DeleteTopic{Topic: cartTopic})
	if got := s.viewName(s.view); got != "Home" {
		t.Errorf("after y: got view %s, want Home", got)
	}
}

func TestNoticeOmitsLongTopicNameToKeepOutcomeVisible(t *testing.T) {
	f := newProductionCluster(t).killBroker(5).deleteTopic(cartTopic).frameWhenIdle()
	s := newScreen(f, 80, 24).pressKeys("4")

	s.notify(model.Info, "delete topic "+cartTopic+": done: the topic is gone")

	checkContains(t, "the notice", s.text(), "delete the topic: done: the topic is gone")
	checkContains(t, "the rest of the screen", s.text(), cartTopic)
}

func TestObserverStatesItsAssumptionsDuringOutage(t *testing.T) {
	const assumption = "Assuming min.insync.replicas is 1"
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.settings = nil // the broker config is unknown
	small := newScreen(cluster.frame(), 80, 24)

	f := cluster.killBroker(3).frameWhenIdle()
	f.Mode = model.ObserveMode
	f.Asking = &model.Asking{} // the brokers could be queried, but that is off
	small.setFrame(f)

	checkContains(t, "Home", small.text(), assumption, "press a to query")
	checkContains(t, "Topics", small.pressKeys("2").text(), "may reject acks=all", "press a to query")
	checkContains(t, "Brokers", small.pressKeys("3").text(), "down since 18:36:04", "127.0.0.1:9093")

	large := newScreen(f, 120, 36)
	checkContains(t, "a larger Home", large.text(), assumption, "last seen at 18:36:04 on PLAINTEXT://127.0.0.1:9093")
	checkOmits(t, "Step, which needs its rows for the step", large.pressKeys("4").text(), "not queried")
}

// With two live brokers, Kafka can't create __consumer_offsets with three replicas.
func TestDeadBrokerIsBlamedForMissingInternalTopic(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.settings = config.OfSettingValues([]model.SettingValue{{Name: config.OffsetsFactor, Value: "3"}})

	brokerDown := cluster.killBroker(3).frameWhenIdle().Attention.Concerns[0]

	const kind = "internal-topic-not-creatable"
	i := slices.IndexFunc(brokerDown.Effects, func(effect model.Concern) bool { return effect.Kind == kind })
	if i < 0 {
		t.Fatalf("got effects %+v, want one of kind %s", brokerDown.Effects, kind)
	}
	fixes := brokerDown.Effects[i].Fix
	if len(fixes) == 0 {
		t.Fatalf("got no fix for %s, want one", kind)
	}
	checkContains(t, "the fix", fixes[0].Do, "start broker 3")
}

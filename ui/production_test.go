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

func TestRowsDoNotJumpUnderTheCursor(t *testing.T) {
	stage := newProductionCluster(t)
	idle, busy := newScreen(stage.frame(), 80, 24).pressKeys("2"), newScreen(stage.frame(), 80, 24).pressKeys("2", "down", "down")
	busy.draw()
	rows, cursor := slices.Clone(busy.topics.visible), busy.chosen()
	f := stage.killBroker(5).frameWhenIdle()
	idle.setFrame(f)
	busy.setFrame(f)
	checkContains(t, "an untouched list", idle.text(), "trace-span.v1", "reject acks=all, 2")
	checkContains(t, "a list in use", busy.text(), "g sorts worst first")
	if !slices.Equal(busy.topics.visible, rows) || busy.chosen() != cursor {
		t.Errorf("the rows have moved:\n%s", busy.text())
	}
	if busy.pressKeys("g").chosen() != idle.chosen() {
		t.Errorf("g does not sort again:\n%s", busy.text())
	}
}

func TestCutNamesStayDistinct(t *testing.T) {
	v := newProductionCluster(t).frame().View
	for w := 24; w < 60; w++ {
		seen := map[string]string{}
		for topic := range v.Topics() {
			short := words.ShortName(v, topic.Name, w)
			if canvas.Width(short) != min(w, len(topic.Name)) || strings.Count(short, canvas.Ellipsis) > 1 || len(topic.Name) <= w && short != topic.Name || seen[short] != "" {
				t.Fatalf("in %d columns, %s is %s; the same as %q", w, topic.Name, short, seen[short])
			}
			seen[short] = topic.Name
		}
	}
	short := strings.ReplaceAll(words.ShortName(v, cartTopic, words.MaxShortNameWidth), canvas.Ellipsis, ellipsisMark)
	if got := subjectNamed(v, short+"-0"); got.Name() != cartTopic+"-0" {
		t.Errorf("a click on %q leads to %v", short, got)
	}
}

func TestAPickedTopicNeedsOnlyY(t *testing.T) {
	s := newScreen(productionFrame(t), 80, 24).pressKeys("D", "'prod eu-west abandoned", "enter", "enter")
	if len(s.commands) > 0 {
		t.Fatalf("without y: %#v", s.commands)
	}
	if s.pressKeys("y"); s.lastCommand() != model.Command(model.DeleteTopic{Topic: cartTopic}) || s.view != &s.home {
		t.Errorf("y gives %#v:\n%s", s.commands, s.text())
	}
}

func TestAnIncidentShowsItsAssumptions(t *testing.T) {
	stage := newSimCluster()
	defer stage.engine.Close()
	stage.settings = nil
	s := newScreen(stage.frame(), 80, 24)
	f := stage.killBroker(3).frameWhenIdle()
	f.Mode, f.Asking = model.ObserveMode, &model.Asking{}
	s.setFrame(f)
	checkContains(t, "Home", s.text(), "Assuming min.insync.replicas is 1", "press a to query")
	checkContains(t, "a larger Home", newScreen(f, 120, 36).text(), "Assuming min.insync.replicas is 1", "last seen at 18:36:04 on PLAINTEXT://127.0.0.1:9093")
	checkContains(t, "Topics", s.pressKeys("2").text(), "may reject acks=all", "press a to query")
	if text := newScreen(f, 120, 36).pressKeys("4").text(); strings.Contains(text, "not queried") {
		t.Errorf("Step needs its rows for the step:\n%s", text)
	}
	checkContains(t, "Brokers", s.pressKeys("3").text(), "down since 18:36:04", "127.0.0.1:9093")
}

func TestAnInternalTopicWaitsForTheDeadBroker(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	s.settings = config.OfSettingValues([]model.SettingValue{{Name: config.OffsetsFactor, Value: "3"}})
	causes := s.killBroker(3).frameWhenIdle().Attention.Concerns
	at := slices.IndexFunc(causes[0].Effects, func(c model.Concern) bool { return c.Kind == "internal-topic-not-creatable" })
	if at < 0 || len(causes[0].Effects[at].Fix) == 0 {
		t.Fatalf("it is no effect with a fix: %+v", causes)
	}
	checkContains(t, "its fix", causes[0].Effects[at].Fix[0].Do, "start broker 3")
}

func TestALongNameLeavesRoomForTheOutcome(t *testing.T) {
	s := newScreen(newProductionCluster(t).killBroker(5).deleteTopic(cartTopic).frameWhenIdle(), 80, 24).pressKeys("4")
	s.notify(model.Info, "delete topic "+cartTopic+": done: the topic is gone")
	checkContains(t, "the notice", s.text(), "delete the topic: done: the topic is gone", cartTopic)
}

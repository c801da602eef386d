package ui

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/lab/script"
	"kstate/internal/statetree"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/ui/internal/story"
)

// inspected shows a frame with the answer to what Inspect has asked for.
func (s *screen) inspected(f *model.Frame, tree znodes.Tree) *screen {
	f = new(*f)
	f.Inspection = newInspection(f, tree, s.inspector.requested)
	s.setFrame(f)
	return s
}

// inspectedDeletionScreen shows orders-0 after the step that takes its replicas offline.
func inspectedDeletionScreen(w, h int) *screen {
	st := newSimCluster()
	defer st.engine.Close()
	s := newScreen(st.frame(), w, h)
	s.inspectSubject(model.PartitionAsSubject(model.TP("orders", 0)))
	st.deleteTopic("orders").runUntil(func(at model.Step) bool {
		move, moves := at.(*model.MoveReplica)
		return moves && move.To == model.ReplicaDeletionStarted
	})
	f := st.frame()
	f.Queue, f.QueueLen = st.engine.Queue(h)
	f.Open = st.engine.OpenRequests(h)
	s.inspected(f, st.Store.Znodes()).draw()
	return s.pressKeys("right", "home", "n")
}

func TestInspectAtEachSize(t *testing.T) {
	var b strings.Builder
	for _, size := range [][2]int{{60, 16}, {80, 24}, {120, 30}, {200, 50}} {
		s := inspectedDeletionScreen(size[0], size[1])
		b.WriteString(s.text() + "\n")
		s.inspector.Reveal("/brokers/topics/orders/partitions/0/state")
		s.dirty = true
		b.WriteString(s.text() + "\n")
	}
	checkGolden(t, "inspect", b.String())
}

func TestInspectOpensAtTheRowOfAList(t *testing.T) {
	for _, c := range []struct {
		keys []string
		want statetree.ID
	}{
		{[]string{"2", "down", "enter", "home"}, "Controller/allTopics/orders/0"},
		{[]string{">Partitions", "j"}, "Controller/allTopics/clicks/1"},
		{[]string{">Partitions", "end", "right", "right"}, "Controller/allTopics/unclean/0/2"},
		{[]string{"3", "end"}, "Controller/liveBrokers/3"},
	} {
		s := newScreen(labFrame(), 80, 24).pressKeys(c.keys...)
		list := s.text()
		s.pressKeys("enter")
		if !s.showsInspect() || s.inspector.Cursor() != c.want {
			t.Errorf("%v leads to %s, want %s", c.keys, s.inspector.Cursor(), c.want)
		}
		if got := s.pressKeys("esc").text(); got != list {
			t.Errorf("%v: esc leads to\n%s", c.keys, got)
		}
		if s.lastCommand() != model.Command(model.Inspect{}) {
			t.Errorf("%v: the closed tab still asks for %#v", c.keys, s.lastCommand())
		}
	}
}

func TestInspectNeverStepsByArrows(t *testing.T) {
	s := inspectedDeletionScreen(80, 24)
	s.commands = nil
	s.pressKeys("right", "l", "left", "h", "up", "down", "n", "enter")
	if len(s.commands) > 0 {
		t.Errorf("it sends %#v", s.commands)
	}
	checkContains(t, "the keys", s.text(), "s step", "b step back", "/ find", "n next change")
	checkContains(t, "the help", s.pressKeys("?").text(), "→ l    expand the row")
}

func TestInspectChangesNothingForAZnodeOrAVanishedRow(t *testing.T) {
	for id, want := range map[statetree.ID]string{
		"Controller/allTopics/clicks":         "clicks",
		"Controller/topicsToBeDeleted/orders": "orders",
		"Controller/topicsToBeDeleted/clicks": "",
		"Controller/allTopics/clicks/7":       "",
		"/admin/delete_topics/orders":         "",
		"/brokers/topics/clicks":              "",
	} {
		s := inspectedDeletionScreen(80, 24)
		s.inspector.Reveal(id)
		if got := s.subjectToChange().Topic; got != want {
			t.Errorf("on %s, D and V take %q, want %q", id, got, want)
		}
	}
}

// lossFrames are control mode before each kind of loss, with and without a forecast.
func lossFrames() map[string]*model.Frame {
	offsets := newOrdersCluster([]int32{1, 2, 3})
	defer offsets.engine.Close()
	offsets.deleteTopic("orders").runUntil(func(at model.Step) bool {
		move, moves := at.(*model.MovePartition)
		return moves && move.To == model.NonExistentPartition
	})
	unclean := newOrdersCluster([]int32{1, 2})
	defer unclean.engine.Close()
	unclean.killBroker(2).runUntilIdle()
	unclean.killBroker(1).runUntilIdle()
	unclean.startBroker(2).runUntilIdle()
	unclean.requestElection(model.OfflineUncleanStrategy, model.TP("orders", 0))
	unclean.runUntil(isWrite)

	all := map[string]*model.Frame{}
	for name, f := range map[string]*model.Frame{"logs": noWayBackFrame(), "offsets": offsets.frame(), "records": unclean.frame()} {
		f.Mode = model.ControlMode
		f.Erases = name != "records"
		all[name] = f
		late := *f
		late.Forecast = nil
		all[name+" without a forecast"] = &late
	}
	return all
}

func TestInspectErasesNothingInControlMode(t *testing.T) {
	for name, f := range lossFrames() {
		var tries [][]string
		for _, key := range allKeyNames() {
			tries = append(tries, []string{key, key, key}) // as if it were held down
		}
		for _, step := range namedSteps {
			tries = append(tries, []string{":", "'next " + stepSizeName(step.grain), "enter"})
		}
		synctest.Test(t, func(t *testing.T) {
			for _, keys := range tries {
				s := newScreen(f, 80, 24).pressKeys("6")
				if len(keys[1]) == 1 {
					for _, key := range keys {
						s.press(keyPress(key))
					}
				} else {
					s.pressKeys(keys...)
				}
				continues := f.Stepped == nil && (keys[0] == "space" || keys[0] == "c")
				if slices.ContainsFunc(s.commands, story.LetsRun) != continues {
					t.Errorf("%s: %v sends %#v", name, keys, s.commands)
				}
			}
			s := newScreen(f, 80, 24).pressKeys("6", "s")
			checkContains(t, name, s.text(), "[6 Inspect]", "go to Step")
			s.pressKeys("4").draw()
			time.Sleep(minReadingTime)
			if s.pressKeys("right").lastCommand() != model.Command(model.StepBy{Grain: model.EffectGrain, Position: f.Position}) {
				t.Errorf("%s: in Step, → sends %#v", name, s.lastCommand())
			}
		})
	}
}

func TestInspectTakesAHarmlessStepInControlMode(t *testing.T) {
	st := newOrdersCluster([]int32{1, 2, 3})
	defer st.engine.Close()
	st.killBroker(1).runUntil(isWrite)
	f := st.frame()
	f.Mode = model.ControlMode
	if s := newScreen(f, 80, 24).pressKeys("6", "s"); !s.showsInspect() || !story.LetsRun(s.lastCommand()) {
		t.Errorf("s sends %#v:\n%s", s.lastCommand(), s.text())
	}
	if s := newScreen(f, 80, 24).pressKeys("6", "u", "s"); !s.showsInspect() || story.LetsRun(s.lastCommand()) {
		t.Errorf("a step by transitions without its forecast sends %#v:\n%s", s.lastCommand(), s.text())
	}
}

func TestInspectOfABlockedDeletion(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("deletion-dead-broker")
	o, _ := startScenario(t, "blocked", text)
	o.resize(120, 50)
	o.play("6|~topicsIneligibleForDeletion +orders|~f to start it|f|~[Ss]tart broker 3|esc")
	o.play("down|down|down|down|~orders-0 on broker 3 +[^│]*Offline|w|~Fix: start broker 3|esc")
	o.play("/|'isDeleteTopicEnabled|enter|~delete.topic.enable +true|esc")
	o.play("/|'zkClient|enter|~children of /admin/delete_topics +TopicDeletion|esc")
	o.play("/|'broker 1|enter|~Log directories.*/lab/broker-1/0|esc")
	o.play("/|'orders|enter|~─ Topic orders.*ineligible [^│]*yes: |w|~Fix: start broker 3|w|~─ Topic orders|esc")
	o.play("3|~─ Broker 3|enter|~Not in liveBrokers")
}

func TestStepShowsTheChangesWhereItHasRoom(t *testing.T) {
	s := inspectedDeletionScreen(200, 50).pressKeys("4")
	checkContains(t, "a large Step", s.text(), "Changed since the last stop", "9 replicas  ", "OnlineReplica → OfflineReplica")
	s.resize(120, 30)
	if s.lastCommand() != model.Command(model.Inspect{}) || strings.Contains(s.text(), "Changed since") {
		t.Errorf("a small Step asks for %#v, and shows\n%s", s.lastCommand(), s.text())
	}
}

func TestInspectKeepsNextChangeInTheFooter(t *testing.T) {
	for w := 80; w <= 200; w += 20 {
		checkContains(t, "the footer", inspectedDeletionScreen(w, 30).text(), "n next change")
	}
}

func TestFirstDemoLeadsThroughInspect(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("~enter start|enter|~Demo 1 of 3: press s|s|~until the topic is deleted.*Next ═  Take 3 partitions offline")
	o.play("right|~Last ━  Took 3 partitions|right|~until the topic is deleted.*Next ═  Take 9 replicas")
	o.play("right|~or 6 to inspect|6|~press s for the next step.*9 replicas +OnlineReplica → OfflineReplica")
	o.play("space|~press 4.*orders was deleted|4|~press enter for the next demo")
}

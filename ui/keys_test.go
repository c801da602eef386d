package ui

import (
	"reflect"
	"strings"
	"testing"

	"kstate/model"
)

// docs/keys.md is up to date.
func TestKeysDocument(t *testing.T) { checkGoldenFile(t, "../docs/keys.md", KeysMarkdown()) }

func TestNoKeyTwice(t *testing.T) {
	for _, view := range viewNames() {
		seen := map[string]string{}
		for _, b := range newScreen(nil, 80, 24).showView(view).keys {
			for _, k := range b.Keys() {
				if other, ok := seen[k]; ok {
					t.Errorf("in %s %s is both %s and %s", view, k, other, b.Help().Desc)
				}
				seen[k] = b.Help().Desc
			}
			if b.description == "" || b.group == "" || b.Help().Desc == "" {
				t.Errorf("%v has no name, group or description", b.Keys())
			}
		}
	}
}

// Each key gives its command.
func TestKeysGiveCommands(t *testing.T) {
	running := labFrame()
	for _, c := range []struct {
		name  string
		frame *model.Frame
		keys  []string
		want  model.Command
	}{
		{"space pauses", running, []string{"space"}, model.Pause{}},
		{"space continues", pausedFrame(), []string{"space"}, model.Continue{}},
		{"c", pausedFrame(), []string{"c"}, model.Continue{}},
		{":next event", pausedFrame(), []string{":next event"}, model.StepBy{Grain: model.EventGrain, Position: 4711}},
		{":next batch", pausedFrame(), []string{":next batch"}, model.StepBy{Grain: model.BatchGrain, Position: 4711}},
		{":next transition", pausedFrame(), []string{":next transition"}, model.StepBy{Grain: model.TransitionGrain, Position: 4711}},
		{":next call", pausedFrame(), []string{":next call"}, model.StepBy{Grain: model.IOGrain, Position: 4711}},
		{"kill the chosen broker", running, []string{"3", "down", "K", "y"}, model.KillBroker{Broker: 2}},
		{"kill a typed broker", running, []string{"K", "'3", "enter", "y"}, model.KillBroker{Broker: 3}},
		{"start the broker that is down", offlineFrame(), []string{"S", "y"}, model.StartBroker{Broker: 2}},
		{"start a new broker", running, []string{"S", "enter", "y"}, model.StartBroker{Broker: -1}},
		{"shut down", running, []string{"3", "end", "d", "y"}, model.ShutDownBroker{Broker: 3}},
		{"create", running, []string{"C", "'pay.ments", "tab", "backspace", "'2", "tab", "backspace", "'3", "enter", "y"}, model.CreateTopic{Topic: "pay.ments", Partitions: 2, ReplicationFactor: 3, Assignment: [][]int32{{3, 2, 1}, {1, 3, 2}}}},
		{"create with an assignment", running, []string{"C", "'a", "up", "'k=v, x = y", "up", "'1,2;2,3", "enter", "y"}, model.CreateTopic{Topic: "a", Partitions: 2, ReplicationFactor: 2,
			Assignment: [][]int32{{1, 2}, {2, 3}}, Config: map[string]string{"k": "v", "x": "y"}}},
		{"add partitions", running, []string{"2", "down", "A", "backspace", "'6", "enter", "y"}, model.AddPartitions{Topic: "orders", Total: 6}},
		{"delete the chosen topic", running, []string{"2", "down", "D", "y"}, model.DeleteTopic{Topic: "orders"}},
		{"delete a typed topic", running, []string{"D", "'clicks", "enter", "y"}, model.DeleteTopic{Topic: "clicks"}},
		{"delete a partition's topic", running, []string{">Partitions", "D", "y"}, model.DeleteTopic{Topic: "clicks"}},
		{"reassign the chosen partition", running, []string{">Partitions", "down", "R", "ctrl+u", "'3, 1", "enter", "y"}, model.Reassign{TopicPartition: model.TP("clicks", 1), Target: []int32{3, 1}}},
		{"take a move back", offlineFrame(), []string{"R", "'orders-0", "enter", "y"}, model.Reassign{TopicPartition: model.TP("orders", 0), Cancel: true}},
		{"reset", running, []string{"X", "y"}, model.ResetLab{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScreen(c.frame, 80, 24).pressKeys(c.keys...)
			if len(s.commandsWithoutPreviews()) != 1 || !reflect.DeepEqual(s.lastCommand(), c.want) {
				t.Errorf("%v gives %#v, want %#v\n%s", c.keys, s.commands, c.want, s.text())
			}
			if s.dialogs.len() != 0 {
				t.Errorf("the dialog stays open:\n%s", s.text())
			}
		})
	}
}

// A disabled key says why, and gives no command.
func TestDisabledKeysSayWhy(t *testing.T) {
	observe := offlineFrame()
	observe.Mode, observe.ReadOnly, observe.Run = model.ObserveMode, true, model.Running
	control := labFrame()
	control.Mode = model.ControlMode
	tested := map[string]bool{}
	for _, c := range []struct {
		frame *model.Frame
		view  string
	}{{nil, "Home"}, {nil, "Step"}, {observe, "Step"}, {observe, "Topics"}, {control, "Step"}, {control, "Requests"}, {labFrame(), "Events"}} {
		probe := newScreen(c.frame, 80, 24).showView(c.view)
		for i := range probe.keys {
			for _, key := range probe.keys[i].Keys() {
				s := newScreen(c.frame, 80, 24)
				s.showView(c.view)
				why := s.keys[i].disabledReason(s.dashboard)
				if why == "" {
					continue
				}
				tested[key] = true
				s.pressKeys(key)
				row := strings.Split(s.text(), "\n")[22]
				if !strings.Contains(row, firstWords(why)) || len(s.commands) != 0 || s.dialogs.len() != 0 {
					t.Errorf("%s in view %s: commands %v, last row %q, want %q", key, c.view, s.commands, row, why)
				}
			}
		}
	}
	for _, b := range newDashboard(nil, nil, nil).commonKeys {
		for _, k := range b.Keys() {
			if b.disabled != nil && !tested[k] {
				t.Errorf("%s is never disabled in this test", k)
			}
		}
	}
}

// Without rows there is nothing to the right, and the footer does not offer it.
func TestNothingToTheSideOfNothing(t *testing.T) {
	for _, view := range []string{"2", ">Partitions"} {
		s := newScreen(emptyFrame(), 160, 50).pressKeys(view)
		if text := s.text(); strings.Contains(text, "→ ") {
			t.Errorf("view %s offers it:\n%s", view, text)
		}
		if s.pressKeys("right"); !strings.Contains(s.text(), "no row is selected") {
			t.Errorf("view %s does not say why:\n%s", view, s.text())
		}
	}
}

// firstWords is as much of a reason as fits into the last row.
func firstWords(s string) string { return s[:min(len(s), 40)] }

// The other keys change the screen.
func TestKeysChangeTheScreen(t *testing.T) {
	for _, c := range []struct {
		name   string
		before []string
		key    string
		has    string
	}{
		{"graphs", []string{"2"}, "4", "DeletionSuccessful"},
		{"topics", nil, "2", "─ Topics ─"}, {"partitions", nil, ">Partitions", "─ Partitions ─"}, {"brokers", nil, "3", "─ Brokers ─"},
		{"deletion", nil, ">Queue", "? of 2"}, {"requests", nil, ">Requests", "request batch for ReplicaStateMachine"},
		{"log", nil, "5", "1 replica on broker 1 went offline"}, {"records", nil, "v", "─ Entries ─"}, {"inspector", nil, "8", "─ Controller ─"}, {"inspect", nil, "6", "─ State ─"},
		{"next view", nil, "tab", "─ Topics ─"}, {"previous view", []string{"3"}, "shift+tab", "─ Topics ─"}, {"around the end", []string{"shift+tab"}, "tab", "Needs attention"},
		{"help", nil, "?", "filter the list"},
		{"messages", []string{"Y"}, "N", "Y does nothing here"},
		{"back from the help", []string{"?"}, "esc", "Needs attention"},
		{"back from the inspector", []string{"2", "enter"}, "esc", "─ Topics ─"},
		{"clear a filter", []string{"2", "/", "'ord", "enter"}, "esc", "clicks"},
		{"filter", []string{"2"}, "/", "enter applies, esc clears"},
		{"right from a topic", []string{"2", "end"}, "right", "─ Partitions ─"},
		{"right in partitions", []string{">Partitions"}, "right", "replica 1"},
		{"l in partitions", []string{">Partitions", "right"}, "l", "replica 2"},
		{"left in partitions", []string{">Partitions", "right", "right"}, "left", "replica 1"},
		{"h in the log", []string{"v", "right", "right"}, "h", "┌ picDeletion"},
		{"home in the log", []string{"v"}, "home", "     1 »"},
		{"g in the log", []string{"v"}, "g", "     1 »"},
		{"up in the log", []string{"v"}, "up", "scrolled back"},
		{"k in the log", []string{"v"}, "k", "scrolled back"},
		{"pgup in the log", []string{"v"}, "pgup", "scrolled back"},
		{"ctrl+b in the log", []string{"v"}, "ctrl+b", "scrolled back"},
		{"an unknown key", nil, "Y", "does nothing here"},
		{"create asks for a name", []string{"C"}, "enter", "topic name is empty"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScreen(deletionFrame(), 80, 24).pressKeys(c.before...)
			s.pressKeys(c.key)
			if !strings.Contains(s.text(), c.has) {
				t.Errorf("after %v %s the screen does not show %q:\n%s", c.before, c.key, c.has, s.text())
			}
		})
	}
}

// Keys move the cursor in a list.
func TestListMovement(t *testing.T) {
	for _, c := range []struct {
		keys []string
		want string
	}{
		{[]string{"down"}, "orders"}, {[]string{"j", "j"}, "unclean"}, {[]string{"end"}, "unclean"}, {[]string{"G"}, "unclean"}, {[]string{"end", "up"}, "orders"},
		{[]string{"end", "k", "k", "k"}, "clicks"}, {[]string{"end", "home"}, "clicks"}, {[]string{"pgdown"}, "unclean"}, {[]string{"ctrl+f", "pgup"}, "clicks"}, {[]string{"end", "g"}, "clicks"}, {[]string{"end", "ctrl+b"}, "clicks"},
	} {
		s := newScreen(labFrame(), 80, 24).pressKeys("2")
		s.text()
		if s.pressKeys(c.keys...); s.topics.cursor != c.want {
			t.Errorf("%v: the cursor is on %q, want %q", c.keys, s.topics.cursor, c.want)
		}
	}
}

func TestQuitKeys(t *testing.T) {
	for _, key := range []string{"q", "ctrl+c"} {
		if s := newScreen(observedDeletionFrame(), 80, 24); s.press(keyPress(key)) == nil {
			t.Errorf("%s does not quit", key)
		}
		f := labFrame()
		f.Mode = model.ControlMode
		s := newScreen(f, 80, 24)
		if s.press(keyPress(key)) != nil || !strings.Contains(s.text(), "resign") {
			t.Errorf("%s quits control mode without saying that it resigns", key)
		}
		if s.press(keyPress("esc")) != nil || s.dialogs.len() != 0 {
			t.Errorf("esc does not stay")
		}
		s.pressKeys(key).draw()
		if s.press(keyPress("y")) == nil {
			t.Errorf("%s and y do not quit control mode", key)
		}
	}
	if s := newScreen(labFrame(), 80, 24); s.press(keyPress("q")) == nil {
		t.Error("q does not end the lab at once")
	}
	// From within a dialog, too.
	if s := newScreen(labFrame(), 80, 24).pressKeys("C"); s.press(keyPress("ctrl+c")) == nil {
		t.Error("ctrl+c in a dialog does not quit")
	}
}

func TestSuspendAndRedraw(t *testing.T) {
	if s := newScreen(labFrame(), 80, 24); s.press(keyPress("ctrl+z")) == nil || s.press(keyPress("ctrl+l")) == nil {
		t.Error("ctrl+z or ctrl+l do nothing in the lab")
	}
	s := newScreen(labFrame(), 80, 24)
	if s.terminal.forbidSuspend(); s.press(keyPress("ctrl+z")) != nil {
		t.Error("ctrl+z stops kstate, although no shell would continue it")
	}
}

// A step names the position that the operator saw, even if frames come fast.
func TestStepCarriesThePositionSeen(t *testing.T) {
	s := newScreen(pausedFrame(), 80, 24).pressKeys(":next transition")
	next := pausedFrame()
	next.Position = 4712
	s.setFrame(next)
	s.pressKeys(":next transition")
	if s.commands[0].(model.StepBy).Position != 4711 || s.commands[1].(model.StepBy).Position != 4712 {
		t.Errorf("commands %#v", s.commands)
	}
}

func TestFormsRefuse(t *testing.T) {
	for _, c := range []struct {
		keys []string
		says string
	}{
		{[]string{"C", "'sp ace", "enter"}, "sp ace"},
		{[]string{"C", "'orders", "enter"}, "topic orders already exists"},
		{[]string{"C", "'a", "tab", "ctrl+u", "'0", "enter"}, "partitions must be a number of at least 1"},
		{[]string{"C", "'a", "tab", "tab", "ctrl+u", "'x", "enter"}, "replication factor must be a number"},
		{[]string{"C", "'a", "tab", "tab", "tab", "'1,1", "enter"}, "broker 1 appears twice in 1,1"},
		{[]string{"C", "'a", "tab", "tab", "tab", "'1,2;3", "enter"}, "all need the same"},
		{[]string{"C", "'a", "up", "'novalue", "enter"}, "is not key=value"},
		{[]string{"A", "'nope", "enter"}, "there is no topic nope"},
		{[]string{"2", "down", "A", "ctrl+u", "'3", "enter"}, "number of at least 4"},
		{[]string{"2", "down", "D", "enter"}, "delete topic orders"},
		{[]string{"R", "'nope", "enter"}, "is not a partition"},
		{[]string{"R", "'orders-9", "tab", "'1", "enter"}, "there is no partition orders-9"},
		{[]string{"R", "'orders-0", "enter", "enter"}, "enter the brokers"},
		{[]string{"R", "'orders-0", "tab", "'1,x", "enter"}, "is not a broker id"},
		{[]string{"K", "'9", "enter"}, "there is no broker 9"},
		{[]string{"K", "'x", "enter"}, "is not a broker id"},
		{[]string{"S", "ctrl+u", "'1", "enter"}, "broker 1 is up"},
	} {
		s := newScreen(labFrame(), 80, 24).pressKeys(c.keys...)
		if len(s.commands) != 0 || !strings.Contains(s.text(), c.says) {
			t.Errorf("%v: commands %#v, want the form to say %q:\n%s", c.keys, s.commands, c.says, s.text())
		}
		if s.pressKeys("esc"); s.dialogs.len() != 0 {
			t.Errorf("%v: esc does not close the form", c.keys)
		}
	}
}

func TestPasteIntoAForm(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("D")
	s.paste("clicks\n")
	s.pressKeys("enter", "y")
	if len(s.commands) != 1 || s.commands[0] != (model.DeleteTopic{Topic: "clicks"}) {
		t.Errorf("commands %#v", s.commands)
	}
	s = newScreen(labFrame(), 80, 24).pressKeys("2", "/")
	s.paste("ord")
	if s.text(); s.topics.query != "ord" {
		t.Errorf("the filter is %q", s.topics.query)
	}
}

// Keys do no harm before the first frame.
func TestKeysWithoutAFrame(t *testing.T) {
	for _, b := range newDashboard(nil, nil, nil).commonKeys {
		for _, k := range b.Keys() {
			s := newScreen(nil, 80, 24).pressKeys(">Queue", k, "esc")
			if len(s.commands) != 0 {
				t.Errorf("%s gives %v", k, s.commands)
			}
			s.draw()
		}
	}
}

// A form comes back with what was typed if its command is refused, but not over something else.
func TestARefusedFormComesBack(t *testing.T) {
	answered := func(l model.Level, at int64, keys ...string) *screen {
		s := newScreen(labFrame(), 80, 24).pressKeys("C", "'new", "enter", "y")
		s.pressKeys(keys...)
		f := labFrame()
		f.Notices = []model.Notice{{Seq: 1, At: at, Level: l, Text: "topic new collides with topic n.w"}}
		s.setFrame(f)
		return s
	}
	s := answered(model.Error, testNow+3)
	checkContains(t, "refused", dialogText(s), "new", "topic new collides with topic n.w")
	if s.pressKeys("'er", "enter", "y"); len(s.commands) != 2 || s.commands[1].(model.CreateTopic).Topic != "newer" {
		t.Errorf("commands %#v", s.commands)
	}
	for name, s := range map[string]*screen{"it worked": answered(model.Info, testNow+3), "another key came": answered(model.Error, testNow+3, "2"),
		"much later": answered(model.Error, testNow+30_000), "a warning": answered(model.Warn, testNow+3)} {
		if s.dialogs.len() != 0 {
			t.Errorf("%s:\n%s", name, s.text())
		}
	}
}

func TestNoBrokerIsMadeUp(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("C", "'new", "tab", "tab", "tab", "'1,88", "enter")
	checkContains(t, "create", dialogText(s), "there is no broker 88 (brokers: 1,2,3")
	s.pressKeys("esc", ">Partitions", "R", "ctrl+u", "'2,88", "enter")
	checkContains(t, "reassign", dialogText(s), "there is no broker 88 (brokers: 1,2,3")
	if len(s.commands) != 0 {
		t.Errorf("commands %#v", s.commands)
	}
}

func TestYConfirmsAChosenBroker(t *testing.T) {
	if c := newScreen(labFrame(), 80, 24).pressKeys("K", "2", "y").lastCommand(); c != (model.KillBroker{Broker: 2}) {
		t.Errorf("y after an id gives %#v", c)
	}
	checkContains(t, "y in a filter", newScreen(labFrame(), 80, 24).pressKeys("K", "'sydney").text(), "sydney", "enter continue")
}

func TestATimeoutIsShownUntilTheOperatorIsBack(t *testing.T) {
	f := labFrame()
	f.ContinuedAt = f.Now - 10*errorNoticeMillis
	s := newScreen(f, 120, 24)
	checkContains(t, "after a key", s.pressKeys("2").text(), "the pause timed out")
	later := *f
	later.Now += errorNoticeMillis
	s.setFrame(&later)
	if strings.Contains(s.text(), "the pause timed out") {
		t.Errorf("it stays:\n%s", s.text())
	}
}

func TestEnterOnAnEmptyFormKeepsItsList(t *testing.T) {
	for keys, first := range map[string]string{"R|enter": "clicks-0", "R|tab|enter": "clicks-0", "D|enter": "clicks", "A|enter": "clicks"} {
		s := newScreen(labFrame(), 80, 24).pressKeys(strings.Split(keys, "|")...)
		f := s.dialogs.top().(*form)
		if f.err != "" || len(s.commands) > 0 || f.focus != 0 || f.fields[0].picker.cursor != 0 {
			t.Errorf("%s: %v\n%s", keys, s.commands, s.text())
		}
		checkContains(t, keys, s.text(), "Type to filter", first)
	}
}

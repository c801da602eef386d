package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the forms that change a cluster: C creates a topic, A adds partitions, D deletes a
// topic, R reassigns a partition, and K, S and d kill, start and shut down a broker. Among the keys, "'"
// starts text to type, ctrl+u clears a field, and y confirms.

func TestFormsRejectInvalidInput(t *testing.T) {
	tests := []struct {
		name string
		keys string // separated by "|"
		want string // on the screen
	}{
		{"create with illegal name", "C|'sp ace|enter", "sp ace"},
		{"create existing topic", "C|'orders|enter", "topic orders already exists"},
		{"create without partitions", "C|'a|tab|ctrl+u|'0|enter", "partitions must be a number of at least 1"},
		{"create with bad factor", "C|'a|tab|tab|ctrl+u|'x|enter", "replication factor must be a number"},
		{"create with repeated replica", "C|'a|tab|tab|tab|'1,1|enter", "broker 1 appears twice in 1,1"},
		{"create with uneven replicas", "C|'a|tab|tab|tab|'1,2;3|enter", "all need the same"},
		{"create with bad config", "C|'a|up|'novalue|enter", "is not key=value"},

		{"add to unknown topic", "A|'nope|enter", "there is no topic nope"},
		{"add no partitions", "2|down|A|ctrl+u|'3|enter", "number of at least 4"},

		{"delete with enter instead of y", "2|down|D|enter", "delete topic orders"},

		{"reassign bad name", "R|'nope|enter", "is not a partition"},
		{"reassign unknown partition", "R|'orders-9|tab|'1|enter", "there is no partition orders-9"},
		{"reassign to no brokers", "R|'orders-0|enter|enter", "enter the brokers"},
		{"reassign to bad ID", "R|'orders-0|tab|'1,x|enter", "is not a broker id"},

		{"kill unknown broker", "K|'9|enter", "there is no broker 9"},
		{"kill bad ID", "K|'x|enter", "is not a broker id"},
		{"start running broker", "S|ctrl+u|'1|enter", "broker 1 is up"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(labFrame(), 80, 24).pressKeys(strings.Split(tt.keys, "|")...)
			checkContains(t, tt.keys, s.text(), tt.want)
			checkScreenSentNothing(t, tt.keys, s)

			s.pressKeys("esc")
			checkScreenHasNoDialog(t, "after esc", s)
		})
	}
}

func TestFormsRejectUnknownBrokerInReplicas(t *testing.T) {
	const want = "there is no broker 88 (brokers: 1,2,3"
	s := newScreen(labFrame(), 80, 24)

	s.pressKeys("C", "'new", "tab", "tab", "tab", "'1,88", "enter")
	checkContains(t, "create", dialogText(s), want)

	s.pressKeys("esc", ">Partitions", "R", "ctrl+u", "'2,88", "enter")
	checkContains(t, "reassign", dialogText(s), want)

	checkScreenSentNothing(t, "after both forms", s)
}

func TestEnterInEmptyFormKeepsListOfChoices(t *testing.T) {
	tests := []struct{ keys, wantFirstChoice string }{
		{"R enter", "clicks-0"},
		{"R tab enter", "clicks-0"},
		{"D enter", "clicks"},
		{"A enter", "clicks"},
	}
	for _, tt := range tests {
		t.Run(tt.keys, func(t *testing.T) {
			s := newScreen(labFrame(), 80, 24).pressKeys(strings.Fields(tt.keys)...)

			dialog := s.dialogs.top().(*form)
			if dialog.err != "" {
				t.Errorf("got error %q, want none", dialog.err)
			}
			if dialog.focus != 0 {
				t.Errorf("got the focus on field %d, want 0", dialog.focus)
			}
			if got := dialog.fields[0].picker.cursor; got != 0 {
				t.Errorf("got the cursor on choice %d, want 0", got)
			}
			checkContains(t, "the form", s.text(), "Type to filter", tt.wantFirstChoice)
			checkScreenSentNothing(t, "the form", s)
		})
	}
}

func TestYConfirmsTypedBrokerID(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("K", "'2", "y")

	if got, want := s.lastCommand(), (model.KillBroker{Broker: 2}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func TestYIsPlainLetterInBrokerSearch(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("K", "'sydney")
	checkContains(t, "the form", s.text(), "sydney", "enter continue")
}

func TestPasteFillsFormField(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("D")

	s.paste("clicks\n")
	s.pressKeys("enter", "y")

	checkScreenSent(t, "after y", s, model.DeleteTopic{Topic: "clicks"})
}

// topicCollisionNotice returns a frame with the lab's response to the creation of the topic "new".
func topicCollisionNotice(level model.Level, delayMillis int64) *model.Frame {
	f := labFrame()
	f.Notices = []model.Notice{
		{Seq: 1, At: testNow + delayMillis, Level: level, Text: "topic new collides with topic n.w"},
	}
	return f
}

func TestFormReopensWithItsTextWhenCommandIsRejected(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("C", "'new", "enter", "y")

	s.setFrame(topicCollisionNotice(model.Error, 3))
	checkContains(t, "the form", dialogText(s), "new", "topic new collides with topic n.w")

	s.pressKeys("'er", "enter", "y")
	if len(s.commands) != 2 {
		t.Fatalf("got commands %#v, want two attempts", s.commands)
	}
	if got, want := s.commands[1].(model.CreateTopic).Topic, "newer"; got != want {
		t.Errorf("the second attempt: got topic %q, want %q", got, want)
	}
}

func TestFormStaysClosedAfterOtherNotices(t *testing.T) {
	tests := []struct {
		name        string
		laterKeys   []string // pressed before the notice arrives
		level       model.Level
		delayMillis int64
	}{
		{name: "success", level: model.Info, delayMillis: 3},
		{name: "warning", level: model.Warn, delayMillis: 3},
		{name: "error after another key", laterKeys: []string{"2"}, level: model.Error, delayMillis: 3},
		{name: "error much later", level: model.Error, delayMillis: 30_000},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(labFrame(), 80, 24).pressKeys("C", "'new", "enter", "y")
			s.pressKeys(tt.laterKeys...)

			s.setFrame(topicCollisionNotice(tt.level, tt.delayMillis))

			checkScreenHasNoDialog(t, "after the notice", s)
		})
	}
}

// The controller can't move the leadership of the last in-sync replica, but the broker stops anyway.
// So the command has not failed.
func TestFormStaysClosedAfterIncompleteControlledShutdown(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "last", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 kill broker 2
 expect eventually isr orders-0 1
`)

	o.pressKeys("d", "'1", "y")
	o.play("~broker 1 shut down, but") // waits for this text

	checkScreenHasNoDialog(t, "after the shutdown", o.screen)
}

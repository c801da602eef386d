package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// saysOnce fails unless the screen has the text exactly once, in either case.
func saysOnce(t *testing.T, screen, text string) {
	t.Helper()
	if got := strings.Count(strings.ToLower(screen), text); got != 1 {
		t.Errorf("got %q %d times, want it once:\n%s", text, got, screen)
	}
}

func TestDemoMenuLeavesOnceSomethingHasHappened(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.resize(120, 36)

	o.sendCommand(model.DeleteTopic{Topic: "clicks"})
	o.play("1|~Needs attention.*No problems found.*x demos")

	o.play("x|~Demos and scenarios|esc|X|y|~Step through a deletion")
}

func TestLabActionIsOneRecentEvent(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.play("D|'clicks|enter|y|~4 of 4 +deleted|5")
	o.sendCommand(model.ExpireSession{Broker: -1})
	o.play("~session expired.*controller elected|idle")

	var got []string
	for i := range o.frame.History.Episodes.Len() {
		e := episodeRow{o.frame.History.Episodes.At(i), &o.frame.History}
		got = append(got, e.summary().Text())
	}
	events := strings.Join(got, "\n")
	saysOnce(t, events, "clicks")

	// The expiry may interrupt the deletion's last event, whose error is rightly an entry of its own.
	saysOnce(t, strings.ReplaceAll(events, "SESSIONEXPIRED", ""), "session")
}

func TestOutcomeOfDropIsNotRepeatedInStatusRow(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.play("D|'orders|enter|s|~Next ═ +Take 3|right|~Last ━ +Took 3|Q|~y abandon|y|~is abandoned.*PAUSED")

	saysOnce(t, o.text(), "is abandoned")
}

func TestElectionDemoGivesItsInstructionOnce(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.play("down|enter|~Press s to step through the election")

	saysOnce(t, o.text(), "demo 2 of 3")
}

func TestControllerFailuresKeepTheirPlaces(t *testing.T) {
	texts := func(s *screen) (all []string) {
		for _, item := range controllerFailureMenu(s.dashboard).items {
			all = append(all, item.text)
		}
		return all
	}

	usual := texts(newScreen(labFrame(), 80, 24))
	withPartition := texts(newScreen(labFrame(), 80, 24).showView("Partitions"))

	if len(withPartition) <= len(usual) || !slices.Equal(withPartition[:len(usual)], usual) {
		t.Errorf("with a partition selected, got %q, want further rows after %q", withPartition, usual)
	}
}

func TestListenerWarningWaitsForAnOrdinaryRestart(t *testing.T) {
	s := newScreen(labFrame(), 120, 36)
	start := s.frame.Now + 1

	for _, c := range []struct {
		afterMillis     int64
		underReplicated int
		warns           bool
	}{
		{afterMillis: 0, underReplicated: 3},
		{afterMillis: listenerPatienceMillis - 1, underReplicated: 3},
		{afterMillis: listenerPatienceMillis, underReplicated: 3, warns: true},
		{afterMillis: listenerPatienceMillis + 1},
		{afterMillis: listenerPatienceMillis + 2, underReplicated: 3},
	} {
		f := labFrame()
		f.Mode = model.ControlMode
		f.Now = start + c.afterMillis
		f.Attention = &model.Attention{Health: model.Health{UnderReplicated: c.underReplicated}}
		s.setFrame(f)

		if text := s.listenerWait.idleText(s.frame).Text; strings.Contains(text, "quit if") != c.warns {
			t.Errorf("%+v: got %q", c, text)
		}
	}
}

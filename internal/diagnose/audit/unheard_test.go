package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// After certificates expire, open connections still work and new ones fail. These tests keep the advice from trading
// the first kind for the second.

// restartUnheard makes a broker look as if it had heard nothing from the controller since it started.
func (c *cluster) restartUnheard(id int32) {
	for _, topic := range []string{"t", "u"} {
		c.ask(id).Stale = append(c.ask(id).Stale, state.ReportedPartition{Observed: state.Observed{Topic: topic}, Missing: true})
	}
}

func TestControllerMovesOnlyAfterItsLogWasRead(t *testing.T) {
	for name, change := range map[string]func(*cluster){
		"the broker leads nothing": func(c *cluster) { c.restartUnheard(3) },
		"the broker still leads":   func(c *cluster) { c.restartUnheard(2) },
		"no broker hears it": func(c *cluster) {
			c.ask(1).OtherController = new(int32(2))
			c.ask(2).OtherController = new(int32(2))
			c.restartUnheard(3)
		},
	} {
		c := healthy()
		change(c)

		advice := rules.Advice(judged(t, c.Snapshot).Findings)
		if first := advice[0].Text(""); !strings.Contains(first, "controller.log") || strings.Contains(first, "controller move") {
			t.Errorf("%s: the first remedy is %q, want it to read the log and leave the controller alone", name, first)
		}

		offersMove := false
		for _, r := range advice {
			offersMove = offersMove || r.Kind == rules.MoveController
			if r.Kind == rules.MoveController && !strings.Contains(r.If, "shows no attempt") {
				t.Errorf("%s: the move has the condition %q, want what the log must show", name, r.If)
			}
		}
		if !offersMove {
			t.Errorf("%s: no remedy helps if the controller has stopped", name)
		}
	}
}

func TestBrokersThatAllMissTheControllerAreOneProblem(t *testing.T) {
	c := healthy()
	c.ask(1).OtherController = new(int32(2))
	c.ask(2).OtherController = new(int32(2))
	c.restartUnheard(3)

	if concerns := rules.Concerns(judged(t, c.Snapshot).Findings); len(concerns) != 1 {
		t.Errorf("got %d problems, want 1:\n%s", len(concerns), concernsText(concerns))
	}
}

func TestStopIsOfferedOnlyIfOthersCanTakeOver(t *testing.T) {
	stale := func(c *cluster, id int32) {
		c.ask(id).Stale = []state.ReportedPartition{{Observed: observedT0, Leader: model.NoLeader}}
	}

	for name, test := range map[string]struct {
		change  func(*cluster)
		offered bool
	}{
		"the others hear the controller": {offered: true, change: func(c *cluster) { stale(c, 2) }},
		"one of them does not": {change: func(c *cluster) {
			stale(c, 2)
			stale(c, 3)
		}},
		"it is the controller": {change: func(c *cluster) { stale(c, 1) }},
		"it is in no ISR": {change: func(c *cluster) {
			c.lead("t", 1, 1, "1,2")
			c.lead("u", 2, 1, "2,1")
			stale(c, 3)
		}},
	} {
		c := healthy()
		test.change(c)

		text := auditText(t, c.Snapshot)
		if offered := strings.Contains(text, "stop broker"); offered != test.offered {
			t.Errorf("%s: offers a stop: %t, want %t:\n%s", name, offered, test.offered, text)
		}
	}
}

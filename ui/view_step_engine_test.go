package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

func TestEnginePanesOfADeletion(t *testing.T) {
	t.Parallel()
	const stops = `~onPartitionDeletion.*Writes ─ 3 znodes%.*isr \[1,2,3\] → \[3\].*StopReplica delete=false to 1,2,3`
	expected, recorded := strings.Replace(stops, "%", ", expected", 1), strings.Replace(stops, "%", " ─", 1)
	o, _ := startScenario(t, "engine", threeByThreeScenario)
	o.stepThrough(model.DeleteTopic{Topic: "orders"})
	o.play("right|right|~onPartitionDeletion: writes 3 znodes; StopReplica delete=false to 1,2,3")
	o.resize(120, 36)
	o.play(expected)
	o.play(`u|u|~Writes ─ 3 znodes ─.*isr \[1,2,3\] → \[2,3\]|u|~delete=false.*delete=true|u|` + expected)
	o.play("L|~COPY|" + expected + `|right|~delete=true to 1,2,3|L|~LAB  127|` + expected)
	o.play("right|~delete=true to 1,2,3|left|~PAST|" + recorded + "|.|~PAUSED")
	o.play("enter|~NO WAY BACK.*broker 3, 3 partitions:  orders-0  orders-1  orders-2|esc")
	o.play(strings.Repeat("right|", 5) + "~Writes ─ 10 znodes.*delete /brokers/topics/orders .*delete /config/topics/orders.*delete /admin/delete_topics/orders")
	const paths = " /brokers/topics/orders,.*/config/topics/orders, /admin/delete_topics/orders"
	o.resize(80, 25) // the scenario takes a row
	o.play("~The next step will delete" + paths + "|right|~The last step deleted" + paths)
	o.resize(120, 36)
	o.play("~Wrote ─ 10 znodes.*orders was deleted")
}

func TestEnginePanesNameTheLastZnodesOfALargeTopic(t *testing.T) {
	s := newOrdersCluster(slices.Repeat([][]int32{{1, 2}}, 100)...)
	defer s.engine.Close()
	s.deleteTopic("orders").runUntil(func(at model.Step) bool { return isWrite(at) && at.(*model.Call).DeletedTopic() != "" })
	checkContains(t, "Writes", newScreen(s.frame(), 120, 36).pressKeys("4").text(), "delete /brokers/topics/orders ", "delete /admin/delete_topics/orders")
}

func TestEnginePanesHideSecrets(t *testing.T) {
	f := pausedFrame()
	f.At = &model.Call{Ops: []model.Op{{Kind: model.OpCreate, Path: "/config/brokers/1", Data: []byte(`{"version":1,"config":{"ssl.key.password":"hunter2"}}`)}}}
	if text := newScreen(f, 200, 50).pressKeys("4").text(); strings.Contains(text, "hunter2") || !strings.Contains(text, "ssl.key.password") {
		t.Error(text)
	}
}

func TestEnginePanesOfAnObserver(t *testing.T) {
	t.Parallel()
	inside, l := startScenario(t, "engine", "lag 1m\n"+threeByThreeScenario)
	observeLab(t, l, func(o *operator) {
		inside.onCommand(model.Sequence{Commands: []model.Command{model.KillBroker{Broker: 3}, model.ExpireSession{Broker: 3}}})
		o.play(`4|~last step.*onReplicasBecomeOffline.*Wrote ─ 2 znodes.*isr \[1,2,3\] → \[1,2\].*Only StopReplica is inferred`)
	})
}

func TestBlockedDeletionIsSteppedFromItsFinding(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("deletion-dead-broker")
	_, l := startScenario(t, "live", text)
	observeLab(t, l, func(o *operator) {
		o.play(`~deletion of orders is waiting|end|~enter step through|enter|~4 Step\].*To keep stepping on a copy, press L, then f and s`)
		o.play(`L|~COPY.*\? of \d.*Logs may already be gone.*To keep stepping, press f, then s`)
		if strings.Contains(o.text(), "no data loss") {
			t.Errorf("the logs are gone:\n%s", o.text())
		}
		o.play("f|s")
		for o.waitForStop(); !strings.Contains(o.text(), "Remove znodes"); o.waitForStop() {
			o.pressKeys("right")
		}
		o.play("right|idle|~orders was deleted")
	})
}

func TestStandbyHomeShowsWhatTheFindingsKnow(t *testing.T) {
	f := brokerDownFrame()
	f.Mode = model.ControlMode
	f.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 1}
	f.View = model.NewCluster().Freeze()
	f.Brokers = nil
	f.History = model.HistoryView{}
	checkContains(t, "Home", newScreen(f, 120, 36).text(), "STANDBY", "Deletion queue ─ 1 topic", "? of 4", "broker 2  1 ▇")
}

func TestStepDetailsHaveBlankMargins(t *testing.T) {
	s := newScreen(deletionFrame(), 120, 30).pressKeys("4", "enter")
	text := s.text()
	checkContains(t, "the dialog", text, "Next step")
	for _, row := range strings.Split(text, "\n")[s.focusedArea.Y:][:s.focusedArea.H] {
		if !strings.HasPrefix(row, "   │") || canvas.Width(row) != 117 {
			t.Errorf("a margin has text: %q", row)
		}
	}
}

package ui

import (
	"testing"

	"kstate/internal/lab/script"
	"kstate/model"
)

func TestTheElectionOpensOnTheReplicaThatLosesLeast(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("unclean-choice")
	o, _ := startScenario(t, "unclean-choice", text)
	o.play(`V|~Make broker 2 the leader.*To avoid data loss, start broker 3.*will change.*\(press 3\) would pick broker 1`)
	o.play(`3|~Another replica would lose less.*goes to broker 1.*b best replica|b|~goes to broker 2`)
}

func TestTheElectionSaysFirstWhatLosesNothing(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("offline-restart")
	o, _ := startScenario(t, "offline-restart", text)
	o.play("V|~To avoid data loss, start broker 1 if it still has its data.*will lose records.*f fix without data loss|f|y|~Goal reached")
}

func TestTheElectionSaysThatLogsAreUnknown(t *testing.T) {
	c := needsUncleanElectionFrame().View.Thaw()
	c.UpdateAssignment(model.TP("orders", 0), model.ReplicaAssignment{Replicas: []int32{9, 1, 2}})
	text := newScreen(frameWithCluster(c), 80, 24).pressKeys("V").answerElectionPreview().text()
	checkContains(t, "two replicas that were not asked", text, "kstate can't tell which replica has the most records for orders-0")
}

func TestALossOfOnePartitionIsConfirmedByItsName(t *testing.T) {
	f := needsUncleanElectionFrame()
	f.Mode = model.AdminMode
	s := newScreen(f, 80, 24).pressKeys("V").answerElectionPreview()
	withPlan := *s.frame
	withPlan.Plan = &model.Plan{Number: 1, Confirm: "orders", Risk: model.MayLoseData}
	s.setFrame(&withPlan)
	checkContains(t, "y", s.pressKeys("y").text(), "To confirm, type orders-0", "enter elect")
	if _, agreed := s.pressKeys("'all", "enter").lastCommand().(model.Consent); agreed {
		t.Fatal("another name confirms it")
	}
	if got := s.pressKeys("ctrl+u", "'orders-0", "enter").lastCommand(); got != model.Command(model.Consent{Number: 1, Typed: "orders"}) {
		t.Errorf("the name gives %#v", got)
	}
}

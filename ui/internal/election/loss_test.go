package election

import (
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

func TestElectionSaysWhenLogLengthsAreUnknown(t *testing.T) {
	s := previewTab(twoUncleanCandidatesFrame(), uncleanTab)

	dialogtest.CheckContains(t, "the dialog", s.Text(),
		"kstate can't tell which replica has the most records for orders-0")
}

func TestElectionAnnouncesLossOnce(t *testing.T) {
	text := previewTab(sample.NeedsUncleanElectionFrame(), uncleanTab).Text()

	if got := strings.Count(text, "lose records") + strings.Count(text, "loses records"); got != 1 {
		t.Errorf("got %d warnings of lost records, want 1 in:\n%s", got, text)
	}
}

// The operator types the name of the partition that loses records. The Consent still carries the name
// that the plan asks for.
func TestLossOfOnePartitionIsConfirmedByItsName(t *testing.T) {
	f := sample.NeedsUncleanElectionFrame()
	f.Mode = frame.AdminMode
	s := previewTab(f, uncleanTab)
	s.AnswerPlan(&command.Plan{Number: 1, Confirm: "orders", Risk: command.MayLoseData})

	s.Press("y")
	dialogtest.CheckContains(t, "after y", s.Text(), "To confirm, type orders-0", "enter elect")

	s.Type("all").Press("enter")
	dialogtest.CheckLastSentIsNot[command.Consent](t, s)

	s.Retype("orders-0").Press("enter")
	dialogtest.CheckLastSent(t, s, command.Consent{Number: 1, Typed: "orders"})
}

// The confirmation names every partition that loses records, but says only once what happens to them.
func TestUncleanPlanStatesEachResultOnce(t *testing.T) {
	const loss = "any records it is missing will be lost"
	plan := &command.Plan{Number: 1, Confirm: "orders", Risk: command.MayLoseData, Leaders: &command.LeaderPlan{}}
	for n, leader := range []int32{2, 3, 2, 2} {
		tp := model.TP("orders", int32(n))
		change := command.LeaderChange{TopicPartition: tp, OldLeader: model.NoLeader, Leader: leader, Unclean: true}
		plan.Leaders.Changes = append(plan.Leaders.Changes, change)
		plan.Expect = append(plan.Expect, command.ExpectationFor(change.TopicPartition, change.Result()))
	}
	f := sample.NeedsUncleanElectionFrame()
	f.Mode = frame.ControlMode
	s := previewTab(f, uncleanTab).AnswerPlan(plan)
	s.Resize(120, 36)

	s.Press("y")
	dialogtest.CheckContains(t, "the confirmation", s.Text(),
		"3 partitions: leader none → 2, UNCLEAN: "+loss,
		"orders-0, orders-2, orders-3",
		"orders-1: leader none → 3, UNCLEAN: "+loss)
	dialogtest.CheckOmits(t, "the confirmation", s.Text(), "orders-2: leader")

	s.Press("tab")
	dialogtest.CheckContains(t, "the details", s.Text(), "orders-2: leader none -> 2")
}

package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/sample"
	"kstate/ui/internal/story"
)

// blockedDeletion has deleted six of nine replicas, and waits for broker 3.
func blockedDeletion() *story.Deletion {
	x := &story.Deletion{
		Topic: "orders", Stage: story.DeletesReplicas, Since: sample.Now - 8000, Retries: 1,
		BlockedBy: &model.Blockers{Brokers: []int32{3}},
		Sets:      []model.DeletionSet{model.ToBeDeleted, model.IneligibleForDeletion},
	}
	x.Census.Known = true
	x.Census.Add(graph.OfReplicas(model.ReplicaDeletionSuccessful), 6)
	x.Census.Add(graph.OfReplicas(model.ReplicaDeletionIneligible), 3)
	return x
}

func TestDeletionRow(t *testing.T) {
	f := sample.LabFrame()
	for _, c := range []struct {
		what   string
		w      int
		change func(*story.Deletion)
		want   string
	}{
		{"wide", 120, func(*story.Deletion) {}, " ► orders  ▰▰▰▰▰▰▱▱▱▱ 6 of 9  deleting replicas  waiting for broker 3  8s   1 retry"},
		{"narrow", 60, func(*story.Deletion) {}, " ► orders  6 of 9  waiting for broker 3  8s   1 retry"},
		{"not blocked", 60, func(x *story.Deletion) { x.BlockedBy = nil }, " ► orders  6 of 9  deleting replicas  8s   1 retry"},
		{"inferred", 60, func(x *story.Deletion) { x.Inferred = true }, " ► orders  ~ 6 of 9  waiting for broker 3  8s   1 retry"},
		{"replicas unknown", 120, func(x *story.Deletion) { x.Census.Known = false }, " ► orders  ▱▱▱▱▱▱▱▱▱▱ ? of 9  deleting replicas  waiting for broker 3  8s   1 retry"},
		{"a long name", 62, func(x *story.Deletion) { x.Topic = "prod.checkout.cart-abandoned" }, " ► prod.checkout.cart-abandoned  6 of 9  waiting for broker 3"},
	} {
		x := blockedDeletion()
		c.change(x)
		columns := FitDeletions(f, []story.Deletion{*x}, c.w)
		checkPicture(t, c.what, pictureOf(c.w, 1, func(a area) { columns.Draw(a, f, x, true) }), c.want)
	}
}

func TestDeletionInTwoRows(t *testing.T) {
	draw := func(a area) { DrawNarrowDeletion(a, a.Below(1), sample.LabFrame(), blockedDeletion(), true) }
	checkPicture(t, "with a bar", pictureOf(34, 2, draw), `
 ► orders                   6 of 9
   ▰▰▰▰▰▰▱▱▱▱ waiting for broker 3`)
	checkPicture(t, "no room for it", pictureOf(24, 2, draw), `
 ► orders         6 of 9
   waiting for broker 3`)
}

func TestDeletionStages(t *testing.T) {
	for stage, want := range map[story.Stage]string{
		story.Requested:       "   ○ queued ─ ○ partitions gone ─ ○ replicas deleted ─ ○ znodes removed",
		story.DeletesReplicas: "   ✓ queued ─ ✓ partitions gone ─ ● deleting replicas ─ ○ znodes removed",
		story.Deleted:         "   ✓ queued ─ ✓ partitions gone ─ ✓ replicas deleted ─ ✓ znodes removed",
		story.Inherited:       "   Logs may already be gone. A new controller can't tell, so it starts over.",
		story.StageUnknown:    "   Progress unknown: kstate missed some steps, and ZooKeeper doesn't show them",
	} {
		checkPicture(t, deletionStageLabels[stage].active, pictureOfLines(DeletionLines(sample.LabFrame(), &story.Deletion{Stage: stage})), want)
	}
}

func TestDeletionSetsGiveWayFromTheFirst(t *testing.T) {
	for w, want := range map[int]string{
		70: "in topicsToBeDeleted, topicsIneligibleForDeletion",
		40: "…, topicsIneligibleForDeletion",
		20: "1 topic",
	} {
		checkPicture(t, itoa(w)+" columns", DeletionSetsTitle("1 topic", blockedDeletion(), w), want)
	}
	checkPicture(t, "a row of their own", pictureOfLines([]line{DeletionSetsLine(blockedDeletion())}), "   in topicsToBeDeleted, topicsIneligibleForDeletion")
}

func TestQueueTitleCountsIneligibleTopics(t *testing.T) {
	blocked := *blockedDeletion()
	for want, all := range map[string][]story.Deletion{
		"topics":                  {{}, {}},
		"topics, 1 ineligible":    {blocked, {}},
		"topics, both ineligible": {blocked, blocked},
		"topics, all ineligible":  {blocked, blocked, blocked},
	} {
		checkPicture(t, want, WithIneligibleCount("topics", sample.LabFrame(), all), want)
	}
}

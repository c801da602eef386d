package panes

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/finding"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// These tests check how a topic's deletion is drawn. render and checkScreen are in drawing_test.go.

// newBlockedDeletion returns a deletion that began eight seconds ago. It has deleted six of nine
// replicas, and is waiting for broker 3.
func newBlockedDeletion() *story.Deletion {
	deletion := &story.Deletion{
		Topic:     "orders",
		Stage:     story.DeletesReplicas,
		Since:     sample.Now - 8000,
		Retries:   1,
		BlockedBy: &finding.Blockers{Brokers: []int32{3}},
		Sets:      []model.DeletionSet{model.ToBeDeleted, model.IneligibleForDeletion},
	}
	deletion.Census.Known = true
	deletion.Census.Add(graph.OfReplicas(model.ReplicaDeletionSuccessful), 6)
	deletion.Census.Add(graph.OfReplicas(model.ReplicaDeletionIneligible), 3)
	return deletion
}

func TestDeletionRow(t *testing.T) {
	const followed = true // marks the row with ►
	frame := sample.LabFrame()
	tests := []struct {
		name   string
		width  int
		change func(*story.Deletion) // may be nil
		want   string
	}{
		{
			name:  "wide",
			width: 120,
			want:  " ► orders  ▰▰▰▰▰▰▱▱▱▱ 6 of 9  deleting replicas  waiting for broker 3  8s   1 retry",
		},
		{
			name:  "narrow",
			width: 60,
			want:  " ► orders  6 of 9  waiting for broker 3  8s   1 retry",
		},
		{
			name:   "not blocked",
			width:  60,
			change: func(d *story.Deletion) { d.BlockedBy = nil },
			want:   " ► orders  6 of 9  deleting replicas  8s   1 retry",
		},
		{
			name:   "inferred",
			width:  60,
			change: func(d *story.Deletion) { d.Inferred = true },
			want:   " ► orders  ~ 6 of 9  waiting for broker 3  8s   1 retry",
		},
		{
			name:   "replica states unknown",
			width:  120,
			change: func(d *story.Deletion) { d.Census.Known = false },
			want:   " ► orders  ▱▱▱▱▱▱▱▱▱▱ ? of 9  deleting replicas  waiting for broker 3  8s   1 retry",
		},
		{
			name:   "long topic name",
			width:  62,
			change: func(d *story.Deletion) { d.Topic = "prod.checkout.cart-abandoned" },
			want:   " ► prod.checkout.cart-abandoned  6 of 9  waiting for broker 3",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			deletion := newBlockedDeletion()
			if tt.change != nil {
				tt.change(deletion)
			}

			columns := FitDeletions(frame, []story.Deletion{*deletion}, DeletionPane{Width: tt.width, HasCursor: true})
			got := render(tt.width, 1, func(a area) { columns.Draw(a, frame, deletion, followed) })

			checkScreen(t, got, tt.want)
		})
	}
}

func TestNarrowDeletionHasBarIfItFits(t *testing.T) {
	const followed = true
	draw := func(a area) {
		f, deletion := sample.LabFrame(), newBlockedDeletion()
		columns := FitBriefDeletions(f, []story.Deletion{*deletion}, DeletionPane{Width: a.W, HasCursor: true})
		columns.DrawOnTwoRows(a, a.Below(1), f, deletion, followed)
	}

	checkScreen(t, render(34, 2, draw), `
 ► orders                   6 of 9
   ▰▰▰▰▰▰▱▱▱▱ waiting for broker 3`)

	checkScreen(t, render(24, 2, draw), `
 ► orders         6 of 9
   waiting for broker 3`)
}

func TestDeletionStages(t *testing.T) {
	tests := []struct {
		stage story.DeletionStage
		want  string
	}{
		{story.Requested, "   ○ queued ─ ○ partitions gone ─ ○ replicas deleted ─ ○ znodes removed"},
		{story.DeletesReplicas, "   ✓ queued ─ ✓ partitions gone ─ ● deleting replicas ─ ○ znodes removed"},
		{story.Deleted, "   ✓ queued ─ ✓ partitions gone ─ ✓ replicas deleted ─ ✓ znodes removed"},
		{story.Inherited, "   Logs may already be gone. A new controller can't tell, so it starts over."},
		{story.StageUnknown, "   Progress unknown: kstate missed some steps, and ZooKeeper doesn't show them"},
	}
	for _, tt := range tests {
		lines := DeletionLines(sample.LabFrame(), &story.Deletion{Stage: tt.stage})
		checkScreen(t, renderLines(lines), tt.want)
	}
}

func TestDeletionSetsTitleOmitsFirstSetsToFit(t *testing.T) {
	const fallback = "1 topic"
	wantByWidth := map[int]string{
		70: "in topicsToBeDeleted, topicsIneligibleForDeletion",
		40: "…, topicsIneligibleForDeletion",
		20: fallback,
	}
	for width, want := range wantByWidth {
		if got := DeletionSetsTitle(fallback, newBlockedDeletion(), width); got != want {
			t.Errorf("in %d columns: got %q, want %q", width, got, want)
		}
	}
}

func TestDeletionSetsLineListsAllSets(t *testing.T) {
	got := renderLines([]line{DeletionSetsLine(newBlockedDeletion())})
	checkScreen(t, got, "   in topicsToBeDeleted, topicsIneligibleForDeletion")
}

func TestQueueTitleCountsIneligibleTopics(t *testing.T) {
	eligible := story.Deletion{}
	ineligible := *newBlockedDeletion()
	tests := []struct {
		name  string
		queue []story.Deletion
		want  string
	}{
		{"none", []story.Deletion{eligible, eligible}, "topics"},
		{"one of two", []story.Deletion{ineligible, eligible}, "topics, 1 in topicsIneligibleForDeletion"},
		{"two of two", []story.Deletion{ineligible, ineligible}, "topics, both in topicsIneligibleForDeletion"},
		{"three of three", []story.Deletion{ineligible, ineligible, ineligible}, "topics, all in topicsIneligibleForDeletion"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := WithIneligibleCount("topics", sample.LabFrame(), tt.queue); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

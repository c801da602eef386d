package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// The members of a state are the partitions or replicas that are in it. A Census counts them.

func TestMembersLabel(t *testing.T) {
	online := graph.OfPartitions(model.OnlinePartition)
	tests := []struct {
		name            string
		online, offline int
		width           int
		want            string // the label of the Online state
	}{
		{name: "none", online: 0, offline: 3, width: 10, want: ""},
		{name: "few are dots", online: 3, offline: 1, width: 10, want: "3 ●●●"},
		{name: "many are a bar", online: 50, offline: 50, width: 11, want: "50 ▇▇▇▇"},
		{name: "room only for the count", online: 4321, width: 4, want: "4321"},
		{name: "count is rounded", online: 200_000, width: 4, want: "200k"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			census := story.Census{Known: true}
			census.Add(online, tt.online)
			census.Add(graph.OfPartitions(model.OfflinePartition), tt.offline)

			if got := membersLabel(&census, online, tt.width, tt.width).Text; got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}

	t.Run("unknown", func(t *testing.T) {
		if got := membersLabel(&story.Census{}, online, 10, 10).Text; got != words.NotKnown {
			t.Errorf("got %q, want %q", got, words.NotKnown)
		}
	})
}

func TestSceneWithoutDiagramsListsCounts(t *testing.T) {
	scene := Scene{Census: newBlockedDeletion().Census, Remark: "1 unreadable"}
	scene.Add(graph.OfPartitions(model.OfflinePartition), 3)

	got := render(60, CountsHeight, func(a area) { scene.Draw(a, nil, ignoreItems) })

	checkScreen(t, got, `
Partitions 3 Offline  1 unreadable
Replicas   6 DeletionSuccessful  3 DeletionIneligible`)
}

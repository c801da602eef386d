package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

func TestMembersAreDotsOrABar(t *testing.T) {
	online := graph.OfPartitions(model.OnlinePartition)
	for _, c := range []struct {
		online, offline, w int
		want               string
	}{
		{0, 3, 10, ""},
		{3, 1, 10, "3 ●●●"},
		{50, 50, 11, "50 ▇▇▇▇"},
		{4321, 0, 4, "4321"},
		{200_000, 0, 4, "200k"},
	} {
		census := story.Census{Known: true}
		census.Add(online, c.online)
		census.Add(graph.OfPartitions(model.OfflinePartition), c.offline)
		checkPicture(t, itoa(c.online)+" online", membersLabel(&census, online, c.w, c.w).Text, c.want)
	}
	checkPicture(t, "unknown", membersLabel(&story.Census{}, online, 10, 10).Text, words.NotKnown)
}

func TestMembersAreCountedWhereNoGraphFits(t *testing.T) {
	s := Scene{Census: blockedDeletion().Census, Remark: "1 unreadable"}
	s.Add(graph.OfPartitions(model.OfflinePartition), 3)
	got := pictureOf(60, CountsHeight, func(a area) { s.Draw(a, nil, func(GraphItem, []area) {}) })
	checkPicture(t, "a deletion", got, `
Partitions 3 Offline  1 unreadable
Replicas   6 DeletionSuccessful  3 DeletionIneligible`)
}

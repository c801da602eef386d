package facts

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

// partition is one with the replicas 1 and 2. The first of its ISR leads it.
type partition struct {
	service model.Service
	isr     []int32
}

var (
	well        = partition{model.ServiceOK, []int32{1, 2}}
	misled      = partition{model.ServiceOK, []int32{2, 1}}
	lagging     = partition{model.ServiceOK, []int32{1}}
	belowMinISR = partition{model.ServiceNoAcksAll, []int32{1}}
	leaderless  = partition{service: model.ServiceOffline}
)

// frameOf has the topics, and a verdict that ranks the troubled ones in the given order. A topic "old" is being deleted.
func frameOf(topics map[string][]partition, troubled ...string) *model.Frame {
	c := model.NewCluster()
	services := &model.Services{Topics: map[string]model.TopicService{}, Troubled: troubled}
	for name, partitions := range topics {
		c.AddTopic(name)
		verdict := model.TopicService{Rank: slices.Index(troubled, name) + 1}
		for n, p := range partitions {
			p.addTo(c, model.TP(name, int32(n)))
			verdict.Counts[p.service]++
			verdict.Partitions = append(verdict.Partitions, model.PartitionService{Partition: int32(n), Service: p.service})
			if len(p.isr) == 1 {
				verdict.UnderReplicated++
			}
		}
		services.Topics[name] = verdict
	}
	c.QueueTopicDeletion("old")
	v := c.Freeze()
	return &model.Frame{View: v, Attention: &model.Attention{View: v, Services: services}}
}

func (p partition) addTo(c *model.Cluster, tp model.TopicPartition) {
	record := model.LeaderAndIsr{Leader: model.NoLeader, ISR: p.isr}
	state := model.OfflinePartition
	if p.isr != nil {
		record.Leader = p.isr[0]
		state = model.OnlinePartition
	}
	c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2}})
	c.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: record})
	c.PutPartitionState(tp, state)
}

func incident() *model.Frame {
	return frameOf(map[string][]partition{
		"orders":                 {well, lagging, leaderless},
		"ledger":                 {lagging, belowMinISR},
		"old":                    {well},
		"clicks":                 {well, misled},
		model.GroupMetadataTopic: {well},
	}, "orders", "ledger", "old")
}

// walk returns all rows, which must be the same forwards, backwards and in a search.
func walk(t *testing.T, f *model.Frame, by *PartitionRanking) string {
	t.Helper()
	s := PartitionSource{View: f.View, Ranking: by}
	var forwards, backwards, searched []model.TopicPartition
	for tp, ok := s.Last(); ok; tp, ok = s.Before(tp) {
		backwards = append(backwards, tp)
	}
	slices.Reverse(backwards)
	for tp, ok := s.First(); ok; tp, ok = s.After(tp) {
		forwards = append(forwards, tp)
	}
	for tp := range AllPartitions(f, by) {
		searched = append(searched, tp)
	}
	if !slices.Equal(forwards, backwards) || !slices.Equal(forwards, searched) || !slices.IsSortedFunc(forwards, s.Compare) {
		t.Errorf("forwards %v\nbackwards %v\nsearched %v", forwards, backwards, searched)
	}
	return fmt.Sprint(forwards)
}

func TestTopicsAreWorstFirstAndKafkasOwnLast(t *testing.T) {
	var got []string
	for topic := range WorstFirst(incident()).All {
		got = append(got, topic.Name)
	}
	if want := []string{"orders", "ledger", "old", "clicks", "__consumer_offsets"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPartitionsAreWorstFirst(t *testing.T) {
	later := frameOf(map[string][]partition{"orders": {leaderless, well, well, well}}, "orders")
	others := frameOf(map[string][]partition{"a": {well}, "b": {well, well}})
	for _, c := range []struct {
		name          string
		shown, ranked *model.Frame
		want          string
	}{
		{"offline, refusing, deleted, under-replicated, well", incident(), incident(),
			"[orders-2 ledger-1 old-0 orders-1 ledger-0 orders-0 clicks-0 clicks-1 __consumer_offsets-0]"},
		{"a later failure moves no row", later, incident(), "[orders-2 orders-1 orders-0 orders-3]"},
		{"all ranked topics are gone", others, incident(), "[a-0 b-0 b-1]"},
		{"no verdict yet", others, &model.Frame{}, "[a-0 b-0 b-1]"},
		{"no topics", frameOf(nil), incident(), "[]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := walk(t, c.shown, RankPartitions(c.ranked)); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

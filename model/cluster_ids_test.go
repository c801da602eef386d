package model

import (
	"maps"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

func TestEachForkHasItsOwnTopicIDs(t *testing.T) {
	type fork struct {
		*Cluster
		want map[Uuid]string
	}
	ids := []Uuid{{1}, {2}, {3}}
	property.Check(t, func(t *rapid.T) {
		forks := []fork{{NewCluster(), map[Uuid]string{}}}
		drawFork := func(t *rapid.T) fork { return forks[rapid.IntRange(0, len(forks)-1).Draw(t, "fork")] }
		t.Repeat(map[string]func(*rapid.T){
			"SetTopicID": func(t *rapid.T) {
				f, topic, id := drawFork(t), drawTopic(t), rapid.SampledFrom(ids).Draw(t, "id")
				if f.AddTopic(topic); f.SetTopicID(topic, id) == nil {
					f.want[id] = topic
				} else if f.want[id] == "" && f.Topic(topic).ID.IsZero() {
					t.Fatalf("%s may not have the free id %s", topic, id)
				}
			},
			"RemoveTopic": func(t *rapid.T) {
				f, topic := drawFork(t), drawTopic(t)
				f.RemoveTopic(topic)
				maps.DeleteFunc(f.want, func(_ Uuid, name string) bool { return name == topic })
			},
			"Fork": func(t *rapid.T) {
				f := drawFork(t)
				forks = append(forks, fork{f.Fork(), maps.Clone(f.want)})
			},
			"": func(t *rapid.T) {
				for i, f := range forks {
					for _, id := range ids {
						if got := f.TopicName(id); got != f.want[id] {
							t.Fatalf("fork %d: %s is the id of %q, want %q", i, id, got, f.want[id])
						}
					}
				}
			},
		})
	})
}

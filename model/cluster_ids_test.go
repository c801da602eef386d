package model

import (
	"maps"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

// Forks of a cluster share memory. Setting or removing a topic ID in one must not affect the others.
func TestForksHaveIndependentTopicIDs(t *testing.T) {
	type fork struct {
		*Cluster
		wantNames map[Uuid]string // the expected results of TopicName
	}
	ids := []Uuid{{1}, {2}, {3}}

	property.Check(t, func(t *rapid.T) {
		forks := []fork{{NewCluster(), map[Uuid]string{}}}
		drawFork := func(t *rapid.T) fork { return forks[rapid.IntRange(0, len(forks)-1).Draw(t, "fork")] }

		// Repeat runs the named actions in random order, and the unnamed check after each one.
		t.Repeat(map[string]func(*rapid.T){
			"SetTopicID": func(t *rapid.T) {
				f := drawFork(t)
				topic := drawTopic(t)
				id := rapid.SampledFrom(ids).Draw(t, "id")
				f.AddTopic(topic)

				err := f.SetTopicID(topic, id)
				if err == nil {
					f.wantNames[id] = topic
					return
				}
				if f.wantNames[id] == "" && f.Topic(topic).ID.IsZero() {
					t.Fatalf("SetTopicID(%q, %s) = %v, want nil: the ID is unused and the topic has none", topic, id, err)
				}
			},
			"RemoveTopic": func(t *rapid.T) {
				f := drawFork(t)
				topic := drawTopic(t)
				f.RemoveTopic(topic)
				maps.DeleteFunc(f.wantNames, func(_ Uuid, name string) bool { return name == topic })
			},
			"Fork": func(t *rapid.T) {
				f := drawFork(t)
				forks = append(forks, fork{f.Fork(), maps.Clone(f.wantNames)})
			},
			"": func(t *rapid.T) {
				for i, f := range forks {
					for _, id := range ids {
						if got := f.TopicName(id); got != f.wantNames[id] {
							t.Fatalf("fork %d: TopicName(%s) = %q, want %q", i, id, got, f.wantNames[id])
						}
					}
				}
			},
		})
	})
}

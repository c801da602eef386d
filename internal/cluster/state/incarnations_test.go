package state

import (
	"fmt"
	"testing"

	"kstate/model"
)

// topicNumber is the znode of the n-th topic with a name; 0 for none.
func topicNumber(name string, n byte) model.Znode {
	return model.Znode{Path: model.TopicPath(name), Missing: n == 0, Stat: model.Stat{Czxid: int64(n)}, Data: model.EncodeTopic(model.TopicAssignment{ID: model.Uuid{9, n}})}
}

func TestATopicThatComesBack(t *testing.T) {
	for _, c := range []struct {
		name     string
		seen     []byte
		old, new byte
	}{
		{"deleted, then created", []byte{1, 0, 2}, 1, 2},
		{"both in one change", []byte{1, 2}, 1, 2},
		{"twice", []byte{1, 2, 0, 3}, 2, 3},
		{"only changed", []byte{1, 1}, 0, 0},
		{"still gone", []byte{1, 0}, 0, 0},
		{"rolled back", []byte{2, 1}, 0, 0},
		{"back and forth", []byte{1, 0, 1}, 0, 0},
		{"back and forth after it came back", []byte{1, 2, 0, 2}, 1, 2},
	} {
		s := NewCluster(DefaultConfig())
		for _, n := range c.seen {
			s.Apply(topicNumber("t", n))
		}
		if got, found := s.RecreatedTopic("t"); found != (c.old != 0) || got.Old.ID[1] != c.old || got.New.ID[1] != c.new {
			t.Errorf("%s: %v, %v", c.name, got, found)
		}
	}
}

func TestOnlySoManyDeletedTopicsAreRemembered(t *testing.T) {
	s := NewCluster(DefaultConfig())
	for i := range maxEnded + 1 {
		s.Apply(topicNumber(fmt.Sprint("t", i), 1))
		s.Apply(topicNumber(fmt.Sprint("t", i), 2))
	}
	_, first := s.RecreatedTopic("t0")
	if _, second := s.RecreatedTopic("t1"); first || !second || len(s.deletedTopics) != maxEnded {
		t.Errorf("first %v, second %v, %d in all", first, second, len(s.deletedTopics))
	}
}

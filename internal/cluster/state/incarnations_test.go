package state

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests number the successive topics of one name, its incarnations, from 1.

const noIncarnation = 0 // the topic does not exist

// incarnationZnode returns the znode of incarnation n of a topic. Both its czxid and its ID contain n.
func incarnationZnode(topic string, n byte) model.Znode {
	return model.Znode{
		Path:    znode.TopicPath(topic),
		Data:    znode.EncodeTopic(znode.TopicAssignment{ID: model.Uuid{9, n}}),
		Stat:    model.Stat{Czxid: int64(n)},
		Missing: n == noIncarnation,
	}
}

func incarnationNumber(i Incarnation) byte { return i.ID[1] }

func TestRecreatedTopic(t *testing.T) {
	tests := []struct {
		name             string
		seen             []byte // incarnations, in the order applied; a view of the past goes backwards
		wantOld, wantNew byte   // 0 if the topic must not count as recreated
	}{
		{name: "deleted, then created", seen: []byte{1, noIncarnation, 2}, wantOld: 1, wantNew: 2},
		{name: "replaced in one change", seen: []byte{1, 2}, wantOld: 1, wantNew: 2},
		{name: "recreated twice", seen: []byte{1, 2, noIncarnation, 3}, wantOld: 2, wantNew: 3},
		{name: "only rewritten", seen: []byte{1, 1}},
		{name: "only deleted", seen: []byte{1, noIncarnation}},
		{name: "rewound to the earlier topic", seen: []byte{2, 1}},
		{name: "deleted, then rewound", seen: []byte{1, noIncarnation, 1}},
		{name: "recreated, deleted, then rewound", seen: []byte{1, 2, noIncarnation, 2}, wantOld: 1, wantNew: 2},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := NewCluster(DefaultConfig())
			for _, n := range tt.seen {
				s.Apply(incarnationZnode("t", n))
			}

			got, found := s.RecreatedTopic("t")

			checkEqual(t, "found", found, tt.wantOld != noIncarnation)
			checkEqual(t, "old incarnation", incarnationNumber(got.Old), tt.wantOld)
			checkEqual(t, "new incarnation", incarnationNumber(got.New), tt.wantNew)
		})
	}
}

func TestOldestDeletedTopicIsForgottenAtLimit(t *testing.T) {
	s := NewCluster(DefaultConfig())
	for i := range maxEnded + 1 {
		topic := fmt.Sprint("t", i)
		s.Apply(incarnationZnode(topic, 1))
		s.Apply(incarnationZnode(topic, 2))
	}

	_, found := s.RecreatedTopic("t0")
	checkEqual(t, "oldest topic is remembered", found, false)
	_, found = s.RecreatedTopic("t1")
	checkEqual(t, "second oldest topic is remembered", found, true)
	checkEqual(t, "number of remembered topics", len(s.deletedTopics), maxEnded)
}

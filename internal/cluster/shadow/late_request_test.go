package shadow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

func TestADeletionThatOutrunsTheMirror(t *testing.T) {
	request := model.DeleteTopicPath("t")
	for name, read := range map[string]bool{"the request is never read": false, "it is read after the topic has gone": true} {
		s := newScene(t, nil, 1, 2, 3)
		s.topic("t", []int32{1, 2}, []int32{2, 3})
		s.attach()
		s.step(name, func() {
			s.late = true
			s.create(request, nil)
			_, stat, _ := s.store.Get(request)
			s.run()
			s.late = false
			s.paths = slices.DeleteFunc(s.paths, func(path string) bool { return path == request })
			s.see()
			if read {
				s.tr.feed([]Update{{Znode: model.Znode{Path: request, Stat: stat.Stat}}}, s.now)
			}
			s.paths = []string{request}
		})
	}
}

func TestADeletionThatOutrunsTheReturnOfItsBroker(t *testing.T) {
	for seed := range uint64(rounds.Of(50, 500)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			s := newScene(t, nil, 1, 2, 3)
			topics := []string{"a", "b", "c"}
			for _, topic := range topics {
				s.topic(topic, [][]int32{{1, 2, 3}, {3, 2}, {3}}[:1+r.IntN(3)]...)
			}
			s.attach()
			s.step("broker 3 dies", func() { s.kill(3) })
			for _, topic := range topics[:1+r.IntN(3)] {
				s.step("a deletion is blocked", func() { s.create(model.DeleteTopicPath(topic), nil) })
			}
			m := newSlowMirror(s, r)
			s.step("broker 3 returns", func() {
				s.start(3)
				s.run()
				m.readAll()
				s.tr.feed(m.updates, s.now)
			})
		})
	}
}

func TestABrokerThatNoDeletionWaitedForKeepsItsPlace(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2})
	s.topic("other", []int32{1, 3})
	s.attach()
	s.step("brokers die", func() {
		s.kill(2)
		s.kill(3)
	})
	s.step("a deletion is blocked", func() { s.create(model.DeleteTopicPath("t"), nil) })
	s.step("they return in turn", func() {
		s.start(2)
		s.run()
		s.start(3)
	})
	deleted := slices.Index(s.told, "t-0@2 OfflineReplica>ReplicaDeletionStarted")
	returned := slices.Index(s.told, "other-0@3 OfflineReplica>OnlineReplica")
	if returned < deleted {
		t.Errorf("broker 3 came after the deletion, but the tracker told %v", s.told)
	}
}

func TestAnElectionWithAMissedCauseNamesNoOperator(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.run()
	s.stopped = true
	s.topic("t", []int32{1, 2})
	s.attach()
	s.stopped = false
	s.pass(2_000)
	s.marks("t-0 NewPartition>OnlinePartition")
	for _, r := range s.updates.Records {
		text := r.Step.String()
		if move, ok := r.Step.(*model.MovePartition); ok {
			text += move.Reason
		}
		if strings.Contains(strings.ToLower(text), "operator") {
			t.Error(text)
		}
	}
}

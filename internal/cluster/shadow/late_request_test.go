package shadow

import (
	"slices"
	"strings"
	"testing"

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

func TestAnElectionWithAMissedCauseNamesNoOperator(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.run()
	s.stopped = true
	s.topic("t", []int32{1, 2})
	s.attach()
	s.stopped = false
	s.pass(2_000)
	s.marks("t-0 NewPartition>OnlinePartition")
	for _, r := range s.news.Records {
		text := r.Step.String()
		if move, ok := r.Step.(*model.MovePartition); ok {
			text += move.Reason
		}
		if strings.Contains(strings.ToLower(text), "operator") {
			t.Error(text)
		}
	}
}

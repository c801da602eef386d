package state

import "kstate/model"

// CompareWith updates the task statuses in s based on the controller's progress since an earlier
// read of the cluster. The argument is the backlog from that earlier read.
func (s *Cluster) CompareWith(first *Backlog) {
	t := &s.timing
	t.Watched = true

	// A write between the two reads happened a moment ago, so its timestamp reveals the skew.
	controllerWrote := s.backlog.lastWriteAt > first.lastWriteAt
	if controllerWrote && first.lastWriteAt > 0 {
		t.Skew = max(s.backlog.lastWriteAt, s.lastRegistration()) - t.Now
	}

	readyAt, served := s.backlog.servedSince(first)
	if controllerWrote || served {
		t.Advanced = t.Now
	}
	t.recordServed(readyAt)

	t.Departed = map[int32]int64{}
	for _, id := range model.Without(first.live, s.cluster.Live()) {
		t.Departed[id] = t.Now
	}

	s.backlog = s.backlog.withStatuses(t)
}

// lastRegistration returns the time of the latest registration of a broker or a controller. A skew
// that ignored it could put that time in the future, where its age is unknown.
func (s *Cluster) lastRegistration() int64 {
	last := s.backlog.electedAt
	for _, id := range s.cluster.Live() {
		last = max(last, s.RegisteredAt(id))
	}
	return last
}

package state

import (
	"math"

	"kstate/model"
)

// Health counts the unhealthy partitions of all topics that are not queued for deletion.
func (s *Cluster) Health() (sum model.Health) {
	minISR := s.MinISR()
	for t := range s.View().Topics() {
		s.addHealth(&sum, t, minISR)
	}
	return sum
}

// TopicHealth counts the unhealthy partitions of t. All counts are zero if t is queued for deletion.
func (s *Cluster) TopicHealth(t *model.Topic, minISR *MinISR) (h model.Health) {
	s.addHealth(&h, t, minISR)
	return h
}

// addHealth adds the unhealthy partitions of t to h, unless t is queued for deletion.
func (s *Cluster) addHealth(h *model.Health, t *model.Topic, minISR *MinISR) {
	if s.View().IsQueued(t.Name) {
		return
	}

	for n, p := range t.Partitions() {
		switch minISR.TakesWrites(s.View(), model.TP(t.Name, n), p).Obstacle {
		case Leaderless:
			h.Offline++
		case TooFewInSync:
			h.UnderMinISR++
		}
		if p.IsUnderReplicated() {
			h.UnderReplicated++
		}
		if p.IsNotPreferred() {
			h.NotPreferred++
		}
	}
}

// Assumed describes what kstate assumes about min.insync.replicas when it counts partitions as
// writable. It returns "" if no assumption is needed.
func (s *Cluster) Assumed() string {
	minISR := s.MinISR()

	// Among the partitions that depend on the unknown setting, the one with the smallest ISR needs
	// the strongest assumption, which also covers the others.
	var missing *MissingFacts
	smallestISR := math.MaxInt
	for t := range s.View().Topics() {
		if s.View().IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			writable := minISR.TakesWrites(s.View(), model.TP(t.Name, n), p)
			if writable.Missing != nil && len(p.ISR()) < smallestISR {
				missing = writable.Missing
				smallestISR = len(p.ISR())
			}
		}
	}

	if missing == nil {
		return ""
	}
	return EnoughInSync(smallestISR, missing).String()
}

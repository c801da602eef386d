package state

import (
	"math"

	"kstate/model"
)

// Health counts over all topics.
func (s *Cluster) Health() (sum model.Health) {
	least := s.MinISR()
	for t := range s.View().Topics() {
		s.addHealth(&sum, t, least)
	}
	return sum
}

// TopicHealth counts the partitions of one topic.
func (s *Cluster) TopicHealth(t *model.Topic, least *MinISR) (h model.Health) {
	s.addHealth(&h, t, least)
	return h
}

func (s *Cluster) addHealth(h *model.Health, t *model.Topic, least *MinISR) {
	if s.View().IsQueued(t.Name) {
		return
	}
	count := func(n *int, on bool) {
		if on {
			*n++
		}
	}
	for n, p := range t.Partitions() {
		obstacle := least.TakesWrites(s.View(), model.TP(t.Name, n), p).Obstacle
		count(&h.Offline, obstacle == Leaderless)
		count(&h.UnderReplicated, p.IsUnderReplicated())
		count(&h.UnderMinISR, obstacle == TooFewInSync)
		count(&h.NotPreferred, p.IsNotPreferred())
	}
}

// Assumed says what kstate has to assume to call the partitions writable. It is empty if nothing.
func (s *Cluster) Assumed() string {
	var missing *MissingFacts
	minISR, fewest := s.MinISR(), math.MaxInt
	for t := range s.View().Topics() {
		if s.View().IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if w := minISR.TakesWrites(s.View(), model.TP(t.Name, n), p); w.Missing != nil && len(p.ISR()) < fewest {
				missing, fewest = w.Missing, len(p.ISR())
			}
		}
	}
	if missing == nil {
		return ""
	}
	return EnoughInSync(fewest, missing).String()
}

package state

import (
	"math"

	"kstate/model"
)

// Health counts the unhealthy partitions of all topics that are not queued for deletion.
func (s *Cluster) Health() (sum model.Health) {
	least := s.MinISR()
	for t := range s.View().Topics() {
		s.addHealth(&sum, t, least)
	}
	return sum
}

// TopicHealth counts the unhealthy partitions of t. All counts are zero if t is queued for deletion.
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

// Assumed describes what kstate assumes about min.insync.replicas when it counts partitions as
// writable. It returns "" if no assumption is needed.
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

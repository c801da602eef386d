package state

import (
	"fmt"

	"kstate/internal/config"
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
	for _, p := range t.Partitions() {
		count(&h.Offline, p.IsOffline())
		count(&h.UnderReplicated, p.IsUnderReplicated())
		count(&h.UnderMinISR, p.IsOnline() && len(p.ISR()) < least.Effective(t.Name, p))
		count(&h.NotPreferred, p.IsNotPreferred())
	}
}

// Assumed says which unknown setting kstate had to assume to call the partitions writable, and how
// to give it. It is empty unless a partition whose setting is unknown has lost a replica, or has
// only one on a release that may refuse writes for that.
func (s *Cluster) Assumed() string {
	wanted, fewest, capped := s.MinISR().Setting, 0, s.Release().Has(model.IBP_3_7_IV0)
	for t := range s.View().Topics() {
		for _, p := range t.Partitions() {
			doubtful := p.IsUnderReplicated() || len(p.ISR()) == 1 && !capped
			if !p.IsOnline() || !doubtful || s.View().IsQueued(t.Name) {
				continue
			}
			if _, known := wanted(t.Name, p.Leader()); !known && (fewest == 0 || len(p.ISR()) < fewest) {
				fewest = len(p.ISR())
			}
		}
	}
	return AssumedMinISR(fewest)
}

// AssumedMinISR words the assumption that this many in-sync replicas are enough; empty for 0.
func AssumedMinISR(n int) string {
	switch n {
	case 0:
		return ""
	case 1:
		return config.MinISR + " is 1 (give --properties)"
	}
	return fmt.Sprintf("%s is at most %d (give --properties)", config.MinISR, n)
}

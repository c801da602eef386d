package state

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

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

// TopicHealth counts the partitions of one topic. least is the result of MinISR.
func (s *Cluster) TopicHealth(t *model.Topic, least func(topic string, p *model.Partition) int) (h model.Health) {
	s.addHealth(&h, t, least)
	return h
}

func (s *Cluster) addHealth(h *model.Health, t *model.Topic, least func(topic string, p *model.Partition) int) {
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
		count(&h.UnderMinISR, p.IsOnline() && len(p.ISR()) < least(t.Name, p))
		count(&h.NotPreferred, p.IsNotPreferred())
	}
}

// MinISR returns a function that tells how many replicas must be in sync for producers with
// acks=all. From Kafka 3.7 on, that is at most the number of replicas, and so it is here unless the
// brokers are known to be older. Kafka: Partition.effectiveMinIsr.
func (s *Cluster) MinISR() func(topic string, p *model.Partition) int {
	capped := !s.Release().Lacks(model.IBP_3_7_IV0)
	wanted := s.WantedISR()
	return func(topic string, p *model.Partition) int {
		n, _ := wanted(topic, p.Leader())
		if capped {
			n = min(n, len(p.Assignment.Replicas))
		}
		return n
	}
}

// WantedISR returns a function that finds min.insync.replicas: the topic's own, or else that of the
// leader's broker in ZooKeeper, or else that of server.properties. If it is not known, n is
// Kafka's default.
func (s *Cluster) WantedISR() func(topic string, leader int32) (n int, known bool) {
	number := func(text string) int {
		n, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil {
			return 0
		}
		return max(n, 0)
	}
	given, _ := s.config.Settings.MinISR()
	brokers := map[int32]int{}
	last, own := "", 0
	return func(topic string, leader int32) (int, bool) {
		if topic != last { // most calls are for the same topic as the one before
			last, own = topic, number(s.Configs(topic)[config.MinISR])
		}
		if own > 0 {
			return own, true
		}
		n, seen := brokers[leader]
		if !seen {
			value, _ := model.FindSetting(config.MinISR, "", leader, s.data)
			n = cmp.Or(number(value), given)
			brokers[leader] = n
		}
		return max(n, 1), n > 0
	}
}

// Assumed says which unknown setting kstate had to assume to call the partitions writable, and how
// to give it. It is empty unless a partition whose setting is unknown has lost a replica, or has
// only one on a release that may refuse writes for that.
func (s *Cluster) Assumed() string {
	wanted, fewest, capped := s.WantedISR(), 0, s.Release().Has(model.IBP_3_7_IV0)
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

package tree

import (
	"cmp"
	"strconv"
	"strings"

	"kstate/model"
)

// Health counts over all topics.
func (s *Survey) Health() (sum model.Health) {
	least := s.MinISR()
	for t := range s.View().Topics() {
		s.addHealth(&sum, t, least)
	}
	return sum
}

func (s *Survey) topicHealth(t *model.Topic, least func(topic string, p *model.Partition) int) (h model.Health) {
	s.addHealth(&h, t, least)
	return h
}

func (s *Survey) addHealth(h *model.Health, t *model.Topic, least func(topic string, p *model.Partition) int) {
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

const minISRSetting = "min.insync.replicas"

// MinISR returns a function that tells how many replicas must be in sync for producers with
// acks=all. The topic's own setting counts, or else that of the leader's broker in ZooKeeper;
// server.properties can't be seen. From Kafka 3.7 on, it is at most the number of replicas.
func (s *Survey) MinISR() func(topic string, p *model.Partition) int {
	ibp, err := model.ParseInterBrokerProtocol(s.config.InterBrokerProtocol)
	capped := err == nil && ibp >= model.IBP_3_7_IV0
	wanted := s.WantedISR()
	return func(topic string, p *model.Partition) int {
		n := wanted(topic, p.Leader())
		if capped {
			n = min(n, len(p.Assignment.Replicas))
		}
		return n
	}
}

// WantedISR is like MinISR, but the function returns the setting as it is.
func (s *Survey) WantedISR() func(topic string, leader int32) int {
	number := func(text string) int {
		n, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil {
			return 0
		}
		return n
	}
	brokers := map[int32]int{}
	last, own := "", 0
	return func(topic string, leader int32) int {
		if topic != last { // most calls are for the same topic as the one before
			last, own = topic, number(s.Configs(topic)[minISRSetting])
		}
		if own > 0 {
			return own
		}
		n, known := brokers[leader]
		if !known {
			value, _ := model.FindSetting(minISRSetting, "", leader, s.data)
			n = max(cmp.Or(number(value), s.config.MinInSyncReplicas), 1)
			brokers[leader] = n
		}
		return n
	}
}

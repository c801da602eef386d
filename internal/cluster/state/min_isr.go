package state

import (
	"bytes"
	"cmp"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// MinISR works out how many replicas must be in sync for producers with acks=all. It remembers what it
// has read, so it is for one goroutine and one state of a cluster.
type MinISR struct {
	read    func(path string) []byte
	readOwn func(topic string) []byte
	given   int // in server.properties; 0 if not known
	capped  bool
	told    map[int32]*BrokerAnswer // brokers may differ

	ofBroker map[int32]int
	topic    string // most questions are about the same topic as the one before
	settings []byte // of that topic
	ofTopic  int
}

// NewMinISR finds the setting in the znodes that read returns, or else in the brokers' settings. readOwn is
// read for the settings of a topic.
func NewMinISR(read, readOwn func(string) []byte, settings *config.Broker, release model.Release) *MinISR {
	given, _ := settings.MinISR()
	return &MinISR{read: read, readOwn: readOwn, given: given, capped: !release.Lacks(model.IBP_3_7_IV0), ofBroker: map[int32]int{}}
}

// MinISR is NewMinISR for the cluster as it is now.
func (s *Cluster) MinISR() *MinISR {
	m := NewMinISR(s.data, s.SettingsData, s.config.Settings, s.Release())
	if !s.config.Settings.Overrides(config.MinISR) {
		m.told = s.answers.Brokers
	}
	return m
}

// Setting finds min.insync.replicas: the topic's own, or else that of the leader's broker in ZooKeeper,
// or else that of server.properties. If it is not known, n is Kafka's default.
func (m *MinISR) Setting(topic string, leader int32) (n int, known bool) {
	if n = m.own(topic); n == 0 {
		n = m.inherited(leader)
	}
	return max(n, 1), n > 0
}

// own is the value in a topic's settings, or 0.
func (m *MinISR) own(topic string) int {
	if topic != m.topic {
		if data := m.readOwn(topic); !bytes.Equal(data, m.settings) { // most topics have the same as the one before
			own, _ := model.DecodeConfig("", data)
			m.settings, m.ofTopic = data, positive(own[config.MinISR])
		}
		m.topic = topic
	}
	return m.ofTopic
}

// inherited is the value of a broker; 0 if it is not known.
func (m *MinISR) inherited(leader int32) int {
	n, seen := m.ofBroker[leader]
	if !seen {
		value, _ := model.FindSetting(config.MinISR, "", leader, m.read)
		if b := m.told[leader]; b != nil {
			value = cmp.Or(value, b.Settings[config.MinISR])
		}
		n = cmp.Or(positive(value), m.given)
		m.ofBroker[leader] = n
	}
	return n
}

// MinISRs has all values at once, for any goroutine.
func (s *Cluster) MinISRs() *model.MinISR {
	m := s.MinISR()
	out := &model.MinISR{Topics: map[string]int{}, Brokers: map[int32]int{}, Capped: m.capped}
	for t := range s.View().Topics() {
		if n := m.own(t.Name); n > 0 {
			out.Topics[t.Name] = n
		}
	}
	for _, id := range s.View().Assigned() {
		out.Brokers[id] = m.inherited(id)
	}
	return out
}

// Effective is the number that a partition needs. From Kafka 3.7 on, that is at most the number of its
// replicas, and so it is here unless the brokers are known to be older. Kafka: Partition.effectiveMinIsr.
func (m *MinISR) Effective(topic string, p *model.Partition) int {
	n, _ := m.Setting(topic, p.Leader())
	if m.capped {
		return min(n, len(p.Assignment.Replicas))
	}
	return n
}

// positive reads a number; anything but a positive one is 0.
func positive(text string) int {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil {
		return 0
	}
	return max(n, 0)
}

package state

import (
	"bytes"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// A MinISR computes how many replicas must be in sync for acks=all writes. A topic's own
// min.insync.replicas applies if it has one. Otherwise each partition inherits its leader's value.
//
// A MinISR caches its results, so it is not safe for concurrent use and is valid only until the
// cluster changes.
type MinISR struct {
	settings Settings
	capped   bool                  // the brokers may cap the setting at the replica count; see Effective
	faults   map[Observed]Obstacle // obstacles to writes that the brokers reported; see TakesWrites

	byBroker map[int32]minISR // cached results of brokerValue

	// The last topic that was looked up. Most lookups are for the same topic as the previous one.
	lastTopic  string
	lastConfig []byte // the data of its config znode
	lastValue  minISR // see topicValue
}

// A minISR is a min.insync.replicas Setting parsed as a number.
type minISR struct {
	n       int           // 0 if no source provides a valid value
	missing *MissingFacts // set if n is uncertain
}

// isInherited reports whether v, a result of topicValue, leaves the setting to the partitions'
// leaders. That is so if the topic's config is readable and has no valid value.
func (v minISR) isInherited() bool { return v == minISR{} }

func minISROf(s Setting) minISR {
	isDefault := s.Path == "" && s.Source == ""
	if isDefault {
		return minISR{missing: s.Missing}
	}
	return minISR{n: parsePositiveInt(s.Value), missing: s.Missing}
}

// MinISR returns a MinISR for repeated lookups of min.insync.replicas.
func (s Settings) MinISR() *MinISR {
	return &MinISR{
		settings: s,
		capped:   !s.cluster.Releases().Lacks(model.IBP_3_7_IV0),
		faults:   s.cluster.writeFaults(),
		byBroker: map[int32]minISR{},
	}
}

// MinISR is shorthand for s.Settings().MinISR().
func (s *Cluster) MinISR() *MinISR { return s.Settings().MinISR() }

// Setting returns min.insync.replicas for a topic on the given leader. If the boolean is false, the
// value is only a best guess.
func (m *MinISR) Setting(topic string, leader int32) (n int, known bool) {
	v := m.find(topic, leader)
	return max(v.n, 1), v.missing == nil
}

// find returns the value that applies to a partition of topic with the given leader.
func (m *MinISR) find(topic string, leader int32) minISR {
	if v := m.topicValue(topic); !v.isInherited() {
		return v
	}
	return m.brokerValue(leader)
}

// topicValue returns the value in a topic's own config. See minISR.isInherited.
func (m *MinISR) topicValue(topic string) minISR {
	if topic == m.lastTopic {
		return m.lastValue
	}
	m.lastTopic = topic

	// Most topics have the same config as the previous one, so it need not be decoded again.
	data := m.settings.readTopicConfig(topic)
	if len(data) > 0 && bytes.Equal(data, m.lastConfig) {
		return m.lastValue
	}

	topicConfig, _ := znode.DecodeConfig("", data)
	m.lastConfig = data
	m.lastValue = minISR{n: parsePositiveInt(topicConfig[config.MinISR]), missing: m.settings.checkTopicConfig(topic)}
	return m.lastValue
}

// brokerValue returns the value that a broker applies to topics without one of their own.
func (m *MinISR) brokerValue(leader int32) minISR {
	v, cached := m.byBroker[leader]
	if !cached {
		v = minISROf(m.settings.Find(config.MinISR, "", leader))
		m.byBroker[leader] = v
	}
	return v
}

// MinISRs returns min.insync.replicas for all topics and brokers, in a form that any goroutine may read.
func (s *Cluster) MinISRs() *model.MinISR {
	m := s.MinISR()
	all := &model.MinISR{Topics: map[string]int{}, Brokers: map[int32]int{}, Capped: m.capped}
	for t := range s.View().Topics() {
		if v := m.topicValue(t.Name); !v.isInherited() {
			all.Topics[t.Name] = v.n
		}
	}
	for _, id := range s.View().Assigned() {
		all.Brokers[id] = m.brokerValue(id).n
	}
	return all
}

// Effective returns the number of in-sync replicas that p needs for acks=all writes. Kafka 3.7 and
// later cap this number at the replica count. Effective does the same unless the brokers are known
// to be older. Kafka: Partition.effectiveMinIsr.
func (m *MinISR) Effective(topic string, p *model.Partition) int {
	n, _ := m.Setting(topic, p.Leader())
	if m.capped {
		return min(n, len(p.Assignment.Replicas))
	}
	return n
}

// parsePositiveInt parses text as a positive integer and returns 0 if it isn't one.
func parsePositiveInt(text string) int {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil {
		return 0
	}
	return max(n, 0)
}

package state

import (
	"bytes"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// A MinISR computes how many replicas must be in sync for acks=all writes. It caches its results,
// so it is not safe for concurrent use and is valid only until the cluster changes.
type MinISR struct {
	settings Settings
	capped   bool
	faults   map[Observed]Obstacle // see TakesWrites

	ofBroker map[int32]minISR
	topic    string // most questions are about the same topic as the one before
	data     []byte // its settings
	ofTopic  minISR // zero if it inherits the value
}

// A minISR is a min.insync.replicas Setting parsed as a number.
type minISR struct {
	n       int // 0 if nobody has given it
	missing *MissingFacts
}

func minISROf(s Setting) minISR {
	if s.Path == "" && s.Source == "" {
		return minISR{missing: s.Missing}
	}
	return minISR{positive(s.Value), s.Missing}
}

// MinISR returns a MinISR for repeated lookups of min.insync.replicas.
func (s Settings) MinISR() *MinISR {
	return &MinISR{settings: s, capped: !s.cluster.Release().Lacks(model.IBP_3_7_IV0), faults: s.cluster.writeFaults(), ofBroker: map[int32]minISR{}}
}

// MinISR is shorthand for s.Settings().MinISR().
func (s *Cluster) MinISR() *MinISR { return s.Settings().MinISR() }

// Setting returns min.insync.replicas for a topic on the given leader. If the boolean is false, the
// value is only a best guess.
func (m *MinISR) Setting(topic string, leader int32) (n int, known bool) {
	v := m.find(topic, leader)
	return max(v.n, 1), v.missing == nil
}

func (m *MinISR) find(topic string, leader int32) minISR {
	if own := m.own(topic); own != (minISR{}) {
		return own
	}
	return m.inherited(leader)
}

func (m *MinISR) own(topic string) minISR {
	if topic == m.topic {
		return m.ofTopic
	}
	m.topic = topic
	data := m.settings.readOwn(topic)
	if len(data) > 0 && bytes.Equal(data, m.data) { // most topics have the same as the one before
		return m.ofTopic
	}
	own, _ := model.DecodeConfig("", data)
	m.data, m.ofTopic = data, minISR{positive(own[config.MinISR]), m.settings.checkOwn(topic)}
	return m.ofTopic
}

func (m *MinISR) inherited(leader int32) minISR {
	v, seen := m.ofBroker[leader]
	if !seen {
		v = minISROf(m.settings.Find(config.MinISR, "", leader))
		m.ofBroker[leader] = v
	}
	return v
}

// MinISRs returns min.insync.replicas for all topics and brokers, in a form that any goroutine may read.
func (s *Cluster) MinISRs() *model.MinISR {
	m := s.MinISR()
	out := &model.MinISR{Topics: map[string]int{}, Brokers: map[int32]int{}, Capped: m.capped}
	for t := range s.View().Topics() {
		if own := m.own(t.Name); own != (minISR{}) {
			out.Topics[t.Name] = own.n
		}
	}
	for _, id := range s.View().Assigned() {
		out.Brokers[id] = m.inherited(id).n
	}
	return out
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

// positive parses text as a positive integer and returns 0 if it isn't one.
func positive(text string) int {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil {
		return 0
	}
	return max(n, 0)
}

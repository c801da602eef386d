package state

import (
	"fmt"
	"slices"

	"kstate/model"
)

// NotAsked is what a verdict says, once, if it rests on ZooKeeper alone.
const NotAsked = "the brokers were not asked (--ask-brokers)"

// Unasked says which brokers kstate has failed to ask for a reason that may be on its own side. It is empty
// if there are none.
func (a BrokerAnswers) Unasked() string {
	ids := slices.DeleteFunc(a.IDs(), func(id int32) bool { return !a.failedToAsk(a.Brokers[id]) })
	if len(ids) == 0 {
		return ""
	}
	first := a.Brokers[ids[0]]
	text := brokerList(ids) + " could not be asked: "
	if first.Address != "" {
		text += first.Address + ": "
	}
	return text + first.Err
}

var questionTexts = map[Question]string{
	AboutLeaders:  "what clients are told by",
	AboutLogs:     "the logs and directories of",
	AboutSpace:    "the free disk space of",
	AboutOffsets:  "whether the leaders lead on",
	AboutSettings: "the settings of",
}

// NotKnown says what the brokers that have answered have not told, and why: a line for each.
func (a BrokerAnswers) NotKnown() (lines []string) {
	var gaps []Gap
	who := map[Gap][]int32{}
	for _, id := range a.IDs() {
		for _, g := range a.Brokers[id].Gaps {
			if who[g] == nil {
				gaps = append(gaps, g)
			}
			who[g] = append(who[g], id)
		}
	}
	for _, g := range gaps {
		lines = append(lines, fmt.Sprintf("%s %s: %s", questionTexts[g.About], brokerList(who[g]), g.Why))
	}
	return lines
}

func brokerList(ids []int32) string {
	const shown = 12
	return NameFirstBrokers(ids, shown)
}

// ReleaseText is the range of releases that the broker may run; empty if it has not answered.
func (b *BrokerAnswer) ReleaseText() string {
	if b.Newest == model.NoIBP {
		return ""
	}
	return model.Release{Oldest: b.Oldest, Newest: b.Newest}.String()
}

// Furthest is the replica of a partition whose log is the longest, of those that are up.
type Furthest struct {
	Broker int32
	End    int64
	// Lost is by how many offsets it is ahead of the one that is elected. A compacted or transactional topic has
	// fewer records than offsets. What only a broker that is down has can't be known.
	Lost int64
}

// Furthest compares the logs of a partition with that of a new leader. known is false if the leader has
// not said where its log ends.
func (s *Cluster) Furthest(tp model.TopicPartition, leader int32) (f Furthest, known bool) {
	own, known := s.LogEnd(leader, tp)
	if !known {
		return Furthest{}, false
	}
	f = Furthest{Broker: leader, End: own}
	for _, id := range s.cluster.Assignment(tp).Replicas {
		if end, known := s.LogEnd(id, tp); known && end > f.End {
			f = Furthest{Broker: id, End: end, Lost: end - own}
		}
	}
	return f, true
}

// String is the rest of a sentence about an unclean election.
func (f Furthest) String() string {
	if f.Lost == 0 {
		return fmt.Sprintf("no broker that is up has a longer log than broker %d", f.Broker)
	}
	return fmt.Sprintf("at least %s lost: broker %d is furthest, at offset %d", model.Plural(int(f.Lost), "offset"), f.Broker, f.End)
}

// LogEnd is where the log of a broker that is still up ended when it was asked.
func (s *Cluster) LogEnd(broker int32, tp model.TopicPartition) (end int64, known bool) {
	if s.Answer(broker) == nil {
		return 0, false
	}
	return s.answers.LogEnd(broker, tp)
}

package state

import (
	"maps"
	"slices"
	"strconv"

	"kstate/internal/config"
	"kstate/model"
)

// WithAnswers returns the snapshot with what the brokers have said, also of their settings and their
// release.
func (s *Snapshot) WithAnswers(a BrokerAnswers) *Snapshot {
	f := s.Fork()
	f.Brokers = a
	controller, _, _ := model.DecodeController(model.ControllerPath, s.Znodes.Znode(model.ControllerPath).Data)
	f.Config.Settings = f.Config.Settings.WithTold(a.settings(controller))
	if release, known := a.release(); known {
		f.Config.Inferred.Release = release
	}
	return f
}

// settings merges those of all brokers. Where they differ, the controller's count, because it reads most
// of them. Of min.insync.replicas the greatest counts, for a broker that has not answered.
func (a BrokerAnswers) settings(controller int32) map[string]string {
	out, minISR := map[string]string{}, 0
	for _, id := range append(a.IDs(), controller) {
		if b := a.Brokers[id]; b != nil {
			maps.Copy(out, b.Settings)
			minISR = max(minISR, positive(b.Settings[config.MinISR]))
		}
	}
	if minISR > 0 {
		out[config.MinISR] = strconv.Itoa(minISR)
	}
	return out
}

// release is the range that has the release of every broker that has answered.
func (a BrokerAnswers) release() (r model.Release, known bool) {
	for _, b := range a.Brokers {
		switch {
		case b.Newest == model.NoIBP:
		case !known:
			r, known = model.Release{Oldest: b.Oldest, Newest: b.Newest}, true
		default:
			r = model.Release{Oldest: min(r.Oldest, b.Oldest), Newest: max(r.Newest, b.Newest)}
		}
	}
	return r, known
}

// SetBrokerAnswers replaces what the brokers have said. Their replicas in failed directories are then
// offline. Their settings are part of the Config: see Snapshot.WithAnswers.
func (s *Cluster) SetBrokerAnswers(a BrokerAnswers) {
	before := s.answers
	s.ticker.changed = true
	s.stopping = map[int32]Verdict{}
	s.answers, s.doubts = a, doubtsOf(a)
	for id := range before.Brokers {
		if s.cluster.OnOfflineDirs(id) > 0 {
			s.cluster.ClearOfflineDirs(id)
			s.resettle(id)
		}
	}
	for _, id := range a.IDs() {
		b := s.Answer(id)
		if b == nil || len(b.Offline) == 0 {
			continue
		}
		s.stopping[id] = s.judgeShutdown(id, b)
		if s.stopping[id] != No {
			continue
		}
		for topic, partitions := range b.Offline {
			for _, n := range partitions {
				if tp := model.TP(topic, n); membersOf(s.cluster.Partition(tp)).hosts(id) {
					s.cluster.SetOfflineDir(model.Replica{TopicPartition: tp, Broker: id}, true)
				}
			}
		}
		s.resettle(id)
	}
}

// BrokerAnswers is all that the brokers have said. The znodes may have changed since: see Answer and Holds.
func (s *Cluster) BrokerAnswers() BrokerAnswers { return s.answers }

// Answer is what a broker has said. It is nil if it was not asked, or has stopped or restarted since.
func (s *Cluster) Answer(id int32) *BrokerAnswer {
	b := s.answers.Brokers[id]
	if reg, up := s.registered[id]; b == nil || !up || reg.Epoch != b.Epoch {
		return nil
	}
	return b
}

// Holds tells whether the partition of an observation is still as it was.
func (s *Cluster) Holds(o Observed) bool {
	l := s.cluster.Leadership(o.TopicPartition())
	return l != nil && l.PartitionEpoch == o.Version && !s.cluster.IsQueued(o.Topic)
}

// Disputes lists what the brokers say, where none of them agrees with the znodes.
func (s *Cluster) Disputes() []ReportedPartition {
	if s.controllerChanged() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.answers.Disputes), func(x ReportedPartition) bool { return !s.Holds(x.Observed) })
}

// controllerChanged tells that another one is known to have been elected since the brokers were asked.
func (s *Cluster) controllerChanged() bool {
	return s.epochKnown && s.answers.ControllerEpoch != s.cluster.Epoch
}

// StaleOn lists what a broker wrongly tells its clients.
func (s *Cluster) StaleOn(id int32) (list []ReportedPartition) {
	if b := s.Answer(id); b != nil {
		for _, reported := range b.Stale {
			if s.Holds(reported.Observed) {
				list = append(list, reported)
			}
		}
	}
	return list
}

// OtherController is the one that a broker names to its clients in place of the present one.
func (s *Cluster) OtherController(id int32) (named int32, other bool) {
	b := s.Answer(id)
	if b == nil || b.OtherController == nil || s.controllerChanged() {
		return 0, false
	}
	return *b.OtherController, true
}

// nameOtherController tells whether any broker has done that.
func (a BrokerAnswers) nameOtherController() bool {
	return slices.ContainsFunc(a.IDs(), func(id int32) bool { return a.Brokers[id].OtherController != nil })
}

// IsStale tells whether StaleOn lists anything, or the broker names another controller.
func (s *Cluster) IsStale(id int32) bool {
	b := s.Answer(id)
	_, other := s.OtherController(id)
	return other || b != nil && slices.ContainsFunc(b.Stale, func(x ReportedPartition) bool { return s.Holds(x.Observed) })
}

// IsStray tells whether a log on a broker would belong to no replica. It is false if the topic's znode
// can't be read.
func (s *Cluster) IsStray(broker int32, tp model.TopicPartition) bool {
	if t := s.cluster.Topic(tp.Topic); t != nil && t.Unreadable != "" || s.CheckZnode(model.TopicsPath) != nil {
		return false
	}
	return !membersOf(s.cluster.Partition(tp)).hosts(broker)
}

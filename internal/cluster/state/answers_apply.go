package state

import (
	"maps"
	"slices"
	"strconv"

	"kstate/internal/config"
	"kstate/model"
)

// WithAnswers returns a copy of the snapshot that includes the given broker responses. The copy's
// Config reflects the settings and Kafka release that the brokers reported.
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

// settings merges the settings that the brokers reported. The controller's values take precedence,
// because most of these settings are used by the controller. For min.insync.replicas, the highest
// value wins instead, because the result also applies to brokers that did not respond.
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

// release returns the range of Kafka releases that covers every broker that responded.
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

// SetBrokerAnswers replaces the cluster's broker responses and marks replicas in failed log
// directories as offline. It does not apply the brokers' settings, which belong to the Config. See
// Snapshot.WithAnswers.
func (s *Cluster) SetBrokerAnswers(a BrokerAnswers) {
	before := s.answers
	s.ticker.changed = true
	s.shutdownVerdicts = map[int32]Verdict{}
	s.answers, s.replicaProblems = a, indexReplicaProblems(a)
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
		s.shutdownVerdicts[id] = s.shutdownVerdict(id, b)
		if s.shutdownVerdicts[id] != No {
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

// BrokerAnswers returns all the broker responses. They may be older than the znodes, so use
// Cluster.Answer and Cluster.Holds to check that they still apply.
func (s *Cluster) BrokerAnswers() BrokerAnswers { return s.answers }

// Answer returns the responses from broker id. It returns nil if the broker was not queried or has
// since stopped or restarted.
func (s *Cluster) Answer(id int32) *BrokerAnswer {
	b := s.answers.Brokers[id]
	if reg, up := s.registered[id]; b == nil || !up || reg.Epoch != b.Epoch {
		return nil
	}
	return b
}

// Holds reports whether an observation is still valid, meaning that the partition's state znode is
// unchanged and its topic is not queued for deletion.
func (s *Cluster) Holds(o Observed) bool {
	l := s.cluster.Leadership(o.TopicPartition())
	return l != nil && l.PartitionEpoch == o.Version && !s.cluster.IsQueued(o.Topic)
}

// Disputes lists the partitions for which every broker's metadata disagrees with ZooKeeper. Each
// entry holds the brokers' version. It omits an entry if the controller or the partition has
// changed since the brokers were queried.
func (s *Cluster) Disputes() []ReportedPartition {
	if s.controllerChanged() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.answers.Disputes), func(x ReportedPartition) bool { return !s.Holds(x.Observed) })
}

// controllerChanged reports whether a new controller is known to have been elected since the
// brokers were queried.
func (s *Cluster) controllerChanged() bool {
	return s.epochKnown && s.answers.ControllerEpoch != s.cluster.Epoch
}

// StaleOn returns the stale partition metadata that broker id is serving to its clients.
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

// OtherController reports whether broker id is telling its clients the wrong controller ID. If so,
// it also returns that ID.
func (s *Cluster) OtherController(id int32) (named int32, other bool) {
	b := s.Answer(id)
	if b == nil || b.OtherController == nil || s.controllerChanged() {
		return 0, false
	}
	return *b.OtherController, true
}

// nameOtherController reports whether any broker disagrees with ZooKeeper about which broker is the
// controller.
func (a BrokerAnswers) nameOtherController() bool {
	return slices.ContainsFunc(a.IDs(), func(id int32) bool { return a.Brokers[id].OtherController != nil })
}

// IsStale reports whether broker id is serving stale partition metadata or naming the wrong controller.
func (s *Cluster) IsStale(id int32) bool {
	b := s.Answer(id)
	_, other := s.OtherController(id)
	return other || b != nil && slices.ContainsFunc(b.Stale, func(x ReportedPartition) bool { return s.Holds(x.Observed) })
}

// IsStray reports whether tp is not assigned to the given broker, so that any log the broker has
// for tp is a stray. It returns false if the topic's znode can't be read.
func (s *Cluster) IsStray(broker int32, tp model.TopicPartition) bool {
	if t := s.cluster.Topic(tp.Topic); t != nil && t.Unreadable != "" || s.CheckZnode(model.TopicsPath) != nil {
		return false
	}
	return !membersOf(s.cluster.Partition(tp)).hosts(broker)
}

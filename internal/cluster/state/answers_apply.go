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
	fork := s.Fork()
	fork.Brokers = a

	controller, _, _ := model.DecodeController(model.ControllerPath, s.Znodes.Znode(model.ControllerPath).Data)
	fork.Config.Settings = fork.Config.Settings.WithTold(a.settings(controller))
	if release, known := a.release(); known {
		fork.Config.Inferred.Release = release
	}
	return fork
}

// settings merges the settings that the brokers reported. The controller's values take precedence,
// because most of these settings are used by the controller. For min.insync.replicas, the highest
// value wins instead, because the result also applies to brokers that did not respond.
func (a BrokerAnswers) settings(controller int32) map[string]string {
	merged := map[string]string{}
	minISR := 0

	// Visit the controller again at the end, so that its values overwrite the others.
	for _, id := range append(a.IDs(), controller) {
		if b := a.Brokers[id]; b != nil {
			maps.Copy(merged, b.Settings)
			minISR = max(minISR, parsePositiveInt(b.Settings[config.MinISR]))
		}
	}

	if minISR > 0 {
		merged[config.MinISR] = strconv.Itoa(minISR)
	}
	return merged
}

// release returns the range of Kafka releases that covers every broker that responded.
func (a BrokerAnswers) release() (release model.Release, known bool) {
	for _, b := range a.Brokers {
		switch {
		case b.Newest == model.NoIBP:
			// This broker's release is unknown.
		case !known:
			release = model.Release{Oldest: b.Oldest, Newest: b.Newest}
			known = true
		default:
			release.Oldest = min(release.Oldest, b.Oldest)
			release.Newest = max(release.Newest, b.Newest)
		}
	}
	return release, known
}

// SetBrokerAnswers replaces the cluster's broker responses and marks replicas in failed log
// directories as offline. It does not apply the brokers' settings, which belong to the Config. See
// Snapshot.WithAnswers.
func (s *Cluster) SetBrokerAnswers(a BrokerAnswers) {
	previous := s.answers
	s.answers = a
	s.replicaProblems = indexReplicaProblems(a)
	s.shutdownVerdicts = map[int32]Verdict{}
	s.ticker.changed = true

	// Forget the failed log directories that the previous responses showed.
	for id := range previous.Brokers {
		if s.cluster.OnOfflineDirs(id) > 0 {
			s.cluster.ClearOfflineDirs(id)
			s.updateBrokerPartitions(id)
		}
	}

	// A live broker has offline replicas if it is shutting down or a log directory has failed.
	for _, id := range a.IDs() {
		b := s.Answer(id)
		if b == nil || len(b.Offline) == 0 {
			continue
		}
		s.shutdownVerdicts[id] = s.shutdownVerdict(id, b)
		if s.shutdownVerdicts[id] == No {
			s.markOnFailedDir(id, b.Offline)
		}
	}
}

// markOnFailedDir records that broker id's replicas of the given partitions, which are listed by
// topic, are in a failed log directory. It skips partitions that are not assigned to the broker.
func (s *Cluster) markOnFailedDir(id int32, offline map[string][]int32) {
	for topic, partitions := range offline {
		for _, n := range partitions {
			tp := model.TP(topic, n)
			if membersOf(s.cluster.Partition(tp)).hosts(id) {
				s.cluster.SetOfflineDir(model.Replica{TopicPartition: tp, Broker: id}, true)
			}
		}
	}
	s.updateBrokerPartitions(id)
}

// BrokerAnswers returns all the broker responses. They may be older than the znodes, so use
// Cluster.Answer and Cluster.Holds to check that they still apply.
func (s *Cluster) BrokerAnswers() BrokerAnswers { return s.answers }

// Answer returns the responses from broker id. It returns nil if the broker was not queried or has
// since stopped or restarted.
func (s *Cluster) Answer(id int32) *BrokerAnswer {
	b := s.answers.Brokers[id]
	registration, isRegistered := s.registered[id]
	if b == nil || !isRegistered || registration.Epoch != b.Epoch {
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
	isOutdated := func(p ReportedPartition) bool { return !s.Holds(p.Observed) }
	return slices.DeleteFunc(slices.Clone(s.answers.Disputes), isOutdated)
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

// anyNamesOtherController reports whether any broker disagrees with ZooKeeper about which broker is
// the controller.
func (a BrokerAnswers) anyNamesOtherController() bool {
	return slices.ContainsFunc(a.IDs(), func(id int32) bool { return a.Brokers[id].OtherController != nil })
}

// IsStale reports whether broker id is serving stale partition metadata or naming the wrong controller.
func (s *Cluster) IsStale(id int32) bool {
	if _, namesWrongController := s.OtherController(id); namesWrongController {
		return true
	}

	b := s.Answer(id)
	return b != nil && slices.ContainsFunc(b.Stale, func(p ReportedPartition) bool { return s.Holds(p.Observed) })
}

// IsStray reports whether tp is not assigned to the given broker, so that any log the broker has
// for tp is a stray. It returns false if the topic's znode can't be read.
func (s *Cluster) IsStray(broker int32, tp model.TopicPartition) bool {
	t := s.cluster.Topic(tp.Topic)
	topicUnreadable := t != nil && t.Unreadable != ""
	if topicUnreadable || s.CheckZnode(model.TopicsPath) != nil {
		return false
	}
	return !membersOf(s.cluster.Partition(tp)).hosts(broker)
}

package state

import (
	"maps"
	"strconv"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// WithAnswers returns a copy of the snapshot that includes the given broker responses. The copy's
// Config reflects the settings and Kafka release that the brokers reported.
func (s *Snapshot) WithAnswers(a BrokerAnswers) *Snapshot {
	fork := s.Fork()
	fork.Brokers = a

	controller, _, _ := znode.DecodeController(znode.ControllerPath, s.Znodes.Znode(znode.ControllerPath).Data)
	fork.Config.Settings = fork.Config.Settings.WithReported(a.settings(controller))
	if releases, known := a.releases(); known {
		fork.Config.Inferred.Releases = releases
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

// SettingsOfEach returns the settings that each queried broker has reported, in no particular order. They
// are empty for a broker that reported none.
func (a BrokerAnswers) SettingsOfEach() (reports []map[string]string) {
	for _, b := range a.Brokers {
		reports = append(reports, b.Settings)
	}
	return reports
}

// releases returns the range of Kafka releases that covers every broker that responded.
func (a BrokerAnswers) releases() (releases model.ReleaseRange, known bool) {
	for _, b := range a.Brokers {
		switch {
		case b.Newest == model.NoIBP:
			// This broker's release is unknown.
		case !known:
			releases = model.ReleaseRange{Oldest: b.Oldest, Newest: b.Newest}
			known = true
		default:
			releases.Oldest = min(releases.Oldest, b.Oldest)
			releases.Newest = max(releases.Newest, b.Newest)
		}
	}
	return releases, known
}

// SetBrokerAnswers replaces the cluster's broker responses and marks replicas in failed log
// directories as offline. It does not apply the brokers' settings, which belong to the Config. See
// Snapshot.WithAnswers.
func (s *Cluster) SetBrokerAnswers(a BrokerAnswers) {
	previous := s.answers
	s.answers = a
	s.cluster.SeenRunning = a.Symptoms.runningBrokers()
	s.replicaProblems = indexReplicaProblems(a)
	s.shutdownVerdicts = map[int32]Verdict{}
	s.sinceTick.changed = true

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

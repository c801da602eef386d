package state

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// This file finds what keeps a controller from its work although it runs.

// watchedPaths are the znodes whose children every controller watches as long as it is one.
var watchedPaths = []string{model.DeleteTopicsPath, model.TopicsPath, model.BrokerIDsPath,
	model.IsrChangeNotificationPath, model.LogDirEventNotificationPath}

// LostWatch is the path of a watched znode that was deleted and created again under the present controller: a watch
// goes with its znode. It is empty if there is none.
func (s *Cluster) LostWatch() string {
	elected := s.controllerCzxid()
	for _, path := range watchedPaths {
		if z, ok := s.readableZnode(path); ok && elected > 0 && z.Stat.Czxid > elected {
			return path
		}
	}
	return ""
}

// controllerCzxid is the transaction that elected the controller; 0 if that is not known.
func (s *Cluster) controllerCzxid() int64 {
	if s.controller == nil {
		return 0
	}
	return s.controller.Stat.Czxid
}

func (s *Cluster) readableZnode(path string) (model.Znode, bool) {
	z, ok := s.Znode(path)
	if !ok || z.Err != "" {
		return model.Znode{Path: path}, false // kstate's error must not pass for one of the controller
	}
	return z, true
}

// FailingElection finds an offline partition whose election throws, because the settings of its topic are invalid.
// The elections of all other partitions fail with it. read finds the znode of these settings.
// Kafka: ZkPartitionStateMachine.collectUncleanLeaderElectionState.
func FailingElection(v *model.View, read func(path string) (model.Znode, bool)) (model.TopicPartition, error) {
	for t := range v.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || v.IsQueued(t.Name) {
			continue
		}
		config, _ := read(model.TopicConfigPath(t.Name))
		_, err := engine.UncleanAllowed(nil, config)
		if err == nil {
			continue
		}
		for n, p := range t.Partitions() {
			if p.State == model.OfflinePartition && !slices.ContainsFunc(p.ISR(), v.IsLive) {
				return model.TP(t.Name, n), err
			}
		}
	}
	return model.TopicPartition{}, nil
}

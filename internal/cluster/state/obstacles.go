package state

import (
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file detects two problems that keep a running controller from doing its work: a lost watch,
// and a topic config that makes leader elections fail.

// watchedPaths lists the znodes whose children a controller watches for as long as it is active.
var watchedPaths = []string{
	znode.DeleteTopicsPath,
	znode.TopicsPath,
	znode.BrokerIDsPath,
	znode.IsrChangeNotificationPath,
	znode.LogDirEventNotificationPath,
}

// LostWatch returns the path of a watched znode that was deleted and recreated since the current controller
// was elected, or "" if there is none. Deleting a znode also removes the controller's watch on it.
func (s *Cluster) LostWatch() string {
	electedZxid := s.controllerCzxid()
	for _, path := range watchedPaths {
		if z, ok := s.readableZnode(path); ok && electedZxid > 0 && z.Stat.Czxid > electedZxid {
			return path
		}
	}
	return ""
}

// controllerCzxid returns the zxid that created /controller, or 0 if it is unknown.
func (s *Cluster) controllerCzxid() int64 {
	if s.controller == nil {
		return 0
	}
	return s.controller.Stat.Czxid
}

// readableZnode is like Znode but treats a znode that kstate could not read as absent. The
// controller may well be able to read it, so kstate's error must not be mistaken for the controller's.
func (s *Cluster) readableZnode(path string) (model.Znode, bool) {
	z, ok := s.Znode(path)
	if !ok || z.Err != "" {
		return model.Znode{Path: path}, false
	}
	return z, true
}

// FailingElection finds an offline partition whose election would throw an exception because its
// topic's config is invalid. It returns the partition and the config error. In Kafka, that
// exception also fails the elections of all other partitions. The callback is used to look up
// config znodes. Kafka: ZkPartitionStateMachine.collectUncleanLeaderElectionState.
func FailingElection(v *model.View, read func(path string) (model.Znode, bool)) (model.TopicPartition, error) {
	for t := range v.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || v.IsQueued(t.Name) {
			continue
		}

		config, _ := read(znode.TopicConfigPath(t.Name))
		_, err := engine.UncleanAllowed(nil, config)
		if err == nil {
			continue
		}

		// The controller reads the config only if it needs an unclean election, that is, if no
		// in-sync replica is live.
		for n, p := range t.Partitions() {
			if p.State == model.OfflinePartition && !slices.ContainsFunc(p.ISR(), v.IsLive) {
				return model.TP(t.Name, n), err
			}
		}
	}
	return model.TopicPartition{}, nil
}

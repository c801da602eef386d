package engine

import (
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// watchedKinds lists the kinds of znodes that a controller can watch, in the order in which a
// failover sets the watches.
var watchedKinds = []znode.Kind{
	znode.ControllerKind,
	znode.BrokerIDsKind,
	znode.TopicsKind,
	znode.DeleteTopicsKind,
	znode.LogDirEventsKind,
	znode.IsrChangesKind,
	znode.PreferredReplicaElectionKind,
	znode.ReassignPartitionsKind,
	znode.TopicKind,
	znode.BrokerKind,
	znode.PartitionStateKind,
}

// ControllerDetails returns a summary of the controller's settings and ZooKeeper watches. Watches are counted by
// group, so the summary stays short even for a large cluster.
func (e *Engine) ControllerDetails() *model.ControllerDetails {
	return &model.ControllerDetails{
		Settings:         e.cfg.describe(),
		Watches:          e.zk.watchGroups(),
		UncleanElections: e.partitions.uncleanElections,
	}
}

// describe lists the settings that affect the controller's behavior. Kafka's configs are given
// as key=value, followed by kstate's --fix flag if any fixes for Kafka's bugs are enabled.
func (s *settings) describe() []string {
	uncleanByDefault := model.IsOn(s.BrokerConfig[model.UncleanSetting])
	lines := []string{
		fmt.Sprintf("delete.topic.enable=%t", s.DeleteTopicEnable),
		fmt.Sprintf("auto.leader.rebalance.enable=%t", s.AutoRebalance),
		fmt.Sprintf("leader.imbalance.per.broker.percentage=%d", s.ImbalancePercentage),
		"inter.broker.protocol.version=" + s.IBP.String(),
		"inter.broker.listener.name=" + s.InterBrokerListener,
		fmt.Sprintf("%s=%t", model.UncleanSetting, uncleanByDefault),
	}

	// The defaults for new topics are listed only for a controller that is not a broker.
	if s.isBrokerless() {
		lines = append(lines,
			fmt.Sprintf("num.partitions=%d", s.NumPartitions),
			fmt.Sprintf("default.replication.factor=%d", s.ReplicationFactor))
	}
	if fixes := s.Fix.String(); fixes != "" {
		lines = append(lines, "--fix "+fixes)
	}
	return lines
}

// watchGroups returns a group, with its count, for each kind of znode that is being watched.
func (zk *zkClient) watchGroups() []model.WatchGroup {
	var groups []model.WatchGroup
	for _, kind := range watchedKinds {
		if count := zk.handlerCounts[kind]; count > 0 {
			group := kind.Watch()
			group.Count = count
			groups = append(groups, group)
		}
	}
	return groups
}

package engine

import (
	"fmt"

	"kstate/model"
)

// watchGroups are all watches that a controller can have, with the events that they lead
// to. They are in the order in which a failover sets them.
var watchGroups = []struct {
	kind         model.ZnodeKind
	path, events string
	child        bool
}{
	{model.ControllerZnode, model.ControllerPath, "ControllerChange, Reelect", false},
	{model.BrokerIDsZnode, model.BrokerIDsPath, "BrokerChange", true},
	{model.TopicsZnode, model.TopicsPath, "TopicChange", true},
	{model.DeleteTopicsZnode, model.DeleteTopicsPath, "TopicDeletion", true},
	{model.LogDirEventsZnode, model.LogDirEventNotificationPath, "LogDirEventNotification", true},
	{model.IsrChangesZnode, model.IsrChangeNotificationPath, "IsrChangeNotification", true},
	{model.PreferredReplicaElectionZnode, model.PreferredReplicaElectionPath, "ReplicaLeaderElection", false},
	{model.ReassignPartitionsZnode, model.ReassignPartitionsPath, "ZkPartitionReassignment", false},
	{model.TopicZnode, model.TopicPath("<topic>"), "PartitionModifications", false},
	{model.BrokerZnode, model.BrokerIDsPath + "/<id>", "BrokerModifications", false},
	{model.PartitionStateZnode, model.TopicPartitionsPath("<topic>") + "/<n>/state", "PartitionReassignmentIsrChange", false},
}

// Term lists the settings and watches of this controller. Watches are counted by group,
// so the list is short even for a large cluster.
func (e *Engine) Term() *model.Term {
	c := &e.cfg
	out := &model.Term{UncleanElections: e.unclean, Settings: []string{
		"delete.topic.enable=" + fmt.Sprint(c.DeleteTopicEnable),
		"auto.leader.rebalance.enable=" + fmt.Sprint(c.AutoRebalance),
		fmt.Sprintf("leader.imbalance.per.broker.percentage=%d", c.ImbalancePercentage),
		"inter.broker.protocol.version=" + c.IBP.String(),
		"inter.broker.listener.name=" + c.InterBrokerListener,
		fmt.Sprintf("%s=%t", model.UncleanSetting, model.IsOn(c.BrokerConfig[model.UncleanSetting])),
	}}
	if e.outside() {
		out.Settings = append(out.Settings, fmt.Sprintf("num.partitions=%d", c.NumPartitions), fmt.Sprintf("default.replication.factor=%d", c.ReplicationFactor))
	}
	if on := c.Fix.String(); on != "" {
		out.Settings = append(out.Settings, "--fix "+on)
	}
	for _, g := range watchGroups {
		if n := e.watching[g.kind]; n > 0 {
			out.Watches = append(out.Watches, model.WatchGroup{Path: g.path, Child: g.child, Events: g.events, Count: n})
		}
	}
	return out
}

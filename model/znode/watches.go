package znode

import "kstate/model"

// watchGroups lists the kinds of znodes that a controller watches, with the names of the controller
// events that each watch raises.
var watchGroups = map[ZnodeKind]model.WatchGroup{
	// Watches on a znode's children.
	BrokerIDsZnode:    {Path: BrokerIDsPath, Child: true, Events: "BrokerChange"},
	TopicsZnode:       {Path: TopicsPath, Child: true, Events: "TopicChange"},
	DeleteTopicsZnode: {Path: DeleteTopicsPath, Child: true, Events: "TopicDeletion"},
	LogDirEventsZnode: {Path: LogDirEventNotificationPath, Child: true, Events: "LogDirEventNotification"},
	IsrChangesZnode:   {Path: IsrChangeNotificationPath, Child: true, Events: "IsrChangeNotification"},

	// Watches on a single znode.
	ControllerZnode:               {Path: ControllerPath, Events: "ControllerChange, Reelect"},
	PreferredReplicaElectionZnode: {Path: PreferredReplicaElectionPath, Events: "ReplicaLeaderElection"},
	ReassignPartitionsZnode:       {Path: ReassignPartitionsPath, Events: "ZkPartitionReassignment"},

	// Watches on individual topics, brokers and partitions. Their paths have placeholders.
	TopicZnode:  {Path: TopicPath("<topic>"), Events: "PartitionModifications"},
	BrokerZnode: {Path: BrokerIDsPath + "/<id>", Events: "BrokerModifications"},
	PartitionStateZnode: {
		Path:   TopicPartitionsPath("<topic>") + "/<n>/state",
		Events: "PartitionReassignmentIsrChange",
	},
}

// Watch describes the watch that a controller sets on znodes of kind k. The result's Count field is
// 0. It returns the zero WatchGroup if the controller doesn't watch such znodes.
func (k ZnodeKind) Watch() model.WatchGroup { return watchGroups[k] }

package znode

import "kstate/model"

// watchGroups lists the kinds of znodes that a controller watches, with the names of the controller
// events that each watch raises.
var watchGroups = map[Kind]model.WatchGroup{
	// Watches on a znode's children.
	BrokerIDsKind:    {Path: BrokerIDsPath, Child: true, Events: "BrokerChange"},
	TopicsKind:       {Path: TopicsPath, Child: true, Events: "TopicChange"},
	DeleteTopicsKind: {Path: DeleteTopicsPath, Child: true, Events: "TopicDeletion"},
	LogDirEventsKind: {Path: LogDirEventNotificationPath, Child: true, Events: "LogDirEventNotification"},
	IsrChangesKind:   {Path: IsrChangeNotificationPath, Child: true, Events: "IsrChangeNotification"},

	// Watches on a single znode.
	ControllerKind:               {Path: ControllerPath, Events: "ControllerChange, Reelect"},
	PreferredReplicaElectionKind: {Path: PreferredReplicaElectionPath, Events: "ReplicaLeaderElection"},
	ReassignPartitionsKind:       {Path: ReassignPartitionsPath, Events: "ZkPartitionReassignment"},

	// Watches on individual topics, brokers and partitions. Their paths have placeholders.
	TopicKind:  {Path: TopicPath("<topic>"), Events: "PartitionModifications"},
	BrokerKind: {Path: BrokerIDsPath + "/<id>", Events: "BrokerModifications"},
	PartitionStateKind: {
		Path:   TopicPartitionsPath("<topic>") + "/<n>/state",
		Events: "PartitionReassignmentIsrChange",
	},
}

// Watch describes the watch that a controller sets on znodes of kind k. The result's Count field is
// 0. It returns the zero WatchGroup if the controller doesn't watch such znodes.
func (k Kind) Watch() model.WatchGroup { return watchGroups[k] }

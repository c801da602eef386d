package narration

import "kstate/model"

// This file holds the texts that explain why Kafka's controller takes each of its steps. The outer key
// of the table is a method in Kafka's call stack at that step. The inner key is what the step does: a
// state transition, or writing, sending, replying or queueing. See reasons.go for the lookup.

// reasons holds the purpose of each action, by the Kafka method that causes it.
var reasons = map[string]map[action]string{
	// Deleting a topic.
	"KafkaController.processTopicDeletion": {
		queueing: "A deletion takes several events, and the queue remembers it in between. Elections and new " +
			"reassignments skip a queued topic.",
		writing: "A request that can never be carried out is removed: either its topic doesn't exist, or " +
			"delete.topic.enable is false.",
	},
	"TopicDeletionManager.init": {
		queueing: "The deletion queue died with the last controller, so this one rebuilds it from " +
			"/admin/delete_topics. Each deletion then starts from the beginning.",
		writing: "With delete.topic.enable=false, a new controller discards the deletion requests that it finds.",
	},
	"TopicDeletionManager.onTopicDeletion": {
		partitionsTo(model.OfflinePartition): "Only an offline partition can be removed, so it passes through this " +
			"state even if its leader is still serving.",
		partitionsTo(model.NonExistentPartition): "Clients must stop using a topic before its logs go. The brokers " +
			"are then told that its leader is -2, which makes them drop it from their metadata.",
		sending: "Every attempt at a deletion announces it again, with -2 as the leader, so that no broker keeps the " +
			"topic in its metadata.",
	},
	"TopicDeletionManager.onPartitionDeletion": {
		replicasTo(model.ReplicaDeletionIneligible): "Only a replica's own broker can delete its log, and that " +
			"broker is down or stopping, or has lost the log directory. The topic waits with no timeout, so that no " +
			"stale log is left behind.",
		replicasTo(model.OfflineReplica): "A replica can be deleted only once it is offline. Its broker stops " +
			"fetching but keeps the log, and the replica leaves the ISR unless it is the last member.",
		replicasTo(model.ReplicaDeletionStarted): "The logs are on the brokers' disks, so the controller can only " +
			"ask. It goes on with other events meanwhile, and this state marks the replicas that still owe it an " +
			"answer.",
	},
	"TopicDeletionManager.completeReplicaDeletion": {
		replicasTo(model.ReplicaDeletionSuccessful): "A topic is gone only when all of its replicas are, so each " +
			"answer is remembered. The broker has only renamed the log's directory, and removes the files later.",
	},
	"TopicDeletionManager.failReplicaDeletion": {
		replicasTo(model.ReplicaDeletionIneligible): "The broker has returned an error, gone down or lost a log " +
			"directory, so the log may still exist. The topic is set aside, rather than retried in a loop.",
	},
	"TopicDeletionManager.retryDeletionForIneligibleReplicas": {
		replicasTo(model.OfflineReplica): "No answer is outstanding, so this attempt is over. The replicas that it " +
			"could not delete go back to the state from which the next attempt starts.",
	},
	"TopicDeletionManager.completeDeleteTopic": {
		replicasTo(model.NonExistentReplica): "Every replica has been deleted, so the controller has nothing left to track.",
		writing: "The znodes outlast the logs, so that another controller can finish an interrupted deletion. The " +
			"request goes last of all, for the same reason.",
		queueing: "Nothing of the topic is left in ZooKeeper, so the controller forgets it, and its name can be used again.",
	},

	// Creating a topic, or adding partitions to one.
	"KafkaController.processTopicIds": {
		writing: "An id tells a topic apart from an earlier one of the same name. The controller supplies one if the " +
			"topic's znode has none.",
	},
	"KafkaController.processTopicChange": {
		writing:  replicaOnKstateReason,
		queueing: "Somebody else removed the topic's znode, so the controller forgets the topic and its deletion.",
	},
	"KafkaController.processPartitionModifications": {
		writing: "The controller corrects an assignment that it can't accept. A topic that is being deleted can't " +
			"get more partitions, and kstate itself can't host a replica.",
	},
	"KafkaController.onNewPartitionCreation": {
		partitionsTo(model.NewPartition): "The topic's znode only lists replicas. This state marks a partition that " +
			"has never had a leader, and so has no ISR to elect one from.",
		replicasTo(model.NewReplica): "The state machines track partitions and replicas separately. No broker can be " +
			"told about these replicas yet, because there is no leader to follow.",
		partitionsTo(model.OnlinePartition): initialLeaderReason,
		replicasTo(model.OnlineReplica): "The election has already told the live brokers to create these replicas, " +
			"so this only completes the controller's bookkeeping.",
	},
	"ZkPartitionStateMachine.initializeLeaderAndIsrForPartitions": {
		partitionsTo(model.OnlinePartition): initialLeaderReason,
	},

	// A broker or a log directory fails.
	"KafkaController.onReplicasBecomeOffline": {
		partitionsTo(model.OfflinePartition): "A partition is offline when it has no leader on a live broker and a " +
			"working log directory. The election that follows looks only at partitions that are offline or new.",
		partitionsTo(model.OnlinePartition): "Clients can't use a partition without a leader, so the election comes " +
			"before any other cleanup. It retries every offline partition, not only those of this failure.",
		replicasTo(model.OfflineReplica): "A write with acks=all waits for the whole ISR, so a lost replica must " +
			"leave it. The last member stays, as the one replica that is known to have every committed record.",
		sending: "No leader or ISR has changed, so no other request has spread the news. Every broker still needs to " +
			"know which brokers are up, because clients ask any of them.",
	},
	"KafkaController.onBrokerLogDirFailure": {
		replicasTo(model.OnlineReplica): "The notification names the broker, but not the replicas that it lost. The " +
			"controller asks it to serve them all, and learns which ones failed from the errors in its answer.",
	},
	"KafkaController.processLogDirEventNotification": {
		writing: "A broker reports a failed log directory by creating a znode. It is removed so that it is handled only once.",
	},

	// A broker starts or changes.
	"KafkaController.onBrokerStartup": {
		sending: "The other brokers need the new one's address. It needs the whole cluster's metadata itself, before " +
			"it is told to follow any leader.",
		replicasTo(model.OnlineReplica): "A broker serves none of its logs until it is told who leads them. Its " +
			"replicas rejoin the ISR later, once their leaders report that they have caught up.",
		partitionsTo(model.OnlinePartition): "The broker that has started may have the last in-sync replica of an " +
			"offline partition, so every partition without a leader gets another election.",
	},
	"KafkaController.processBrokerModification": {
		sending: "A broker has changed its listeners or features, and every broker hands its address out to clients.",
	},

	// A broker shuts down.
	"KafkaController.doControlledShutdown": {
		partitionsTo(model.OnlinePartition): "Leadership moves while the old leader is still running, so clients " +
			"switch over at once instead of waiting for its ZooKeeper session to end.",
		sending: "The broker stops fetching first, so that the leaders don't try to put it back into the ISR.",
		replicasTo(model.OfflineReplica): "The stopping broker leaves the ISRs of the partitions that it follows. " +
			"Otherwise writes with acks=all would wait for it after it has gone.",
	},
	"KafkaController.processControlledShutdown": {
		replying: "The broker waits for this answer, which lists the partitions that it could not hand over. If " +
			"there are any, it asks again a few times and then stops anyway.",
	},

	// Reassigning a partition.
	"KafkaController.updateCurrentReassignment": {
		writing: "The plan is stored first, so that another controller could finish it. If it adds replicas, the old " +
			"ones stay assigned until the new ones have caught up.",
	},
	"KafkaController.updateLeaderEpochAndSendRequest": {
		writing: epochBumpReason,
		sending: epochBumpReason,
	},
	"KafkaController.onPartitionReassignment": {
		replicasTo(model.NewReplica): "A new replica starts empty and follows the leader. The old replicas keep " +
			"serving until it has joined the ISR, however long that takes.",
		replicasTo(model.OnlineReplica): "Every target replica is in the ISR now, so the old ones can go without " +
			"losing a record.",
		writing: "Until this write, the znode still lists any old replicas, so a controller that took over midway " +
			"would still delete them.",
		sending: "Only the partition's own brokers have been told so far, but clients may ask any broker for its replicas.",
	},
	"KafkaController.moveReassignedPartitionLeaderIfRequired": {
		partitionsTo(model.OnlinePartition): "The leader is down or about to lose its replica, so one of the target " +
			"replicas must take over first.",
	},
	"KafkaController.stopRemovedReplicasOfReassignedPartition": {
		replicasTo(model.OfflineReplica): "A replica that is no longer wanted stops fetching and leaves the ISR " +
			"first, so that writes don't wait for it.",
		replicasTo(model.ReplicaDeletionStarted): "The replica is no longer assigned, so its log only takes up " +
			"space. A finished reassignment has copied the records first, but a cancelled or replaced one doesn't " +
			"check that.",
		replicasTo(model.ReplicaDeletionSuccessful): "Unlike a topic deletion, a reassignment doesn't wait for the " +
			"broker's answer. A broker that is down therefore keeps a stray log.",
		replicasTo(model.NonExistentReplica): "The replica is no longer assigned, so the controller has no more use " +
			"for its state.",
	},
	"KafkaController.maybeRemoveFromZkReassignment": {
		writing: "Tools treat a partition in /admin/reassign_partitions as still moving, and can't submit another " +
			"plan there until the znode is gone. So finished, replaced and invalid entries are taken out.",
	},

	// Elections on request.
	"KafkaController.processReplicaLeaderElection": {
		partitionsTo(model.OnlinePartition): "A client, or whoever created /admin/preferred_replica_election, has " +
			"asked for this election.",
	},
	"KafkaController.checkAndTriggerAutoLeaderRebalance": {
		partitionsTo(model.OnlinePartition): "Too many of the partitions that list a broker first are led by others. " +
			"The balancer hands them back once their share exceeds leader.imbalance.per.broker.percentage.",
	},
	"KafkaController.removePartitionsFromPreferredReplicaElection": {
		writing: "No further request can be made through this znode while it exists, so it is removed whether or not " +
			"the elections succeeded. A new controller does that without checking whether there is one.",
	},

	// Changes of the ISR.
	"KafkaController.processAlterPartition": {
		writing: "A leader knows which followers keep up, but from protocol 2.7 on only the controller writes the " +
			"ISR. It can then refuse a leader that has been replaced.",
		sending: "The leader gets its answer directly. The other brokers need the new ISR only to report it to clients.",
	},
	"KafkaController.processIsrChangeNotification": {
		sending: "A leader has written its ISR to ZooKeeper by itself, and the other brokers learn of that only from " +
			"the controller.",
		writing: "Each notification is removed once it has been read, so that it is handled only once.",
	},

	// Becoming the controller, and resigning.
	"KafkaZkClient.registerControllerAndIncrementControllerEpoch": {
		writing: "Only one broker can create /controller. The epoch rises in the same transaction, so a predecessor " +
			"that is still running can no longer change leaders or assignments.",
	},
	"KafkaController.maybeSetupFeatureVersioning": {
		writing: "Brokers read the cluster's features from /feature, so each new controller makes it match its own protocol.",
	},
	"KafkaZkClient.registerBroker": {
		writing: "Brokers find each other through /brokers/ids, and before protocol 3.0 a stopping broker looks up " +
			"the controller there too. The znode lasts only as long as its session.",
	},
	"KafkaZkClient.deleteLogDirEventNotifications": {
		writing: "A new controller reads every state anew and contacts every broker, which makes older notifications redundant.",
	},
	"KafkaController.onControllerFailover": {
		writing: replicaOnKstateReason,
		sending: "The brokers must know who is up before they are told to follow a leader. The request also shows " +
			"them the new epoch, after which they reject the old controller.",
		partitionsTo(model.OnlinePartition): "The last controller left a request for a preferred election unfinished.",
	},
	"ReplicaStateMachine.startup": {
		replicasTo(model.OnlineReplica): "A new controller can't know what its predecessor managed to send, so it " +
			"tells every live broker about all of its replicas again.",
		replicasTo(model.OfflineReplica): "These brokers are down, and the last controller may not have lived to " +
			"take them out of the ISRs.",
	},
	"PartitionStateMachine.startup": {
		partitionsTo(model.OnlinePartition): "These partitions have no live leader, perhaps because it was on the " +
			"broker of the last controller.",
	},
	"KafkaController.triggerControllerMove": {
		writing: "The controller has hit an error that it can't recover from. Giving up the role lets another one " +
			"start afresh from ZooKeeper.",
	},

	// Other requests.
	"KafkaController.processAllocateProducerIds": {
		writing: "Producer ids must be unique in the cluster. Brokers get them in blocks, so that few need a write to ZooKeeper.",
	},
	"KafkaController.processFeatureUpdates": {
		writing: "Every broker watches /feature, so one write changes the features for the whole cluster.",
	},
}

// Reasons that occur more than once in the table.
const (
	replicaOnKstateReason = "A broker has assigned a replica to kstate, which holds no logs. " +
		"It is replaced or dropped before the partition gets a leader."
	initialLeaderReason = "Without a state znode there is no ISR, so the first live replica leads, " +
		"and all live replicas count as in sync. " +
		"That is safe for a new partition, but if the znode was lost, so are the records that this replica lacks."
	epochBumpReason = "A broker ignores a partition's new state unless the leader epoch is newer. " +
		"So the epoch rises whenever the controller announces a reassignment's replicas, even though the leader stays."
)

// failedTransitionReason is the reason for a step that only records a failed transition.
const failedTransitionReason = "A transition that fails is logged in state-change.log " +
	"and leaves the old state in place. " +
	"Kafka goes on with the rest of the event, and tries again only if a later event calls for it."

// strategyReasons explains the rule by which each strategy chooses a leader.
var strategyReasons = map[model.Strategy]string{
	model.OfflineStrategy: "The first assigned replica that is live and in the ISR wins, because only the ISR is " +
		"sure to have every committed record.",
	model.OfflineUncleanStrategy: "If no member of the ISR is live, the first live replica wins. That gives up the " +
		"records it lacks, to make the partition available.",
	model.ReassignStrategy: "The first target replica that is live and in the ISR wins.",
	model.PreferredStrategy: "Only the first assigned replica can win, if it is live and in the ISR. Assignments " +
		"spread those first places over the brokers, so this evens out the load.",
	model.ControlledShutdownStrategy: "The first assigned replica that is in the ISR, and whose broker is up and not " +
		"shutting down, wins.",
}

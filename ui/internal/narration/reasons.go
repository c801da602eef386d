package narration

import (
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// This file holds the reasons for which Kafka's controller takes each of its steps.

// An action is what a step does, as far as that decides its reason. The steps of a state machine are told apart by
// their target state, and all others by their effect.
type action struct {
	to     graph.State
	effect effectKind
}

type effectKind uint8

const (
	noEffect effectKind = iota
	writeEffect
	sendEffect
	replyEffect
	queueEffect // a topic enters or leaves the deletion queue
)

var (
	writing  = action{effect: writeEffect}
	sending  = action{effect: sendEffect}
	replying = action{effect: replyEffect}
	queueing = action{effect: queueEffect}
)

func partitionsTo(s model.PartitionState) action { return action{to: graph.OfPartitions(s)} }

func replicasTo(s model.ReplicaState) action { return action{to: graph.OfReplicas(s)} }

// reasons holds the purpose of each action, by the method of Kafka's that orders it.
var reasons = map[string]map[action]string{
	// Deleting a topic.
	"KafkaController.processTopicDeletion": {
		queueing: "Elections and reassignments skip a queued topic, so nothing revives it halfway. The queue is only in " +
			"memory, and the next controller would rebuild it from /admin/delete_topics.",
		writing: "A request that can never be carried out is removed: either its topic doesn't exist, or " +
			"delete.topic.enable is false.",
	},
	"TopicDeletionManager.init": {
		queueing: "The deletion queue died with the last controller, so this one rebuilds it from /admin/delete_topics. Each " +
			"deletion then starts from the beginning.",
		writing: "With delete.topic.enable=false, a new controller discards the deletion requests that it finds.",
	},
	"TopicDeletionManager.onTopicDeletion": {
		partitionsTo(model.OfflinePartition): "Only an offline partition can be removed, so it passes through this state " +
			"although its leader is still serving.",
		partitionsTo(model.NonExistentPartition): "Clients must stop using a topic before its logs go. The brokers are then " +
			"told that its leader is -2, which makes them drop it from their metadata.",
		sending: "Every attempt at a deletion announces it again, with -2 as the leader, so that no broker keeps the " +
			"topic in its metadata.",
	},
	"TopicDeletionManager.onPartitionDeletion": {
		replicasTo(model.ReplicaDeletionIneligible): "Only a replica's own broker can delete its log, and that broker or its " +
			"log directory is down. The topic waits with no timeout, so that no stale log is left behind.",
		replicasTo(model.OfflineReplica): "A replica can be deleted only once it is offline. Its broker stops fetching but " +
			"keeps the log, and the replica leaves the ISR unless it is the last member.",
		replicasTo(model.ReplicaDeletionStarted): "The logs are on the brokers' disks, so the controller can only ask. It " +
			"goes on with other events meanwhile, and this state marks the replicas that still owe it an answer.",
	},
	"TopicDeletionManager.completeReplicaDeletion": {
		replicasTo(model.ReplicaDeletionSuccessful): "A topic is gone only when all of its replicas are, so each answer is " +
			"remembered. The broker has only renamed the log's directory, and removes the files later.",
	},
	"TopicDeletionManager.failReplicaDeletion": {
		replicasTo(model.ReplicaDeletionIneligible): "The broker has returned an error or gone down, so the log may still " +
			"exist. The topic is set aside, rather than retried in a loop.",
	},
	"TopicDeletionManager.retryDeletionForIneligibleReplicas": {
		replicasTo(model.OfflineReplica): "No answer is outstanding, so this attempt is over. The replicas that it could not " +
			"delete go back to the state from which the next attempt starts.",
	},
	"TopicDeletionManager.completeDeleteTopic": {
		replicasTo(model.NonExistentReplica): "Every replica has been deleted, so the controller has nothing left to track.",
		writing:                              whyZnodesGoLast,
		queueing:                             whyZnodesGoLast,
	},

	// Creating a topic, or adding partitions to one.
	"KafkaController.processTopicIds": {
		writing: "An id tells a topic apart from an earlier one of the same name. The controller supplies one if the " +
			"topic's znode has none.",
	},
	"KafkaController.processPartitionModifications": {
		writing: "A topic that is being deleted can't get more partitions, so the controller puts its old assignment back.",
	},
	"KafkaController.onNewPartitionCreation": {
		partitionsTo(model.NewPartition): "The topic's znode only lists replicas. This state marks a partition that has " +
			"never had a leader, and so has no ISR to elect one from.",
		replicasTo(model.NewReplica): "The state machines track partitions and replicas separately. No broker can be told " +
			"about these replicas yet, because there is no leader to follow.",
		partitionsTo(model.OnlinePartition): whyFirstLeader,
		replicasTo(model.OnlineReplica): "The election has already told the live brokers to create these replicas, so this " +
			"only completes the controller's bookkeeping.",
	},
	"ZkPartitionStateMachine.initializeLeaderAndIsrForPartitions": {
		partitionsTo(model.OnlinePartition): whyFirstLeader,
	},

	// A broker or a log directory fails.
	"KafkaController.onReplicasBecomeOffline": {
		partitionsTo(model.OfflinePartition): "Their leader has lost its broker or its log directory. The election that " +
			"follows looks only at partitions that are offline or new.",
		partitionsTo(model.OnlinePartition): "Clients can't use a partition without a leader, so the election comes before " +
			"any other cleanup. It retries every offline partition, not only those of this failure.",
		replicasTo(model.OfflineReplica): "A write with acks=all waits for the whole ISR, so a lost replica must leave it. " +
			"The last member stays, as the one replica that is known to have every committed record.",
		sending: "No leader was lost, so no election has spread the news. Every broker still needs to know which brokers " +
			"are up, because clients ask any of them.",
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
		sending: "The other brokers need the new one's address. It needs the whole cluster's metadata itself, before it is " +
			"told to follow any leader.",
		replicasTo(model.OnlineReplica): "A broker serves none of its logs until it is told who leads them. Its replicas " +
			"rejoin the ISR later, once their leaders report that they have caught up.",
		partitionsTo(model.OnlinePartition): "The broker that has started may have the last in-sync replica of an offline " +
			"partition, so every partition without a leader gets another election.",
	},
	"KafkaController.processBrokerModification": {
		sending: "A broker has changed its listeners or features, and every broker hands its address out to clients.",
	},

	// A broker shuts down.
	"KafkaController.doControlledShutdown": {
		partitionsTo(model.OnlinePartition): "Leadership moves while the old leader is still running, so clients switch " +
			"over at once instead of waiting for its ZooKeeper session to end.",
		sending: "A follower that kept fetching would be put back into the ISR, so it is stopped first.",
		replicasTo(model.OfflineReplica): "The stopping broker's followers leave the ISR now. Otherwise writes with acks=all " +
			"would wait for them after it has gone.",
	},
	"KafkaController.processControlledShutdown": {
		replying: "The broker waits for this answer, which lists the partitions that it could not hand over. If there are " +
			"any, it asks again a few times and then stops anyway.",
	},

	// Reassigning a partition.
	"KafkaController.updateCurrentReassignment": {
		writing: "The plan is stored first, so that another controller could finish it. Old and new replicas stay assigned " +
			"together until the new ones have caught up.",
	},
	"KafkaController.updateLeaderEpochAndSendRequest": {
		writing: whyEpochRises,
		sending: whyEpochRises,
	},
	"KafkaController.onPartitionReassignment": {
		replicasTo(model.NewReplica): "A new replica starts empty and follows the leader. The old replicas keep serving " +
			"until it has joined the ISR, however long that takes.",
		replicasTo(model.OnlineReplica): "Every target replica is in the ISR now, so the old ones can go without losing a " +
			"record.",
		writing: "The old replicas are dropped from the znode last, because it is the only place where another controller " +
			"could find them to delete them.",
		sending: "Only the partition's own brokers have been told so far, but clients may ask any broker for its replicas.",
	},
	"KafkaController.moveReassignedPartitionLeaderIfRequired": {
		partitionsTo(model.OnlinePartition): "The leader is down or about to lose its replica, so one of the target replicas " +
			"must take over first.",
	},
	"KafkaController.stopRemovedReplicasOfReassignedPartition": {
		replicasTo(model.OfflineReplica): "A replica that is no longer wanted stops fetching and leaves the ISR first, so " +
			"that writes don't wait for it.",
		replicasTo(model.ReplicaDeletionStarted): "The remaining replicas have the records, so this broker's copy only " +
			"takes up space.",
		replicasTo(model.ReplicaDeletionSuccessful): "Unlike a topic deletion, a reassignment doesn't wait for the broker's " +
			"answer. A broker that is down therefore keeps a stray log.",
		replicasTo(model.NonExistentReplica): "The replica is no longer assigned, so the controller has no more use for its state.",
	},
	"KafkaController.maybeRemoveFromZkReassignment": {
		writing: "Tools treat a partition in /admin/reassign_partitions as still moving, and can't submit another plan there " +
			"until the znode is gone. So finished, replaced and invalid entries are taken out.",
	},

	// Elections on request.
	"KafkaController.processReplicaLeaderElection": {
		partitionsTo(model.OnlinePartition): "An election was requested. Kafka never hands leadership back when a broker " +
			"returns, nor gives up records, unless a request or a setting tells it to.",
	},
	"KafkaController.checkAndTriggerAutoLeaderRebalance": {
		partitionsTo(model.OnlinePartition): "A broker leads too few of the partitions that list it first. The balancer " +
			"gives them back when that share exceeds leader.imbalance.per.broker.percentage.",
	},
	"KafkaController.onReplicaElection": {
		sending: "Every broker hands out leaders to clients, so all of them must hear of a change.",
	},
	"KafkaController.removePartitionsFromPreferredReplicaElection": {
		writing: "No further request can be made through this znode while it exists, so it is removed whether or not the " +
			"elections succeeded. A new controller does that without checking whether there is one.",
	},

	// Changes of the ISR.
	"KafkaController.processAlterPartition": {
		writing: "A leader knows which followers keep up, but from protocol 2.7 on only the controller writes the ISR. It " +
			"can then refuse a leader that has been replaced.",
		sending: "The leader gets its answer directly. The other brokers need the new ISR only to report it to clients.",
	},
	"KafkaController.processIsrChangeNotification": {
		sending: "A leader has written its ISR to ZooKeeper by itself, and the other brokers learn of that only from the " +
			"controller.",
		writing: "Each notification is removed once it has been read, so that it is handled only once.",
	},

	// Becoming the controller, and resigning.
	"KafkaZkClient.registerControllerAndIncrementControllerEpoch": {
		writing: "Only one broker can create /controller. The epoch rises in the same transaction and guards every later " +
			"write, which fences a predecessor that is still running.",
	},
	"KafkaController.maybeSetupFeatureVersioning": {
		writing: "Brokers read the cluster's features from /feature, so each new controller makes it match its own protocol.",
	},
	"KafkaController.onControllerFailover": {
		writing: "A new controller reads every state anew and contacts every broker, which makes older notifications redundant.",
		sending: "The brokers must know who is up before they are told to follow a leader. The request also shows them the " +
			"new epoch, after which they reject the old controller.",
		partitionsTo(model.OnlinePartition): "The last controller left a request for a preferred election unfinished.",
	},
	"ReplicaStateMachine.startup": {
		replicasTo(model.OnlineReplica): "A new controller can't know what its predecessor managed to send, so it tells " +
			"every live broker about all of its replicas again.",
		replicasTo(model.OfflineReplica): "These brokers are down, and the last controller may not have lived to take them " +
			"out of the ISRs.",
	},
	"PartitionStateMachine.startup": {
		partitionsTo(model.OnlinePartition): "These partitions have no live leader, perhaps because it was on the broker of " +
			"the last controller.",
	},
	"KafkaController.triggerControllerMove": {
		writing: "The controller has hit an error after which it can't trust its memory. Giving up the role makes the next " +
			"controller read everything anew.",
	},

	// Other requests.
	"KafkaController.processAllocateProducerIds": {
		writing: "Producer ids must be unique in the cluster. Brokers get them in blocks, so that few need a write to ZooKeeper.",
	},
	"KafkaController.processFeatureUpdates": {
		writing: "Every broker watches /feature, so one write changes the features for the whole cluster.",
	},
}

const (
	whyZnodesGoLast = "The znodes outlast the logs, so that another controller could have finished the deletion. The request " +
		"goes last of all, for the same reason."
	whyFirstLeader = "A new partition has no records to lose, so its first live replica leads, and all live replicas start " +
		"out in sync."
	whyEpochRises = "A broker ignores a LeaderAndIsr request unless its leader epoch is newer, so a change of replicas needs " +
		"a new epoch even though the leader stays."
)

// whyRefused is the reason for a step that only records a failed transition.
const whyRefused = "A transition that fails is logged in state-change.log and leaves the old state in place. Kafka goes on " +
	"with the rest of the event, and tries again only if a later event calls for it."

// strategyReasons explains the rule by which each strategy chooses a leader.
var strategyReasons = map[model.Strategy]string{
	model.OfflineStrategy: "The first live replica in the ISR wins, because only the ISR is sure to have every committed record.",
	model.OfflineUncleanStrategy: "If no member of the ISR is live, the first live replica wins. That gives up the records " +
		"it lacks, to make the partition available.",
	model.ReassignStrategy: "The first target replica that is live and in the ISR wins.",
	model.PreferredStrategy: "Only the first assigned replica can win, if it is live and in the ISR. Assignments spread those " +
		"first places over the brokers, so this evens out the load.",
	model.ControlledShutdownStrategy: "The first replica in the ISR wins whose broker is up and not shutting down.",
}

// reasonAt returns the reason for an action, from the innermost call of origin that has one. It returns "" if none has.
func reasonAt(origin *model.Origin, a action) string {
	if origin == nil {
		return ""
	}

	for _, call := range *origin {
		if reason := reasons[call][a]; reason != "" {
			return reason
		}
	}
	return ""
}

// actionOf returns what the step of r does. A write or request counts as part of the transitions that it serves.
func actionOf(r *model.Record) action {
	if t, moves := graph.TransitionOf(r.Step); moves {
		return action{to: t.To}
	}
	if to, found := targetIn(r.Origin); found {
		return action{to: to}
	}

	switch r.Step.(type) {
	case *model.Call:
		return writing
	case *model.Send:
		return sending
	case *model.Reply:
		return replying
	case *model.Mark:
		return queueing
	}
	return action{}
}

// targetIn returns the target state of the innermost call of a state machine in origin, which may be nil.
func targetIn(origin *model.Origin) (graph.State, bool) {
	if origin == nil {
		return graph.State{}, false
	}

	for _, call := range *origin {
		_, name, isMachine := strings.Cut(strings.TrimSuffix(call, ")"), "(")
		if !isMachine {
			continue
		}
		if state, ok := model.PartitionGraph.Parse(name); ok && strings.HasSuffix(name, "Partition") {
			return graph.OfPartitions(state), true
		}
		if state, ok := model.ReplicaGraph.Parse(name); ok {
			return graph.OfReplicas(state), true
		}
	}
	return graph.State{}, false
}

// eventReason returns why the controller handles an event, for a step that has no effect of its own.
func eventReason(e model.Event) string {
	switch e.(type) {
	case *model.TopicDeletion:
		return "Whoever deletes a topic only creates a znode in /admin/delete_topics. The controller watches that path, and does the rest."
	case *model.TopicDeletionStopReplicaResponseReceived:
		return "The controller never blocks on a broker. An answer comes back as an event, and takes its turn in the one queue."
	case *model.TopicChange:
		return "Whoever creates a topic only writes its assignment. The controller watches /brokers/topics to bring it to life."
	case *model.PartitionModifications:
		return "The controller watches each topic's znode for added partitions. Its own writes set off that watch too."
	case *model.BrokerChange:
		return "A broker is up as long as its ephemeral znode exists. The watch doesn't say what changed, so the controller " +
			"compares /brokers/ids with its memory."
	case *model.BrokerModifications:
		return "A running broker can change its listeners, so the controller watches each registration."
	case *model.ControlledShutdownEvent:
		return "A broker that is stopped cleanly first asks the controller to take its partitions off it."
	case *model.ZkPartitionReassignment, *model.ApiPartitionReassignment:
		return "A request only names the target replicas. The controller checks them, and then moves each partition on its own."
	case *model.PartitionReassignmentIsrChange:
		return "A reassignment has no timer. The controller looks at it again whenever the partition's state changes."
	case *model.ListPartitionReassignmentsEvent:
		return "Only the event thread may read the controller's memory, so even a question waits in the queue."
	case *model.ReplicaLeaderElection:
		return "A requested election waits in the same queue as everything else, so it can't race with a broker's failure."
	case *model.AutoPreferredReplicaLeaderElection:
		return "A broker comes back from a restart leading nothing, so a timer checks whether leadership should be handed back."
	case *model.UncleanLeaderElectionEnable, *model.TopicUncleanLeaderElectionEnable:
		return "Unclean election has just been enabled, so partitions that were waiting for an in-sync replica get another election."
	case *model.LeaderAndIsrResponseReceived:
		return "A storage error in this answer is how the controller learns that a replica is on a failed log directory."
	case *model.UpdateMetadataResponseReceived:
		return "Nothing depends on this answer. The controller only logs an error if it has one."
	case *model.LogDirEventNotification:
		return "A broker stays registered when one of its log directories fails, so it reports that through a znode."
	case *model.IsrChangeNotification:
		return "Watching every partition would cost too much, so leaders that write an ISR themselves leave a notification."
	case *model.AlterPartitionReceived:
		return "A leader has seen a follower catch up or fall behind, and needs the controller to change the ISR."
	case *model.AllocateProducerIDsEvent:
		return "A broker needs more producer ids, which the controller hands out so that none is used twice."
	case *model.UpdateFeaturesEvent:
		return "Only the controller knows which features every live broker supports, so it decides on each change."
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect:
		return "Every broker tries to become the controller when there is none. The winner has no memory of the last one, and " +
			"reads everything from ZooKeeper."
	case *model.ControllerChange:
		return "Every broker watches /controller. A controller that no longer finds its own id there must resign."
	case *model.Expire:
		return "/controller went with the session, and another broker may have taken over, so this controller must resign."
	case *model.NewTerm:
		return "Kafka has no way to take a step back, but its controller may die at any step. kstate does the same, and " +
			"starts again from what ZooKeeper holds."
	case *model.ShutdownEventThread:
		return "The controller stops between two events, so that none is left half done. kstate first undoes what it " +
			"wouldn't want its successor to find."
	case *model.OperatorElection:
		return "You asked for this election. Kafka runs most strategies only when an event calls for them, and kstate calls " +
			"the same code directly."
	case *model.OperatorTransition:
		return "You asked for this transition, to see how the state machine rejects it. Kafka has no such event."
	case *model.OperatorTakeover:
		return "You asked kstate to take over. It replaces /controller and raises the epoch, which fences the old controller."
	case *model.ProtocolSettled, *model.SettingsChange:
		return "Kafka's controller reads its settings from its own broker. kstate has none, so it learns them from the others."
	}
	return ""
}

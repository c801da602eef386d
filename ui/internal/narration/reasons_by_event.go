package narration

import "kstate/model"

// eventReason returns why the controller handles an event, for a step that has no effect of its own.
func eventReason(event model.Event) string {
	switch event.(type) {
	// Topics.
	case *model.TopicDeletion:
		return "Whoever deletes a topic only creates a znode in /admin/delete_topics, and the controller does the " +
			"rest. Removing that znode sets off the watch again."
	case *model.TopicDeletionStopReplicaResponseReceived:
		return "The controller never blocks on a broker. An answer comes back as an event, and takes its turn in the one queue."
	case *model.TopicChange:
		return "The controller watches /brokers/topics, and gives each new topic its leaders. The watch also fires " +
			"when a topic's znode is removed."
	case *model.PartitionModifications:
		return "The controller watches each topic's znode for added partitions. Its own writes set off that watch too."

	// Brokers.
	case *model.BrokerChange:
		return "A broker is up as long as its ephemeral znode exists. The watch doesn't say what changed, so the " +
			"controller compares /brokers/ids with its memory."
	case *model.BrokerModifications:
		return "A running broker can change its listeners, so the controller watches each registration."
	case *model.ControlledShutdownEvent:
		return "A broker that is stopped cleanly first asks the controller to take its partitions off it."

	// Reassignments.
	case *model.ZkPartitionReassignment:
		return "The controller reads /admin/reassign_partitions and starts each move that it lists. It also queues " +
			"this event after deleting that znode, to watch for the next plan."
	case *model.ApiPartitionReassignment:
		return "A request only names the target replicas. The controller checks them, and then moves each partition on its own."
	case *model.PartitionReassignmentIsrChange:
		return "A reassignment has no timer. The controller looks at it again whenever the partition's state changes."
	case *model.ListPartitionReassignmentsEvent:
		return "The event thread owns the list of reassignments, so even a question about it waits in the queue."

	// Elections.
	case *model.ReplicaLeaderElection:
		return "A requested election waits in the same queue as everything else. The controller also queues this " +
			"event itself, to watch /admin/preferred_replica_election again."
	case *model.AutoPreferredReplicaLeaderElection:
		return "A restarted broker doesn't get back the leadership that others took over, so a timer checks whether " +
			"to hand it back."
	case *model.UncleanLeaderElectionEnable, *model.TopicUncleanLeaderElectionEnable:
		return "Settings have changed and unclean election is enabled, so partitions that were waiting for an " +
			"in-sync replica get another election."

	// Responses, reports and requests from brokers and clients.
	case *model.LeaderAndIsrResponseReceived:
		return "A storage error in this answer is how the controller learns that a replica is on a failed log directory."
	case *model.UpdateMetadataResponseReceived:
		return "Nothing depends on this answer. The controller only logs an error if it has one."
	case *model.LogDirEventNotification:
		return "A broker stays registered when one of its log directories fails, so it reports that through a znode."
	case *model.IsrChangeNotification:
		return "Watching every partition would cost too much, so leaders that write an ISR themselves leave a notification."
	case *model.AlterPartitionReceived:
		return "A leader has seen a follower catch up or fall behind, and needs the controller to change the ISR. It " +
			"also reports this way that it has recovered from an unclean election."
	case *model.AllocateProducerIDsEvent:
		return "A broker needs more producer ids, which the controller hands out so that none is used twice."
	case *model.UpdateFeaturesEvent:
		return "A feature level must suit every live broker, so the controller checks each change against their registrations."

	// The controller's life cycle.
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect:
		return "Every broker tries to become the controller when there is none. The winner inherits nothing from its " +
			"predecessor, and reads everything from ZooKeeper."
	case *model.ControllerChange:
		return "Every broker watches /controller. A controller that no longer finds its own id there must resign."
	case *model.Expire:
		return "/controller went with the session, and another broker may have taken over, so this controller must resign."
	case *model.NewTerm:
		return "Kafka's controller can't skip a step, but it may die before any of them. kstate acts as if it had, " +
			"and starts again from what ZooKeeper holds."
	case *model.ShutdownEventThread:
		return "The controller stops between two events, so that none is left half done. kstate first undoes what it " +
			"wouldn't want its successor to find."

	// The operator's commands, and kstate's own settings.
	case *model.OperatorElection:
		return "You asked for this election. Kafka runs most strategies only when an event calls for them, and " +
			"kstate calls the same code directly."
	case *model.OperatorTransition:
		return "You asked for this transition, to see how the state machine rejects it. Kafka has no such event."
	case *model.OperatorTakeover:
		return "You asked kstate to take over. It replaces /controller and raises the epoch, which fences the old controller."
	case *model.ProtocolSettled, *model.SettingsChange:
		return "Kafka's controller reads its settings from its own broker. kstate isn't a broker, so it learns them " +
			"from the cluster's brokers."
	}
	return ""
}

package invariants

// An invariant is identified by the number under which its violations are reported, as in "INV26".
//
// The numbers 30, 31 and 34 are checked only by tests. "Until a fault" marks an invariant that is no
// longer checked after a call to Checker.Fault.
type invariant int

// Invariants of the partition and replica state machines.
const (
	// States change only through legal transitions, except when a controller starts.
	invLegalTransitions invariant = 1
	// An online partition has its leader and ISR in memory.
	invOnlineHasLeadership invariant = 2
	// Until a fault, a new partition has no leader and ISR, and no state znode from this controller.
	invNewHasNoLeadership invariant = 3
	// Until a fault, every assigned replica has a state, unless a reassignment is adding it.
	invReplicaHasState invariant = 25
	// Until a fault, after a failover a partition is online exactly if its leader is online.
	// Partitions that are being deleted or reassigned are exempt.
	invOnlineAfterFailover invariant = 32
	// Until a fault, a replica goes offline in the same event as its broker or log directory.
	invFailedReplicaIsOffline invariant = 33
)

// Invariants of elections and of partition state znodes.
const (
	// A write raises the znode's version by one. It also raises the leader epoch by one, unless it
	// stores a broker's AlterPartition request. Both start at 0.
	invEpochRisesByOne invariant = 4
	// A znode's epochs never decrease, and its controller epoch never exceeds /controller_epoch.
	invEpochsNeverDecrease invariant = 5
	// The controller never chooses an empty ISR.
	invISRNotEmpty invariant = 6
	// The controller never chooses a state whose leader is outside the ISR.
	invLeaderInISR invariant = 7
	// An election picks the first eligible replica in assignment order.
	invFirstEligibleWins invariant = 8
	// An unclean election needs permission, is a last resort, and leaves only the leader in the ISR.
	invUncleanElection invariant = 9
	// Only an unclean election starts a leader's recovery, and only the leader can end it.
	invRecoveryState invariant = 10
	// The replica state machine removes at most one ISR member per write, and never the last one. The
	// only change that it makes to the leader is to clear it.
	invISRRemoval invariant = 11
	// Writes are fenced: they depend on the version of /controller_epoch that this controller wrote.
	invWritesAreFenced invariant = 12
	// The znode version in memory never exceeds the actual version.
	invCachedVersion invariant = 28
)

// Invariants of requests to brokers.
const (
	// Until a fault, no requests remain unsent between events.
	invBatchesAreEmpty invariant = 13
	// A batch sends LeaderAndIsr first, then UpdateMetadata, then StopReplica.
	invRequestOrder invariant = 14
	// A LeaderAndIsr request has only states that the controller has read from or written to ZooKeeper.
	invSentStateIsStored invariant = 15
	// A request goes to a registered broker, with the current broker epoch and controller epoch.
	invRequestEpochs invariant = 16
	// A request marks a partition as being deleted exactly if its topic is queued for deletion.
	invDeletionIsAnnounced invariant = 17
	// StopReplica deletes only replicas that the same batch has moved to ReplicaDeletionStarted.
	invDeleteOnlyStarted invariant = 18
)

// Invariants of topic deletion.
const (
	// A topic whose deletion has started is queued for deletion.
	invStartedIsQueued invariant = 19
	// Until a fault, the partitions of a topic whose deletion has started are NonExistentPartition.
	invStartedHasNoPartitions invariant = 20
	// Between events, a replica that is being deleted belongs to a topic that is queued for deletion.
	invDeletedReplicaIsQueued invariant = 21
	// A replica that was deleted successfully can only become NonExistentReplica.
	invDeletedReplicaStaysDeleted invariant = 22
	// A topic's znodes are deleted only after all its replicas.
	invReplicasBeforeTopic invariant = 23
	// A topic's entry in /admin/delete_topics is deleted only after its znode and, until a fault,
	// its config.
	invTopicBeforeMarker invariant = 24
	// If deletion is disabled, no topic is queued. Until a fault, the controller also removes the
	// requests that it sees.
	invDeletionDisabled invariant = 29
)

// Invariants of the controller's metrics.
const (
	// Until a fault, OfflinePartitionCount is correct.
	invOfflineCount invariant = 26
	// PreferredReplicaImbalanceCount is correct.
	invImbalanceCount invariant = 27
)

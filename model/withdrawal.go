package model

// A Withdrawal lists the changes to undo when the operator drops a pending step (see command.DropStep).
// The controller undoes them before it reloads the cluster's state, so that it won't resume an
// abandoned request in its next epoch.
type Withdrawal struct {
	Deletions []string `json:",omitempty"` // the topics whose deletion to withdraw

	// Leaders holds the leaders and ISRs to restore in ZooKeeper because a topic deletion overwrote them.
	Leaders []FormerLeader `json:",omitempty"`

	// Gone lists the brokers to remove from the ISRs, in order. These brokers failed, and the
	// controller hasn't finished handling the failures. They are removed even if they have since
	// restarted, because their logs may be missing the latest records.
	Gone []int32 `json:",omitempty"`

	// Reassignments lists the reassignments to undo, each with the replicas to restore.
	Reassignments []ReassignmentTarget `json:",omitempty"`

	// PreferredElection is set to delete the election request at znode.PreferredReplicaElectionPath.
	PreferredElection bool `json:",omitempty"`

	// These two changes keep the controller from repeating the abandoned work of its own accord.
	// They are made only if command.DropStep.Prevent is set.
	StopBalancer  bool     `json:",omitempty"` // turn off auto.leader.rebalance.enable for this process
	ForbidUnclean []string `json:",omitempty"` // topics for which to set UncleanSetting to false
}

// A FormerLeader holds the leader and ISR to restore for a partition.
type FormerLeader struct {
	TopicPartition
	Leader int32
	ISR    []int32
}

package debugger_test

// The twin test (see twin_test.go) pauses a controller in the middle of some work, called an operation. This
// file lists the operations. Most are about one random partition, twin.partition, or about its topic. The
// methods that they name are in twin_requests_test.go and twin_failovers_test.go.

type operation struct {
	name           string
	prepare        func(*twin) // runs before the pause; may be nil
	begin          func(*twin) // gives the paused controller its work
	favoredChanges []generator // the changes during the pause that are most likely to affect that work

	// With several requests, an effect at the end of the round can't be attributed to an abandoned one.
	hasSeveralRequests bool
}

// Each seed selects an operation by its index.
var operations = []operation{
	opReassignment,
	opOfflineReassignment,
	opEndOfReassignment,
	opPreferredElection,
	opUncleanElection,
	opDeletion,
	opDeletionByZnode,
	opOperatorDeletion,
	opOperatorDeletionAmidFailures,
	opOperatorDeletionAmongClients,
	opRecreation,
	opSecondDeletion,
	opUnmarkedDeletion,
	opInheritedDeletion,
	opInheritedBlockedDeletion,
	opNewTopicReassignment,
	opRequestByZnode,
	opShutdown,
	opBrokerChange,
	opUncleanFailover,
}

// A change that is listed several times is that much more likely.
var (
	brokerChanges  = []generator{genKill, genStart, genPowerCycle}
	isrChanges     = []generator{genBehavior, genBehavior, genBehavior, genPowerCycle}
	clientRequests = []generator{genDeletion, genReassignment, genCancellation, genElection, genRequestByZnode}
)

var opReassignment = operation{
	name:           "a reassignment",
	begin:          (*twin).requestReassignment,
	favoredChanges: brokerChanges,
}

var opOfflineReassignment = operation{
	name:           "a reassignment of an offline partition",
	prepare:        (*twin).takePartitionOffline,
	begin:          (*twin).requestReassignment,
	favoredChanges: []generator{genSetUnclean, genStart},
}

// The new replicas catch up, so the controller can finish a reassignment that began earlier.
var opEndOfReassignment = operation{
	name:           "the end of a reassignment",
	prepare:        (*twin).requestReassignment,
	begin:          (*twin).letFollowersCatchUp,
	favoredChanges: brokerChanges,
}

var opPreferredElection = operation{
	name:           "a preferred election",
	prepare:        (*twin).letFollowersCatchUp,
	begin:          (*twin).requestPreferredElection,
	favoredChanges: brokerChanges,
}

var opUncleanElection = operation{
	name:           "an unclean election",
	prepare:        (*twin).takePartitionOffline,
	begin:          (*twin).requestUncleanElection,
	favoredChanges: brokerChanges,
}

var opDeletion = operation{
	name:           "a deletion through the admin API",
	prepare:        (*twin).letFollowersCatchUp,
	begin:          (*twin).requestDeletion,
	favoredChanges: isrChanges,
}

var opDeletionByZnode = operation{
	name:           "a deletion by znode",
	begin:          (*twin).deleteByZnode,
	favoredChanges: isrChanges,
}

var opOperatorDeletion = operation{
	name:           "the operator's deletion",
	prepare:        (*twin).letFollowersCatchUp,
	begin:          (*twin).deleteAsOperator,
	favoredChanges: isrChanges,
}

// The ISRs stay as the random past has left them, and brokers tend to die and start during the pause.
var opOperatorDeletionAmidFailures = operation{
	name:           "the operator's deletion amid broker failures",
	begin:          (*twin).deleteAsOperator,
	favoredChanges: brokerChanges,
}

var opOperatorDeletionAmongClients = operation{
	name:               "the operator's deletion between two client requests",
	prepare:            (*twin).letFollowersCatchUp,
	begin:              (*twin).deleteBetweenClientRequests,
	favoredChanges:     clientRequests,
	hasSeveralRequests: true,
}

var opRecreation = operation{
	name:           "the creation of a topic that was just deleted",
	prepare:        (*twin).startAllBrokers,
	begin:          (*twin).deleteAndRecreate,
	favoredChanges: clientRequests,
}

// An earlier deletion of the topic erased some of its logs before it was cancelled.
var opSecondDeletion = operation{
	name:           "a deletion after a cancelled one",
	prepare:        (*twin).cancelBlockedDeletion,
	begin:          (*twin).deleteUntilLogsErased,
	favoredChanges: isrChanges,
}

// An earlier deletion of the topic has lost its znode, but is still queued in the controller's memory.
var opUnmarkedDeletion = operation{
	name:           "a deletion whose znode was removed",
	prepare:        (*twin).unmarkBlockedDeletion,
	begin:          (*twin).deleteAsOperator,
	favoredChanges: brokerChanges,
}

// The pause is in a failover. The new epoch inherits a deletion, and gets the request for another.
var opInheritedDeletion = operation{
	name:           "a failover during a deletion",
	prepare:        (*twin).failOverDuringDeletion,
	begin:          (*twin).deleteAnotherTopic,
	favoredChanges: brokerChanges,
}

// The same, but the inherited deletion has erased some logs, and is waiting for a dead broker.
var opInheritedBlockedDeletion = operation{
	name:           "a failover during a blocked deletion",
	prepare:        (*twin).failOverDuringBlockedDeletion,
	begin:          (*twin).deleteAnotherTopic,
	favoredChanges: clientRequests,
}

var opNewTopicReassignment = operation{
	name:           "a reassignment of a new topic",
	begin:          (*twin).createAndReassign,
	favoredChanges: clientRequests,
}

var opRequestByZnode = operation{
	name:           "a reassignment or election by znode",
	begin:          (*twin).requestByZnode,
	favoredChanges: brokerChanges,
}

var opShutdown = operation{
	name:           "a controlled shutdown",
	begin:          (*twin).shutDownAnyBroker,
	favoredChanges: brokerChanges,
}

var opBrokerChange = operation{
	name:           "a broker's death or start",
	begin:          (*twin).toggleAnyBroker,
	favoredChanges: brokerChanges,
}

// The leader dies while it is alone in the ISR, and the topic allows unclean elections.
var opUncleanFailover = operation{
	name:           "an automatic unclean election",
	prepare:        (*twin).prepareUncleanFailover,
	begin:          (*twin).killLeader,
	favoredChanges: []generator{genUnsetUnclean, genStart, genPowerCycle},
}

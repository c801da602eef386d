package rules

import (
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/finding"
)

// A knownCluster is what the rules know about a cluster. It answers their questions from either the
// znodes and the brokers' responses, or a controller's in-memory state. It has no access to the code that
// builds remedies and explanations. Its methods are in known_*.go.
//
// The func fields hold results that several rules need. Each is computed on its first call, by the
// function that prepare assigns to it, whose comment has the details.
type knownCluster struct {
	input        // the data itself, such as c.view and c.znodes; see known_input.go
	facts  Facts // what the znodes' contents don't show
	minISR *state.MinISR

	// The cluster as a whole.
	indexedZnodes     func() *znodeIndex
	clusterFindings   func() []finding.Finding
	controllerProblem func() Kind // why there is no working controller, or ""
	protocol          func() model.InterBrokerProtocol
	localAddresses    func() map[int32]localAddress // advertised addresses such as localhost, by broker
	rackCount         func() int

	// Topics. The maps are keyed by topic name.
	topics                func() []state.TopicStatus
	orphanedSettings      func() []string                 // topics that have a config znode but don't exist
	topicsWithoutISRs     func() map[string]bool          // pasted tool output shows no leaders or ISRs for these
	usualReplicaCounts    func() map[string]int           // estimated replication factor before any reassignment
	halfDeletedTopics     func() map[string]state.Verdict // the deletion began, but its request was removed
	topicsAtRiskOfErasure func() map[string]bool          // possibly half deleted, and partly offline

	// Leaders and elections.
	electionFailure     func() (model.TopicPartition, error) // a partition whose config makes elections fail
	inElectionRequest   func() map[model.TopicPartition]bool // a preferred election is pending for these
	skew                func() leaders.Skew                  // how unevenly leadership is spread
	electionWorsensSkew func() bool                          // a preferred election would make it clearly less even
	concentratedTopics  func() map[string]bool               // a preferred election would leave these with one leader

	// Replication and reassignments, which are also called moves.
	replication           func() *replicationSummary
	isolatedLeaders       func() map[int32]bool                // leaders that probably cause their followers' lag
	stalls                func() stallIndex                    // stalled replicas, grouped by likely cause
	inReassignmentRequest func() map[model.TopicPartition]bool // listed in /admin/reassign_partitions
	throttleWriteTimes    func() []int64                       // when each throttled, moving topic's config was written
	throttleBacklogs      func() map[throttleID][]int64        // the bytes that each throttled replica has yet to fetch
	growthRateOfMoves     func() throttle.Rate                 // how fast the moving partitions grow in total
	strandedMoves         func() strandedMoves                 // moves that wait for a new replica whose broker is down

	// Lost state and lost records.
	rolledBackPartitions func() []state.ReportedPartition        // their state znodes seem to come from a backup
	forgottenDeletions   func() []state.Loss                     // losses caused by unfinished deletions
	logsToRescue         func() survivingLogs                    // logs of half-deleted topics that may still exist
	lastCopyHolders      func() map[model.TopicPartition][]int32 // replicas that may have what the leader has lost

	// Caches that are filled one entry at a time.
	findingKeys       map[Kind]map[string]bool // see HasResolved
	assignmentDiffers map[string]bool          // by topic; see citeTopic
	lastSettings      decodedTopicSettings     // see topicSettings
}

// prepare sets up the lazily computed results and the caches. c.input must be set.
func (c *knownCluster) prepare() {
	c.minISR = c.configLookup.MinISR()

	c.indexedZnodes = sync.OnceValue(c.indexZnodes)
	c.clusterFindings = sync.OnceValue(c.runClusterRules)
	c.controllerProblem = sync.OnceValue(c.findControllerProblem)
	c.protocol = sync.OnceValue(c.interBrokerProtocol)
	c.localAddresses = sync.OnceValue(c.findLocalAddresses)
	c.rackCount = sync.OnceValue(c.countRacks)

	c.topics = sync.OnceValue(c.listTopics)
	c.orphanedSettings = sync.OnceValue(c.findOrphanedSettings)
	c.topicsWithoutISRs = sync.OnceValue(c.findTopicsWithoutISRs)
	c.usualReplicaCounts = sync.OnceValue(c.countUsualReplicas)
	c.halfDeletedTopics = sync.OnceValue(c.findHalfDeleted)
	c.topicsAtRiskOfErasure = sync.OnceValue(c.findTopicsAtRiskOfErasure)

	c.electionFailure = sync.OnceValues(c.findElectionFailure)
	c.inElectionRequest = sync.OnceValue(c.partitionsInElectionRequest)
	c.skew = sync.OnceValue(func() leaders.Skew { return leaders.SkewOf(c.view) })
	c.electionWorsensSkew = sync.OnceValue(func() bool { return leaders.PreferredIsLessEven(c.view) })
	c.concentratedTopics = sync.OnceValue(c.findConcentratedTopics)

	c.replication = sync.OnceValue(c.measureReplication)
	c.isolatedLeaders = sync.OnceValue(c.findIsolatedLeaders)
	c.stalls = sync.OnceValue(c.findStalls)
	c.inReassignmentRequest = sync.OnceValue(c.partitionsInReassignmentRequest)
	c.throttleWriteTimes = sync.OnceValue(c.findThrottleWriteTimes)
	c.throttleBacklogs = sync.OnceValue(c.measureThrottleBacklogs)
	c.growthRateOfMoves = sync.OnceValue(c.measureGrowthOfMoves)
	c.strandedMoves = sync.OnceValue(c.findStrandedMoves)

	c.rolledBackPartitions = sync.OnceValue(c.findRolledBack)
	c.forgottenDeletions = sync.OnceValue(c.findForgottenDeletions)
	c.logsToRescue = sync.OnceValue(c.findLogsToRescue)
	c.lastCopyHolders = sync.OnceValue(c.findLastCopies)

	c.findingKeys = map[Kind]map[string]bool{}
	c.assignmentDiffers = map[string]bool{}
}

package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/finding"
)

// Values of Cause.Kind, in addition to the finding kinds and the keywords of package state.
const (
	ReplicaDeletionUnanswered = "replica-deletion-unanswered" // the broker never confirmed the deletion
	DeletionInterrupted       = "deletion-interrupted"        // an error ended the event that was deleting the topic
	TopicMarkedIneligible     = "leftover-ineligible-mark"    // the topic is still marked, although the reason is gone
	BrokerNotRegistered       = "broker-not-registered"
	BrokerShuttingDown        = "broker-shutting-down"
	OfflineLogDir             = "offline-log-dir"
	NotInISR                  = "not-in-isr"
	NotAssigned               = "not-assigned"
	LeaderImbalance           = "leader-imbalance" // over the threshold for automatic leader balancing
	WaitsForBroker            = "waits-for-broker"
	BrokerNotAnswering        = "broker-not-answering" // no response for model.SilentAfter or longer
)

// A knownCluster answers questions about a cluster, using either its znodes and broker responses or
// a controller's in-memory state. It has no access to the code that builds remedies and
// explanations. Its methods are in known_*.go.
//
// The func fields hold results that several rules need. Each is computed once, on its first call,
// by the function that prepare assigns to it.
type knownCluster struct {
	input
	facts  Facts
	minISR *state.MinISR

	// The cluster as a whole.
	indexedZnodes     func() *znodeIndex
	clusterFindings   func() []finding.Finding
	controllerTrouble func() Kind
	protocol          func() model.InterBrokerProtocol
	localAddresses    func() map[int32]localAddress
	rackCount         func() int

	// Topics.
	topics            func() []state.TopicStatus
	orphanedSettings  func() []string
	topicsWithoutISRs func() map[string]bool
	usualReplicas     func() map[string]int
	halfDeleted       func() map[string]state.Verdict
	doubtfulOutages   func() map[string]bool

	// Leaders and elections.
	electionFailure     func() (model.TopicPartition, error)
	electionsRequested  func() map[model.TopicPartition]bool
	skew                func() leaders.Skew
	electionWorsensSkew func() bool // a preferred election would make leadership clearly less even
	concentratedTopics  func() map[string]bool

	// Replication and reassignments.
	replication      func() *replicationSummary
	isolatedLeaders  func() map[int32]bool
	stalls           func() replicationStalls
	movesRequested   func() map[model.TopicPartition]bool
	runningThrottles func() []int64
	throttleBacklogs func() map[throttleID][]int64
	growthOfMoves    func() throttle.Rate
	strandedMoves    func() strandedMoves

	// Lost state and lost records.
	rolledBack         func() []state.ReportedPartition
	forgottenDeletions func() []state.Loss
	logsToRescue       func() awaitedLogs
	lastCopies         func() map[model.TopicPartition][]int32

	// Caches that are filled one entry at a time.
	findingKeys       map[Kind]map[string]bool // see Reached
	assignmentDiffers map[string]bool          // by topic; see citeTopic
	lastSettings      decodedTopicSettings     // see topicSettings
}

// Facts holds the information that the rules need in addition to the znodes' contents. Every field
// is optional.
type Facts struct {
	Snapshot        *state.Snapshot    // for zxids, and for remedies that edit znodes
	StartupBlockers []state.ZnodeError // the znodes that would keep every controller from starting
	Losses          []state.Loss       // the losses that kstate saw happen while it was running
	Chroots         []string           // the other chroots under which the source has a cluster

	// Written and Created return the time at which a znode was last written or was created, in Unix
	// milliseconds. They return 0 if the time is unknown.
	Written func(path string) int64
	Created func(path string) int64

	// ObjectionToStop says in one clause why kstate check --if-down rejects stopping a broker
	// regardless of its partitions, and of the findings about the cured brokers. It returns "" if there
	// is no such reason.
	ObjectionToStop func(id int32, cured ...int32) string

	// Only the dashboard knows these.
	Stopped   []int32 // brokers that were seen to stop but are still registered
	LongStale []int32 // brokers whose metadata has been stale for BusyFor without interruption
	Drained   map[int32]finding.Drain
	Hold      Hold
	Blockers  Blockers
}

// prepare sets up the lazily computed results and the caches. c.input must be set.
func (c *knownCluster) prepare() {
	c.minISR = c.settings.MinISR()

	c.indexedZnodes = sync.OnceValue(c.indexZnodes)
	c.clusterFindings = sync.OnceValue(c.runClusterRules)
	c.controllerTrouble = sync.OnceValue(c.classifyController)
	c.protocol = sync.OnceValue(c.parseProtocol)
	c.localAddresses = sync.OnceValue(c.findLocalAddresses)
	c.rackCount = sync.OnceValue(c.countRacks)

	c.topics = sync.OnceValue(c.listTopics)
	c.orphanedSettings = sync.OnceValue(c.findOrphanedSettings)
	c.topicsWithoutISRs = sync.OnceValue(c.findTopicsWithoutISRs)
	c.usualReplicas = sync.OnceValue(c.countUsualReplicas)
	c.halfDeleted = sync.OnceValue(c.findHalfDeleted)
	c.doubtfulOutages = sync.OnceValue(c.findDoubtfulOutages)

	c.electionFailure = sync.OnceValues(c.failingElection)
	c.electionsRequested = sync.OnceValue(c.findElecting)
	c.skew = sync.OnceValue(func() leaders.Skew { return leaders.SkewOf(c.view) })
	c.electionWorsensSkew = sync.OnceValue(func() bool { return leaders.PreferredIsLessEven(c.view) })
	c.concentratedTopics = sync.OnceValue(c.findConcentratedTopics)

	c.replication = sync.OnceValue(c.measureReplication)
	c.isolatedLeaders = sync.OnceValue(c.findIsolatedLeaders)
	c.stalls = sync.OnceValue(c.findStalls)
	c.movesRequested = sync.OnceValue(c.findMovesRequested)
	c.runningThrottles = sync.OnceValue(c.findRunningThrottles)
	c.throttleBacklogs = sync.OnceValue(c.measureThrottleBacklogs)
	c.growthOfMoves = sync.OnceValue(c.measureGrowthOfMoves)
	c.strandedMoves = sync.OnceValue(c.findStrandedMoves)

	c.rolledBack = sync.OnceValue(c.findRolledBack)
	c.forgottenDeletions = sync.OnceValue(c.findForgottenDeletions)
	c.logsToRescue = sync.OnceValue(c.findLogsToRescue)
	c.lastCopies = sync.OnceValue(c.findLastCopies)

	c.findingKeys = map[Kind]map[string]bool{}
	c.assignmentDiffers = map[string]bool{}
}

// sortedKeys returns the keys of m in ascending order.
func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

// isOrAre returns the form of "to be" that agrees with a subject of n items.
func isOrAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// capitalizeFirst capitalizes the first letter of the given text. The text must not begin with a
// case-sensitive name.
func capitalizeFirst(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// maxItemsShown is the most items that a message lists before it abbreviates the rest.
const maxItemsShown = 12

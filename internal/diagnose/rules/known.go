package rules

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// Words for causes that the lists of tree files have no word for.
const (
	ReplicaDeletionUnanswered = "replica-deletion-unanswered" // the broker never confirmed it
	DeletionInterrupted       = "deletion-interrupted"        // an error ended the event that was deleting the topic
	TopicMarkedIneligible     = "leftover-ineligible-mark"    // the reason is gone, the mark is not
	BrokerNotRegistered       = "broker-not-registered"
	BrokerShuttingDown        = "broker-shutting-down"
	OfflineLogDir             = "offline-log-dir"
	NotInISR                  = "not-in-isr"
	NotAssigned               = "not-assigned"
	LeaderImbalance           = "leader-imbalance" // over the limit of automatic balancing
	WaitsForBroker            = "waits-for-broker"
	BrokerNotAnswering        = "broker-not-answering" // for model.SilentAfter or longer
)

// A knownCluster answers questions about a cluster, using either its znodes and broker responses or
// a controller's in-memory state. It has no access to the code that builds remedies and
// explanations. Its methods are in known_*.go.
type knownCluster struct {
	input
	facts  Facts
	minISR *state.MinISR

	// What several rules need is worked out once, when the first one asks.
	kept               func() *keptZnodes
	clusterFindings    func() []model.Finding // each explanation needs them
	topics             func() []state.TopicStatus
	replication        func() *replicationSummary
	controllerTrouble  func() Kind
	failing            func() (model.TopicPartition, error) // see failingElection
	throttleBacklogs   func() map[throttleID][]int64
	electing           func() map[model.TopicPartition]bool
	movesRequested     func() map[model.TopicPartition]bool
	runningThrottles   func() []int64
	orphanedSettings   func() []string
	localAddresses     func() map[int32]localAddress
	protocol           func() model.InterBrokerProtocol
	rackCount          func() int
	skew               func() leaders.Skew
	electionSkews      func() bool // a preferred election would make the leaders clearly less even
	concentratedTopics func() map[string]bool
	topicsWithoutISRs  func() map[string]bool
	isolatedLeaders    func() map[int32]bool
	usualReplicas      func() map[string]int
	stalls             func() replicationStalls
	rolledBack         func() []state.ReportedPartition
	lastCopies         func() map[model.TopicPartition][]int32
	halfDeleted        func() map[string]state.Verdict
	findingKeys        map[Kind]map[string]bool // of findings; see Reached
	assignmentDiffers  map[string]bool          // by topic; see atTopic
	lastSettings       struct {
		topic  string
		data   []byte
		values map[string]string
	}
}

// Facts holds the information that the rules need in addition to the znodes' contents. Every field
// is optional.
type Facts struct {
	Snapshot        *state.Snapshot         // for remedies that edit znodes
	StartupBlockers []state.ZnodeError      // the znodes that would keep every controller from starting
	Losses          []state.Loss            // that a running kstate has seen happen
	Chroots         []string                // where else the source has a cluster
	Written         func(path string) int64 // when a znode was last written, in ms since 1970; 0 if that is not known
	Created         func(path string) int64 // the same for its creation
	// ObjectionToStop says why kstate check --if-down refuses a broker whatever its partitions are; empty if it does not.
	ObjectionToStop func(id int32) string

	// Only the dashboard knows these.
	Stopped   []int32 // brokers that are still registered, and were seen to stop
	LongStale []int32 // brokers whose metadata has been stale for BusyFor without interruption
	Drained   map[int32]model.Drain
	Hold      Hold
	Blockers  Blockers
}

func (c *knownCluster) prepare() {
	c.minISR = c.settings.MinISR()
	c.kept, c.topics = sync.OnceValue(c.indexZnodes), sync.OnceValue(c.listTopics)
	c.clusterFindings, c.replication = sync.OnceValue(c.runClusterRules), sync.OnceValue(c.measureReplication)
	c.controllerTrouble, c.failing = sync.OnceValue(c.classifyController), sync.OnceValues(c.failingElection)
	c.localAddresses, c.rackCount = sync.OnceValue(c.findLocalAddresses), sync.OnceValue(c.countRacks)
	c.skew = sync.OnceValue(func() leaders.Skew { return leaders.SkewOf(c.view) })
	c.electionSkews = sync.OnceValue(func() bool { return leaders.PreferredIsLessEven(c.view) })
	c.concentratedTopics = sync.OnceValue(c.findConcentratedTopics)
	c.stalls, c.lastCopies = sync.OnceValue(c.findStalls), sync.OnceValue(c.findLastCopies)
	c.electing = sync.OnceValue(c.findElecting)
	c.movesRequested = sync.OnceValue(c.findMovesRequested)
	c.runningThrottles = sync.OnceValue(c.findRunningThrottles)
	c.rolledBack = sync.OnceValue(c.findRolledBack)
	c.halfDeleted = sync.OnceValue(c.findHalfDeleted)
	c.protocol = sync.OnceValue(c.parseProtocol)
	c.findingKeys = map[Kind]map[string]bool{}
	c.assignmentDiffers = map[string]bool{}
	c.throttleBacklogs, c.orphanedSettings = sync.OnceValue(c.measureThrottleBacklogs), sync.OnceValue(c.findOrphanedSettings)
	c.topicsWithoutISRs = sync.OnceValue(c.findTopicsWithoutISRs)
	c.isolatedLeaders = sync.OnceValue(c.findIsolatedLeaders)
	c.usualReplicas = sync.OnceValue(c.countUsualReplicas)
}

func (c *knownCluster) traits() engine.BrokerTraits { return c.given().Traits(c.release()) }

// topicSettings returns a topic's config overrides. The caller must not modify the map. The last
// result is cached, because several rules request it in a row and consecutive topics usually have
// the same config.
func (c *knownCluster) topicSettings(topic string) map[string]string {
	if last := &c.lastSettings; last.topic != topic {
		if data := c.settings.Own(topic); !bytes.Equal(data, last.data) {
			last.data = data
			last.values, _ = model.DecodeConfig("", data) // ConfigUnparsable reports an error
		}
		last.topic = topic
	}
	return c.lastSettings.values
}

func sorted[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

func is(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// sentence capitalizes the first letter of the given text. The text must not begin with a
// case-sensitive name.
func sentence(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

func brokers(list []int32) string { return state.NameBrokers(list) }

const numbersShown = 12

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

// Checker applies the rules to a cluster: to what its znodes show, or to a controller's memory. It is for
// one goroutine, and the cluster must not change while it is in use.
type Checker struct {
	input
	facts  Facts
	minISR *state.MinISR

	// What several rules need is worked out once, when the first one asks.
	kept                 func() *keptZnodes
	clusterFindings      func() []model.Finding // each explanation needs them
	topics               func() []state.TopicStatus
	replication          func() *replicationSeen
	controllerTrouble    func() Kind
	failing              func() (model.TopicPartition, error) // see failingElection
	harmByController     func() *model.Finding
	backlogs             func() map[throttledSide][]int64
	electing             func() map[model.TopicPartition]bool
	runningThrottles     func() []int64
	orphanedSettings     func() []string
	stoppingBrokers      func() []model.Finding
	localAddresses       func() map[int32]localAddress
	protocol             func() model.InterBrokerProtocol
	rackCount            func() int
	skew                 func() leaders.Skew
	leaderlessPartitions func() []leaderless
	topicsWithoutISRs    func() map[string]bool
	desertedLeaders      func() map[int32]bool
	usualReplicas        func() map[string]int
	stateless            func() []model.TopicPartition
	blockages            func() blockages
	rolledBack           func() []state.Belief
	lastCopies           func() map[model.TopicPartition][]int32
	starts               func() []Proposal
	bootstrap            func() string            // see findBootstrap
	subjects             map[Kind]map[string]bool // of findings; see Reached
	cures                map[*blockage][]Plan
	lastSettings         struct {
		topic  string
		data   []byte
		values map[string]string
	}
}

// Facts are what the rules need besides the content of the znodes. Each may be missing.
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
	Stopped []int32 // brokers that are still registered, and were seen to stop
	Drained map[int32]model.Drain
	Hold    Hold
}

// With adds facts. Call it before anything else.
func (c *Checker) With(facts Facts) *Checker {
	c.facts = facts
	return c
}

// WithLosses is With for Facts.Losses alone.
func (c *Checker) WithLosses(losses []state.Loss) *Checker {
	c.facts.Losses = losses
	return c
}

func (c *Checker) prepared() *Checker {
	c.minISR = c.settings.MinISR()
	c.kept, c.topics = sync.OnceValue(c.indexZnodes), sync.OnceValue(c.listTopics)
	c.clusterFindings, c.replication = sync.OnceValue(c.runClusterRules), sync.OnceValue(c.measureReplication)
	c.controllerTrouble, c.failing = sync.OnceValue(c.classifyController), sync.OnceValues(c.failingElection)
	c.localAddresses, c.rackCount = sync.OnceValue(c.findLocalAddresses), sync.OnceValue(c.countRacks)
	c.harmByController = sync.OnceValue(func() *model.Finding { return c.firstOf(HarmByNextController...) })
	c.skew = sync.OnceValue(func() leaders.Skew { return leaders.SkewOf(c.view) })
	c.blockages, c.lastCopies = sync.OnceValue(c.findBlockages), sync.OnceValue(c.findLastCopies)
	c.electing = sync.OnceValue(c.findElecting)
	c.runningThrottles = sync.OnceValue(c.findRunningThrottles)
	c.rolledBack = sync.OnceValue(c.findRolledBack)
	c.protocol = sync.OnceValue(c.parseProtocol)
	c.cures = map[*blockage][]Plan{}
	c.subjects = map[Kind]map[string]bool{}
	c.backlogs, c.orphanedSettings = sync.OnceValue(c.measureBacklogs), sync.OnceValue(c.findOrphanedSettings)
	c.stoppingBrokers = sync.OnceValue(func() []model.Finding { return c.FindingsOf(SettingStopsBrokers) })
	c.topicsWithoutISRs = sync.OnceValue(c.findTopicsWithoutISRs)
	c.desertedLeaders = sync.OnceValue(c.findDesertedLeaders)
	c.usualReplicas = sync.OnceValue(c.countUsualReplicas)
	c.stateless, c.starts = sync.OnceValue(c.findStateless), sync.OnceValue(c.proposeStarts)
	c.leaderlessPartitions, c.bootstrap = sync.OnceValue(c.findLeaderless), sync.OnceValue(c.findBootstrap)
	return c
}

func (c *Checker) traits() engine.BrokerTraits { return c.given().Traits(c.release()) }

// topicSettings are a topic's own; don't change them. Several rules ask for them, one after the other, and
// most topics have the same as the one before.
func (c *Checker) topicSettings(topic string) map[string]string {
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

// sentence begins with a capital letter. It is for texts that begin with a word of
// ours, not with a name.
func sentence(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

func brokers(list []int32) string { return state.NameBrokers(list) }

const numbersShown = 12

// Bootstrap is the address of a broker, for a suggested command.
func (c *Checker) Bootstrap() string { return c.bootstrap() }

package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"kstate/model"
)

// A Fault is a kind of failure that the simulation can inject.
type Fault string

// Faults of a controller and its ZooKeeper session.
const (
	SessionExpiry   Fault = "session expiry"            // the session ends although the controller is healthy
	MidCallExpiry   Fault = "expiry between two writes" // the session ends partway through a call
	ConnectionLost  Fault = "connection loss"           // requests and responses in transit are lost
	LostBefore      Fault = "lost before"               // a write never reaches the server
	LostAfter       Fault = "lost after"                // a write is applied, but its response is lost
	ControllerPause Fault = "controller pause"          // the process stops, perhaps for longer than the session timeout
	ControllerCrash Fault = "controller crash"          // the process dies and restarts
	MidCallCrash    Fault = "crash between two writes"  // the process dies partway through a call
)

// Faults of a broker. A broker that stops is restarted later.
const (
	BrokerCrash        Fault = "broker crash"                // it dies, and its session ends later
	BrokerBounce       Fault = "broker bounce"               // it stops and restarts at once
	BrokerShutdown     Fault = "controlled shutdown"         // it asks the controller before it stops
	LogDirFailure      Fault = "log dir failure"             // a directory fails until the broker restarts
	SilentBroker       Fault = "silent broker"               // it handles requests, but doesn't respond for a while
	SlowBroker         Fault = "slow broker"                 // it takes long to handle each request
	BrokerReset        Fault = "broker connection reset"     // some requests or responses are lost
	BrokerZooKeeperCut Fault = "partition broker-ZooKeeper"  // it can't reach ZooKeeper, and may lose its session
	BrokerControlCut   Fault = "partition broker-controller" // it can't reach one of the controllers
)

// Faults in which somebody else changes znodes.
const (
	RoleTaken    Fault = "role taken"      // /controller is deleted
	OutsideWrite Fault = "BADVERSION race" // a state znode is written again with the same data
	HalfDeletion Fault = "half deletion"   // some of a topic's znodes are deleted
)

// Faults lists all kinds of faults.
var Faults = []Fault{
	SessionExpiry, MidCallExpiry, ConnectionLost, LostBefore, LostAfter,
	ControllerPause, ControllerCrash, MidCallCrash, RoleTaken,
	BrokerCrash, BrokerBounce, BrokerShutdown, LogDirFailure, SilentBroker, SlowBroker,
	BrokerReset, BrokerZooKeeperCut, BrokerControlCut,
	OutsideWrite, HalfDeletion,
}

// percentOfSeeds returns the share of seeds in which the fault is enabled.
func (f Fault) percentOfSeeds() int {
	switch f {
	case HalfDeletion:
		return 5
	case OutsideWrite:
		return 20
	case SilentBroker, LogDirFailure:
		return 25
	}
	return 40
}

// A plan holds the parameters that are derived from the seed before the simulation starts, such as
// the cluster's size and the enabled faults.
type plan struct {
	// The size of the cluster.
	controllers    int
	brokers        int
	logDirs        int // per broker
	topicNameCount int // how many different names the operators use
	maxPartitions  int // of a new topic
	maxReplicas    int

	// Kafka's settings.
	ibp              model.InterBrokerProtocol
	deletion         bool          // delete.topic.enable
	unclean          bool          // unclean.leader.election.enable
	balancer         bool          // auto.leader.rebalance.enable
	balancerInterval time.Duration // between two checks of the leader imbalance
	sessionTimeout   time.Duration

	// Which of Kafka's own bugs are fixed. See engine.Fixes.
	clearBatches   bool
	fixGhostStates bool
	fixHalfDeleted bool

	// What happens to the cluster, and how fast.
	faults         []Fault       // the faults that can occur
	faultDuration  time.Duration // from the start until all faults end
	faultInterval  time.Duration // between two faults, on average
	actionInterval time.Duration // between two actions of operators, on average
	latency        time.Duration // of a typical message, one way
	maxCatchUp     time.Duration // the longest that a follower needs to catch up
}

// protocols are the inter-broker protocols to choose from. The newest is listed twice to make it
// more likely.
var protocols = []model.InterBrokerProtocol{
	model.IBP_3_9_IV0, model.IBP_3_9_IV0, model.IBP_3_0_IV0, model.IBP_2_8_IV0,
	model.IBP_2_6_IV0, model.IBP_2_4_IV1, model.IBP_1_0_IV0,
}

// randomPlan draws a plan from r. Reordering the draws would change the plan of every seed.
func randomPlan(r *rand.Rand) plan {
	const ms, s = time.Millisecond, time.Second
	oneOf := func(values ...time.Duration) time.Duration { return pick(r, values) }
	oneIn := func(n int) bool { return r.IntN(n) == 0 }

	p := plan{
		controllers:      2,
		brokers:          1 + r.IntN(6),
		topicNameCount:   1 + r.IntN(5),
		maxPartitions:    1 + r.IntN(4),
		logDirs:          1 + r.IntN(3),
		ibp:              pick(r, protocols),
		deletion:         !oneIn(12),
		balancer:         oneIn(3),
		unclean:          oneIn(4),
		balancerInterval: oneOf(5*s, 20*s, 60*s),
		clearBatches:     !oneIn(8),
		fixGhostStates:   oneIn(4),
		fixHalfDeleted:   oneIn(4),
		faultInterval:    oneOf(500*ms, 2*s, 8*s),
		actionInterval:   oneOf(500*ms, 2*s, 5*s),
		faultDuration:    oneOf(30*s, 60*s, 120*s),
		latency:          oneOf(200*time.Microsecond, 1*ms, 10*ms, 40*ms),
		sessionTimeout:   oneOf(4*s, 6*s, 18*s),
		maxCatchUp:       oneOf(0, 1*s, 8*s),
	}
	p.maxReplicas = 1 + r.IntN(min(4, p.brokers))
	if oneIn(4) {
		p.controllers = 3
	}

	for _, f := range Faults {
		if r.IntN(100) < f.percentOfSeeds() {
			p.faults = append(p.faults, f)
		}
	}
	return p
}

// String returns a one-line description of the plan.
func (p *plan) String() string {
	label := func(name string, enabled bool) string {
		if enabled {
			return " " + name
		}
		return ""
	}
	settings := label("deletion", p.deletion) + label("balancer", p.balancer) + label("unclean", p.unclean)
	fixes := label("clear-batches", p.clearBatches) +
		label("ghost-states", p.fixGhostStates) +
		label("half-deleted-topics", p.fixHalfDeleted)

	var faults []string
	for _, f := range p.faults {
		faults = append(faults, string(f))
	}

	cluster := fmt.Sprintf("%d controllers, %d brokers of %d log dirs", p.controllers, p.brokers, p.logDirs)
	topics := fmt.Sprintf("%d topics of up to %d partitions x %d", p.topicNameCount, p.maxPartitions, p.maxReplicas)
	timing := fmt.Sprintf("latency %d µs, session %.0f s, %.0f s of faults",
		p.latency.Microseconds(), p.sessionTimeout.Seconds(), p.faultDuration.Seconds())
	return fmt.Sprintf("%s, %s, inter-broker protocol %s,%s%s %s: %s",
		cluster, topics, p.ibp, settings, fixes, timing, strings.Join(faults, ", "))
}

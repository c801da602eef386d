package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"kstate/model"
)

// A Fault is a kind of failure that the simulation can inject.
type Fault string

const (
	SessionExpiry      Fault = "session expiry"              // a controller's session ends although the controller is healthy
	MidCallExpiry      Fault = "expiry between two writes"   // the same, after the first write of a call
	ConnectionLost     Fault = "connection loss"             // a controller's requests and answers on their way are lost, and sent again
	LostBefore         Fault = "lost before"                 // a write never reaches the server
	LostAfter          Fault = "lost after"                  // a write is carried out, but its answer is lost
	ControllerPause    Fault = "controller pause"            // stopped for a while, perhaps longer than its session lasts
	ControllerCrash    Fault = "controller crash"            // and starts again
	MidCallCrash       Fault = "crash between two writes"    // after the first write of a call
	RoleTaken          Fault = "role taken"                  // /controller is deleted from outside
	BrokerCrash        Fault = "broker crash"                // its session ends later; it starts again
	BrokerBounce       Fault = "broker bounce"               // stops and starts again at once
	BrokerShutdown     Fault = "controlled shutdown"         // and starts again
	LogDirFailure      Fault = "log dir failure"             // repaired when the broker restarts
	SilentBroker       Fault = "silent broker"               // carries out requests, but does not answer for a while
	SlowBroker         Fault = "slow broker"                 // needs long for each request
	BrokerReset        Fault = "broker connection reset"     // a request to a broker, or its answer, is lost and sent again
	BrokerZooKeeperCut Fault = "partition broker-ZooKeeper"  // its session ends if this takes too long
	BrokerControlCut   Fault = "partition broker-controller" // between one broker and one controller
	OutsideWrite       Fault = "BADVERSION race"             // somebody writes a state znode again with the same data
	HalfDeletion       Fault = "half deletion"               // somebody deletes some of a topic's znodes
)

// Faults lists all kinds of faults.
var Faults = []Fault{SessionExpiry, MidCallExpiry, ConnectionLost, LostBefore, LostAfter, ControllerPause, ControllerCrash, MidCallCrash, RoleTaken,
	BrokerCrash, BrokerBounce, BrokerShutdown, LogDirFailure, SilentBroker, SlowBroker, BrokerReset, BrokerZooKeeperCut, BrokerControlCut, OutsideWrite, HalfDeletion}

// A plan holds the parameters that are derived from the seed before the simulation starts, such as
// the cluster's size and the enabled faults.
type plan struct {
	controllers, brokers      int
	topicNames, maxPartitions int // number of topic names that operators use; most partitions of a new topic
	maxReplicas               int // most replicas of a partition
	logDirs                   int
	ibp                       model.InterBrokerProtocol
	deletion, balancer        bool
	unclean                   bool
	balancerMillis            int64 // ms
	clearBatches              bool  // this and the next two: which of Kafka's own bugs are fixed, see engine.Fixes
	fixGhostStates            bool
	fixHalfDeleted            bool
	faults                    []Fault // the faults that can happen
	faultInterval             int64   // µs between two faults, on average
	actionInterval            int64   // µs between two actions of operators, on average
	faultDuration             int64   // µs until all faults end
	latency                   int64   // µs one way, typically
	sessionTimeout            int64   // µs
	maxCatchUp                int64   // µs until a follower has caught up, at most
}

var protocols = []model.InterBrokerProtocol{model.IBP_3_9_IV0, model.IBP_3_9_IV0, model.IBP_3_0_IV0, model.IBP_2_8_IV0, model.IBP_2_6_IV0, model.IBP_2_4_IV1, model.IBP_1_0_IV0}

func randomPlan(r *rand.Rand) plan {
	one := func(of ...int64) int64 { return of[r.IntN(len(of))] }
	p := plan{controllers: 2, brokers: 1 + r.IntN(6), topicNames: 1 + r.IntN(5), maxPartitions: 1 + r.IntN(4), logDirs: 1 + r.IntN(3),
		ibp: protocols[r.IntN(len(protocols))], deletion: r.IntN(12) > 0, balancer: r.IntN(3) == 0, unclean: r.IntN(4) == 0,
		balancerMillis: one(5_000, 20_000, 60_000), clearBatches: r.IntN(8) > 0, fixGhostStates: r.IntN(4) == 0, fixHalfDeleted: r.IntN(4) == 0,
		faultInterval: one(500_000, 2*second, 8*second), actionInterval: one(500_000, 2*second, 5*second),
		faultDuration: one(30, 60, 120) * second, latency: one(200, 1_000, 10_000, 40_000), sessionTimeout: one(4, 6, 18) * second, maxCatchUp: one(0, 1, 8) * second}
	p.maxReplicas = 1 + r.IntN(min(4, p.brokers))
	if r.IntN(4) == 0 {
		p.controllers = 3
	}
	for _, f := range Faults {
		chance := 40
		switch f {
		case HalfDeletion:
			chance = 5
		case OutsideWrite:
			chance = 20
		case SilentBroker, LogDirFailure:
			chance = 25
		}
		if r.IntN(100) < chance {
			p.faults = append(p.faults, f)
		}
	}
	return p
}

// String returns a one-line description of the plan.
func (p *plan) String() string {
	on := func(name string, on bool) string {
		if on {
			return " " + name
		}
		return ""
	}
	var names []string
	for _, f := range p.faults {
		names = append(names, string(f))
	}
	return fmt.Sprintf("%d controllers, %d brokers of %d log dirs, %d topics of up to %d partitions x %d, inter-broker protocol %s,%s%s%s%s%s%s latency %d µs, session %d s, %d s of faults: %s",
		p.controllers, p.brokers, p.logDirs, p.topicNames, p.maxPartitions, p.maxReplicas, p.ibp,
		on("deletion", p.deletion), on("balancer", p.balancer), on("unclean", p.unclean), on("clear-batches", p.clearBatches), on("ghost-states", p.fixGhostStates), on("half-deleted-topics", p.fixHalfDeleted),
		p.latency, p.sessionTimeout/second, p.faultDuration/second, strings.Join(names, ", "))
}

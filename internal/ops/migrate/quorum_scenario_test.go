package migrate

import (
	"fmt"
	"slices"
)

// A quorumScenario is the true state of a cluster whose metadata has been copied to KRaft. It has
// controllers 3001 to 3003, and broker 1. Tests compare kstate's conclusions with this truth.
//
// In this example, 3001 is active, 3002 would finalize the migration if it took over, and 3003 is down:
//
//	quorumScenario{
//		controllers: [3]trueController{{active, withFlag}, {follower, withoutFlag}, {stopped, withFlag}},
//		brokerMode:  HybridMode,
//	}
type quorumScenario struct {
	controllers      [3]trueController
	finalizedEarlier bool // by a controller that is no longer active
	brokerMode       Mode
}

// A trueController is the real state of a controller, which kstate may be unable to see.
type trueController struct {
	role controllerRole
	flag bool // zookeeper.metadata.migration.enable, the "migration flag"
}

const (
	withFlag    = true
	withoutFlag = false
)

// A controllerRole is a controller's part in the quorum. The "refusing" ones reject kstate's login.
type controllerRole string

const (
	active           controllerRole = "active"
	refusingActive   controllerRole = "active and refusing"
	follower         controllerRole = "follower"
	refusingFollower controllerRole = "refusing"
	stopped          controllerRole = "down"
)

const (
	firstControllerID = 3001
	claimedEpoch      = 4   // the KRaft epoch in which ZooKeeper was taken over
	writtenOffset     = 100 // the last offset that was written to /migration
)

func (c trueController) isLeader() bool { return c.role == active || c.role == refusingActive }

func (c trueController) refusesLogin() bool {
	return c.role == refusingFollower || c.role == refusingActive
}

// leader returns the active controller, or unknownID if there is none.
func (s quorumScenario) leader() (id int32, leader trueController) {
	if i := slices.IndexFunc(s.controllers[:], trueController.isLeader); i >= 0 {
		return int32(firstControllerID + i), s.controllers[i]
	}
	return unknownID, trueController{}
}

func (s quorumScenario) hasLeader() bool { return s.count(active, refusingActive) > 0 }

// count returns the number of controllers that have one of the roles.
func (s quorumScenario) count(roles ...controllerRole) int {
	n := 0
	for _, c := range s.controllers {
		if slices.Contains(roles, c.role) {
			n++
		}
	}
	return n
}

// isFinalized reports whether a controller without the migration flag is or has been active.
func (s quorumScenario) isFinalized() bool {
	_, leader := s.leader()
	return s.finalizedEarlier || (s.hasLeader() && !leader.flag)
}

func (s quorumScenario) isInDualWrite() bool {
	running := len(s.controllers) - s.count(stopped)
	hasMajority := running > len(s.controllers)/2
	return s.hasLeader() && hasMajority && !s.isFinalized()
}

// isVisiblyLeaderless reports whether there is no leader, and a controller tells kstate so.
func (s quorumScenario) isVisiblyLeaderless() bool { return !s.hasLeader() && s.count(follower) > 0 }

// leaderEpoch returns the current leader's epoch. Finalizing takes a restart, which raises it.
func (s quorumScenario) leaderEpoch() int32 {
	if s.isFinalized() {
		return claimedEpoch + 2 // any later epoch
	}
	return claimedEpoch
}

// quorum returns what AskQuorum reports for the scenario if it can't read the metadata log.
// TestAskQuorumMatchesScenario compares the two.
func (s quorumScenario) quorum() Quorum {
	q := Quorum{Leaderless: s.isVisiblyLeaderless()}

	// If the leader refuses the login, a broker in KRaft mode can still name it.
	leaderID, leader := s.leader()
	leaderIsKnown := leader.role == active || (s.hasLeader() && s.brokerMode == KRaftMode)
	if leaderIsKnown {
		q.Leader = &Leader{ID: leaderID, Epoch: s.leaderEpoch()}
	}

	for i, truth := range s.controllers {
		c := Controller{
			ID:      int32(firstControllerID + i),
			Contact: Answered,
			Flag:    &truth.flag,
			Active:  leaderIsKnown && truth.isLeader(),
		}
		switch {
		case truth.role == stopped:
			c.Contact = NoAnswer
			c.Flag = nil
		case truth.refusesLogin():
			c.Contact = Refused
		}
		q.Controllers = append(q.Controllers, c)
	}
	return q
}

// observation returns what kstate observes of the scenario.
func (s quorumScenario) observation() Observation {
	const (
		controllerFormat = `{"version":2,"brokerid":%d,"timestamp":"1","kraftControllerEpoch":%d}`
		migrationFormat  = `{"version":0,"kraft_controller_id":%d,"kraft_controller_epoch":%d,"kraft_metadata_offset":%d,"kraft_metadata_epoch":%[2]d}`
	)

	// In dual write, the znodes name the current leader. Otherwise they still name the first controller.
	lastWriter := int32(firstControllerID)
	if s.isInDualWrite() {
		lastWriter, _ = s.leader()
	}

	brokerOffset := int64(writtenOffset)
	if s.isFinalized() {
		brokerOffset += 50 // the metadata log has moved on without ZooKeeper
	}

	seen := observationOfOnly(map[string]string{
		"/controller":       fmt.Sprintf(controllerFormat, lastWriter, claimedEpoch),
		"/controller_epoch": "7",
		"/migration":        fmt.Sprintf(migrationFormat, lastWriter, claimedEpoch, writtenOffset),
	})
	seen.Cluster.SetDualWrite(s.isInDualWrite())
	seen.Nodes = map[int32]*Node{1: {ID: 1, Mode: s.brokerMode, Offset: brokerOffset}}
	seen.Quorum = s.quorum()
	return seen
}

// allQuorumScenarios returns every scenario with at most one active controller.
func allQuorumScenarios() []quorumScenario {
	var all []quorumScenario
	for _, controllers := range allControllerTriples() {
		s := quorumScenario{controllers: controllers}
		if s.count(active, refusingActive) > 1 {
			continue
		}
		for _, mode := range []Mode{HybridMode, KRaftMode} {
			all = append(all,
				quorumScenario{controllers: controllers, brokerMode: mode},
				quorumScenario{controllers: controllers, brokerMode: mode, finalizedEarlier: true})
		}
	}
	return all
}

// allControllerTriples returns every combination of roles and flags for three controllers.
func allControllerTriples() [][3]trueController {
	var choices []trueController
	for _, role := range []controllerRole{active, refusingActive, follower, refusingFollower, stopped} {
		choices = append(choices, trueController{role, withFlag}, trueController{role, withoutFlag})
	}

	var triples [][3]trueController
	for _, third := range choices {
		for _, second := range choices {
			for _, first := range choices {
				triples = append(triples, [3]trueController{first, second, third})
			}
		}
	}
	return triples
}

package migrate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Contact is the result of trying to query a KRaft controller.
type Contact string

const (
	Answered Contact = "answered"
	Refused  Contact = "refused" // it runs, but does not accept kstate's login
	NoAnswer Contact = "no-answer"
)

// unknownID stands for a node ID that isn't known, such as that of a controller of which kstate
// has only the address.
const unknownID = -1

// A Controller describes one KRaft controller.
type Controller struct {
	ID      int32   `json:"id"` // -1 if only its address is known
	Address string  `json:"address"`
	Contact Contact `json:"contact"`           // "answered", "refused" (running, but it rejects the login) or "no-answer"
	Flag    *bool   `json:"migration_flag"`    // whether its migration flag is set; null if unknown
	Active  bool    `json:"active"`            // it is known to be the active controller
	Problem string  `json:"problem,omitempty"` // why some information is missing

	foreignClusterID string // its cluster ID, or hiddenID, if that differs from ZooKeeper's
	followsNoLeader  bool   // it follows no leader, and isn't the leader itself
	unready          bool   // it has not read the metadata log since it started
}

// hiddenID stands for the cluster ID of a controller that rejects ZooKeeper's without revealing its own.
const hiddenID = "not shown to this login"

func (c Controller) isForeign() bool { return c.foreignClusterID != "" }
func (c Controller) runs() bool      { return c.Contact != NoAnswer || c.Active }
func (c Controller) silent() bool    { return !c.runs() }
func (c Controller) refuses() bool   { return c.Contact == Refused }
func (c Controller) hasFlag() bool   { return isTrue(c.Flag) }
func (c Controller) lacksFlag() bool { return isFalse(c.Flag) }

func (c Controller) name() string {
	if c.ID == unknownID {
		return c.Address
	}
	return strconv.Itoa(int(c.ID))
}

// Controllers is a list of KRaft controllers, sorted by ID.
type Controllers []Controller

func (cs Controllers) where(test func(Controller) bool) Controllers {
	return slices.DeleteFunc(slices.Clone(cs), func(c Controller) bool { return !test(c) })
}

func (cs Controllers) has(test func(Controller) bool) bool { return slices.ContainsFunc(cs, test) }

// misconfigured returns the followers that reject a login which another controller accepts. They
// probably reject the other controllers too, so the quorum can't count on them.
func (cs Controllers) misconfigured() Controllers {
	if !cs.has(func(c Controller) bool { return c.Contact == Answered }) {
		return nil
	}
	return cs.where(func(c Controller) bool { return c.refuses() && !c.Active })
}

// String formats the list as, for example, "controller 3000" or "controllers 3000, 3001".
func (cs Controllers) String() string {
	var names []string
	for _, c := range cs {
		names = append(names, c.name())
	}
	return cs.inflect("controller ", "controllers ") + strings.Join(names, ", ")
}

// withAddresses returns a phrase such as "controller 3000 at host:9093". IDs alone don't identify
// controllers, because they are often the same in every cluster.
func (cs Controllers) withAddresses() string {
	var addresses []string
	for _, c := range cs {
		addresses = append(addresses, c.Address)
	}
	if cs.has(func(c Controller) bool { return c.ID == unknownID }) {
		return cs.inflect("the controller at ", "the controllers at ") + strings.Join(addresses, ", ")
	}
	return cs.String() + " at " + strings.Join(addresses, ", ")
}

// mismatch returns a sentence that names the controllers of another cluster, and both cluster IDs.
// It returns "" if there are none.
func (cs Controllers) mismatch(zooKeeperClusterID string) string {
	foreign := cs.where(Controller.isForeign)
	if len(foreign) == 0 {
		return ""
	}
	return fmt.Sprintf("KRaft %s %s another cluster id (%s) than ZooKeeper (%s)",
		foreign.withAddresses(), foreign.inflect("has", "have"), foreign[0].foreignClusterID, zooKeeperClusterID)
}

// inflect chooses the words that go with one controller or with several.
func (cs Controllers) inflect(one, several string) string {
	if len(cs) == 1 {
		return one
	}
	return several
}

// A Leader holds the quorum state reported by the active KRaft controller.
type Leader struct {
	ID      int32
	Epoch   int32
	Offset  int64   // the metadata log's committed offset; -1 if not known yet
	Brokers []int32 // the brokers that replicate the metadata log

	// These fields come from the metadata log and are nil if it couldn't be read.
	Copied    *bool // the metadata was copied from ZooKeeper
	Finalized *bool

	// ZooKeeperBrokers are registered with the quorum in ZooKeeper mode, whether they run or not. They
	// are read only if the leader lacks the migration flag but has not finalized.
	ZooKeeperBrokers *[]int32
}

// isTrue and isFalse report whether a fact that may be unknown (nil) is known to have that value.
func isTrue(fact *bool) bool  { return fact != nil && *fact }
func isFalse(fact *bool) bool { return fact != nil && !*fact }

// A Quorum holds everything known about the KRaft controllers. The zero value means that their
// addresses are unknown.
type Quorum struct {
	Controllers Controllers
	Leader      *Leader // nil if the active controller didn't respond, directly or through a broker
	Leaderless  bool    // two successive checks found that the quorum has no leader

	BrokerProblem string // why the queried broker didn't name the leader, if it failed to
}

// runs reports whether any controller is known to run.
func (q *Quorum) runs() bool { return q.Leader != nil || q.Controllers.has(Controller.runs) }

// majorityRuns reports whether enough controllers are known to run to form a quorum.
func (q *Quorum) majorityRuns() bool {
	voting := len(q.Controllers.where(Controller.runs)) - len(q.Controllers.misconfigured())
	return 2*voting > len(q.Controllers)
}

// active returns the active controller, if it is known.
func (q *Quorum) active() (c Controller, known bool) {
	i := slices.IndexFunc(q.Controllers, func(c Controller) bool { return c.Active })
	if i < 0 {
		return Controller{}, false
	}
	return q.Controllers[i], true
}

// markActive marks the controller with the given ID as the active one. It copies the list, which
// earlier observations may share.
func (q *Quorum) markActive(id int32) {
	q.Controllers = slices.Clone(q.Controllers)
	for i := range q.Controllers {
		q.Controllers[i].Active = q.Controllers[i].ID == id
	}
}

// isFinalized reports whether the metadata log records that the migration is finalized.
func (q *Quorum) isFinalized() bool { return q.Leader != nil && isTrue(q.Leader.Finalized) }

// leaderLacksFlag reports whether the active controller is known to lack the migration flag.
func (q *Quorum) leaderLacksFlag() bool {
	if active, known := q.active(); known {
		return active.lacksFlag()
	}

	// If all of them lack the flag, it doesn't matter which one is active.
	total := len(q.Controllers)
	allLackFlag := total > 0 && len(q.Controllers.where(Controller.lacksFlag)) == total
	return allLackFlag && !q.Leaderless
}

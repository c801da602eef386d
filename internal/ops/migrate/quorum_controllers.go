package migrate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// A Controller holds what kstate has learned about one KRaft controller by querying it. Its "migration
// flag" is the setting zookeeper.metadata.migration.enable.
type Controller struct {
	ID      int32   `json:"id"` // -1 if only its address is known
	Address string  `json:"address"`
	Contact Contact `json:"contact"`           // "answered", "refused" (runs, but rejects the login) or "no-answer"
	Flag    *bool   `json:"migration_flag"`    // whether its migration flag is set; null if unknown
	Active  bool    `json:"active"`            // it is known to be the active controller
	Problem string  `json:"problem,omitempty"` // why some information is missing

	foreignClusterID string // its cluster ID if that differs from ZooKeeper's; otherwise empty
	followsNoLeader  bool   // it follows no leader, and isn't the leader itself
	unready          bool   // it has not read the metadata log since it started

	metadataVersion model.InterBrokerProtocol // model.NoIBP if it didn't report one
}

// A Contact is the result of trying to query a KRaft controller.
type Contact string

const (
	Answered Contact = "answered"
	Refused  Contact = "refused" // it is running, but rejects kstate's login
	NoAnswer Contact = "no-answer"
)

// Stand-ins for IDs that kstate couldn't learn.
const (
	// unknownID replaces a node ID, for example that of a controller of which only the address is known.
	unknownID = -1

	// hiddenClusterID is the cluster ID of a controller that rejects ZooKeeper's without revealing its own.
	// It is worded for the user.
	hiddenClusterID = "not shown to this login"
)

// isRunning reports whether c is known to be running. The active controller is, even if kstate can't reach it.
func (c Controller) isRunning() bool { return c.Contact != NoAnswer || c.Active }

func (c Controller) isUnresponsive() bool   { return !c.isRunning() }
func (c Controller) rejectsLogin() bool     { return c.Contact == Refused }
func (c Controller) isInOtherCluster() bool { return c.foreignClusterID != "" }

// hasMigrationFlag and lacksMigrationFlag are both false if the flag is unknown.
func (c Controller) hasMigrationFlag() bool   { return isTrue(c.Flag) }
func (c Controller) lacksMigrationFlag() bool { return isFalse(c.Flag) }

// name returns c's ID, or its address if the ID is unknown.
func (c Controller) name() string {
	if c.ID == unknownID {
		return c.Address
	}
	return strconv.Itoa(int(c.ID))
}

// Controllers is a list of KRaft controllers, sorted by ID.
type Controllers []Controller

// where returns a new list of the controllers that pass test.
func (cs Controllers) where(test func(Controller) bool) Controllers {
	return slices.DeleteFunc(slices.Clone(cs), func(c Controller) bool { return !test(c) })
}

// has reports whether any controller passes test.
func (cs Controllers) has(test func(Controller) bool) bool { return slices.ContainsFunc(cs, test) }

// misconfigured returns the followers that reject kstate's login although another controller accepts
// it. They probably reject the other controllers too, so the quorum can't count on them.
func (cs Controllers) misconfigured() Controllers {
	loginIsValid := cs.has(func(c Controller) bool { return c.Contact == Answered })
	if !loginIsValid {
		return nil
	}
	return cs.where(func(c Controller) bool { return c.rejectsLogin() && !c.Active })
}

// String formats the list as, for example, "controller 3000" or "controllers 3000, 3001".
func (cs Controllers) String() string {
	var names []string
	for _, c := range cs {
		names = append(names, c.name())
	}
	return text.Pluralf(len(cs), "controller %s", "controllers %s", strings.Join(names, ", "))
}

// withAddresses returns a phrase such as "controller 3000 at host:9093". IDs alone don't identify
// controllers, because they are often the same in every cluster.
func (cs Controllers) withAddresses() string {
	var addresses []string
	for _, c := range cs {
		addresses = append(addresses, c.Address)
	}
	addressList := strings.Join(addresses, ", ")

	if cs.has(func(c Controller) bool { return c.ID == unknownID }) {
		return text.Pluralf(len(cs), "the controller at %s", "the controllers at %s", addressList)
	}
	return fmt.Sprintf("%s at %s", cs, addressList)
}

// clusterIDMismatchText returns a sentence that names the controllers of another cluster, or "" if there are none:
//
//	KRaft controller 3000 at host:9093 has another cluster id (a) than ZooKeeper (b)
func (cs Controllers) clusterIDMismatchText(zooKeeperClusterID string) string {
	foreign := cs.where(Controller.isInOtherCluster)
	if len(foreign) == 0 {
		return ""
	}
	return text.Pluralf(len(foreign),
		"KRaft %s has another cluster id (%s) than ZooKeeper (%s)",
		"KRaft %s have another cluster id (%s) than ZooKeeper (%s)",
		foreign.withAddresses(), foreign[0].foreignClusterID, zooKeeperClusterID)
}

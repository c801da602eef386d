package migrate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads the znodes from which a statusBuilder starts: /controller, which a KRaft controller
// takes over when the migration begins, and /migration, in which it records its progress.
//
// A znode that can't be read isn't an error. The status says what it would have shown, after
// "Not known: ".

// A controllerOwner says who owns /controller.
type controllerOwner int

const (
	ownerUnknown controllerOwner = iota // the znode can't be read or decoded
	ownedByBrokerOrNobody
	ownedByKRaft
)

// migrationZnodes holds the content of the two znodes, and what kstate couldn't read.
type migrationZnodes struct {
	owner      controllerOwner              // who owns /controller
	kraftOwner znode.ControllerRegistration // the content of /controller if owner is ownedByKRaft; else zero
	migration  *znode.MigrationState        // the content of /migration; nil if missing or unreadable

	znodesUnclear bool     // one of the two can't be read, or they contradict each other
	deniedPath    string   // a znode that a rollback needs but that denies read access, if any
	znodeUnknowns []string // entries for Status.Unknowns
}

// kraftOwnsController reports whether a KRaft controller owns /controller.
func (m *migrationZnodes) kraftOwnsController() bool { return m.owner == ownedByKRaft }

func readMigrationZnodes(cluster *state.Cluster) migrationZnodes {
	var m migrationZnodes

	if z, exists := cluster.Znode(znode.ControllerPath); exists {
		m.decodeController(&z)
	} else {
		m.owner = ownedByBrokerOrNobody
	}

	if z, exists := cluster.Znode(znode.MigrationPath); exists {
		m.decodeMigration(&z)
	} else if m.kraftOwnsController() {
		m.znodesUnclear = true
		m.addUnknown("whether there is a controller",
			fmt.Sprintf("/controller belongs to KRaft controller %d, but /migration is gone", m.kraftOwner.Broker))
	}

	// A rollback also needs the controller epochs of all partitions.
	if path, found := firstDeniedTopicZnode(cluster); found {
		m.deniedPath = path
		m.addUnknown("the controller epochs of all partitions", "permission denied on "+path)
	}
	return m
}

// decodeController records who owns z, which is /controller.
func (m *migrationZnodes) decodeController(z *model.Znode) {
	registration, err := znode.DecodeControllerRegistration(z.Path, z.Data)
	switch {
	case z.Err != "" || err != nil:
		m.addUnreadable(z, err)
	case registration.IsKRaft():
		m.owner = ownedByKRaft
		m.kraftOwner = registration
	default:
		m.owner = ownedByBrokerOrNobody
	}
}

// decodeMigration records the content of z, which is /migration.
func (m *migrationZnodes) decodeMigration(z *model.Znode) {
	migration, err := znode.DecodeMigration(z.Path, z.Data)
	if z.Err != "" || err != nil {
		m.addUnreadable(z, err)
		return
	}
	m.migration = &migration
}

// addUnreadable records that /controller or /migration couldn't be read or decoded.
func (m *migrationZnodes) addUnreadable(z *model.Znode, decodeErr error) {
	m.znodesUnclear = true
	if z.Err != "" {
		m.deniedPath = z.Path
		m.addUnknown("what is in "+z.Path, "permission denied")
	} else {
		m.addUnknown(fmt.Sprintf("what %s means", z.Path), decodeProblem(decodeErr))
	}
}

func (m *migrationZnodes) addUnknown(question, reason string) {
	m.znodeUnknowns = append(m.znodeUnknowns, unknownEntry(question, reason))
}

// firstDeniedTopicZnode returns the first znode of a topic that kstate may not read.
func firstDeniedTopicZnode(cluster *state.Cluster) (path string, found bool) {
	for _, e := range cluster.ZnodeErrors() {
		if e.ReadFailed && strings.HasPrefix(e.Path, znode.TopicsPath+"/") {
			return e.Path, true
		}
	}
	return "", false
}

// modifiedAt returns a znode's mtime in Unix milliseconds, or 0 if it doesn't exist.
func (b *statusBuilder) modifiedAt(path string) int64 {
	z, _ := b.Cluster.Znode(path)
	return z.Stat.Mtime
}

// hasElapsedSince reports whether the latest of some znode timestamps, in Unix milliseconds, is known
// to be at least d ago.
func (b *statusBuilder) hasElapsedSince(d time.Duration, unixMillis ...int64) bool {
	age, known := b.Cluster.Age(slices.Max(unixMillis))
	return known && age >= d
}

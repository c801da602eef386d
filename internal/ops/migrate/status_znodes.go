package migrate

import (
	"slices"
	"strings"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// This file reads the znodes from which a statusBuilder starts: /controller, which a KRaft controller
// takes over when the migration begins, and /migration, in which it records its progress.
//
// A znode that can't be read isn't an error. addUnknown records what it would have shown, and the
// status prints that after "Not known: ".

// A controllerOwner says who owns /controller.
type controllerOwner int

const (
	ownerUnknown controllerOwner = iota // the znode can't be read or decoded
	ownedByBrokerOrNobody
	ownedByKRaft
)

// kraftOwnsController reports whether a KRaft controller owns /controller.
func (b *statusBuilder) kraftOwnsController() bool { return b.owner == ownedByKRaft }

// readControllerZnode sets b.owner and b.kraftOwner.
func (b *statusBuilder) readControllerZnode() {
	z, exists := b.Cluster.Znode(znode.ControllerPath)
	if !exists {
		b.owner = ownedByBrokerOrNobody
		return
	}

	registration, err := znode.DecodeControllerRegistration(z.Path, z.Data)
	switch {
	case z.Err != "" || err != nil:
		b.addUnreadableZnode(&z, err)
	case registration.IsKRaft():
		b.owner = ownedByKRaft
		b.kraftOwner = registration
	default:
		b.owner = ownedByBrokerOrNobody
	}
}

// readMigrationZnode sets b.migration. It must run after readControllerZnode.
func (b *statusBuilder) readMigrationZnode() {
	z, exists := b.Cluster.Znode(znode.MigrationPath)
	if !exists {
		if b.kraftOwnsController() {
			b.znodesUnclear = true
			b.addUnknown("whether there is a controller: "+
				"/controller belongs to KRaft controller %d, but /migration is gone. "+
				"If no KRaft controller is running, run kstate migrate back", b.kraftOwner.Broker)
		}
		return
	}

	migration, err := znode.DecodeMigration(z.Path, z.Data)
	if z.Err != "" || err != nil {
		b.addUnreadableZnode(&z, err)
		return
	}
	b.migration = &migration
}

// addUnreadableZnode records that /controller or /migration couldn't be read or decoded.
func (b *statusBuilder) addUnreadableZnode(z *model.Znode, decodeErr error) {
	b.znodesUnclear = true
	if z.Err != "" {
		b.deniedPath = z.Path
		b.addUnknown("what is in %s: permission denied", z.Path)
	} else {
		b.addUnknown("what %s means: %s", z.Path, decodeProblem(decodeErr))
	}
}

// findDeniedTopicZnode records the first znode of a topic that kstate may not read. A rollback needs
// the controller epochs of all partitions.
func (b *statusBuilder) findDeniedTopicZnode() {
	for _, e := range b.Cluster.ZnodeErrors() {
		if e.ReadFailed && strings.HasPrefix(e.Path, znode.TopicsPath+"/") {
			b.deniedPath = e.Path
			b.addUnknown("the controller epochs of all partitions: permission denied on %s", e.Path)
			return
		}
	}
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

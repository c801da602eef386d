package rules

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file tells how far a migration to KRaft has progressed, mostly from the /migration znode in which
// the KRaft controllers record their progress.

// inDualWriteMode reports whether a KRaft controller is in charge and is keeping the znodes up to date.
func (c *knownCluster) inDualWriteMode() bool {
	return c.view.KRaft && c.znodes.Config().DualWrite
}

// hasLeftoverMigration reports whether /migration is left over from an earlier migration. This is the case if
// the znode says that the metadata was copied to KRaft, but no KRaft controller owns the cluster.
func (c *knownCluster) hasLeftoverMigration() bool {
	z, ok := c.readZnode(znode.MigrationPath)
	if !ok {
		return false
	}
	migration, err := znode.DecodeMigration(z.Path, z.Data)
	if err != nil {
		return false
	}

	status := c.controllerStatus().Status
	mayBeKRaft := status == model.ControllerKRaft || status == model.ControllerUnparsable
	metadataWasCopied := SkipsCopy(&migration)
	return metadataWasCopied && !mayBeKRaft
}

// SkipsCopy reports whether new KRaft controllers would skip copying the metadata from ZooKeeper if
// they found m in /migration. They copy it only if the recorded offset is 0 or less.
func SkipsCopy(m *znode.MigrationState) bool { return m.KRaftMetadataOffset > 0 }

// A migrationStage classifies the contents of /migration into the cases that need different plans.
type migrationStage uint8

const (
	otherStage          migrationStage = iota // needs no special plan
	emptyMigrationZnode                       // the znode has no data, which prevents any migration
	awaitingBrokers                           // the KRaft controllers are waiting for the brokers to register
)

// classifyMigrationZnode returns the stage of a KRaft migration according to /migration, along with a description.
func (c *knownCluster) classifyMigrationZnode() (stage migrationStage, description string) {
	z, ok := c.readZnode(znode.MigrationPath)
	if !ok {
		return otherStage, "/migration exists, but kstate cannot read how far the KRaft migration has progressed"
	}
	if len(z.Data) == 0 {
		return emptyMigrationZnode, "/migration exists with no data: " +
			"no migration has begun, and none can begin until it is removed"
	}

	const hasBegun = "/migration exists: a migration to KRaft has begun" // for when nothing more specific is known
	migration, err := znode.DecodeMigration(z.Path, z.Data)
	if err != nil {
		return otherStage, hasBegun
	}

	hasInitialValues := migration.KRaftControllerID < 0 &&
		migration.KRaftControllerEpoch < 0 &&
		migration.KRaftMetadataOffset < 0
	switch {
	case c.inDualWriteMode():
		return otherStage, "/migration exists, because a migration to KRaft is under way"
	case c.hasLeftoverMigration():
		return otherStage, "/migration exists, although no KRaft controller owns the cluster"
	case hasInitialValues:
		return awaitingBrokers, "/migration contains only -1: " +
			"KRaft controllers are running, but none will take over until every broker has registered with them"
	default:
		return otherStage, hasBegun
	}
}

package source

import (
	"context"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

const (
	// dualWriteTimeout is how long to wait for the offset in /migration to rise. The longest pause
	// that was measured between two writes of a working controller is 0.8 s.
	dualWriteTimeout    = 2 * time.Second
	dualWritePollPeriod = 200 * time.Millisecond
)

// noOffset stands for a /migration znode that is missing or invalid.
const noOffset = -1

// DetectDualWrite reports whether a KRaft controller is keeping ZooKeeper up to date, by watching
// for new offsets in /migration. It can take up to two seconds if the cluster has a KRaft controller.
func DetectDualWrite(ctx context.Context, conn *zkwatch.Conn, cluster *state.Cluster) (bool, error) {
	if cluster.Controller().Status != model.ControllerKRaft {
		return false, nil
	}

	firstOffset, err := readMigrationOffset(conn)
	if err != nil {
		return false, err
	}
	// Kafka, too, writes a negative offset, until it has copied the metadata to KRaft.
	if firstOffset < 0 {
		return false, nil
	}

	deadline := time.Now().Add(dualWriteTimeout)
	for time.Now().Before(deadline) {
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-time.After(dualWritePollPeriod):
		}

		offset, err := readMigrationOffset(conn)
		if err != nil {
			return false, err
		}
		if offset > firstOffset {
			return true, nil
		}
	}
	return false, nil
}

// readMigrationOffset returns the KRaft metadata offset in /migration, or noOffset.
func readMigrationOffset(conn *zkwatch.Conn) (int64, error) {
	read, err := model.ReadZnodes(conn.Do, "watch the migration", znode.MigrationPath)
	if err != nil {
		return noOffset, err
	}

	migration, err := znode.DecodeMigration(znode.MigrationPath, read[0].Data)
	if err != nil {
		return noOffset, nil // invalid content is reported elsewhere
	}
	return migration.KRaftMetadataOffset, nil
}

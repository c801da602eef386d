package source

import (
	"context"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

const (
	dualWriteTimeout = 2 * time.Second // the longest pause between two writes of a working controller was 0.8 s
	dualWritePoll    = 200 * time.Millisecond
)

// DetectDualWrite reports whether a KRaft controller is keeping ZooKeeper up to date, by watching for new
// offsets in /migration. It can take up to two seconds if the cluster has a KRaft controller.
func DetectDualWrite(ctx context.Context, conn *zkwatch.Conn, s *state.Cluster) (bool, error) {
	if s.Controller().Status != model.ControllerKRaft {
		return false, nil
	}
	offset := func() (int64, error) {
		z, err := model.ReadZnodes(conn.Do, "watch the migration", model.MigrationPath)
		if err != nil {
			return -1, err
		}
		m, err := model.DecodeMigration(model.MigrationPath, z[0].Data)
		if err != nil {
			return -1, nil // there is none, or its content is reported elsewhere
		}
		return m.KRaftMetadataOffset, nil
	}
	first, err := offset()
	if err != nil || first < 0 {
		return false, err
	}
	for end := time.Now().Add(dualWriteTimeout); time.Now().Before(end); {
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-time.After(dualWritePoll):
		}
		if now, err := offset(); err != nil || now > first {
			return now > first, err
		}
	}
	return false, nil
}

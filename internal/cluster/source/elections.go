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
	// electionWait is how long countElections waits for further elections. If no controller can
	// start, there are up to 200 in a second.
	electionWait = 100 * time.Millisecond
	// stableControllerAge is the age at which a controller is assumed to have started successfully.
	stableControllerAge = time.Minute
)

// countElections returns the number of controller elections since cluster was read. Unless the
// controller has been in place for a while, it first waits briefly to detect an election loop.
func countElections(ctx context.Context, conn *zkwatch.Conn, cluster *state.Cluster) (int, error) {
	controller, hasController := cluster.Znode(znode.ControllerPath)
	if !hasController || time.Since(time.UnixMilli(controller.Stat.Ctime)) < stableControllerAge {
		sleep(ctx, electionWait)
	}

	// Each election writes /controller_epoch once.
	before, hadEpoch := cluster.Znode(znode.ControllerEpochPath)
	stats, err := readStats(conn, "count elections", znode.ControllerEpochPath)
	if err != nil {
		return 0, err
	}
	now := stats[0]
	if !hadEpoch || now.Code != model.CodeOK {
		return 0, nil
	}
	return int(now.Stat.Version - before.Stat.Version), nil
}

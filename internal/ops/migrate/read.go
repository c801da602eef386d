package migrate

import (
	"context"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/admin"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the entry points that observe a migration: they read ZooKeeper and query the nodes. They
// leave the evaluation to StatusOf, RollbackFacts and Summary.

// ReadStatus reads a cluster and returns the status of its migration. If brokers isn't nil, it also
// queries the brokers and uses them to find and query the KRaft controllers.
func ReadStatus(ctx context.Context, src source.Source, brokers *client.Client) (*Status, error) {
	status, err := readStatusOnce(ctx, src, brokers, nil)
	if err != nil {
		return nil, err
	}
	return confirmSuspicions(ctx, src, brokers, status)
}

// confirmSuspicions returns status, or a later one if status suspects a danger. A single check can't tell a
// stall from a step that has just begun, so such a danger counts only if a second check finds it too.
func confirmSuspicions(
	ctx context.Context, src source.Source, brokers *client.Client, status *Status,
) (*Status, error) {
	if len(status.suspectedNow) == 0 {
		return status, nil
	}

	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(confirmInterval):
	}
	return readStatusOnce(ctx, src, brokers, status.suspectedNow)
}

// readStatusOnce makes one check. suspectedEarlier lists the dangers that the previous check suspected.
func readStatusOnce(
	ctx context.Context, src source.Source, brokers *client.Client, suspectedEarlier []Danger,
) (*Status, error) {
	obs := Observation{suspectedEarlier: suspectedEarlier}
	if live, ok := src.(source.Live); ok {
		conn, err := source.Connect(ctx, live.ZooKeeper)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		obs.Cluster, err = source.ReadCluster(ctx, conn, live.Given)
		if err != nil {
			return nil, err
		}

		// If there is a migration to roll back, find out whether kstate may write the znodes for that.
		if HasTraces(obs.Cluster) {
			obs.LacksZooKeeperLogin = admin.LacksWritePermission(ctx, conn, znode.ControllerEpochPath)
		}
	} else {
		snapshot, err := src.Snapshot(ctx, source.ControllerZnodes)
		if err != nil {
			return nil, err
		}
		obs.Cluster = state.Decode(ctx, snapshot)
	}

	if err := source.Unreadable(src.String(), obs.Cluster); err != nil {
		return nil, err
	}
	if err := observeNodes(ctx, brokers, &obs); err != nil {
		return nil, err
	}
	return StatusOf(obs), nil
}

// PlanRollback prepares the operation that rolls a migration back to ZooKeeper mode.
func PlanRollback(a *admin.Administrator, opt admin.RollbackOptions) (*admin.Operation, error) {
	return a.Prepare(func(*admin.Planner) (*admin.Plan, error) {
		obs, err := observeForRollback(a)
		if err != nil {
			return nil, err
		}
		return a.Planner.RollBackMigration(RollbackFacts(obs), opt)
	})
}

// observeForRollback reads the cluster through a's ZooKeeper connection or, if it has none, from its
// saved snapshot. It then queries the nodes.
func observeForRollback(a *admin.Administrator) (Observation, error) {
	var obs Observation
	if a.Conn == nil {
		obs.Cluster = state.ClusterOf(a.SavedSnapshot)
	} else {
		cluster, err := source.ReadCluster(a.Ctx, a.Conn, a.Planner.Settings.Broker)
		if err != nil {
			return Observation{}, err
		}
		obs.Cluster = cluster
	}

	if err := source.Unreadable(a.Planner.ClusterName, obs.Cluster); err != nil {
		return Observation{}, err
	}
	if err := observeNodes(a.Ctx, a.Brokers, &obs); err != nil {
		return Observation{}, err
	}
	return obs, nil
}

// SummaryFromZnodes returns the migration status for the dashboard, based only on the znodes.
func SummaryFromZnodes(cluster *state.Cluster) *finding.Migration {
	const whyNotQueried = "only real brokers can say in which mode they run"
	return Summary(Observation{Cluster: cluster}, whyNotQueried)
}

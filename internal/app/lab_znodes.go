package app

import (
	"context"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// LabZnodes returns the initial znodes for a lab that simulates the cluster in the given snapshot.
// It omits unreadable znodes. It also omits ephemeral znodes, because their sessions don't exist in
// the lab. Broker registrations are kept, however, because the simulated brokers take them over.
func LabZnodes(snap *state.Snapshot) []server.Znode {
	znodes, _ := labZnodes(context.Background(), snap)
	return znodes
}

// labZnodes is like LabZnodes, but reports its progress and also returns the unreadable paths.
func labZnodes(ctx context.Context, snap *state.Snapshot) (znodes []server.Znode, unreadable []string) {
	task := progress.Begin(ctx, "listing", progress.Znodes)
	defer task.End()
	task.Set(0, snap.Znodes.Len())

	znodes = make([]server.Znode, 0, snap.Znodes.Len())
	for z := range snap.All {
		task.Add(1)
		if z.Err != "" {
			unreadable = append(unreadable, z.Path)
			continue
		}
		if z.Path == "/" {
			continue
		}

		persistent := z.Stat.EphemeralOwner == 0
		if persistent || znode.ParsePath(z.Path).Kind == znode.BrokerKind {
			znodes = append(znodes, server.Znode{Path: z.Path, Data: z.Data, Version: z.Stat.Version, Czxid: z.Stat.Czxid})
		}
	}
	return znodes, unreadable
}

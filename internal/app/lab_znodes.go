package app

import (
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
)

// LabZnodes returns the znodes of a snapshot that a lab can start with. Ephemeral znodes are
// left out, because their sessions are gone. Only those of the brokers stay: stand-ins take
// their place.
func LabZnodes(snap *state.Snapshot) []server.Znode {
	znodes := []server.Znode{}
	for z := range snap.All {
		if z.Path == "/" || z.Err != "" || z.Stat.EphemeralOwner != 0 && model.ParsePath(z.Path).Kind != model.BrokerZnode {
			continue
		}
		znodes = append(znodes, server.Znode{Path: z.Path, Data: z.Data, Version: z.Stat.Version, Czxid: z.Stat.Czxid})
	}
	return znodes
}

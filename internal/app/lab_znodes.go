package app

import (
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
)

// LabZnodes returns the znodes of a tree that a lab can start with. Ephemeral znodes are
// left out, because their sessions are gone. Only those of the brokers stay: stand-ins take
// their place.
func LabZnodes(f *state.File) []server.Znode {
	znodes := []server.Znode{}
	for i := range f.Znodes {
		z := &f.Znodes[i]
		path, ok := model.StripChroot(f.Chroot, z.Path)
		if !ok || path == "/" || z.Error != "" || z.Ephemeral && model.ParsePath(path).Kind != model.BrokerZnode {
			continue
		}
		znodes = append(znodes, server.Znode{Path: path, Data: z.Data, Version: z.Version, Czxid: z.Czxid})
	}
	return znodes
}

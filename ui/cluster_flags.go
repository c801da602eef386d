package ui

import (
	"cmp"

	"kstate/model"
)

// clusterFlags is Options.ClusterFlags.
type clusterFlags string

// of names the cluster of a frame to a command. A lab has its own address and no login, also if it is a copy of the
// live cluster.
func (c clusterFlags) of(f *model.Frame) string {
	switch {
	case f.Mode.Replays():
		return " --zookeeper ..."
	case f.Mode == model.LabMode || c == "":
		return " --zookeeper " + cmp.Or(f.Address, f.Source)
	}
	return string(c)
}

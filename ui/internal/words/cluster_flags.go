package words

import (
	"cmp"

	"kstate/model"
)

// ClusterFlags is Options.ClusterFlags.
type ClusterFlags string

// Of names the cluster of a frame to a command. A lab has its own address and no login, also if it is a copy of the
// live cluster.
func (c ClusterFlags) Of(f *model.Frame) string {
	switch {
	case f.Mode.Replays():
		return " --zookeeper ..."
	case f.Mode == model.LabMode || c == "":
		return " --zookeeper " + cmp.Or(f.Address, f.Source)
	}
	return string(c)
}

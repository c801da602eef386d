package words

import (
	"cmp"

	"kstate/model"
)

// ClusterFlags holds the command-line flags for connecting to the live cluster. See
// ui.Options.ClusterFlags.
type ClusterFlags string

// Of returns the flags, with a leading space, that point a suggested shell command at the cluster shown in f.
// A lab gets only its own address and no login flags, even if it is a copy of the live cluster.
func (c ClusterFlags) Of(f *model.Frame) string {
	switch {
	case f.Mode.Replays():
		return " --zookeeper ..."
	case f.Mode == model.LabMode || c == "":
		return " --zookeeper " + cmp.Or(f.Address, f.Source)
	}
	return string(c)
}

package words

import (
	"cmp"

	"kstate/model"
)

// ClusterFlags holds the command-line flags for connecting to the live cluster. See
// ui.Options.ClusterFlags.
type ClusterFlags string

// Of returns the flags that a suggested shell command needs in order to connect to the cluster
// shown in f. The result begins with a space. For a simulated cluster, the result has only the
// address and no login flags, even if the cluster is a copy of the live one.
func (c ClusterFlags) Of(f *model.Frame) string {
	switch {
	case f.Mode.Replays():
		// A recording has no cluster to connect to, so leave the address for the operator to fill in.
		return " --zookeeper ..."
	case f.Mode == model.LabMode || c == "":
		return " --zookeeper " + cmp.Or(f.Address, f.Source)
	}
	return string(c)
}

package words

import (
	"cmp"

	"kstate/internal/util/shell"
	"kstate/model/finding"
	"kstate/model/frame"
)

// ClusterFlags holds the command-line flags for connecting to the live cluster. See
// ui.Options.ClusterFlags.
type ClusterFlags shell.Args

// Of returns the flags that a suggested shell command needs in order to connect to the cluster
// shown in f. For a simulated cluster, the result has only the address and no login flags, even if
// the cluster is a copy of the live one.
func (c ClusterFlags) Of(f *frame.Frame) shell.Args {
	switch {
	case f.Mode.Replays():
		// A recording has no cluster to connect to, so leave the address for the operator to fill in.
		return finding.SomeCluster()
	case f.Mode == frame.LabMode || c == nil:
		return shell.Literals("--zookeeper", cmp.Or(f.Address, f.Source))
	}
	return shell.Args(c)
}

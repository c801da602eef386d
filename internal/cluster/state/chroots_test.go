package state

import (
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A lab, kstate's simulated cluster, may share a ZooKeeper with a real cluster. Its chroot must not
// be mistaken for another cluster's.
func TestChrootsOmitLabs(t *testing.T) {
	tree := znodes.New()
	for _, chroot := range []string{"/kafka", znode.LabChrootPrefix + "abc"} {
		for _, path := range []string{chroot, chroot + "/brokers", chroot + znode.BrokerIDsPath} {
			tree.Apply(&model.Znode{Path: path})
		}
	}

	checkEqual(t, "FindChroots", FindChroots(&tree), []string{"/kafka"})
}

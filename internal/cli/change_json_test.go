package cli

import (
	"sync/atomic"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
)

func TestWrittenIsNullIfResponseIsLost(t *testing.T) {
	t.Parallel()

	// ZooKeeper applies the first write, and responds to nothing from then on.
	var wrote atomic.Bool
	cutFromFirstWrite := func(r server.Request) server.Verdict {
		if r.Peer != "" && len(r.Ops) > 0 {
			wrote.Store(true)
		}
		if wrote.Load() {
			return server.Verdict{Cut: server.CutAfter}
		}
		return server.Verdict{}
	}
	tree := labtest.LoadTree(t, uncleanTopicTree)
	changer := clitest.NewChanger(t, labtest.ServeTreeWithFaults(t, tree, cutFromFirstWrite)+tree.Chroot)

	out := changer.RunWithInput("", "topics delete events --yes --json --timeout 1s")

	out.Check(t, exitUnknown, `"written": null`, "")
}

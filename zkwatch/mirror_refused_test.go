package zkwatch

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/zk/server"
)

// These tests cover znodes that a Mirror is not allowed to read. A change of ACL fires no watch, so
// the mirror has to retry such reads periodically. startMirror is in helpers_mirror_test.go.

func TestMirrorReportsUnreadableZnodes(t *testing.T) {
	unreadable := []string{"/brokers/topics/hidden", "/brokers/topics/b/partitions/9"}
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seedCluster(noChroot)
		for _, path := range unreadable {
			srv.createWithACL(path, []byte("x"), unreadableACL)
		}

		copied := startMirror(t, srv.connect(Options{}), MirrorOptions{})
		copied.waitForSync()

		for _, path := range unreadable {
			want := "ZooKeeper get " + path + ": NOAUTH"
			if got := copied.znodes[path]; got != want {
				t.Errorf("%s: got %q, want %q", path, got, want)
			}
		}
	})
}

func TestMirrorFollowsZnodeOnceItIsReadable(t *testing.T) {
	const statePath = "/brokers/topics/b/partitions/0/state"
	for _, unreadable := range []string{"/brokers", "/brokers/topics/b", "/brokers/topics/b/partitions", statePath} {
		t.Run(unreadable, func(t *testing.T) {
			forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
				srv.seedCluster(noChroot)
				srv.setACL(unreadable, unreadableACL)
				copied := startMirror(t, srv.connect(Options{}), MirrorOptions{retryPeriod: time.Millisecond})
				copied.waitForSync()

				// The mirror reads the znode and everything below it.
				srv.setACL(unreadable, server.OpenACL)
				copied.waitForSameTree(srv, noChroot)

				// It also watches them from now on.
				srv.set(statePath, "new")
				copied.waitForSameTree(srv, noChroot)
			})
		})
	}
}

// One round of retries covers at most deniedRetryReads znodes. Those that stay unreadable must not
// starve the rest.
func TestMirrorRetriesEveryUnreadableZnode(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seedCluster(noChroot)
		var lastPath string
		for i := range 2*deniedRetryReads + 1 {
			lastPath = fmt.Sprintf("/brokers/topics/z%03dz", i)
			srv.createWithACL(lastPath, []byte("x"), unreadableACL)
		}
		copied := startMirror(t, srv.connect(Options{}), MirrorOptions{retryPeriod: time.Millisecond})
		copied.waitForSync()
		readError := copied.znodes[lastPath]

		srv.setACL(lastPath, server.OpenACL)

		copied.waitFor("the data of "+lastPath, func() bool { return copied.znodes[lastPath] != readError })
	})
}

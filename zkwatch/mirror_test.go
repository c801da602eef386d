package zkwatch

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/zk/server"
)

// The receiver of a Mirror's changes must end up with the server's tree. startMirror returns such a
// receiver's copy, which takes in changes during its wait methods (see helpers_mirror_test.go).
// The server runs in-process. Its address "zk/k" means the chroot /k, and seed takes "path=data".

// A mirror copies the DefaultPaths and nothing else. It then follows their changes without a resync.
func TestMirrorFollows(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seedCluster("/k")
		copied := startMirror(t, srv.connect(Options{Servers: "zk/k"}), MirrorOptions{})
		copied.waitForSync()
		checkInitialCopy(t, srv, copied)
		copied.log = nil

		makeEachKindOfChange(srv)
		copied.waitForSameTree(srv, "/k")

		// The mirror follows /feature, which didn't exist at the start, but still ignores the users' configs.
		srv.set("/k/config/users/u", "x")
		srv.set("/k/feature", "y")
		copied.waitForSameTree(srv, "/k")
		if got := copied.znodes["/feature"]; !strings.HasPrefix(got, `"y" v1 `) {
			t.Errorf("/feature: got %q, want the data y at version 1", got)
		}
		if _, ok := copied.znodes["/config/users/u"]; ok {
			t.Error("the copy has /config/users/u after a write to it, want only the default paths")
		}

		if slices.Contains(copied.log, "lost") || slices.Contains(copied.log, "synced") {
			t.Errorf("got changes %q, want no resync", copied.log)
		}
	})
}

// checkInitialCopy checks the first synced copy of the cluster under /k.
func checkInitialCopy(t *testing.T, srv *testServer, copied *mirrorCopy) {
	if want := srv.tree("/k", DefaultPaths()...); !maps.Equal(copied.znodes, want) {
		t.Fatalf("initial copy:\n got %v\nwant %v", copied.znodes, want)
	}
	if want := srv.store.Zxid(); copied.syncedZxid != want {
		t.Errorf("got Synced at zxid %d, want %d", copied.syncedZxid, want)
	}
	if _, ok := copied.znodes["/config/users/u"]; ok {
		t.Error("the copy has /config/users/u, want only the default paths")
	}
}

// makeEachKindOfChange sets, recreates, creates and deletes znodes of the cluster under /k.
func makeEachKindOfChange(srv *testServer) {
	srv.set("/k/brokers/topics/a/partitions/1/state", "new")
	srv.remove("/k/controller")
	srv.seed("/k/controller=again", "/k/feature={}")
	srv.seed("/k/brokers/topics/c=x", "/k/brokers/topics/c/partitions/0/state=s")
	srv.seed("/k/admin/delete_topics/b", "/k/config/topics/b={}")
	srv.set("/k/controller_epoch", "2")

	// Topic b and broker 2 disappear.
	for i := range 3 {
		srv.remove(fmt.Sprintf("/k/brokers/topics/b/partitions/%d/state", i))
		srv.remove(fmt.Sprintf("/k/brokers/topics/b/partitions/%d", i))
	}
	srv.remove("/k/brokers/topics/b/partitions")
	srv.remove("/k/brokers/topics/b")
	srv.remove("/k/brokers/ids/2")
}

// Znodes change at random during and after the initial read, while connections break and sessions expire.
func TestMirrorConvergesAfterRandomChanges(t *testing.T) {
	const repeats, writesBeforeFault, writesAfterFault = 3, 200, 50
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		rng := rand.New(rand.NewPCG(1, 2))
		srv.seedCluster(noChroot)
		conn := srv.connect(Options{})
		copied := startMirror(t, conn, MirrorOptions{})

		noFault := func() {}
		cutConnection := func() { srv.Cut(conn.State().SessionID) }
		expireSession := func() { srv.store.Expire(conn.State().SessionID) }
		faults := []func(){noFault, cutConnection, noFault, expireSession}

		for _, injectFault := range slices.Repeat(faults, repeats) {
			for range writesBeforeFault {
				tryRandomWrite(srv, rng)
			}
			injectFault()
			for range writesAfterFault {
				tryRandomWrite(srv, rng)
			}

			copied.waitForSameTree(srv, noChroot)
		}
	})
}

// tryRandomWrite creates, sets or deletes one of a few znodes. The write often fails, which is harmless.
func tryRandomWrite(srv *testServer, rng *rand.Rand) {
	topic := fmt.Sprintf("/brokers/topics/r%d", rng.IntN(8))
	partition := fmt.Sprintf("%s/partitions/%d", topic, rng.IntN(3))
	paths := []string{
		topic, topic + "/partitions", partition, partition + "/state",
		"/controller", "/feature", "/admin/delete_topics/x", "/brokers/ids/7",
	}
	path := paths[rng.IntN(len(paths))]
	randomData := func() []byte { return fmt.Appendf(nil, "%d", rng.IntN(99)) }

	switch rng.IntN(3) {
	case 0:
		srv.store.Apply(noSession, server.Create(path, randomData(), server.Persistent))
	case 1:
		// Nobody sets the data of a znode that Kafka uses only as a parent.
		if kafkaKeepsDataIn(path) {
			srv.store.Apply(noSession, server.Set(path, randomData(), anyVersion))
		}
	default:
		srv.store.Apply(noSession, server.Delete(path, anyVersion))
	}
}

// After an outage, the mirror delivers Lost, Synced and only the znodes that have changed.
func TestMirrorResyncs(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		t.Run("same session", func(t *testing.T) {
			checkResync(t, srv, "/same_session", func(session int64) {
				srv.HealSession(session)
			})
		})
		t.Run("new session", func(t *testing.T) {
			checkResync(t, srv, "/new_session", func(session int64) {
				srv.store.Expire(session)
				srv.HealSession(session)
			})
		})
	})
}

// checkResync mirrors a new cluster under chroot, and changes it during a network partition.
func checkResync(t *testing.T, srv *testServer, chroot string, endOutage func(session int64)) {
	srv.seedCluster(chroot)
	conn := srv.connect(Options{Servers: "zk" + chroot})
	copied := startMirror(t, conn, MirrorOptions{})
	copied.waitForSync()
	copied.log = nil

	session := conn.State().SessionID
	srv.PartitionSession(session)
	copied.waitFor("Lost", func() bool { return slices.Contains(copied.log, "lost") })

	srv.set(chroot+"/brokers/topics/a", "changed")
	srv.remove(chroot + "/brokers/ids/1")
	srv.remove(chroot + "/controller")
	srv.seed(chroot+"/controller={}", chroot+"/brokers/ids/3=b3")

	endOutage(session)
	copied.waitForSameTree(srv, chroot)

	// Ignore order and repeats. The mirror may or may not report that /controller was briefly gone.
	got := slices.Compact(slices.Sorted(slices.Values(copied.log)))
	got = slices.DeleteFunc(got, func(entry string) bool { return entry == "deleted /controller" })
	want := []string{
		"deleted /brokers/ids/1",
		"lost",
		"synced",
		"updated /brokers/ids/3",
		"updated /brokers/topics/a",
		"updated /controller",
	}
	if !slices.Equal(got, want) {
		t.Errorf("changes:\n got %q\nwant %q", got, want)
	}
}

func TestMirrorNeedsItsOwnConnection(t *testing.T) {
	srv := newTestServer(t)

	// A controller's connection can't have a mirror.
	controller, _ := srv.connectController(Options{})
	_, err := controller.Mirror(MirrorOptions{})
	wantError(t, "Mirror on a controller's connection", err, "OnInput")

	// No connection can have two.
	observer := srv.connect(Options{})
	startMirror(t, observer, MirrorOptions{Paths: []string{"/controller"}}).waitForSync()
	if _, err := observer.Mirror(MirrorOptions{}); err == nil {
		t.Error("a second Mirror succeeded, want an error")
	}

	// Calls on a mirror's connection set no watches, because nobody would get their events.
	observer.Do(newCall(watched(getOp("/controller")), watched(existsOp("/controller"))))
	if got := observer.session().oneShotWatchCount(); got != 0 {
		t.Errorf("got %d one-shot watches, want none", got)
	}
}

func TestMirrorRejectsInvalidPath(t *testing.T) {
	conn := newTestServer(t).connect(Options{})

	if _, err := conn.Mirror(MirrorOptions{Paths: []string{"/a//b"}}); err == nil {
		t.Error("Mirror of /a//b succeeded, want an error")
	}
}

// The initial copy costs about one read per znode and one listing per topic, in few requests.
func TestMirrorNeedsFewReads(t *testing.T) {
	const (
		topics     = 50
		partitions = 20

		znodesPerPartition = 2                                 // the partition's own, and its state
		znodesPerTopic     = 2 + partitions*znodesPerPartition // with the topic's own, and its partitions znode
		wantZnodes         = 2 + topics*znodesPerTopic         // with /brokers and /brokers/topics

		maxRequests = 60
		spareReads  = 50 // leeway, as for the mirror's roots that don't exist here
		maxReads    = wantZnodes + topics + spareReads
	)
	srv := newTestServer(t)
	for i := range topics {
		srv.seed(fmt.Sprintf("/brokers/topics/t%d=a", i))
		for j := range partitions {
			srv.seed(fmt.Sprintf("/brokers/topics/t%d/partitions/%d/state=s", i, j))
		}
	}
	conn := srv.connect(Options{})
	srv.takeRequests() // don't count the set-up

	var previous Progress
	checkProgress := func(progress Progress) {
		if progress.Read > progress.Found {
			t.Errorf("got progress %+v, want Read not to exceed Found", progress)
		}
		if progress.Read < previous.Read {
			t.Errorf("got progress %+v after %+v, want Read not to decrease", progress, previous)
		}
		previous = progress
	}
	copied := startMirror(t, conn, MirrorOptions{OnProgress: checkProgress})
	copied.waitForSync()

	if got := len(copied.znodes); got != wantZnodes {
		t.Errorf("got %d znodes, want %d", got, wantZnodes)
	}
	requests := srv.takeRequests()
	if len(requests) > maxRequests {
		t.Errorf("got %d requests, want at most %d", len(requests), maxRequests)
	}
	if reads := countMultiReadPaths(requests); reads > maxReads {
		t.Errorf("got %d reads, want at most %d", reads, maxReads)
	}
}

// countMultiReadPaths counts the paths in requests such as "multiRead /a /b".
func countMultiReadPaths(requests []string) int {
	count := 0
	for _, request := range requests {
		if paths, ok := strings.CutPrefix(request, "multiRead "); ok {
			count += len(strings.Fields(paths))
		}
	}
	return count
}

//go:build real

package datadir

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A real ZooKeeper goes through a random history, which includes snapshots taken during writes,
// several logs and a crash. Each tree that a client saw must be reconstructed from the files.
func TestRealHistories(t *testing.T) {
	realkafka.ForEachZooKeeper(t, func(t *testing.T, _ string, jars *realkafka.Jars) {
		frequentSnapshots := map[string]string{"snapCount": "60"}
		server := realkafka.StartZooKeeper(t, jars, frequentSnapshots)
		seed := rand.Uint64()
		t.Logf("seed %d", seed)
		random := rand.New(rand.NewPCG(seed, 1))

		treesByZxid := map[int64]treeListing{}
		for round := range 12 {
			if round == 6 {
				server.Stop()
				server.Start()
			}
			conn := runWriters(t, server.Addr, random)
			zxid, tree := readTree(t, conn)
			treesByZxid[zxid] = tree

			if last := mustOpen(t, server.DataDir).Last; last.Zxid < zxid {
				t.Errorf("the running server's data ends at %s, want at least %#x", last, zxid)
			}
		}
		server.Stop()

		d := mustOpen(t, server.DataDir)
		if len(d.logs) < 5 || len(d.snapshots) < 5 {
			t.Errorf("got %d logs and %d snapshots, want at least 5 of each", len(d.logs), len(d.snapshots))
		}
		for zxid, want := range treesByZxid {
			compareTrees(t, d, zxid, want)
		}
	})
}

// runWriters lets two new clients write concurrently, and returns the first. Half of the time, the
// second then closes its session, which deletes its ephemeral znodes.
func runWriters(t *testing.T, addr string, random *rand.Rand) *zk.Conn {
	conns := []*zk.Conn{realkafka.Dial(t, addr), realkafka.Dial(t, addr)}
	var writers sync.WaitGroup
	for i, conn := range conns {
		writerRandom := rand.New(rand.NewPCG(random.Uint64(), 1))
		writers.Go(func() { writeRandomly(conn, writerRandom, fmt.Sprintf("/%d", i)) })
	}
	writers.Wait()

	if random.IntN(2) == 0 {
		conns[1].Close()
	}
	return conns[0]
}

// writeRandomly sends 200 writes for the children of root. It ignores errors, because rejected
// writes are part of the history too.
func writeRandomly(conn *zk.Conn, random *rand.Rand, root string) {
	acl := zk.WorldACL(zk.PermAll)
	conn.Create(root, nil, zk.FlagPersistent, acl)
	for range 200 {
		path := fmt.Sprintf("%s/%d", root, random.IntN(30))
		data := fmt.Appendf(nil, "%d", random.Uint64())
		switch random.IntN(7) {
		case 0, 1:
			conn.Create(path, data, zk.FlagPersistent, acl)
		case 2:
			conn.Create(path, data, zk.FlagEphemeral, acl)
		case 3, 4:
			conn.Set(path, data, model.AnyVersion)
		case 5:
			conn.Delete(path, model.AnyVersion)
		case 6:
			conn.Multi(
				&zk.CreateRequest{Path: path + "-", Data: data, Acl: acl},
				&zk.SetDataRequest{Path: path, Data: data, Version: model.AnyVersion},
				&zk.DeleteRequest{Path: path + "-", Version: model.AnyVersion},
			)
		}
	}
}

// A treeListing maps each path to the result of describeZnode. It omits /zookeeper.
type treeListing map[string]string

func describeZnode(data []byte, s *zk.Stat) string {
	return fmt.Sprintf("%s version %d,%d czxid %x mzxid %x pzxid %x owner %x mtime %d",
		data, s.Version, s.Cversion, s.Czxid, s.Mzxid, s.Pzxid, uint64(s.EphemeralOwner), s.Mtime)
}

// readTree returns the current zxid and tree, as a client sees them. Nobody else may write meanwhile.
func readTree(t *testing.T, conn *zk.Conn) (zxid int64, tree treeListing) {
	t.Helper()

	// A write reveals the current zxid.
	conn.Create("/mark", nil, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
	stat, err := conn.Set("/mark", nil, model.AnyVersion)
	if err != nil {
		t.Fatal(err)
	}

	tree = treeListing{}
	readSubtree(t, conn, "/", tree)
	return stat.Mzxid, tree
}

func readSubtree(t *testing.T, conn *zk.Conn, path string, tree treeListing) {
	data, stat, err := conn.Get(path)
	if err != nil {
		t.Fatalf("get %s: %v", path, err)
	}
	tree[path] = describeZnode(data, stat)

	names, _, err := conn.Children(path)
	if err != nil {
		t.Fatalf("list %s: %v", path, err)
	}
	for _, name := range names {
		if name != "zookeeper" {
			readSubtree(t, conn, znode.ChildPath(path, name), tree)
		}
	}
}

// compareTrees checks the tree that d reconstructs for zxid.
func compareTrees(t *testing.T, d *Dir, zxid int64, want treeListing) {
	t.Helper()
	state, anomalies, err := d.At(zxid)
	if err != nil || len(anomalies) > 0 {
		t.Errorf("At(%#x): got anomalies %v and error %v, want neither", zxid, anomalies, err)
		return
	}

	count := 0
	state.Tree.Walk("/", func(path string, node *znodes.Node) bool {
		if _, builtin := znode.StripChroot("/zookeeper", path); builtin {
			return true
		}
		count++
		if got := describeZnode(node.Data, clientStat(node)); got != want[path] {
			t.Errorf("%s at %#x:\n got %s\nwant %s", path, zxid, got, want[path])
			return false
		}
		return true
	})
	if count != len(want) {
		t.Errorf("tree at %#x: got %d znodes, want %d", zxid, count, len(want))
	}
}

// clientStat returns the stat that a client would see for a stored znode.
func clientStat(node *znodes.Node) *zk.Stat {
	childrenDeleted := node.Created - int32(node.Len())
	return &zk.Stat{
		Version:        node.Version,
		Cversion:       node.Created + childrenDeleted,
		Czxid:          node.Czxid,
		Mzxid:          node.Mzxid,
		Pzxid:          node.Pzxid,
		EphemeralOwner: Session(node),
		Mtime:          node.Mtime,
	}
}

//go:build real

package datadir

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A real ZooKeeper goes through a random history, with snapshots while it changes, several
// logs and a crash. Each tree that a client saw must be read from its files.
func TestRealHistories(t *testing.T) {
	for _, kafka := range []string{"3.9.2", "2.4.1"} { // ZooKeeper 3.8.4 and 3.5.7
		t.Run("ZooKeeper of Kafka "+kafka, func(t *testing.T) {
			server := realkafka.StartZooKeeper(t, realkafka.Require(t, kafka), map[string]string{"snapCount": "60"})
			seed := rand.Uint64()
			t.Logf("seed %d", seed)
			random := rand.New(rand.NewPCG(seed, 1))
			seen := map[int64]map[string]string{}
			for round := range 12 {
				if round == 6 {
					server.Stop()
					server.Start()
				}
				conns := []*zk.Conn{realkafka.Dial(t, server.Addr), realkafka.Dial(t, server.Addr)}
				var writers sync.WaitGroup
				for i, conn := range conns {
					own := rand.New(rand.NewPCG(random.Uint64(), 1))
					writers.Go(func() { changeAtRandom(conn, own, fmt.Sprintf("/%d", i)) })
				}
				writers.Wait()
				if random.IntN(2) == 0 { // its ephemeral znodes go with it
					conns[1].Close()
				}
				zxid, tree := look(t, conns[0])
				seen[zxid] = tree
				if live := mustOpen(t, server.DataDir); live.Last.Zxid < zxid {
					t.Errorf("while the server runs, the data ends at %s, not at 0x%x", live.Last, zxid)
				}
			}
			server.Stop()
			d := mustOpen(t, server.DataDir)
			if len(d.logs) < 5 || len(d.snapshots) < 5 {
				t.Errorf("only %d logs and %d snapshots", len(d.logs), len(d.snapshots))
			}
			for zxid, want := range seen {
				compareTrees(t, d, zxid, want)
			}
		})
	}
}

// changeAtRandom makes 200 changes below a path. Some are refused.
func changeAtRandom(conn *zk.Conn, random *rand.Rand, root string) {
	acl := zk.WorldACL(zk.PermAll)
	conn.Create(root, nil, 0, acl)
	for range 200 {
		path := fmt.Sprintf("%s/%d", root, random.IntN(30))
		data := fmt.Appendf(nil, "%d", random.Uint64())
		switch random.IntN(7) {
		case 0, 1:
			conn.Create(path, data, 0, acl)
		case 2:
			conn.Create(path, data, zk.FlagEphemeral, acl)
		case 3, 4:
			conn.Set(path, data, -1)
		case 5:
			conn.Delete(path, -1)
		case 6:
			conn.Multi(&zk.CreateRequest{Path: path + "-", Data: data, Acl: acl}, &zk.SetDataRequest{Path: path, Data: data, Version: -1}, &zk.DeleteRequest{Path: path + "-", Version: -1})
		}
	}
}

func describeZnode(data []byte, s *zk.Stat) string {
	return fmt.Sprintf("%s version %d,%d czxid %x mzxid %x pzxid %x owner %x mtime %d", data, s.Version, s.Cversion, s.Czxid, s.Mzxid, s.Pzxid, uint64(s.EphemeralOwner), s.Mtime)
}

// look reads the whole tree as a client sees it. Nobody else may write meanwhile.
func look(t *testing.T, conn *zk.Conn) (zxid int64, tree map[string]string) {
	t.Helper()
	conn.Create("/mark", nil, 0, zk.WorldACL(zk.PermAll))
	stat, err := conn.Set("/mark", nil, -1)
	if err != nil {
		t.Fatal(err)
	}
	tree = map[string]string{}
	var visit func(path string)
	visit = func(path string) {
		data, stat, err := conn.Get(path)
		if err != nil {
			t.Fatal(path, err)
		}
		tree[path] = describeZnode(data, stat)
		names, _, err := conn.Children(path)
		if err != nil {
			t.Fatal(path, err)
		}
		for _, name := range names {
			if name != "zookeeper" {
				visit(filepath.Join(path, name))
			}
		}
	}
	visit("/")
	return stat.Mzxid, tree
}

func compareTrees(t *testing.T, d *Dir, zxid int64, want map[string]string) {
	t.Helper()
	s, doubts, err := d.At(zxid)
	if err != nil || len(doubts) > 0 {
		t.Errorf("0x%x: %v, %v", zxid, doubts, err)
		return
	}
	n := 0
	s.Tree.Walk("/", func(path string, z *znodes.Node) bool {
		if _, own := model.StripChroot("/zookeeper", path); own {
			return true
		}
		n++
		stat := &zk.Stat{Version: z.Version, Cversion: 2*z.Created - int32(z.Len()), Czxid: z.Czxid, Mzxid: z.Mzxid, Pzxid: z.Pzxid, EphemeralOwner: Session(z), Mtime: z.Mtime}
		if have := describeZnode(z.Data, stat); have != want[path] {
			t.Errorf("0x%x %s: have %s\nwant %s", zxid, path, have, want[path])
			return false
		}
		return true
	})
	if n != len(want) {
		t.Errorf("0x%x: %d znodes, want %d", zxid, n, len(want))
	}
}

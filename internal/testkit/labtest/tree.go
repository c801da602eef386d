package labtest

import (
	"os"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
)

// LoadTree reads a tree file.
func LoadTree(t testing.TB, path string) *state.File {
	t.Helper()
	in, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	f, err := state.Load(in)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return f
}

// ServeTree starts a ZooKeeper with a tree, but without a controller or brokers. The user
// kafka:secret may do everything. Others get the permissions in open; by default that is
// everything, except for znodes whose Error is NoAuth.
func ServeTree(t testing.TB, f *state.File, open ...server.ACL) (store *server.Store, addr string) {
	t.Helper()
	return serveTree(t, f, server.Options{}, open)
}

// ServeTreeOfUnknownAge is ServeTree with znodes that have no times, like those of a file.
func ServeTreeOfUnknownAge(t testing.TB, f *state.File) (addr string) {
	t.Helper()
	_, addr = serveTree(t, f, server.Options{Now: func() time.Time { return time.UnixMilli(0) }}, nil)
	return addr
}

func serveTree(t testing.TB, f *state.File, opt server.Options, open []server.ACL) (store *server.Store, addr string) {
	t.Helper()
	store = server.NewStore(opt)
	owner, _ := store.CreateSession(time.Hour)
	var znodes []server.Znode
	for _, z := range f.Znodes {
		n := server.Znode{Path: z.Path, Data: z.Data, Version: z.Version}
		if z.Ephemeral {
			n.Owner = owner
		}
		if z.Error == "NoAuth" || open != nil {
			n.ACL = append([]server.ACL{{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("kafka:secret")}}, open...)
		}
		for _, a := range z.ACL {
			if a.Scheme == "sasl" || z.Error != "" { // this server does not have that scheme
				break
			}
			n.ACL = append(n.ACL, server.ACL{Perms: perms(a.Perms), Scheme: a.Scheme, ID: a.ID})
		}
		znodes = append(znodes, n)
	}
	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}
	server := server.NewServer(store, server.ServerOptions{})
	address, err := server.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	return store, address.String()
}

func perms(letters string) (bits int32) {
	for i, letter := range "rwcda" {
		if strings.ContainsRune(letters, letter) {
			bits |= 1 << i
		}
	}
	return bits
}

// LoadSnapshot reads the cluster in a tree file.
func LoadSnapshot(t testing.TB, path string) *state.Snapshot {
	t.Helper()
	return LoadTree(t, path).Snapshot()
}

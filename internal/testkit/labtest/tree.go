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

// ServeTree starts a ZooKeeper that holds a tree file's znodes, without a controller or brokers.
// It first changes the brokers' addresses in f to closed ones on loopback.
//
// By default, znodes keep the ACLs in the file, and those with the error NoAuth are accessible only to
// the digest user kafka:secret. If publicACL is given, every znode also grants it, and full access to
// that user.
func ServeTree(t testing.TB, f *state.File, publicACL ...server.ACL) (store *server.Store, addr string) {
	t.Helper()
	return serveTree(t, f, server.Options{}, publicACL)
}

// ServeTreeOfUnknownAge is like ServeTree, but the znodes have no timestamps, as in a tree file.
func ServeTreeOfUnknownAge(t testing.TB, f *state.File) (addr string) {
	t.Helper()
	_, addr = serveTree(t, f, server.Options{Now: func() time.Time { return time.UnixMilli(0) }}, nil)
	return addr
}

// ServeTreeWithFaults is like ServeTree, but intercept decides how each request is handled.
func ServeTreeWithFaults(t testing.TB, f *state.File, intercept func(server.Request) server.Verdict) (addr string) {
	t.Helper()
	_, addr = serveTree(t, f, server.Options{Intercept: intercept}, nil)
	return addr
}

func serveTree(t testing.TB, file *state.File, options server.Options, publicACL []server.ACL) (*server.Store, string) {
	t.Helper()
	closeBrokerAddresses(t, file)
	store := server.NewStore(options)
	session, _ := store.CreateSession(time.Hour)

	var znodes []server.Znode
	for _, saved := range file.Znodes {
		znode := server.Znode{Path: saved.Path, Data: saved.Data, Version: saved.Version}
		if saved.Ephemeral {
			znode.Owner = session
		}
		if saved.Error == "NoAuth" || publicACL != nil {
			kafkaUser := server.ACL{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("kafka:secret")}
			znode.ACL = append([]server.ACL{kafkaUser}, publicACL...)
		}
		if saved.Error == "" {
			for _, entry := range saved.ACL {
				if entry.Scheme == "sasl" {
					break // the embedded server doesn't support this scheme
				}
				acl := server.ACL{Perms: permissionBits(entry.Perms), Scheme: entry.Scheme, ID: entry.ID}
				znode.ACL = append(znode.ACL, acl)
			}
		}
		znodes = append(znodes, znode)
	}
	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}

	zooKeeper := server.NewServer(store, server.ServerOptions{})
	address, err := zooKeeper.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { zooKeeper.Close() })
	return store, address.String()
}

// permissionBits converts permissions such as "cdrwa" to ZooKeeper's bit mask.
func permissionBits(letters string) (bits int32) {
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

package clitest

import (
	"context"
	"io"
	"net"
	"strconv"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// ListenWith starts a TCP server on loopback and returns its address. It calls serve for each
// connection, and then closes the connection.
func ListenWith(t *testing.T, serve func(net.Conn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				serve(conn)
			}()
		}
	}()
	return listener.Addr().String()
}

// plainReport is the tree file that PlainCluster serves.
const plainReport = "35-auto-rebalance-imbalance.json"

// PlainCluster starts a ZooKeeper with a cluster's znodes, but without a running controller or brokers.
// For publicACL, see labtest.ServeTree.
func PlainCluster(t *testing.T, publicACL ...server.ACL) (*server.Store, *Changer) {
	t.Helper()
	tree := LoadReport(t, plainReport)
	store, addr := labtest.ServeTree(t, tree, publicACL...)
	return store, NewChanger(t, addr+tree.Chroot)
}

// PlainClusterTopic returns a topic of PlainCluster, and the full path of the znode that would mark it for deletion.
func PlainClusterTopic(t *testing.T) (name, markerPath string) {
	t.Helper()
	tree := LoadReport(t, plainReport)
	for topic := range state.ClusterOf(tree.Snapshot()).Topics() {
		return topic.Name, znode.JoinChroot(tree.Chroot, znode.DeleteTopicPath(topic.Name))
	}
	t.Fatalf("%s has no topic", plainReport)
	return "", ""
}

// StartZooKeeperProxy serves a healthy cluster's znodes behind a proxy, and returns the proxy's address with the
// chroot. For each client, intercept gets both connections before anything is relayed. It returns the
// client connection to use, which it may wrap, or nil to hang up.
func StartZooKeeperProxy(t *testing.T, intercept func(client, server net.Conn) net.Conn) string {
	tree := labtest.LoadTree(t, TreeFile(t, "52"))
	zooKeeperAddr := Serve(t, tree)

	proxyAddr := ListenWith(t, func(client net.Conn) {
		zooKeeper, err := net.Dial("tcp", zooKeeperAddr)
		if err != nil {
			return
		}
		defer zooKeeper.Close()
		client = intercept(client, zooKeeper)
		if client == nil {
			return
		}

		go func() {
			io.Copy(client, zooKeeper)
			client.Close()
		}()
		io.Copy(zooKeeper, client)
	})
	return proxyAddr + tree.Chroot
}

// FreePort returns a free loopback port for a server that the test is about to start. The port is outside
// the range that the system assigns by itself, so a parallel test's connection can't take it meanwhile.
func FreePort(t *testing.T) string {
	t.Helper()
	return strconv.Itoa(realkafka.FreePort(t))
}

// ServeStore starts an embedded ZooKeeper for store, and returns its address.
func ServeStore(t testing.TB, store *server.Store) string {
	t.Helper()
	zooKeeper := server.NewServer(store, server.ServerOptions{})
	t.Cleanup(func() { zooKeeper.Close() })
	address, err := zooKeeper.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return address.String()
}

// StartEmptyZooKeeper starts an empty embedded ZooKeeper, as a lab without brokers or a controller.
func StartEmptyZooKeeper(t testing.TB) *lab.Lab {
	t.Helper()
	empty, err := lab.Start(context.Background(), lab.Options{TickTime: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { empty.Close() })
	return empty
}

// Serve loads a tree file into an embedded ZooKeeper and returns its address. The ephemeral
// znodes belong to a session of the server.
func Serve(t testing.TB, tree *state.File) string {
	t.Helper()
	_, addr := labtest.ServeTree(t, tree)
	return addr
}

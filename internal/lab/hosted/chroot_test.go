package hosted

import (
	"context"
	"encoding/binary"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A hosted lab may share its ZooKeeper with a production cluster. These tests check that a Chroot
// stays within its own znodes, sessions and limits. An embedded server stands in for that ZooKeeper.

func startZooKeeper(t *testing.T) (zk *server.Server, addr string) {
	t.Helper()
	zk = server.NewServer(server.NewStore(server.Options{}), server.ServerOptions{})
	listening, err := zk.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { zk.Close() })
	return zk, listening.String()
}

// createChroot connects to the ZooKeeper at addr and creates a lab's chroot there.
func createChroot(t *testing.T, addr string) *Chroot {
	t.Helper()
	chroot, err := Connect(t.Context(), []string{addr}, time.Minute, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(chroot.conn.Close)
	if err := chroot.Create(); err != nil {
		t.Fatal(err)
	}
	return chroot
}

// openSession connects a client and returns its session ID.
func openSession(t *testing.T, opt zkwatch.Options) int64 {
	t.Helper()
	conn, err := zkwatch.Dial(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	return conn.State().SessionID
}

func TestExpireEndsOnlyOwnSessions(t *testing.T) {
	zk, addr := startZooKeeper(t)
	chroot := createChroot(t, addr)
	own := openSession(t, chroot.Options())
	foreign := openSession(t, zkwatch.Options{Servers: chroot.Address().String()})
	isOpen := func(session int64) bool { return slices.Contains(zk.Store().Sessions(), session) }

	if !chroot.Expire(own) {
		t.Error("Expire of the lab's own session: got false, want true")
	}
	if isOpen(own) {
		t.Error("the lab's own session is still open after Expire")
	}

	if chroot.Expire(foreign) {
		t.Error("Expire of another client's session: got true, want false")
	}
	if !isOpen(foreign) {
		t.Error("Expire ended another client's session")
	}
}

func TestConnectionsAreLimited(t *testing.T) {
	_, addr := startZooKeeper(t)
	chroot := createChroot(t, addr)
	defer chroot.Close()

	for i := range maxClients {
		if _, err := chroot.DialBroker("tcp", addr, time.Minute); err != nil {
			t.Fatalf("connection %d of %d: %v", i+1, maxClients, err)
		}
	}

	if _, err := chroot.DialBroker("tcp", addr, time.Minute); err == nil {
		t.Error("a connection over the limit succeeded, want an error")
	}
}

func TestBrokersCannotWriteOutsideChroot(t *testing.T) {
	_, addr := startZooKeeper(t)
	chroot := createChroot(t, addr)
	defer chroot.Close()
	conn, err := chroot.DialBroker("tcp", addr, time.Minute)
	if err != nil {
		t.Fatal(err)
	}

	// Speak ZooKeeper's protocol directly, starting with the handshake for a new session.
	handshake := slices.Concat(
		make([]byte, 24),             // protocol version, last zxid, timeout and session ID
		withLength(make([]byte, 16)), // password
	)
	conn.Write(withLength(handshake))
	deleteRequest := slices.Concat(
		make([]byte, 4), // xid
		binary.BigEndian.AppendUint32(nil, uint32(server.OpDelete)),
		withLength([]byte("/controller")),
		make([]byte, 4), // znode version
	)
	_, err = conn.Write(withLength(deleteRequest))

	const want = "outside the chroot"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("deleting /controller: got %v, want an error with %q", err, want)
	}
}

// topicData returns the data of a topic znode with the given number of partitions.
func topicData(partitions int32) []byte {
	topic := znode.TopicAssignment{Version: 1}
	replicas := model.ReplicaAssignment{Replicas: []int32{1}}
	for n := range partitions {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: replicas})
	}
	return znode.EncodeTopic(topic)
}

func createTopic(name string, partitions int32) server.Op {
	return server.Create(znode.TopicPath(name), topicData(partitions), server.Persistent)
}

func growTopic(name string, partitions int32) server.Op {
	return server.Set(znode.TopicPath(name), topicData(partitions), server.AnyVersion)
}

// mustApply executes op in the chroot, and stops the test unless it has the wanted result.
func mustApply(t *testing.T, chroot *Chroot, op server.Op, want model.Code) {
	t.Helper()
	if result, _ := chroot.Apply(0, op); result.Code != want {
		t.Fatalf("writing %s: got %s, want %s", op.Path, result.Code, want)
	}
}

func TestPartitionsAreLimited(t *testing.T) {
	_, addr := startZooKeeper(t)
	chroot := createChroot(t, addr)
	mustApply(t, chroot, server.Create(znode.BrokersPath, nil, server.Persistent), model.CodeOK)
	mustApply(t, chroot, server.Create(znode.TopicsPath, nil, server.Persistent), model.CodeOK)

	// The limit applies to all topics together.
	mustApply(t, chroot, createTopic("a", MaxPartitions-1), model.CodeOK)
	mustApply(t, chroot, createTopic("b", 2), model.CodeQuotaExceeded)

	// A topic may grow up to the limit.
	mustApply(t, chroot, growTopic("a", MaxPartitions), model.CodeOK)
	mustApply(t, chroot, growTopic("a", MaxPartitions+1), model.CodeQuotaExceeded)

	// Deleting a topic frees its partitions.
	mustApply(t, chroot, server.Delete(znode.TopicPath("a"), server.AnyVersion), model.CodeOK)
	mustApply(t, chroot, createTopic("b", 2), model.CodeOK)
}

func TestWipeFreesAllPartitions(t *testing.T) {
	_, addr := startZooKeeper(t)
	chroot := createChroot(t, addr)

	for _, topic := range []string{"before", "after"} {
		chroot.Apply(0, server.Create(znode.BrokersPath, nil, server.Persistent))
		chroot.Apply(0, server.Create(znode.TopicsPath, nil, server.Persistent))
		mustApply(t, chroot, createTopic(topic, MaxPartitions), model.CodeOK)

		if err := chroot.Wipe(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestCloseRemovesOnlyOwnChroot(t *testing.T) {
	// Three labs share the server. The one without a controller counts as abandoned.
	zk, addr := startZooKeeper(t)
	abandoned := createChroot(t, addr)
	running := createChroot(t, addr)
	own := createChroot(t, addr)
	running.Apply(0, server.Create(znode.ControllerPath, nil, server.Ephemeral))
	own.Apply(0, server.Create(znode.ControllerPath, nil, server.Ephemeral))

	found, err := own.Abandoned(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if len(found) != 1 || found[0].Chroot != abandoned.Address().Chroot {
		t.Errorf("Abandoned: got %v, want only %s", found, abandoned.Address())
	}

	if err := own.Close(); err != nil {
		t.Fatal(err)
	}
	wantCodes := map[*Chroot]model.Code{abandoned: model.CodeOK, running: model.CodeOK, own: model.CodeNoNode}
	for chroot, want := range wantCodes {
		if _, got := zk.Store().Exists(chroot.Address().Chroot); got != want {
			t.Errorf("Exists(%s): got %s, want %s", chroot.Address().Chroot, got, want)
		}
	}
}

func TestCloseWithoutServerReportsCleanupCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // lets the goroutines of go-zookeeper end

		// The address is never dialed, because synctest's clock needs an in-memory connection.
		const addr = "127.0.0.1:2181"
		zk := server.NewServer(server.NewStore(server.Options{FirstZxid: 1}), server.ServerOptions{})
		address := zkwatch.Address{Servers: []string{addr}, Chroot: znode.LabChrootPrefix + "test"}
		conn, err := zkwatch.Dial(t.Context(), zkwatch.Options{
			Servers: address.String(),
			Gate:    zkwatch.Lab(),
			Dialer:  func(context.Context, string, string) (net.Conn, error) { return zk.Dial("lab") },
		})
		if err != nil {
			t.Fatal(err)
		}
		chroot := &Chroot{address: address, conn: conn}
		if err := chroot.Create(); err != nil {
			t.Fatal(err)
		}

		zk.Close()
		wait.For(t, "the loss of the server", func() bool { return chroot.Unreachable() != nil })
		err = chroot.Close()

		want := "zkCli.sh -server " + addr + " deleteall " + chroot.Address().Chroot
		if err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("Close: got %v, want an error that ends in %q", err, want)
		}
	})
}

func TestWriteSucceedsAcrossReconnection(t *testing.T) {
	zk, addr := startZooKeeper(t)
	disconnected := make(chan struct{})
	signalDisconnected := sync.OnceFunc(func() { close(disconnected) })
	chroot, err := Connect(t.Context(), []string{addr}, time.Minute, func(state zkwatch.State) {
		if state.Phase == zkwatch.Disconnected {
			signalDisconnected()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer chroot.Close()

	zk.Cut(chroot.conn.State().SessionID)
	<-disconnected

	if err := chroot.Create(); err != nil {
		t.Errorf("Create after a disconnect: %v", err)
	}
}

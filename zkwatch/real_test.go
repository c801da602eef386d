//go:build real

package zkwatch

import (
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// These tests repeat the main scenarios of this package against real ZooKeeper servers.
// helpers_call_test.go explains the notation for calls and their result codes.

// A realServer is a running ZooKeeper, and a plain client with which a test changes its znodes.
type realServer struct {
	address   string
	client    *zk.Conn
	multiRead bool // it supports multiRead and recursive watches
}

func forEachRealServer(t *testing.T, test func(t *testing.T, srv realServer)) {
	versions := []struct {
		name         string
		kafkaRelease string // a release that comes with this ZooKeeper
		multiRead    bool
	}{
		{"ZooKeeper 3.8.4", "3.9.2", true},
		{"ZooKeeper 3.5", "2.4.1", false},
	}
	for _, version := range versions {
		t.Run(version.name, func(t *testing.T) {
			address := realkafka.StartZooKeeper(t, realkafka.Require(t, version.kafkaRelease)).Addr
			test(t, realServer{address: address, client: realkafka.Dial(t, address), multiRead: version.multiRead})
		})
	}
}

// seed creates znodes and their missing parents. Each znode is "path=data", or just "path" for null data.
func (s realServer) seed(t testing.TB, znodes ...string) {
	t.Helper()
	for _, znode := range znodes {
		path, data := parseSeed(znode)
		for _, parent := range ancestorsOf(path) {
			_, err := s.client.Create(parent, nil, 0, zk.WorldACL(zk.PermAll))
			if !errors.Is(err, zk.ErrNodeExists) {
				must(t, err)
			}
		}
		_, err := s.client.Create(path, data, 0, zk.WorldACL(zk.PermAll))
		must(t, err)
	}
}

func (s realServer) set(t testing.TB, path, data string) {
	t.Helper()
	_, err := s.client.Set(path, []byte(data), anyVersion)
	must(t, err)
}

func TestRealCalls(t *testing.T) {
	const topic, emptyTopic, nullTopic = "/brokers/topics/t", "/brokers/topics/e", "/brokers/topics/n"
	forEachRealServer(t, func(t *testing.T, srv realServer) {
		srv.seed(t, "/k/controller_epoch=0", "/k/brokers/topics/t=a", "/k/brokers/topics/e=", "/k/brokers/topics/n")
		inputs := newRecorder[string]()
		states := newRecorder[State]()
		conn := mustDial(t, Options{
			Servers:        srv.address + "/k",
			SessionTimeout: 6 * time.Second,
			Gate:           Controller(),
			OnState:        states.add,
			OnInput:        func(input model.Input) { inputs.add(input.String()) },
		})

		// Set three watches, and read empty and null data.
		result := conn.Do(newCall(
			watched(getOp(topic)),
			watched(existsOp("/controller")),
			watched(childrenOp("/brokers/topics")),
			getOp(emptyTopic),
			getOp(nullTopic),
			getOp("/none"),
		))
		wantCodes(t, result, "OK NONODE OK OK OK NONODE")
		if result.Ops[3].Data == nil {
			t.Errorf("%s: got null data, want empty data", emptyTopic)
		}
		if got := result.Ops[4].Data; got != nil {
			t.Errorf("%s: got %#v, want null data", nullTopic, got)
		}

		// Become the controller in one transaction.
		result = conn.Do(atomicCall(ephemeral(createOp("/controller", "me")), setOp("/controller_epoch", "1", 0)))
		wantCodes(t, result, "OK OK")
		if created, modified := result.Ops[0].Stat.Czxid, result.Ops[1].Stat.Mzxid; created != modified {
			t.Errorf("got zxid %d for /controller and %d for its epoch, want the same", created, modified)
		}

		// Fenced writes work with the epoch's new znode version, and all fail with the old one.
		writes := []model.Op{
			setOp(topic, "b", 0),
			setOp(emptyTopic, "b", 9),
			createOp("/brokers/topics/new", "x"),
			deleteOp(nullTopic, anyVersion),
		}
		wantCodes(t, conn.Do(fencedCall(1, writes...)), "OK BADVERSION OK OK")
		const fencedOff = "BADVERSION/RUNTIMEINCONSISTENCY"
		wantCodes(t, conn.Do(fencedCall(0, writes...)), fencedOff+" "+fencedOff+" "+fencedOff+" "+fencedOff)

		// The writes so far have fired the three watches.
		wantNextInput(t, inputs, "watch fired: NodeCreated /controller")
		wantNextInput(t, inputs, "watch fired: NodeDataChanged /brokers/topics/t")
		wantNextInput(t, inputs, "watch fired: NodeChildrenChanged /brokers/topics")

		// The session and a new watch survive a lost connection.
		wantCodes(t, conn.Do(newCall(watched(getOp(topic)))), "OK")
		session := conn.State().SessionID
		conn.session().currentLink().Close()
		waitForPhase(t, states, Disconnected)
		wantCodes(t, conn.Do(newCall(existsOp("/controller"))), "OK")
		if got := conn.State().SessionID; got != session {
			t.Errorf("got session 0x%x after reconnecting, want 0x%x", got, session)
		}
		srv.set(t, "/k"+topic, "c")
		wantNextInput(t, inputs, "watch fired: NodeDataChanged /brokers/topics/t")
		if got := conn.Do(newCall(getOp(topic))).Ops[0]; string(got.Data) != "c" {
			t.Errorf("%s: got %+v, want the data c", topic, got)
		}
	})
}

func TestRealExpiry(t *testing.T) {
	forEachRealServer(t, func(t *testing.T, srv realServer) {
		srv.seed(t, "/controller_epoch=0")
		inputs := newRecorder[string]()
		killer := &sessionKiller{}
		conn := mustDial(t, Options{
			Servers:        srv.address,
			Dialer:         killer.dialContext,
			SessionTimeout: 3 * time.Second,
			Gate:           Controller(),
			OnInput:        func(input model.Input) { inputs.add(input.String()) },
		})
		wantCodes(t, conn.Do(newCall(ephemeral(createOp("/controller", "me")))), "OK")

		// After the expiry, calls fail until Proceed.
		killer.endSession(t, srv.address)
		wantNextInput(t, inputs, "ZooKeeper session expired")
		wantCodes(t, conn.Do(newCall(getOp("/controller_epoch"))), "SESSIONEXPIRED")

		// The new session finds the ephemeral znode gone.
		conn.Proceed()
		wantCodes(t, conn.Do(newCall(existsOp("/controller"))), "NONODE")
		wantNextInput(t, inputs, "new ZooKeeper session")
	})
}

// A mirror's copy must match what ReadTree returns on another connection, also after a lost connection
// and after an expired session.
func TestRealMirror(t *testing.T) {
	roots := []string{"/brokers", "/admin", "/controller", "/feature"}
	forEachRealServer(t, func(t *testing.T, srv realServer) {
		srv.seed(t, "/k/brokers/ids/1=x", "/k/admin/delete_topics", "/k/brokers/topics/a=1", "/k/brokers/topics/b=2")
		for i := range 30 {
			srv.seed(t, fmt.Sprintf("/k/brokers/topics/a/partitions/%d/state=%d", i, i))
		}
		killer := &sessionKiller{}
		servers := srv.address + "/k"
		conn := mustDial(t, Options{Servers: servers, Dialer: killer.dialContext, SessionTimeout: 6 * time.Second})
		if got := conn.State().MultiRead; got != srv.multiRead {
			t.Errorf("got MultiRead %v, want %v", got, srv.multiRead)
		}
		reader := mustDial(t, Options{Servers: servers, SessionTimeout: 6 * time.Second})

		copied := startMirror(t, conn, MirrorOptions{Paths: roots})
		copied.waitForSync()
		if want := readTreeAsCopy(t, reader, roots); !maps.Equal(copied.znodes, want) {
			t.Fatalf("initial copy:\n got %v\nwant %v", copied.znodes, want)
		}

		upToDate := func() bool { return copied.synced && maps.Equal(copied.znodes, readTreeAsCopy(t, reader, roots)) }
		for round := range 4 {
			newTopic := fmt.Sprintf("/k/brokers/topics/r%d", round)
			srv.seed(t, "/k/feature=f", "/k/controller=c", "/k/admin/delete_topics/b")
			srv.seed(t, newTopic+"=1", newTopic+"/partitions/0/state=1")
			srv.set(t, "/k/brokers/topics/a/partitions/7/state", strconv.Itoa(round))
			switch round {
			case 1:
				conn.session().currentLink().Close()
			case 2:
				killer.endSession(t, srv.address)
				copied.waitFor("Lost", func() bool { return !copied.synced })
			}
			copied.waitFor("the new znodes", upToDate)

			for _, path := range []string{"/k/feature", "/k/controller", "/k/admin/delete_topics/b"} {
				must(t, srv.client.Delete(path, anyVersion))
			}
			copied.waitFor("the deletions", upToDate)
		}
	})
}

// readTreeAsCopy reads the subtrees at roots, and returns them in the form of mirrorCopy.znodes.
func readTreeAsCopy(t *testing.T, conn *Conn, roots []string) map[string]string {
	t.Helper()
	znodes, err := conn.ReadTree(t.Context(), roots, nil)
	must(t, err)

	byPath := map[string]string{}
	for _, znode := range znodes {
		byPath[znode.Path] = describeZnode(znode.Data, znode.Stat.Version, znode.Stat.Czxid)
	}
	return byPath
}

// Mirrors 100,000 partitions, and compares the time with that of a plain multiRead of the same znodes.
func BenchmarkRealMirror100k(b *testing.B) {
	const topics, partitions = 1000, 100
	address := realkafka.StartZooKeeper(b, realkafka.Require(b, "3.9.2")).Addr
	srv := realServer{address: address, client: realkafka.Dial(b, address)}
	srv.seed(b, "/brokers/topics")

	// Create up to 16 topics at a time.
	var creators sync.WaitGroup
	slots := make(chan struct{}, 16)
	for i := range topics {
		slots <- struct{}{}
		creators.Go(func() {
			if err := srv.createTopic(fmt.Sprintf("/brokers/topics/topic-%04d", i), partitions); err != nil {
				b.Error(err)
			}
			<-slots
		})
	}
	creators.Wait()

	conn := mustDial(b, Options{Servers: address, SessionTimeout: 18 * time.Second})
	for b.Loop() {
		compareMirrorWithMultiRead(b, conn, topics*(2+2*partitions)+1)
	}
}

// createTopic creates the znodes of a topic in one transaction.
func (s realServer) createTopic(path string, partitions int) error {
	var ops []any
	create := func(path string, data []byte) {
		ops = append(ops, &zk.CreateRequest{Path: path, Data: data, Acl: zk.WorldACL(zk.PermAll)})
	}

	create(path, []byte(strings.Repeat("x", 3000)))
	create(path+"/partitions", nil)
	for i := range partitions {
		partition := fmt.Sprintf("%s/partitions/%d", path, i)
		create(partition, nil)
		create(partition+"/state", []byte(typicalPartitionState))
	}

	_, err := s.client.Multi(ops...)
	return err
}

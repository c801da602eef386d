//go:build real

package zkwatch

import (
	"errors"
	"fmt"
	"maps"
	"strconv"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// These tests repeat the main scenarios of this package against real ZooKeeper servers.
// helpers_call_test.go has the shorthands for calls and their results.

// A realServer is a running ZooKeeper, and a plain client with which a test changes its znodes.
type realServer struct {
	address   string
	client    *zk.Conn
	multiRead bool // it supports multiRead and recursive watches
}

func forEachRealServer(t *testing.T, test func(t *testing.T, srv realServer)) {
	const lastWithoutMultiRead = "3.5.10"
	for _, release := range []string{realkafka.DefaultZooKeeper, lastWithoutMultiRead} {
		t.Run("ZooKeeper "+release, func(t *testing.T) {
			address := realkafka.StartZooKeeper(t, realkafka.Require(t, "3.9.2").WithZooKeeper(release)).Addr
			client := realkafka.Dial(t, address)
			test(t, realServer{address: address, client: client, multiRead: realkafka.HasMultiRead(release)})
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

// These are the topics of TestRealCalls, under its chroot /k.
const (
	topicWithData      = "/brokers/topics/t"
	topicWithEmptyData = "/brokers/topics/e"
	topicWithNullData  = "/brokers/topics/n"
)

// TestRealCalls takes one connection through the calls of a controller. Each stage builds on those before it.
func TestRealCalls(t *testing.T) {
	forEachRealServer(t, func(t *testing.T, srv realServer) {
		srv.seed(t, "/k/controller_epoch=0", "/k"+topicWithData+"=a", "/k"+topicWithEmptyData+"=", "/k"+topicWithNullData)
		inputs := newRecorder[string]()
		states := newRecorder[State]()
		conn := mustDial(t, Options{
			Servers:        srv.address + "/k",
			SessionTimeout: 6 * time.Second,
			Gate:           Controller(),
			OnState:        states.add,
			OnInput:        func(input model.Input) { inputs.add(input.String()) },
		})

		readAndSetThreeWatches(t, conn)
		becomeControllerAtomically(t, conn)
		writeWithCurrentAndStaleEpoch(t, conn)

		// The writes have fired the three watches.
		wantNextInput(t, inputs, "watch fired: NodeCreated /controller")
		wantNextInput(t, inputs, "watch fired: NodeDataChanged /brokers/topics/t")
		wantNextInput(t, inputs, "watch fired: NodeChildrenChanged /brokers/topics")

		// A new watch survives a lost connection.
		wantCodes(t, conn.Do(newCall(watched(getOp(topicWithData)))), "OK")
		reconnectInSameSession(t, conn, states)
		srv.set(t, "/k"+topicWithData, "c")
		wantNextInput(t, inputs, "watch fired: NodeDataChanged /brokers/topics/t")
		if got := conn.Do(newCall(getOp(topicWithData))).Ops[0]; string(got.Data) != "c" {
			t.Errorf("%s: got %+v, want the data c", topicWithData, got)
		}
	})
}

func readAndSetThreeWatches(t *testing.T, conn *Conn) {
	reads := []opCase{
		{op: watched(getOp(topicWithData)), want: model.CodeOK},
		{op: watched(existsOp("/controller")), want: model.CodeNoNode},
		{op: watched(childrenOp("/brokers/topics")), want: model.CodeOK},
		{op: getOp(topicWithEmptyData), want: model.CodeOK},
		{op: getOp(topicWithNullData), want: model.CodeOK},
		{op: getOp("/none"), want: model.CodeNoNode},
	}

	result := conn.Do(newCall(opsOf(reads)...))

	wantOpCodes(t, result, reads)
	emptyRead, nullRead := result.Ops[3], result.Ops[4]
	if emptyRead.Data == nil {
		t.Errorf("%s: got null data, want empty data", topicWithEmptyData)
	}
	if nullRead.Data != nil {
		t.Errorf("%s: got %#v, want null data", topicWithNullData, nullRead.Data)
	}
}

// These are the znode versions of /controller_epoch before and after becomeControllerAtomically.
const (
	staleEpochVersion   = 0
	currentEpochVersion = 1
)

func becomeControllerAtomically(t *testing.T, conn *Conn) {
	register := ephemeral(createOp("/controller", "me"))
	raiseEpoch := setOp("/controller_epoch", "1", staleEpochVersion)

	result := conn.Do(atomicCall(register, raiseEpoch))

	wantCodes(t, result, "OK OK")
	if created, modified := result.Ops[0].Stat.Czxid, result.Ops[1].Stat.Mzxid; created != modified {
		t.Errorf("got zxid %d for /controller and %d for its epoch, want the same", created, modified)
	}
}

func writeWithCurrentAndStaleEpoch(t *testing.T, conn *Conn) {
	const rightVersion, wrongVersion = 0, 9
	writes := []opCase{
		{op: setOp(topicWithData, "b", rightVersion), want: model.CodeOK},
		{op: setOp(topicWithEmptyData, "b", wrongVersion), want: model.CodeBadVersion},
		{op: createOp("/brokers/topics/new", "x"), want: model.CodeOK},
		{op: deleteOp(topicWithNullData, anyVersion), want: model.CodeOK},
	}
	result := conn.Do(fencedCall(currentEpochVersion, opsOf(writes)...))
	wantOpCodes(t, result, writes)

	// With a stale epoch, the check before each write fails, so the write isn't attempted.
	var fencedOff []opCase
	for _, op := range opsOf(writes) {
		fencedOff = append(fencedOff, opCase{op: op, wantCheck: model.CodeBadVersion, want: model.CodeRuntimeInconsistency})
	}
	result = conn.Do(fencedCall(staleEpochVersion, opsOf(fencedOff)...))
	wantOpCodes(t, result, fencedOff)
}

func reconnectInSameSession(t *testing.T, conn *Conn, states *recorder[State]) {
	session := conn.State().SessionID

	dropConnection(conn)
	waitForPhase(t, states, Disconnected)

	wantCodes(t, conn.Do(newCall(existsOp("/controller"))), "OK")
	if got := conn.State().SessionID; got != session {
		t.Errorf("got session 0x%x after reconnecting, want 0x%x", got, session)
	}
}

// dropConnection closes conn's network connection, but not its session.
func dropConnection(conn *Conn) { conn.session().currentLink().Close() }

// A controller's connection reports an expired session, and opens a new one only after Proceed.
// A sessionKiller ends the session from outside, with the ID and password that it saw in the handshake.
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
		noFault := func() {}
		loseConnection := func() { dropConnection(conn) }
		loseSession := func() {
			killer.endSession(t, srv.address)
			copied.waitFor("Lost", func() bool { return !copied.synced })
		}
		faults := []func(){noFault, loseConnection, loseSession, noFault}

		for round, injectFault := range faults {
			writeRound(t, srv, round)
			injectFault()
			copied.waitFor("the new znodes", upToDate)

			deleteShortLivedZnodes(t, srv)
			copied.waitFor("the deletions", upToDate)
		}
	})
}

// writeRound creates three short-lived znodes and a new topic, and changes the state of a partition.
func writeRound(t *testing.T, srv realServer, round int) {
	srv.seed(t, "/k/feature=f", "/k/controller=c", "/k/admin/delete_topics/b")
	newTopic := fmt.Sprintf("/k/brokers/topics/r%d", round)
	srv.seed(t, newTopic+"=1", newTopic+"/partitions/0/state=1")
	srv.set(t, "/k/brokers/topics/a/partitions/7/state", strconv.Itoa(round))
}

// deleteShortLivedZnodes deletes the znodes that writeRound creates anew in each round.
func deleteShortLivedZnodes(t *testing.T, srv realServer) {
	for _, path := range []string{"/k/feature", "/k/controller", "/k/admin/delete_topics/b"} {
		must(t, srv.client.Delete(path, anyVersion))
	}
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

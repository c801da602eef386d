package zkwatch

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover the writes of Conn.Do against an in-process server (helpers_server_test.go).
// The last argument of setOp and deleteOp, and the first of fencedCall, is an expected znode version.
// wantCodes takes one result code for each operation, or "CHECK/WRITE" if an epoch check failed.

// Each fenced write is its own transaction, which first checks the version of /controller_epoch.
func TestFencedWrites(t *testing.T) {
	const state0, state1 = "/brokers/topics/t/partitions/0/state", "/brokers/topics/t/partitions/1/state"
	srv := newTestServer(t)
	srv.seed("/controller_epoch=1", state0+"=a", state1+"=b")
	conn := srv.connect(Options{Gate: Controller()})

	// While the epoch is current, the writes succeed or fail independently.
	result := conn.Do(fencedCall(0,
		setOp(state0, "x", 0),
		setOp(state1, "y", 7),
		createOp("/brokers/topics/t/partitions", ""),
		deleteOp("/admin/delete_topics/t", anyVersion),
	))
	wantCodes(t, result, "OK BADVERSION NODEEXISTS NONODE")
	if got := result.Ops[0].Stat.Version; got != 1 {
		t.Errorf("the successful set returned version %d, want 1", got)
	}
	for _, request := range srv.takeRequests() {
		if strings.HasPrefix(request, "multi ") && !strings.HasPrefix(request, "multi check:/controller_epoch ") {
			t.Errorf("got request %q, want it to check /controller_epoch first", request)
		}
	}

	// Once another controller has raised the epoch, writes fail but reads still work.
	srv.set("/controller_epoch", "2")
	result = conn.Do(fencedCall(0, setOp(state0, "z", 1), getOp(state0)))
	wantCodes(t, result, "BADVERSION/RUNTIMEINCONSISTENCY OK")

	// Writes also fail if the epoch's znode is gone.
	srv.remove("/controller_epoch")
	result = conn.Do(fencedCall(1, setOp(state0, "z", 1)))
	wantCodes(t, result, "NONODE/RUNTIMEINCONSISTENCY")

	if got, _, _ := srv.store.Get(state0); string(got) != "x" {
		t.Errorf("got state %q after the rejected writes, want x", got)
	}
}

func TestElectionIsOneTransaction(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/controller_epoch=0", "/brokers/ids")
	conn := srv.connect(Options{Gate: Controller()})
	elect := func(epochVersion int32) model.Result {
		return conn.Do(atomicCall(
			ephemeral(createOp("/controller", "me")),
			setOp("/controller_epoch", "1", epochVersion),
		))
	}

	// With the wrong version of the epoch, /controller is not created either.
	wantCodes(t, elect(5), "OK BADVERSION")
	if _, _, code := srv.store.Get("/controller"); code != server.NoNode {
		t.Fatalf("/controller after a failed election: got %v, want NONODE", code)
	}

	// With the right version, each operation returns its own Stat.
	result := elect(0)
	wantCodes(t, result, "OK OK")
	controller := result.Ops[0].Stat
	if session := conn.State().SessionID; controller.EphemeralOwner != session || session == 0 {
		t.Errorf("/controller: got owner 0x%x, want the open session 0x%x", controller.EphemeralOwner, session)
	}
	if stored, _ := srv.store.Exists("/controller"); controller.Czxid != stored.Czxid {
		t.Errorf("/controller: got czxid %d, want %d", controller.Czxid, stored.Czxid)
	}
	if got := result.Ops[1].Stat.Version; got != 1 {
		t.Errorf("/controller_epoch: got version %d, want 1", got)
	}

	// There can't be a second controller.
	wantCodes(t, elect(1), "NODEEXISTS RUNTIMEINCONSISTENCY")
}

// A broker registers by creating a znode with null data and then setting it, in one transaction. So
// the znode has version 1, and the broker's epoch is the czxid in the Stat that the set returns.
func TestNullCreateThenSetInOneTransaction(t *testing.T) {
	const path = "/brokers/ids/1"
	srv := newTestServer(t)
	srv.seed("/brokers/ids")
	gate := Admin()
	conn := srv.connect(Options{Gate: gate})
	register := atomicCall(ephemeral(createNullOp(path)), setOp(path, "{}", 0))
	must(t, gate.Permit(register.Ops...))

	result := conn.Do(register)

	wantCodes(t, result, "OK OK")
	stored, _ := srv.store.Exists(path)
	if stored.Version != 1 {
		t.Errorf("the znode has version %d, want 1", stored.Version)
	}
	if got := result.Ops[1].Stat.Czxid; got != stored.Czxid {
		t.Errorf("the set returned czxid %d, want %d", got, stored.Czxid)
	}
}

// A config may be written only while the controller is still the one that was read before.
func TestTransactionCanCheckAnotherZnode(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/controller", "/config", "/config/topics", "/config/topics/a")
	conn := srv.connect(Options{Gate: Controller()})
	setConfig := func(controllerVersion int32) model.Result {
		check := model.Op{Kind: model.OpCheck, Path: "/controller", Version: controllerVersion}
		return conn.Do(atomicCall(check, setOp("/config/topics/a", "new", anyVersion)))
	}

	wantCodes(t, setConfig(0), "OK OK")
	wantCodes(t, setConfig(7), "BADVERSION RUNTIMEINCONSISTENCY")
}

func TestWritesAreAppliedInOrder(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/controller_epoch=1", "/brokers/topics")
	conn := srv.connect(Options{Gate: Controller()})
	call := fencedCall(0)
	for i := range 300 {
		call.Ops = append(call.Ops, createOp(fmt.Sprintf("/brokers/topics/t%03d", i), "x"))
	}

	result := conn.Do(call)

	var previousZxid int64
	for i, got := range result.Ops {
		if got.Code != model.CodeOK {
			t.Fatalf("create %d: got %s, want OK", i, got.Code)
		}
		if got.Stat.Czxid <= previousZxid {
			t.Fatalf("create %d: got zxid %d, want more than %d", i, got.Stat.Czxid, previousZxid)
		}
		previousZxid = got.Stat.Czxid
	}
}

// An operation for which ZooKeeper has no request fails without affecting its znode.
func TestUnsupportedOperationChangesNothing(t *testing.T) {
	const path = "/brokers/topics/orders"
	tests := []struct {
		name string
		kind model.OpKind
	}{
		{"a check outside a transaction", model.OpCheck},
		{"an undefined kind", model.OpCheck + 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			srv.seed(path)
			conn := srv.connect(Options{Gate: Controller()})

			result := conn.Do(newCall(model.Op{Kind: tt.kind, Path: path}, existsOp(path)))

			wantCodes(t, result, "BADARGUMENTS OK")
		})
	}
}

func TestCallsThatCannotBeSent(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/brokers/topics")
	log := newRecorder[string]()
	conn := srv.connect(Options{Gate: Controller(), Log: log.add})

	t.Run("oversized write", func(t *testing.T) {
		const path = "/brokers/topics/big"
		wantCodes(t, conn.Do(newCall(createOp(path, strings.Repeat("x", 2<<20)))), "MARSHALLINGERROR")
		if line := log.next(t, "a log line"); !strings.Contains(line, path) {
			t.Errorf("got log line %q, want it to name %s", line, path)
		}
	})
	t.Run("relative path", func(t *testing.T) {
		wantCodes(t, conn.Do(newCall(getOp("no/slash"))), "NONODE")
	})
	t.Run("read in a transaction", func(t *testing.T) {
		wantCodes(t, conn.Do(atomicCall(getOp("/brokers"))), "BADARGUMENTS")
	})
	t.Run("no operations", func(t *testing.T) {
		if got := conn.Do(newCall()); len(got.Ops) != 0 || got.At == 0 {
			t.Errorf("got %+v, want a result with a time and no operations", got)
		}
	})
}

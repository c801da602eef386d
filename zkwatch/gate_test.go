package zkwatch

import (
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// These tests cover the ReadOnly gate, which is the default and allows no write, and the Admin gate,
// which allows each write that it has a permit for, once. A write that a gate rejects ends with the
// code READONLYMODE. The last argument of setOp and deleteOp is the expected znode version.

const deleteMarkerPath = "/admin/delete_topics/t"

func TestPermitMatchesOnlyTheExactWrite(t *testing.T) {
	marker := createNullOp(deleteMarkerPath)
	gate := Admin()
	must(t, gate.Permit(marker))
	must(t, gate.Permit(setOp("/x", "a", 3)))
	must(t, gate.Permit(deleteOp("/x", 3)))

	tests := []struct {
		name string
		op   model.Op
	}{
		{"create with empty data", createOp(marker.Path, "")},
		{"create with data", createOp(marker.Path, "x")},
		{"create of another path", createNullOp(marker.Path + "x")},
		{"ephemeral create", ephemeral(marker)},
		{"sequential create", sequential(marker)},
		{"delete instead of create", deleteOp(marker.Path, 0)},
		{"unconditional set", setOp("/x", "a", anyVersion)},
		{"set with other data", setOp("/x", "b", 3)},
		{"set with null data", model.Op{Kind: model.OpSet, Path: "/x", Version: 3}},
		{"unconditional delete", deleteOp("/x", anyVersion)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if gate.allowAndConsume([]model.Op{tt.op}) == nil {
				t.Errorf("%s is allowed, want an error", tt.op.String())
			}
		})
	}

	if err := gate.allowAndConsume([]model.Op{marker}); err != nil {
		t.Errorf("the permitted write after the rejected ones: got %v, want no error", err)
	}
}

func TestPermitIsUsedOnce(t *testing.T) {
	marker := createNullOp(deleteMarkerPath)
	gate := Admin()
	must(t, gate.Permit(marker))

	if gate.allowAndConsume([]model.Op{marker, marker}) == nil {
		t.Error("one permit allows two writes in a transaction, want an error")
	}
	// Neither that rejection nor Allow uses up the permit.
	if err := gate.Allow(marker); err != nil {
		t.Errorf("Allow: got %v, want no error", err)
	}
	if err := gate.allowAndConsume([]model.Op{marker}); err != nil {
		t.Errorf("first use: got %v, want no error", err)
	}
	if gate.allowAndConsume([]model.Op{marker}) == nil {
		t.Error("the second use is allowed, want an error")
	}
}

func TestPermitNeedsAdminGateAndWrite(t *testing.T) {
	marker := createNullOp(deleteMarkerPath)
	tests := []struct {
		name string
		gate *Gate
		ops  []model.Op
	}{
		{"Controller gate", Controller(), []model.Op{marker}},
		{"ReadOnly gate", ReadOnly(), []model.Op{marker}},
		{"no operation", Admin(), nil},
		{"a read", Admin(), []model.Op{getOp("/x")}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if tt.gate.Permit(tt.ops...) == nil {
				t.Error("Permit succeeded, want an error")
			}
		})
	}
}

func TestGateErrorNamesRejectedOperations(t *testing.T) {
	wantError(t, "two deletes", Admin().Allow(deleteOp("/first", 0), deleteOp("/second", 0)), "/second")
	wantError(t, "no operations", Admin().Allow(), "an empty transaction")
}

func TestAdminWritesAreSentAtMostOnce(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/admin/delete_topics")
	gate := Admin()
	conn := srv.connect(Options{Gate: gate})

	// A permit is good for one call.
	marker := createNullOp(deleteMarkerPath)
	wantCodes(t, conn.Do(newCall(marker)), "READONLYMODE")
	must(t, gate.Permit(marker))
	wantCodes(t, conn.Do(newCall(marker)), "OK")
	wantCodes(t, conn.Do(newCall(marker)), "READONLYMODE")

	// If the response is lost, the write is not resent, and the caller can't tell that it succeeded.
	srv.cutOnce(server.OpCreate, server.CutAfter)
	second := createNullOp(deleteMarkerPath + "2")
	must(t, gate.Permit(second))
	wantCodes(t, conn.Do(newCall(second)), "CONNECTIONLOSS")
	if _, _, code := srv.store.Get(second.Path); code != server.OK {
		t.Errorf("%s on the server: got %s, want OK", second.Path, code)
	}
}

func TestReadOnlyGateRejectsWrites(t *testing.T) {
	const topic = "/brokers/topics/t"
	srv := newTestServer(t)
	srv.seed(topic+"=a", "/controller_epoch=1")
	conn := srv.connect(Options{})
	zxidBefore := srv.store.Zxid()

	plain := newCall(createOp("/x", ""), getOp(topic), deleteOp(topic, anyVersion))
	wantCodes(t, conn.Do(plain), "READONLYMODE OK READONLYMODE")

	fenced := fencedCall(0, setOp(topic, "x", 0))
	wantCodes(t, conn.Do(fenced), "READONLYMODE")

	transaction := atomicCall(setOp("/controller_epoch", "x", 0), createOp("/controller", "x"))
	wantCodes(t, conn.Do(transaction), "READONLYMODE READONLYMODE")

	if got := srv.store.Zxid(); got != zxidBefore {
		t.Errorf("the server is at zxid %d, want it still at %d", got, zxidBefore)
	}
}

// This test calls go-zookeeper directly, as a bug might, and so skips the check in Do. The writes
// must still not be sent, and reads must go on working.
func TestReadOnlyGateStopsWritesThatBypassDo(t *testing.T) {
	const topic = "/brokers/topics/t"
	srv := newTestServer(t)
	srv.seed(topic + "=a")
	conn := srv.connect(Options{})
	client := conn.session().client
	srv.takeRequests()

	// These writes were not submitted through the session, so the link doesn't expect them.
	mustFinish(t, "the direct writes", func() {
		if _, err := client.Set(topic, nil, anyVersion); err == nil {
			t.Error("Set succeeded, want an error")
		}
		if err := client.Delete(topic, anyVersion); err == nil {
			t.Error("Delete succeeded, want an error")
		}
		if _, err := client.Multi(&zk.DeleteRequest{Path: topic, Version: anyVersion}); err == nil {
			t.Error("Multi succeeded, want an error")
		}
	})
	wantCodes(t, conn.Do(newCall(getOp(topic))), "OK")
	for _, request := range srv.takeRequests() {
		if !strings.HasPrefix(request, "getData") {
			t.Errorf("the server received %q, want only getData", request)
		}
	}

	// This write is properly submitted, so only the gate can stop it.
	request := newClientRequest(opDelete, topic, false, func(client *zk.Conn, _ *clientRequest) error {
		return client.Delete(topic, anyVersion)
	})
	mustFinish(t, "the submitted write", func() {
		conn.session().submit(request)
		<-request.done
	})
	if request.code != model.CodeReadOnlyMode {
		t.Errorf("the submitted write: got %s, want READONLYMODE", request.code)
	}
	if got, _, _ := srv.store.Get(topic); string(got) != "a" {
		t.Errorf("got data %q on the server, want the original a", got)
	}
}

func TestReadOnlyOptionOverridesGate(t *testing.T) {
	t.Parallel()
	write := createOp(znode.ControllerEpochPath, "1")
	admin := Admin()
	must(t, admin.Permit(write))
	srv := newTestServer(t)

	for _, gate := range []*Gate{admin, Controller()} {
		conn := srv.connect(Options{Gate: gate, ReadOnly: true})
		if got := conn.Do(newCall(write)).Ops[0].Code; got != model.CodeReadOnlyMode {
			t.Errorf("gate %s: got %s, want READONLYMODE", gate, got)
		}
	}
}

// Whatever a read-only connection is used for, only its session appears in the transaction log.
func TestObserverWritesNothing(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seedCluster(noChroot)
		srv.takeTxns()

		conn := srv.connect(Options{})
		startMirror(t, conn, MirrorOptions{}).waitForSync()
		_, err := conn.ReadTree(t.Context(), nil, nil)
		must(t, err)
		conn.Do(newCall(
			getOp("/controller"),
			createOp("/x", ""),
			setOp("/controller", "", anyVersion),
			deleteOp("/controller", anyVersion),
			childrenOp("/brokers"),
		))
		conn.Close()

		txns := srv.takeTxns()
		for _, txn := range txns {
			if txn.Kind != server.TxnCreateSession && txn.Kind != server.TxnCloseSession {
				t.Errorf("got transaction %+v, want only those of the session", txn)
			}
		}
		if len(txns) != 2 {
			t.Errorf("got %d transactions, want the start and the end of one session", len(txns))
		}
	})
}

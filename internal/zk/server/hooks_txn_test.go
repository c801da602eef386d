package server

import (
	"fmt"
	"testing"
	"time"
)

// The OnTxn hook receives a Txn for each transaction, with the value of each changed znode before and
// after it. These types hold the parts of a Txn that the test compares, without times and the rest of
// each Stat.
type (
	txnSummary struct {
		zxid    int64
		kind    TxnKind
		op      OpCode
		code    Code
		changes []mutationSummary
	}
	mutationSummary struct {
		path          string
		before, after valueSummary
	}
	valueSummary struct {
		missing           bool
		data              string
		version, aversion int32 // of the data, and of the ACL
	}
)

func summarizeTxn(txn Txn) txnSummary {
	summary := txnSummary{zxid: txn.Zxid, kind: txn.Kind, op: txn.Op, code: txn.Code}
	for _, m := range txn.Changes {
		summary.changes = append(summary.changes, mutationSummary{m.Path, summarizeValue(m.Before), summarizeValue(m.After)})
	}
	return summary
}

func summarizeValue(v *Value) valueSummary {
	if v == nil {
		return valueSummary{missing: true}
	}
	return valueSummary{data: string(v.Data), version: v.Stat.Version, aversion: v.Stat.AVersion}
}

// The OnTxn hook sees every transaction, whether a client or the server itself caused it.
func TestTxnHookSeesValuesBeforeAndAfter(t *testing.T) {
	var got []txnSummary
	clock := newFakeClock()
	store := newTestStore(t, withClock(clock), func(o *Options) {
		o.OnTxn = func(txn Txn) { got = append(got, summarizeTxn(txn)) }
	})

	// Each call on the store makes one transaction. Their outcomes are checked through the hook.
	const wrongVersion = 9
	session, _ := store.CreateSession(time.Second)
	store.Apply(session, Create("/a", []byte("x"), Ephemeral))
	store.Multi(session, []Op{
		Set("/a", []byte("y"), 0),
		{Kind: OpSetACL, Path: "/a", Version: 0},
		Set("/a", []byte("z"), 1),
	})
	store.Apply(noSession, Set("/a", nil, wrongVersion))
	store.Apply(noSession, Op{Kind: OpCreateTTL, Path: "/t", Flags: PersistentTTL, TTLMillis: 10})

	// A second later, both the TTL and the session have run out.
	clock.advance(time.Second)
	store.Sweep()     // deletes /t
	store.ExpireDue() // ends the session, which deletes /a

	var (
		missing     = valueSummary{missing: true}
		empty       = valueSummary{}
		x           = valueSummary{data: "x"}
		y           = valueSummary{data: "y", version: 1}
		yWithNewACL = valueSummary{data: "y", version: 1, aversion: 1}
		z           = valueSummary{data: "z", version: 2, aversion: 1}
	)
	want := []txnSummary{
		{zxid: 1, kind: TxnCreateSession},
		{zxid: 2, kind: TxnRequest, op: OpCreate, changes: []mutationSummary{{"/a", missing, x}}},
		{zxid: 3, kind: TxnRequest, op: OpMulti, changes: []mutationSummary{
			{"/a", x, y},
			{"/a", y, yWithNewACL},
			{"/a", yWithNewACL, z},
		}},
		{zxid: 4, kind: TxnRequest, op: OpSetData, code: BadVersion},
		{zxid: 5, kind: TxnRequest, op: OpCreateTTL, changes: []mutationSummary{{"/t", missing, empty}}},
		{zxid: 6, kind: TxnSweep, op: OpDelete, changes: []mutationSummary{{"/t", empty, missing}}},
		{zxid: 7, kind: TxnExpireSession, op: OpCloseSession, changes: []mutationSummary{{"/a", z, missing}}},
	}
	checkEqual(t, "transactions", got, want)
}

func TestTxnKindNames(t *testing.T) {
	checkEqual(t, "TxnRequest", TxnRequest.String(), "request")
	checkEqual(t, "TxnCreateSession", TxnCreateSession.String(), "createSession")
	checkEqual(t, "TxnExpireSession", TxnExpireSession.String(), "expireSession")
	checkEqual(t, "TxnSweep", TxnSweep.String(), "sweep")
}

func TestOpCodeAndErrorNames(t *testing.T) {
	wantNames := map[OpCode]string{
		OpCreate:       "create",
		OpCreateTTL:    "createTTL",
		OpSetData:      "setData",
		OpDelete:       "delete",
		OpMulti:        "multi",
		OpCloseSession: "closeSession",
		OpCode(0):      "op 0",
	}
	for op, want := range wantNames {
		checkEqual(t, fmt.Sprintf("name of opcode %d", op), op.String(), want)
	}
	checkEqual(t, "OK", OK.String(), "OK")
	checkEqual(t, "BadVersion", BadVersion.String(), "BADVERSION")
}

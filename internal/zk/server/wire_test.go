package server

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"kstate/internal/zk/jute"
)

func TestAllOpsAnswerOnTheWire(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	stat := func(a serverFrame, skip func(*jute.Decoder)) Stat {
		d := jute.NewDecoder(a.body)
		skip(d)
		st := decodeStat(d)
		if d.Err() != nil || len(d.Rest()) > 0 {
			t.Errorf("body %x", a.body)
		}
		return st
	}
	none := func(*jute.Decoder) {}
	path := func(d *jute.Decoder) { d.NonNullText() }

	a := c.want(OK, OpCreate, createBody("/a", []byte("xy"), 0))
	checkHex(t, "create", a.body, "00000002 2f61")
	a = c.want(OK, OpCreate2, createBody("/a/b", nil, Ephemeral))
	if st := stat(a, path); st.EphemeralOwner != c.session || st.Czxid != a.zxid {
		t.Errorf("create2 %+v", st)
	}
	a = c.want(OK, OpExists, readBody("/a", false))
	if st := stat(a, none); st.NumChildren != 1 || st.DataLength != 2 || a.zxid != st.Pzxid {
		t.Errorf("exists %+v", st)
	}
	a = c.want(OK, OpGetData, readBody("/a/b", false))
	if data := jute.NewDecoder(a.body).Int32(); data != -1 {
		t.Errorf("null data has length %d", data)
	}
	c.want(OK, OpSetData, setDataBody("/a/b", []byte{}, 0))
	a = c.want(OK, OpGetData, readBody("/a/b", false))
	if data := jute.NewDecoder(a.body).Int32(); data != 0 {
		t.Errorf("empty data has length %d", data)
	}
	a = c.want(OK, OpGetChildren, readBody("/a", false))
	checkHex(t, "getChildren", a.body, "00000001 00000001 62")
	a = c.want(OK, OpGetChildren2, readBody("/a/b", false))
	checkHex(t, "no children: count 0, never null", a.body[:4], "00000000")
	a = c.want(OK, OpSync, pathBody("/a"))
	checkHex(t, "sync", a.body, "00000002 2f61")
	a = c.want(OK, OpGetACL, pathBody("/a"))
	checkHex(t, "getACL", a.body[:27], "00000001 0000001f 00000005 776f726c64 00000006 616e796f6e65")
	a = c.want(OK, OpSetACL, setACLBody("/a", OpenACL, 0))
	if st := stat(a, none); st.AVersion != 1 || st.Version != 0 {
		t.Errorf("setACL %+v", st)
	}
	if a = c.want(OK, OpCheck, versionBody("/a", 0)); len(a.body) > 0 {
		t.Errorf("a check on its own has a body: %x", a.body)
	}
	c.want(BadVersion, OpCheck, versionBody("/a", 4))
	c.want(ReconfigDisabled, OpReconfig, putInt64(putText(putText(putText(nil, ""), ""), ""), -1))
	a = c.want(OK, OpCreateContainer, createBody("/c", nil, Container))
	stat(a, path)
	a = c.want(OK, OpCreateTTL, createTTLBody("/t", SequentialTTL, 5000))
	checkHex(t, "createTTL", a.body[:16], "0000000c 2f74 30303030303030303032")
	a = c.want(OK, OpGetEphemerals, pathBody("/"))
	checkHex(t, "getEphemerals", a.body, "00000001 00000004 2f612f62")
	a = c.want(OK, OpGetEphemerals, pathBody("/x"))
	checkHex(t, "getEphemerals elsewhere", a.body, "00000000")
	a = c.want(OK, OpCountChildren, pathBody("/"))
	checkHex(t, "getAllChildrenNumber", a.body, "00000007")
	a = c.want(OK, OpSASL, putBuffer(nil, []byte("token")))
	checkHex(t, "sasl", a.body, "ffffffff")
	a = c.want(OK, OpWhoAmI, nil)
	checkHex(t, "whoAmI", a.body, "00000001 00000002 6970 00000009 3132372e302e302e31")
	a = c.want(OK, OpMultiRead, multiBody(rawRequest{OpGetData, readBody("/a", true)}, rawRequest{OpGetChildren, readBody("/none", false)},
		rawRequest{OpGetChildren, readBody("/a", true)}))
	d := jute.NewDecoder(a.body)
	if op, _ := decodeMultiHeader(d); op != OpGetData || string(d.Buffer()) != "xy" || decodeStat(d).AVersion != 1 {
		t.Errorf("multiRead %x", a.body)
	}
	checkHex(t, "multiRead goes on after an error", d.Rest(),
		"ffffffff 00 ffffff9b ffffff9b"+"00000008 00 00000000 00000001 00000001 62"+"ffffffff 01 ffffffff")
	c.want(OK, OpDelete, versionBody("/a/b", 1))
	c.wantNoEvents() // the watch flags in a multiRead have no effect
}

func TestZxidsOfReplies(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr) // 1
	for _, s := range []struct {
		code Code
		op   OpCode
		body []byte
		want int64
	}{
		{OK, OpCreate, createBody("/a", nil, 0), 2},
		{NoNode, OpDelete, versionBody("/none", 0), 3}, // refused, but uses up a zxid
		{OK, OpExists, readBody("/a", false), 3},
		{NoNode, OpExists, readBody("/none", false), 3},
		{OK, OpSync, pathBody("/a"), 3},
		{OK, OpAuth, authBody("digest", "u:p"), 0},
		{OK, OpAddWatch, versionBody("/w", 0), 3},
		{MarshallingError, OpAddWatch, versionBody("/w", 2), 3},
		{OK, OpMulti, multiBody(rawRequest{OpCreate, createBody("/b", nil, 0)}, rawRequest{OpCreate, createBody("/c", nil, 0)}), 4},
		{OK, OpMulti, multiBody(rawRequest{OpCheck, versionBody("/none", 0)}), 5},
		{ReconfigDisabled, OpReconfig, make([]byte, 20), 6},
		{MarshallingError, OpSetData, []byte{1}, 7},
		{MarshallingError, OpMulti, multiBody(rawRequest{OpGetData, readBody("/a", false)}), 8},
		{MarshallingError, OpMultiRead, multiBody(rawRequest{OpCreate, createBody("/d", nil, 0)}), 8},
		{OK, OpPing, nil, 8},
		{OK, OpCloseSession, nil, 9},
	} {
		if a := c.want(s.code, s.op, s.body); a.zxid != s.want {
			t.Errorf("%v: zxid %d, want %d", s.op, a.zxid, s.want)
		}
	}
	c.wantClosed()
}

func TestPipelinedRepliesLeaveInOrder(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpCreate, createBody("/n", []byte("v"), 0))
	var all []byte
	const n = 5000 // more than maxQueuedReplies
	for i := range int32(n) {
		body := append(putInt32(putInt32(nil, i+100), int32(OpGetData)), readBody("/n", false)...)
		all = append(putInt32(all, int32(len(body))), body...)
	}
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		c.conn.Write(all)
	}()
	for i := range int32(n) {
		if a := c.receive(); a.xid != i+100 || a.code != OK {
			t.Fatalf("reply %d: %+v", i, a)
		}
	}
	<-sent
}

func TestAPanicInAHookEndsThatConnectionOnly(t *testing.T) {
	var armed atomic.Bool
	s, addr := startServer(t,
		func(o *Options) {
			o.Intercept = func(r Request) Verdict {
				if len(r.Paths) > 0 && r.Paths[0] == "/boom" {
					panic("boom in Intercept")
				}
				return Verdict{}
			}
			o.OnTxn = func(x Txn) {
				if armed.CompareAndSwap(true, false) {
					panic("boom in OnTxn")
				}
			}
		})
	other := newClient(t, addr)
	c := newClient(t, addr)
	c.send(OpGetData, readBody("/boom", false))
	c.wantClosed()
	other.want(NoNode, OpExists, readBody("/late", true))
	c = newClient(t, addr)
	armed.Store(true)
	c.send(OpCreate, createBody("/late", nil, 0))
	c.wantClosed()
	other.wantEvents("NodeCreated /late") // the write has succeeded, and the watchers get the event
	other.wantNoEvents()
	if _, code := s.Store().Exists("/late"); code != OK {
		t.Errorf("after the panic: %v", code)
	}
}

func TestAMultiReadCannotAskForAnyNumberOfBytes(t *testing.T) {
	s, addr := startServer(t)
	must(t, s.Store(), 0, Create("/big", make([]byte, 1_000_000), 0))
	c := newClient(t, addr)
	reads := func(n int) []byte {
		return multiBody(slices.Repeat([]rawRequest{{OpGetData, readBody("/big", false)}}, n)...)
	}
	c.want(QuotaExceeded, OpMultiRead, reads(40_000))
	if a := c.want(OK, OpMultiRead, reads(3)); len(a.body) < 3_000_000 {
		t.Errorf("reply of %d bytes", len(a.body))
	}
}

func TestRepliesMayBeLargerThanRequests(t *testing.T) {
	s, addr := startServer(t)
	var want []string
	for i := range 2000 {
		name := fmt.Sprintf("%04d%s", i, strings.Repeat("n", 996))
		must(t, s.Store(), 0, Create("/"+name, nil, 0))
		want = append(want, name)
	}
	c := newClient(t, addr)
	a := c.want(OK, OpGetChildren, readBody("/", false))
	if got := decodeTexts(jute.NewDecoder(a.body)); !slices.Equal(got, append(want, "zookeeper")) {
		t.Errorf("%d names", len(got))
	}
}

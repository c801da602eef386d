package server

import (
	"bytes"
	"fmt"
	"testing"

	"kstate/internal/zk/jute"
)

func TestGoldenHandshakes(t *testing.T) {
	_, addr := startServer(t)
	plain := "00000000 0000000000000000 00002710 0000000000000000 00000010" + noPasswd
	c := dialRaw(t, addr)
	c.write(unhex("0000002c" + plain))
	got := c.readBytes(40)
	checkHex(t, "reply head", got[:12], "00000024 00000000 00002710")
	checkHex(t, "password length", got[20:24], "00000010")
	if got[12] != 0 || bytes.Equal(got[12:20], make([]byte, 8)) || bytes.Equal(got[24:], make([]byte, 16)) {
		t.Errorf("session id and password %x", got[12:])
	}

	java := dialRaw(t, addr)
	java.write(unhex("0000002d" + plain + "00"))
	got = java.readBytes(41)
	checkHex(t, "reply head with the read-only byte", got[:12], "00000025 00000000 00002710")
	if got[40] != 0 {
		t.Errorf("read-only byte %d", got[40])
	}

	stranger := "00000000 0000000000000000 00002710 0000000000000077 00000010" + noPasswd
	lost := dialRaw(t, addr)
	lost.write(unhex("0000002c" + stranger))
	checkHex(t, "refused session", lost.readBytes(40), "00000024 00000000 00000000 0000000000000000 00000010"+noPasswd)
	lost.wantClosed()
	lost = dialRaw(t, addr)
	lost.write(unhex("0000002d" + stranger + "01"))
	checkHex(t, "refused session, Java", lost.readBytes(41), "00000025 00000000 00000000 0000000000000000 00000010"+noPasswd+"00")
	lost.wantClosed()
}

func TestGoldenPing(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr) // zxid 1
	for _, xid := range []string{"fffffffe", "00000007"} {
		c.write(unhex("00000008" + xid + "0000000b"))
		checkHex(t, "pong", c.readBytes(20), "00000010 fffffffe 0000000000000001 00000000")
	}
}

func TestGoldenEvent(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpCreate, createBody("/a", nil, 0))
	c.want(OK, OpGetData, readBody("/a", true))
	c.send(OpSetData, setDataBody("/a", nil, -1))
	checkHex(t, "event", c.readBytes(0x1e+4), "0000001e ffffffff ffffffffffffffff 00000000 00000003 00000003 00000002 2f61")
	if a := c.receive(); a.xid != c.xid || a.code != OK {
		t.Errorf("the reply comes after the event: %+v", a)
	}
}

func TestGoldenMulti(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	a := c.want(OK, OpMulti, multiBody(
		rawRequest{OpCreate, createBody("/a", nil, 0)}, rawRequest{OpSetData, setDataBody("/a", nil, 9)}, rawRequest{OpDelete, versionBody("/a", -1)}))
	checkHex(t, "refused multi", a.body, "ffffffff 00 00000000 00000000"+"ffffffff 00 ffffff99 ffffff99"+
		"ffffffff 00 fffffffe fffffffe"+"ffffffff 01 ffffffff")
	checkHex(t, "empty multi", c.want(OK, OpMulti, multiBody()).body, "ffffffff 01 ffffffff")

	a = c.want(OK, OpMulti, multiBody(
		rawRequest{OpCreate, createBody("/m", nil, 0)}, rawRequest{OpSetData, setDataBody("/m", []byte("x"), 0)}, rawRequest{OpCheck, versionBody("/m", 1)},
		rawRequest{OpCreate2, createBody("/m2", nil, 0)}, rawRequest{OpCreateContainer, createBody("/m3", nil, Container)},
		rawRequest{OpCreateTTL, createTTLBody("/m4", PersistentTTL, 9)}, rawRequest{OpDelete, versionBody("/m2", 0)}))
	d := jute.NewDecoder(a.body)
	next := func(want OpCode) {
		t.Helper()
		if op, more := decodeMultiHeader(d); op != want || !more {
			t.Fatalf("entry of %v, want %v", op, want)
		}
	}
	next(OpCreate)
	if p := d.NonNullText(); p != "/m" {
		t.Errorf("path %s", p)
	}
	next(OpSetData)
	if st := decodeStat(d); st.Version != 1 || st.DataLength != 1 || st.Mzxid != a.zxid || st.Czxid != a.zxid {
		t.Errorf("stat %+v", st)
	}
	next(OpCheck)
	for i := 2; i <= 4; i++ {
		next(OpCreate2)
		if p := d.NonNullText(); p != fmt.Sprintf("/m%d", i) {
			t.Errorf("path %s", p)
		}
		if st := decodeStat(d); st.Czxid != a.zxid {
			t.Errorf("stat %+v", st)
		}
	}
	next(OpDelete)
	checkHex(t, "end of the multi", d.Rest(), "ffffffff 01 ffffffff")
}

func TestGoldenUnknownOp(t *testing.T) {
	for _, op := range []int32{0, 10, -10, 20, 999} {
		_, addr := startServer(t)
		c := newClient(t, addr)
		c.write(putInt32(unhex("00000008 00000005"), op))
		checkHex(t, "unknown op", c.readBytes(20), "00000010 00000005 ffffffffffffffff fffffffa")
		c.wantClosed()
	}
}

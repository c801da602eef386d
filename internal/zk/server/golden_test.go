package server

import (
	"bytes"
	"fmt"
	"testing"

	"kstate/internal/zk/jute"
)

// These tests compare what the server sends with ZooKeeper's wire format, byte for byte. In the hex
// strings, spaces separate the fields. A whole frame starts with its length, and a reply continues
// with its xid, zxid and error code.

// hexZeroPasswd is a password of 16 zero bytes, preceded by its length.
const hexZeroPasswd = "00000010 00000000000000000000000000000000"

// Connect requests: protocol version, last zxid, timeout (10 s), session ID and password. The
// response has the same fields, except for the zxid. Java clients append a read-only flag, and
// then get one in the response.
const (
	hexConnectNewSession     = "00000000 0000000000000000 00002710 0000000000000000" + hexZeroPasswd
	hexConnectUnknownSession = "00000000 0000000000000000 00002710 0000000000000077" + hexZeroPasswd
)

func TestGoldenHandshakes(t *testing.T) {
	_, addr := startServer(t)

	t.Run("new session", func(t *testing.T) {
		client := dialRaw(t, addr)
		client.write(unhex("0000002c" + hexConnectNewSession))

		response := client.readBytes(40)
		checkHex(t, "length, version and timeout", response[:12], "00000024 00000000 00002710")
		if id := response[12:20]; id[0] != 0 || bytes.Equal(id, make([]byte, 8)) {
			t.Errorf("got session ID %x, want a nonzero ID whose top byte is 0", id)
		}
		checkHex(t, "password length", response[20:24], "00000010")
		if passwd := response[24:]; bytes.Equal(passwd, make([]byte, 16)) {
			t.Errorf("got password %x, want a random one", passwd)
		}
	})

	t.Run("new session with read-only flag", func(t *testing.T) {
		client := dialRaw(t, addr)
		client.write(unhex("0000002d" + hexConnectNewSession + "00"))

		response := client.readBytes(41)
		checkHex(t, "length, version and timeout", response[:12], "00000025 00000000 00002710")
		checkHex(t, "read-only flag", response[40:], "00")
	})

	t.Run("unknown session", func(t *testing.T) {
		client := dialRaw(t, addr)
		client.write(unhex("0000002c" + hexConnectUnknownSession))

		checkHex(t, "response", client.readBytes(40), "00000024 00000000 00000000 0000000000000000"+hexZeroPasswd)
		client.wantClosed()
	})

	t.Run("unknown session with read-only flag", func(t *testing.T) {
		client := dialRaw(t, addr)
		client.write(unhex("0000002d" + hexConnectUnknownSession + "01"))

		checkHex(t, "response", client.readBytes(41), "00000025 00000000 00000000 0000000000000000"+hexZeroPasswd+"00")
		client.wantClosed()
	})
}

// The other tests build their requests from these constants, so they wouldn't notice a wrong value.
func TestGoldenWatchConstants(t *testing.T) {
	checkEqual(t, "modePersistent", modePersistent, 0)
	checkEqual(t, "modeRecursive", modeRecursive, 1)
	checkEqual(t, "watcherTypeChildren", watcherTypeChildren, 1)
	checkEqual(t, "watcherTypeData", watcherTypeData, 2)
	checkEqual(t, "watcherTypeAny", watcherTypeAny, 3)
}

// The reply to a ping (opcode 0xb) has the xid -2, whatever xid the ping had.
func TestGoldenPing(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr) // zxid 1

	for _, xid := range []string{"fffffffe", "00000007"} {
		client.write(unhex("00000008" + xid + "0000000b"))
		checkHex(t, "reply to xid "+xid, client.readBytes(20), "00000010 fffffffe 0000000000000001 00000000")
	}
}

func TestGoldenEvent(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/a", nil, Persistent))
	client.mustCall(OpGetData, readBody("/a", withWatch))

	xid := client.send(OpSetData, setDataBody("/a", nil, AnyVersion))

	const (
		header = "0000001e ffffffff ffffffffffffffff 00000000"
		body   = "00000003 00000003 00000002 2f61" // NodeDataChanged, SyncConnected, "/a"
	)
	checkHex(t, "event", client.readBytes(lengthBytes+0x1e), header+body)
	client.wantReply(xid)
}

func TestGoldenFailedMulti(t *testing.T) {
	_, addr := startServer(t)

	reply := newClient(t, addr).mustCall(OpMulti, multiBody(
		rawRequest{OpCreate, createBody("/a", nil, Persistent)},
		rawRequest{OpSetData, setDataBody("/a", nil, 9)},
		rawRequest{OpDelete, versionBody("/a", AnyVersion)},
	))

	checkHex(t, "reply", reply.body, hexRolledBackEntry+hexBadVersionEntry+hexRuntimeInconsistencyEntry+hexMultiEnd)
}

func TestGoldenEmptyMulti(t *testing.T) {
	_, addr := startServer(t)

	reply := newClient(t, addr).mustCall(OpMulti, multiBody())

	checkHex(t, "reply", reply.body, hexMultiEnd)
}

func TestGoldenSuccessfulMulti(t *testing.T) {
	_, addr := startServer(t)

	reply := newClient(t, addr).mustCall(OpMulti, multiBody(
		rawRequest{OpCreate, createBody("/m", nil, Persistent)},
		rawRequest{OpSetData, setDataBody("/m", []byte("x"), 0)},
		rawRequest{OpCheck, versionBody("/m", 1)},
		rawRequest{OpCreate2, createBody("/m2", nil, Persistent)},
		rawRequest{OpCreateContainer, createBody("/m3", nil, Container)},
		rawRequest{OpCreateTTL, createTTLBody("/m4", PersistentTTL, 9)},
		rawRequest{OpDelete, versionBody("/m2", 0)},
	))

	d := jute.NewDecoder(reply.body)
	wantMultiEntry(t, d, OpCreate)
	checkEqual(t, "created path", d.NonNullText(), "/m")

	wantMultiEntry(t, d, OpSetData)
	stat := decodeStat(d)
	checkEqual(t, "version of /m", stat.Version, 1)
	checkEqual(t, "data length of /m", stat.DataLength, 1)
	checkEqual(t, "czxid of /m", stat.Czxid, reply.zxid)
	checkEqual(t, "mzxid of /m", stat.Mzxid, reply.zxid)

	wantMultiEntry(t, d, OpCheck)

	// The entries for createContainer and createTTL look like that for create2.
	for _, path := range []string{"/m2", "/m3", "/m4"} {
		wantMultiEntry(t, d, OpCreate2)
		checkEqual(t, "created path", d.NonNullText(), path)
		checkEqual(t, "czxid of "+path, decodeStat(d).Czxid, reply.zxid)
	}

	wantMultiEntry(t, d, OpDelete)
	checkHex(t, "end of the multi", d.Rest(), hexMultiEnd)
}

// The server replies with zxid -1 and the code Unimplemented (-6), and then disconnects.
func TestGoldenUnknownOp(t *testing.T) {
	const xid = 5
	for _, op := range []OpCode{0, 10, -10, 20, 999} {
		t.Run(fmt.Sprint(op), func(t *testing.T) {
			_, addr := startServer(t)
			client := newClient(t, addr)

			client.writeFrame(encodeRequest(xid, op, nil))

			checkHex(t, "reply", client.readBytes(20), "00000010 00000005 ffffffffffffffff fffffffa")
			client.wantClosed()
		})
	}
}

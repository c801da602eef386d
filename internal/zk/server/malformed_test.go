package server

import (
	"net"
	"strings"
	"testing"
)

// These tests send malformed input through the raw client of client_test.go. A bad request body
// usually just gets an error, whereas a bad frame closes the connection.

func TestMalformedBodiesKeepConnection(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	// Cut a valid body of each operation at every possible length.
	requests := []rawRequest{
		{OpCreate, createBody("/a", []byte("d"), Persistent)},
		{OpCreate2, createBody("/b", nil, Persistent)},
		{OpCreateContainer, createBody("/c", nil, Container)},
		{OpCreateTTL, createTTLBody("/d", PersistentTTL, 1)},
		{OpDelete, versionBody("/none", 0)},
		{OpSetData, setDataBody("/a", nil, 0)},
		{OpSetACL, setACLBody("/a", OpenACL, 0)},
		{OpCheck, versionBody("/a", 0)},
		{OpMulti, multiBody(rawRequest{OpCheck, versionBody("/a", 0)})},
		{OpReconfig, reconfigBody(0)},

		{OpExists, readBody("/a", noWatch)},
		{OpGetData, readBody("/a", noWatch)},
		{OpGetACL, pathBody("/a")},
		{OpGetChildren, readBody("/a", noWatch)},
		{OpGetChildren2, readBody("/a", noWatch)},
		{OpGetEphemerals, pathBody("/")},
		{OpCountChildren, pathBody("/")},
		{OpSync, pathBody("/a")},
		{OpMultiRead, multiBody(rawRequest{OpGetData, readBody("/a", noWatch)})},

		{OpAddWatch, addWatchBody("/a", modePersistent)},
		{OpSetWatches, setWatchesBody(0, nil, nil, nil)},
		{OpSetWatches2, setWatchesBody(0, nil, nil, nil, nil, nil)},
		{OpRemoveWatches, watcherTypeBody("/a", watcherTypeAny)},
		{OpCheckWatches, watcherTypeBody("/a", watcherTypeAny)},
	}
	for _, request := range requests {
		for length := range len(request.body) {
			client.wantError(MarshallingError, request.op, request.body[:length])
		}
	}

	// The length of a path or list must be plausible.
	client.wantError(MarshallingError, OpGetData, unhex("7fffffff 00"))                  // huge path
	client.wantError(MarshallingError, OpGetData, unhex("80000000 00"))                  // negative length
	client.wantError(MarshallingError, OpGetData, unhex("ffffffff 00"))                  // null path
	client.wantError(MarshallingError, OpSetWatches, unhex("0000000000000000 7fffffff")) // huge list

	// Extra bytes after a valid body are ignored.
	client.mustCall(OpExists, append(readBody("/", noWatch), 1, 2, 3))
}

// As in ZooKeeper, auth and SASL are the exceptions: a malformed body closes the connection.
func TestMalformedCredentialsCloseConnection(t *testing.T) {
	_, addr := startServer(t)
	requests := []rawRequest{
		{OpAuth, authBody("digest", "u:p")},
		{OpSASL, saslBody([]byte("token"))},
	}
	for _, request := range requests {
		for length := range len(request.body) {
			client := newClient(t, addr)
			client.send(request.op, request.body[:length])
			client.wantClosed()
		}
	}

	// A null token is malformed too.
	client := newClient(t, addr)
	client.send(OpSASL, saslBody(nil))
	client.wantClosed()
}

func TestNullListsCountAsEmpty(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	// A null ACL is as invalid as an empty one.
	withNullACL := putBuffer(pathBody("/a"), nil)
	withNullACL = putInt32(withNullACL, nullLength)
	withNullACL = putInt32(withNullACL, Persistent)
	client.wantError(InvalidACL, OpCreate, withNullACL)
	client.wantError(InvalidACL, OpCreate, createACLBody("/a", []ACL{}))

	// setWatches accepts a zxid followed by three null lists.
	client.mustCall(OpSetWatches, unhex("0000000000000000 ffffffff ffffffff ffffffff"))
}

func TestInvalidFramesCloseConnectionAndLogReason(t *testing.T) {
	log := make(serverLog, 100)
	addr := mustListen(t, newTestServer(t, newTestStore(t), log.install))
	bystander := newClient(t, addr)

	type invalidFrame struct {
		name    string
		hex     string
		wantLog string
	}
	handshakes := []invalidFrame{
		{"too short", "0000001b", "frame length 27"},
		{"too long", "00000401", "frame length 1025"},
		{"negative length", "ffffffff", "frame length -1"},
		{"huge length", "7fffffff", "frame length 2147483647"},
		{"HTTP GET", "47455420", "frame length"},
		{"password longer than frame", "0000001c" + strings.Repeat("00", 24) + "00000010", "malformed handshake"},
	}
	for _, tt := range handshakes {
		t.Run("handshake/"+tt.name, func(t *testing.T) {
			client := dialRaw(t, addr)
			client.write(unhex(tt.hex))
			client.wantClosed()
			log.wantLine(t, tt.wantLog)
		})
	}

	requests := []invalidFrame{
		{"too short", "00000007", "frame length 7"},
		{"too long", "00100000", "frame length 1048576"},
		{"negative length", "80000000", "frame length -2147483648"},
	}
	for _, tt := range requests {
		t.Run("request/"+tt.name, func(t *testing.T) {
			client := newClient(t, addr)
			client.write(unhex(tt.hex))
			client.wantClosed()
			log.wantLine(t, tt.wantLog)
		})
	}

	t.Run("request/incomplete", func(t *testing.T) {
		client := newClient(t, addr)
		client.write(unhex("00000020 0000")) // 2 of 32 bytes
		client.conn.(*net.TCPConn).CloseWrite()
		client.wantClosed()
		log.wantLine(t, "in the middle of a request")
	})

	bystander.mustPing()
}

package server

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"kstate/internal/zk/jute"
)

// These tests check the body of the reply to each kind of request, through the raw client of
// client_test.go. They build the expected bytes without the server's own encoders.

func intBytes(n int32) []byte { return binary.BigEndian.AppendUint32(nil, uint32(n)) }

// textBytes returns a string, preceded by its length.
func textBytes(s string) []byte { return append(intBytes(int32(len(s))), s...) }

// listBytes returns the elements, preceded by their number.
func listBytes(elements ...[]byte) []byte {
	return append(intBytes(int32(len(elements))), slices.Concat(elements...)...)
}

// nullBytes stands for a null string, buffer or list.
var nullBytes = intBytes(-1)

// multiErrorBytes returns the entry for a failed operation in the reply to a multi. It gives the error
// code twice: in its header, and as its body.
func multiErrorBytes(code Code) []byte {
	noOpCode, notDone := intBytes(-1), []byte{0}
	header := slices.Concat(noOpCode, notDone, intBytes(int32(code)))
	return slices.Concat(header, intBytes(int32(code)))
}

// checkBody checks that a body consists of exactly the given fields.
func checkBody(t *testing.T, what string, body []byte, fields ...[]byte) {
	t.Helper()
	if want := slices.Concat(fields...); !bytes.Equal(body, want) {
		t.Errorf("%s:\n got %x\nwant %x", what, body, want)
	}
}

// splitStat splits a body that ends in a Stat into the fields before it, and the Stat.
func splitStat(t *testing.T, body []byte) (fields []byte, stat Stat) {
	t.Helper()
	const statSize = 68
	start := len(body) - statSize
	if start < 0 {
		t.Fatalf("got the body %x, want one that ends in a stat", body)
	}
	return body[:start], decodeStat(jute.NewDecoder(body[start:]))
}

// newClientWithTree starts a server with the znode /a, whose data is "xy", and its ephemeral child /a/b,
// whose data is null. It returns the client that created them.
func newClientWithTree(t *testing.T) *rawClient {
	t.Helper()
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/a", []byte("xy"), Persistent))
	client.mustCall(OpCreate2, createBody("/a/b", nil, Ephemeral))
	return client
}

// anyTTLMillis is a valid TTL. No test in this file waits for it to run out.
const anyTTLMillis = 5000

func TestReplyBodyOfEachOperation(t *testing.T) {
	const allPermissions = 0x1f
	tests := []struct {
		name       string
		request    rawRequest
		wantFields []byte
		wantStat   bool // a Stat follows the fields
	}{
		{
			name:       "create",
			request:    rawRequest{OpCreate, createBody("/c", []byte("xy"), Persistent)},
			wantFields: textBytes("/c"),
		},
		{
			name:       "createContainer",
			request:    rawRequest{OpCreateContainer, createBody("/c", nil, Container)},
			wantFields: textBytes("/c"),
			wantStat:   true,
		},
		{
			name:       "sequential createTTL counts the earlier creation of /a",
			request:    rawRequest{OpCreateTTL, createTTLBody("/t", SequentialTTL, anyTTLMillis)},
			wantFields: textBytes("/t0000000001"),
			wantStat:   true,
		},
		{
			name:       "getData of null data",
			request:    rawRequest{OpGetData, readBody("/a/b", noWatch)},
			wantFields: nullBytes,
			wantStat:   true,
		},
		{
			name:       "getChildren",
			request:    rawRequest{OpGetChildren, readBody("/a", noWatch)},
			wantFields: listBytes(textBytes("b")),
		},
		{
			name:       "getChildren2 of a leaf is empty, not null",
			request:    rawRequest{OpGetChildren2, readBody("/a/b", noWatch)},
			wantFields: listBytes(),
			wantStat:   true,
		},
		{
			name:       "sync",
			request:    rawRequest{OpSync, pathBody("/a")},
			wantFields: textBytes("/a"),
		},
		{
			name:       "getACL",
			request:    rawRequest{OpGetACL, pathBody("/a")},
			wantFields: listBytes(slices.Concat(intBytes(allPermissions), textBytes("world"), textBytes("anyone"))),
			wantStat:   true,
		},
		{
			name:    "check has no body",
			request: rawRequest{OpCheck, versionBody("/a", 0)},
		},
		{
			name:       "getEphemerals",
			request:    rawRequest{OpGetEphemerals, pathBody("/")},
			wantFields: listBytes(textBytes("/a/b")),
		},
		{
			name:       "getEphemerals under another path",
			request:    rawRequest{OpGetEphemerals, pathBody("/x")},
			wantFields: listBytes(),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			fields := newClientWithTree(t).mustCall(tt.request.op, tt.request.body).body

			if tt.wantStat {
				fields, _ = splitStat(t, fields)
			}
			checkBody(t, "reply", fields, tt.wantFields)
		})
	}
}

func TestCreate2ReturnsPathAndStat(t *testing.T) {
	client := newClientWithTree(t)

	reply := client.mustCall(OpCreate2, createBody("/a/c", nil, Ephemeral))

	path, stat := splitStat(t, reply.body)
	checkBody(t, "path", path, textBytes("/a/c"))
	checkEqual(t, "owner", stat.EphemeralOwner, client.session)
	checkEqual(t, "czxid", stat.Czxid, reply.zxid)
}

func TestExistsReturnsOnlyStat(t *testing.T) {
	reply := newClientWithTree(t).mustCall(OpExists, readBody("/a", noWatch))

	fields, stat := splitStat(t, reply.body)
	checkBody(t, "fields before the stat", fields, nil)
	checkEqual(t, "number of children", stat.NumChildren, 1)
	checkEqual(t, "data length", stat.DataLength, int32(len("xy")))
	checkEqual(t, "pzxid", stat.Pzxid, reply.zxid) // the latest write created the child
}

func TestEmptyDataIsNotNull(t *testing.T) {
	client := newClientWithTree(t)
	client.mustCall(OpSetData, setDataBody("/a/b", []byte{}, 0))

	reply := client.mustCall(OpGetData, readBody("/a/b", noWatch))

	data, _ := splitStat(t, reply.body)
	checkBody(t, "data", data, textBytes(""))
}

func TestSetACLRaisesOnlyACLVersion(t *testing.T) {
	reply := newClientWithTree(t).mustCall(OpSetACL, setACLBody("/a", OpenACL, 0))

	fields, stat := splitStat(t, reply.body)
	checkBody(t, "fields before the stat", fields, nil)
	checkEqual(t, "aversion", stat.AVersion, 1)
	checkEqual(t, "version", stat.Version, 0)
}

func TestCheckOutsideMultiComparesDataVersion(t *testing.T) {
	client := newClientWithTree(t)
	client.mustCall(OpSetData, setDataBody("/a/b", []byte{}, 0)) // raises the data version to 1
	client.mustCall(OpSetACL, setACLBody("/a", OpenACL, 0))      // leaves the data version at 0

	client.mustCall(OpCheck, versionBody("/a/b", 1))
	client.mustCall(OpCheck, versionBody("/a", 0))

	const wrongVersion = 4
	client.wantError(BadVersion, OpCheck, versionBody("/a", wrongVersion))
}

func TestGetEphemeralsOmitsContainerAndTTLZnodes(t *testing.T) {
	client := newClientWithTree(t)
	client.mustCall(OpCreateContainer, createBody("/c", nil, Container))
	client.mustCall(OpCreateTTL, createTTLBody("/t", SequentialTTL, anyTTLMillis))

	reply := client.mustCall(OpGetEphemerals, pathBody("/"))

	checkBody(t, "paths", reply.body, listBytes(textBytes("/a/b")))
}

func TestSequenceNumberCountsContainers(t *testing.T) {
	client := newClientWithTree(t)
	client.mustCall(OpCreateContainer, createBody("/c", nil, Container))

	reply := client.mustCall(OpCreateTTL, createTTLBody("/t", SequentialTTL, anyTTLMillis))

	path, _ := splitStat(t, reply.body)
	checkBody(t, "path", path, textBytes("/t0000000002")) // after /a and /c
}

func TestGetAllChildrenNumberCountsEveryKindOfZnode(t *testing.T) {
	const (
		created = 4 // /a, /a/b, the container and the TTL znode
		builtIn = 3 // /zookeeper and its children config and quota
	)
	client := newClientWithTree(t)
	client.mustCall(OpCreateContainer, createBody("/c", nil, Container))
	client.mustCall(OpCreateTTL, createTTLBody("/t", SequentialTTL, anyTTLMillis))

	reply := client.mustCall(OpCountChildren, pathBody("/"))

	checkBody(t, "count", reply.body, intBytes(created+builtIn))
}

func TestMultiReadContinuesAfterErrorAndSetsNoWatches(t *testing.T) {
	client := newClientWithTree(t)
	client.mustCall(OpSetACL, setACLBody("/a", OpenACL, 0)) // raises the aversion to 1

	reply := client.mustCall(OpMultiRead, multiBody(
		rawRequest{OpGetData, readBody("/a", withWatch)},
		rawRequest{OpGetChildren, readBody("/none", noWatch)},
		rawRequest{OpGetChildren, readBody("/a", withWatch)},
	))

	// The first entry ends in a Stat, whose times vary, so it is decoded rather than compared as bytes.
	d := jute.NewDecoder(reply.body)
	wantMultiEntry(t, d, OpGetData)
	checkEqual(t, "data", string(d.Buffer()), "xy")
	checkEqual(t, "aversion", decodeStat(d).AVersion, 1)

	checkBody(t, "other entries", d.Rest(),
		unhex(hexNoNodeEntry),
		unhex("00000008 00 00000000"), // getChildren, not done, OK
		listBytes(textBytes("b")),
		unhex(hexMultiEnd),
	)

	// A child watch on /a would fire now.
	client.mustCall(OpDelete, versionBody("/a/b", 0))
	client.wantNoEvents()
}

func TestRepliesToRequestsWithoutPath(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	const anyConfigID = -1
	client.wantError(ReconfigDisabled, OpReconfig, reconfigBody(anyConfigID))

	reply := client.mustCall(OpSASL, saslBody([]byte("token")))
	checkBody(t, "sasl token", reply.body, nullBytes)

	reply = client.mustCall(OpWhoAmI, nil)
	identity := slices.Concat(textBytes("ip"), textBytes("127.0.0.1"))
	checkBody(t, "whoAmI", reply.body, listBytes(identity))
}

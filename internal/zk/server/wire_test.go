package server

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/zk/jute"
)

// These tests check the reply to each kind of request, through the raw client of client_test.go.
// In the hex strings, a list or string is preceded by its length, so "00000002 2f61" is "/a".

// finalStat decodes a Stat that must be the last field of a reply.
func finalStat(t *testing.T, d *jute.Decoder) Stat {
	t.Helper()
	stat := decodeStat(d)
	if err := d.Err(); err != nil {
		t.Errorf("decoding a stat: %v", err)
	}
	if rest := d.Rest(); len(rest) > 0 {
		t.Errorf("got %x after the stat, want nothing", rest)
	}
	return stat
}

// statAfterPath decodes a reply that consists of a path and a Stat.
func statAfterPath(t *testing.T, reply serverFrame) Stat {
	t.Helper()
	d := jute.NewDecoder(reply.body)
	d.NonNullText()
	return finalStat(t, d)
}

// The steps share one tree, so each depends on those before it.
func TestReplyBodyOfEachOperation(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	// create returns the path, and create2 also the stat.
	reply := client.mustCall(OpCreate, createBody("/a", []byte("xy"), Persistent))
	checkHex(t, "create", reply.body, "00000002 2f61")
	reply = client.mustCall(OpCreate2, createBody("/a/b", nil, Ephemeral))
	stat := statAfterPath(t, reply)
	checkEqual(t, "create2: owner", stat.EphemeralOwner, client.session)
	checkEqual(t, "create2: czxid", stat.Czxid, reply.zxid)

	reply = client.mustCall(OpExists, readBody("/a", noWatch))
	stat = finalStat(t, jute.NewDecoder(reply.body))
	checkEqual(t, "exists: number of children", stat.NumChildren, 1)
	checkEqual(t, "exists: data length", stat.DataLength, 2)
	checkEqual(t, "exists: pzxid", stat.Pzxid, reply.zxid)

	// Null data has the length -1, and empty data the length 0.
	reply = client.mustCall(OpGetData, readBody("/a/b", noWatch))
	checkHex(t, "getData of null data", reply.body[:lengthBytes], "ffffffff")
	client.mustCall(OpSetData, setDataBody("/a/b", []byte{}, 0))
	reply = client.mustCall(OpGetData, readBody("/a/b", noWatch))
	checkHex(t, "getData of empty data", reply.body[:lengthBytes], "00000000")
	client.mustCall(OpCheck, versionBody("/a/b", 1))

	// A leaf has an empty list of children, not a null one.
	reply = client.mustCall(OpGetChildren, readBody("/a", noWatch))
	checkHex(t, "getChildren", reply.body, "00000001 00000001 62") // ["b"]
	reply = client.mustCall(OpGetChildren2, readBody("/a/b", noWatch))
	checkHex(t, "getChildren2 of a leaf", reply.body[:lengthBytes], "00000000")

	reply = client.mustCall(OpSync, pathBody("/a"))
	checkHex(t, "sync", reply.body, "00000002 2f61")

	// The ACL grants all permissions to world:anyone. setACL raises only the ACL's version.
	reply = client.mustCall(OpGetACL, pathBody("/a"))
	checkHex(t, "getACL", reply.body[:27], "00000001 0000001f 00000005 776f726c64 00000006 616e796f6e65")
	reply = client.mustCall(OpSetACL, setACLBody("/a", OpenACL, 0))
	stat = finalStat(t, jute.NewDecoder(reply.body))
	checkEqual(t, "setACL: aversion", stat.AVersion, 1)
	checkEqual(t, "setACL: version", stat.Version, 0)

	// A check works outside a multi, and has no body.
	reply = client.mustCall(OpCheck, versionBody("/a", 0))
	checkHex(t, "check", reply.body, "")
	client.wantError(BadVersion, OpCheck, versionBody("/a", 4))

	// createContainer and createTTL reply like create2.
	reply = client.mustCall(OpCreateContainer, createBody("/c", nil, Container))
	statAfterPath(t, reply)
	reply = client.mustCall(OpCreateTTL, createTTLBody("/t", SequentialTTL, 5000))
	checkHex(t, "createTTL", reply.body[:16], "0000000c 2f74 30303030303030303032") // "/t0000000002"

	reply = client.mustCall(OpGetEphemerals, pathBody("/"))
	checkHex(t, "getEphemerals", reply.body, "00000001 00000004 2f612f62") // ["/a/b"]
	reply = client.mustCall(OpGetEphemerals, pathBody("/x"))
	checkHex(t, "getEphemerals under another path", reply.body, "00000000")

	// Four znodes were created, and three are built in.
	reply = client.mustCall(OpCountChildren, pathBody("/"))
	checkHex(t, "getAllChildrenNumber", reply.body, "00000007")
}

func TestMultiReadContinuesAfterErrorAndSetsNoWatches(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/a", []byte("xy"), Persistent))
	client.mustCall(OpCreate, createBody("/a/b", nil, Ephemeral))
	client.mustCall(OpSetACL, setACLBody("/a", OpenACL, 0)) // raises the aversion to 1

	reply := client.mustCall(OpMultiRead, multiBody(
		rawRequest{OpGetData, readBody("/a", withWatch)},
		rawRequest{OpGetChildren, readBody("/none", noWatch)},
		rawRequest{OpGetChildren, readBody("/a", withWatch)},
	))
	d := jute.NewDecoder(reply.body)
	wantMultiEntry(t, d, OpGetData)
	checkEqual(t, "multiRead: data", string(d.Buffer()), "xy")
	checkEqual(t, "multiRead: aversion", decodeStat(d).AVersion, 1)
	const hexChildrenEntry = "00000008 00 00000000 00000001 00000001 62" // getChildren, OK, ["b"]
	checkHex(t, "multiRead: other entries", d.Rest(), hexNoNodeEntry+hexChildrenEntry+hexMultiEnd)

	// A child watch on /a would fire now.
	client.mustCall(OpDelete, versionBody("/a/b", 0))
	client.wantNoEvents()
}

func TestRepliesToRequestsWithoutPath(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	client.wantError(ReconfigDisabled, OpReconfig, reconfigBody(-1))

	reply := client.mustCall(OpSASL, saslBody([]byte("token")))
	checkHex(t, "sasl", reply.body, "ffffffff") // a null token

	reply = client.mustCall(OpWhoAmI, nil)
	checkHex(t, "whoAmI", reply.body, "00000001 00000002 6970 00000009 3132372e302e302e31") // [ip 127.0.0.1]
}

// A write consumes a zxid even if it fails. The reply to a read carries the latest zxid, and the
// reply to auth carries 0. quirks_test.go has the exceptions.
func TestZxidsOfReplies(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr) // zxid 1
	createB := rawRequest{OpCreate, createBody("/b", nil, Persistent)}
	createC := rawRequest{OpCreate, createBody("/c", nil, Persistent)}
	createD := rawRequest{OpCreate, createBody("/d", nil, Persistent)}
	checkMissing := rawRequest{OpCheck, versionBody("/none", 0)}
	getA := rawRequest{OpGetData, readBody("/a", noWatch)}

	steps := []struct {
		name     string
		request  rawRequest
		wantCode Code
		wantZxid int64
	}{
		{"write", rawRequest{OpCreate, createBody("/a", nil, Persistent)}, OK, 2},
		{"failed write", rawRequest{OpDelete, versionBody("/none", 0)}, NoNode, 3},
		{"read", rawRequest{OpExists, readBody("/a", noWatch)}, OK, 3},
		{"failed read", rawRequest{OpExists, readBody("/none", noWatch)}, NoNode, 3},
		{"sync", rawRequest{OpSync, pathBody("/a")}, OK, 3},
		{"auth", rawRequest{OpAuth, authBody("digest", "u:p")}, OK, 0},
		{"addWatch", rawRequest{OpAddWatch, addWatchBody("/w", modePersistent)}, OK, 3},
		{"addWatch with unknown mode", rawRequest{OpAddWatch, addWatchBody("/w", 2)}, MarshallingError, 3},
		{"multi", rawRequest{OpMulti, multiBody(createB, createC)}, OK, 4},
		{"failed multi", rawRequest{OpMulti, multiBody(checkMissing)}, OK, 5},
		{"reconfig", rawRequest{OpReconfig, reconfigBody(0)}, ReconfigDisabled, 6},
		{"malformed write", rawRequest{OpSetData, []byte{1}}, MarshallingError, 7},
		{"read in a multi", rawRequest{OpMulti, multiBody(getA)}, MarshallingError, 8},
		{"write in a multiRead", rawRequest{OpMultiRead, multiBody(createD)}, MarshallingError, 8},
		{"ping", rawRequest{OpPing, nil}, OK, 8},
		{"closeSession", rawRequest{OpCloseSession, nil}, OK, 9},
	}
	for _, step := range steps {
		reply := client.call(step.request.op, step.request.body)
		checkEqual(t, "code of "+step.name, reply.code, step.wantCode)
		checkEqual(t, "zxid of "+step.name, reply.zxid, step.wantZxid)
	}
	client.wantClosed()
}

func TestPipelinedRepliesArriveInOrder(t *testing.T) {
	const (
		count    = 5000 // more than maxQueuedReplies
		firstXid = 100
	)
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/n", []byte("v"), Persistent))
	var requests []byte
	for i := range int32(count) {
		requests = append(requests, withLength(encodeRequest(firstXid+i, OpGetData, readBody("/n", noWatch)))...)
	}

	sent := make(chan struct{})
	go func() {
		defer close(sent)
		client.conn.Write(requests)
	}()

	for i := range int32(count) {
		client.wantReply(firstXid + i)
	}
	<-sent
}

// The limit of 1 MB on a frame applies only to requests.
func TestReplyMayExceedRequestSizeLimit(t *testing.T) {
	server, addr := startServer(t)
	var want []string
	for i := range 2000 {
		name := fmt.Sprintf("%04d%s", i, strings.Repeat("n", 996))
		mustApply(t, server.Store(), Create("/"+name, nil, Persistent))
		want = append(want, name)
	}
	want = append(want, "zookeeper")

	reply := newClient(t, addr).mustCall(OpGetChildren, readBody("/", noWatch))

	if got := decodeTexts(jute.NewDecoder(reply.body)); !slices.Equal(got, want) {
		t.Errorf("got %d children that differ from the %d that exist", len(got), len(want))
	}
}

func TestMultiReadReplySizeIsLimited(t *testing.T) {
	server, addr := startServer(t)
	mustApply(t, server.Store(), Create("/big", make([]byte, 1_000_000), Persistent))
	client := newClient(t, addr)
	readBig := []rawRequest{{OpGetData, readBody("/big", noWatch)}}

	client.wantError(QuotaExceeded, OpMultiRead, multiBody(slices.Repeat(readBig, 40_000)...))

	reply := client.mustCall(OpMultiRead, multiBody(slices.Repeat(readBig, 3)...))
	if len(reply.body) < 3_000_000 {
		t.Errorf("three reads: got %d bytes, want at least 3 MB", len(reply.body))
	}
}

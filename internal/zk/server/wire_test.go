package server

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/zk/jute"
)

// These tests check the zxids, order and size of replies, through the raw client of client_test.go.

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

	// The steps run in order on one connection, so each zxid follows from the steps before it.
	const unknownMode = 2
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
		{"addWatch with unknown mode", rawRequest{OpAddWatch, addWatchBody("/w", unknownMode)}, MarshallingError, 3},
		{"multi", rawRequest{OpMulti, multiBody(createB, createC)}, OK, 4},
		{"failed multi", rawRequest{OpMulti, multiBody(checkMissing)}, OK, 5}, // the error is in the body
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
	client.wantClosed() // after closeSession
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

	// Send in the background, because the server stops reading while too many replies are queued.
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
	const children, nameBytes = 2000, 1000 // a listing of 2 MB
	server, addr := startServer(t)
	var want []string
	for i := range children {
		number := fmt.Sprintf("%04d", i) // keeps want sorted
		name := number + strings.Repeat("n", nameBytes-len(number))
		mustApply(t, server.Store(), Create("/"+name, nil, Persistent))
		want = append(want, name)
	}
	want = append(want, "zookeeper") // built in

	reply := newClient(t, addr).mustCall(OpGetChildren, readBody("/", noWatch))

	if got := decodeTexts(jute.NewDecoder(reply.body)); !slices.Equal(got, want) {
		t.Errorf("got %d children that differ from the %d that exist", len(got), len(want))
	}
}

func TestMultiReadIsLimited(t *testing.T) {
	const maxBytes = 7000
	store := NewStore(Options{})
	addr := mustListen(t, newTestServer(t, store, func(o *ServerOptions) { o.MaxMultiReadBytes = maxBytes }))
	mustApply(t, store, Create("/a", make([]byte, 10), Persistent))
	mustApply(t, store, Create("/a/eleven-long", nil, Persistent))

	tests := []struct {
		name     string
		read     rawRequest
		maxReads int
	}{
		{"the number of reads", rawRequest{OpGetData, readBody("/missing", noWatch)}, 1000},
		{"the data", rawRequest{OpGetData, readBody("/a", noWatch)}, maxBytes / 10},
		{"the names and their lengths", rawRequest{OpGetChildren, readBody("/a", noWatch)}, maxBytes / (4 + 11)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			client := newClient(t, addr)
			reads := slices.Repeat([]rawRequest{tt.read}, tt.maxReads+1)

			client.wantError(BadArguments, OpMultiRead, multiBody(reads...))
			client.mustCall(OpMultiRead, multiBody(reads[1:]...))
		})
	}
}

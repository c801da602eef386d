package server

import (
	"bytes"
	"errors"
	"io"
	"math/rand"
	"net"
	"os"
	"runtime"
	"testing"
	"time"

	"kstate/internal/zk/jute"
)

// No input from a client or from a damaged log may make the server panic, hang, or allocate much
// more memory than the input's size.

// seedRequests returns request frames, without their lengths, for most operations.
func seedRequests() [][]byte {
	const xid = 7
	requests := []rawRequest{
		{OpCreate, createBody("/a", []byte("d"), Persistent)},
		{OpCreateTTL, createTTLBody("/t", PersistentTTL, 1000)},
		{OpSetData, setDataBody("/a", []byte("e"), AnyVersion)},
		{OpSetACL, setACLBody("/a", OpenACL, AnyVersion)},
		{OpDelete, versionBody("/a", AnyVersion)},
		{OpAddWatch, addWatchBody("/", modeRecursive)},
		{OpExists, readBody("/", withWatch)},
		{OpGetData, readBody("/", withWatch)},
		{OpGetChildren, readBody("/", withWatch)},
		{OpGetChildren2, readBody("/", withWatch)},
		{OpGetACL, pathBody("/")},
		{OpSync, pathBody("/")},
		{OpCountChildren, pathBody("/")},
		{OpGetEphemerals, pathBody("/")},
		{OpPing, pathBody("/")},
		{OpWhoAmI, pathBody("/")},
		{OpCloseSession, pathBody("/")},
		{0, pathBody("/")}, // an unknown opcode
		{OpRemoveWatches, watcherTypeBody("/", watcherTypeAny)},
		{OpMulti, multiBody(
			rawRequest{OpCreate, createBody("/m", nil, EphemeralSequential)},
			rawRequest{OpCheck, versionBody("/", 0)},
		)},
		{OpMultiRead, multiBody(
			rawRequest{OpGetData, readBody("/", noWatch)},
			rawRequest{OpGetChildren, readBody("/", noWatch)},
		)},
		{OpAuth, authBody("digest", "u:p")},
		{OpSetWatches2, setWatchesBody(0, []string{"/a"}, []string{"/b"}, []string{"/"}, []string{"/"}, []string{"/"})},
		{OpReconfig, reconfigBody(0)},
		{OpSASL, saslBody(nil)},
		{OpGetData, unhex("7fffffff")}, // a huge path length
	}

	var frames [][]byte
	for _, r := range requests {
		frames = append(frames, encodeRequest(xid, r.op, r.body))
	}
	return frames
}

func FuzzDecodeRequest(f *testing.F) {
	for _, frame := range seedRequests() {
		f.Add(frame)
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		if len(frame) < minFrame {
			return
		}
		d := jute.NewDecoder(frame)
		r := &request{xid: d.Int32(), op: OpCode(d.Int32())}

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		decodeRequest(r, d.Rest())
		runtime.ReadMemStats(&after)

		// The limit is generous, because a list element of 4 bytes becomes a string header of 16,
		// and growing a slice doubles that.
		limit := uint64(64*len(frame) + 64<<10)
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > limit {
			t.Errorf("decoding %d bytes allocated %d, want at most %d", len(frame), allocated, limit)
		}
	})
}

func FuzzDecodeConnect(f *testing.F) {
	f.Add(make([]byte, minHandshake))
	f.Add(unhex(hexConnectNewSession + "00"))
	f.Fuzz(func(t *testing.T, frame []byte) {
		if r, ok := decodeConnect(frame); ok && len(r.passwd) > len(frame) {
			t.Errorf("got a password of %d bytes from a frame of only %d", len(r.passwd), len(frame))
		}
	})
}

func FuzzReadFrame(f *testing.F) {
	f.Add(unhex("00000008 0102030405060708")) // complete
	f.Add(unhex("000fffff 01"))               // the largest length, but only one byte
	f.Add(unhex("ffffffff"))                  // a negative length
	f.Fuzz(func(t *testing.T, input []byte) {
		frame, err := readFrame(bytes.NewReader(input), nil, minFrame, maxFrame)

		if err == nil && !bytes.HasPrefix(input[lengthBytes:], frame) {
			t.Errorf("got frame %x from %x, want the bytes after the length", frame, input)
		}
		if limit := 2*len(input) + 64<<10; cap(frame) > limit {
			t.Errorf("reading %d bytes made a buffer of %d, want at most %d", len(input), cap(frame), limit)
		}
	})
}

// FuzzConversation sends any frame to a server. It does so on two connections in turn, to check
// that the server still works after the first.
func FuzzConversation(f *testing.F) {
	for _, frame := range seedRequests() {
		f.Add(frame)
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		server := newTestServer(t, newTestStore(t))
		for range 2 {
			sendThenPing(t, server, frame)
		}
	})
}

// sendThenPing sends a frame and a ping on a new connection. The server must either reply to the
// ping or close the connection.
func sendThenPing(t *testing.T, server *Server, frame []byte) {
	conn := newPipeClient(t, server).conn
	defer conn.Close()

	ping := encodeRequest(xidPing, OpPing, nil)
	go conn.Write(append(withLength(frame), withLength(ping)...))

	conn.SetReadDeadline(time.Now().Add(waitTimeout))
	for {
		reply, err := readFrame(conn, nil, replyHeaderBytes, 1<<30)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatal("the server neither replied to the ping nor closed the connection")
		}
		if err != nil || decodeServerFrame(reply).xid == xidPing {
			return
		}
	}
}

// FuzzReadLog checks that any log that Open accepts gives a consistent, writable store.
func FuzzReadLog(f *testing.F) {
	log := seedLog(f)
	f.Add(log)
	f.Add(log[:len(log)-3])
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, log []byte) {
		dir := t.TempDir()
		writeLogFile(t, dir, log)
		store, err := Open(dir, Options{})
		if err != nil {
			return
		}
		defer store.Close()

		mustApply(t, store, Create("/after", nil, Sequential))
		if err := store.checkInvariants(); err != nil {
			t.Error(err)
		}
	})
}

// seedLog returns a valid transaction log with a few kinds of records.
func seedLog(f *testing.F) []byte {
	dir := f.TempDir()
	store, err := Open(dir, Options{FirstZxid: 1, Random: rand.New(rand.NewSource(1))})
	if err != nil {
		f.Fatal(err)
	}

	session, _ := store.CreateSession(time.Second)
	store.Apply(session, Create("/a", []byte("x"), Ephemeral))
	store.Load([]Znode{{Path: "/l"}})
	store.CloseSession(session)
	store.Close()
	return readLogFile(f, dir)
}

func TestCorruptedRequestsDoNotAffectOtherClients(t *testing.T) {
	server, addr := startServer(t)
	bystander := newClient(t, addr)
	random := rand.New(rand.NewSource(42))
	seeds := seedRequests()

	for range 300 {
		// Overwrite one to four bytes of a request.
		frame := bytes.Clone(seeds[random.Intn(len(seeds))])
		for range 1 + random.Intn(4) {
			frame[random.Intn(len(frame))] = byte(random.Intn(256))
		}

		// Send it, and discard whatever comes back until the server closes the connection.
		client := newClient(t, addr)
		client.writeFrame(frame)
		client.conn.(*net.TCPConn).CloseWrite()
		client.conn.SetReadDeadline(time.Now().Add(waitTimeout))
		io.Copy(io.Discard, client.conn)
		client.conn.Close()
	}

	bystander.wantNoEvents()
	if err := server.Store().checkInvariants(); err != nil {
		t.Error(err)
	}
}

package server

import (
	"bytes"
	"io"
	"math/rand"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"kstate/internal/zk/jute"
)

// seedRequests returns one complete request for each operation, without the length in
// front.
func seedRequests() [][]byte {
	var out [][]byte
	add := func(op OpCode, body []byte) {
		out = append(out, append(putInt32(putInt32(nil, 7), int32(op)), body...))
	}
	add(OpCreate, createBody("/a", []byte("d"), 0))
	add(OpCreateTTL, createTTLBody("/t", PersistentTTL, 1000))
	add(OpSetData, setDataBody("/a", []byte("e"), -1))
	add(OpSetACL, setACLBody("/a", OpenACL, -1))
	add(OpDelete, versionBody("/a", -1))
	add(OpAddWatch, versionBody("/", 1))
	for _, op := range []OpCode{OpExists, OpGetData, OpGetChildren, OpGetChildren2} {
		add(op, readBody("/", true))
	}
	for _, op := range []OpCode{OpGetACL, OpSync, OpCountChildren, OpGetEphemerals, OpPing, OpWhoAmI, OpCloseSession, 0} {
		add(op, pathBody("/"))
	}
	add(OpRemoveWatches, versionBody("/", 3))
	add(OpMulti, multiBody(rawRequest{OpCreate, createBody("/m", nil, 3)}, rawRequest{OpCheck, versionBody("/", 0)}))
	add(OpMultiRead, multiBody(rawRequest{OpGetData, readBody("/", false)}, rawRequest{OpGetChildren, readBody("/", false)}))
	add(OpAuth, authBody("digest", "u:p"))
	add(OpSetWatches2, setWatchesBody(0, []string{"/a"}, []string{"/b"}, []string{"/"}, []string{"/"}, []string{"/"}))
	add(OpReconfig, make([]byte, 20))
	add(OpSASL, putBuffer(nil, nil))
	add(OpGetData, []byte{0x7f, 0xff, 0xff, 0xff})
	return out
}

// FuzzDecodeRequest checks that no request makes the decoder panic, or allocate much more
// memory than the request has bytes.
func FuzzDecodeRequest(f *testing.F) {
	for _, s := range seedRequests() {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if len(b) < 8 {
			return
		}
		var before, after runtime.MemStats
		d := jute.NewDecoder(b)
		r := &request{xid: d.Int32(), op: OpCode(d.Int32())}
		runtime.ReadMemStats(&before)
		decodeRequest(r, d.Rest())
		runtime.ReadMemStats(&after)
		// A list element has at least 4 bytes, and becomes a string header of 16. Growing
		// slices double that.
		if got := after.TotalAlloc - before.TotalAlloc; got > uint64(64*len(b)+64<<10) {
			t.Errorf("%d bytes made the decoder allocate %d", len(b), got)
		}
	})
}

func FuzzDecodeConnect(f *testing.F) {
	f.Add(make([]byte, 28))
	f.Add(unhex("00000000 0000000000000000 00002710 0000000000000000 00000010" + noPasswd + "00"))
	f.Fuzz(func(t *testing.T, b []byte) {
		if r, ok := decodeConnect(b); ok && len(r.passwd) > len(b) {
			t.Errorf("a password of %d bytes out of %d", len(r.passwd), len(b))
		}
	})
}

func FuzzReadFrame(f *testing.F) {
	f.Add([]byte{0, 0, 0, 8, 1, 2, 3, 4, 5, 6, 7, 8})
	f.Add([]byte{0, 0x0f, 0xff, 0xff, 1})
	f.Add([]byte{0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, b []byte) {
		in := bytes.NewReader(b)
		got, err := readFrame(in, nil, minFrame, maxFrame)
		if err == nil && !bytes.Equal(got, b[4:4+len(got)]) {
			t.Errorf("frame %x out of %x", got, b)
		}
		if cap(got) > 2*len(b)+64<<10 {
			t.Errorf("%d bytes made a buffer of %d", len(b), cap(got))
		}
	})
}

// FuzzConversation sends any frame to a server, which must survive it and continue to
// serve others.
func FuzzConversation(f *testing.F) {
	for _, s := range seedRequests() {
		f.Add(s)
	}
	f.Fuzz(converse)
}

// converse sends a frame twice, each time on a new connection.
func converse(t *testing.T, b []byte) {
	s, _ := quietStore(t)
	srv := NewServer(s, ServerOptions{})
	defer srv.Close()
	for range 2 {
		nc, err := srv.Dial("fuzz")
		if err != nil {
			t.Fatal(err)
		}
		c := &rawClient{t: t, conn: nc}
		c.connect(0, 10_000, 0, nil)
		talk := append(putInt32(nil, int32(len(b))), b...)
		talk = append(talk, unhex("00000008 fffffffe 0000000b")...) // the server answers this ping, unless the frame has ended the connection
		go c.conn.Write(talk)
		c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
		for {
			answer, err := readFrame(c.conn, nil, 16, 1<<30)
			if err != nil {
				if ne, ok := err.(net.Error); ok && ne.Timeout() {
					t.Fatal("no answer and no end")
				}
				break
			}
			if bytes.Equal(answer[:4], unhex("fffffffe")) {
				break
			}
		}
		nc.Close()
	}
}

func FuzzReadLog(f *testing.F) {
	dir := f.TempDir()
	s, err := Open(dir, Options{FirstZxid: 1, Random: rand.New(rand.NewSource(1))})
	if err != nil {
		f.Fatal(err)
	}
	id, _ := s.CreateSession(time.Second)
	s.Apply(id, Create("/a", []byte("x"), Ephemeral))
	s.Load([]Znode{{Path: "/l"}})
	s.CloseSession(id)
	s.Close()
	whole, err := os.ReadFile(filepath.Join(dir, logName))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(whole)
	f.Add(whole[:len(whole)-3])
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		dir := t.TempDir()
		os.WriteFile(filepath.Join(dir, logName), b, 0o666)
		s, err := Open(dir, Options{})
		if err != nil {
			return
		}
		defer s.Close()
		if r, _ := s.Apply(0, Create("/after", nil, Sequential)); r.Code != OK {
			t.Errorf("%v", r.Code)
		}
		if err := s.checkInvariants(); err != nil {
			t.Error(err)
		}
	})
}

// TestRandomBytesInTheStreamHarmNobody sends valid requests in which some bytes were
// changed at random.
func TestRandomBytesInTheStreamHarmNobody(t *testing.T) {
	s, addr := startServer(t)
	witness := newClient(t, addr)
	rnd := rand.New(rand.NewSource(42))
	seeds := seedRequests()
	for range 300 {
		c := newClient(t, addr)
		frame := bytes.Clone(seeds[rnd.Intn(len(seeds))])
		for range 1 + rnd.Intn(4) {
			frame[rnd.Intn(len(frame))] = byte(rnd.Intn(256))
		}
		c.writeFrame(frame)
		c.conn.(interface{ CloseWrite() error }).CloseWrite()
		c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
		io.Copy(io.Discard, c.conn)
		c.conn.Close()
	}
	witness.wantNoEvents()
	if err := s.Store().checkInvariants(); err != nil {
		t.Error(err)
	}
}

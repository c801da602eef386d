package server

import (
	"kstate/internal/zk/jute"
	"math/rand"
	"slices"
	"testing"
	"time"
)

// connect sends the handshake and stores what the server has granted.
func (c *rawClient) connect(lastZxid int64, millis int32, id int64, passwd []byte) {
	c.t.Helper()
	if passwd == nil {
		passwd = make([]byte, 16)
	}
	b := putInt64(putInt32(nil, 0), lastZxid)
	c.writeFrame(putBuffer(putInt64(putInt32(b, millis), id), passwd))
	b, err := c.readFrame()
	if err != nil {
		c.t.Fatalf("handshake: %v", err)
	}
	d := jute.NewDecoder(b)
	d.Int32()
	c.timeoutMillis, c.session, c.passwd = d.Int32(), d.Int64(), d.Buffer()
	if d.Err() != nil || len(b) != 36 {
		c.t.Fatalf("handshake reply %x", b)
	}
}

// want sends a request and fails the test unless the reply has this code.
func (c *rawClient) want(code Code, op OpCode, body []byte) serverFrame {
	c.t.Helper()
	a := c.call(op, body)
	if a.code != code {
		c.t.Fatalf("%v: %v, want %v", op, a.code, code)
	}
	return a
}

// quietStore returns a store whose clock stands still. Zxids start at 1, and session ids
// are the same each time.
func quietStore(t testing.TB, change ...func(*Options)) (*Store, *fakeClock) {
	t.Helper()
	c := &fakeClock{at: time.UnixMilli(1_700_000_000_000)}
	o := Options{Now: c.now, FirstZxid: 1, Random: rand.New(rand.NewSource(1))}
	for _, f := range change {
		f(&o)
	}
	s := NewStore(o)
	t.Cleanup(func() {
		if err := s.checkInvariants(); err != nil {
			t.Errorf("invariant: %v", err)
		}
	})
	return s, c
}

// must carries out a write and fails the test if it is refused.
func must(t testing.TB, s *Store, session int64, op Op) OpResult {
	t.Helper()
	r, _ := s.Apply(session, op)
	if r.Code != OK {
		t.Fatalf("%v %s: %v", op.Kind, op.Path, r.Code)
	}
	return r
}

func (w *eventRecorder) take() []string {
	got := w.events
	w.events = nil
	return got
}

func wantEvents(t *testing.T, w *eventRecorder, want ...string) {
	t.Helper()
	if got := w.take(); !slices.Equal(got, want) {
		t.Errorf("events %q, want %q", got, want)
	}
}

const noPasswd = "00000000000000000000000000000000"

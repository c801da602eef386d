package zkwatch

import (
	"context"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kstate/model"
)

// hostile is a server whose answers a test writes byte by byte. Only the first connection
// gets those. Later ones get correct answers, which shows whether the client has survived.
type hostile struct {
	greeting []byte                     // the answer to the handshake; nil for a correct one
	reply    func(xid, op int32) []byte // the raw answer to a request; nil for a correct one

	mu    sync.Mutex
	conns int
}

const hostileSession = 0x1234

func greeting(timeout int32, session int64, password int) []byte {
	e := &encoder{b: make([]byte, 4)}
	e.int32(0)
	e.int32(timeout)
	e.int64(session)
	e.bytes(make([]byte, password))
	return e.frame()
}

func rawReply(xid int32, zxid int64, code model.Code, body func(*encoder)) []byte {
	e := &encoder{b: make([]byte, 4)}
	e.int32(xid)
	e.int64(zxid)
	e.int32(int32(code))
	if body != nil {
		body(e)
	}
	return e.frame()
}

func soundStat(e *encoder) { e.b = append(e.b, make([]byte, statSize)...) }

func soundReply(xid, op int32) []byte {
	return rawReply(xid, 5, model.CodeOK, func(e *encoder) {
		switch op {
		case opGetData:
			e.bytes([]byte("sound"))
			soundStat(e)
		case opExists, opSetData:
			soundStat(e)
		case opGetChildren2:
			e.strs([]string{"b", "a"})
			soundStat(e)
		case opCreate:
			e.str("/x")
		case opMulti:
			for range 2 {
				e.int32(opCheck)
				e.bool(false)
				e.int32(0)
			}
			e.multiHeader(opError, true)
		case opMultiRead:
			e.int32(opGetData)
			e.bool(false)
			e.int32(0)
			e.bytes(nil)
			soundStat(e)
			e.multiHeader(opError, true)
		}
	})
}

func (h *hostile) dial(context.Context, string, string) (net.Conn, error) {
	h.mu.Lock()
	h.conns++
	first := h.conns == 1
	h.mu.Unlock()
	near, far := net.Pipe()
	go h.serve(far, first)
	return near, nil
}

func (h *hostile) serve(c net.Conn, first bool) {
	defer c.Close()
	if nextFrame(c) == nil {
		return
	}
	hello := greeting(2000, hostileSession, 16)
	if first && h.greeting != nil {
		hello = h.greeting
	}
	if _, err := c.Write(hello); err != nil {
		return
	}
	for {
		frame := nextFrame(c)
		if frame == nil {
			return
		}
		d := decoder{b: frame[4:]}
		xid, op := d.int32(), d.int32()
		out := soundReply(xid, op)
		if first && h.reply != nil {
			if bad := h.reply(xid, op); bad != nil {
				out = bad
			}
		}
		if _, err := c.Write(out); err != nil {
			return
		}
	}
}

func TestRefusedCredentials(t *testing.T) {
	h := &hostile{reply: func(xid, op int32) []byte {
		if op == opAuth {
			return rawReply(xid, 0, model.CodeAuthFailed, nil)
		}
		return nil
	}}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, err := Dial(ctx, Options{Servers: "bad", Dialer: h.dial, Digest: "u:p", SessionTimeout: time.Second})
	if err == nil || !strings.Contains(err.Error(), "refuses the digest login") {
		t.Errorf("error %v", err)
	}
}

// The server may answer further requests before it closes the connection. They would be anonymous.
func TestALinkWithRefusedCredentialsIsNotUsed(t *testing.T) {
	refuseLogin := func(xid, op int32) []byte {
		if op == opAuth {
			return rawReply(xid, 0, model.CodeAuthFailed, nil)
		}
		return nil
	}
	var dials atomic.Int32
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		h := &hostile{}
		if dials.Add(1) == 2 {
			h.reply = refuseLogin
		}
		return h.dial(ctx, network, address)
	}
	c := dialTest(t, Options{Servers: "bad", Dialer: dial, Digest: "u:p"})
	c.session().currentLink().Close()
	within(t, "the call", func() { wantCodes(t, c.Do(call(get("/a"))), "OK") })
	if n := dials.Load(); n < 3 {
		t.Errorf("the call used connection %d; the login of the second was refused", n)
	}
}

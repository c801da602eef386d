package zkwatch

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

// knock is a mechanism of two rounds: "knock", and then the password.
type knock struct {
	password string
	noTicket atomic.Bool
}

func (k *knock) String() string { return "ann (her file)" }

func (k *knock) Begin(context.Context, string) (SASLExchange, error) {
	if k.noTicket.Load() {
		return nil, errors.New("there is no ticket")
	}
	return &knocking{[]string{"knock", k.password}}, nil
}

type knocking struct{ left []string }

func (k *knocking) Refused() string { return "the password is wrong" }

func (k *knocking) Next([]byte) (response []byte, done bool, err error) {
	if len(k.left) == 0 {
		return nil, true, nil
	}
	response, k.left = []byte(k.left[0]), k.left[1:]
	return response, false, nil
}

// door adds SASL to the lab's server, as ZooKeeper has it.
type door struct {
	*lab
	required bool        // sessionRequireClientSASLAuth
	silent   bool        // it refuses by closing, as 3.5 does
	locked   atomic.Bool // no password is right
	picky    string      // a server at which none is
	logins   atomic.Int32
}

func (d *door) dial(ctx context.Context, network, address string) (net.Conn, error) {
	back, err := d.lab.dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	go func() {
		defer far.Close()
		for frame := nextFrame(back); frame != nil; frame = nextFrame(back) {
			far.Write(frame)
		}
	}()
	go func() {
		defer back.Close()
		if handshake := nextFrame(far); handshake != nil {
			back.Write(handshake)
			d.guard(far, back, address)
		}
	}()
	return near, nil
}

// nextFrame is nil at the end, and for the "srvr" that a slow Dial sends: as a length, that would be 1.9 GB.
func nextFrame(c net.Conn) []byte {
	frame := make([]byte, 4)
	if _, err := io.ReadFull(c, frame); err != nil || string(frame) == "srvr" {
		return nil
	}
	frame = append(frame, make([]byte, binary.BigEndian.Uint32(frame))...)
	if _, err := io.ReadFull(c, frame[4:]); err != nil {
		return nil
	}
	return frame
}

func (d *door) guard(client, back net.Conn, address string) {
	in := false
	for frame := nextFrame(client); frame != nil; frame = nextFrame(client) {
		request := decoder{b: frame[4:]}
		xid, op := request.int32(), request.int32()
		if op != opSASL && (in || !d.required) {
			back.Write(frame)
			continue
		}
		token := string(request.buffer())
		if op == opSASL && token == "hush" && !d.locked.Load() && address != d.picky {
			in = true
			d.logins.Add(1)
		}
		switch {
		case op == opSASL && (in || token == "knock"):
			client.Write(rawReply(xid, 0, model.CodeOK, func(e *encoder) { e.str("go on") }))
			continue
		case d.required:
			client.Write(rawReply(xid, 0, codeSASLRequired, nil))
		case !d.silent:
			client.Write(rawReply(xid, 0, model.CodeAuthFailed, nil))
		}
		return
	}
}

func awaitState(t *testing.T, c *Conn, what string, holds func(State) bool) {
	t.Helper()
	if !wait.Within(limit, func() bool { return holds(c.State()) }) {
		t.Fatalf("not %s: %+v", what, c.State())
	}
}

func TestEveryConnectionLogsIn(t *testing.T) {
	t.Parallel()
	d := &door{lab: newLab(t), required: true, picky: "b:2181"}
	d.seed("/a=1")
	c := dialTest(t, Options{Servers: "a,b", Dialer: d.dial, SASL: &knock{password: "hush"}, SessionTimeout: limit})
	for logins := int32(1); logins <= 3; logins++ {
		if wantCodes(t, c.Do(call(get("/a"))), "OK"); d.logins.Load() != logins || c.Identity() != "ann (her file)" {
			t.Fatalf("%d logins as %q, want %d", d.logins.Load(), c.Identity(), logins)
		}
		d.server.Cut(c.State().SessionID)
	}
}

func TestALoginThatFails(t *testing.T) {
	const wrong = "cannot authenticate to ZooKeeper lab:2181 as ann (her file): the server "
	noTicket := &knock{}
	noTicket.noTicket.Store(true)
	for name, x := range map[string]struct {
		door      *door // nil for a server without SASL
		login     SASL
		optional  bool
		connected bool
		says      string
	}{
		"refused":             {&door{}, &knock{}, false, false, wrong + "refuses it: the password is wrong"},
		"closed":              {&door{silent: true}, &knock{}, false, false, wrong + "closed the connection: the password is wrong"},
		"no ticket":           {&door{}, noTicket, false, false, "there is no ticket"},
		"optional, refused":   {&door{}, &knock{}, true, true, wrong + "refuses it"},
		"optional, closed":    {&door{silent: true}, &knock{}, true, true, wrong + "closed the connection"},
		"optional, no ticket": {&door{}, noTicket, true, true, "there is no ticket"},
		"optional, required":  {&door{required: true}, &knock{}, true, false, "the password is wrong. The server requires authentication"},
		"none, required":      {&door{required: true}, nil, false, false, "requires SASL authentication"},
		"no SASL":             {nil, &knock{}, false, true, "it has no SASL"},
	} {
		runSimulated(t, name, func(t *testing.T) {
			l := newLab(t)
			var warned error
			opt := Options{Servers: "lab", Dialer: l.dial, SASL: x.login, SASLOptional: x.optional, SessionTimeout: limit, OnAnonymous: func(why error) { warned = why }}
			if x.door != nil {
				x.door.lab, opt.Dialer = l, x.door.dial
			}
			c, said := Dial(t.Context(), opt)
			if c != nil {
				said = warned
				if c.Identity() != "" {
					t.Errorf("logged in as %s", c.Identity())
				}
				c.Close()
			}
			if (c != nil) != x.connected || said == nil || !strings.Contains(said.Error(), x.says) || strings.Contains(said.Error(), "gave up") {
				t.Errorf("connected %v, and said: %v", c != nil, said)
			}
		})
	}
}

func TestAnAnonymousConnectionLogsInOnceItCan(t *testing.T) {
	t.Parallel()
	d, login := &door{lab: newLab(t)}, &knock{password: "hush"}
	login.noTicket.Store(true)
	c := dialTest(t, Options{Servers: "lab", Dialer: d.dial, SASL: login, SASLOptional: true, SessionTimeout: limit, maxRetryPause: time.Millisecond})
	login.noTicket.Store(false)
	awaitState(t, c, "logged in", func(st State) bool { return st.Anonymous == nil })
	if d.logins.Load() != 1 {
		t.Errorf("%d logins", d.logins.Load())
	}
}

// A controller that can't log in again must not keep its znode by trying.
func TestASessionEndsIfItsLoginKeepsFailing(t *testing.T) {
	t.Parallel()
	d := &door{lab: newLab(t)}
	c := dialTest(t, Options{Servers: "lab", Dialer: d.dial, SASL: &knock{password: "hush"}, OnInput: func(model.Input) {}})
	first := c.State().SessionID
	d.locked.Store(true)
	d.server.Cut(first)
	awaitState(t, c, "expired", func(st State) bool { return st.Phase == Expired })
	d.locked.Store(false)
	c.Proceed()
	awaitState(t, c, "in a new session", func(st State) bool { return st.Phase == Connected && st.SessionID != first })
}

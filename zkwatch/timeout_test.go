package zkwatch

import (
	"context"
	"strings"
	"testing"
	"time"

	"kstate/internal/zk/server"
)

// useless lists what a server may do that opens sessions and yet answers no request.
var useless = []struct {
	name    string
	verdict server.Verdict
}{
	{"it closes the connection at every request", server.Verdict{Cut: server.CutBefore}},
	{"it answers only pings", server.Verdict{DropReply: true}},
}

func (l *lab) becomes(v server.Verdict) {
	l.onRequest(func(server.Request) server.Verdict { return v })
}

func TestNoSessionWithAUselessServer(t *testing.T) {
	for _, u := range useless {
		runSimulated(t, u.name, func(t *testing.T) {
			l := newLab(t)
			l.becomes(u.verdict)
			within(t, "Dial", func() {
				c, err := Dial(t.Context(), Options{Servers: "lab:2181", Dialer: l.dial, SessionTimeout: time.Second})
				if err == nil {
					c.Close()
					t.Error("there is a session")
				}
			})
			if len(l.asked()) == 0 {
				t.Error("Dial failed before its first request")
			}
		})
	}
}

func TestCallsEndWithAUselessServer(t *testing.T) {
	for _, u := range useless {
		runSimulated(t, u.name, func(t *testing.T) {
			l := newLab(t)
			l.seed("/brokers/ids", "/brokers/topics/t=x")
			c := l.connect(Options{SessionTimeout: time.Second})
			l.becomes(u.verdict)
			within(t, "ReadTree", func() {
				_, err := c.ReadTree(context.Background(), nil, nil)
				if err == nil || !strings.Contains(err.Error(), "no usable answer within 1s") || strings.Count(err.Error(), "lab:2181") != 2 {
					t.Errorf("ReadTree doesn't say what is wrong with the server: %v", err)
				}
			})
			within(t, "Do", func() {
				wantCodes(t, c.Do(call(get("/brokers/ids"), get("/brokers/topics/t"), exists("/brokers"))), "SESSIONEXPIRED SESSIONEXPIRED SESSIONEXPIRED")
				if err := c.GaveUp(); err == nil || !strings.Contains(err.Error(), "no usable answer within 1s") {
					t.Errorf("it gave up because of %v", err)
				}
			})
			m, err := c.Mirror(MirrorOptions{})
			if err != nil {
				t.Fatal(err)
			}
			within(t, "the first copy", func() {
				for range m.Changes() {
				}
			})
			if err := m.Err(); !strings.Contains(err.Error(), "no usable answer within 1s") {
				t.Errorf("Mirror: %v", err)
			}
		})
	}
}

// A controller's call waits until the server is sound again. Until then, the operator sees
// since when nothing works, although the connection comes back again and again.
func TestAnOutageLastsUntilAnAnswer(t *testing.T) {
	l := newLab(t)
	l.seed("/a")
	states := newStream[State]()
	c, _ := controllerConn(l, Options{OnState: states.put})
	l.becomes(useless[0].verdict)
	done := make(chan string, 1)
	go func() { done <- codes(c.Do(call(get("/a")))) }()
	first := awaitPhase(t, states, Disconnected)
	for range 3 {
		awaitPhase(t, states, Connected)
		if again := awaitPhase(t, states, Disconnected); !again.Since.Equal(first.Since) {
			t.Errorf("disconnected since %v, then since %v", first.Since, again.Since)
		}
	}
	l.onRequest(nil)
	if got := <-done; got != "OK" {
		t.Errorf("the call ended with %s", got)
	}
}

package observe

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// ticket is a login that sends nothing, and cannot begin once it has expired.
type ticket struct{ expired atomic.Bool }

func (k *ticket) String() string                    { return "ann" }
func (k *ticket) Refused() string                   { return "" }
func (k *ticket) Next([]byte) ([]byte, bool, error) { return nil, true, nil }

func (k *ticket) Begin(context.Context, string) (zkwatch.SASLExchange, error) {
	if k.expired.Load() {
		return nil, errors.New("the ticket has expired")
	}
	return k, nil
}

func TestAnExpiredTicketIsToldAfterTheConnectionIsLost(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	login := &ticket{}
	conn, err := zkwatch.Dial(t.Context(), zkwatch.Options{Servers: "up:1,down:1", SASL: login,
		Dialer: func(_ context.Context, _, address string) (net.Conn, error) {
			if address == "down:1" {
				return nil, errors.New("connection refused")
			}
			return s.server.Dial("ann")
		}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	s.o = New(Options{Conn: conn, Config: state.DefaultConfig()})
	go s.o.Run(t.Context())
	s.await("the whole tree", func(f *model.Frame) bool { return f.Progress == nil })

	login.expired.Store(true)
	s.server.Cut(conn.State().SessionID)
	s.await("the reason", told("kstate is missing changes: cannot authenticate: the ticket has expired"))
	if text := s.frame.Connection.Text; !strings.Contains(text, "the ticket has expired") {
		t.Errorf("the connection is %q", text)
	}
	login.expired.Store(false)
	s.await("the recovery", told("up to date again"))
}

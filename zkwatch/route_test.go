package zkwatch

import (
	"context"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"
)

// closing is a connection to a server without a quorum, which reads the handshake and closes.
func closing() net.Conn {
	near, far := net.Pipe()
	go func() {
		_, _ = far.Read(make([]byte, 256))
		far.Close()
	}()
	return near
}

func threeAddresses(context.Context, string) ([]string, error) {
	return []string{"127.0.0.3", "127.0.0.1", "127.0.0.2"}, nil
}

// deadlined is a connection that tells its read deadline, and then fails.
type deadlined struct {
	net.Conn
	told *stream[time.Time]
}

func (c deadlined) SetReadDeadline(at time.Time) error {
	c.told.put(at)
	return io.ErrClosedPipe
}

func TestEachServerGetsAShareOfTheTimeout(t *testing.T) {
	const timeout = time.Hour
	for servers, c := range map[string]struct {
		lookup func(context.Context, string) ([]string, error)
		share  time.Duration
	}{
		"a":         {nil, timeout * 2 / 3},
		"a,b,c,d,e": {nil, timeout / 5},
		"all":       {threeAddresses, timeout / 3},
	} {
		l, deadlines, first := newLab(t), newStream[time.Time](), true
		before := time.Now()
		l.connect(Options{Servers: servers, SessionTimeout: timeout, lookupHost: c.lookup, Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			if first {
				first = false
				return deadlined{closing(), deadlines}, nil
			}
			return l.dial(ctx, network, address)
		}})
		if began := deadlines.next(t, "a deadline").Add(-c.share); began.Before(before) || began.After(time.Now()) {
			t.Errorf("%s: the handshake may take %v, want %v", servers, began.Sub(before)+c.share, c.share)
		}
	}
}

func TestEveryAddressOfANameGetsItsTurn(t *testing.T) {
	for _, good := range []string{"127.0.0.1:2181", "127.0.0.2:2181", "127.0.0.3:2181"} {
		l, dials := newLab(t), newStream[string]()
		l.connect(Options{Servers: "all", SessionTimeout: limit, lookupHost: threeAddresses, Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			if dials.put(address); address != good {
				return closing(), nil
			}
			return l.dial(ctx, network, address)
		}})
		if tried := dials.drained(); len(tried) != len(slices.Compact(slices.Sorted(slices.Values(tried)))) {
			t.Errorf("an address was tried twice: %v", tried)
		}
	}
}

func TestAClosedConnectionNamesItsLikelyCauses(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	_, err := Dial(ctx, Options{Servers: "a", Dialer: func(context.Context, string, string) (net.Conn, error) { return closing(), nil },
		OnState: func(st State) {
			if st.Err != nil {
				cancel()
			}
		}})
	for _, want := range []string{"no quorum", "maxClientCnxns", "Kafka broker", "--zookeeper-data"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("no %q in %v", want, err)
		}
	}
}

func TestAReadOnlySessionIsTheLastResort(t *testing.T) {
	for name, c := range map[string]struct {
		opt  Options
		want []attempt
	}{
		"allowed":     {Options{Gate: ReadOnly(), OnReadOnly: func(string) {}}, []attempt{{server: "a"}, {server: "b"}, {server: "b", readOnly: true}, {server: "b", readOnly: true}}},
		"not allowed": {Options{Gate: ReadOnly()}, []attempt{{server: "a"}, {server: "b"}, {server: "a"}, {server: "b"}}},
		"for writing": {Options{Gate: Admin(), OnReadOnly: func(string) {}}, []attempt{{server: "a"}, {server: "b"}, {server: "a"}, {server: "b"}}},
	} {
		conn := &Conn{opt: c.opt, address: Address{Servers: []string{"a", "b"}}}
		conn.route.recordRejection("b", io.EOF)
		var got []attempt
		for _, server := range []string{"a", "b", "a", "b"} {
			got = append(got, conn.nextAttempt(server))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
		if conn.route.recordGranted(); conn.nextAttempt("a").readOnly {
			t.Errorf("%s: after a session, the first attempt accepts a read-only one", name)
		}
	}
}

// Without local sessions, ZooKeeper 3.8.4 in read-only mode answers the handshake with an error.
func TestReadOnlyModeWithoutLocalSessions(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	const want = "needs localSessionsEnabled"
	dial := func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			defer far.Close()
			hello := make([]byte, 256)
			if n, err := far.Read(hello); err == nil && hello[n-1] == 1 {
				refusal := newFrame(0, 0)
				refusal.int32(0)
				refusal.int32(-119) // NOTREADONLY
				_, _ = far.Write(refusal.frame())
			}
		}()
		return near, nil
	}
	_, err := Dial(ctx, Options{Servers: "a", Dialer: dial, OnReadOnly: func(string) {}, OnState: func(st State) {
		if st.Err != nil && strings.Contains(st.Err.Error(), want) {
			cancel()
		}
	}})
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error %v", err)
	}
}

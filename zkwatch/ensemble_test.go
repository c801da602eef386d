package zkwatch

import (
	"context"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A Conn learns the state of each ZooKeeper server from the four-letter command "srvr". These tests
// use fake servers whose host name says how they behave. None of them grants a session.

// srvrResponses holds the responses of the fake servers that accept connections, by host name.
var srvrResponses = map[string]string{
	"leader":    "Latency min/avg/max: 0/0.25/12\nMode: leader\n",
	"no-quorum": "This ZooKeeper instance is not currently serving requests\n",
	"no-srvr":   "srvr is not executed because it is not in the whitelist.\n",
}

// dialFakeServer is an Options.Dialer for the fake servers.
func dialFakeServer(ctx context.Context, _, address string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(address)
	switch host {
	case "down", "::1":
		return nil, syscall.ECONNREFUSED
	case "unreachable":
		<-ctx.Done()
		return nil, ctx.Err()
	}

	clientEnd, serverEnd := net.Pipe()
	go func() {
		defer serverEnd.Close()
		request := make([]byte, 1024)
		n, _ := serverEnd.Read(request)
		if string(request[:n]) == "srvr" {
			io.WriteString(serverEnd, srvrResponses[host])
		}
	}()
	return clientEnd, nil
}

func TestAskServersReportsEachServer(t *testing.T) {
	// The leader also has an IPv6 address on which it doesn't listen. It must still count as one server.
	lookupHost := func(_ context.Context, host string) ([]string, error) {
		if host == "leader" {
			return []string{"::1", host}, nil
		}
		return []string{host}, nil
	}
	want := []model.EnsembleServer{
		{
			Address: "leader:1", State: model.ServerServing, Role: "leader",
			Latency: 250 * time.Microsecond, MaxLatency: 12 * time.Millisecond,
		},
		{Address: "no-quorum:1", State: model.ServerNotServing},
		{Address: "down:1", State: model.ServerRefusing},
		{Address: "unreachable:1", State: model.ServerUnreachable},
		{Address: "no-srvr:1", State: model.ServerUnknown},
	}

	synctest.Test(t, func(t *testing.T) {
		conn := &Conn{
			opt:     Options{Dialer: dialFakeServer, lookupHost: lookupHost},
			address: Address{Servers: []string{"leader:1", "no-quorum:1", "down:1", "unreachable:1", "no-srvr:1"}},
		}

		got := conn.AskServers(t.Context())

		if !slices.Equal(got.Servers, want) {
			t.Errorf("servers:\n got %+v\nwant %+v", got.Servers, want)
		}
		if got.LacksQuorum() {
			t.Error("LacksQuorum() is true, want false because there is a leader")
		}
	})
}

// If the servers report that they have no quorum, Dial says so instead of waiting for its timeout.
func TestDialFailsEarlyWithoutQuorum(t *testing.T) {
	const early = 6 * time.Second
	tests := []struct {
		name         string
		servers      string
		wantNoQuorum bool
	}{
		{"no server is serving", "no-quorum:1,down:1,unreachable:1", true},
		{"another server is the leader", "no-quorum:1,leader:1", false},
		{"no server responds", "down:1", false},
	}
	for _, tt := range tests {
		runSimulated(t, tt.name, func(t *testing.T) {
			start := time.Now()
			_, err := Dial(t.Context(), Options{Servers: tt.servers, Dialer: dialFakeServer})
			took := time.Since(start)

			if err == nil {
				t.Fatal("Dial succeeded, want an error")
			}
			if got := strings.HasPrefix(err.Error(), "ZooKeeper has no quorum"); got != tt.wantNoQuorum {
				t.Errorf("error %q reports a lost quorum: got %v, want %v", err, got, tt.wantNoQuorum)
			}
			if got := took < early; got != tt.wantNoQuorum {
				t.Errorf("Dial took %v; failed early: got %v, want %v", took, got, tt.wantNoQuorum)
			}
		})
	}
}

// A controller whose server keeps refusing its session gives the session up only if that server is
// known to be serving. Otherwise the session may still be there when the quorum returns.
func TestControllerKeepsSessionThroughLostQuorum(t *testing.T) {
	tests := []struct {
		refusingServer string
		wantExpired    bool
	}{
		{"no-quorum:1", false},
		{"no-srvr:1", false},
		{"leader:1", true},
	}
	for _, tt := range tests {
		runSimulated(t, tt.refusingServer, func(t *testing.T) {
			healthy := server.NewServer(server.NewStore(server.Options{FirstZxid: 1}), server.ServerOptions{})
			var refusing, expired atomic.Bool
			dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
				if refusing.Load() {
					return dialFakeServer(ctx, network, tt.refusingServer)
				}
				return healthy.Dial("")
			}
			conn, err := Dial(t.Context(), Options{
				Servers: "zk:1",
				Dialer:  dial,
				Gate:    Brokerless(1000),
				OnInput: func(model.Input) { expired.Store(true) }, // there are no watches to fire
			})
			must(t, err)
			defer conn.Close()

			refusing.Store(true)
			healthy.Close()
			time.Sleep(5 * time.Minute)

			if got := expired.Load(); got != tt.wantExpired {
				t.Errorf("session expired: got %v, want %v; state %+v", got, tt.wantExpired, conn.State())
			}
		})
	}
}

// An open session proves that its server is serving, whatever the cached responses to srvr say.
func TestEnsembleShowsConnectedServerAsServing(t *testing.T) {
	t.Parallel()
	const (
		serving    = model.ServerServing
		notServing = model.ServerNotServing
		down       = model.ServerRefusing
		unknown    = model.ServerUnknown
	)
	type states [3]model.ServerState // the connected server comes first
	tests := []struct {
		name         string
		cached, want states
	}{
		{"outdated lack of quorum", states{notServing, notServing, down}, states{serving, unknown, down}},
		{"srvr is disabled", states{unknown, unknown, down}, states{serving, unknown, down}},
		{"only own state is unknown", states{unknown, serving, notServing}, states{serving, serving, notServing}},
		{"nothing to correct", states{serving, notServing, down}, states{serving, notServing, down}},
	}
	conn := newTestServer(t).connect(Options{})
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			conn.mu.Lock()
			conn.ensembleQueriedAt = time.Now().Add(time.Hour) // keep the cache from being refreshed
			conn.mu.Unlock()
			conn.ensemble.Store(&model.Ensemble{Servers: []model.EnsembleServer{
				{Address: conn.State().Server, State: tt.cached[0]},
				{Address: "b:1", State: tt.cached[1]},
				{Address: "c:1", State: tt.cached[2]},
			}})

			servers := conn.Ensemble().Servers

			got := states{servers[0].State, servers[1].State, servers[2].State}
			if got != tt.want {
				t.Errorf("got states %q, want %q", got, tt.want)
			}
		})
	}
}

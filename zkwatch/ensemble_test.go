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

// dialByName reaches servers that grant no session, and behave as their names say.
func dialByName(ctx context.Context, _, address string) (net.Conn, error) {
	name, _, _ := net.SplitHostPort(address)
	switch name {
	case "down", "::1":
		return nil, syscall.ECONNREFUSED
	case "far":
		<-ctx.Done()
		return nil, ctx.Err()
	}
	client, server := net.Pipe()
	go func() {
		defer server.Close()
		request := make([]byte, 1024)
		if n, _ := server.Read(request); string(request[:n]) == "srvr" {
			io.WriteString(server, map[string]string{
				"leader": "Latency min/avg/max: 0/0.25/12\nMode: leader\n",
				"lonely": "This ZooKeeper instance is not currently serving requests\n",
				"shy":    "srvr is not executed because it is not in the whitelist.\n",
			}[name])
		}
	}()
	return client, nil
}

func TestEachServerIsAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		bothFamilies := func(_ context.Context, host string) ([]string, error) {
			if host == "leader" {
				return []string{"::1", host}, nil
			}
			return []string{host}, nil
		}
		c := &Conn{opt: Options{Dialer: dialByName, lookupHost: bothFamilies}, address: Address{Servers: []string{"leader:1", "lonely:1", "down:1", "far:1", "shy:1"}}}
		want := []model.EnsembleServer{
			{Address: "leader:1", State: model.ServerServing, Role: "leader", Latency: 250 * time.Microsecond, MaxLatency: 12 * time.Millisecond},
			{Address: "lonely:1", State: model.ServerNotServing}, {Address: "down:1", State: model.ServerRefusing},
			{Address: "far:1", State: model.ServerUnreachable}, {Address: "shy:1"}}
		if got := c.AskServers(t.Context()); !slices.Equal(got.Servers, want) || got.LacksQuorum() {
			t.Errorf("%+v", got)
		}
	})
}

// The clock is simulated.
func TestALostQuorumIsToldAtOnce(t *testing.T) {
	for servers, lost := range map[string]bool{"lonely:1,down:1,far:1": true, "lonely:1,leader:1": false, "down:1": false} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, err := Dial(t.Context(), Options{Servers: servers, Dialer: dialByName})
			if took := time.Since(began); err == nil || strings.HasPrefix(err.Error(), "ZooKeeper has no quorum") != lost || (took < 6*time.Second) != lost {
				t.Errorf("%s, after %v: %v", servers, took, err)
			}
			time.Sleep(time.Minute) // until go-zookeeper has ended
		})
	}
}

// The clock is simulated.
func TestAControllerKeepsItsSessionThroughALostQuorum(t *testing.T) {
	for refuser, kept := range map[string]bool{"lonely:1": true, "shy:1": true, "leader:1": false} {
		synctest.Test(t, func(t *testing.T) {
			first := server.NewServer(server.NewStore(server.Options{FirstZxid: 1}), server.ServerOptions{})
			var refusing, expired atomic.Bool
			c, err := Dial(t.Context(), Options{Servers: "zk:1", Gate: Outsider(1000), OnInput: func(model.Input) { expired.Store(true) },
				Dialer: func(ctx context.Context, network, _ string) (net.Conn, error) {
					if refusing.Load() {
						return dialByName(ctx, network, refuser)
					}
					return first.Dial("")
				}})
			must(t, err)
			refusing.Store(true)
			first.Close()
			time.Sleep(5 * time.Minute)
			if expired.Load() == kept {
				t.Errorf("refused by %s, it is %s: %v", refuser, c.State().Phase, c.State().Err)
			}
			c.Close()
			time.Sleep(time.Minute) // until go-zookeeper has ended
		})
	}
}

func TestTheServerOfTheSessionIsServing(t *testing.T) {
	t.Parallel()
	c := newLab(t).connect(Options{})
	type states = [3]model.ServerState
	const serving, lonely, down, unknown = model.ServerServing, model.ServerNotServing, model.ServerRefusing, model.ServerUnknown
	for answers, want := range map[states]states{
		{lonely, lonely, down}:     {serving, unknown, down},
		{unknown, unknown, down}:   {serving, unknown, down},
		{unknown, serving, lonely}: {serving, serving, lonely},
		{serving, lonely, down}:    {serving, lonely, down},
	} {
		c.mu.Lock()
		c.ensembleQueriedAt = time.Now().Add(time.Hour) // so that it does not ask again
		c.mu.Unlock()
		c.ensemble.Store(&model.Ensemble{Servers: []model.EnsembleServer{
			{Address: c.State().Server, State: answers[0]}, {Address: "b:1", State: answers[1]}, {Address: "c:1", State: answers[2]}}})
		if got := c.Ensemble().Servers; (states{got[0].State, got[1].State, got[2].State}) != want {
			t.Errorf("after the answers %q: %v", answers, got)
		}
	}
}

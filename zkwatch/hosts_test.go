package zkwatch

import (
	"context"
	"slices"
	"testing"
	"time"
)

// go-zookeeper's default provider sleeps for a second before every reconnect to a single server.
// hostProvider reconnects at once, and backs off only while attempts keep failing.
func TestReconnectIsImmediate(t *testing.T) {
	const ms = time.Millisecond
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	hosts := &hostProvider{s: &session{ctx: ctx}}
	must(t, hosts.Init([]string{"a:1"}))
	wantPause := func(when string, want time.Duration) {
		t.Helper()
		pause, server := hosts.advance()
		if pause != want || server != "a:1" {
			t.Errorf("%s: got server %q after %v, want a:1 after %v", when, server, pause, want)
		}
	}

	wantPause("first attempt", 0)
	for _, want := range []time.Duration{50 * ms, 100 * ms, 200 * ms, 400 * ms, 800 * ms, 1000 * ms} {
		wantPause("after a failed attempt", want)
	}

	hosts.Connected()
	wantPause("after a connection that broke at once", 1000*ms)

	hosts.Connected()
	hosts.connectedAt = hosts.connectedAt.Add(-stableConnectionAge)
	wantPause("after a stable connection", 0)

	// Next tells go-zookeeper to sleep only when the session ends, to make it notice that it was closed.
	if _, sleep := hosts.Next(); sleep {
		t.Error("Next during the session: got sleep = true, want false")
	}
	cancel()
	if _, sleep := hosts.Next(); !sleep {
		t.Error("Next after the session: got sleep = false, want true")
	}
}

func TestReconnectPausesOnlyAfterTryingEveryServer(t *testing.T) {
	type try struct {
		pause  time.Duration
		server string
	}
	want := []try{
		{0, "a"}, {0, "b"}, {0, "c"},
		{50 * time.Millisecond, "a"}, {0, "b"}, {0, "c"},
		{100 * time.Millisecond, "a"},
	}
	hosts := &hostProvider{s: &session{ctx: t.Context()}}
	must(t, hosts.Init([]string{"a", "b", "c"}))

	var got []try
	for range want {
		pause, server := hosts.advance()
		got = append(got, try{pause, server})
	}

	if !slices.Equal(got, want) {
		t.Errorf("attempts:\n got %v\nwant %v", got, want)
	}
}

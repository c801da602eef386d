package source_test

// These tests check what a command shows while it connects to ZooKeeper and reads it. A progress.Board
// holds the status that is on display.

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/util/progress"
	"kstate/zkwatch"
)

// A walk discovers znodes as it goes. Its progress must show no total until the number is final.
func TestWalkShowsTotalOnlyWhenItIsFinal(t *testing.T) {
	zk := newMeteredZooKeeper(t)
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: placeholderAddress, Dialer: zk.dial})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	// Collect the totals on display while there are znodes left to read.
	board := &progress.Board{}
	totalsShown := map[int]bool{}
	finalTotal := 0
	onProgress := func(p zkwatch.Progress) {
		hasUnreadZnodes := p.Read < p.Found
		if hasUnreadZnodes {
			status, _ := board.Current()
			totalsShown[status.Total] = true
		}
		finalTotal = p.Found
	}

	ctx := progress.With(t.Context(), board)
	if err := conn.Walk(ctx, zkwatch.WalkOptions{OnProgress: onProgress}, func(zkwatch.Znode) {}); err != nil {
		t.Fatal(err)
	}

	const noTotal = 0
	got := slices.Sorted(maps.Keys(totalsShown))
	if want := []int{noTotal, finalTotal}; !slices.Equal(got, want) {
		t.Errorf("totals shown during the walk: got %v, want %v", got, want)
	}
}

func TestDialShowsReasonWhileItRetries(t *testing.T) {
	const reason = "nobody is there"
	refuse := func(context.Context, string, string) (net.Conn, error) { return nil, errors.New(reason) }

	// Stop the attempts as soon as the reason is shown.
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	board := &progress.Board{Show: func(status progress.Status, _ bool) {
		if strings.Contains(status.What, reason) {
			cancel()
		}
	}}

	_, err := source.Dial(progress.With(ctx, board), zkwatch.Options{Servers: placeholderAddress, Dialer: refuse})

	if err == nil {
		t.Error("Dial succeeded, want an error")
	}
	if ctx.Err() == nil {
		t.Errorf("Dial returned %v without having shown %q", err, reason)
	}
}

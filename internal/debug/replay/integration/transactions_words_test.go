package integration_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// dataDir is what a real cluster left behind.
const dataDir = "../../../cluster/source/testdata/past"

// replayed lists what Replay reports, as "who: what".
func replayed(t *testing.T, dir string, opt source.ReplayOptions) []string {
	t.Helper()
	d, err := datadir.Open(userfile.Path(dir))
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	if err := replay.ListTransactions(d, opt, func(x *replay.Replayed, doubt *replay.ReplayedDoubt) error {
		switch {
		case doubt != nil:
			lines = append(lines, "! "+doubt.What)
		case x.Broker != nil:
			lines = append(lines, x.Zxid+" "+model.JoinIDs([]int32{*x.Broker})+": "+x.What)
		default:
			lines = append(lines, x.Zxid+" "+x.Session+": "+x.What)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return lines
}

func TestReplayInWords(t *testing.T) {
	have := replayed(t, dataDir, source.ReplayOptions{Chroot: "/kafka"})
	for _, want := range []string{
		"0x4 1: session begins, timeout 4000 ms",
		"0x1c 1: broker 1 registers",
		"0x1e 1: broker 1 becomes the controller; controller epoch 0 -> 1",
		"0x20 1: refused, nothing changed: NONODE in part 2 of 2",
		"0x34 1: settings of topic orders: retention.ms=3600000",
		"0x35 1: topic orders is created with 3 partitions",
		"0x3a 1: orders-0: leader 1, ISR 1,2",
		"0x4e 1: session has expired; broker 1 is no longer the controller; broker 1 is gone",
		"0x51 2: orders-0: leader 1 -> none, ISR 2",
		"0x52 2: orders-1: ISR 2,1 -> 2, leader 2",
		"0x57 2: orders-0: leader none -> 2, ISR 2",
		"0x77 2: deletion of topic old-events is requested",
		"0x79 2: old-events-0: leader none, ISR 2, leader epoch 4 -> 5",
		"0x7d 2: topic old-events is deleted",
		"0x85 1: session is closed; broker 1 is gone",
	} {
		if !slices.Contains(have, want) {
			t.Errorf("missing: %s", want)
		}
	}
	if slices.ContainsFunc(have, func(line string) bool { return strings.HasPrefix(line, "0x21 ") }) {
		t.Error("a session that did nothing in the cluster is listed")
	}
	if len(have) != 130 || len(replayed(t, dataDir, source.ReplayOptions{})) != 136 {
		t.Errorf("%d lines", len(have))
	}
}

// The tree before the first line is that of a snapshot or of earlier transactions, so old
// values are known there, too.
func TestReplayOfAPart(t *testing.T) {
	death := time.UnixMilli(1797524713077).UTC()
	have := replayed(t, dataDir, source.ReplayOptions{From: death.Format(time.RFC3339Nano), To: "0x50"})
	want := []string{
		"0x4e 1: session has expired; broker 1 is no longer the controller; broker 1 is gone",
		"0x4f 2: broker 2 becomes the controller; controller epoch 1 -> 2",
		"0x50 2: old-events-0: leader 1 -> none, ISR 2",
	}
	if !slices.Equal(have, want) {
		t.Errorf("have %q", have)
	}
}

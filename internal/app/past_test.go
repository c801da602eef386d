package app_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// pastDir is what a real cluster left behind: broker 1 died at 0x4e, and broker 2 took over.
// The logs are compressed, as people do before they send them.
const pastDir = "testdata/past"

func openPast(t *testing.T, chroot, at string) *app.Past {
	t.Helper()
	p, err := app.OpenPast([]string{pastDir}, chroot, at)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestThePastAsASource(t *testing.T) {
	death := time.UnixMilli(1797524713077) // 0x4e
	for _, c := range []struct {
		at      string
		zxid    int64
		brokers string
		leader  int32 // of orders-0
	}{
		{"", 0x88, "2", 2},
		{"0x4d", 0x4d, "1,2", 1},
		{"0x4E", 0x4e, "2", 1},
		{death.UTC().Format(time.RFC3339Nano), 0x4e, "2", 1},
		{death.Add(-time.Millisecond).UTC().Format(time.RFC3339Nano), 0x4d, "1,2", 1},
		{death.Add(time.Second).Format("15:04:05"), 0x5a, "2", 2},
	} {
		p := openPast(t, "", c.at)
		s, err := p.Survey(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		if have := model.JoinIDs(model.BrokerIDs(s.View().Brokers())); p.Moment.Zxid != c.zxid || have != c.brokers || s.View().Leadership(model.TP("orders", 0)).Leader != c.leader {
			t.Errorf("--at %q: %s, brokers %s", c.at, p, have)
		}
	}
}

func TestMomentsThatThePastDoesNotHave(t *testing.T) {
	for at, want := range map[string]string{
		"0x89":                 "ends at 0x88",
		"2001-01-01T00:00:00Z": "begins only at 0x1 (",
	} {
		_, err := app.OpenPast([]string{pastDir}, "", at)
		if _, unknown := errors.AsType[*app.UnknownError](err); !unknown || !strings.Contains(err.Error(), want) {
			t.Errorf("--at %s: %v", at, err)
		}
	}
	if _, err := app.OpenPast([]string{pastDir}, "/kavka", ""); err == nil || !strings.Contains(err.Error(), "has no znode /kavka; there are Kafka trees under /kafka") {
		t.Errorf("a wrong chroot: %v", err)
	}
}

// Without a chroot, an export has the whole tree, except ZooKeeper's own znodes.
func TestExportOfThePast(t *testing.T) {
	f, err := openPast(t, "", "").File(context.Background(), true)
	if err != nil || f.Chroot != "/kafka" || f.Znodes[0].Path != "/" || len(f.Znodes) != 43 {
		t.Errorf("%v, chroot %q, %d znodes", err, f.Chroot, len(f.Znodes))
	}
	if f, err = openPast(t, "/kafka/", "").File(context.Background(), true); err != nil || f.Znodes[0].Path != "/kafka" || len(f.Znodes) != 42 {
		t.Errorf("%v, %d znodes below the chroot", err, len(f.Znodes))
	}
}

// replayed lists what Replay reports, as "who: what".
func replayed(t *testing.T, dir string, opt app.ReplayOptions) []string {
	t.Helper()
	d, err := datadir.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	if err := app.Replay(d, opt, func(x *app.Replayed, doubt *app.ReplayedDoubt) error {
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
	have := replayed(t, pastDir, app.ReplayOptions{Chroot: "/kafka"})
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
	if len(have) != 130 || len(replayed(t, pastDir, app.ReplayOptions{})) != 136 {
		t.Errorf("%d lines", len(have))
	}
}

// The tree before the first line is that of a snapshot or of earlier transactions, so old
// values are known there, too.
func TestReplayOfAPart(t *testing.T) {
	death := time.UnixMilli(1797524713077).UTC()
	have := replayed(t, pastDir, app.ReplayOptions{From: death.Format(time.RFC3339Nano), To: "0x50"})
	want := []string{
		"0x4e 1: session has expired; broker 1 is no longer the controller; broker 1 is gone",
		"0x4f 2: broker 2 becomes the controller; controller epoch 1 -> 2",
		"0x50 2: old-events-0: leader 1 -> none, ISR 2",
	}
	if !slices.Equal(have, want) {
		t.Errorf("have %q", have)
	}
}

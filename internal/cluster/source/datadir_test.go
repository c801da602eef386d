package source_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// pastDir is what a real cluster left behind: broker 1 died at 0x4e, and broker 2 took over.
// The logs are compressed, as people do before they send them.
const pastDir = "testdata/past"

func openPast(t *testing.T, chroot, at string) *source.DataDir {
	t.Helper()
	p, err := source.OpenDataDir([]userfile.Source{userfile.Path(pastDir)}, chroot, at)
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
		snap, err := p.Snapshot(context.Background(), source.ControllerZnodes)
		if err != nil {
			t.Fatal(err)
		}
		s := state.ClusterOf(snap)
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
		_, err := source.OpenDataDir([]userfile.Source{userfile.Path(pastDir)}, "", at)
		if _, unknown := errors.AsType[*source.UnknownError](err); !unknown || !strings.Contains(err.Error(), want) {
			t.Errorf("--at %s: %v", at, err)
		}
	}
	if _, err := source.OpenDataDir([]userfile.Source{userfile.Path(pastDir)}, "/kavka", ""); err == nil || !strings.Contains(err.Error(), "has no znode /kavka; there are Kafka trees under /kafka") {
		t.Errorf("a wrong chroot: %v", err)
	}
}

// Without a chroot, an export has the whole tree, except ZooKeeper's own znodes.
func TestExportOfThePast(t *testing.T) {
	export := func(chroot string) *state.File {
		snap, err := openPast(t, chroot, "").Snapshot(context.Background(), source.AllZnodes)
		if err != nil {
			t.Fatal(err)
		}
		return snap.File()
	}
	if f := export(""); f.Chroot != "/kafka" || f.Znodes[0].Path != "/" || len(f.Znodes) != 43 {
		t.Errorf("chroot %q, %d znodes", f.Chroot, len(f.Znodes))
	}
	if f := export("/kafka/"); f.Znodes[0].Path != "/kafka" || len(f.Znodes) != 42 {
		t.Errorf("%d znodes below the chroot", len(f.Znodes))
	}
}

func TestTopicsThatThePastHasSeenEnd(t *testing.T) {
	p, err := source.OpenDataDir([]userfile.Source{userfile.Path("../../debug/replay/testdata/kafka-3.9.2/zookeeper")}, "", "")
	if err != nil {
		t.Fatal(err)
	}
	if ended, err := p.EndedTopics("orders"); err != nil || len(ended) != 1 || ended[0].ID.IsZero() || ended[0].Czxid == 0 {
		t.Errorf("a deleted topic: %v, %v", ended, err)
	}
	if ended, err := p.EndedTopics("clicks"); err != nil || len(ended) > 0 {
		t.Errorf("a topic that stays: %v, %v", ended, err)
	}
}

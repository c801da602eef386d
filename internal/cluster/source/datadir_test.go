package source_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// pastDir is the ZooKeeper data directory of a real cluster, whose chroot is /kafka. Broker 1 died at
// zxid 0x4e, and broker 2 took over. The logs are compressed, as people do before they send them.
const pastDir = "testdata/past"

// dataDirOptions are the arguments of source.OpenDataDir. The zero values select the only cluster and
// the last transaction.
type dataDirOptions struct{ chroot, at string }

func openDataDir(path string, opts dataDirOptions) (*source.DataDir, error) {
	return source.OpenDataDir([]userfile.Source{userfile.Path(path)}, opts.chroot, opts.at)
}

func mustOpenDataDir(t *testing.T, path string, opts dataDirOptions) *source.DataDir {
	t.Helper()
	dir, err := openDataDir(path, opts)
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestDataDirShowsClusterAtGivenMoment(t *testing.T) {
	death := time.UnixMilli(1797524713077) // of broker 1
	utc := func(at time.Time) string { return at.UTC().Format(time.RFC3339Nano) }
	timeOfDay := death.Add(time.Second).Format("15:04:05")

	tests := []struct {
		name        string
		at          string
		wantZxid    int64
		wantBrokers string
		wantLeader  int32 // of orders-0
	}{
		{name: "end of the log", at: "", wantZxid: 0x88, wantBrokers: "2", wantLeader: 2},
		{name: "zxid before the death", at: "0x4d", wantZxid: 0x4d, wantBrokers: "1,2", wantLeader: 1},
		{name: "zxid of the death", at: "0x4E", wantZxid: 0x4e, wantBrokers: "2", wantLeader: 1},
		{name: "time of the death", at: utc(death), wantZxid: 0x4e, wantBrokers: "2", wantLeader: 1},
		{name: "1ms earlier", at: utc(death.Add(-time.Millisecond)), wantZxid: 0x4d, wantBrokers: "1,2", wantLeader: 1},
		{name: "time of day after the election", at: timeOfDay, wantZxid: 0x5a, wantBrokers: "2", wantLeader: 2},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dir := mustOpenDataDir(t, pastDir, dataDirOptions{at: tt.at})
			snap, err := dir.Snapshot(t.Context(), source.ControllerZnodes)
			if err != nil {
				t.Fatal(err)
			}
			view := state.ClusterOf(snap).View()

			if got := dir.Moment.Zxid; got != tt.wantZxid {
				t.Errorf("got zxid %#x, want %#x", got, tt.wantZxid)
			}
			if got := model.JoinIDs(model.BrokerIDs(view.Brokers())); got != tt.wantBrokers {
				t.Errorf("got brokers %s, want %s", got, tt.wantBrokers)
			}
			if got := view.Leadership(model.TP("orders", 0)).Leader; got != tt.wantLeader {
				t.Errorf("got leader %d, want %d", got, tt.wantLeader)
			}
		})
	}
}

func TestDataDirRejectsMomentOutsideLog(t *testing.T) {
	tests := []struct{ at, wantErr string }{
		{"0x89", "ends at 0x88"},
		{"2001-01-01T00:00:00Z", "begins only at 0x1 ("},
	}
	for _, tt := range tests {
		_, err := openDataDir(pastDir, dataDirOptions{at: tt.at})

		if _, isUnknown := errors.AsType[*source.UnknownError](err); !isUnknown {
			t.Errorf("--at %s: got error %v, want an UnknownError", tt.at, err)
		} else if !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("--at %s: got error %q, want it to contain %q", tt.at, err, tt.wantErr)
		}
	}
}

func TestDataDirSuggestsRightChroot(t *testing.T) {
	const wantErr = "has no znode /kavka; there are Kafka trees under /kafka"

	_, err := openDataDir(pastDir, dataDirOptions{chroot: "/kavka"})

	if err == nil || !strings.Contains(err.Error(), wantErr) {
		t.Errorf("got error %v, want one containing %q", err, wantErr)
	}
}

func TestDataDirSnapshotIsLimitedToCluster(t *testing.T) {
	for _, chroot := range []string{"", "/kafka/"} {
		t.Run("chroot="+chroot, func(t *testing.T) {
			dir := mustOpenDataDir(t, pastDir, dataDirOptions{chroot: chroot})
			snap, err := dir.Snapshot(t.Context(), source.KafkaZnodes)
			if err != nil {
				t.Fatal(err)
			}

			file := snap.File()

			if file.Chroot != "/kafka" {
				t.Errorf("got chroot %q, want /kafka", file.Chroot)
			}
			if got := len(file.Znodes); got != 42 {
				t.Fatalf("got %d znodes, want 42", got)
			}
			if got := file.Znodes[0].Path; got != "/kafka" {
				t.Errorf("got first path %s, want /kafka", got)
			}
		})
	}
}

// In this recording, the topic orders was deleted once, and clicks never.
func TestDataDirFindsDeletedTopics(t *testing.T) {
	dir := mustOpenDataDir(t, "../../debug/replay/testdata/kafka-3.9.2/zookeeper", dataDirOptions{})

	ended, err := dir.EndedTopics("orders")
	if err != nil || len(ended) != 1 {
		t.Fatalf("EndedTopics(orders): got %v, %v; want one topic", ended, err)
	}
	if ended[0].ID.IsZero() || ended[0].Czxid == 0 {
		t.Errorf("EndedTopics(orders): got %+v, want an ID and a czxid", ended[0])
	}

	ended, err = dir.EndedTopics("clicks")
	if err != nil || len(ended) > 0 {
		t.Errorf("EndedTopics(clicks): got %v, %v; want none", ended, err)
	}
}

// The logs show when a broker went down, so the controller gets time to react, as it does on a dashboard.
func TestDataDirDatesBrokerFailures(t *testing.T) {
	const death = 1797524713077 // of broker 1, which returns later and goes down again at 0x85
	afterDeath := time.UnixMilli(death + 10).UTC().Format(time.RFC3339Nano)

	tests := []struct {
		name        string
		at          string
		wantKnown   bool
		wantDownFor int64 // in milliseconds
	}{
		{name: "zxid of the death", at: "0x4e", wantKnown: true},
		{name: "time before the next transaction", at: afterDeath, wantKnown: true, wantDownFor: 10},
		{name: "broker has returned", at: "0x84"},
		{name: "end of the log, which may be long ago", at: ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap, err := mustOpenDataDir(t, pastDir, dataDirOptions{at: tt.at}).Snapshot(t.Context(), source.ControllerZnodes)
			if err != nil {
				t.Fatal(err)
			}

			departed, known := snap.Timing.Departed[1]
			if known != tt.wantKnown {
				t.Fatalf("the time of broker 1's failure is known: got %t, want %t", known, tt.wantKnown)
			}
			if downFor := snap.Timing.Now - departed; known && downFor != tt.wantDownFor {
				t.Errorf("broker 1 has been down for %d ms, want %d", downFor, tt.wantDownFor)
			}
		})
	}
}

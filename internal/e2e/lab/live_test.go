package lab_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "kstate/internal/testkit/clitest"
	"kstate/model"
)

func TestALiveClusterIsSeenAsItsFile(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"04-delete-decommissioned-broker.json", "45-wide-cluster-counts.json", "62-state-znode-unparsable.json"} {
		addr := Serve(t, LoadReport(t, name))
		live := Kstate(t, "state", "--json", "--zookeeper", addr)
		live.Check(t, ExitOK, `{"mode": "observe", "source": "`+addr+`"`, "")
		SameState(t, Kstate(t, "state", "--json", "--tree", Reports+name), live)
		out := filepath.Join(t.TempDir(), "tree.json")
		Kstate(t, "export", "--zookeeper", addr, "--out", out).Check(t, ExitOK, "", "znodes written")
		SameState(t, live, Kstate(t, "state", "--json", "--tree", out))
	}
}

func TestAChrootIsFollowed(t *testing.T) {
	f := LoadReport(t, "20-isr-only-member-dead.json")
	for i := range f.Znodes {
		f.Znodes[i].Path = model.JoinChroot("/a/b", f.Znodes[i].Path)
	}
	addr := Serve(t, f)
	Kstate(t, "topics", "list", "--zookeeper", addr+"/a/b").Check(t, ExitOK, "payments\n", "")
	Kstate(t, "state", "--zookeeper", addr+"/a").Check(t, ExitError, "", "there is one under /a/b")
	Kstate(t, "export", "--zookeeper", addr+"/a/b", "--out", "-").Check(t, ExitOK, `"path":"/a/b/brokers/topics/payments"`, "")
}

func TestAnEmptyTreeBesideARealOne(t *testing.T) {
	addr := Serve(t, LoadReport(t, "74-wrong-chroot.json"))
	Kstate(t, "state", "--zookeeper", addr).Check(t, ExitError, "", "there are Kafka trees under /")
}

func TestLivePermissions(t *testing.T) {
	f := LoadReport(t, "04-delete-decommissioned-broker.json")
	for i := range f.Znodes {
		if strings.HasPrefix(f.Znodes[i].Path, "/brokers/topics/old-events/partitions/0") {
			f.Znodes[i].Error = "NoAuth"
		}
	}
	addr := Serve(t, f)
	Kstate(t, "state", "--json", "--zookeeper", addr).Check(t, ExitOK, `"topic": "old-events", "partition": 0, "state": "`,
		"kstate: znode /brokers/topics/old-events/partitions/0")
	Kstate(t, "state", "--json", "--zookeeper", addr, "--zookeeper-digest", "kafka:secret").Check(t, ExitOK,
		`"topic": "old-events", "partition": 0, "state": "OnlinePartition"`, "")
	secret := filepath.Join(t.TempDir(), "digest")
	if err := os.WriteFile(secret, []byte("kafka:secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	Kstate(t, "topics", "describe", "old-events", "--zookeeper", addr, "--zookeeper-digest", "@"+secret).Check(t, ExitOK, "State: OnlinePartition", "")

	for i := range f.Znodes {
		f.Znodes[i].Error = "NoAuth"
	}
	Kstate(t, "state", "--zookeeper", Serve(t, f)).Check(t, ExitUnknown, "", "NOAUTH")
}

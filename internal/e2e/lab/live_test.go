package lab_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
)

func TestALiveClusterIsSeenAsItsFile(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"04-delete-decommissioned-broker.json", "45-wide-cluster-counts.json", "62-state-znode-unparsable.json"} {
		addr := clitest.Serve(t, clitest.LoadReport(t, name))
		live := clitest.Kstate(t, "state", "--json", "--zookeeper", addr)
		live.Check(t, clitest.ExitOK, `{"mode": "observe", "source": "`+addr+`"`, "")
		clitest.SameState(t, clitest.Kstate(t, "state", "--json", "--tree", clitest.Reports+name), live)
		out := filepath.Join(t.TempDir(), "tree.json")
		clitest.Kstate(t, "export", "--zookeeper", addr, "--out", out).Check(t, clitest.ExitOK, "", "znodes written")
		clitest.SameState(t, live, clitest.Kstate(t, "state", "--json", "--tree", out))
	}
}

func TestAChrootIsFollowed(t *testing.T) {
	f := clitest.LoadReport(t, "20-isr-only-member-dead.json")
	for i := range f.Znodes {
		f.Znodes[i].Path = model.JoinChroot("/a/b", f.Znodes[i].Path)
	}
	addr := clitest.Serve(t, f)
	clitest.Kstate(t, "topics", "list", "--zookeeper", addr+"/a/b").Check(t, clitest.ExitOK, "payments\n", "")
	clitest.Kstate(t, "state", "--zookeeper", addr+"/a").Check(t, clitest.ExitError, "", "there is one under /a/b")
	clitest.Kstate(t, "export", "--zookeeper", addr+"/a/b", "--out", "-").Check(t, clitest.ExitOK, `"path":"/a/b/brokers/topics/payments"`, "")
}

func TestAnEmptyTreeBesideARealOne(t *testing.T) {
	addr := clitest.Serve(t, clitest.LoadReport(t, "74-wrong-chroot.json"))
	clitest.Kstate(t, "state", "--zookeeper", addr).Check(t, clitest.ExitError, "", "there are Kafka trees under /")
}

func TestLivePermissions(t *testing.T) {
	f := clitest.LoadReport(t, "04-delete-decommissioned-broker.json")
	for i := range f.Znodes {
		if strings.HasPrefix(f.Znodes[i].Path, "/brokers/topics/old-events/partitions/0") {
			f.Znodes[i].Error = "NoAuth"
		}
	}
	addr := clitest.Serve(t, f)
	clitest.Kstate(t, "state", "--json", "--zookeeper", addr).Check(t, clitest.ExitOK, `"topic": "old-events", "partition": 0, "state": "`,
		"kstate: znode /brokers/topics/old-events/partitions/0")
	clitest.Kstate(t, "state", "--json", "--zookeeper", addr, "--zookeeper-digest", "kafka:secret").Check(t, clitest.ExitOK,
		`"topic": "old-events", "partition": 0, "state": "OnlinePartition"`, "")
	secret := filepath.Join(t.TempDir(), "digest")
	if err := os.WriteFile(secret, []byte("kafka:secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "topics", "describe", "old-events", "--zookeeper", addr, "--zookeeper-digest", "@"+secret).Check(t, clitest.ExitOK, "State: OnlinePartition", "")

	for i := range f.Znodes {
		f.Znodes[i].Error = "NoAuth"
	}
	clitest.Kstate(t, "state", "--zookeeper", clitest.Serve(t, f)).Check(t, clitest.ExitUnknown, "", "NOAUTH")
}

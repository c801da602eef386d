package lab_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/term"
	"kstate/internal/zk/server"
	"kstate/model"
)

// observeHeadless runs kstate observe --headless for some time.
func observeHeadless(t *testing.T, span time.Duration, args ...string) clitest.Output {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), span)
	defer cancel()
	var out, errs bytes.Buffer
	code := clitest.Execute(ctx, append([]string{"observe", "--headless"}, args...), strings.NewReader(""), &out, &errs)
	return clitest.Output{Code: code, Out: out.String(), Err: errs.String()}
}

// observeBriefly observes for two seconds, and for longer if a slow machine was still connecting by then.
func observeBriefly(t *testing.T, zookeeper string) clitest.Output {
	t.Helper()
	for span := 2 * time.Second; ; span *= 2 {
		o := observeHeadless(t, span, "--zookeeper", zookeeper)
		if !strings.Contains(o.Err, "interrupted") || span > clitest.Timeout {
			return o
		}
	}
}

// If the chroot is wrong, kstate must not show a healthy, empty cluster.
func TestObserveRefusesWhatIsNoCluster(t *testing.T) {
	t.Parallel()
	f := clitest.LoadReport(t, "20-isr-only-member-dead.json")
	for i := range f.Znodes {
		f.Znodes[i].Path = model.JoinChroot("/a/b", f.Znodes[i].Path)
	}
	addr := clitest.Serve(t, f)
	observeBriefly(t, addr+"/a/b").Check(t, clitest.ExitOK, "", "")
	observeHeadless(t, clitest.Timeout, "--zookeeper", addr).Check(t, clitest.ExitError, "", "there is one under /a/b")
	observeHeadless(t, clitest.Timeout, "--zookeeper", addr+"/nowhere").Check(t, clitest.ExitError, "", "no Kafka cluster under the chroot /nowhere")
	observeHeadless(t, clitest.Timeout, "--zookeeper", clitest.Serve(t, clitest.LoadReport(t, "74-wrong-chroot.json"))).Check(t, clitest.ExitError, "", "there are Kafka trees under /")
	observeHeadless(t, clitest.Timeout, "--zookeeper", "127.0.0.1:1", "--zookeeper-timeout", "300").Check(t, clitest.ExitUnknown, "", "127.0.0.1:1")
	observeHeadless(t, clitest.Timeout).Check(t, clitest.ExitUsage, "", "which cluster?")
	for i := range f.Znodes {
		f.Znodes[i].Error = "NoAuth"
	}
	observeHeadless(t, clitest.Timeout, "--zookeeper", clitest.Serve(t, f)+"/a/b").Check(t, clitest.ExitUnknown, "", "NOAUTH")
}

// A new cluster without brokers and topics is also valid.
func TestObserveOfAFreshCluster(t *testing.T) {
	t.Parallel()
	store := server.NewStore(server.Options{})
	if err := store.Load([]server.Znode{{Path: "/kafka/brokers/ids"}, {Path: "/kafka/brokers/topics"}}); err != nil {
		t.Fatal(err)
	}
	addr := clitest.ServeStore(t, store)
	observeBriefly(t, addr+"/kafka").Check(t, clitest.ExitOK, "", "")
	clitest.Kstate(t, "state", "--json", "--zookeeper", addr+"/kafka").Check(t, clitest.ExitOK, `"partitions": []`, "")
}

func TestADashboardNeedsATerminal(t *testing.T) {
	addr := clitest.Serve(t, clitest.LoadReport(t, "20-isr-only-member-dead.json"))
	for _, args := range [][]string{
		{"lab"},
		{"observe", "--zookeeper", addr},
		{"admin", "--zookeeper", addr},
		{"control", "--zookeeper", addr, "--listener", "127.0.0.1:0", "--journal", filepath.Join(t.TempDir(), "journal")},
	} {
		o := clitest.Kstate(t, args...)
		o.Check(t, clitest.ExitUsage, "", "")
		if !strings.HasPrefix(o.Err, "kstate: standard output is not a terminal") { // nothing was started before
			t.Errorf("%s says %s", args[0], o.Err)
		}
	}
	clitest.Kstate(t, "lab", "--list").Check(t, clitest.ExitOK, "deletion-dead-broker", "")
}

// /dev/null is a character device, too.
func TestNullIsNoTerminal(t *testing.T) {
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	if term.IsTerminal(null) {
		t.Error("a screen would be drawn into it, and a confirmation read from it")
	}
}

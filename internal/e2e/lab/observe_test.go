package lab_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/term"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// observeHeadless runs kstate observe --headless for some time.
func observeHeadless(t *testing.T, span time.Duration, args ...string) Output {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), span)
	defer cancel()
	var out, errs bytes.Buffer
	code := Execute(ctx, append([]string{"observe", "--headless"}, args...), strings.NewReader(""), &out, &errs)
	return Output{Code: code, Out: out.String(), Err: errs.String()}
}

// observeBriefly observes for two seconds, and for longer if a slow machine was still connecting by then.
func observeBriefly(t *testing.T, zookeeper string) Output {
	t.Helper()
	for span := 2 * time.Second; ; span *= 2 {
		o := observeHeadless(t, span, "--zookeeper", zookeeper)
		if !strings.Contains(o.Err, "interrupted") || span > Timeout {
			return o
		}
	}
}

// If the chroot is wrong, kstate must not show a healthy, empty cluster.
func TestObserveRefusesWhatIsNoCluster(t *testing.T) {
	t.Parallel()
	f := LoadReport(t, "20-isr-only-member-dead.json")
	for i := range f.Znodes {
		f.Znodes[i].Path = model.JoinChroot("/a/b", f.Znodes[i].Path)
	}
	addr := Serve(t, f)
	observeBriefly(t, addr+"/a/b").Check(t, ExitOK, "", "")
	observeHeadless(t, Timeout, "--zookeeper", addr).Check(t, ExitError, "", "there is one under /a/b")
	observeHeadless(t, Timeout, "--zookeeper", addr+"/nowhere").Check(t, ExitError, "", "no Kafka cluster under the chroot /nowhere")
	observeHeadless(t, Timeout, "--zookeeper", Serve(t, LoadReport(t, "74-wrong-chroot.json"))).Check(t, ExitError, "", "there are Kafka trees under /")
	observeHeadless(t, Timeout, "--zookeeper", "127.0.0.1:1", "--zookeeper-timeout", "300").Check(t, ExitUnknown, "", "127.0.0.1:1")
	observeHeadless(t, Timeout).Check(t, ExitUsage, "", "which cluster?")
	for i := range f.Znodes {
		f.Znodes[i].Error = "NoAuth"
	}
	observeHeadless(t, Timeout, "--zookeeper", Serve(t, f)+"/a/b").Check(t, ExitUnknown, "", "NOAUTH")
}

// A new cluster without brokers and topics is also valid.
func TestObserveOfAFreshCluster(t *testing.T) {
	t.Parallel()
	store := server.NewStore(server.Options{})
	if err := store.Load([]server.Znode{{Path: "/kafka/brokers/ids"}, {Path: "/kafka/brokers/topics"}}); err != nil {
		t.Fatal(err)
	}
	addr := ServeStore(t, store)
	observeBriefly(t, addr+"/kafka").Check(t, ExitOK, "", "")
	Kstate(t, "state", "--json", "--zookeeper", addr+"/kafka").Check(t, ExitOK, `"partitions": []`, "")
}

func TestADashboardNeedsATerminal(t *testing.T) {
	addr := Serve(t, LoadReport(t, "20-isr-only-member-dead.json"))
	for _, args := range [][]string{
		{"lab"},
		{"observe", "--zookeeper", addr},
		{"admin", "--zookeeper", addr},
		{"control", "--zookeeper", addr, "--listener", "127.0.0.1:0", "--journal", filepath.Join(t.TempDir(), "journal")},
	} {
		o := Kstate(t, args...)
		o.Check(t, ExitUsage, "", "")
		if !strings.HasPrefix(o.Err, "kstate: standard output is not a terminal") { // nothing was started before
			t.Errorf("%s says %s", args[0], o.Err)
		}
	}
	Kstate(t, "lab", "--list").Check(t, ExitOK, "deletion-dead-broker", "")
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

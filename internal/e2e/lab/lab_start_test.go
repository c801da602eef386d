package lab_test

import (
	"context"
	"maps"
	"net"
	"os/signal"
	"slices"
	"syscall"
	"testing"
	"time"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
	"kstate/model/command"
)

// These tests cover starting and stopping "kstate lab", a simulated cluster. clitest.Launch runs it as
// a child process and waits for its ZooKeeper address. End sends it a signal and waits for it to exit.

// BenchmarkStartingALab measures the time from the start of the process until the cluster works. The
// goal is one second.
func BenchmarkStartingALab(b *testing.B) {
	for b.Loop() {
		process := clitest.Launch(b, "lab", "--headless")
		clitest.AwaitState(b, process.Addr, "that all partitions are online", func(st *clitest.ClusterState) bool {
			return clitest.HasOnline(st, defaultPartitions, defaultReplicas) && len(st.Brokers) == 3
		})

		b.StopTimer()
		mustTerminate(b, process)
		b.StartTimer()
	}
}

// mustTerminate sends SIGTERM, and requires a clean exit.
func mustTerminate(t testing.TB, process *clitest.Process) {
	t.Helper()
	if err := process.Stop(syscall.SIGTERM); err != nil {
		t.Fatalf("after SIGTERM: %v; output:\n%s", err, process.CombinedOutput())
	}
}

// hangupIgnored is true if the tests run under nohup, in which case kstate ignores SIGHUP too. It must
// be evaluated before any test listens for signals.
var hangupIgnored = signal.Ignored(syscall.SIGHUP)

func TestLabExitsOnSignal(t *testing.T) {
	system.NeedUnix(t, "signals that one process sends to another")
	signals := []syscall.Signal{syscall.SIGTERM, syscall.SIGINT}
	if !hangupIgnored {
		signals = append(signals, syscall.SIGHUP)
	}

	for _, sig := range signals {
		t.Run(sig.String(), func(t *testing.T) {
			process := clitest.Launch(t, "lab", "--headless")

			err := process.Stop(sig)

			if err != nil {
				t.Errorf("got %v, want a clean exit; output:\n%s", err, process.CombinedOutput())
			}
			if conn, err := net.DialTimeout("tcp", process.Addr, time.Second); err == nil {
				conn.Close()
				t.Error("the lab's ZooKeeper is still listening")
			}
		})
	}
}

func TestLabInterruptedDuringStartupExitsWithoutError(t *testing.T) {
	ctx, interrupt := context.WithCancel(context.Background())
	interrupt()

	out := runKstateContext(ctx, "lab --headless")

	if out.Code != clitest.ExitOK && out.Code != clitest.ExitUnknown {
		t.Errorf("got exit code %d, want %d or %d; stderr:\n%s", out.Code, clitest.ExitOK, clitest.ExitUnknown, out.Err)
	}
}

func TestLabWithoutBrokersIsEmptyZooKeeper(t *testing.T) {
	process := clitest.Launch(t, "lab", "--brokers", "0")
	client := labtest.Client(t, process.Addr)

	children, _, err := client.Children("/")
	if err != nil || !slices.Equal(children, []string{"zookeeper"}) {
		t.Errorf("Children(/) = %q, %v, want only zookeeper", children, err)
	}

	client.Close()
	mustTerminate(t, process)
}

func TestLabWithoutBrokersServesTreeFile(t *testing.T) {
	treeFile := clitest.TreeFile(t, offlinePartitionTree)
	var want clitest.ClusterState
	mustDecodeJSON(t, runKstate(t, "state --json --tree", treeFile), &want)

	process := clitest.Launch(t, "lab", "--brokers", "0", "--tree", treeFile)
	got, err := clitest.LiveState(t, process.Addr)
	if err != nil {
		t.Fatal(err)
	}

	if !maps.Equal(got.Counts.Partitions, want.Counts.Partitions) || !maps.Equal(got.Counts.Replicas, want.Counts.Replicas) {
		t.Errorf("got the state counts %v, want %v as in the file", got.Counts, want.Counts)
	}
	if len(got.Brokers) != len(want.Brokers) {
		t.Errorf("got %d brokers, want %d as in the file", len(got.Brokers), len(want.Brokers))
	}
}

func TestLabReportsZnodesMissingFromTreeFile(t *testing.T) {
	treeFile := writeTempFile(t, "tree.json", `{"format": 1, "znodes": [{"path": "/brokers/topics/a", "error": "NoAuth"}]}`)

	process := clitest.Launch(t, "lab", "--brokers", "0", "--tree", treeFile)
	mustTerminate(t, process)

	checkContains(t, "the output", process.CombinedOutput(), "/brokers/topics/a is not in the copy: NoAuth")
}

func TestLabWithTwentyBrokers(t *testing.T) {
	const (
		brokers        = 20
		wantPartitions = defaultPartitions + 40
		wantReplicas   = defaultReplicas + 40*5
	)
	cluster := startLabWith(t, lab.Options{Brokers: brokers})
	cluster.AwaitDefaultTopics() // waits for the default topics

	cluster.Do(command.CreateTopic{Topic: "wide", Partitions: 40, ReplicationFactor: 5})
	frame := cluster.AwaitOnline(wantPartitions, wantReplicas)

	if got := len(frame.View.Live()); got != brokers {
		t.Errorf("the controller knows %d live brokers, want %d", got, brokers)
	}
	if got := len(frame.Channels); got != brokers {
		t.Errorf("the controller has %d broker channels, want %d", got, brokers)
	}

	// ZooKeeper shows the same.
	st, err := clitest.LiveState(t, cluster.addr())
	if err != nil {
		t.Fatal(err)
	}
	if !clitest.HasOnline(&st, wantPartitions, wantReplicas) {
		t.Errorf("kstate state counts %v, want %d partitions and %d replicas online", st.Counts, wantPartitions, wantReplicas)
	}
	if got := len(st.Brokers); got != brokers {
		t.Errorf("kstate state lists %d brokers, want %d", got, brokers)
	}
}

func TestLabReportsPortInUse(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	_, port, _ := net.SplitHostPort(listener.Addr().String())

	for _, flags := range [][]string{nil, {"--brokers", "0"}, {"--zookeeper-data", t.TempDir()}} {
		out := runKstate(t, "lab --headless --zookeeper-port "+port, flags...)
		checkStderr(t, out, clitest.ExitError, "cannot listen on port "+port)
	}
}

func TestLabRejectsBadArguments(t *testing.T) {
	tests := []struct{ args, wantStderr string }{
		{"--brokers -1", "must be a whole number from 0 to 200"},
		{"--brokers many", "must be a whole number from 0 to 200"},
		{"--zookeeper-tick 0", "--zookeeper-tick 0: must be at least 50ms"},
		{"--zookeeper-tick 5", "--zookeeper-tick 5: needs a unit, as in 5s"},
		{"--zookeeper-port 70000", "--zookeeper-port 70000: must be a whole number from 0 to 65535"},
		{"--state-change-log -", "the dashboard already uses standard output"},
		{"somewhere", "neither a file nor one of the built-in scenarios"},
	}
	for _, tt := range tests {
		t.Run(tt.args, func(t *testing.T) {
			checkStderr(t, runKstate(t, "lab "+tt.args), clitest.ExitUsage, tt.wantStderr)
		})
	}
}

func TestLabReportsUnusableFiles(t *testing.T) {
	out := runKstate(t, "lab --tree", tempPath(t, "missing"))
	checkStderr(t, out, clitest.ExitError, "missing")

	out = runKstate(t, "lab --headless --state-change-log", tempPath(t, "missing/x"))
	checkStderr(t, out, clitest.ExitError, "--state-change-log")
}

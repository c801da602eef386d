package lab_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/system"
	"kstate/model"
)

// Measures from the start of the process until the cluster works. The aim is a second.
func BenchmarkStartingALab(b *testing.B) {
	for b.Loop() {
		p := clitest.Launch(b, "lab", "--headless")
		clitest.AwaitState(b, p.Addr, "that all is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 6, 15) && len(st.Brokers) == 3 })
		b.StopTimer()
		if err := p.End(syscall.SIGTERM); err != nil {
			b.Errorf("SIGTERM: %v: %s", err, p.Said())
		}
		b.StartTimer()
	}
}

// hangupIgnored is true if the tests run under nohup, because then kstate ignores SIGHUP,
// too. It must be checked before a test listens for signals.
var hangupIgnored = signal.Ignored(syscall.SIGHUP)

func TestSignalsEndTheLab(t *testing.T) {
	system.NeedUnix(t, "signals that one process sends to another")
	for _, s := range []syscall.Signal{syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP} {
		if s == syscall.SIGHUP && hangupIgnored {
			continue
		}
		p := clitest.Launch(t, "lab", "--headless")
		err := p.End(s)
		if s == syscall.SIGHUP { // kstate doesn't handle this one
			err = nil
		}
		if err != nil {
			t.Errorf("%s: %v: %s", s, err, p.Said())
		}
		if c, err := net.DialTimeout("tcp", p.Addr, time.Second); err == nil {
			c.Close()
			t.Errorf("after %s its ZooKeeper still listens", s)
		}
	}
}

func TestTheZooKeeperServerAlone(t *testing.T) {
	p := clitest.Launch(t, "lab", "--brokers", "0")
	c := labtest.Client(t, p.Addr)
	names, _, err := c.Children("/")
	if err != nil || !slices.Equal(names, []string{"zookeeper"}) {
		t.Errorf("children of /: %q, %v", names, err)
	}
	c.Close()
	if err := p.End(syscall.SIGTERM); err != nil {
		t.Errorf("%v: %s", err, p.Said())
	}
	p = clitest.Launch(t, "lab", "--brokers", "0", "--tree", clitest.Reports+"20-isr-only-member-dead.json")
	st, err := clitest.LiveState(t, p.Addr)
	if err != nil {
		t.Fatal(err)
	}
	var want clitest.ClusterState
	if err := json.Unmarshal([]byte(clitest.Kstate(t, "state", "--json", "--tree", clitest.Reports+"20-isr-only-member-dead.json").Out), &want); err != nil {
		t.Fatal(err)
	}
	if fmt.Sprint(st.Counts) != fmt.Sprint(want.Counts) || len(st.Brokers) != len(want.Brokers) {
		t.Errorf("the served tree has %v and %d brokers, the file %v and %d", st.Counts, len(st.Brokers), want.Counts, len(want.Brokers))
	}
}

func TestTwentyBrokers(t *testing.T) {
	d := labtest.Start(t, lab.Options{Brokers: 20})
	d.Up()
	d.Do(model.CreateTopic{Topic: "wide", Partitions: 40, ReplicationFactor: 5})
	f := d.Online(46, 215)
	if n := len(f.View.Live()); n != 20 || len(f.Channels) != 20 {
		t.Errorf("%d brokers, %d channels", n, len(f.Channels))
	}
	st, err := clitest.LiveState(t, d.Cluster().Addr())
	if err != nil || !clitest.OnlineIn(&st, 46, 215) || len(st.Brokers) != 20 {
		t.Errorf("state: %v %v, %d brokers", err, st.Counts, len(st.Brokers))
	}
}

func TestTheDataDirectoryIsReadBack(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const session = 40 * time.Second // the longest that the server allows
	t.Run("first", func(t *testing.T) {
		d := labtest.Start(t, lab.Options{Brokers: 3, DataDir: dir, SessionTimeout: session})
		d.Up()
		d.Do(model.CreateTopic{Topic: "kept", Partitions: 4, ReplicationFactor: 3})
		d.Do(model.DeleteTopic{Topic: "unclean"})
		d.Online(9, 25)
		d.Cut(3)
		d.Settled()
	})
	t.Run("second", func(t *testing.T) {
		began := time.Now()
		d := labtest.Start(t, lab.Options{Brokers: 3, DataDir: dir})
		f := d.Online(9, 25)
		if took := time.Since(began); took > session*3/4 {
			t.Errorf("it took %v: old registrations were waited for", took)
		}
		if f.View.KnowsTopic("unclean") || !f.View.KnowsTopic("kept") || f.Controller.Epoch != 2 {
			t.Errorf("kept %v, unclean %v, epoch %d", f.View.KnowsTopic("kept"), f.View.KnowsTopic("unclean"), f.Controller.Epoch)
		}
	})
	t.Run("killed", func(t *testing.T) {
		p := clitest.Launch(t, "lab", "--headless", "--zookeeper-data", dir)
		clitest.AwaitState(t, p.Addr, "that all is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 9, 25) })
		q := clitest.Launch(t, "lab", "--headless", "--zookeeper-data", dir)
		if err := q.Wait(); err == nil || q.Cmd.ProcessState.ExitCode() != clitest.ExitError || !strings.Contains(q.Said(), dir) {
			t.Errorf("two labs on one directory: %v: %s", err, q.Said())
		}
		p.End(syscall.SIGKILL)
		p = clitest.Launch(t, "lab", "--headless", "--zookeeper-data", dir)
		clitest.AwaitState(t, p.Addr, "that all is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 9, 25) && len(st.Brokers) == 3 })
	})
}

// A client writes as fast as it can while the lab's ZooKeeper is killed. What was
// acknowledged must be there afterwards.
func TestKillingLosesNoAcknowledgedWrite(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	acknowledged := []string{}
	kills := rounds.Of(3, 50)
	for round := range kills + 1 {
		p := clitest.Launch(t, "lab", "--headless", "--brokers", "0", "--zookeeper-data", dir)
		c := labtest.Client(t, p.Addr)
		for _, path := range acknowledged {
			if there, _, err := c.Exists(path); !there || err != nil {
				t.Fatalf("after %d kills %s is lost (%v)", round, path, err)
			}
		}
		if round == kills {
			break
		}
		enough, ended := make(chan struct{}), make(chan struct{})
		go func() {
			defer close(ended)
			for i := 0; ; i++ {
				path, err := c.Create(fmt.Sprintf("/w-%d-%d", round, i), []byte("x"), 0, zk.WorldACL(zk.PermAll))
				if err != nil {
					return
				}
				if acknowledged = append(acknowledged, path); i == 100 {
					close(enough)
				}
			}
		}()
		<-enough
		p.End(syscall.SIGKILL)
		c.Close()
		<-ended
	}
	t.Logf("killed %d times: all %d acknowledged writes are there", kills, len(acknowledged))
}

func TestAPortInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	for _, more := range [][]string{nil, {"--brokers", "0"}, {"--zookeeper-data", t.TempDir()}} {
		clitest.Kstate(t, append([]string{"lab", "--headless", "--zookeeper-port", port}, more...)...).
			Check(t, clitest.ExitError, "", "cannot listen on port "+port)
	}
}

func TestWrongLabFlags(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"--brokers -1", clitest.ExitUsage, "must be a whole number from 0 to 200"},
		{"--brokers many", clitest.ExitUsage, "must be a whole number from 0 to 200"},
		{"--zookeeper-tick 0", clitest.ExitUsage, "--zookeeper-tick 0: must be at least 50ms"},
		{"--zookeeper-tick 5", clitest.ExitUsage, "--zookeeper-tick 5: must be at least 50ms"},
		{"--zookeeper-port 70000", clitest.ExitUsage, "--zookeeper-port 70000: must be a whole number from 0 to 65535"},
		{"--state-change-log -", clitest.ExitUsage, "the dashboard already uses standard output"},
		{"--tree " + missing, clitest.ExitError, "missing"},
		{"--state-change-log " + filepath.Join(missing, "x") + " --headless", clitest.ExitError, "--state-change-log"},
		{"somewhere", clitest.ExitUsage, "neither a file nor one of the built-in scenarios"},
	} {
		clitest.Kstate(t, append([]string{"lab"}, strings.Fields(c.args)...)...).Check(t, c.code, "", c.want)
	}
}

var stateChangeLine = regexp.MustCompile(`^\[\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}\] (INFO|TRACE) \[Controller id=1000 epoch=1\] (Changed (partition \S+ state|state of replica \d+ for partition \S+) from \w+ to \w+( with assigned replicas \d+(,\d+)*)?|Changed partition \S+ from \w+ to OnlinePartition with state LeaderAndIsr\(leader=\d.*\)|Partition \S+ state changed to \(Leader:-?\d+,ISR:\d.*\) after removing replica \d+ from the ISR) \(state\.change\.logger\)$`)

func TestTheStateChangeLog(t *testing.T) {
	t.Parallel()
	name := filepath.Join(t.TempDir(), "state-change.log")
	p := clitest.Launch(t, "lab", "--headless", "--state-change-log", name)
	clitest.AwaitState(t, p.Addr, "that all is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 6, 15) })
	c := labtest.Client(t, p.Addr)
	if _, err := c.Create(model.DeleteTopicPath("unclean"), nil, 0, nil); err == nil {
		t.Error("an empty ACL was taken")
	}
	labtest.CreateMarker(t, c, "unclean")
	clitest.AwaitState(t, p.Addr, "that the topic is gone", func(st *clitest.ClusterState) bool {
		return clitest.OnlineIn(st, 5, 13) && len(st.Deletion.Queued) == 0
	})
	if err := p.End(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	var of []string
	for _, l := range lines {
		if !stateChangeLine.MatchString(l) {
			t.Errorf("not as in Kafka's log: %s", l)
		}
		if _, rest, ok := strings.Cut(l, "Changed "); ok && strings.Contains(l, "unclean-0") {
			of = append(of, strings.TrimSuffix(rest, " (state.change.logger)"))
		}
	}
	if line := "partition unclean-0 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=2, leaderEpoch=0, isr=List(2, 3), leaderRecoveryState=RECOVERED, partitionEpoch=0)"; !slices.Contains(of, line) {
		t.Errorf("the log lacks %q; it has %q", line, of)
	}
	for _, edge := range []string{"OnlineReplica to OfflineReplica", "OfflineReplica to ReplicaDeletionStarted", "ReplicaDeletionStarted to ReplicaDeletionSuccessful", "ReplicaDeletionSuccessful to NonExistentReplica"} {
		for _, b := range []string{"2", "3"} {
			if line := "state of replica " + b + " for partition unclean-0 from " + edge; !slices.Contains(of, line) {
				t.Errorf("the log lacks %q; it has %q", line, of)
			}
		}
	}
	p = clitest.Launch(t, "lab", "--headless", "--state-change-log", "-")
	clitest.AwaitState(t, p.Addr, "that all is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 6, 15) })
	p.End(syscall.SIGTERM)
	if !strings.Contains(p.Out.String(), "Changed partition orders-0 from NewPartition to OnlinePartition with state LeaderAndIsr(") {
		t.Errorf("standard output: %s", p.Out.String())
	}
}

// It must not be a problem if a controller is stopped while it is still starting.
func TestALabIsEndedWhileItStarts(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var errs strings.Builder
	code := clitest.Execute(ctx, []string{"lab", "--headless"}, strings.NewReader(""), &strings.Builder{}, &errs)
	if code != clitest.ExitOK && code != clitest.ExitUnknown {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
}

func TestALabFromAFileSaysWhatTheFileLacks(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tree.json")
	const tree = `{"format": 1, "znodes": [{"path": "/brokers/topics/a", "error": "NoAuth"}]}`
	if err := os.WriteFile(file, []byte(tree), 0o600); err != nil {
		t.Fatal(err)
	}
	p := clitest.Launch(t, "lab", "--brokers", "0", "--tree", file)
	err := p.End(syscall.SIGTERM)
	if err != nil || !strings.Contains(p.Said(), "/brokers/topics/a is not in the copy: NoAuth") {
		t.Errorf("%v: %s", err, p.Said())
	}
}

//go:build real && linux

package control_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
	"kstate/model"
)

// This benchmark compares how long kstate and Kafka's own controller take to take over. It
// measures from the creation of /controller until the last broker has received its
// LeaderAndIsr request. It also measures the memory of the process. Both use the same
// ZooKeeper and the same simulated brokers, and kstate writes its journal.
//
// Each controller takes over several times, and the mean counts. The first time is part of
// it, because most real failovers are the first of their process. Kafka needs only half the
// time once its compiler has warmed up. kstate is measured before and after Kafka, because
// a machine can become faster or slower in the meantime.

// takeoverTimeout is when the benchmark gives up.
const takeoverTimeout = 5 * time.Minute

// takeover is the result for one controller.
type takeover struct {
	mean  time.Duration
	all   []time.Duration
	peakM int // VmHWM of the process, in MB
}

func (x takeover) String() string {
	var all []string
	for _, d := range x.all {
		all = append(all, fmt.Sprintf("%.2f", d.Seconds()))
	}
	return fmt.Sprintf("%7.2f s %6d MB   (%s)", x.mean.Seconds(), x.peakM, strings.Join(all, ", "))
}

// add adds the measurements of another process with as many takeovers.
func (x *takeover) add(y takeover) {
	x.mean = (x.mean + y.mean) / 2
	x.all = append(x.all, y.all...)
	x.peakM = max(x.peakM, y.peakM)
}

// It is the only benchmark that fails by its figures. They are ratios to a Kafka that runs on the
// same machine in the same minutes. Even so, kstate is 9 to 17 times as fast, depending on the machine.
func BenchmarkRealTakeoverBesideKafka(b *testing.B) {
	jars := realkafka.Require(b, "3.9.2")
	server := realkafka.StartZooKeeper(b, jars)
	for _, size := range []struct{ topics, partitions, times int }{{200, 50, 3}, {1000, 100, 2}} {
		b.Run(fmt.Sprint(size.topics*size.partitions, " partitions"), func(b *testing.B) {
			f := plantField(b, server, size.topics, size.partitions)
			var own, kafka takeover
			for b.Loop() {
				own = f.kstate(b, size.times)
				kafka = f.kafka(b, jars, size.times)
				own.add(f.kstate(b, size.times))
			}
			b.Logf("kstate %v", own)
			b.Logf("Kafka  %v", kafka)
			b.ReportMetric(float64(own.mean), "ns/op")
			b.ReportMetric(kafka.mean.Seconds()/own.mean.Seconds(), "times-faster")
			b.ReportMetric(float64(kafka.peakM)/float64(own.peakM), "times-smaller")
			if own.mean > kafka.mean/7 {
				b.Errorf("kstate takes over in %v, more than a seventh of Kafka's %v", own.mean, kafka.mean)
			}
			if own.peakM > kafka.peakM/3 {
				b.Errorf("kstate grows to %d MB, more than a third of Kafka's %d MB", own.peakM, kafka.peakM)
			}
		})
	}
}

// field is a real ZooKeeper with simulated brokers.
type field struct {
	zk      *realkafka.ZooKeeper
	conn    *zk.Conn
	chroot  string
	brokers *requesttest.Answerers
	epoch   int32 // of the last controller that was measured
}

// plantField writes the znodes of a healthy cluster: topics with 3 replicas on 3 brokers.
func plantField(t testing.TB, server *realkafka.ZooKeeper, topics, partitions int) *field {
	t.Helper()
	f := &field{zk: server, conn: realkafka.Dial(t, server.Addr), chroot: fmt.Sprintf("/of-%d", topics*partitions), brokers: requesttest.StartAnswerers(t, nil, 101, 102, 103)}
	create := func(path string, data []byte) *zk.CreateRequest {
		return &zk.CreateRequest{Path: f.chroot + path, Data: data, Acl: zk.WorldACL(zk.PermAll)}
	}
	multi := func(requests ...any) {
		if _, err := f.conn.Multi(requests...); err != nil {
			t.Errorf("create %s and others: %v", requests[0].(*zk.CreateRequest).Path, err)
		}
	}
	first := []any{create("", nil)}
	made := map[string]bool{}
	for _, p := range model.PersistentPaths() {
		for i := 1; i <= len(p); i++ {
			if (i == len(p) || p[i] == '/') && !made[p[:i]] {
				made[p[:i]] = true
				first = append(first, create(p[:i], nil))
			}
		}
	}
	multi(first...)
	var group sync.WaitGroup
	next := make(chan int)
	for range 8 {
		group.Go(func() {
			for i := range next {
				multi(topicZnodes(create, i, partitions)...)
			}
		})
	}
	for i := range topics {
		next <- i
	}
	close(next)
	group.Wait()
	for _, id := range f.brokers.Ids {
		r := create(model.BrokerIDPath(id), model.EncodeBroker(&model.Broker{ID: id, Endpoints: []model.Endpoint{
			{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: f.brokers.Ports[id]}}}, 5, -1, 1))
		r.Flags = zk.FlagEphemeral
		multi(r)
	}
	if t.Failed() {
		t.FailNow()
	}
	return f
}

func topicZnodes(create func(string, []byte) *zk.CreateRequest, i, partitions int) []any {
	topic := fmt.Sprintf("topic-%05d", i)
	a := model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i >> 8), byte(i)}}
	var states []any
	for p := range int32(partitions) {
		r := []int32{101 + p%3, 101 + (p+1)%3, 101 + (p+2)%3}
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: p, ReplicaAssignment: model.ReplicaAssignment{Replicas: r}})
		states = append(states, create(fmt.Sprintf("%s/%d", model.TopicPartitionsPath(topic), p), nil),
			create(model.TopicPartitionStatePath(model.TP(topic, p)), model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr: model.LeaderAndIsr{Leader: r[0], ISR: r}, ControllerEpoch: 1})))
	}
	return append([]any{create(model.TopicPath(topic), model.EncodeTopic(a)), create(model.TopicPartitionsPath(topic), nil)}, states...)
}

// kstate measures kstate.
func (f *field) kstate(t testing.TB, times int) takeover {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "takeover.journal")
	var said clitest.SharedText
	cmd := exec.Command(self, "control", "--headless", "--zookeeper", f.zk.Addr+f.chroot, "--listener", "127.0.0.1:0", "--inter-broker-protocol", "3.9",
		"--override", "auto.leader.rebalance.enable=false", "--journal", file)
	cmd.Env = append(os.Environ(), clitest.AsCommand+"=1")
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	x := f.takeOvers(t, cmd.Process.Pid, times)
	f.looks(t, self)
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Errorf("kstate: %v\n%s", err, said.String())
	}
	if strings.Contains(said.String(), "missing") || strings.Contains(said.String(), "lacks") {
		t.Errorf("kstate said:\n%s", said.String())
	}
	if st, err := os.Stat(file); err != nil {
		t.Error(err)
	} else {
		t.Logf("the journal has %d kB", st.Size()>>10)
	}
	return x
}

// looks compares the commands that look for everything that is wrong with the one that only
// reads. The aims are twice its time, and 400 MB.
func (f *field) looks(t testing.TB, self string) {
	t.Helper()
	for _, name := range []string{"state", "audit", "check"} {
		cmd := exec.Command(self, name, "--json", "--zookeeper", f.zk.Addr+f.chroot)
		file := filepath.Join(t.TempDir(), "peak")
		cmd.Env = append(os.Environ(), clitest.AsCommand+"=1", clitest.PeakTo+"="+file)
		began := time.Now()
		if out, err := cmd.Output(); cmd.ProcessState.ExitCode() > clitest.ExitFound || len(out) == 0 {
			t.Fatalf("%s: %v", name, err)
		}
		took := time.Since(began)
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		peak, err := strconv.Atoi(string(text))
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("kstate %-6s %v, %d MB", name, took.Round(10*time.Millisecond), peak)
	}
}

// kafka measures a Kafka broker that has no replicas.
func (f *field) kafka(t testing.TB, jars *realkafka.Jars, times int) takeover {
	t.Helper()
	c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 1, ZooKeeper: f.zk.Addr, Chroot: f.chroot, Heap: "1g", AsInProduction: true, Hold: true})
	c.StartBroker(1)
	x := f.takeOvers(t, c.PID(1), times)
	c.KillBroker(1)
	return x
}

// takeOvers waits until a process is the controller, then has it elected again several
// times, and measures each time.
func (f *field) takeOvers(t testing.TB, pid, times int) takeover {
	t.Helper()
	var x takeover
	for i := range times {
		if i > 0 {
			if err := f.conn.Delete(f.chroot+model.ControllerPath, -1); err != nil {
				t.Fatal(err)
			}
		}
		began := f.elected(t)
		took := f.brokers.Last(f.epoch, takeoverTimeout).Sub(began)
		x.all = append(x.all, took)
		x.mean += took / time.Duration(times)
		f.rest(t, pid)
	}
	var err error
	if x.peakM, err = cost.Peak(pid); err != nil {
		t.Fatal(err)
	}
	return x
}

// elected waits for a new controller, and returns when it created /controller, by
// ZooKeeper's clock. The znode of a controller that was killed stays for a while.
func (f *field) elected(t testing.TB) (began time.Time) {
	t.Helper()
	deadline := time.After(takeoverTimeout)
	for {
		there, st, change, err := f.conn.ExistsW(f.chroot + model.ControllerPath)
		if err != nil {
			t.Fatal(err)
		}
		if there {
			data, written, err := f.conn.Get(f.chroot + model.ControllerEpochPath)
			if err != nil {
				t.Fatal(err)
			}
			n, err := strconv.Atoi(string(data))
			if err != nil {
				t.Fatal(err)
			}
			if int32(n) > f.epoch && written.Mzxid == st.Czxid { // one transaction writes both
				f.epoch = int32(n)
				return time.UnixMilli(st.Ctime)
			}
		}
		select {
		case <-change:
		case <-deadline:
			t.Fatal("nobody takes the role")
		}
	}
}

// rest waits until a process is idle, which means that it has handled all answers.
func (f *field) rest(t testing.TB, pid int) {
	t.Helper()
	const pause, little = 300 * time.Millisecond, 30 * time.Millisecond
	for end := time.Now().Add(takeoverTimeout); ; {
		before := cpuOf(t, pid)
		time.Sleep(pause) // the measurement
		if cpuOf(t, pid)-before < little {
			return
		}
		if time.Now().After(end) {
			t.Fatal("it does not come to rest")
		}
	}
}

// cpuOf is the CPU time of a process so far.
func cpuOf(t testing.TB, pid int) time.Duration {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		t.Fatal(err)
	}
	fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	var ticks int
	for _, f := range fields[11:13] { // utime and stime, in hundredths of a second
		n, err := strconv.Atoi(f)
		if err != nil {
			t.Fatal(err)
		}
		ticks += n
	}
	return time.Duration(ticks) * 10 * time.Millisecond
}

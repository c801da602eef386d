//go:build unix

package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/pprof"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/ui"
)

// The sizes and aims of the default lab and of a large one.
const (
	labFirstFrame   = 300 * time.Millisecond
	labBrokers      = 20
	labTopics       = 100
	labPartitions   = 100 // per topic
	labReplicas     = 3   // per partition
	labWhole        = 2 * time.Second
	labPeakMB       = 300
	labBegan        = "KSTATE_TEST_COST_BEGAN" // environment variable: when the process was started, in Unix nanoseconds
	labProfile      = "KSTATE_COST_PROFILE"    // environment variable: file for a CPU profile of the large lab
	labStartTimeout = 2 * time.Minute
)

// labCost is the result of a process that runs a lab. All times are since its start.
type labCost struct {
	ScreenMillis int64 // until the screen showed the lab
	OnlineMillis int64 // until a frame showed all partitions online
	WholeMillis  int64 // until every broker had handled its LeaderAndIsr
	CPUMillis    int64 // CPU time of the process until then, on all cores
	PeakMB       int
}

// The first frame of the default lab must come at once.
func BenchmarkFirstFrameOfTheLab(b *testing.B) {
	var best labCost
	for b.Loop() {
		best = bestOf(3, func(c labCost) int64 { return c.ScreenMillis }, func() labCost { return runLabChild(b, "lab 160 50") })
	}
	b.Logf("first frame of the lab after %d ms (aim %v), %d ms of CPU, peak %d MB", best.ScreenMillis, labFirstFrame, best.CPUMillis, best.PeakMB)
}

// Starts 20 brokers with 10,000 partitions, and measures until all are online and every
// broker has handled its requests. It runs once with state znodes, like a copy of a live
// cluster, and once without, so that the controller must create them.
func BenchmarkLargeLab(b *testing.B) {
	for _, states := range []bool{true, false} {
		b.Run(map[bool]string{true: "with states", false: "without states"}[states], func(b *testing.B) {
			file := filepath.Join(b.TempDir(), "tree.json")
			if err := writeFile(file, func(w io.Writer) error { return state.Write(w, largeLab(states)) }); err != nil {
				b.Fatal(err)
			}
			var c labCost
			for b.Loop() {
				c = bestOf(2, func(c labCost) int64 { return c.WholeMillis }, func() labCost { return runLabChild(b, "lab 0 0 "+file) })
			}
			b.Logf("a lab of %d brokers and %d partitions: online after %d ms, told after %d ms (aim %v), %d ms of CPU, peak %d MB (aim %d)", labBrokers,
				labTopics*labPartitions, c.OnlineMillis, c.WholeMillis, labWhole, c.CPUMillis, c.PeakMB, labPeakMB)
		})
	}
}

// bestOf returns the best of several runs, because other programs may disturb some. The
// first run also has to load the program from the disk.
func bestOf(n int, figure func(labCost) int64, run func() labCost) labCost {
	best := run()
	for range n - 1 {
		if c := run(); figure(c) < figure(best) {
			best = c
		}
	}
	return best
}

// Copies the same cluster from a ZooKeeper.
func BenchmarkLargeFork(b *testing.B) {
	addr := clitest.Serve(b, largeLab(true))
	var c labCost
	for b.Loop() {
		c = runLabChild(b, "lab 0 0 fork:"+addr)
	}
	b.Logf("a copy of %d brokers and %d partitions: online after %d ms, told after %d ms, %d ms of CPU, peak %d MB (aim %d)", labBrokers,
		labTopics*labPartitions, c.OnlineMillis, c.WholeMillis, c.CPUMillis, c.PeakMB, labPeakMB)
}

func runLabChild(t testing.TB, role string) (c labCost) {
	t.Helper()
	t.Setenv(labBegan, strconv.FormatInt(time.Now().UnixNano(), 10))
	runChild(t, role, &c)
	return c
}

// largeLab is the tree of the large lab.
func largeLab(states bool) *state.File {
	f := &state.File{Config: state.DefaultConfig()}
	put := func(path string, data []byte) { f.Znodes = append(f.Znodes, state.Znode{Path: path, Data: data}) }
	for id := int32(1); id <= labBrokers; id++ {
		put(model.BrokerIDPath(id), clitest.Registration(id))
	}
	put(model.ControllerEpochPath, []byte("1"))
	for i := range int32(labTopics) {
		topic := fmt.Sprintf("orders-of-the-day-%04d", i)
		var a model.TopicAssignment
		for n := range int32(labPartitions) {
			var replicas []int32
			for r := range int32(labReplicas) {
				replicas = append(replicas, (n+i+r)%labBrokers+1)
			}
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
			if states {
				put(model.TopicPartitionStatePath(model.TP(topic, n)), model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
					LeaderAndIsr: model.LeaderAndIsr{Leader: replicas[0], LeaderEpoch: 3, ISR: replicas}, ControllerEpoch: 1}))
			}
		}
		put(model.TopicPath(topic), model.EncodeTopic(a))
	}
	return f
}

// labChild starts a lab like the command does, and measures. With a screen size, it waits
// for the first screen, otherwise until all partitions are served.
func labChild(w, h int, file string) error {
	nanos, err := strconv.ParseInt(os.Getenv(labBegan), 10, 64)
	if err != nil {
		return fmt.Errorf("%s: %w", labBegan, err)
	}
	began := time.Unix(0, nanos)
	if name := os.Getenv(labProfile); name != "" {
		out, err := os.Create(name)
		if err != nil {
			return err
		}
		if err := pprof.StartCPUProfile(out); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	opt := lab.Options{Brokers: 3, TickTime: 2 * time.Second}
	if w == 0 {
		inv := &invocation{ctx: context.Background(), command: labCommand(), console: console{err: os.Stderr}}
		if addr, ok := strings.CutPrefix(file, "fork:"); ok {
			inv.flagValues = map[string][]string{"fork": {addr}, "read-rate": {"0"}}
			opt.Znodes, _, err = forkCluster(inv)
		} else {
			inv.flagValues = map[string][]string{"tree": {file}}
			var f *state.Snapshot
			if f, err = loadTree(inv); err == nil {
				opt.Znodes = app.LabZnodes(f)
			}
		}
		if err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), labStartTimeout)
	defer cancel()
	l, err := app.StartLab(ctx, app.LabOptions{Cluster: opt})
	if err != nil {
		return err
	}
	session := l.Session()
	var c labCost
	since := func() int64 { return time.Since(began).Milliseconds() }
	if w > 0 {
		seen := make(chan struct{})
		terminal := &labTerminal{seen: sync.OnceFunc(func() { c.ScreenMillis = since(); close(seen) })}
		never, _ := io.Pipe()
		go ui.Run(ctx, ui.Options{Frames: session.Frames(), Do: session.Do, In: never, Out: terminal, Width: w, Height: h, Zone: time.UTC})
		select {
		case <-seen:
		case <-ctx.Done():
			return errors.New("no screen of the lab")
		}
	} else {
		for c.OnlineMillis == 0 {
			select {
			case f := <-session.Frames():
				if f.View.PartitionCounts[model.OnlinePartition] == labTopics*labPartitions {
					c.OnlineMillis = since()
				}
			case <-ctx.Done():
				return errors.New("the partitions do not come online")
			}
		}
		go func() {
			for range session.Frames() { // drop the other frames
			}
		}()
		for id := int32(1); id <= labBrokers; id++ {
			for !servesAllReplicas(l.Cluster().Cluster().Broker(id)) {
				if ctx.Err() != nil {
					return fmt.Errorf("broker %d was not told of all", id)
				}
				time.Sleep(5 * time.Millisecond)
			}
		}
		c.WholeMillis = since()
	}
	c.CPUMillis = cpuTime().Milliseconds()
	if c.PeakMB, err = cost.Peak(os.Getpid()); err != nil {
		return err
	}
	if err := l.Close(); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(c)
}

// servesAllReplicas reports whether a broker leads or follows all of its replicas.
func servesAllReplicas(b *broker.Broker) bool {
	s := b.Snapshot()
	for i := range s.Hosted {
		if s.Hosted[i].Leader < 0 {
			return false
		}
	}
	return len(s.Hosted) == labTopics*labPartitions*labReplicas/labBrokers
}

// labTerminal notices when the lab's screen has been drawn, by its status line.
type labTerminal struct{ seen func() }

func (l *labTerminal) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("LAB")) && bytes.Contains(b, []byte("Partitions")) {
		l.seen()
	}
	return len(b), nil
}

//go:build unix

package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/app"
	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui"
	"kstate/zkwatch"
)

// The size of a large cluster.
const (
	scaleTopics     = 1000
	scalePartitions = 100 // per topic, with 3 replicas each
	scaleBrokers    = 12
)

// largeCluster returns the znodes of that cluster, parents first.
func largeCluster() []server.Znode { return clusterOfTopics(scaleTopics) }

func clusterOfTopics(topics int32) []server.Znode { return clusterOfSize(int(topics), scalePartitions) }

func clusterOfSize(topics, partitions int) []server.Znode {
	return clitest.ClusterWith(scaleBrokers, topics, partitions, func(topic, partition int) ([]int32, int32) {
		at := int32(topic + partition)
		return []int32{at%scaleBrokers + 1, (at+1)%scaleBrokers + 1, (at+2)%scaleBrokers + 1}, at%scaleBrokers + 1
	})
}

// observerCost is the result of a process that observes.
type observerCost struct {
	FirstMillis  int64   // until the screen showed progress
	WholeMillis  int64   // until a frame had the whole cluster
	Frames       int     // until then
	FollowMillis int64   // until the shadow had taken over the whole cluster, and a screen had its findings
	PeakMB       int     // memory of the process
	Idle         float64 // share of a core when nothing happens any more
	Partitions   int
	CPUMillis    int64  // until it was followed
	AllocatedMB  uint64 // the same
	Allocations  uint64
	LiveMB       uint64      // the heap at rest
	Failover     commandCost // of following a change of controller; only for a million partitions
}

// Observes 100,000 partitions on an embedded server, then as many in small topics, and a million with a change of controller.
func BenchmarkObservingALargeCluster(b *testing.B) {
	const maxMB = 2500
	b.Run("1000x100", func(b *testing.B) {
		stop, addr := serveLarge(b, scaleTopics, scalePartitions)
		defer stop()
		for b.Loop() {
			observeLarge(b, addr)
		}
	})
	for _, c := range []struct{ topics, partitions int }{{50_000, 2}, {10_000, 100}} {
		b.Run(fmt.Sprintf("%dx%d", c.topics, c.partitions), func(b *testing.B) {
			stop, addr := serveLarge(b, c.topics, c.partitions)
			defer stop()
			for b.Loop() {
				if o := observeOnce(b, "the dashboard at 160x50", 160, 50, addr); o.Partitions != c.topics*c.partitions || max(o.PeakMB, o.Failover.PeakMB) > maxMB {
					b.Errorf("%d partitions online, in %d MB", o.Partitions, max(o.PeakMB, o.Failover.PeakMB))
				}
			}
		})
	}
}

// observeLarge prints the figures. The aims: the first screen in 1 s, the whole picture in the
// time of five bare multiReads, 300 MB, and 1% of a core when nothing happens.
func observeLarge(t testing.TB, addr string) {
	t.Helper()
	var paths []string
	for _, z := range largeCluster() {
		paths = append(paths, z.Path)
	}
	bareMultiRead(t, addr, paths[:1000]) // warms the server up
	bare := bareMultiRead(t, addr, paths)
	t.Logf("a bare multiRead of %d znodes takes %v", len(paths), bare.Round(time.Millisecond))
	for _, c := range []struct {
		what string
		w, h int
	}{{"the dashboard at 160x50", 160, 50}, {"--headless", 0, 0}} {
		o := observeOnce(t, c.what, c.w, c.h, addr)
		t.Logf("%s: the whole picture takes %.1f bare multiReads", c.what, float64(o.WholeMillis)/(1000*bare.Seconds()))
		if o.Partitions != scaleTopics*scalePartitions {
			t.Errorf("%s: %d partitions online", c.what, o.Partitions)
		}
	}
}

// observeOnce runs a process that observes, and prints its figures.
func observeOnce(t testing.TB, what string, w, h int, addr string) (o observerCost) {
	t.Helper()
	runChild(t, fmt.Sprintf("observe %d %d %s", w, h, addr), &o)
	t.Logf("%s: first screen after %d ms, whole picture after %d ms and %d frames, followed after %d ms, peak %d MB, idle %.1f%% of a core",
		what, o.FirstMillis, o.WholeMillis, o.Frames, o.FollowMillis, o.PeakMB, 100*o.Idle)
	t.Logf("%s: until then %d ms of CPU, and %d allocations of %d MB; %d MB are kept", what, o.CPUMillis, o.Allocations, o.AllocatedMB, o.LiveMB)
	if o.Failover.PeakMB > 0 {
		t.Logf("%s: a change of controller: %v", what, o.Failover)
	}
	return o
}

// serveLarge runs an embedded server in its own process.
func serveLarge(t testing.TB, topics, partitions int) (stop func(), addr string) {
	t.Helper()
	cmd := childCommand(t, fmt.Sprintf("serve %d %d", topics, partitions))
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("the server said nothing: %v", err)
	}
	return func() { in.Close(); _ = cmd.Wait() }, strings.TrimSpace(line)
}

// serverChild runs the server until its standard input ends.
func serverChild(topics, partitions int) error {
	store := server.NewStore(server.Options{})
	if err := store.Load(clusterOfSize(topics, partitions)); err != nil {
		return err
	}
	session, _ := store.CreateSession(time.Hour)
	if r, _ := store.Apply(session, server.Create(model.ControllerPath, clitest.RoleHolder(), server.Ephemeral)); r.Code != server.OK {
		return fmt.Errorf("create %s: %s", model.ControllerPath, r.Code)
	}
	server := server.NewServer(store, server.ServerOptions{})
	addr, err := server.Listen("127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println(addr)
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

// observerChild observes the cluster and prints the result. It only has a screen if a size is
// given. With onlyStart, it does not wait to measure the time at rest.
func observerChild(addr string, w, h int, onlyStart bool) error {
	began := time.Now()
	setGCPercent(observerGCPercent)
	conn, err := zkwatch.Dial(context.Background(), zkwatch.Options{Servers: addr, Gate: zkwatch.ReadOnly()})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if w > 0 {
		return app.Observe(ctx, app.ObserveOptions{Conn: conn, Source: addr}, func(s app.Screen) error { return measureObserver(ctx, s, addr, began, w, h, onlyStart) })
	}
	o := observe.New(observe.Options{Conn: conn, Source: addr, Config: state.DefaultConfig()})
	go o.Run(ctx)
	return measureObserver(ctx, app.Screen{Frames: o.Frames()}, addr, began, w, h, onlyStart)
}

func measureObserver(ctx context.Context, o app.Screen, addr string, began time.Time, w, h int, onlyStart bool) (err error) {
	var report observerCost
	whole, follows := make(chan struct{}), make(chan struct{})
	followed := sync.OnceFunc(func() { report.FollowMillis = time.Since(began).Milliseconds(); close(follows) })
	var takenOver atomic.Bool // the steps of a second controller were told
	frames := make(chan model.Frame, 1)
	firstFrame := sync.OnceFunc(func() { report.FirstMillis = time.Since(began).Milliseconds() })
	terminal := &progressTerminal{seen: firstFrame}
	go func() {
		done := false
		for f := range o.Frames {
			if w == 0 && f.Progress != nil && f.Progress.Done > 0 {
				firstFrame()
			}
			if report.Frames++; !done && f.Progress == nil && f.View.PartitionCounts[model.OnlinePartition] > 0 {
				done = true
				report.WholeMillis, report.Partitions = time.Since(began).Milliseconds(), f.View.PartitionCounts[model.OnlinePartition]
				close(whole)
			}
			if f.Following != nil && f.Following.On && (w == 0 || f.Attention != nil && !f.Attention.Trying) {
				followed()
			}
			if slices.ContainsFunc(f.Notices, func(n model.Notice) bool { return strings.Contains(n.Text, "steps of the new controller") }) {
				takenOver.Store(true)
			}
			if w == 0 {
				continue
			}
			select {
			case <-frames:
			default:
			}
			frames <- f
		}
	}()
	if w > 0 {
		never, _ := io.Pipe()
		go ui.Run(ctx, ui.Options{Frames: frames, Do: o.Do, In: never, Out: terminal, Width: w, Height: h, Zone: time.UTC})
	}
	select {
	case <-whole:
	case <-time.After(5 * time.Minute):
		return errors.New("no whole picture after 5 minutes")
	}
	select {
	case <-follows:
	case <-time.After(5 * time.Minute):
		return errors.New("the controller is not followed after 5 minutes")
	}
	seen := report // a copy, because the goroutine continues to count
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	seen.CPUMillis, seen.AllocatedMB, seen.Allocations = cpuTime().Milliseconds(), m.TotalAlloc>>20, m.Mallocs
	runtime.GC()
	runtime.ReadMemStats(&m)
	seen.LiveMB = m.HeapAlloc >> 20
	if !onlyStart {
		time.Sleep(2 * costWarmUp)
		cpu, from := cpuTime(), time.Now()
		time.Sleep(2 * costWindow)
		seen.Idle = (cpuTime() - cpu).Seconds() / time.Since(from).Seconds()
	}
	if seen.PeakMB, err = cost.Peak(os.Getpid()); err != nil {
		return err
	}
	if seen.Partitions >= 1_000_000 {
		if seen.Failover, err = measureFailover(addr); err != nil {
			return err
		} else if !takenOver.Load() {
			return errors.New("the new controller was not followed")
		}
	}
	return json.NewEncoder(os.Stdout).Encode(seen)
}

// measureFailover makes another broker the controller, and waits until this process has nothing left to do.
func measureFailover(addr string) (c commandCost, err error) {
	conn, _, err := zk.Connect([]string{addr}, time.Minute, zk.WithLogInfo(false))
	if err != nil {
		return c, err
	}
	defer conn.Close()
	began, before := time.Now(), cpuTime()
	if _, err := conn.Multi(&zk.DeleteRequest{Path: model.ControllerPath, Version: -1},
		&zk.CreateRequest{Path: model.ControllerPath, Data: model.EncodeController(2, 2, 1, -1), Flags: zk.FlagEphemeral, Acl: zk.WorldACL(zk.PermAll)},
		&zk.SetDataRequest{Path: model.ControllerEpochPath, Data: []byte("2"), Version: -1}); err != nil {
		return c, err
	}
	const pause = 2 * time.Second
	for was := before - pause; cpuTime()-was > pause/10; time.Sleep(pause) {
		was, c.Millis = cpuTime(), time.Since(began).Milliseconds()
	}
	c.CPUMillis = (cpuTime() - before).Milliseconds()
	c.PeakMB, err = cost.Peak(os.Getpid())
	return c, err
}

// progressTerminal notices when the first progress is drawn.
type progressTerminal struct{ seen func() }

func (p *progressTerminal) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("loading")) {
		p.seen()
	}
	return len(b), nil
}

// treeWithADeadBroker writes a cluster in which a broker is down that leads one partition in
// many, and returns the file's name.
func treeWithADeadBroker(t testing.TB, topics int32) string {
	f := &state.File{Config: state.DefaultConfig()}
	for _, z := range clusterOfTopics(topics) {
		if z.Path != model.BrokerIDPath(2) {
			f.Znodes = append(f.Znodes, state.Znode{Path: z.Path, Data: z.Data, Ephemeral: strings.HasPrefix(z.Path, model.BrokerIDsPath+"/")})
		}
	}
	name := filepath.Join(t.TempDir(), "tree.json")
	if err := writeFile(name, func(w io.Writer) error { return state.Write(w, f) }); err != nil {
		t.Fatal(err)
	}
	return name
}

func readTreeWith(t testing.TB, command, file string) {
	t.Helper()
	if o := clitest.Kstate(t, command, "--tree", file); !strings.Contains(o.Out, "artition") {
		t.Fatalf("%+v", o)
	}
}

func TestAuditAllocationsGrowLinearly(t *testing.T) {
	allocations := func(topics int32) int {
		file := treeWithADeadBroker(t, topics)
		objects, _ := cost.Allocations(func() { readTreeWith(t, "audit", file) })
		return objects
	}
	small, large := allocations(5), allocations(50)
	if t.Logf("%d allocations for 500 partitions, %d for 5,000", small, large); large > 12*small || large > 100*5000 {
		t.Error("that is too much")
	}
}

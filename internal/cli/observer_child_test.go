//go:build unix

package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/app"
	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/zkwatch"
)

// This file is the child process (see child_process_test.go) that measures kstate observe. It times
// three milestones: the first progress is shown, the whole cluster is loaded, and the shadow controller
// follows the real one.

// An observerCost is the child's result. Its times count from the start of the observer.
type observerCost struct {
	FirstMillis  int64 // until the first progress was shown
	WholeMillis  int64 // until a frame had the whole cluster
	FollowMillis int64 // until the shadow had taken over, and the dashboard had its findings
	Partitions   int   // online in the first frame with the whole cluster

	// These cover the time until FollowMillis.
	Frames      int
	CPUMillis   int64
	AllocatedMB uint64
	Allocations uint64

	PeakMB   int         // of the process
	LiveMB   uint64      // the heap at rest
	Idle     float64     // share of a core at rest
	Failover commandCost // of following a controller failover; only for a million partitions
}

// observerChild observes a cluster and prints an observerCost.
func observerChild(job childJob) error {
	addr := job.ZooKeeper
	meter := &observerMeter{
		job:       job,
		start:     time.Now(),
		loaded:    make(chan struct{}),
		following: make(chan struct{}),
	}
	setGCPercent(observerGCPercent)
	conn, err := zkwatch.Dial(context.Background(), zkwatch.Options{Servers: addr, Gate: zkwatch.ReadOnly()})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	if meter.hasDashboard() {
		options := app.ObserveOptions{Conn: conn, Source: addr}
		return app.Observe(ctx, options, func(screen app.Screen) error { return meter.run(ctx, screen) })
	}
	observer := observe.New(observe.Options{Conn: conn, Source: addr, Config: state.DefaultConfig()})
	go observer.Run(ctx)
	return meter.run(ctx, app.Screen{Frames: observer.Frames()})
}

// An observerMeter watches an observer's frames for the milestones.
type observerMeter struct {
	job   childJob
	start time.Time

	loaded, following chan struct{} // closed at their milestones
	sawFailover       atomic.Bool

	mu     sync.Mutex
	result observerCost
}

func (m *observerMeter) hasDashboard() bool { return m.job.Screen != noScreen }

func (m *observerMeter) run(ctx context.Context, screen app.Screen) error {
	latest := make(chan model.Frame, 1)
	go m.watchFrames(screen.Frames, latest)
	if m.hasDashboard() {
		terminal := &progressTerminal{onProgress: m.recordFirstProgress}
		go drawDashboard(ctx, app.Screen{Frames: latest, Do: screen.Do}, terminal, m.job.Screen)
	}

	select {
	case <-m.loaded:
	case <-time.After(5 * time.Minute):
		return errors.New("the cluster is not loaded after 5 minutes")
	}
	select {
	case <-m.following:
	case <-time.After(5 * time.Minute):
		return errors.New("the controller is not followed after 5 minutes")
	}
	m.mu.Lock()
	result := m.result
	m.mu.Unlock()

	if err := m.measureResources(&result); err != nil {
		return err
	}
	if result.Partitions >= 1_000_000 {
		failover, err := measureFailover(m.job.ZooKeeper)
		if err != nil {
			return err
		}
		if !m.sawFailover.Load() {
			return errors.New("the new controller was not followed")
		}
		result.Failover = failover
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}

// watchFrames records each frame. If there is a dashboard, it also keeps the newest frame in latest.
func (m *observerMeter) watchFrames(frames <-chan model.Frame, latest chan model.Frame) {
	for frame := range frames {
		m.recordFrame(&frame)
		if !m.hasDashboard() {
			if frame.Progress != nil && frame.Progress.Done > 0 {
				m.recordFirstProgress()
			}
			continue
		}

		select {
		case <-latest: // drop a frame that wasn't drawn yet
		default:
		}
		latest <- frame
	}
}

func (m *observerMeter) recordFirstProgress() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.result.FirstMillis == 0 {
		m.result.FirstMillis = time.Since(m.start).Milliseconds()
	}
}

func (m *observerMeter) recordFrame(frame *model.Frame) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.result.Frames++
	elapsed := max(1, time.Since(m.start).Milliseconds()) // 0 means not reached

	if m.result.WholeMillis == 0 && frame.Progress == nil {
		if online := frame.View.PartitionCounts[model.OnlinePartition]; online > 0 {
			m.result.WholeMillis = elapsed
			m.result.Partitions = online
			close(m.loaded)
		}
	}

	isFollowing := frame.Following != nil && frame.Following.On
	hasFindings := frame.Attention != nil && !frame.Attention.Trying
	if m.result.FollowMillis == 0 && isFollowing && (!m.hasDashboard() || hasFindings) {
		m.result.FollowMillis = elapsed
		close(m.following)
	}

	for _, notice := range frame.Notices {
		if strings.Contains(notice.Text, "steps of the new controller") {
			m.sawFailover.Store(true)
		}
	}
}

// measureResources adds the figures for CPU and memory to result.
func (m *observerMeter) measureResources(result *observerCost) (err error) {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	result.CPUMillis = cpuTime().Milliseconds()
	result.AllocatedMB = stats.TotalAlloc >> 20
	result.Allocations = stats.Mallocs

	runtime.GC()
	runtime.ReadMemStats(&stats)
	result.LiveMB = stats.HeapAlloc >> 20

	if !m.job.SkipIdle {
		time.Sleep(2 * costWarmUp)
		cpuBefore := cpuTime()
		start := time.Now()
		time.Sleep(2 * costWindow)
		result.Idle = (cpuTime() - cpuBefore).Seconds() / time.Since(start).Seconds()
	}
	result.PeakMB, err = cost.Peak(os.Getpid())
	return err
}

// measureFailover makes broker 2 the controller, and measures this process until it is idle again.
func measureFailover(addr string) (result commandCost, err error) {
	conn, _, err := zk.Connect([]string{addr}, time.Minute, zk.WithLogInfo(false))
	if err != nil {
		return result, err
	}
	defer conn.Close()

	start := time.Now()
	cpuBefore := cpuTime()
	broker2 := model.EncodeController(2, 2, 1, -1)
	_, err = conn.Multi(
		&zk.DeleteRequest{Path: model.ControllerPath, Version: -1},
		&zk.CreateRequest{Path: model.ControllerPath, Data: broker2, Flags: zk.FlagEphemeral, Acl: zk.WorldACL(zk.PermAll)},
		&zk.SetDataRequest{Path: model.ControllerEpochPath, Data: []byte("2"), Version: -1},
	)
	if err != nil {
		return result, err
	}

	// The work is done once the process uses at most a tenth of a core for a whole interval.
	const interval = 2 * time.Second
	for busy := true; busy; {
		cpuAtLastCheck := cpuTime()
		result.Millis = time.Since(start).Milliseconds()
		time.Sleep(interval)
		busy = cpuTime()-cpuAtLastCheck > interval/10
	}

	result.CPUMillis = (cpuTime() - cpuBefore).Milliseconds()
	result.PeakMB, err = cost.Peak(os.Getpid())
	return result, err
}

// A progressTerminal calls onProgress whenever the dashboard draws its loading progress.
type progressTerminal struct{ onProgress func() }

func (p *progressTerminal) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("loading")) {
		p.onProgress()
	}
	return len(b), nil
}

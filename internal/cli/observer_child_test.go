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

// This file is the child process (see child_process_test.go) that measures kstate observe, with its
// dashboard or headless. It times three milestones:
//
//	progress   the first progress of loading is shown
//	loaded     a frame has the whole cluster
//	following  kstate's shadow controller follows the real one, and a dashboard has its remedies

// An observerCost is the child's result.
type observerCost struct {
	// The milestones, counted from the start of the observer. They are 0 until they are reached.
	ProgressMillis  int64
	LoadedMillis    int64
	FollowingMillis int64

	Partitions int // online at the "loaded" milestone

	// These cover the time until the "following" milestone.
	Frames      int
	CPUMillis   int64
	AllocatedMB uint64
	Allocations uint64

	PeakMB   int         // of the process
	LiveMB   uint64      // the heap at rest
	Idle     float64     // share of a core at rest
	Failover commandCost // of following a controller failover, if the job asks for one
}

// observerChild observes a cluster and prints an observerCost.
func observerChild(job childJob) error {
	meter := &observerMeter{
		job:       job,
		start:     time.Now(),
		loaded:    make(chan struct{}),
		following: make(chan struct{}),
	}
	setGCPercent(observerGCPercent) // as kstate observe does
	conn, err := zkwatch.Dial(context.Background(), zkwatch.Options{Servers: job.ZooKeeper, Gate: zkwatch.ReadOnly()})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	if job.Screen == noScreen {
		return meter.observeHeadless(ctx, conn)
	}
	return meter.observeWithDashboard(ctx, conn)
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

func (m *observerMeter) observeHeadless(ctx context.Context, conn *zkwatch.Conn) error {
	observer := observe.New(observe.Options{Conn: conn, Source: m.job.ZooKeeper, Config: state.DefaultConfig()})
	go observer.Run(ctx)
	go func() {
		for frame := range observer.Frames() {
			m.recordFrame(&frame, isFollowing)
			if frame.Progress != nil && frame.Progress.Done > 0 {
				m.recordProgress()
			}
		}
	}()
	return m.measureAndPrint()
}

func (m *observerMeter) observeWithDashboard(ctx context.Context, conn *zkwatch.Conn) error {
	options := app.ObserveOptions{Conn: conn, Source: m.job.ZooKeeper}
	return app.Observe(ctx, options, func(screen app.Screen) error {
		toDraw := make(chan model.Frame, 1)
		go func() {
			for frame := range screen.Frames {
				m.recordFrame(&frame, isFollowingWithRemedies)
				replacePendingFrame(toDraw, frame)
			}
		}()

		terminal := &progressTerminal{onProgress: m.recordProgress}
		go drawDashboard(ctx, app.Screen{Frames: toDraw, Do: screen.Do}, terminal, m.job.Screen)
		return m.measureAndPrint()
	})
}

func isFollowing(f *model.Frame) bool { return f.Following != nil && f.Following.On }

func isFollowingWithRemedies(f *model.Frame) bool {
	stillTestingRemedies := f.Attention == nil || f.Attention.Trying
	return isFollowing(f) && !stillTestingRemedies
}

// replacePendingFrame sends a frame, after dropping one that wasn't drawn yet.
func replacePendingFrame(toDraw chan model.Frame, frame model.Frame) {
	select {
	case <-toDraw:
	default:
	}
	toDraw <- frame
}

func (m *observerMeter) recordProgress() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.result.ProgressMillis == 0 {
		m.result.ProgressMillis = time.Since(m.start).Milliseconds()
	}
}

// recordFrame counts a frame and records its milestones. reachedFollowing tests for the last one.
func (m *observerMeter) recordFrame(frame *model.Frame, reachedFollowing func(*model.Frame) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.result.Frames++
	elapsed := max(1, time.Since(m.start).Milliseconds()) // 0 means not reached

	if m.result.LoadedMillis == 0 && frame.Progress == nil {
		if online := frame.View.PartitionCounts[model.OnlinePartition]; online > 0 {
			m.result.LoadedMillis = elapsed
			m.result.Partitions = online
			close(m.loaded)
		}
	}
	if m.result.FollowingMillis == 0 && reachedFollowing(frame) {
		m.result.FollowingMillis = elapsed
		close(m.following)
	}

	for _, notice := range frame.Notices {
		if strings.Contains(notice.Text, "steps of the new controller") {
			m.sawFailover.Store(true)
		}
	}
}

// measureAndPrint waits for the milestones, takes the remaining measurements and prints the result.
func (m *observerMeter) measureAndPrint() error {
	result, err := m.awaitMilestones()
	if err != nil {
		return err
	}
	if err := m.measureResources(&result); err != nil {
		return err
	}

	if m.job.Failover {
		result.Failover, err = measureFailover(m.job.ZooKeeper)
		if err != nil {
			return err
		}
		if !m.sawFailover.Load() {
			return errors.New("the new controller was not followed")
		}
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}

func (m *observerMeter) awaitMilestones() (observerCost, error) {
	select {
	case <-m.loaded:
	case <-time.After(5 * time.Minute):
		return observerCost{}, errors.New("the cluster is not loaded after 5 minutes")
	}
	select {
	case <-m.following:
	case <-time.After(5 * time.Minute):
		return observerCost{}, errors.New("the controller is not followed after 5 minutes")
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	return m.result, nil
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
		result.Idle = measureIdleLoad()
	}
	result.PeakMB, err = cost.Peak(os.Getpid())
	return err
}

// measureIdleLoad returns the share of a core that this process uses once it has come to rest.
func measureIdleLoad() float64 {
	const timeToSettle, window = 1400 * time.Millisecond, 4 * time.Second
	time.Sleep(timeToSettle)

	cpuBefore := cpuTime()
	start := time.Now()
	time.Sleep(window)
	return (cpuTime() - cpuBefore).Seconds() / time.Since(start).Seconds()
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
	const anyVersion = -1
	broker2 := controllerZnodeData(2)
	_, err = conn.Multi(
		&zk.DeleteRequest{Path: model.ControllerPath, Version: anyVersion},
		&zk.CreateRequest{Path: model.ControllerPath, Data: broker2, Flags: zk.FlagEphemeral, Acl: zk.WorldACL(zk.PermAll)},
		&zk.SetDataRequest{Path: model.ControllerEpochPath, Data: []byte("2"), Version: anyVersion},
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

//go:build unix

package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"runtime"
	"slices"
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
	"kstate/model/frame"
	"kstate/model/znode"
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
	// The milestones, counted from the start of the observer. ProgressMillis is 0 if none was shown.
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
	start := time.Now()
	meter := &observerMeter{
		job:       job,
		progress:  newMilestone(start),
		loaded:    newMilestone(start),
		following: newMilestone(start),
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

// A milestone records when something first happens.
type milestone struct {
	start   time.Time
	once    sync.Once
	millis  atomic.Int64  // from start until it was reached
	reached chan struct{} // closed then
}

func newMilestone(start time.Time) *milestone {
	return &milestone{start: start, reached: make(chan struct{})}
}

// reach records the time. Only the first call counts.
func (m *milestone) reach() {
	m.once.Do(func() {
		m.millis.Store(time.Since(m.start).Milliseconds())
		close(m.reached)
	})
}

// await reports whether the milestone is reached within the limit.
func (m *milestone) await(limit time.Duration) bool {
	select {
	case <-m.reached:
		return true
	case <-time.After(limit):
		return false
	}
}

// An observerMeter watches an observer's frames for the milestones.
type observerMeter struct {
	job                         childJob
	progress, loaded, following *milestone

	frames           atomic.Int64
	loadedPartitions atomic.Int64 // online in the first frame with the whole cluster
	sawFailover      atomic.Bool
}

func (m *observerMeter) observeHeadless(ctx context.Context, conn *zkwatch.Conn) error {
	observer := observe.New(observe.Options{Conn: conn, Source: m.job.ZooKeeper, Config: state.DefaultConfig()})
	go observer.Run(ctx)
	go func() {
		for f := range observer.Frames() {
			m.recordFrame(&f)
			if isFollowing(&f) {
				m.following.reach()
			}
			if f.Progress != nil && f.Progress.Done > 0 {
				m.progress.reach()
			}
		}
	}()
	return m.measureAndPrint()
}

func (m *observerMeter) observeWithDashboard(ctx context.Context, conn *zkwatch.Conn) error {
	options := app.ObserveOptions{Conn: conn, Source: m.job.ZooKeeper}
	return app.Observe(ctx, options, func(screen app.Screen) error {
		toDraw := make(chan frame.Frame, 1)
		go func() {
			for f := range screen.Frames {
				m.recordFrame(&f)
				if isFollowingWithRemedies(&f) {
					m.following.reach()
				}
				replacePendingFrame(toDraw, f)
			}
		}()

		terminal := &progressTerminal{onProgress: m.progress.reach}
		go drawDashboard(ctx, app.Screen{Frames: toDraw, Submit: screen.Submit}, terminal, m.job.Screen)
		return m.measureAndPrint()
	})
}

func isFollowing(f *frame.Frame) bool { return f.Inference != nil && f.Inference.On }

func isFollowingWithRemedies(f *frame.Frame) bool {
	stillTestingRemedies := f.Attention == nil || f.Attention.Trying
	return isFollowing(f) && !stillTestingRemedies
}

// replacePendingFrame sends a frame, after dropping one that wasn't drawn yet.
func replacePendingFrame(toDraw chan frame.Frame, f frame.Frame) {
	select {
	case <-toDraw:
	default:
	}
	toDraw <- f
}

// recordFrame records what a frame shows with and without a dashboard alike.
func (m *observerMeter) recordFrame(f *frame.Frame) {
	m.frames.Add(1)
	if stillLoading := f.Progress != nil; !stillLoading {
		if online := f.View.PartitionCounts[model.OnlinePartition]; online > 0 {
			m.loadedPartitions.CompareAndSwap(0, int64(online)) // keeps the first count
			m.loaded.reach()
		}
	}
	if showsFailoverOfLargeCluster(f) {
		m.sawFailover.Store(true)
	}
}

// showsFailoverOfLargeCluster looks for the notice that kstate gives when it follows such a failover:
// "the cluster is large, so the steps of the new controller leave out the replicas that stay online".
func showsFailoverOfLargeCluster(f *frame.Frame) bool {
	return slices.ContainsFunc(f.Notices, func(notice frame.Notice) bool {
		return strings.Contains(notice.Text, "steps of the new controller")
	})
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
	if !m.loaded.await(5 * time.Minute) {
		return observerCost{}, errors.New("the cluster is not loaded after 5 minutes")
	}
	if !m.following.await(5 * time.Minute) {
		return observerCost{}, errors.New("the controller is not followed after 5 minutes")
	}
	return observerCost{
		ProgressMillis:  m.progress.millis.Load(),
		LoadedMillis:    m.loaded.millis.Load(),
		FollowingMillis: m.following.millis.Load(),
		Partitions:      int(m.loadedPartitions.Load()),
		Frames:          int(m.frames.Load()),
	}, nil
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
		&zk.DeleteRequest{Path: znode.ControllerPath, Version: anyVersion},
		&zk.CreateRequest{Path: znode.ControllerPath, Data: broker2, Flags: zk.FlagEphemeral, Acl: zk.WorldACL(zk.PermAll)},
		&zk.SetDataRequest{Path: znode.ControllerEpochPath, Data: []byte("2"), Version: anyVersion},
	)
	if err != nil {
		return result, err
	}

	idleSince := waitUntilProcessIsIdle()
	result.Millis = idleSince.Sub(start).Milliseconds()
	result.CPUMillis = (cpuTime() - cpuBefore).Milliseconds()
	result.PeakMB, err = cost.Peak(os.Getpid())
	return result, err
}

// waitUntilProcessIsIdle waits for an interval in which this process uses at most a tenth of a core.
// It returns the start of that interval, since the work was over by then.
func waitUntilProcessIsIdle() (idleSince time.Time) {
	const interval = 2 * time.Second
	for {
		cpuBefore := cpuTime()
		intervalStart := time.Now()
		time.Sleep(interval)
		if cpuTime()-cpuBefore <= interval/10 {
			return intervalStart
		}
	}
}

// A progressTerminal calls onProgress whenever the dashboard draws its loading progress.
type progressTerminal struct{ onProgress func() }

func (p *progressTerminal) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("loading")) {
		p.onProgress()
	}
	return len(b), nil
}

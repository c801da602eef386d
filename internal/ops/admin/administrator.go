package admin

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/internal/util/progress"
	"kstate/model/command"
	"kstate/zkwatch"
)

// An Administrator plans changes to a cluster. It implements observe.Administrator for the
// dashboard in admin and control mode.
type Administrator struct {
	Ctx     context.Context
	Conn    *zkwatch.Conn // nil if planning from a saved snapshot, in which case nothing can be written
	Planner *Planner
	Audit   *Audit // opened by Operation.Run if nil

	// The routes for requests to the controller. Without either, changes are written to ZooKeeper,
	// except for those that no znode can request (see fallback_client.go).
	Brokers *client.Client // sends requests to the controller; may be nil
	Engine  Engine         // replaces Brokers in control mode; otherwise nil

	Probe    *probe.Prober // queries the brokers during planning; may be nil
	ProbeOff func() bool   // reports whether the operator has turned off broker queries; may be nil
	// ProbeOnlyReads reports whether Probe has borrowed a broker's login without being asked to. kstate
	// then changes nothing with it. It may be nil.
	ProbeOnlyReads func() bool

	Saved *state.Snapshot // the snapshot that Planner reads if Conn is nil
	Held  atomic.Bool     // the Engine is paused or in slow motion

	stages          *progress.Task // planning progress (see CountStages); may be nil
	checkerOverride leaderChecker  // replaces Probe during a change; nil except in tests

	dashboard dashboardState
	fallback  atomic.Pointer[client.Client] // created on demand by connectFallback

	// reconnectTimeout is how long a write whose response was lost waits for a reconnection. The
	// dashboard leaves it at 0, meaning no limit, so that an outcome doesn't stay unknown once it
	// can be read.
	reconnectTimeout time.Duration
	writing          sync.RWMutex // read-locked by each write until its outcome is in the audit log
}

// dashboardState holds what an Administrator remembers between the dashboard's commands.
type dashboardState struct {
	unfinished sync.Map                           // set of the *Operation values that are written but unfinished
	lastRun    atomic.Pointer[backgroundRun]      // the most recent batch run
	savedOrder atomic.Pointer[command.SavedOrder] // the latest saved replica order, from a batch run or FollowOrders
}

// Connect connects to the cluster's ZooKeeper and sets a.Conn and a.Planner. If dryRun is set, the
// connection is read-only.
func (a *Administrator) Connect(opt zkwatch.Options, s Settings, dryRun bool) (err error) {
	opt.SetACL, _ = s.Broker.Switch(config.SetACL)
	if !dryRun {
		opt.Gate = zkwatch.Admin()
	}
	a.Conn, err = source.Connect(a.Ctx, opt)
	if err != nil {
		return err
	}

	s.Identity = a.Conn.Identity() != ""
	if s.Identity {
		s.KnownAs = a.Conn.WhoAmI(a.Ctx)
	}
	a.Planner = &Planner{
		Source:      a.Conn,
		Name:        a.Conn.Address().String(),
		Settings:    s,
		Pace:        leaders.Pace{Pause: leaders.DefaultPause},
		canAbandon:  a.Engine != nil,
		progressCtx: a.Ctx,
	}
	return nil
}

// Close stops any batch run, waits for its current batch, and then closes the connections and the audit log.
func (a *Administrator) Close() {
	if a.StopBatches() {
		<-a.dashboard.lastRun.Load().over
	}
	for key := range a.dashboard.unfinished.Range {
		op := key.(*Operation)
		_ = a.recordEnd(op.Plan(), op.endAtExit()) // it is too late to show a failure
	}
	if a.Conn != nil {
		a.Conn.Close()
	}

	// Writes in progress still have to record their outcomes.
	a.writing.Lock()
	defer a.writing.Unlock()
	if a.Audit != nil {
		a.Audit.Close()
	}
	if c := a.requestClient(); c != nil {
		c.Close()
	}
}

// endAtExit returns the audit log's final entry for a change that is unfinished when kstate exits.
func (c *Operation) endAtExit() string {
	attempt := c.abandonment.Load()
	if attempt == nil {
		return "kstate was stopped before the change finished; the request remains in effect"
	}
	if p := attempt.progress(); p != nil {
		return p.summary()
	}
	return "unknown: " + attempt.Error()
}

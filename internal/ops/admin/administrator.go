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

// An Administrator plans changes to a cluster, and holds the connections through which they are made.
//
// It implements observe.Administrator for two modes of the dashboard: admin mode, in which a broker
// is the controller, and control mode, in which kstate itself is.
type Administrator struct {
	Ctx     context.Context
	Planner *Planner
	Audit   *Audit // opened by Operation.Run if nil

	// Planner reads either a live cluster or a snapshot. With a snapshot, nothing can be written.
	Conn          *zkwatch.Conn   // nil if planning from a snapshot
	SavedSnapshot *state.Snapshot // used if Conn is nil

	// The routes for requests to the controller. Without Brokers or Engine, changes are written to
	// ZooKeeper, and those that no znode can request go through fallback.
	Brokers  *client.Client                // may be nil
	Engine   Engine                        // kstate's own controller, which replaces Brokers; nil outside control mode
	fallback atomic.Pointer[client.Client] // created on demand by connectFallback

	// PausedOrSlowed is set while the operator has paused the Engine, or runs it in slow motion.
	PausedOrSlowed atomic.Bool

	// Probe queries the brokers during planning, and checks new leaders during a change. It may be nil.
	Probe *probe.Prober
	// ProbeOff reports whether the operator has turned off these queries. It may be nil.
	ProbeOff func() bool
	// BorrowsBrokerLogin reports whether Probe logs in with a broker's own credentials, although the
	// operator hasn't asked for that. kstate then changes nothing with them. It may be nil.
	BorrowsBrokerLogin func() bool
	// checkerOverride checks new leaders instead of Probe. It is nil except in tests.
	checkerOverride leaderChecker

	// reconnectTimeout is how long a write whose response was lost waits for a reconnection. The
	// dashboard leaves it at 0, meaning no limit, so that an outcome doesn't stay unknown once it
	// can be read.
	reconnectTimeout time.Duration
	// writesInProgress is read-locked by each write until its outcome is in the audit log, so Lock waits
	// for all the writes in progress.
	writesInProgress sync.RWMutex

	planningProgress *progress.Task // shows how far planning has got (see CountStages); may be nil
	dashboard        dashboardState
}

// dashboardState holds what an Administrator remembers between the dashboard's commands.
type dashboardState struct {
	unfinished sync.Map                           // set of the *Operation values that are written but unfinished
	lastRun    atomic.Pointer[backgroundRun]      // the most recent batch run
	savedOrder atomic.Pointer[command.SavedOrder] // the latest replica order that the operator can restore
}

// Connect connects to the cluster's ZooKeeper and sets a.Conn and a.Planner. If dryRun is set, the
// connection is read-only.
func (a *Administrator) Connect(opt zkwatch.Options, settings Settings, dryRun bool) (err error) {
	opt.SetACL, _ = settings.Broker.Switch(config.SetACL)
	if !dryRun {
		opt.Gate = zkwatch.Admin() // without a gate, the connection allows no writes
	}
	a.Conn, err = source.Connect(a.Ctx, opt)
	if err != nil {
		return err
	}

	isAuthenticated := a.Conn.Identity() != ""
	settings.IsAuthenticated = isAuthenticated
	if isAuthenticated {
		settings.Identities = a.Conn.WhoAmI(a.Ctx)
	}
	a.Planner = &Planner{
		Source:      a.Conn,
		Name:        a.Conn.Address().String(),
		Settings:    settings,
		Pace:        leaders.Pace{Pause: leaders.DefaultPause},
		canAbandon:  a.Engine != nil, // only kstate's own controller can stop a change partway
		progressCtx: a.Ctx,
	}
	return nil
}

// Close stops any batch run, waits for its current batch, and then closes the connections and the
// audit log.
func (a *Administrator) Close() {
	if wasRunning := a.StopBatches(); wasRunning {
		<-a.dashboard.lastRun.Load().done
	}

	// The audit log gets a final entry for every change, even an unfinished one.
	for key := range a.dashboard.unfinished.Range {
		op := key.(*Operation)
		_ = a.recordEnd(op.Plan(), op.statusAtExit()) // it is too late to show a failure
	}

	if a.Conn != nil {
		a.Conn.Close()
	}

	// Keep the audit log open until the writes in progress have recorded their outcomes.
	a.writesInProgress.Lock()
	defer a.writesInProgress.Unlock()
	if a.Audit != nil {
		a.Audit.Close()
	}
	if c := a.requestClient(); c != nil {
		c.Close()
	}
}

// statusAtExit describes, for the audit log, a change that is unfinished when kstate exits.
func (c *Operation) statusAtExit() string {
	abandonment := c.abandonment.Load()
	if abandonment == nil {
		return "kstate was stopped before the change finished; the request remains in effect"
	}

	// The operator has tried to withdraw the request. If that has failed, there is no progress.
	if p := abandonment.progress(); p != nil {
		return p.summary()
	}
	return "unknown: " + abandonment.Error()
}

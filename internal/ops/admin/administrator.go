package admin

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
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

	// The cluster is either live or saved, so only one of these is set. A saved one allows no writes.
	Conn          *zkwatch.Conn
	SavedSnapshot *state.Snapshot

	ControllerRoutes
	BrokerQueries

	// reconnectTimeout is how long a write whose response was lost waits for a reconnection. The
	// dashboard leaves it at 0, meaning no limit, so that an outcome doesn't stay unknown once it
	// can be read.
	reconnectTimeout time.Duration
	// writesInProgress is read-locked by each write until its outcome is in the audit log. Unlike a
	// WaitGroup, it also holds back new writes while Close is closing that log.
	writesInProgress sync.RWMutex

	planningProgress *progress.Task // shows how far planning has got (see ShowPlanningProgress); may be nil
	dashboard        dashboardState
}

// ControllerRoutes holds the optional routes for requests to the controller. Without Brokers or Engine,
// changes are written to ZooKeeper, and those that no znode can request go through fallback.
type ControllerRoutes struct {
	Brokers  *client.Client
	fallback atomic.Pointer[client.Client] // created on demand by connectFallback

	// In control mode, kstate's own controller takes the place of Brokers.
	Engine         Engine
	PausedOrSlowed atomic.Bool // the operator has paused the Engine, or runs it in slow motion
}

// inControlMode reports whether kstate itself is the controller.
func (r *ControllerRoutes) inControlMode() bool { return r.Engine != nil }

// BrokerQueries says how kstate queries the brokers, both for a plan and to check new leaders during a
// change. Every field is optional. Without a Probe, it doesn't query them.
type BrokerQueries struct {
	Probe    *probe.Prober
	ProbeOff func() bool // reports whether the operator has turned the queries off

	// BorrowsBrokerLogin reports whether Probe logs in with a broker's own credentials, although the
	// operator hasn't asked for that. kstate then changes nothing with them.
	BorrowsBrokerLogin func() bool

	checkerOverride leaderChecker // see CheckLeadersWith
}

// Connect connects to the cluster's ZooKeeper and sets a.Conn and a.Planner. If dryRun is set, the
// connection is read-only.
func (a *Administrator) Connect(opt zkwatch.Options, settings Settings, dryRun bool) (err error) {
	opt.SetACL = settings.protectsNewZnodes()
	if !dryRun {
		opt.Gate = zkwatch.Admin() // without a gate, the connection allows no writes
	}
	a.Conn, err = source.Connect(a.Ctx, opt)
	if err != nil {
		return err
	}

	settings.IsAuthenticated = a.Conn.Identity() != ""
	if settings.IsAuthenticated {
		if settings.Identities, err = a.Conn.WhoAmI(a.Ctx); err != nil {
			a.Conn.Close()
			return source.Unknown(err)
		}
	}
	a.Planner = &Planner{
		Znodes:      a.Conn,
		ClusterName: a.Conn.Address().String(),
		Settings:    settings,
		Pace:        leaders.Pace{Pause: leaders.DefaultPause},
		canAbandon:  a.inControlMode(), // only kstate's own controller can stop a change partway
		progressCtx: a.Ctx,
	}
	return nil
}

// Close stops any batch run, waits for its current batch, and then closes the connections and the
// audit log.
func (a *Administrator) Close() {
	if run := a.dashboard.activeRun(); run != nil {
		run.stop(nil)
		<-run.done
	}
	a.recordUnfinishedOperations()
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

// AwaitWrites blocks until all writes in progress have finished. Each of them holds a read lock, so it is enough
// to get the write lock.
func (a *Administrator) AwaitWrites() {
	a.writesInProgress.Lock()
	defer a.writesInProgress.Unlock()
}

// recordEnd records the final result of a change in the audit log.
func (a *Administrator) recordEnd(p *command.Plan, text string) error {
	return a.Audit.RecordEnd(p, a.Conn.State().SessionID, text)
}

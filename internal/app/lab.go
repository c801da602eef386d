package app

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"sync"
	"sync/atomic"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/util/clock"
	"kstate/model"
)

// labControllerID is the id of the lab's controller. If a broker has it, the next free one
// is used.
const labControllerID = 1000

// LabOptions configures a lab's cluster and controller.
type LabOptions struct {
	Cluster lab.Options
	// Scenario, if set, brings its own cluster and settings, and sets up a situation.
	Scenario       *script.Scenario
	ForkOf         *model.ForkOrigin // nil unless the cluster is a copy
	OfPaste        bool              // much of the cluster is made up
	Fix            engine.Fixes
	Settings       []model.SettingValue // of the controller that is copied
	Given          *config.Broker       // the settings of the cluster that is copied; may be nil
	Time           TimeOptions
	KeepLeaders    bool // don't balance leaders automatically
	Paused         bool // pause at the controller's first step
	StateChangeLog io.Writer
	Journal        journal.Options // without a Path, there is no recording; the Header is set here

	forkPoint *forkPoint         // if the first controller is its fork
	onRecord  func(model.Record) // is called on the controller's goroutine, for tests; may be nil
}

// A Lab is an in-process simulated cluster with kstate as its controller.
type Lab struct {
	callbacks
	opt     LabOptions
	config  engine.Config // for the next controller
	plain   plainLab
	host    *lab.Host    // nil with the embedded ZooKeeper
	clock   *clock.Clock // it outlasts a reset
	journal *journal.Writer
	stop    func() // stops the controller

	scenario      atomic.Pointer[scenarioRunner] // nil without a scenario
	lastRequestID atomic.Uint64                  // the number of the last one to a controller

	mu            sync.Mutex
	cluster       *lab.Lab
	conns         *env.Live
	runningConfig engine.Config // of the present controller, without the settings in ZooKeeper
	closed        bool
}

// plainLab holds the cluster options and controller config that a lab uses when no scenario is running.
type plainLab struct {
	cluster lab.Options
	config  engine.Config
}

// StartLab starts a simulated cluster and its controller. If opt.Scenario is set, the scenario's
// setup runs in the background.
func StartLab(ctx context.Context, opt LabOptions) (*Lab, error) {
	l, err := startLab(ctx, opt, nil)
	if err == nil && opt.Scenario != nil {
		l.scenario.Load().beginSetup(ctx)
	}
	return l, err
}

func startLab(ctx context.Context, opt LabOptions, report ScenarioReport) (*Lab, error) {
	l := &Lab{opt: opt, host: opt.Cluster.Host, config: engine.DefaultConfig(labControllerID), clock: clock.New(), stop: func() {}}
	l.opt.Cluster.Clock = l.clock
	l.opt.Time.Breakpoints = cmp.Or(opt.Time.Breakpoints, &debugger.Breakpoints{})
	opt.Given.Configure(&l.config)
	config.Restore(&l.config, opt.Settings)
	l.config.Fix = opt.Fix
	if opt.KeepLeaders && !opt.Given.Overrides(config.AutoRebalance) {
		l.config.AutoRebalance = false
	}
	if opt.forkPoint != nil {
		l.opt.forkPoint = nil // it holds the original's history
		l.adopt(opt.forkPoint)
	}
	tell := opt.Cluster.Log
	l.opt.Cluster.Log = func(text string) { // for the screen, too
		l.input(&model.Remarked{Text: text})
		if tell != nil {
			tell(text)
		}
	}
	l.plain = plainLab{l.opt.Cluster, l.config}
	l.plain.config.BrokerConfig = maps.Clone(l.config.BrokerConfig)
	if opt.Scenario != nil {
		if err := l.prepareScenario(opt.Scenario, report); err != nil {
			return nil, err
		}
	}
	eng, env, err := l.startCluster(ctx)
	if err == nil {
		l.journal, err = createJournal(opt.Journal, journal.Header{Mode: model.LabMode, Source: l.source(), ClusterID: l.cluster.ClusterID()})
	}
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	err = l.run(ctx, opt.forkPoint, debugger.Options{Engine: eng, Env: env, Mode: model.LabMode, Source: l.source(), ForkOf: opt.ForkOf, Address: l.cluster.Addr(),
		Recorded: []func(model.Record){l.recorded}, StateChangeLog: opt.StateChangeLog, Journal: l.journal, Paused: opt.Paused, Scenarios: l.offeredScenarios(),
		Breakpoints: l.opt.Time.Breakpoints, HistoryBytes: opt.Time.HistoryBytes, Znodes: l.znodes, LabClock: l.clock, Refuses: l.checkCommand,
		NotesAllCommands: report != nil})
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// adopt gives the lab's controllers the settings of a fork.
func (l *Lab) adopt(o *forkPoint) {
	static := l.config.BrokerConfig
	l.config = o.fork.Engine.Config()
	l.config.BrokerConfig, l.config.Registration, l.config.TakeOver = static, nil, false
	l.lastRequestID.Store(1 << 48) // above those that the fork has yet to answer
}

// run starts the session: with the fork of an origin, if there is one.
func (l *Lab) run(ctx context.Context, o *forkPoint, opt debugger.Options) error {
	env := &forkEnvironment{labEnvironment: opt.Env.(*labEnvironment)}
	if o != nil {
		opt.Engine, opt.Env, opt.Fork, opt.Begun = o.fork.Engine, env, o.fork, true
	}
	l.session.Store(debugger.NewSession(opt))
	if o != nil {
		if err := env.resume(ctx, o); err != nil {
			return err
		}
	}
	l.stop = runSession(ctx, l.Session())
	return nil
}

// runSession runs a session in the background. stop ends it and waits until it has ended.
func runSession(ctx context.Context, s *debugger.Session) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() { s.Run(ctx) })
	return func() {
		cancel()
		loop.Wait()
	}
}

// createJournal creates a recording, or returns nil if no file is given.
func createJournal(opt journal.Options, h journal.Header) (*journal.Writer, error) {
	if opt.Path == "" {
		return nil, nil
	}
	h.Kstate = opt.Header.Kstate
	opt.Header = h
	return journal.Create(opt)
}

// Cluster returns the current simulated cluster, or nil while the lab is restarting.
func (l *Lab) Cluster() *lab.Lab {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cluster
}

// Close stops the controller and the cluster. It returns an error if the journal or the state
// change log couldn't be written completely.
func (l *Lab) Close() error {
	l.stop()
	if s := l.scenario.Load(); s != nil {
		s.stopSetup()
	}
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	_ = l.stopCluster()
	err := l.journal.Close()
	if s := l.Session(); s != nil { // there is none if the lab could not start
		err = errors.Join(err, s.FlushLog())
	}
	return err
}

// source is the name of the cluster on the screen.
func (l *Lab) source() string {
	if l.opt.OfPaste {
		return "generated from pasted output, here " + l.cluster.Addr()
	}
	if l.opt.ForkOf == nil {
		return l.cluster.Addr()
	}
	return l.opt.ForkOf.String() + ", here " + l.cluster.Addr()
}

func (l *Lab) recorded(r model.Record) {
	if l.opt.onRecord != nil {
		l.opt.onRecord(r)
	}
	if s := l.scenario.Load(); s != nil {
		s.record(r)
	}
}

package app

import (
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
	"kstate/model/frame"
	"kstate/model/history"
)

// labControllerID is the ID of the lab's controller. If a broker has it, the next free one is used.
const labControllerID = 1000

// forkRequestIDBase is where a lab with a forked controller starts to number requests. It lies above
// the IDs of the original's requests, some of which the fork may have yet to answer.
const forkRequestIDBase = 1 << 48

// LabOptions configures a lab's cluster and controller.
type LabOptions struct {
	Cluster lab.Options
	// Scenario, if set, brings its own cluster and settings, and sets up a situation.
	Scenario *script.Scenario
	ForkOf   *frame.ForkOrigin // nil unless the cluster is a copy
	OfPaste  bool              // the cluster was generated from pasted output, so much of it is made up

	// Protocol is the controller's inter-broker protocol. The default is the latest.
	Protocol model.InterBrokerProtocol

	Fix         engine.Fixes
	Settings    []model.SettingValue // the settings of the controller that is copied
	Given       *config.Broker       // the settings of the cluster that is copied; may be nil
	Time        TimeOptions
	KeepLeaders bool // don't balance leaders automatically
	Paused      bool // pause at the controller's first step

	StateChangeLog io.Writer
	Journal        journal.Options // without a Path, there is no recording; the Lab sets Header

	forkPoint *forkPoint           // if set, its fork becomes the first controller
	onRecord  func(history.Record) // for tests; is called on the controller's goroutine; may be nil
}

// A Lab is an in-process simulated cluster with kstate as its controller.
//
// The operator can restart the controller, or reset the lab, which replaces the cluster as well.
// The Lab and its debugger session outlast both (see labEnvironment.Restart).
type Lab struct {
	callbacks
	opt   LabOptions // opt.Cluster stays as it was given, so use next.cluster instead
	next  labSetup   // for the next restart or reset; scenarios and the operator change it
	plain labSetup   // what next returns to when the operator leaves a scenario

	// These fields stay the same across resets.
	host          *lab.Host // nil with the embedded ZooKeeper
	clock         *clock.Clock
	journal       *journal.Writer
	stopSession   func()
	lastRequestID atomic.Uint64 // numbers the requests to the lab's controllers

	scenario atomic.Pointer[scenarioRunner] // nil without a scenario

	mu            sync.Mutex
	cluster       *lab.Lab      // nil during a reset
	conns         *env.Live     // the controller's connections; nil during a restart or reset
	runningConfig engine.Config // the current controller's config, without the dynamic configs
	closed        bool
}

// A labSetup describes a cluster and a controller to start.
type labSetup struct {
	cluster    lab.Options
	controller engine.Config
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

// startLab is like StartLab, but leaves running the scenario to the caller. The report may be nil.
func startLab(ctx context.Context, opt LabOptions, report ScenarioReport) (*Lab, error) {
	l := newLab(opt)
	if opt.Scenario != nil {
		if err := l.prepareScenario(opt.Scenario, report); err != nil {
			return nil, err
		}
	}
	if err := l.run(ctx, opt.forkPoint, report); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// newLab returns a Lab that is configured as a plain lab, but not started.
func newLab(opt LabOptions) *Lab {
	l := &Lab{
		opt:         opt,
		next:        labSetup{cluster: opt.Cluster, controller: controllerConfig(opt)},
		host:        opt.Cluster.Host,
		clock:       clock.New(),
		stopSession: func() {},
	}
	l.next.cluster.Clock = l.clock
	if opt.Time.Breakpoints == nil {
		l.opt.Time.Breakpoints = &debugger.Breakpoints{}
	}
	if opt.forkPoint != nil {
		l.opt.forkPoint = nil // keeping it would keep the original's history in memory
		l.lastRequestID.Store(forkRequestIDBase)
	}

	// The cluster's log also goes into the history.
	callerLog := opt.Cluster.Log
	l.next.cluster.Log = func(text string) {
		l.input(&model.Remarked{Text: text})
		if callerLog != nil {
			callerLog(text)
		}
	}

	l.plain = l.next
	l.plain.controller.BrokerConfig = maps.Clone(l.next.controller.BrokerConfig)
	return l
}

// controllerConfig returns the config for the controllers of a lab without a scenario.
func controllerConfig(opt LabOptions) engine.Config {
	cfg := engine.DefaultConfig(labControllerID)
	opt.Given.Configure(&cfg)
	config.Restore(&cfg, opt.Settings)
	cfg.Fix = opt.Fix
	if opt.Protocol != model.NoIBP {
		cfg.IBP = opt.Protocol
	}
	if opt.KeepLeaders && !opt.Given.Overrides(config.AutoRebalance) {
		cfg.AutoRebalance = false
	}
	if opt.forkPoint == nil {
		return cfg
	}

	// The controllers that follow a fork have its config, but with the lab's static broker configs.
	// They neither repeat the original's registration nor depose another controller.
	forked := opt.forkPoint.fork.Engine.Config()
	forked.BrokerConfig = cfg.BrokerConfig
	forked.Registration = nil
	forked.TakeOver = false
	return forked
}

// run starts the cluster, the recording and the debugger session. If point is not nil, the session
// runs its fork instead of a new controller. After an error, the caller must close the lab.
func (l *Lab) run(ctx context.Context, point *forkPoint, report ScenarioReport) error {
	controller, err := l.startCluster(ctx)
	if err != nil {
		return err
	}
	header := journal.Header{Mode: frame.LabMode, Source: l.source(), ClusterID: l.cluster.ClusterID()}
	l.journal, err = createJournal(l.opt.Journal, header)
	if err != nil {
		return err
	}

	options := debugger.Options{
		Engine:           controller.engine,
		Env:              controller.environment,
		Mode:             frame.LabMode,
		Source:           l.source(),
		ForkOf:           l.opt.ForkOf,
		Address:          l.cluster.Addr(),
		Recorded:         []func(history.Record){l.recorded},
		StateChangeLog:   l.opt.StateChangeLog,
		Journal:          l.journal,
		Paused:           l.opt.Paused,
		Scenarios:        l.offeredScenarios(),
		Breakpoints:      l.opt.Time.Breakpoints,
		HistoryBytes:     l.opt.Time.HistoryBytes,
		Znodes:           l.znodes,
		LabClock:         l.clock,
		Refuses:          l.checkCommand,
		NotesAllCommands: report != nil,
	}
	if point == nil {
		l.session.Store(debugger.NewSession(options))
	} else if err := l.newForkSession(ctx, point, controller.environment, options); err != nil {
		return err
	}
	l.stopSession = runSession(ctx, l.Session())
	return nil
}

// newForkSession creates a session with point's fork in place of options.Engine, and prepares the
// cluster for that fork.
func (l *Lab) newForkSession(ctx context.Context, point *forkPoint, base *labEnvironment, options debugger.Options) error {
	environment := &forkEnvironment{labEnvironment: base}
	options.Engine = point.fork.Engine
	options.Env = environment
	options.Fork = point.fork
	options.Begun = true // the fork must not start again
	l.session.Store(debugger.NewSession(options))
	return environment.resume(ctx, point)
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
	l.stopSession()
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

// source returns the name of the cluster on the screen.
func (l *Lab) source() string {
	switch {
	case l.opt.OfPaste:
		return "generated from pasted output, here " + l.cluster.Addr()
	case l.opt.ForkOf != nil:
		return l.opt.ForkOf.String() + ", here " + l.cluster.Addr()
	}
	return l.cluster.Addr()
}

// recorded is called with each record that the session adds to its history.
func (l *Lab) recorded(r history.Record) {
	if l.opt.onRecord != nil {
		l.opt.onRecord(r)
	}
	if s := l.scenario.Load(); s != nil {
		s.onRecord(r)
	}
}

// runSession runs a session in the background. The result stops it and waits until it has ended.
func runSession(ctx context.Context, s *debugger.Session) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() { s.Run(ctx) })
	return func() {
		cancel()
		loop.Wait()
	}
}

// createJournal creates a recording with the given header, to which it adds kstate's version from
// opt. It returns nil if opt has no path.
func createJournal(opt journal.Options, header journal.Header) (*journal.Writer, error) {
	if opt.Path == "" {
		return nil, nil
	}
	header.Kstate = opt.Header.Kstate
	opt.Header = header
	return journal.Create(opt)
}

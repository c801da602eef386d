package app

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/env"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// noFaults explains why faults can't be injected without AllowFaults.
const noFaults = "to inject faults into a live cluster, start kstate control with --allow-faults"

// runResources are the parts of a Control that exist only once Run has started.
type runResources struct {
	end      context.CancelCauseFunc // makes Run return
	conns    *env.Live               // the controller's connections to ZooKeeper, brokers and clients
	admin    *admin.Administrator    // makes the operator's changes, over a connection of its own
	headless bool                    // there is no dashboard
	mirror   *mirror                 // the znodes that the dashboard shows; nil if headless
}

// Run stands by until it is asked to take over, and then acts as the controller. It resigns
// and returns when ctx is done or the dashboard callback (show) returns. It returns an error if the
// controller can't continue.
//
// If the callback is nil, there is no dashboard, and Run reports status changes through
// ControlOptions.Say.
func (c *Control) Run(ctx context.Context, show func(context.Context, Screen) error) error {
	defer func() { c.sayIfError(c.journal.Close()) }()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	c.end = cancel
	c.headless = show == nil
	c.admin = &admin.Administrator{Ctx: ctx, Engine: ownEngine{c}, Probe: c.opt.Probe, ProbeOff: c.opt.ProbeOff}
	defer c.admin.Close()

	if err := c.setUp(ctx); err != nil {
		return err
	}
	if err := c.announce(); err != nil || ctx.Err() != nil {
		c.stopping.Store(true)
		c.conns.Close()
		return err
	}
	go c.followSettings(ctx)
	return c.runController(ctx, show)
}

// setUp opens the audit log and the connections, and creates the controller's session.
func (c *Control) setUp(ctx context.Context) error {
	if err := c.openAuditLog(); err != nil {
		return err
	}
	if err := c.connect(ctx); err != nil {
		return err
	}
	status, _ := c.journal.Status()
	c.opt.Say(fmt.Sprintf("id %d, listening on %s", c.id, joinEndpoints(c.conns.Self())))
	c.opt.Say("recording to " + status.Path)

	if !c.headless {
		c.mirror = startMirror(ctx, c.opt.ZooKeeper, controllerPaths, ownEngine{c}.Settings)
	}
	c.session.Store(c.newSession())
	return nil
}

// runController runs the controller's session until the operator quits or ctx ends, and then steps down.
func (c *Control) runController(ctx context.Context, show func(context.Context, Screen) error) error {
	// The session must outlive ctx, because it has to resign.
	stopSession := runSession(context.WithoutCancel(ctx), c.Session())
	defer func() {
		stopSession()
		c.sayIfError(c.Session().FlushLog())
	}()

	// A terminal that has stopped reading can block this goroutine forever, so another one steps
	// down as soon as ctx ends.
	stepDownOnce := sync.OnceValue(c.stepDown)
	context.AfterFunc(ctx, func() { stepDownOnce() })

	displayErr := c.display(ctx, show)
	for _, line := range stepDownOnce() {
		c.opt.Say(line)
	}

	if displayErr != nil {
		return displayErr
	}
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return cause
	}
	return nil
}

// display shows the dashboard, or prints status changes if there is none. It returns when the
// operator quits or ctx ends.
func (c *Control) display(ctx context.Context, show func(context.Context, Screen) error) error {
	if c.headless {
		brokers := c.settings.survey.Load().brokers()
		newStatusPrinter(c.opt.Say, c.conns.Self(), brokers).run(ctx, c.Session().Frames())
		return nil
	}

	timeOpt := c.opt.Time
	timeOpt.controllerConfig = c.Session().Config
	timeOpt.poller = c.opt.Poller
	screen := withForks(ctx, c.withPlans(ctx, c.mirror), c.mirror.snapshot, timeOpt)
	return show(ctx, screen)
}

func (c *Control) sayIfError(err error) {
	if err != nil {
		c.opt.Say(err.Error())
	}
}

// openAuditLog opens the audit log. If it has no path and there is no state directory, the log goes
// next to the journal, so that --journal alone is enough.
func (c *Control) openAuditLog() (err error) {
	path := c.opt.AuditLog
	_, stateDirErr := config.StateDir()
	if path == "" && stateDirErr != nil {
		path = filepath.Join(filepath.Dir(c.opt.Journal.Path), "audit.log")
	}
	c.admin.Audit, err = admin.OpenAudit(path)
	return err
}

// connect connects to ZooKeeper and opens the listeners.
func (c *Control) connect(ctx context.Context) (err error) {
	c.conns, err = env.Dial(ctx, c.connectionOptions(ctx))
	if err != nil {
		return source.Unknown(err)
	}
	if err := makePersistentPaths(c.conns.Conn); err != nil {
		c.conns.Close()
		return err
	}

	// The operator's changes have a connection of their own, which allows the writes of admin mode.
	const dryRun = false
	settings := admin.Settings{Broker: c.opt.Settings.Given, ContextName: c.opt.Context}
	if err := c.admin.Connect(c.opt.ZooKeeper, settings, dryRun); err != nil {
		c.conns.Close()
		return err
	}
	if !c.headless {
		c.admin.WatchSavedOrders()
	}
	return nil
}

func (c *Control) connectionOptions(ctx context.Context) env.Options {
	settings := c.opt.Settings
	staticConfig := c.settings.current.Load().Engine.BrokerConfig
	zk := c.opt.ZooKeeper
	zk.Gate = zkwatch.Brokerless(c.id) // allows the writes of a controller that is not a broker
	zk.OnResend = c.resent

	opt := env.Options{
		ZooKeeper:      zk,
		ControllerID:   c.id,
		Listener:       settings.Engine.InterBrokerListener,
		Listeners:      c.opt.Listeners,
		BrokerConfig:   settings.Security,
		Rules:          c.opt.Rules,
		Rack:           settings.Rack,
		QueuedBytes:    settings.QueuedBytes,
		Relay:          true,
		Configs:        true,
		Unclean:        model.IsOn(c.brokerConfig[model.UncleanSetting]),
		UncleanStatic:  model.IsOn(staticConfig[model.UncleanSetting]),
		RequestTimeout: settings.RequestTimeout,
		OnInput:        func(in model.Input) { c.onInput(ctx, in) },
		OnFailure:      c.connectionFailed,
		NoAuthorizer:   func() bool { return c.settings.survey.Load().noAuthorizer() },
		TopicPolicy:    c.settings.topicPolicy,
	}
	if c.opt.Rules == nil && settings.Authorizer != "" {
		opt.Authorizer = &env.Authorizer{SuperUsers: settings.SuperUsers, EveryoneIfNone: settings.EveryoneIfNone}
	}
	if c.opt.AllowFaults {
		opt.Intercept = answerFaults{&c.callbacks}
	}
	return opt
}

// newSession creates the engine and its debugger session, but doesn't run them.
func (c *Control) newSession() *debugger.Session {
	self := c.conns.Self()
	cfg := c.settings.current.Load().Engine
	cfg.ID = c.id
	cfg.BrokerConfig = c.brokerConfig
	cfg.Self = &self
	cfg.RegisterForOldBrokers = true
	eng := engine.New(cfg)
	newcomers := c.conns.NewNewcomers() // sends metadata to brokers that start during a pause

	options := debugger.Options{
		Engine:          eng,
		Env:             &controlEnvironment{Live: c.conns, control: c, engine: eng, newcomers: newcomers},
		Mode:            frame.ControlMode,
		Source:          c.opt.ZooKeeper.Servers,
		Context:         c.opt.Context,
		StateChangeLog:  c.opt.StateChangeLog,
		Journal:         c.journal,
		DeadMan:         c.opt.DeadMan,
		Paused:          c.opt.Paused,
		ReadingTime:     c.opt.ReadingTime,
		ServeNewcomers:  newcomers.Serve,
		Dropping:        c.dropping,
		Dropped:         c.dropped,
		IsUnderWay:      c.isUnderWay,
		ElectsUncleanly: c.admin.ElectsUncleanly,
	}
	if !c.opt.AllowFaults {
		options.NoFaults = noFaults
	}
	if !c.headless {
		options.Znodes = c.mirror.znodes
		options.ShowStandIn = c.mirror.showStandIn
		options.AuditMarkers = c.auditMarkers
		options.HistoryBytes = c.opt.Time.HistoryBytes
		options.Breakpoints = c.opt.Time.Breakpoints
	}
	return debugger.NewSession(options)
}

// joinEndpoints returns b's endpoints, separated by commas.
func joinEndpoints(b model.Broker) string {
	var endpoints []string
	for _, e := range b.Endpoints {
		endpoints = append(endpoints, e.String())
	}
	return strings.Join(endpoints, ",")
}

package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/kafka/security"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/zkwatch"
)

// noFaults explains why faults can't be injected without AllowFaults.
const noFaults = "to inject faults into a live cluster, start kstate control with --allow-faults"

// ControlOptions specifies the cluster that kstate controls and configures its controller.
type ControlOptions struct {
	ZooKeeper    zkwatch.Options // how to connect; the Control sets Gate
	Context      string          // see model.Frame
	ClusterFlags string          // the flags that name the cluster in suggested commands; each begins with a space

	Settings    *config.Controller
	Listeners   []env.Listener  // where brokers and clients reach the controller
	Rules       *security.Rules // who may do what; nil to use the authorizer from Settings
	ID          int32           // the controller's ID; if negative, the first free one from 1000 on
	TakeOver    bool            // become the controller even if there is one
	Paused      bool            // pause after the takeover
	AllowFaults bool

	Time   TimeOptions      // used only with a dashboard
	Poller *analysis.Poller // queries the brokers for the dashboard; may be nil
	Probe  *probe.Prober    // queries the brokers for plans; may be nil

	AuditLog       string        // see admin.OpenAudit
	DeadMan        time.Duration // how long the controller may be paused without a command
	ReadingTime    time.Duration // see debugger.Options
	StateChangeLog io.Writer
	Journal        journal.Options // the default Path is a file in StateDir; the Control sets Header

	// Say receives the messages for an operator who doesn't see the dashboard, for example before
	// it opens.
	Say func(string)
	// ResumeOnBrokerDeath ends a pause at once when a broker that has replicas dies.
	ResumeOnBrokerDeath bool
	// MinTimeout raises the timeouts at the end of a term, so that a test does not depend on the machine's speed.
	MinTimeout time.Duration
}

// A Control runs kstate as the controller of a real Kafka cluster.
//
// While it runs, it is either on standby, waiting to win the controller election, or in a term,
// which is a period during which it is the controller. It can switch between the two any number of
// times. The files named control_*.go each implement one aspect of it.
type Control struct {
	callbacks
	opt ControlOptions

	// These fields are set by NewControl.
	id           int32
	clusterID    string
	brokerConfig map[string]string // the static config, plus the dynamic config for this ID
	journal      *journal.Writer

	// These fields are set when Run starts.
	conns    *env.Live               // the controller's connections to ZooKeeper, brokers and clients
	admin    *admin.Administrator    // makes the operator's changes, over a connection of its own
	end      context.CancelCauseFunc // makes Run return
	headless bool                    // there is no dashboard
	znodes   func() model.Znodes     // nil if headless

	// The controller's life cycle.
	term     atomic.Pointer[term] // nil on standby
	hadTerm  atomic.Bool          // kstate has been the controller, so its ID may have replicas
	stopping atomic.Bool          // Run is about to return

	settings clusterSettings
	traffic  brokerTraffic
	drops    dropState

	mu               sync.Mutex
	reportedFailures map[string]bool // the kinds of failures that reportFailure has reported
	plansUnderWay    []uint64        // the numbers of the confirmed plans that have not ended
}

// NewControl prepares kstate to control a real cluster. It checks that the cluster can use a
// ZooKeeper-mode controller and chooses a controller ID. It also creates the journal, and creates
// the chroot if necessary. The caller must call Run next.
func NewControl(ctx context.Context, opt ControlOptions) (*Control, error) {
	c := &Control{
		opt: opt,
		settings: clusterSettings{
			given:     opt.Settings,
			listeners: opt.Listeners,
			ownRules:  opt.Rules != nil,
			wake:      make(chan struct{}, 1),
		},
		traffic: brokerTraffic{deniedSince: map[int32]time.Time{}},
	}
	c.settings.survey.Store(&brokerSurvey{})

	clusterID, err := c.prepare(ctx)
	if err != nil {
		return nil, err
	}
	c.clusterID = clusterID

	if opt.Journal.Path == "" {
		opt.Journal.Path, err = defaultJournalPath(opt.ZooKeeper.Servers, c.id)
		if err != nil {
			return nil, err
		}
	}
	header := journal.Header{Mode: model.ControlMode, Source: opt.ZooKeeper.Servers, ClusterID: clusterID}
	c.journal, err = createJournal(opt.Journal, header)
	if err != nil {
		return nil, fmt.Errorf("control mode requires a journal: %w", err)
	}
	return c, nil
}

// Run takes part in the controller election and acts as the controller whenever it wins. It resigns
// and returns when ctx is done or the dashboard callback (show) returns. It returns an error if the
// controller can't continue.
//
// If the callback is nil, there is no dashboard, and Run reports status changes through
// ControlOptions.Say.
func (c *Control) Run(ctx context.Context, show func(context.Context, Screen) error) error {
	defer func() {
		if err := c.journal.Close(); err != nil {
			c.opt.Say(err.Error())
		}
	}()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	c.end = cancel
	c.headless = show == nil

	c.admin = &admin.Administrator{Ctx: ctx, Engine: ownEngine{c}, Probe: c.opt.Probe}
	defer c.admin.Close()
	if err := c.openAuditLog(); err != nil {
		return err
	}
	if err := c.connect(ctx); err != nil {
		return err
	}
	self := c.conns.Self()
	status, _ := c.journal.Status()
	c.opt.Say(fmt.Sprintf("id %d, listening on %s", c.id, joinEndpoints(self)))
	c.opt.Say("recording to " + status.Path)

	var znodes *mirror // only a dashboard needs it
	if !c.headless {
		znodes = startMirror(ctx, c.opt.ZooKeeper, controllerPaths, ownEngine{c}.Settings)
		c.znodes = znodes.znodes
	}
	session := c.newSession(self)
	if err := c.announce(); err != nil || ctx.Err() != nil {
		c.stopping.Store(true)
		c.conns.Close()
		return err
	}
	go c.followSettings(ctx)

	// The session must outlive ctx, because it has to resign.
	stopSession := runSession(context.WithoutCancel(ctx), session)
	defer func() {
		stopSession()
		if err := session.FlushLog(); err != nil {
			c.opt.Say(err.Error())
		}
	}()

	// A terminal that has stopped reading can block this goroutine forever, so another one steps
	// down as soon as ctx ends.
	stepDown := sync.OnceValue(c.stepDown)
	context.AfterFunc(ctx, func() { stepDown() })

	var err error
	if c.headless {
		printer := newStatusPrinter(c.opt.Say, self, c.settings.survey.Load().brokers())
		printer.run(ctx, session.Frames())
	} else {
		err = show(ctx, c.screen(ctx, znodes))
	}
	for _, line := range stepDown() {
		c.opt.Say(line)
	}

	if err != nil {
		return err
	}
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return cause
	}
	return nil
}

// screen returns the Screen for the dashboard, with plans, history and simulated copies.
func (c *Control) screen(ctx context.Context, znodes *mirror) Screen {
	opt := c.opt.Time
	opt.controllerConfig = c.Session().Config
	opt.poller = c.opt.Poller
	return withForks(ctx, c.withPlans(ctx, znodes), znodes.snapshot, opt)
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

	// The operator's changes have a connection of their own, with the gate of admin mode.
	const dryRun = false
	settings := admin.Settings{Broker: c.opt.Settings.Given, Context: c.opt.Context}
	if err := c.admin.Connect(c.opt.ZooKeeper, settings, dryRun); err != nil {
		c.conns.Close()
		return err
	}
	if !c.headless {
		c.admin.FollowOrders()
	}
	return nil
}

func (c *Control) connectionOptions(ctx context.Context) env.Options {
	settings := c.opt.Settings
	staticConfig := c.settings.current.Load().Engine.BrokerConfig
	zk := c.opt.ZooKeeper
	zk.Gate = zkwatch.Outsider(c.id)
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
func (c *Control) newSession(self model.Broker) *debugger.Session {
	cfg := c.settings.current.Load().Engine
	cfg.ID = c.id
	cfg.BrokerConfig = c.brokerConfig
	cfg.Self = &self
	cfg.RegisterForOldBrokers = true
	eng := engine.New(cfg)
	newcomers := c.conns.NewNewcomers()

	options := debugger.Options{
		Engine:              eng,
		Env:                 &controlEnvironment{Live: c.conns, control: c, engine: eng, newcomers: newcomers},
		Mode:                model.ControlMode,
		Source:              c.opt.ZooKeeper.Servers,
		Context:             c.opt.Context,
		StateChangeLog:      c.opt.StateChangeLog,
		Journal:             c.journal,
		DeadMan:             c.opt.DeadMan,
		Paused:              c.opt.Paused,
		ResumeOnBrokerDeath: c.opt.ResumeOnBrokerDeath,
		ReadingTime:         c.opt.ReadingTime,
		ServeNewcomers:      newcomers.Serve,
		Dropping:            c.dropping,
		Dropped:             c.dropped,
		IsUnderWay:          c.isUnderWay,
		ElectsUncleanly:     c.admin.ElectsUncleanly,
	}
	if !c.opt.AllowFaults {
		options.NoFaults = noFaults
	}
	if !c.headless {
		options.Znodes = c.znodes
		options.HistoryBytes = c.opt.Time.HistoryBytes
		options.Breakpoints = c.opt.Time.Breakpoints
	}

	session := debugger.NewSession(options)
	c.session.Store(session)
	return session
}

// joinEndpoints returns b's endpoints, separated by commas.
func joinEndpoints(b model.Broker) string {
	var endpoints []string
	for _, e := range b.Endpoints {
		endpoints = append(endpoints, e.String())
	}
	return strings.Join(endpoints, ",")
}

// maxClusterNameLength limits the part of a journal's file name that names the cluster.
const maxClusterNameLength = 150

// unsafeInFileName matches the characters that are replaced in a journal's file name, such as the
// colon and the slash of "zk1:2181/kafka".
var unsafeInFileName = regexp.MustCompile(`[^a-zA-Z0-9.-]`)

// defaultJournalPath returns the path of the journal for the given cluster and controller ID. It
// creates the journal's directory if necessary.
func defaultJournalPath(cluster string, id int32) (string, error) {
	dir, err := config.StateDir()
	if err != nil {
		return "", errors.New("control mode requires a journal, but XDG_STATE_HOME and HOME are not set; pass --journal FILE")
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("control mode requires a journal: %w; %s, or pass --journal FILE", err, config.StateDirHint)
	}

	name := unsafeInFileName.ReplaceAllString(cluster, "_")
	name = name[:min(len(name), maxClusterNameLength)]
	return filepath.Join(dir, fmt.Sprintf("control-%s-%d.journal", name, id)), nil
}

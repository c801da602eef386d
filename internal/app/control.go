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
	ZooKeeper      zkwatch.Options // how to connect; Gate is set here
	Context        string          // see model.Frame
	ClusterFlags   string          // name the cluster in suggested commands; each begins with a space
	Settings       *config.Controller
	Listeners      []env.Listener  // where brokers and clients reach the controller
	Rules          *security.Rules // who may do what; nil to use the authorizer from Settings
	ID             int32           // if negative, the first free id from 1000 on
	TakeOver       bool            // become controller even if there is one
	Paused         bool            // pause after the takeover
	AllowFaults    bool
	Time           TimeOptions      // only with a screen
	Poller         *analysis.Poller // asks the brokers for the screen; may be nil
	Probe          *probe.Prober    // asks them for plans; may be nil
	AuditLog       string           // see admin.OpenAudit
	DeadMan        time.Duration    // how long the controller may be paused without a command
	ReadingTime    time.Duration    // see debugger.Options
	StateChangeLog io.Writer
	Journal        journal.Options // the default Path is a file in StateDir; the Header is set here
	// Say gets the messages for an operator who doesn't see the screen, for example before
	// it opens.
	Say func(string)
	// ResumeOnBrokerDeath ends a pause at once when a broker that has replicas dies.
	ResumeOnBrokerDeath bool
	// MinTimeout raises the timeouts at the end of a term, so that a test does not depend on the machine's speed.
	MinTimeout time.Duration
}

// A Control runs kstate as the controller of a real Kafka cluster.
type Control struct {
	callbacks
	opt          ControlOptions
	id           int32
	clusterID    string
	brokerConfig map[string]string // with what ZooKeeper has for this id
	journal      *journal.Writer
	conns        *env.Live
	admin        *admin.Administrator
	settings     clusterSettings
	term         atomic.Pointer[term] // nil on standby
	hadTerm      atomic.Bool          // it has had a term
	stopping     atomic.Bool          // Run is about to return
	drops        dropState
	traffic      brokerTraffic
	end          context.CancelCauseFunc // makes Run return
	headless     bool
	znodes       func() model.Znodes // nil if headless

	mu            sync.Mutex
	failures      map[string]bool // the kinds of failures that were reported
	plansUnderWay []uint64        // the confirmed plans that have not ended
}

// NewControl prepares kstate to control a real cluster. It checks that the cluster can use a
// ZooKeeper-mode controller and chooses a controller ID. It also creates the journal, and creates
// the chroot if necessary. The caller must call Run next.
func NewControl(ctx context.Context, opt ControlOptions) (*Control, error) {
	c := &Control{opt: opt, settings: clusterSettings{given: opt.Settings, listeners: opt.Listeners, ownRules: opt.Rules != nil, wake: make(chan struct{}, 1)}}
	c.settings.survey.Store(&brokerSurvey{})
	c.traffic.deniedSince = map[int32]time.Time{}
	clusterID, err := c.prepare(ctx)
	if err != nil {
		return nil, err
	}
	if c.clusterID = clusterID; opt.Journal.Path == "" {
		if opt.Journal.Path, err = defaultJournalPath(opt.ZooKeeper.Servers, c.id); err != nil {
			return nil, err
		}
	}
	c.journal, err = createJournal(opt.Journal, journal.Header{Mode: model.ControlMode, Source: opt.ZooKeeper.Servers, ClusterID: clusterID})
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
	var znodes *mirror // only a screen needs it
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
	stop := runSession(context.WithoutCancel(ctx), session) // it must still run after ctx has ended, to resign
	defer func() {
		stop()
		if err := session.FlushLog(); err != nil {
			c.opt.Say(err.Error())
		}
	}()
	stepDown := sync.OnceValue(c.stepDown)
	context.AfterFunc(ctx, func() { stepDown() }) // a terminal that does not read can hold this goroutine for ever
	var err error
	if c.headless {
		newStatusPrinter(c.opt.Say, self, c.settings.survey.Load().brokers()).run(ctx, session.Frames())
	} else {
		opt := c.opt.Time
		opt.controllerConfig, opt.poller = session.Config, c.opt.Poller
		err = show(ctx, withForks(ctx, c.withPlans(ctx, znodes), znodes.snapshot, opt))
	}
	for _, line := range stepDown() {
		c.opt.Say(line)
	}
	if why := context.Cause(ctx); err == nil && why != nil && !errors.Is(why, context.Canceled) {
		err = why
	}
	return err
}

func (c *Control) openAuditLog() (err error) {
	path := c.opt.AuditLog
	if _, noHome := config.StateDir(); path == "" && noHome != nil { // --journal alone has always been enough
		path = filepath.Join(filepath.Dir(c.opt.Journal.Path), "audit.log")
	}
	c.admin.Audit, err = admin.OpenAudit(path)
	return err
}

// connect connects to ZooKeeper and opens the listeners.
func (c *Control) connect(ctx context.Context) error {
	s, static := c.opt.Settings, c.settings.current.Load().Engine.BrokerConfig
	zk := c.opt.ZooKeeper
	zk.Gate, zk.OnResend = zkwatch.Outsider(c.id), c.resent
	opt := env.Options{ZooKeeper: zk, ControllerID: c.id, Listener: s.Engine.InterBrokerListener, Listeners: c.opt.Listeners, BrokerConfig: s.Security, Rules: c.opt.Rules,
		Rack: s.Rack, QueuedBytes: s.QueuedBytes, Relay: true, Configs: true, Unclean: model.IsOn(c.brokerConfig[model.UncleanSetting]), UncleanStatic: model.IsOn(static[model.UncleanSetting]),
		RequestTimeout: s.RequestTimeout, OnInput: func(in model.Input) { c.onInput(ctx, in) }, OnFailure: c.connectionFailed}
	opt.NoAuthorizer = func() bool { return c.settings.survey.Load().noAuthorizer() }
	if c.opt.Rules == nil && s.Authorizer != "" {
		opt.Authorizer = &env.Authorizer{SuperUsers: s.SuperUsers, EveryoneIfNone: s.EveryoneIfNone}
	}
	if c.opt.AllowFaults {
		opt.Intercept = answerFaults{&c.callbacks}
	}
	var err error
	if c.conns, err = env.Dial(ctx, opt); err != nil {
		return source.Unknown(err)
	}
	err = makePersistentPaths(c.conns.Conn)
	if err == nil { // the operator's changes have a connection of their own, with the gate of admin mode
		err = c.admin.Connect(c.opt.ZooKeeper, admin.Settings{Broker: s.Given, Context: c.opt.Context}, false)
	}
	if err != nil {
		c.conns.Close()
		return err
	}
	if !c.headless {
		c.admin.FollowOrders()
	}
	return nil
}

func (c *Control) newSession(self model.Broker) *debugger.Session {
	cfg := c.settings.current.Load().Engine
	cfg.ID, cfg.BrokerConfig, cfg.Self, cfg.RegisterForOldBrokers = c.id, c.brokerConfig, &self, true
	eng := engine.New(cfg)
	newcomers := c.conns.NewNewcomers()
	environment := &controlEnvironment{c.conns, c, eng, newcomers}
	options := debugger.Options{Engine: eng, Env: environment, Mode: model.ControlMode, Source: c.opt.ZooKeeper.Servers, Context: c.opt.Context,
		StateChangeLog: c.opt.StateChangeLog, Journal: c.journal, NoFaults: noFaults, DeadMan: c.opt.DeadMan, Paused: c.opt.Paused}
	options.ResumeOnBrokerDeath = c.opt.ResumeOnBrokerDeath
	options.ReadingTime = c.opt.ReadingTime
	options.ServeNewcomers = newcomers.Serve
	options.Dropping = c.dropping
	options.Dropped = c.dropped
	options.IsUnderWay = c.isUnderWay
	options.ElectsUncleanly = c.admin.ElectsUncleanly
	if c.opt.AllowFaults {
		options.NoFaults = ""
	}
	if !c.headless {
		options.Znodes, options.HistoryBytes, options.Breakpoints = c.znodes, c.opt.Time.HistoryBytes, c.opt.Time.Breakpoints
	}
	s := debugger.NewSession(options)
	c.session.Store(s)
	return s
}

// controlEnvironment is the debugger.Environment for control mode. It notifies the Control of the
// controller's activity and ends control mode if the controller can't continue.
type controlEnvironment struct {
	*env.Live
	control   *Control
	engine    *engine.Engine
	newcomers *env.Newcomers
}

// Perform implements debugger.Environment.
func (e *controlEnvironment) Perform(s model.Step) model.Result {
	if joinsElection(s) && !e.control.awaitFitness() {
		return model.Result{At: time.Now().UnixMilli(), Code: model.CodeSessionExpired} // kstate is about to close it
	}
	if send, ok := s.(*model.Send); ok {
		e.newcomers.Sent(send)
	}
	return e.Live.Perform(s)
}

// joinsElection tells whether a step claims a vacant /controller.
func joinsElection(s model.Step) bool {
	call, ok := s.(*model.Call)
	return ok && len(call.Ops) > 0 && call.Ops[0].Kind == model.OpCreate && call.Ops[0].Path == model.ControllerPath
}

// EventEnded implements debugger.Environment.
func (e *controlEnvironment) EventEnded(ev model.Event, v *model.View, active bool) {
	e.Live.EventEnded(ev, v, active)
	e.newcomers.EventEnded(v, active)
	e.control.updateTerm(active, e.engine.Epoch())
	if _, brokers := ev.(*model.BrokerChange); brokers {
		sendLatest(e.control.settings.wake, struct{}{})
	}
	if why := fatalError(e.engine); why != nil {
		e.control.end(why)
	}
}

// fatalError returns why the controller can't go on, or nil.
func fatalError(e *engine.Engine) error {
	if err := e.Disqualified(); err != nil {
		return fmt.Errorf("resigned as the controller: %w", err)
	}
	err := e.TakeoverError()
	switch engine.ExceptionClass(err) {
	case "", "ControllerMovedException", "SessionExpiredException", "ConnectionLossException":
		return nil
	}
	return fmt.Errorf("no controller can start on this tree, so kstate resigned: %w", err)
}

// maxFailures is how many kinds of failures are reported.
const maxFailures = 50

var digits = regexp.MustCompile(`[0-9]+`)

// connectionFailed leaves out the failures that closing the connections causes.
func (c *Control) connectionFailed(err error) {
	if !c.stopping.Load() {
		c.reportFailure(err)
	}
}

// reportFailure reports a problem with a connection to a broker or client. It reports each kind
// only once, because failing attempts can repeat many times a second.
func (c *Control) reportFailure(err error) {
	text := err.Error()
	kind := digits.ReplaceAllString(text, "#")
	c.mu.Lock()
	said := c.failures[kind] || len(c.failures) >= maxFailures
	if !said {
		if c.failures == nil {
			c.failures = map[string]bool{}
		}
		c.failures[kind] = true
	}
	c.mu.Unlock()
	if said {
		return
	}
	c.input(&model.Remarked{Text: text})
	if c.headless {
		go c.opt.Say(text) // the caller may be a channel to a broker, which a stopped terminal must not hold
	}
}

func joinEndpoints(b model.Broker) string {
	var out []string
	for _, e := range b.Endpoints {
		out = append(out, e.String())
	}
	return strings.Join(out, ",")
}

// defaultJournalPath is the default path of a controller's recording. It depends on the cluster
// and the id.
func defaultJournalPath(cluster string, id int32) (string, error) {
	dir, err := config.StateDir()
	if err != nil {
		return "", errors.New("control mode requires a journal, but XDG_STATE_HOME and HOME are not set; pass --journal FILE")
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("control mode requires a journal: %w; %s, or pass --journal FILE", err, config.StateDirHint)
	}
	name := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, cluster)
	return filepath.Join(dir, fmt.Sprintf("control-%s-%d.journal", name[:min(len(name), 150)], id)), nil
}

package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab/broker"
	"kstate/internal/lab/script"
	"kstate/model"
)

// A ScenarioReport is notified of a scenario's progress. Its methods are never called concurrently.
type ScenarioReport interface {
	Record(model.Record) // from the controller's history
	Begin(script.Line)
	End(script.Outcome)
}

// PlayScenario runs the setup of opt.Scenario in a new lab and returns the number of failed
// expectations. If the solution flag is set, it also runs the scenario's solution and checks that
// the goal is reached.
func PlayScenario(ctx context.Context, opt LabOptions, solution bool, report ScenarioReport) (failed int, err error) {
	l, err := startLab(ctx, opt, report)
	if err != nil {
		return 0, err
	}
	defer l.Close()
	s := opt.Scenario
	parts := [][]script.Line{s.Start}
	if solution {
		parts = append(parts, s.Solution, eventually(s.Reached))
	}
	for _, lines := range parts {
		n, err := l.scenario.Load().play(ctx, lines)
		failed += n
		if err != nil {
			return failed, err
		}
	}
	return failed, nil
}

// AwaitSetup waits for the scenario's setup script to finish. If any line of the script failed, it
// returns an error that identifies the first such line.
func (l *Lab) AwaitSetup() (err error) {
	r := l.scenario.Load()
	if r == nil {
		return nil
	}
	r.setup.Wait()
	r.note(func() {
		if r.now.Failed != "" {
			err = fmt.Errorf("the setup of scenario %s has failed at %s", r.scenario.Name, r.now.Failed)
		}
	})
	return err
}

// eventually makes the expectations of a goal wait until they are true.
func eventually(lines []script.Line) []script.Line {
	var out []script.Line
	for _, l := range lines {
		if e, ok := l.Do.(*script.Expect); ok {
			x := *e
			x.Eventually = true
			l.Do = &x
		}
		out = append(out, l)
	}
	return out
}

// CheckScenario returns an error if the scenario's controller settings or inter-broker protocol
// version are invalid.
func CheckScenario(s *script.Scenario) error { return applySettings(s, &engine.Config{}) }

func applySettings(s *script.Scenario, cfg *engine.Config) error {
	for i, c := range s.Settings {
		if _, err := config.Change(cfg, c); err != nil {
			return fmt.Errorf("%s:%d: set: %w", s.Name, s.SettingLine(i), err)
		}
	}
	if s.Protocol == "" {
		return nil
	}
	ibp, err := model.ParseInterBrokerProtocol(s.Protocol)
	cfg.IBP = ibp
	return err
}

// prepareScenario configures the cluster and the controller for the scenario.
func (l *Lab) prepareScenario(s *script.Scenario, report ScenarioReport) error {
	l.config = engine.DefaultConfig(labControllerID)
	l.config.Fix = l.opt.Fix
	l.config.AutoRebalance = false // it would interfere; a scenario that needs it turns it on
	if err := applySettings(s, &l.config); err != nil {
		return err
	}
	c := &l.opt.Cluster
	c.Brokers, c.Topics, c.NoTopics = s.Brokers, s.Topics, s.Topics == nil
	c.Records = int64(s.Records)
	c.SessionTimeout, c.BuryAfter = s.Time(script.SessionTime), s.Time(script.BuryTime)
	c.Setup = func(id int32, set *broker.Settings) { setBroker(s, id, set) }
	l.scenario.Store(newScenarioRunner(l, s, report))
	return nil
}

// offeredScenarios are the scenarios that the operator can start. A lab with data of its own has none.
func (l *Lab) offeredScenarios() (list []model.Scenario) {
	if l.opt.Cluster.Znodes != nil || l.opt.Cluster.DataDir != "" {
		return nil
	}
	for _, name := range script.Names() {
		if s, err := script.Shipped(name); err == nil {
			list = append(list, model.Scenario{Name: name, Title: s.Title})
		}
	}
	return list
}

func setBroker(s *script.Scenario, id int32, set *broker.Settings) {
	set.CatchUp, set.ReplicaLagTime, set.FileDeleteDelay = s.Time(script.CatchUpTime), s.Time(script.LagTime), s.Time(script.FileDeleteTime)
	set.CatchUpJitter, set.ClientListener = set.CatchUp/4, s.ClientListener
	protocol := s.Protocol
	for _, x := range s.Special {
		if x.Broker != id {
			continue
		}
		set.Rack, set.LogDirs = x.Rack, x.LogDirs
		if x.Protocol != "" {
			protocol = x.Protocol
		}
	}
	if protocol != "" {
		set.InterBrokerProtocol, _ = model.ParseInterBrokerProtocol(protocol) // the parser has already checked it
	}
}

// A scenarioRunner runs a scenario in a lab and tracks its progress.
type scenarioRunner struct {
	lab      *Lab
	scenario *script.Scenario
	report   ScenarioReport // may be nil
	telling  sync.Mutex     // held while the report gets a call
	setup    sync.WaitGroup // running while the situation is set up
	cancel   context.CancelFunc

	mu      sync.Mutex
	witness *script.Witness
	now     model.Scenario // without the goals
	// settingUp lasts until the operator's turn. Reports up to the notice setUpAt are the script's.
	settingUp bool
	setUpAt   uint64
}

func newScenarioRunner(l *Lab, s *script.Scenario, report ScenarioReport) *scenarioRunner {
	r := &scenarioRunner{lab: l, scenario: s, report: report, cancel: func() {}}
	r.reset()
	return r
}

// reset forgets all progress.
func (r *scenarioRunner) reset() {
	s := r.scenario
	r.mu.Lock()
	defer r.mu.Unlock()
	r.witness = script.NewWitness(s)
	r.now = model.Scenario{Name: s.Name, Title: s.Title, Goal: s.Goal, Teaches: s.Teaches, Hints: s.Hints}
	for _, l := range s.Solution {
		r.now.Solution = append(r.now.Solution, l.Do.String())
	}
}

// begin sets up the situation in the background.
func (r *scenarioRunner) begin(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	r.note(func() { r.cancel, r.settingUp = cancel, true }) // the lab may be closed during a reset
	r.setup.Go(func() {
		if _, err := r.lab.Session().Execute(ctx, model.ClearFault{}); err != nil { // returns only when a reset has finished
			return
		}
		failed, err := r.play(ctx, r.scenario.Start) // r.now has the failures
		r.lab.Session().Frame(ctx)                   // so that status sees the last notice; without a frame there is none to hide
		r.note(func() { r.now.Ready, r.settingUp = failed == 0 && err == nil && ctx.Err() == nil, false })
	})
}

// stop stops setting up the situation and waits until that has ended.
func (r *scenarioRunner) stop() {
	r.note(func() { r.cancel() })
	r.setup.Wait()
}

func (r *scenarioRunner) note(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

// play runs some lines and returns how many expectations failed.
func (r *scenarioRunner) play(ctx context.Context, lines []script.Line) (failed int, err error) {
	defer r.note(func() { r.now.Doing = "" })
	p := script.Runner{Stage: debugger.ScenarioStage{Session: r.lab.Session()}, See: r, Clock: r.lab.clock, Patience: r.scenario.Time(script.PatienceTime),
		Begin: func(l script.Line) {
			r.note(func() { r.now.Doing = l.Do.String() })
			r.tell(func() { r.report.Begin(l) })
		},
		Tell: func(o script.Outcome) {
			if o.Failed {
				r.note(func() {
					r.now.Failed = cmp.Or(r.now.Failed, fmt.Sprintf("line %d: %s: %s", o.Line.Number, o.Line.Do, o.Text))
				})
			}
			r.tell(func() { r.report.End(o) })
		}}
	return p.Run(ctx, lines)
}

func (r *scenarioRunner) tell(what func()) {
	if r.report == nil {
		return
	}
	r.telling.Lock()
	defer r.telling.Unlock()
	what()
}

// record gets every record of the session.
func (r *scenarioRunner) record(x model.Record) {
	r.seen().Record(x)
	r.tell(func() { r.report.Record(x) })
}

func (r *scenarioRunner) seen() *script.Witness {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.witness
}

// status is the progress of the scenario, as far as a frame shows it. It takes the reports about the
// setup out of the frame's notices: they answer commands that the operator never gave.
func (r *scenarioRunner) status(f *model.Frame) *model.Scenario {
	goals, all := script.Goals(r.scenario.Reached, f, frameSurroundings{r})
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.settingUp {
		r.setUpAt = f.Notices.Seq()
	}
	f.Notices = slices.DeleteFunc(slices.Clone(f.Notices), func(n model.Notice) bool { return n.Seq <= r.setUpAt && n.Level < model.Warn })
	r.now.Reached = r.now.Reached || r.now.Ready && all
	out := r.now
	out.Goals = goals
	return &out
}

// Seen implements script.Surroundings.
func (r *scenarioRunner) Seen(q script.Question) bool { return r.seen().Seen(q) }

// Znode implements script.Surroundings.
func (r *scenarioRunner) Znode(path string) model.Znode {
	if cluster := r.lab.Cluster(); cluster != nil {
		return cluster.Read(path)
	}
	return model.Znode{Path: path, Err: "the lab is not running"}
}

// frameSurroundings is the script.Surroundings used to evaluate a scenario's goals while a frame is
// being built. It never waits for ZooKeeper.
type frameSurroundings struct{ *scenarioRunner }

// Znode implements script.Surroundings.
func (r frameSurroundings) Znode(path string) model.Znode {
	if cluster := r.lab.Cluster(); cluster != nil {
		return cluster.Peek(path)
	}
	return model.Znode{Path: path, Err: "the lab is not running"}
}

// Disk implements script.Surroundings.
func (r *scenarioRunner) Disk(id int32) []model.LogDir {
	if cluster := r.lab.Cluster(); cluster != nil {
		return cluster.Disk(id)
	}
	return nil
}

// LogEnd implements script.Surroundings.
func (r *scenarioRunner) LogEnd(replica model.Replica) (int64, bool) {
	if cluster := r.lab.Cluster(); cluster != nil {
		if b := cluster.Cluster().Broker(replica.Broker); b != nil {
			return b.LogEnd(replica.TopicPartition)
		}
	}
	return 0, false
}

// Writable implements script.Surroundings.
func (r *scenarioRunner) Writable(tp model.TopicPartition) error {
	if cluster := r.lab.Cluster(); cluster != nil {
		return cluster.Cluster().Writable(tp)
	}
	return errors.New("the lab is not running")
}

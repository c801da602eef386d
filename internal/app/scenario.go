package app

import (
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

// eventually returns a copy of lines in which each expectation waits until it is true.
func eventually(lines []script.Line) []script.Line {
	lines = slices.Clone(lines)
	for i, line := range lines {
		if expect, ok := line.Do.(*script.Expect); ok {
			waiting := *expect
			waiting.Eventually = true
			lines[i].Do = &waiting
		}
	}
	return lines
}

// AwaitSetup waits for the scenario's setup script to finish. If any line of the script failed, it
// returns an error that identifies the first such line.
func (l *Lab) AwaitSetup() error {
	r := l.scenario.Load()
	if r == nil {
		return nil
	}
	r.setup.Wait()

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.progress.Failed != "" {
		return fmt.Errorf("the setup of scenario %s has failed at %s", r.scenario.Name, r.progress.Failed)
	}
	return nil
}

// CheckScenario returns an error if the scenario's controller settings or inter-broker protocol
// version are invalid.
func CheckScenario(s *script.Scenario) error { return applySettings(s, &engine.Config{}) }

// prepareScenario configures the lab's next cluster and controller for s. The report may be nil.
func (l *Lab) prepareScenario(s *script.Scenario, report ScenarioReport) error {
	l.next.controller = engine.DefaultConfig(labControllerID)
	l.next.controller.Fix = l.opt.Fix
	l.next.controller.AutoRebalance = false // it would interfere; a scenario that needs it turns it on
	if err := applySettings(s, &l.next.controller); err != nil {
		return err
	}

	cluster := &l.next.cluster
	cluster.Brokers = s.Brokers
	cluster.Topics = s.Topics
	cluster.NoTopics = s.Topics == nil
	cluster.Records = int64(s.Records)
	cluster.SessionTimeout = s.Time(script.SessionTime)
	cluster.BuryAfter = s.Time(script.BuryTime)
	cluster.Setup = func(id int32, settings *broker.Settings) { applyBrokerSettings(s, id, settings) }

	l.scenario.Store(newScenarioRunner(l, s, report))
	return nil
}

// applySettings applies the scenario's controller settings to cfg.
func applySettings(s *script.Scenario, cfg *engine.Config) (err error) {
	for i, change := range s.Settings {
		if _, err := config.Change(cfg, change); err != nil {
			return fmt.Errorf("%s:%d: set: %w", s.Name, s.SettingLine(i), err)
		}
	}
	if s.Protocol != "" {
		cfg.IBP, err = model.ParseInterBrokerProtocol(s.Protocol)
	}
	return err
}

// applyBrokerSettings applies the scenario's settings for all brokers, and those for broker id.
func applyBrokerSettings(s *script.Scenario, id int32, settings *broker.Settings) {
	settings.CatchUp = s.Time(script.CatchUpTime)
	settings.CatchUpJitter = settings.CatchUp / 4
	settings.ReplicaLagTime = s.Time(script.LagTime)
	settings.FileDeleteDelay = s.Time(script.FileDeleteTime)
	settings.ClientListener = s.ClientListener

	protocol := s.Protocol
	for _, special := range s.Special {
		if special.Broker != id {
			continue
		}
		settings.Rack = special.Rack
		settings.LogDirs = special.LogDirs
		if special.Protocol != "" {
			protocol = special.Protocol
		}
	}
	if protocol != "" {
		settings.InterBrokerProtocol, _ = model.ParseInterBrokerProtocol(protocol) // the parser has already checked it
	}
}

// offeredScenarios returns the scenarios that the operator can start. A lab with data of its own
// offers none.
func (l *Lab) offeredScenarios() (list []model.Scenario) {
	if l.next.cluster.Znodes != nil || l.next.cluster.DataDir != "" {
		return nil
	}
	for _, name := range script.Names() {
		if s, err := script.Shipped(name); err == nil {
			list = append(list, model.Scenario{Name: name, Title: s.Title})
		}
	}
	return list
}

// A scenarioRunner runs a scenario in a lab and tracks its progress.
//
// A scenario starts with a setup script, which creates the situation. Once that has succeeded, the
// scenario is ready for the operator, and it is solved when a frame meets all of its goals.
type scenarioRunner struct {
	lab      *Lab
	scenario *script.Scenario
	setup    sync.WaitGroup // waits for the setup script

	report   ScenarioReport // may be nil
	reportMu sync.Mutex     // held during each call to report

	mu              sync.Mutex
	witness         *script.Witness // remembers what has happened in the history
	progress        model.Scenario  // its Goals are left empty
	cancelSetup     context.CancelFunc
	settingUp       bool
	lastSetupNotice uint64 // the Seq of the last notice that appeared during the setup
}

func newScenarioRunner(l *Lab, s *script.Scenario, report ScenarioReport) *scenarioRunner {
	r := &scenarioRunner{lab: l, scenario: s, report: report, cancelSetup: func() {}}
	r.reset()
	return r
}

// reset forgets all progress.
func (r *scenarioRunner) reset() {
	r.mu.Lock()
	defer r.mu.Unlock()

	s := r.scenario
	r.witness = script.NewWitness(s)
	r.progress = model.Scenario{Name: s.Name, Title: s.Title, Goal: s.Goal, Teaches: s.Teaches, Hints: s.Hints}
	for _, line := range s.Solution {
		r.progress.Solution = append(r.progress.Solution, line.Do.String())
	}
}

// beginSetup runs the setup script in the background.
func (r *scenarioRunner) beginSetup(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)

	// The lock is needed because the lab may be closed during a reset.
	r.mu.Lock()
	r.cancelSetup = cancel
	r.settingUp = true
	r.mu.Unlock()

	r.setup.Go(func() { r.runSetup(ctx) })
}

func (r *scenarioRunner) runSetup(ctx context.Context) {
	// Besides clearing all faults, this waits until a reset that is in progress has finished.
	session := r.lab.Session()
	if _, err := session.Execute(ctx, model.ClearFault{}); err != nil {
		return
	}
	failed, err := r.play(ctx, r.scenario.Start)

	// Have a frame built, so that update sees the setup's last notice. If that fails, there is no
	// frame in which to hide it.
	session.Frame(ctx)

	r.mu.Lock()
	defer r.mu.Unlock()
	r.progress.Ready = failed == 0 && err == nil && ctx.Err() == nil
	r.settingUp = false
}

// stopSetup cancels the setup script and waits until it has ended.
func (r *scenarioRunner) stopSetup() {
	r.mu.Lock()
	r.cancelSetup()
	r.mu.Unlock()
	r.setup.Wait()
}

// play runs some lines and returns how many expectations failed.
func (r *scenarioRunner) play(ctx context.Context, lines []script.Line) (failed int, err error) {
	defer r.setDoing("")
	runner := script.Runner{
		Stage:    debugger.ScenarioStage{Session: r.lab.Session()},
		See:      r,
		Clock:    r.lab.clock,
		Patience: r.scenario.Time(script.PatienceTime),
		Begin:    r.beginLine,
		Tell:     r.endLine,
	}
	return runner.Run(ctx, lines)
}

func (r *scenarioRunner) beginLine(line script.Line) {
	r.setDoing(line.Do.String())
	r.withReport(func() { r.report.Begin(line) })
}

// endLine reports a line's outcome, and remembers it if it is the first failure.
func (r *scenarioRunner) endLine(o script.Outcome) {
	if o.Failed {
		r.mu.Lock()
		if r.progress.Failed == "" {
			r.progress.Failed = fmt.Sprintf("line %d: %s: %s", o.Line.Number, o.Line.Do, o.Text)
		}
		r.mu.Unlock()
	}
	r.withReport(func() { r.report.End(o) })
}

// setDoing sets the text of the line that is running.
func (r *scenarioRunner) setDoing(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.progress.Doing = text
}

// record is called with each record of the session's history.
func (r *scenarioRunner) record(record model.Record) {
	r.currentWitness().Record(record)
	r.withReport(func() { r.report.Record(record) })
}

// withReport calls f with reportMu held, unless there is no report.
func (r *scenarioRunner) withReport(f func()) {
	if r.report == nil {
		return
	}
	r.reportMu.Lock()
	defer r.reportMu.Unlock()
	f()
}

func (r *scenarioRunner) currentWitness() *script.Witness {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.witness
}

// update checks the goals against a frame that is being built, and returns the scenario's progress.
// It also removes the setup's routine notices from f, because they respond to commands that the
// operator never gave.
func (r *scenarioRunner) update(f *model.Frame) *model.Scenario {
	goals, allMet := script.Goals(r.scenario.Reached, f, frameSurroundings{r})
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.settingUp {
		r.lastSetupNotice = f.Notices.Seq()
	}
	isSetupNotice := func(n model.Notice) bool { return n.Seq <= r.lastSetupNotice && n.Level < model.Warn }
	f.Notices = slices.DeleteFunc(slices.Clone(f.Notices), isSetupNotice)

	if r.progress.Ready && allMet {
		r.progress.Reached = true
	}
	status := r.progress
	status.Goals = goals
	return &status
}

// Seen implements script.Surroundings.
func (r *scenarioRunner) Seen(q script.Question) bool { return r.currentWitness().Seen(q) }

// Znode implements script.Surroundings.
func (r *scenarioRunner) Znode(path string) model.Znode {
	if cluster := r.lab.Cluster(); cluster != nil {
		return cluster.Read(path)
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

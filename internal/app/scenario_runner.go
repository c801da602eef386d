package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"kstate/internal/debug/debugger"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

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
	witness         *script.Witness // answers questions about what has happened so far
	progress        frame.Scenario  // its Goals are left empty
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
	r.progress = frame.Scenario{Name: s.Name, Title: s.Title, Goal: s.Goal, Teaches: s.Teaches, Hints: s.Hints}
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
	if _, err := session.Execute(ctx, command.ClearFault{}); err != nil {
		return
	}
	failed, err := r.play(ctx, r.scenario.Start)

	// Have a frame built, so that onFrame sees the setup's last notice. If that fails, there is no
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
	r.withReport(func(report ScenarioReport) { report.Begin(line) })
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
	r.withReport(func(report ScenarioReport) { report.End(o) })
}

// setDoing sets the text of the line that is running.
func (r *scenarioRunner) setDoing(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.progress.Doing = text
}

// onRecord is called with each record of the session's history.
func (r *scenarioRunner) onRecord(record history.Record) {
	r.currentWitness().Record(record)
	r.withReport(func(report ScenarioReport) { report.Record(record) })
}

// withReport calls f with reportMu held, unless there is no report.
func (r *scenarioRunner) withReport(f func(ScenarioReport)) {
	if r.report == nil {
		return
	}
	r.reportMu.Lock()
	defer r.reportMu.Unlock()
	f(r.report)
}

func (r *scenarioRunner) currentWitness() *script.Witness {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.witness
}

// onFrame is called while a frame is being built. It hides the setup's notices in the frame, checks
// the goals against it, and returns the scenario's progress.
func (r *scenarioRunner) onFrame(f *frame.Frame) *frame.Scenario {
	goals, allMet := script.Goals(r.scenario.Reached, f, frameSurroundings{r})
	r.mu.Lock()
	defer r.mu.Unlock()

	r.hideSetupNotices(f)
	if r.progress.Ready && allMet {
		r.progress.Reached = true
	}
	status := r.progress
	status.Goals = goals
	return &status
}

// hideSetupNotices removes the setup's routine notices from f, because they respond to commands that
// the operator never gave. The caller must hold r.mu.
func (r *scenarioRunner) hideSetupNotices(f *frame.Frame) {
	if r.settingUp {
		r.lastSetupNotice = f.Notices.Seq()
	}
	isSetupNotice := func(n frame.Notice) bool { return n.Seq <= r.lastSetupNotice && n.Level < model.Warn }
	f.Notices = slices.DeleteFunc(slices.Clone(f.Notices), isSetupNotice)
}

// The remaining methods let a script's expectations inspect the lab.

// Seen implements script.Surroundings.
func (r *scenarioRunner) Seen(q script.HistoryMatch) bool { return r.currentWitness().Seen(q) }

// Znode implements script.Surroundings.
func (r *scenarioRunner) Znode(path string) model.Znode {
	if cluster := r.lab.Cluster(); cluster != nil {
		return cluster.Read(path)
	}
	return model.Znode{Path: path, Err: "the lab is not running"}
}

// Disk implements script.Surroundings.
func (r *scenarioRunner) Disk(id int32) []frame.LogDir {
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

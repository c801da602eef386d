package app

import (
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/lab/broker"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A scenario is a script for a lab. It has a setup (Start) that creates a situation, goals (Reached)
// for the operator, and a solution. This file configures a lab for it, and a scenarioRunner runs it.

// A ScenarioReport is notified of a scenario's progress. Its methods are never called concurrently.
type ScenarioReport interface {
	Record(history.Record) // from the controller's history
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
func (l *Lab) offeredScenarios() (list []frame.Scenario) {
	if l.next.cluster.Znodes != nil || l.next.cluster.DataDir != "" {
		return nil
	}
	for _, name := range script.Names() {
		if s, err := script.Shipped(name); err == nil {
			list = append(list, frame.Scenario{Name: name, Title: s.Title})
		}
	}
	return list
}

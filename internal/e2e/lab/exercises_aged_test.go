package lab_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
)

// kstate's built-in scenarios leave a cluster with a known problem, and often with work that can't
// finish. Once that work looks stuck, kstate's commands must still name the real cause, and must not
// blame a controller that is working.

// A diagnosis lists what kstate may report about a scenario.
type diagnosis struct {
	cause             rules.Kind   // "audit --ask-brokers" must report this; empty if nothing is wrong
	effects           []rules.Kind // the other errors and warnings that audit may report
	controllerStalled bool         // the controller really does nothing, so it may be blamed
}

func causedBy(cause rules.Kind, effects ...rules.Kind) diagnosis {
	return diagnosis{cause: cause, effects: effects}
}

func causedByDeadBroker(effects ...rules.Kind) diagnosis {
	return causedBy(rules.BrokerDown, append(effects, rules.ReplicaOnMissingBroker, rules.UnderReplicated)...)
}

func (d diagnosis) withStalledController() diagnosis {
	d.effects = append(d.effects, rules.ControllerNotDraining)
	d.controllerStalled = true
	return d
}

var scenarioDiagnoses = map[string]diagnosis{
	// Nothing is wrong.
	"delete-topic":       {},
	"preferred-election": {},
	"balancer":           {},
	"reassignment":       {},
	"rolling-restart":    {},
	"tour":               {},

	// A broker is down.
	"deletion-dead-broker":      causedByDeadBroker(rules.DeletionBlocked),
	"deletion-partitions-added": causedByDeadBroker(rules.DeletionBlocked),
	"recreation":                causedByDeadBroker(rules.DeletionBlocked),
	"offline-restart":           causedByDeadBroker(rules.OfflinePartition),
	"offline-unclean-election":  causedByDeadBroker(rules.OfflinePartition),
	"offline-unclean-setting":   causedByDeadBroker(rules.OfflinePartition),
	"unclean-choice":            causedByDeadBroker(rules.OfflinePartition),
	"unclean-loses":             causedByDeadBroker(rules.LeaderRecovering),
	"migration-back-by-hand":    causedByDeadBroker(rules.OfflinePartition, rules.StateFromNewerEpoch),
	"production":                causedByDeadBroker(rules.OfflinePartition, rules.UnderMinISR),

	// Something else is wrong, but the controller works.
	"deletion-failed-log-dir":      causedBy(rules.LogDirOffline, rules.DeletionBlocked, rules.DeletionNotBlocked),
	"deletion-silent-broker":       causedBy(rules.DeletionBlocked, rules.DeletionNotBlocked),
	"deletion-during-reassignment": causedBy(rules.DeletionBlocked, rules.ReassignmentEntryStale, rules.ReassignmentInProgress),
	"lost-reply":                   causedBy(rules.StateDiffers),
	"migration-left-behind":        causedBy(rules.MigrationLeftBehind, rules.MigrationStatePresent),
	"deaf-broker":                  causedBy(rules.BrokerMetadataStale, rules.LeaderNotServing),
	"stray-log":                    causedBy(rules.LeaderNotServing),

	// The controller is stalled.
	"deletion-failover":  causedBy(rules.ControllerNotDraining, rules.DeletionNotBlocked).withStalledController(),
	"session-expires":    causedBy(rules.ControllerNotDraining).withStalledController(),
	"badversion-race":    causedByDeadBroker(rules.OfflinePartition).withStalledController(),
	"half-deleted-topic": causedBy(rules.ControllerCannotStart, rules.NoController, rules.DeletionBlocked).withStalledController(),
	"zombie-controller": causedByDeadBroker(
		rules.OfflinePartition, rules.ControllerNotRegistered, rules.ControllerZnodeEdited, rules.BrokerMetadataStale,
	).withStalledController(),
}

// controllerBlamePhrases are the ways in which a command can say that the controller is at fault.
var controllerBlamePhrases = []string{
	"has stopped working", "may have stopped working", "no working controller",
	"is not answering", "NOT ANSWERING", "is waiting for the controller",
}

// shortTimeouts make pending work look stuck in under a second.
var shortTimeouts = state.Timeouts{
	StuckAfter:   300 * time.Millisecond,
	RecheckAfter: 50 * time.Millisecond,
	OverdueAfter: 600 * time.Millisecond,
}

func TestStuckScenarioIsBlamedOnItsRealCause(t *testing.T) {
	t.Parallel()
	alwaysRun := []string{"deletion-silent-broker", "session-expires"}
	for _, name := range script.Names() {
		want, ok := scenarioDiagnoses[name]
		if !ok {
			t.Errorf("the scenario %s is missing from scenarioDiagnoses", name)
			continue
		}
		if !rounds.Thorough() && !slices.Contains(alwaysRun, name) {
			continue
		}

		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario := stuckScenario{t: t, addr: startIncident(t, builtInScenario(name)).addr(), want: want}
			time.Sleep(shortTimeouts.OverdueAfter)

			// The commands mostly wait, so they run concurrently.
			var running sync.WaitGroup
			for _, flag := range []string{"", " --ask-brokers"} {
				for _, line := range []string{"why controller", "why topic orders", "check", "check --if-down 2"} {
					running.Go(func() { scenario.runAndCheck(line+flag, clitest.Timeout) })
				}
				running.Go(func() { scenario.waitForCorrectAudit(flag) })
			}
			scenario.runAndCheck("observe --headless", 5*shortTimeouts.StuckAfter) // it can't query the brokers
			running.Wait()

			if name == "deletion-silent-broker" {
				scenario.waitForProblem("why broker 2 --ask-brokers", "the deletion of orders is waiting for it")
			}
		})
	}
}

// A stuckScenario runs commands against a scenario's cluster, and compares them with its diagnosis.
type stuckScenario struct {
	t    *testing.T
	addr string
	want diagnosis
}

// runAndCheck runs a command for at most the given time, and checks what it says about the controller.
func (s stuckScenario) runAndCheck(line string, timeout time.Duration) clitest.Output {
	ctx, cancel := context.WithTimeout(state.WithTimeouts(s.t.Context(), shortTimeouts), timeout)
	defer cancel()
	out := runKstateContext(ctx, line, "--zookeeper", s.addr)
	output := out.Out + out.Err

	switch {
	case out.Code == clitest.ExitUsage:
		s.t.Errorf("%s: usage error: %s", line, output)
	case !s.want.controllerStalled:
		checkOmits(s.t, "the output of "+line, output, controllerBlamePhrases...)
	case strings.Contains(line, "--if-down") && out.Code == clitest.ExitOK:
		s.t.Errorf("%s allows stopping a broker although the controller is stalled:\n%s", line, output)
	}
	return out
}

// waitForProblem repeats a command until it prints the phrase and exits with a nonzero code.
func (s stuckScenario) waitForProblem(line, phrase string) {
	var out clitest.Output
	found := wait.Within(clitest.Timeout, func() bool {
		out = s.runAndCheck(line, clitest.Timeout)
		return out.Code != clitest.ExitOK && strings.Contains(out.Out, phrase)
	})
	if !found {
		s.t.Errorf("%s: got exit code %d, want a nonzero one and %q in:\n%s", line, out.Code, phrase, out.Out)
	}
}

// waitForCorrectAudit repeats the audit until it matches the diagnosis. On a slow machine, a broker may
// seem unresponsive for a moment.
func (s stuckScenario) waitForCorrectAudit(flag string) {
	var mismatch error
	wait.Within(clitest.Timeout, func() bool {
		out := s.runAndCheck("audit --json"+flag, clitest.Timeout)
		mismatch = s.want.compareWithAudit(out.Out, flag != "")
		return mismatch == nil
	})
	if mismatch != nil {
		s.t.Errorf("audit%s: %v", flag, mismatch)
	}
}

func (d diagnosis) compareWithAudit(auditJSON string, queriedBrokers bool) error {
	var report clitest.AuditReport
	if err := json.Unmarshal([]byte(auditJSON), &report); err != nil {
		return err
	}

	alarms := report.Alarms() // the kinds of its errors and warnings
	for _, alarm := range alarms {
		if kind := rules.Kind(alarm); kind != d.cause && !slices.Contains(d.effects, kind) {
			return fmt.Errorf("got %s, want only the cause %q and the effects %v", alarm, d.cause, d.effects)
		}
	}
	if queriedBrokers && d.cause != "" && !slices.Contains(alarms, string(d.cause)) {
		return fmt.Errorf("got %v, want the cause %s among them", alarms, d.cause)
	}
	return nil
}

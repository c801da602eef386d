package lab_test

import (
	"bytes"
	"context"
	"encoding/json"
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
)

// exerciseCause is what kstate may say of an exercise from outside.
type exerciseCause struct {
	alarms []rules.Kind // the cause and its effects; any other error or warning names a wrong cause
	named  rules.Kind   // one of them that audit must find if it asks the brokers; empty if it may say less
	// held tells that the controller does nothing, so that it may be blamed.
	held bool
}

func withCause(named rules.Kind, effects ...rules.Kind) exerciseCause {
	return exerciseCause{alarms: append(effects, named), named: named}
}

func brokerDown(effects ...rules.Kind) exerciseCause {
	return withCause(rules.BrokerDown, append(effects, rules.ReplicaOnMissingBroker, rules.UnderReplicated)...)
}

func controllerHeld(cause exerciseCause) exerciseCause {
	cause.alarms = append(cause.alarms, rules.ControllerNotDraining)
	cause.held = true
	return cause
}

var exerciseCauses = map[string]exerciseCause{
	"delete-topic":                 {},
	"deletion-dead-broker":         brokerDown(rules.DeletionBlocked),
	"deletion-failed-log-dir":      withCause(rules.LogDirOffline, rules.DeletionBlocked, rules.DeletionNotBlocked),
	"deletion-silent-broker":       withCause(rules.DeletionBlocked, rules.DeletionNotBlocked),
	"deletion-during-reassignment": withCause(rules.DeletionBlocked, rules.ReassignmentEntryStale),
	"deletion-failover":            controllerHeld(withCause(rules.ControllerNotDraining, rules.DeletionNotBlocked)),
	"deletion-partitions-added":    brokerDown(rules.DeletionBlocked),
	"recreation":                   brokerDown(rules.DeletionBlocked),
	"offline-restart":              brokerDown(rules.OfflinePartition),
	"offline-unclean-election":     brokerDown(rules.OfflinePartition),
	"offline-unclean-setting":      brokerDown(rules.OfflinePartition),
	"unclean-loses":                brokerDown(rules.LeaderRecovering),
	"preferred-election":           {},
	"balancer":                     {},
	"reassignment":                 {},
	"rolling-restart":              {},
	"zombie-controller":            controllerHeld(brokerDown(rules.OfflinePartition, rules.ControllerNotRegistered, rules.ControllerZnodeEdited, rules.BrokerMetadataStale)),
	"badversion-race":              controllerHeld(brokerDown(rules.OfflinePartition)),
	"lost-reply":                   withCause(rules.StateDiffers),
	"session-expires":              controllerHeld(withCause(rules.ControllerNotDraining)),
	"half-deleted-topic":           controllerHeld(withCause(rules.ControllerCannotStart, rules.NoController, rules.DeletionBlocked)),
	"migration-left-behind":        withCause(rules.MigrationLeftBehind, rules.MigrationStatePresent),
	"migration-back-by-hand":       brokerDown(rules.OfflinePartition, rules.StateFromNewerEpoch),
	"deaf-broker":                  withCause(rules.BrokerMetadataStale, rules.LeaderNotServing),
	"unclean-choice":               brokerDown(rules.OfflinePartition),
	"stray-log":                    withCause(rules.LeaderNotServing),
	"production":                   brokerDown(rules.OfflinePartition, rules.UnderMinISR),
}

// blame has the words with which any command says that the controller is at fault.
var blame = []string{
	"has stopped working", "may have stopped working", "no working controller",
	"is not answering", "NOT ANSWERING", "is waiting for the controller",
}

// Each exercise is served until its pending work is old, and then asked about from outside.
func TestAnOldExerciseIsLaidToItsCause(t *testing.T) {
	t.Parallel()
	patience := state.Timeouts{StuckAfter: 300 * time.Millisecond, RecheckAfter: 50 * time.Millisecond, OverdueAfter: 600 * time.Millisecond}
	for _, name := range script.Names() {
		cause, known := exerciseCauses[name]
		if !known {
			t.Errorf("the exercise %s has no row in exerciseCauses", name)
		}
		if !known || !rounds.Thorough() && name != "deletion-silent-broker" && name != "session-expires" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			x := agedExercise{causeInLab(t, shippedScenario(name)), cause, patience}
			time.Sleep(patience.OverdueAfter)
			var asking sync.WaitGroup
			for _, brokers := range []string{"", " --ask-brokers"} {
				for _, question := range []string{"why controller", "why topic orders", "check", "check --if-down 2"} {
					asking.Go(func() { x.ask(clitest.Timeout, question+brokers) })
				}
				asking.Go(func() { x.audit(brokers) })
			}
			x.ask(5*patience.StuckAfter, "observe --headless") // it can't ask the brokers
			asking.Wait()
			if name == "deletion-silent-broker" {
				x.awaitWords("why broker 2 --ask-brokers", "the deletion of orders is waiting for it")
			}
		})
	}
}

type agedExercise struct {
	*labIncident
	cause    exerciseCause
	patience state.Timeouts
}

// ask runs a command for at most so long, and holds what it says of the controller against the cause.
func (x agedExercise) ask(limit time.Duration, line string) clitest.Output {
	ctx, cancel := context.WithTimeout(state.WithTimeouts(x.t.Context(), x.patience), limit)
	defer cancel()
	var out, errs bytes.Buffer
	code := clitest.Execute(ctx, strings.Fields(line+" --zookeeper "+x.Cluster().Addr()), strings.NewReader(""), &out, &errs)
	said := out.String() + errs.String()
	blames := slices.ContainsFunc(blame, func(words string) bool { return strings.Contains(said, words) })
	switch {
	case code == clitest.ExitUsage:
		x.t.Errorf("%s: %s", line, said)
	case blames && !x.cause.held:
		x.t.Errorf("%s blames a controller that works:\n%s", line, said)
	case x.cause.held && strings.Contains(line, "--if-down") && code == clitest.ExitOK:
		x.t.Errorf("%s relies on a controller that is held:\n%s", line, said)
	}
	return clitest.Output{Code: code, Out: out.String(), Err: errs.String()}
}

// awaitWords asks until the answer has the words, and holds that it fails.
func (x agedExercise) awaitWords(line, words string) {
	for deadline := time.Now().Add(clitest.Timeout); ; {
		o := x.ask(clitest.Timeout, line)
		if o.Code != clitest.ExitOK && strings.Contains(o.Out, words) {
			return
		}
		if time.Now().After(deadline) {
			x.t.Errorf("%s exits with %d, and must say %q:\n%s", line, o.Code, words, o.Out)
			return
		}
	}
}

// audit asks until the answer is right: on a slow machine, a broker may seem silent for a moment.
func (x agedExercise) audit(brokers string) {
	for deadline := time.Now().Add(clitest.Timeout); ; {
		var report clitest.AuditReport
		o := x.ask(clitest.Timeout, "audit --json"+brokers)
		err := json.Unmarshal([]byte(o.Out), &report)
		wrong := slices.DeleteFunc(report.Alarms(), func(kind string) bool { return slices.Contains(x.cause.alarms, rules.Kind(kind)) })
		missed := brokers != "" && x.cause.named != "" && !slices.Contains(report.Alarms(), string(x.cause.named))
		if err == nil && len(wrong) == 0 && !missed {
			return
		}
		if time.Now().After(deadline) {
			x.t.Errorf("audit%s has %v, of which %v are wrong; the cause is %q (%v)", brokers, report.Alarms(), wrong, x.cause.named, err)
			return
		}
	}
}

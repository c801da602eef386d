package lab_test

import (
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
)

// These tests run docs/rolling-restart.sh with a fake kstate (helpers_fake_kstate_test.go), in which one
// command misbehaves from a chosen stage on. For each broker, the script drains the leaders, checks that
// the broker may stop, calls the operator's restart program, and restores the leaders.
//
// Whatever goes wrong with broker 1, the script must not go on to broker 2, and must say how to undo
// the drain.

type scriptFaultCase struct {
	name       string
	command    commandPattern // the kstate command that misbehaves
	action     faultAction    // what it does
	wantStderr string
}

func TestRollingRestartStopsHalfway(t *testing.T) {
	t.Parallel()
	tests := []scriptFaultCase{
		{
			name:       "drain refused",
			command:    drainCommand,
			action:     refuse,
			wantStderr: "exited with 1",
		},
		{
			name:       "drain unfinished",
			command:    drainCommand,
			action:     answerUnknown,
			wantStderr: "exited with 3",
		},
		{
			name:       "drain interrupted",
			command:    drainCommand,
			action:     beInterrupted,
			wantStderr: "interrupted",
		},
		{
			name:       "no longer healthy",
			command:    healthCheck,
			action:     answerNo,
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:       "no longer safe",
			command:    safeToStopCheck,
			action:     answerNo,
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:       "not known to be safe",
			command:    safeToStopCheck,
			action:     answerUnknown,
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:       "check crashes",
			command:    safeToStopCheck,
			action:     crash,
			wantStderr: "exit code 134",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			script := newFaultyScript(kstateFault{after: drainBegun, command: tt.command, action: tt.action})

			out, restarted := script.Run(t, "1", "2")

			checkStoppedWithUndoAdvice(t, out, tt.wantStderr)
			checkRestarted(t, restarted, []int32{})
		})
	}
}

func TestRollingRestartStopsIfBrokerDoesNotRecover(t *testing.T) {
	t.Parallel()
	tests := []scriptFaultCase{
		{
			name:       "restart does nothing",
			command:    stateCommand,
			action:     keepOldEpoch,
			wantStderr: "until broker 1 has restarted",
		},
		{
			name:       "broker stays down",
			command:    stateCommand,
			action:     listNoBrokers,
			wantStderr: "until broker 1 has restarted",
		},
		{
			name:       "broker stays behind",
			command:    anyCheck,
			action:     answerNo,
			wantStderr: "until the cluster is healthy again",
		},
		{
			name:       "leaders are not restored",
			command:    restoreCommand,
			action:     answerNo,
			wantStderr: "until broker 1 has its leaders back",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			script := newFaultyScript(kstateFault{after: broker1Restarted, command: tt.command, action: tt.action})

			out, restarted := script.Run(t, "1", "2")

			checkStoppedWithUndoAdvice(t, out, tt.wantStderr)
			checkRestarted(t, restarted, []int32{1})
		})
	}
}

func TestRollingRestartStopsIfRestartProgramFails(t *testing.T) {
	t.Parallel()
	script := newFaultyScript(kstateFault{}) // kstate works
	script.Restart = exitWith(7)

	out, restarted := script.Run(t, "1", "2")

	checkStoppedWithUndoAdvice(t, out, "exited with 7")
	checkRestarted(t, restarted, []int32{1})
}

func TestRollingRestartRetriesFailedCheck(t *testing.T) {
	t.Parallel()
	for _, firstAnswer := range []faultAction{answerNo, answerUnknown} {
		t.Run(string(firstAnswer), func(t *testing.T) {
			failOnce := onceWithMessage("not yet", firstAnswer)
			script := newFaultyScript(kstateFault{after: drainBegun, command: safeToStopCheck, action: failOnce})
			script.WaitSeconds = 60

			out, _ := script.Run(t, "1")

			checkStdout(t, out, clitest.ExitOK, "until broker 1 may be stopped\nnot yet\n", "broker 1 is done")
		})
	}
}

func TestRollingRestartSaysOnceWhatItWaitsFor(t *testing.T) {
	t.Parallel()
	const catchUpSlowly = `echo >>tries; n=$(grep -c "" tries); ((n > 4)) || { echo "$((9 - n)) lag"; exit 2; }`
	script := newFaultyScript(kstateFault{after: broker1Restarted, command: healthCheck, action: catchUpSlowly})
	script.WaitSeconds = 600

	out, _ := script.Run(t, "1")

	checkStdout(t, out, clitest.ExitOK, "1\n== waiting until the cluster is healthy again\n8 lag\n== broker 1 is done")
}

func TestRollingRestartNeverIgnoresUnderReplication(t *testing.T) {
	t.Parallel()
	for _, ignore := range []string{"under-replicated", "leftover-throttle,under-replicated:orders"} {
		script := newFaultyScript(kstateFault{})
		script.Ignore = ignore

		out, restarted := script.Run(t, "1")

		checkStderr(t, out, clitest.ExitUsage, "IGNORE must not have under-replicated")
		checkRestarted(t, restarted, nil)
	}
}

// newFaultyScript returns a script whose restarts succeed, and which gives up on a condition after one try.
func newFaultyScript(fault kstateFault) clitest.RestartScript {
	return clitest.RestartScript{Kstate: fakeKstate, Env: fault.env(), Restart: exitWith(0), WaitSeconds: 0}
}

// exitWith returns a restart program that does nothing but exit with the given code.
func exitWith(code int) func(brokerID int32) int {
	return func(int32) int { return code }
}

func checkStoppedWithUndoAdvice(t *testing.T, out clitest.Output, wantReason string) {
	t.Helper()
	checkStderr(t, out, clitest.ScriptStopped, wantReason, "kstate elect restore ")
}

func checkRestarted(t *testing.T, got, want []int32) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("restarted the brokers %v, want %v", got, want)
	}
}

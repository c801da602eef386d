package lab_test

import (
	"testing"
)

// These tests run docs/rolling-restart.sh with a fake kstate, which fails at a chosen point. For each
// broker, the script drains the leaders, checks that the broker may stop, calls the operator's restart
// program, and restores the leaders. Exit code 2 from kstate means "no", and 3 means "can't tell".

// Whatever goes wrong with the first broker, the script must not go on to the second one, and must say
// how to undo the drain.
func TestRollingRestartStopsHalfway(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name            string
		fault           kstateFault
		restartExitCode int
		wantRestarts    int
		wantStderr      string
	}{
		{
			name:       "drain refused",
			fault:      kstateFault{after: drainBegun, command: "elect drain *", action: "exit 1"},
			wantStderr: "exited with 1",
		},
		{
			name:       "drain unfinished",
			fault:      kstateFault{after: drainBegun, command: "elect drain *", action: "exit 3"},
			wantStderr: "exited with 3",
		},
		{
			name:       "drain interrupted",
			fault:      kstateFault{after: drainBegun, command: "elect drain *", action: "kill -TERM $$; exit 2"},
			wantStderr: "interrupted",
		},
		{
			name:       "no longer healthy",
			fault:      kstateFault{after: drainBegun, command: "check --ask-brokers", action: "exit 2"},
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:       "no longer safe",
			fault:      kstateFault{after: drainBegun, command: "*--if-down 1", action: "exit 2"},
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:       "not known to be safe",
			fault:      kstateFault{after: drainBegun, command: "*--if-down 1", action: "exit 3"},
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:       "check crashes",
			fault:      kstateFault{after: drainBegun, command: "*--if-down 1", action: "exit 134"},
			wantStderr: "exit code 134",
		},
		{
			name:            "restart fails",
			restartExitCode: 7,
			wantRestarts:    1,
			wantStderr:      "exited with 7",
		},
		{
			name:         "restart does nothing",
			fault:        kstateFault{after: broker1Restarted, command: "state *", action: "rm restarted-1"},
			wantRestarts: 1,
			wantStderr:   "until broker 1 has restarted",
		},
		{
			name:         "broker stays down",
			fault:        kstateFault{after: broker1Restarted, command: "state *", action: `echo '{"brokers": []}'; exit 0`},
			wantRestarts: 1,
			wantStderr:   "until broker 1 has restarted",
		},
		{
			name:         "broker stays behind",
			fault:        kstateFault{after: broker1Restarted, command: "check *", action: "exit 2"},
			wantRestarts: 1,
			wantStderr:   "until the cluster is healthy again",
		},
		{
			name:         "leaders are not restored",
			fault:        kstateFault{after: broker1Restarted, command: "elect restore *", action: "exit 2"},
			wantRestarts: 1,
			wantStderr:   "until broker 1 has its leaders back",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			script := restartScript{
				kstate:      fakeKstate,
				env:         tt.fault.env(),
				waitSeconds: 0, // give up after one try
				restart:     func(int32) int { return tt.restartExitCode },
			}

			out, restarted := script.run(t, "1", "2")

			checkStderr(t, out, scriptStopped, tt.wantStderr, "kstate elect restore ")
			if len(restarted) != tt.wantRestarts {
				t.Errorf("restarted the brokers %v, want %d restarts", restarted, tt.wantRestarts)
			}
		})
	}
}

func TestRollingRestartRetriesFailedCheck(t *testing.T) {
	t.Parallel()
	for _, exitCode := range []string{"2", "3"} {
		t.Run("exit code "+exitCode, func(t *testing.T) {
			failOnce := kstateFault{
				after:   drainBegun,
				command: "*--if-down 1",
				action:  "rm drained; echo not yet >&2; exit " + exitCode, // without the stage's file, the fault is over
			}
			script := restartScript{
				kstate:      fakeKstate,
				env:         failOnce.env(),
				waitSeconds: 60,
				restart:     func(int32) int { return 0 },
			}

			out, _ := script.run(t, "1")

			checkStdout(t, out, 0, "broker 1 is done")
			checkContains(t, "stderr", out.Err, "not yet")
		})
	}
}

// A stage is a point in the script's progress. Its value names the file that exists from then on.
type stage string

const (
	drainBegun       stage = "drained"
	broker1Restarted stage = "restarted-1"
)

// A kstateFault makes the fake kstate misbehave. The zero value is no fault.
type kstateFault struct {
	after   stage
	command string // a shell pattern for the arguments of the affected commands
	action  string // shell code that those commands run first
}

func (f kstateFault) env() []string {
	return []string{"AFTER=" + string(f.after), "COMMAND=" + f.command, "FAULT=" + f.action}
}

// fakeKstate is shell code that responds as kstate would on a healthy cluster, in which broker 1 gets a
// new epoch when it restarts. It takes a kstateFault from its environment.
const fakeKstate = `
	if [[ $2 == drain ]]; then touch drained "$6"; fi # $6 is the file after --save
	if [[ -e $AFTER && $* == $COMMAND ]]; then eval "$FAULT"; fi
	if [[ -e restarted-1 ]]; then epoch=20; else epoch=10; fi
	if [[ $1 == state ]]; then echo '{"brokers": [{"id": 1, "state": "live", "epoch": '$epoch'}]}'; fi`

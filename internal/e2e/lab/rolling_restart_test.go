package lab_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/model"
)

// These tests run docs/rolling-restart.sh, the script that operators copy. For each broker, it drains
// the leaders, checks that the broker may stop, calls the operator's restart program, and restores the
// leaders. Some tests give it the real kstate and a simulated cluster, and others a fake kstate.

// scriptStopped is the script's exit code when it gives up.
const scriptStopped = 1

func TestRollingRestartRestartsEachBrokerAndRestoresItsLeaders(t *testing.T) {
	t.Parallel()
	cluster, script := newRestartScriptOnLab(t, "WAIT_SECONDS=60", "IGNORE=offline-partition:scratch")

	out, restarted := script.run(t, "3", "1")

	checkStdout(t, out, 0, "broker 1 is done")
	if want := []int32{3, 1}; !slices.Equal(restarted, want) {
		t.Fatalf("restarted the brokers %v, want %v", restarted, want)
	}
	cluster.waitForLeaders(perBroker{1, 1, 0}) // as before
}

func TestRollingRestartRefusesToTakePartitionOffline(t *testing.T) {
	t.Parallel()
	_, script := newRestartScriptOnLab(t, "WAIT_SECONDS=60", "TIME_OUT_ON=the cluster can do without broker 3")

	out, restarted := script.run(t, "1", "3")

	checkStdout(t, out, scriptStopped, "no other broker has a replica of scratch-0")
	checkContains(t, "stderr", out.Err, "STOPPED")
	checkOmits(t, "stdout", out.Out, "draining")
	if len(restarted) > 0 {
		t.Errorf("restarted the brokers %v, want none", restarted)
	}
}

// fakeKstate is shell code that responds as kstate would on a healthy cluster, in which broker 1 gets a
// new epoch when it restarts. The files "drained" and "restarted-1" record the script's progress. Once
// the file $AFTER exists, a command that matches the glob $COMMAND first runs the shell code $FAULT.
const fakeKstate = `
	if [[ $2 == drain ]]; then touch drained "$6"; fi # $6 is the file after --save
	if [[ -e $AFTER && $* == $COMMAND ]]; then eval "$FAULT"; fi
	if [[ -e restarted-1 ]]; then epoch=20; else epoch=10; fi
	if [[ $1 == state ]]; then echo '{"brokers": [{"id": 1, "state": "live", "epoch": '$epoch'}]}'; fi`

// Whatever goes wrong with the first broker, the script must not go on to the second one, and must say
// how to undo the drain. Exit code 2 from kstate means "no", and 3 means "can't tell".
func TestRollingRestartStopsHalfway(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name                  string
		after, command, fault string // see fakeKstate
		restartExitCode       int
		wantRestarts          int
		wantStderr            string
	}{
		{
			name:  "drain refused",
			after: "drained", command: "elect drain *", fault: "exit 1",
			wantStderr: "exited with 1",
		},
		{
			name:  "drain unfinished",
			after: "drained", command: "elect drain *", fault: "exit 3",
			wantStderr: "exited with 3",
		},
		{
			name:  "drain interrupted",
			after: "drained", command: "elect drain *", fault: "kill -TERM $$; exit 2",
			wantStderr: "interrupted",
		},
		{
			name:  "no longer healthy",
			after: "drained", command: "check --ask-brokers", fault: "exit 2",
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:  "no longer safe",
			after: "drained", command: "*--if-down 1", fault: "exit 2",
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:  "not known to be safe",
			after: "drained", command: "*--if-down 1", fault: "exit 3",
			wantStderr: "gave up waiting until broker 1 may be stopped",
		},
		{
			name:  "check crashes",
			after: "drained", command: "*--if-down 1", fault: "exit 134",
			wantStderr: "exit code 134",
		},
		{
			name:            "restart fails",
			restartExitCode: 7,
			wantRestarts:    1, wantStderr: "exited with 7",
		},
		{
			name:  "restart does nothing",
			after: "restarted-1", command: "state *", fault: "rm restarted-1",
			wantRestarts: 1, wantStderr: "until broker 1 has restarted",
		},
		{
			name:  "broker stays down",
			after: "restarted-1", command: "state *", fault: `echo '{"brokers": []}'; exit 0`,
			wantRestarts: 1, wantStderr: "until broker 1 has restarted",
		},
		{
			name:  "broker stays behind",
			after: "restarted-1", command: "check *", fault: "exit 2",
			wantRestarts: 1, wantStderr: "until the cluster is healthy again",
		},
		{
			name:  "leaders are not restored",
			after: "restarted-1", command: "elect restore *", fault: "exit 2",
			wantRestarts: 1, wantStderr: "until broker 1 has its leaders back",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			script := restartScript{
				kstate:  fakeKstate,
				env:     []string{"WAIT_SECONDS=0", "AFTER=" + tt.after, "COMMAND=" + tt.command, "FAULT=" + tt.fault},
				restart: func(int32) int { return tt.restartExitCode },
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
			failOnce := "rm drained; echo not yet >&2; exit " + exitCode
			script := restartScript{
				kstate:  fakeKstate,
				env:     []string{"WAIT_SECONDS=60", "AFTER=drained", "COMMAND=*--if-down 1", "FAULT=" + failOnce},
				restart: func(int32) int { return 0 },
			}

			out, _ := script.run(t, "1")

			checkStdout(t, out, 0, "broker 1 is done")
			checkContains(t, "stderr", out.Err, "not yet")
		})
	}
}

// A restartScript runs the script with substitutes for the programs that it calls.
type restartScript struct {
	kstate  string                        // shell code that runs in place of kstate
	restart func(id int32) (exitCode int) // runs in place of the operator's restart program
	env     []string                      // additional environment variables
}

// restartScriptWrapper defines the substitutes as exported shell functions, and runs the script ($0).
//
// restart_broker prints a request to the test, and reads its exit code from standard input. sleep is
// shortened. If the script is waiting for the condition $TIME_OUT_ON, sleep skips to the deadline.
const restartScriptWrapper = `
	kstate() (%s)
	restart_broker() { local code; echo "please restart $1"; read -r code; touch "restarted-$1"; return "$code"; }
	sleep() { if [[ $condition == "${TIME_OUT_ON-}" ]]; then ((SECONDS += WAIT_SECONDS)); else command sleep 0.05; fi; }
	export -f kstate restart_broker sleep
	exec bash "$0" restart_broker "$@"`

// run runs the script for the given brokers. It returns the result, and the brokers that were restarted.
func (s restartScript) run(t *testing.T, brokers ...string) (out clitest.Output, restarted []int32) {
	t.Helper()
	system.NeedBash(t)
	if _, err := exec.LookPath("jq"); err != nil && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*clitest.Timeout)
	defer cancel()

	scriptPath := clitest.AbsolutePath(t, clitest.ProjectRoot+"docs/rolling-restart.sh")
	args := append([]string{"-c", fmt.Sprintf(restartScriptWrapper, s.kstate), scriptPath}, brokers...)
	cmd := exec.CommandContext(ctx, "bash", args...)
	cmd.Dir = t.TempDir()
	cmd.Env = slices.Concat(os.Environ(), []string{"IGNORE=", "XDG_STATE_HOME=" + filepath.Join(cmd.Dir, "state")}, s.env)
	var stdout, stderr strings.Builder
	cmd.Stderr = &stderr
	toScript, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	fromScript, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	// Serve the requests of restart_broker until the script exits.
	lines := bufio.NewScanner(fromScript)
	for lines.Scan() {
		fmt.Fprintln(&stdout, lines.Text())
		var id int32
		if _, err := fmt.Sscanf(lines.Text(), "please restart %d", &id); err == nil {
			restarted = append(restarted, id)
			fmt.Fprintln(toScript, s.restart(id))
		}
	}
	_ = cmd.Wait() // the caller checks the exit code
	return clitest.Output{Code: cmd.ProcessState.ExitCode(), Out: stdout.String(), Err: stderr.String()}, restarted
}

// newRestartScriptOnLab starts three brokers, and returns a script that restarts them with the real
// kstate. Brokers 1 and 2 each lead a partition of the topic t. Broker 3 has the only replica of scratch.
func newRestartScriptOnLab(t *testing.T, env ...string) (labCluster, restartScript) {
	cluster := startLabWith(t, lab.Options{Brokers: 3, Topics: []model.CreateTopic{
		{Topic: "t", Assignment: [][]int32{{1, 2, 3}, {2, 3, 1}}},
		{Topic: "scratch", Assignment: [][]int32{{3}}},
	}})
	cluster.AwaitOnline(3, 7) // partitions and replicas
	cluster.AwaitSettled()
	t0 := model.TP("t", 0)
	t1 := model.TP("t", 1)

	restart := func(id int32) int {
		cluster.Await(fmt.Sprintf("broker %d has been drained", id), func(f *model.Frame) bool {
			return f.View.Partition(t0).Leader() != id && f.View.Partition(t1).Leader() != id
		})
		cluster.killBroker(id)
		cluster.startBroker(id)

		// This only saves time: a check that finds a lagging replica takes three seconds.
		cluster.Await("all replicas are in sync", func(f *model.Frame) bool {
			return len(f.View.Partition(t0).ISR()) == 3 && len(f.View.Partition(t1).ISR()) == 3
		})
		cluster.AwaitSettled()
		return 0
	}
	return cluster, restartScript{
		kstate:  `exec "$TEST_BINARY" "$@"`,
		restart: restart,
		env:     append(env, "TEST_BINARY="+testBinary(t), clitest.RunAsKstateEnv+"=1", "KSTATE_ZOOKEEPER="+cluster.addr()),
	}
}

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
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
	"kstate/model"
)

// rollingRestart is a run of docs/rolling-restart.sh, the script that operators copy.
type rollingRestart struct {
	kstate  string                    // the shell script that runs as kstate
	env     []string                  // further variables
	restart func(id int32) (code int) // does the work of the operator's restart program
}

// run returns the script's result, and the brokers that it has asked to restart.
func (r rollingRestart) run(t *testing.T, brokers ...string) (result clitest.Output, restarted []int32) {
	t.Helper()
	system.NeedBash(t)
	if _, err := exec.LookPath("jq"); err != nil && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*clitest.Timeout)
	defer cancel()

	// The programs that the script calls are exported functions. The restart program prints
	// its request, and reads its exit code from the test. If the script waits for the
	// condition $HOPELESS, sleep moves its clock past the deadline.
	programs := `kstate() (` + r.kstate + `)
		restart_broker() { local code; echo "please restart $1"; read -r code; touch "restarted-$1"; return "$code"; }
		sleep() { if [[ $condition == "${HOPELESS-}" ]]; then ((SECONDS += WAIT_SECONDS)); else command sleep 0.05; fi; }
		export -f kstate restart_broker sleep
		exec bash "$0" restart_broker "$@"`
	cmd := exec.CommandContext(ctx, "bash", append([]string{"-c", programs, clitest.AbsolutePath(t, clitest.ProjectRoot+"docs/rolling-restart.sh")}, brokers...)...)
	cmd.Dir = t.TempDir()
	cmd.Env = slices.Concat(os.Environ(), []string{"IGNORE=", "XDG_STATE_HOME=" + filepath.Join(cmd.Dir, "state")}, r.env)
	var out, errs strings.Builder
	cmd.Stderr = &errs
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		fmt.Fprintln(&out, lines.Text())
		var id int32
		if _, err := fmt.Sscanf(lines.Text(), "please restart %d", &id); err == nil {
			restarted = append(restarted, id)
			fmt.Fprintln(stdin, r.restart(id))
		}
	}
	_ = cmd.Wait() // the caller checks the exit code
	return clitest.Output{Code: cmd.ProcessState.ExitCode(), Out: out.String(), Err: errs.String()}, restarted
}

// rollingRestartOfLab starts three brokers. Brokers 1 and 2 each lead a partition of the topic t,
// and broker 3 has the only replica of the topic scratch.
func rollingRestartOfLab(t *testing.T, env ...string) (*labtest.Lab, rollingRestart) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	l := labtest.Start(t, lab.Options{Brokers: 3, Topics: []model.CreateTopic{
		{Topic: "t", Assignment: [][]int32{{1, 2, 3}, {2, 3, 1}}},
		{Topic: "scratch", Assignment: [][]int32{{3}}},
	}})
	l.Online(3, 7)
	l.Settled()
	restart := func(id int32) int {
		l.Await(fmt.Sprintf("broker %d has been drained", id), func(f *model.Frame) bool {
			return f.View.Partition(model.TP("t", 0)).Leader() != id && f.View.Partition(model.TP("t", 1)).Leader() != id
		})
		l.Cut(id)
		l.Back(id)
		// A check that meets a lagging replica takes three seconds.
		l.Await("all replicas are in sync", func(f *model.Frame) bool {
			return len(f.View.Partition(model.TP("t", 0)).ISR()) == 3 && len(f.View.Partition(model.TP("t", 1)).ISR()) == 3
		})
		l.Settled()
		return 0
	}
	env = append(env, "TEST_BINARY="+self, clitest.AsCommand+"=1", "KSTATE_ZOOKEEPER="+l.Cluster().Addr())
	return l, rollingRestart{kstate: `exec "$TEST_BINARY" "$@"`, env: env, restart: restart}
}

func TestRollingRestartRestartsEachBrokerAndRestoresItsLeaders(t *testing.T) {
	t.Parallel()
	l, script := rollingRestartOfLab(t, "WAIT_SECONDS=60", "IGNORE=offline-partition:scratch")
	result, restarted := script.run(t, "3", "1")
	result.Check(t, 0, "broker 1 is done", "")
	if !slices.Equal(restarted, []int32{3, 1}) {
		t.Fatalf("restarted %v, want 3 and 1", restarted)
	}
	leadersAre(l, "[1 1 0] [1 1 0]")
}

func TestRollingRestartRefusesToTakeAPartitionOffline(t *testing.T) {
	t.Parallel()
	_, script := rollingRestartOfLab(t, "WAIT_SECONDS=60", "HOPELESS=the cluster can do without broker 3")
	result, restarted := script.run(t, "1", "3")
	result.Check(t, 1, "no other broker has a replica of scratch-0", "STOPPED")
	if len(restarted) > 0 || strings.Contains(result.Out, "draining") {
		t.Errorf("the script has changed the cluster:\n%s", result.Out)
	}
}

// fakeKstate answers as for a healthy cluster, in which broker 1 has a new epoch after its restart.
// Once the file $AFTER exists, a command that matches the pattern $COMMAND runs $FAULT first.
const fakeKstate = `
	if [[ $2 == drain ]]; then touch drained "$6"; fi
	if [[ -e $AFTER && $* == $COMMAND ]]; then eval "$FAULT"; fi
	if [[ -e restarted-1 ]]; then epoch=20; else epoch=10; fi
	if [[ $1 == state ]]; then echo '{"brokers": [{"id": 1, "state": "live", "epoch": '$epoch'}]}'; fi`

func TestRollingRestartStopsHalfway(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name                  string
		after, command, fault string // see fakeKstate
		restartCode           int
		wantRestarts          int
		want                  string
	}{
		{"drain refused", "drained", "elect drain *", "exit 1", 0, 0, "exited with 1"},
		{"drain unfinished", "drained", "elect drain *", "exit 3", 0, 0, "exited with 3"},
		{"drain interrupted", "drained", "elect drain *", "kill -TERM $$; exit 2", 0, 0, "interrupted"},
		{"no longer healthy", "drained", "check --ask-brokers", "exit 2", 0, 0, "gave up waiting until broker 1 may be stopped"},
		{"no longer safe", "drained", "*--if-down 1", "exit 2", 0, 0, "gave up waiting until broker 1 may be stopped"},
		{"not known to be safe", "drained", "*--if-down 1", "exit 3", 0, 0, "gave up waiting until broker 1 may be stopped"},
		{"check crashes", "drained", "*--if-down 1", "exit 134", 0, 0, "exit code 134"},
		{"restart fails", "", "", "", 7, 1, "exited with 7"},
		{"restart does nothing", "restarted-1", "state *", "rm restarted-1", 0, 1, "until broker 1 has restarted"},
		{"broker stays down", "restarted-1", "state *", `echo '{"brokers": []}'; exit 0`, 0, 1, "until broker 1 has restarted"},
		{"broker stays behind", "restarted-1", "check *", "exit 2", 0, 1, "until the cluster is healthy again"},
		{"leaders stay away", "restarted-1", "elect restore *", "exit 2", 0, 1, "until broker 1 has its leaders back"},
	} {
		t.Run(c.name, func(t *testing.T) {
			result, restarted := rollingRestart{
				kstate:  fakeKstate,
				env:     []string{"WAIT_SECONDS=0", "AFTER=" + c.after, "COMMAND=" + c.command, "FAULT=" + c.fault},
				restart: func(int32) int { return c.restartCode },
			}.run(t, "1", "2")
			result.Check(t, 1, "", c.want)
			result.Check(t, 1, "", "kstate elect restore ")
			if len(restarted) != c.wantRestarts {
				t.Errorf("restarted %v, want %d restarts", restarted, c.wantRestarts)
			}
		})
	}
}

func TestRollingRestartAsksAgain(t *testing.T) {
	t.Parallel()
	for _, code := range []string{"2", "3"} {
		result, _ := rollingRestart{
			kstate:  fakeKstate,
			env:     []string{"WAIT_SECONDS=60", "AFTER=drained", "COMMAND=*--if-down 1", "FAULT=rm drained; echo not yet >&2; exit " + code},
			restart: func(int32) int { return 0 },
		}.run(t, "1")
		result.Check(t, 0, "broker 1 is done", "not yet")
	}
}

package clitest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/system"
)

// This file runs docs/rolling-restart.sh, the script that operators copy. For each broker, it runs
// kstate commands and the operator's restart program, and polls until conditions such as "the cluster is
// healthy" hold.

// ScriptStopped is the script's exit code when it gives up.
const ScriptStopped = 1

// A RestartScript runs the script with substitutes for the programs that it calls.
type RestartScript struct {
	Kstate  string                        // shell code that runs in place of kstate
	Restart func(id int32) (exitCode int) // runs in place of the operator's restart program
	Env     []string                      // additional environment variables

	WaitSeconds int    // how long the script waits for a condition
	Ignore      string // the findings that its checks ignore
	TimeOutOn   string // a condition, in the script's words, for which the wait expires at once
}

// NewRestartScript returns a script that runs the real kstate on the cluster at a ZooKeeper address.
func NewRestartScript(t *testing.T, zooKeeper string, restart func(id int32) (exitCode int)) RestartScript {
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	return RestartScript{
		Kstate:      `exec "$TEST_BINARY" "$@"`,
		Restart:     restart,
		Env:         []string{"TEST_BINARY=" + testBinary, RunAsKstateEnv + "=1", "KSTATE_ZOOKEEPER=" + zooKeeper},
		WaitSeconds: int(2 * Timeout.Seconds()),
	}
}

// CheckRestartIsBrief checks that the script has printed few enough lines for three brokers.
func CheckRestartIsBrief(t *testing.T, out Output) {
	t.Helper()
	const maxLines = 80

	lines := strings.Count(out.Out+out.Err, "\n")
	t.Logf("the script printed %d lines:\n%s%s", lines, out.Out, out.Err)
	if lines > maxLines {
		t.Errorf("got %d lines, want at most %d", lines, maxLines)
	}
}

// restartScriptWrapper is a bash program that defines the substitutes as exported functions, and then
// runs the script. The body of kstate goes in place of %s.
const restartScriptWrapper = `
	# The parentheses make a subshell, so that the body can exit as a program would.
	kstate() (
		%s
	)

	# Ask the test to restart a broker (see serveRestarts), and return the exit code that it sends back.
	restart_broker() {
		local broker=$1 exit_code
		echo "please restart $broker"
		read -r exit_code
		touch "restarted-$broker" # lets a fake kstate see that the restart has happened
		return "$exit_code"
	}

	# The script calls sleep from its function wait_until. That keeps the awaited condition in
	# $condition, and measures time with bash's clock, $SECONDS.
	sleep() {
		if [[ $condition == "${TIME_OUT_ON-}" ]]; then
			((SECONDS += WAIT_SECONDS)) # skip to the deadline
		else
			command sleep 0.05
		fi
	}

	export -f kstate restart_broker sleep
	exec bash "$SCRIPT" restart_broker $BROKERS`

// Run runs the script for the given brokers. It returns the result, and the brokers that were restarted.
func (s RestartScript) Run(t *testing.T, brokers ...string) (out Output, restarted []int32) {
	t.Helper()
	needBashAndJq(t)
	ctx, cancel := context.WithTimeout(t.Context(), 10*Timeout)
	defer cancel()

	cmd := s.command(ctx, t, brokers)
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

	restarted = s.serveRestarts(io.TeeReader(fromScript, &stdout), toScript)
	_ = cmd.Wait() // the caller checks the exit code
	return Output{Code: cmd.ProcessState.ExitCode(), Out: stdout.String(), Err: stderr.String()}, restarted
}

// needBashAndJq skips the test if a program that the script needs is missing. In CI, jq must be there.
func needBashAndJq(t *testing.T) {
	t.Helper()
	system.NeedBash(t)
	if _, err := exec.LookPath("jq"); err != nil && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
}

// command returns the command that runs the script, in a temporary directory.
func (s RestartScript) command(ctx context.Context, t *testing.T, brokers []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-c", fmt.Sprintf(restartScriptWrapper, s.Kstate))
	cmd.Dir = t.TempDir()
	cmd.Env = slices.Concat(os.Environ(), s.Env, []string{
		// For the wrapper.
		"SCRIPT=" + AbsolutePath(t, ProjectRoot+"docs/rolling-restart.sh"),
		"BROKERS=" + strings.Join(brokers, " "),
		"TIME_OUT_ON=" + s.TimeOutOn,
		// For the script.
		fmt.Sprint("WAIT_SECONDS=", s.WaitSeconds),
		"IGNORE=" + s.Ignore,
		// For kstate.
		"XDG_STATE_HOME=" + filepath.Join(cmd.Dir, "state"),
	})
	return cmd
}

// serveRestarts reads the script's output to its end. It answers each "please restart ID" with the exit
// code of s.Restart, and returns the IDs.
func (s RestartScript) serveRestarts(fromScript io.Reader, toScript io.Writer) (restarted []int32) {
	lines := bufio.NewScanner(fromScript)
	for lines.Scan() {
		var id int32
		_, err := fmt.Sscanf(lines.Text(), "please restart %d", &id)
		if err != nil {
			continue // ordinary output
		}
		restarted = append(restarted, id)
		exitCode := s.Restart(id)
		fmt.Fprintln(toScript, exitCode)
	}
	return restarted
}

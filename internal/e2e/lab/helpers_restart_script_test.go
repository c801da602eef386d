package lab_test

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

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
)

// These helpers run docs/rolling-restart.sh, the script that operators copy. For each broker, it runs
// kstate commands and the operator's restart program, and polls until conditions such as "the cluster is
// healthy" hold.

// scriptStopped is the script's exit code when it gives up.
const scriptStopped = 1

// A restartScript runs the script with substitutes for the programs that it calls.
type restartScript struct {
	kstate  string                        // shell code that runs in place of kstate
	restart func(id int32) (exitCode int) // runs in place of the operator's restart program
	env     []string                      // additional environment variables

	waitSeconds int    // how long the script waits for a condition
	ignore      string // the findings that its checks ignore
	timeOutOn   string // a condition, in the script's words, for which the wait expires at once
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

// run runs the script for the given brokers. It returns the result, and the brokers that were restarted.
func (s restartScript) run(t *testing.T, brokers ...string) (out clitest.Output, restarted []int32) {
	t.Helper()
	needBashAndJq(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*clitest.Timeout)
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
	return clitest.Output{Code: cmd.ProcessState.ExitCode(), Out: stdout.String(), Err: stderr.String()}, restarted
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
func (s restartScript) command(ctx context.Context, t *testing.T, brokers []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-c", fmt.Sprintf(restartScriptWrapper, s.kstate))
	cmd.Dir = t.TempDir()
	cmd.Env = slices.Concat(os.Environ(), s.env, []string{
		// For the wrapper.
		"SCRIPT=" + clitest.AbsolutePath(t, clitest.ProjectRoot+"docs/rolling-restart.sh"),
		"BROKERS=" + strings.Join(brokers, " "),
		"TIME_OUT_ON=" + s.timeOutOn,
		// For the script.
		fmt.Sprint("WAIT_SECONDS=", s.waitSeconds),
		"IGNORE=" + s.ignore,
		// For kstate.
		"XDG_STATE_HOME=" + filepath.Join(cmd.Dir, "state"),
	})
	return cmd
}

// serveRestarts reads the script's output to its end. It answers each "please restart ID" with the exit
// code of s.restart, and returns the IDs.
func (s restartScript) serveRestarts(fromScript io.Reader, toScript io.Writer) (restarted []int32) {
	lines := bufio.NewScanner(fromScript)
	for lines.Scan() {
		var id int32
		_, err := fmt.Sscanf(lines.Text(), "please restart %d", &id)
		if err != nil {
			continue // ordinary output
		}
		restarted = append(restarted, id)
		exitCode := s.restart(id)
		fmt.Fprintln(toScript, exitCode)
	}
	return restarted
}

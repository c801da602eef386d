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

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
)

// These helpers run docs/rolling-restart.sh, the script that operators copy.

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
	cmd.Env = slices.Concat(os.Environ(), s.env, []string{
		fmt.Sprint("WAIT_SECONDS=", s.waitSeconds),
		"IGNORE=" + s.ignore,
		"TIME_OUT_ON=" + s.timeOutOn,
		"XDG_STATE_HOME=" + filepath.Join(cmd.Dir, "state"),
	})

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

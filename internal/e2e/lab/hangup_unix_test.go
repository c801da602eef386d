//go:build unix

package lab_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"kstate/internal/testkit/clitest"
)

// A drain in its own process has finished the first of its batches, and is waiting for the second.
type pausedDrain struct {
	*exec.Cmd
	output   io.ReadCloser // both streams, from the end of the first batch
	auditLog string
}

func startPausedDrain(t *testing.T) pausedDrain {
	t.Helper()
	if hangupIgnored {
		t.Skip("under nohup, kstate ignores SIGHUP")
	}
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	_, op := startSkewedLab(t, 6)
	args := op.args("elect drain --broker 1 --batch-size 2 --pause 10m --yes")
	cmd := exec.CommandContext(t.Context(), testBinary, append(args, "--save", tempPath(t, "order.json"))...)
	cmd.Env = append(os.Environ(), clitest.RunAsKstateEnv+"=1")
	output, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	for lines := bufio.NewScanner(output); lines.Scan(); {
		if strings.Contains(lines.Text(), "1 of 3 batches") {
			return pausedDrain{Cmd: cmd, output: output, auditLog: op.Log}
		}
	}
	t.Fatal("the drain ended before its first batch")
	return pausedDrain{}
}

func TestHangupStopsDrainWithRestoreCommand(t *testing.T) {
	t.Parallel()
	drain := startPausedDrain(t)

	drain.Process.Signal(syscall.SIGHUP)
	output, _ := io.ReadAll(drain.output)
	drain.Wait()

	out := clitest.Output{Code: drain.ProcessState.ExitCode(), Out: string(output)}
	checkStdout(t, out, clitest.ExitFound, "interrupted; after 1 of 3 batches", "kstate elect restore")
}

// With "kstate ... | tee FILE", the hangup ends tee too.
func TestHangupIsAuditedWithoutReader(t *testing.T) {
	t.Parallel()
	drain := startPausedDrain(t)

	drain.output.Close()
	drain.Process.Signal(syscall.SIGHUP)
	drain.Wait()

	if drain.ProcessState.ExitCode() < 0 {
		t.Errorf("got %v, want kstate to exit by itself", drain.ProcessState)
	}
	audit, err := os.ReadFile(drain.auditLog)
	if err != nil || !strings.Contains(string(audit), "interrupted") {
		t.Errorf("got the audit log %s (error %v), want it to record the interruption", audit, err)
	}
}

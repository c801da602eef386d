package clitest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/testmain"
	"kstate/internal/util/term"
)

// RunFunc is the type of cli.Run.
type RunFunc func(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int

// Execute is cli.Run. RunTests sets it.
var Execute RunFunc

// RunAsKstateEnv names an environment variable. If it is 1, the test binary runs as kstate instead of running
// tests. That is how tests start kstate in a process of its own.
const RunAsKstateEnv = "KSTATE_TEST_AS_COMMAND"

// untilEndOfInput is a value of RunAsKstateEnv for Windows, where a test cannot send SIGTERM. The end of
// standard input then interrupts kstate instead.
const untilEndOfInput = "until-end-of-input"

// PeakMemoryFileEnv names an environment variable that holds a path. When a test binary that runs as kstate exits,
// it writes its peak memory use in MB to that file.
const PeakMemoryFileEnv = "KSTATE_TEST_PEAK_TO"

// RunTests is the body of a TestMain. It runs either the tests, or kstate itself (see RunAsKstateEnv). The
// caller passes cli.Main and cli.Run, because package cli's own tests could not use this package if it
// imported cli.
func RunTests(m *testing.M, main func(commit string) int, run RunFunc) {
	switch os.Getenv(RunAsKstateEnv) {
	case "1":
		term.Scripted = true
		go crashOnDemand()
		code := main("")
		reportPeak()
		os.Exit(code)

	case untilEndOfInput:
		ctx, cancel := context.WithCancel(context.Background())
		go func() {
			io.Copy(io.Discard, os.Stdin)
			cancel()
		}()
		os.Exit(run(ctx, os.Args[1:], strings.NewReader(""), os.Stdout, os.Stderr))

	default:
		Execute = run
		os.Exit(runIsolated(m))
	}
}

// runIsolated runs the tests in a clean environment, and returns the exit code.
func runIsolated(m *testing.M) int {
	dir, err := os.MkdirTemp("", "kstate")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	if err := isolate(dir); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}

	const parallelTests = 12
	return testmain.Run(m, parallelTests)
}

func reportPeak() {
	file := os.Getenv(PeakMemoryFileEnv)
	if file == "" {
		return
	}
	peak, err := cost.Peak(os.Getpid())
	if err == nil {
		err = os.WriteFile(file, []byte(strconv.Itoa(peak)), 0o600)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}

// isolate hides the developer's own contexts, environment variables and logins from the tests, and makes
// kstate keep its files in dir.
func isolate(dir string) error {
	commands, err := os.ReadFile(CommandList)
	if err != nil {
		return err
	}
	var errs []error

	// Some tests run the go command, which must still find its settings after XDG_CONFIG_HOME changes.
	if configDir, err := os.UserConfigDir(); err == nil && os.Getenv("GOENV") == "" {
		errs = append(errs, os.Setenv("GOENV", filepath.Join(configDir, "go", "env")))
	}

	// A flag such as --audit-log may also be set by a variable such as KSTATE_AUDIT_LOG.
	for word := range strings.FieldsSeq(string(commands)) {
		if flag, ok := strings.CutPrefix(word, "--"); ok {
			variable := "KSTATE_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
			errs = append(errs, os.Unsetenv(variable))
		}
	}

	errs = append(errs, os.Unsetenv("KAFKA_OPTS"), os.Setenv("XDG_STATE_HOME", dir), os.Setenv("XDG_CONFIG_HOME", dir))
	return errors.Join(errs...)
}

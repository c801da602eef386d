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

// Execute is cli.Run, once TestMain has begun.
var Execute RunFunc

// AsCommand is an environment variable that makes this test binary run as kstate.
const AsCommand = "KSTATE_TEST_AS_COMMAND"

// untilEndOfInput is a value of AsCommand for Windows, where a test cannot send SIGTERM. The end of standard input
// then has the same effect.
const untilEndOfInput = "until-end-of-input"

// PeakTo names the file to which such a kstate writes how many MB it has used, when it ends.
const PeakTo = "KSTATE_TEST_PEAK_TO"

// RunTests is the body of a TestMain. It is given cli.Main and cli.Run, because the tests of package cli
// could not use a package that imports them.
func RunTests(m *testing.M, main func(commit string) int, run RunFunc) {
	if os.Getenv(AsCommand) == "1" {
		term.Scripted = true
		go crashOnDemand()
		code := main("")
		reportPeak()
		os.Exit(code)
	}
	if os.Getenv(AsCommand) == untilEndOfInput {
		ctx, cancel := context.WithCancel(context.Background())
		go func() {
			io.Copy(io.Discard, os.Stdin)
			cancel()
		}()
		os.Exit(run(ctx, os.Args[1:], strings.NewReader(""), os.Stdout, os.Stderr))
	}
	Execute = run
	dir, err := os.MkdirTemp("", "kstate")
	if err == nil {
		err = isolate(dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := testmain.Run(m, 12)
	os.RemoveAll(dir)
	os.Exit(code)
}

func reportPeak() {
	file := os.Getenv(PeakTo)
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

// isolate keeps the developer's own contexts, variables and logins from the tests, and the tests' files in dir.
func isolate(dir string) error {
	commands, err := os.ReadFile(CommandList)
	if err != nil {
		return err
	}
	var errs []error
	if own, err := os.UserConfigDir(); err == nil && os.Getenv("GOENV") == "" { // some tests run the go command
		errs = append(errs, os.Setenv("GOENV", filepath.Join(own, "go", "env")))
	}
	for word := range strings.FieldsSeq(string(commands)) {
		if flag, ok := strings.CutPrefix(word, "--"); ok {
			errs = append(errs, os.Unsetenv("KSTATE_"+strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))))
		}
	}
	errs = append(errs, os.Unsetenv("KAFKA_OPTS"), os.Setenv("XDG_STATE_HOME", dir), os.Setenv("XDG_CONFIG_HOME", dir))
	return errors.Join(errs...)
}

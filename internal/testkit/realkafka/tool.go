package realkafka

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// toolTimeout is how long one of Kafka's own tools may run.
const toolTimeout = 10 * time.Minute

// quietLog4j keeps a tool's log messages out of its normal output.
const quietLog4j = `log4j.rootLogger=WARN, err
log4j.appender.err=org.apache.log4j.ConsoleAppender
log4j.appender.err.target=System.err
log4j.appender.err.layout=org.apache.log4j.PatternLayout
log4j.appender.err.layout.ConversionPattern=[%d] %p %m (%c)%n
`

// Tool runs a main class from the jars, such as org.apache.kafka.tools.TopicCommand, and
// returns its standard output. If the tool fails, the error contains the end of what it
// has printed.
func (j *Jars) Tool(t testing.TB, in, main string, args ...string) (string, error) {
	t.Helper()
	out, _, err := j.Run(t, in, main, args...)
	return out, err
}

// Run is like Tool, but also returns the standard error output.
func (j *Jars) Run(t testing.TB, in, main string, args ...string) (stdout, stderr string, err error) {
	t.Helper()
	logging := filepath.Join(t.TempDir(), "log4j.properties")
	if err := os.WriteFile(logging, []byte(quietLog4j), 0o644); err != nil {
		t.Fatalf("run %s: write its log4j settings: %v", main, err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), toolTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, j.java, slices.Concat(j.options, []string{"-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
		"-Dlog4j.configuration=file:" + logging, "-cp", filepath.Join(j.Dir, "*"), main}, args)...)
	cmd.SysProcAttr = ownGroup()
	cmd.Cancel = func() error { return signalGroup(cmd.Process.Pid, sigKill) }
	cmd.WaitDelay = 5 * time.Second
	var out, errs bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewBufferString(in), &out, &errs
	err = spawn(cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		err = fmt.Errorf("%s %q: %w: %s", main, args, err, lastLines(append(out.Bytes(), errs.Bytes()...), tailLines))
	}
	return out.String(), errs.String(), err
}

package realkafka

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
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
func (j *Jars) Tool(t testing.TB, stdin, mainClass string, args ...string) (string, error) {
	t.Helper()
	stdout, _, err := j.Run(t, stdin, mainClass, args...)
	return stdout, err
}

// Run is like Tool, but also returns the standard error output.
func (j *Jars) Run(t testing.TB, stdin, mainClass string, args ...string) (stdout, stderr string, err error) {
	t.Helper()
	log4jFile := filepath.Join(t.TempDir(), "log4j.properties")
	if err := os.WriteFile(log4jFile, []byte(quietLog4j), 0o644); err != nil {
		t.Fatalf("run %s: write its log4j settings: %v", mainClass, err)
	}
	javaArgs := slices.Concat(j.options, toolOptions(log4jFile), []string{"-cp", j.classPath(), mainClass}, args)

	ctx, cancel := context.WithTimeout(context.Background(), toolTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, j.java, javaArgs...)
	var outBuf, errBuf bytes.Buffer
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Stdout = &outBuf
	cmd.Stderr = &errBuf

	err = runInGroup(cmd)
	if err != nil {
		output := slices.Concat(outBuf.Bytes(), errBuf.Bytes())
		err = fmt.Errorf("%s %q: %w: %s", mainClass, args, err, lastLines(output, tailLines))
	}
	return outBuf.String(), errBuf.String(), err
}

// toolOptions returns the JVM options for Kafka's tools.
func toolOptions(log4jFile string) []string {
	return append([]string{"-Xmx256m", "-Dlog4j.configuration=file:" + log4jFile}, fastStartOptions...)
}

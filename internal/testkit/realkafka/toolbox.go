package realkafka

import (
	"bufio"
	_ "embed"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

//go:embed java/Tools.java
var toolsSource []byte

// Toolbox runs Kafka's own tools in one JVM. Starting one for each call, as Jars.Tool does, takes
// seconds.
type Toolbox struct {
	t       testing.TB
	proc    *process
	calls   io.Writer
	pipe    *os.File // of answers, for its deadline
	answers *bufio.Reader
}

// StartToolbox starts the JVM. It ends with the test.
func (j *Jars) StartToolbox(t testing.TB) *Toolbox {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("start the JVM for Kafka's tools: %v", err)
		}
	}
	work := t.TempDir()
	source, logging := filepath.Join(work, "Tools.java"), filepath.Join(work, "log4j.properties")
	must(os.WriteFile(source, toolsSource, 0o644))
	must(os.WriteFile(logging, []byte(strings.Replace(quietLog4j, "WARN", "OFF", 1)), 0o644))
	jars, err := filepath.Glob(filepath.Join(j.Dir, "*.jar")) // the compiler of a source file does not expand *
	must(err)
	cmd := exec.Command(j.java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dlog4j.configuration=file:"+logging,
		"-cp", strings.Join(jars, string(os.PathListSeparator)), source)
	calls, err := cmd.StdinPipe()
	must(err)
	answers, out, err := os.Pipe()
	must(err)
	defer out.Close()
	t.Cleanup(func() { answers.Close() })
	cmd.Stdout = out
	return &Toolbox{t: t, proc: launch(t, "tools", filepath.Join(work, "tools.log"), cmd), calls: calls, pipe: answers, answers: bufio.NewReader(answers)}
}

// Run calls a main class, and returns its exit code and all that it has printed.
func (b *Toolbox) Run(main string, args ...string) (code int, printed string) {
	b.t.Helper()
	code, printed, err := b.call(append([]string{main}, args...))
	if err != nil {
		b.t.Fatalf("%s %q: %v\n%s", main, args, err, b.proc.tail())
	}
	return code, printed
}

func (b *Toolbox) call(words []string) (int, string, error) {
	if _, err := fmt.Fprintln(b.calls, strings.Join(words, "\t")); err != nil {
		return 0, "", err
	}
	if err := b.pipe.SetReadDeadline(time.Now().Add(toolTimeout)); err != nil {
		return 0, "", err
	}
	line, err := b.answers.ReadString('\n')
	if err != nil {
		return 0, "", err
	}
	number, encoded, _ := strings.Cut(line, " ")
	code, err := strconv.Atoi(number)
	if err != nil {
		return 0, "", err
	}
	printed, err := base64.StdEncoding.DecodeString(encoded)
	return code, string(printed), err
}

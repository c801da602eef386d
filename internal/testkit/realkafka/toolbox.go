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

// A Toolbox runs Kafka's command-line tools in one long-lived JVM. Starting a JVM for each call, as
// Jars.Tool does, takes seconds.
//
// The JVM runs java/Tools.java, which reads one line for each call: the main class and its arguments,
// separated by tabs. It replies with one line: the exit code, a space, and the output in Base64.
type Toolbox struct {
	t       testing.TB
	proc    *process
	stdin   io.Writer
	stdout  *os.File
	replies *bufio.Reader // reads stdout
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

	dir := t.TempDir()
	sourceFile := WriteFile(t, dir, "Tools.java", string(toolsSource))
	log4jFile := WriteFile(t, dir, "log4j.properties", strings.Replace(quietLog4j, "WARN", "OFF", 1))

	// List the jars one by one, because Java doesn't expand * when it compiles a source file.
	jarFiles, err := filepath.Glob(filepath.Join(j.Dir, "*.jar"))
	must(err)
	classPath := strings.Join(jarFiles, string(os.PathListSeparator))
	cmd := exec.Command(j.java, append(toolOptions(log4jFile), "-cp", classPath, sourceFile)...)

	stdin, err := cmd.StdinPipe()
	must(err)
	stdout, childEnd, err := os.Pipe() // unlike cmd.StdoutPipe, it offers read deadlines
	must(err)
	defer childEnd.Close()
	t.Cleanup(func() { stdout.Close() })
	cmd.Stdout = childEnd

	proc := launch(t, "tools", filepath.Join(dir, "tools.log"), cmd)
	return &Toolbox{t: t, proc: proc, stdin: stdin, stdout: stdout, replies: bufio.NewReader(stdout)}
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

func (b *Toolbox) call(words []string) (code int, output string, err error) {
	if _, err := fmt.Fprintln(b.stdin, strings.Join(words, "\t")); err != nil {
		return 0, "", err
	}

	if err := b.stdout.SetReadDeadline(time.Now().Add(toolTimeout)); err != nil {
		return 0, "", err
	}
	line, err := b.replies.ReadString('\n')
	if err != nil {
		return 0, "", err
	}

	number, encoded, _ := strings.Cut(line, " ")
	code, err = strconv.Atoi(number)
	if err != nil {
		return 0, "", err
	}
	printed, err := base64.StdEncoding.DecodeString(encoded)
	return code, string(printed), err
}

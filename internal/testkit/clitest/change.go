package clitest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Changer runs commands that write, with an audit log for this test.
type Changer struct {
	T    *testing.T
	Addr string
	Log  string
}

func NewChanger(t *testing.T, addr string) *Changer {
	return &Changer{t, addr, filepath.Join(t.TempDir(), "audit.log")}
}

// With runs a command line on the cluster. typed is the operator's input.
func (c *Changer) With(typed, line string) Output {
	c.T.Helper()
	return KstateWith(c.T, typed, append(strings.Fields(line), "--zookeeper", c.Addr, "--audit-log", c.Log)...)
}

// JSON runs a command with --json --yes and decodes the output.
func (c *Changer) JSON(code int, line string) (r ChangeOutput) {
	c.T.Helper()
	o := c.With("", line+" --json --yes")
	if o.Code != code {
		c.T.Fatalf("%s: exit code %d, want %d\n%s%s", line, o.Code, code, o.Out, o.Err)
	}
	if err := json.Unmarshal([]byte(o.Out), &r); err != nil {
		c.T.Fatalf("%s: %v in\n%s", line, err, o.Out)
	}
	return r
}

func (c *Changer) Records() int {
	data, err := os.ReadFile(c.Log)
	if err != nil {
		return 0
	}
	return strings.Count(string(data), "\n")
}

// slowOperator is an input that lets something happen before it types what the question asks for.
type slowOperator struct {
	shown     *strings.Builder
	meanwhile func()
}

func (o slowOperator) Read(p []byte) (int, error) {
	o.meanwhile()
	_, question, _ := strings.Cut(o.shown.String(), " Type ")
	return copy(p, strings.Fields(question)[0]+"\n"), nil
}

// ConfirmAfter runs a command, and confirms its plan after meanwhile, which runs on the test's goroutine.
func (c *Changer) ConfirmAfter(line string, meanwhile func()) (code int, said string) {
	c.T.Helper()
	var out strings.Builder
	asked, answer, done := make(chan struct{}), make(chan struct{}), make(chan int, 1)
	in := slowOperator{&out, func() {
		close(asked)
		<-answer
	}}
	go func() {
		done <- Execute(c.T.Context(), append(strings.Fields(line), "--zookeeper", c.Addr, "--audit-log", c.Log), in, &out, &out)
	}()
	select {
	case <-done:
		c.T.Fatalf("%s has not asked:\n%s", line, &out)
	case <-asked:
	}
	meanwhile()
	close(answer)
	code = <-done
	return code, out.String()
}

// AuditedStages has the stage and the subject of each record.
func AuditedStages(t *testing.T, path string) (all []string) {
	for _, r := range JSONValues[struct{ Stage, What string }](t, string(Contents(t, path))) {
		all = append(all, r.Stage+" "+r.What)
	}
	return all
}

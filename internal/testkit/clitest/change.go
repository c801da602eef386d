package clitest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A Changer runs commands that change a cluster. It adds --zookeeper and --audit-log to each.
type Changer struct {
	T    *testing.T
	Addr string // ZooKeeper's address
	Log  string // path of the audit log
}

// NewChanger returns a Changer with an audit log in a temporary directory.
func NewChanger(t *testing.T, addr string) *Changer {
	return &Changer{T: t, Addr: addr, Log: filepath.Join(t.TempDir(), "audit.log")}
}

func (c *Changer) args(line string) []string {
	return append(strings.Fields(line), "--zookeeper", c.Addr, "--audit-log", c.Log)
}

// RunWithInput runs a command line with the given standard input.
func (c *Changer) RunWithInput(stdin, line string) Output {
	c.T.Helper()
	return KstateWithInput(c.T, stdin, c.args(line)...)
}

// RunJSON runs a command line with --json --yes, checks its exit code, and decodes its output.
func (c *Changer) RunJSON(wantCode int, line string) ChangeOutput {
	c.T.Helper()
	output := c.RunWithInput("", line+" --json --yes")
	if output.Code != wantCode {
		c.T.Fatalf("%s: exit code %d, want %d\n%s%s", line, output.Code, wantCode, output.Out, output.Err)
	}

	var result ChangeOutput
	if err := json.Unmarshal([]byte(output.Out), &result); err != nil {
		c.T.Fatalf("%s: %v in\n%s", line, err, output.Out)
	}
	return result
}

// AuditRecordCount returns the number of records in the audit log, which need not exist.
func (c *Changer) AuditRecordCount() int {
	data, err := os.ReadFile(c.Log)
	if err != nil {
		return 0
	}
	return strings.Count(string(data), "\n")
}

// ConfirmAfter runs a command line until it asks for confirmation, calls meanwhile on the test's
// goroutine, and then confirms. It returns the exit code and the combined output.
func (c *Changer) ConfirmAfter(line string, meanwhile func()) (code int, output string) {
	c.T.Helper()
	var out strings.Builder
	stdin := delayedConfirmation{output: &out, prompted: make(chan struct{}), proceed: make(chan struct{})}
	exitCode := make(chan int, 1)
	go func() { exitCode <- Execute(c.T.Context(), c.args(line), stdin, &out, &out) }()

	select {
	case <-exitCode:
		c.T.Fatalf("%s ended without asking for confirmation:\n%s", line, &out)
	case <-stdin.prompted:
	}
	meanwhile()
	close(stdin.proceed)

	code = <-exitCode
	return code, out.String()
}

// A delayedConfirmation is a standard input that answers one prompt of the form "Type WORD ...".
type delayedConfirmation struct {
	output   *strings.Builder // contains the prompt
	prompted chan struct{}    // Read closes it
	proceed  chan struct{}    // Read then waits until it is closed
}

func (d delayedConfirmation) Read(p []byte) (int, error) {
	close(d.prompted)
	<-d.proceed

	_, prompt, _ := strings.Cut(d.output.String(), " Type ")
	word := strings.Fields(prompt)[0]
	return copy(p, word+"\n"), nil
}

// AuditedStages returns "STAGE WHAT" for each record in an audit log.
func AuditedStages(t *testing.T, path string) []string {
	type record struct{ Stage, What string }
	var stages []string
	for _, r := range JSONValues[record](t, string(MustReadFile(t, path))) {
		stages = append(stages, r.Stage+" "+r.What)
	}
	return stages
}

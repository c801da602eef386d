package lab_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestDemosWithoutATerminal(t *testing.T) {
	t.Setenv("KSTATE_CONTEXT", "missing") // either would be an error if it were read
	t.Setenv("KSTATE_ZOOKEEPER", ":::")
	o := clitest.Kstate(t)
	if o.Code != clitest.ExitOK || o.Err != "" {
		t.Fatalf("exit code %d\n%s%s", o.Code, o.Out, o.Err)
	}
	if strings.Count(o.Out, "\n") > 120 || strings.ContainsFunc(o.Out, func(r rune) bool { return r > '~' }) {
		t.Errorf("it is too long, or not ASCII:\n%s", o.Out)
	}
	anyBroker := regexp.MustCompile(`broker \d deleted`) // the brokers answer in any order
	got := anyBroker.ReplaceAllString(o.Out, "broker N deleted")
	const golden = "testdata/demos.txt"
	if *clitest.Update {
		if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got != string(clitest.Contents(t, golden)) {
		t.Errorf("this differs from %s (use -update):\n%s", golden, got)
	}
}

func TestDemosEndQuietlyAtAClosedPipe(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	reader.Close()
	var said strings.Builder
	cmd := exec.CommandContext(t.Context(), self)
	cmd.Env = append(os.Environ(), clitest.AsCommand+"=1")
	cmd.Stdout = writer
	cmd.Stderr = &said
	if err := cmd.Run(); err != nil || said.Len() > 0 {
		t.Errorf("%v: %s", err, &said)
	}
}

package cli

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// neededArguments get a command past its usage errors.
var neededArguments = map[string]string{
	"why topic": "orders", "why partition": "orders-0", "why replica": "orders-0@1", "why broker": "1",
	"topics create": "new --replica-assignment 1", "topics alter": "orders --partitions 9", "topics delete": "orders",
	"reassign": "--topic orders --partition 0 --replicas 1", "elect run": "--all", "elect drain": "--broker 1",
	"elect restore": "../../internal/ops/order/testdata/format-1.json", "history partition": "orders-0",
}

func checkFailure(t *testing.T, line string, exit int, code errorCode) {
	t.Helper()
	o := clitest.Kstate(t, strings.Fields(line)...)
	objects := clitest.JSONValues[failureJSON](t, o.Out)
	if o.Code != exit || len(objects) != 1 || objects[0].Code != code || objects[0].Error == "" || !strings.Contains(o.Err, objects[0].Error) {
		t.Errorf("%s: exit code %d and %+v, want %d and %s\n%s", line, o.Code, objects, exit, code, o.Err)
	}
}

func TestEveryCommandReportsFailureAsJSON(t *testing.T) {
	t.Parallel()
	f := clitest.LoadReport(t, "20-isr-only-member-dead.json")
	open := clitest.Serve(t, f)
	for i := range f.Znodes {
		f.Znodes[i].Error = "NoAuth"
	}
	missing := filepath.Join(t.TempDir(), "missing")
	failures := []struct {
		flag, value string
		exit        int
		code        errorCode
	}{
		{"zookeeper", "127.0.0.1:1 --zookeeper-timeout 100ms", exitUnknown, "no-connection"},
		{"zookeeper", open + "/elsewhere", exitError, "wrong-chroot"},
		{"zookeeper", clitest.Serve(t, f), exitUnknown, "permission-denied"},
		{"tree", missing, exitError, "file-not-found"},
		{"tree", clitest.PEMFile(t, `{"format": 1, "znodes": [`), exitError, "bad-file"},
		{"zookeeper-data", missing, exitError, "file-not-found"},
		{"properties", missing + " --zookeeper " + open, exitError, "file-not-found"},
	}
	for _, c := range leafCommands(commands()) {
		has := func(flag string) bool { return c.Flags().Lookup(flag) != nil }
		line := commandName(c) + " " + neededArguments[commandName(c)]
		checkFailure(t, line+" --nonsense --json", exitUsage, "usage")
		checkFailure(t, line+" --format=json --nonsense", exitUsage, "usage")
		if has("dry-run") {
			line += " --dry-run"
		}
		for _, x := range failures {
			if has("json") && has(x.flag) && (x.flag != "properties" || has("zookeeper")) {
				checkFailure(t, line+" --json --"+x.flag+" "+x.value, x.exit, x.code)
			}
		}
	}
	for _, line := range []string{"why topic gone", "topics describe gone", "check --if-down 9", "elect preview --topic gone"} {
		checkFailure(t, line+" --json --zookeeper "+open, exitError, "not-found")
	}
	checkFailure(t, "run --json "+missing, exitError, "file-not-found")
	checkFailure(t, "context show missing --json", exitError, "failed")
	checkFailure(t, "topics delete gone --dry-run --json --zookeeper "+open, exitError, "refused")
	checkFailure(t, "check --if-down 2 --json --tree "+clitest.TreeFile(t, "kraft"), exitUnknown, "undetermined")
	checkFailure(t, "check --timeout 200ms --json --zookeeper 127.0.0.1:1", exitUnknown, "timeout")
	checkFailure(t, "check --format nagios --json --tree "+missing, int(nagiosUnknown), "file-not-found")
	for _, name := range []string{"state", "audit", "check", "topics list", "topics describe", "why controller"} {
		checkFailure(t, name+" --json --tree "+clitest.PEMFile(t, healthyWithout(t, "/brokers/ids")), exitUnknown, "permission-denied")
	}
}

func TestJSONDocumentAppendsErrorForAnyWriteSize(t *testing.T) {
	const answer = "{\"a\":{\"b\":\"}\"}\n}\n"
	for size := 1; size <= len(answer); size++ {
		for err, want := range map[error]string{nil: answer, errors.New("x"): "{\"a\":{\"b\":\"}\"},\n \"error\": \"x\",\n \"code\": \"failed\"\n}\n"} {
			var out strings.Builder
			d := &jsonDocument{out: &out}
			for part := range slices.Chunk([]byte(answer), size) {
				d.Write(part)
			}
			if got := d.finish(err); !errors.Is(got, err) || out.String() != want {
				t.Errorf("in parts of %d bytes: %q, %v", size, out.String(), got)
			}
		}
	}
}

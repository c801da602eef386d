package cli

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// With --json, a command that fails must print one object with a message and a stable error code.

// neededArguments has the arguments without which a command would stop at a usage error.
var neededArguments = map[string]string{
	"why topic":         "orders",
	"why partition":     "orders-0",
	"why replica":       "orders-0@1",
	"why broker":        "1",
	"topics create":     "new --replica-assignment 1",
	"topics alter":      "orders --partitions 9",
	"topics delete":     "orders",
	"reassign":          "--topic orders --partition 0 --replicas 1",
	"elect run":         "--all",
	"elect drain":       "--broker 1",
	"elect restore":     "../../internal/ops/order/testdata/format-1.json",
	"history partition": "orders-0",
}

// checkFailure runs a command line that must fail. Its JSON must have the given code, and the same
// message as stderr.
func checkFailure(t *testing.T, line string, wantExit int, wantCode errorCode) {
	t.Helper()
	got := runKstate(t, line).wantExit(wantExit)

	objects := clitest.JSONValues[failureJSON](t, got.stdout)
	if len(objects) != 1 {
		got.errorf("got %d JSON objects, want 1", len(objects))
		return
	}
	if objects[0].Code != wantCode {
		got.errorf("got error code %q, want %q", objects[0].Code, wantCode)
	}
	if objects[0].Error == "" {
		got.errorf("got no error message in the JSON")
	}
	got.wantInStderr(objects[0].Error)
}

func TestEveryCommandReportsFailureAsJSON(t *testing.T) {
	t.Parallel()
	tree := labtest.LoadTree(t, offlinePartitionsTree)
	open := clitest.Serve(t, tree)
	for i := range tree.Znodes {
		tree.Znodes[i].Error = "NoAuth"
	}
	denied := clitest.Serve(t, tree)
	missing := filepath.Join(t.TempDir(), "missing")
	truncated := writeTempFile(t, "tree.json", `{"format": 1, "znodes": [`)

	// These failures apply to every command that has --json and the flag.
	failures := []struct {
		flag, value string
		wantExit    int
		wantCode    errorCode
	}{
		{"zookeeper", "127.0.0.1:1 --zookeeper-timeout 100ms", exitUnknown, "no-connection"},
		{"zookeeper", open + "/elsewhere", exitError, "wrong-chroot"},
		{"zookeeper", denied, exitUnknown, "permission-denied"},
		{"tree", missing, exitError, "file-not-found"},
		{"tree", truncated, exitError, "bad-file"},
		{"zookeeper-data", missing, exitError, "file-not-found"},
		{"properties", missing + " --zookeeper " + open, exitError, "file-not-found"},
	}
	for _, c := range leafCommands(commands()) {
		line := commandName(c) + " " + neededArguments[commandName(c)]
		checkFailure(t, line+" --nonsense --json", exitUsage, "usage")
		checkFailure(t, line+" --format=json --nonsense", exitUsage, "usage")

		if hasFlag(c, "dry-run") {
			line += " --dry-run"
		}
		for _, failure := range failures {
			if failure.flag == "properties" && !hasFlag(c, "zookeeper") {
				continue // that case passes --zookeeper too
			}
			if hasFlag(c, "json") && hasFlag(c, failure.flag) {
				checkFailure(t, line+" --json --"+failure.flag+" "+failure.value, failure.wantExit, failure.wantCode)
			}
		}
	}

	// The topic or broker doesn't exist.
	for _, line := range []string{"why topic gone", "topics describe gone", "check --if-down 9", "elect preview --topic gone"} {
		checkFailure(t, line+" --json --zookeeper "+open, exitError, "not-found")
	}

	// These failures are specific to one command.
	checkFailure(t, "run --json "+missing, exitError, "file-not-found")
	checkFailure(t, "context show missing --json", exitError, "failed")
	checkFailure(t, "topics delete gone --dry-run --json --zookeeper "+open, exitError, "refused")
	checkFailure(t, "check --if-down 2 --json --tree "+testTree("kraft"), exitUnknown, "undetermined")
	checkFailure(t, "check --timeout 200ms --json --zookeeper 127.0.0.1:1", exitUnknown, "timeout")
	checkFailure(t, "check --format nagios --json --tree "+missing, int(nagiosUnknown), "file-not-found")

	// Only the list of brokers is unreadable.
	brokersDenied := writeTempFile(t, "tree.json", denyAccess(t, healthyTree, "/brokers/ids"))
	for _, name := range []string{"state", "audit", "check", "topics list", "topics describe", "why controller"} {
		checkFailure(t, name+" --json --tree "+brokersDenied, exitUnknown, "permission-denied")
	}
}

// A jsonDocument holds back the closing brace, so that it can add an error to a partial result. It
// must find that brace however the object is split into writes.
func TestJSONDocumentAppendsErrorForAnyWriteSize(t *testing.T) {
	const object = `{"a":{"b":"}"}` + "\n}\n"
	tests := []struct {
		err  error
		want string
	}{
		{nil, object},
		{errors.New("x"), `{"a":{"b":"}"}` + ",\n \"error\": \"x\",\n \"code\": \"failed\"\n}\n"},
	}
	for _, tt := range tests {
		for size := 1; size <= len(object); size++ {
			var out strings.Builder
			document := &jsonDocument{out: &out}
			for chunk := range slices.Chunk([]byte(object), size) {
				document.Write(chunk)
			}
			err := document.finish(tt.err)

			if !errors.Is(err, tt.err) {
				t.Errorf("writes of %d bytes: got error %v, want %v", size, err, tt.err)
			}
			if got := out.String(); got != tt.want {
				t.Errorf("writes of %d bytes: got %q, want %q", size, got, tt.want)
			}
		}
	}
}

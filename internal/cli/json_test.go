package cli

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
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

// commandLineFor returns a command's name and its neededArguments.
func commandLineFor(c *cobra.Command) string {
	return commandName(c) + " " + neededArguments[commandName(c)]
}

// wantJSONFailure checks that a command has failed, and has printed one JSON object with the given
// error code and the same message as on stderr.
func (r commandResult) wantJSONFailure(wantExit int, wantCode errorCode) {
	r.t.Helper()
	r.wantExit(wantExit)

	var failure failureJSON
	if err := json.Unmarshal([]byte(r.stdout), &failure); err != nil {
		r.errorf("want exactly one JSON object: %v", err)
		return
	}
	if failure.Code != wantCode {
		r.errorf("got error code %q, want %q", failure.Code, wantCode)
	}
	if failure.Error == "" {
		r.errorf("got no error message in the JSON")
	}
	r.wantInStderr(failure.Error)
}

func TestEveryCommandReportsUsageErrorAsJSON(t *testing.T) {
	t.Parallel()
	for _, c := range leafCommands(commands()) {
		runKstate(t, commandLineFor(c)+" --nonsense --json").wantJSONFailure(exitUsage, "usage")
		runKstate(t, commandLineFor(c)+" --format=json --nonsense").wantJSONFailure(exitUsage, "usage")
	}
}

// Each way of failing to read a cluster is tried on every command that has the flags for it.
func TestEveryCommandReportsFailureAsJSON(t *testing.T) {
	t.Parallel()
	openAddr := clitest.Serve(t, labtest.LoadTree(t, offlinePartitionsTree))
	deniedAddr := serveWithoutPermissions(t, offlinePartitionsTree)
	closedAddr := system.ClosedAddress(t)
	missingFile := filepath.Join(t.TempDir(), "missing")
	truncatedFile := writeTempFile(t, "tree.json", `{"format": 1, "znodes": [`)

	failures := []struct {
		args      string
		appliesTo []string // commands with --json and these flags
		wantExit  int
		wantCode  errorCode
	}{
		{"--zookeeper " + closedAddr + " --zookeeper-timeout 100ms", []string{"zookeeper"}, exitUnknown, "no-connection"},
		{"--zookeeper " + openAddr + "/elsewhere", []string{"zookeeper"}, exitError, "wrong-chroot"},
		{"--zookeeper " + deniedAddr, []string{"zookeeper"}, exitUnknown, "permission-denied"},
		{"--tree " + missingFile, []string{"tree"}, exitError, "file-not-found"},
		{"--tree " + truncatedFile, []string{"tree"}, exitError, "bad-file"},
		{"--zookeeper-data " + missingFile, []string{"zookeeper-data"}, exitError, "file-not-found"},
		{
			"--properties " + missingFile + " --zookeeper " + openAddr, []string{"properties", "zookeeper"},
			exitError, "file-not-found",
		},
	}
	for _, c := range leafCommands(commands()) {
		line := commandLineFor(c)
		if hasFlag(c, "dry-run") {
			line += " --dry-run"
		}
		for _, failure := range failures {
			if hasFlag(c, "json") && hasAllFlags(c, failure.appliesTo) {
				runKstate(t, line+" --json "+failure.args).wantJSONFailure(failure.wantExit, failure.wantCode)
			}
		}
	}
}

func hasAllFlags(c *cobra.Command, names []string) bool {
	for _, name := range names {
		if !hasFlag(c, name) {
			return false
		}
	}
	return true
}

// serveWithoutPermissions serves a tree file's znodes, none of which kstate may read.
func serveWithoutPermissions(t *testing.T, treeFile string) (addr string) {
	tree := labtest.LoadTree(t, treeFile)
	for i := range tree.Znodes {
		tree.Znodes[i].Error = "NoAuth"
	}
	return clitest.Serve(t, tree)
}

func TestUnknownTopicOrBrokerIsReportedAsJSON(t *testing.T) {
	t.Parallel()
	addr := clitest.Serve(t, labtest.LoadTree(t, offlinePartitionsTree))

	for _, line := range []string{"why topic gone", "topics describe gone", "check --if-down 9", "elect preview --topic gone"} {
		runKstate(t, line, "--json", "--zookeeper", addr).wantJSONFailure(exitError, "not-found")
	}
	runKstate(t, "topics delete gone --dry-run --json --zookeeper", addr).wantJSONFailure(exitError, "refused")
}

func TestFailuresOfSingleCommandsAreReportedAsJSON(t *testing.T) {
	t.Parallel()
	missingFile := filepath.Join(t.TempDir(), "missing")

	runKstate(t, "run --json", missingFile).wantJSONFailure(exitError, "file-not-found")
	runKstate(t, "context show missing --json").wantJSONFailure(exitError, "failed")
	runKstate(t, "check --if-down 2 --json --tree", testTree("kraft")).wantJSONFailure(exitUnknown, "undetermined")
	runKstate(t, "check --timeout 200ms --json --zookeeper", system.ClosedAddress(t)).wantJSONFailure(exitUnknown, "timeout")
	runKstate(t, "check --format nagios --json --tree", missingFile).wantJSONFailure(int(nagiosUnknown), "file-not-found")
}

func TestUnreadableBrokerListIsReportedAsJSON(t *testing.T) {
	t.Parallel()
	tree := writeTempFile(t, "tree.json", denyAccess(t, healthyTree, "/brokers/ids"))

	for _, line := range []string{"state", "audit", "check", "topics list", "topics describe", "why controller"} {
		runKstate(t, line, "--json", "--tree", tree).wantJSONFailure(exitUnknown, "permission-denied")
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

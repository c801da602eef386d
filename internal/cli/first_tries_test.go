package cli

import (
	"strings"
	"testing"
)

// These tests check that kstate understands or explains the mistakes that new users commonly make.

func TestKRaftPropertiesAreRecognized(t *testing.T) {
	const kraft = "process.roles=broker,controller\nnode.id=1\n"
	runWithStdin(t, kraft, "audit --properties -").wantExit(exitUsage).wantInStderr("is for a KRaft node")
	runWithStdin(t, "broker.id=1\n", "audit --properties -").
		wantExit(exitUsage).wantInStderr("Pass a broker's server.properties")
	runWithStdin(t, kraft, "topics list --properties - --tree", writeThreeTopicTree(t)).
		wantExit(exitOK).wantInStdout("jobs")
}

func TestFlagsMayPrecedeCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	mustWriteFile(t, "topics", "") // as the shell does for "> topics"

	wantByTyped := map[string]string{
		"--zookeeper h:1 audit":                  "audit --zookeeper h:1",
		"--zookeeper=h:1 --json audit --limit 3": "audit --zookeeper=h:1 --json --limit 3",
		"--tree state topics describe -- -x":     "topics describe --tree state -- -x",
		"--zookeeper h:1 topics list":            "topics list --zookeeper h:1",
		"--zookeeper h:1 topics --list":          "topics list --zookeeper h:1",

		// These have no command, so they get a default one.
		"--context audit":                         "observe --context audit",
		"--tree audit":                            "lab --tree audit",
		"--headless balancer":                     "lab --headless balancer",
		"--headless ./topics":                     "lab --headless ./topics",
		"--zookeeper h:1 --yes delete topics old": "lab --zookeeper h:1 --yes delete topics old",
	}
	for typed, want := range wantByTyped {
		if got := strings.Join(normalizeArgs(commands(), strings.Fields(typed)), " "); got != want {
			t.Errorf("%s: got %q, want %q", typed, got, want)
		}
	}
}

func TestTrailingCommasInJSONAreNamed(t *testing.T) {
	tree := writeThreeTopicTree(t)
	tests := []struct{ line, stdin, want string }{
		{
			line: "reassign --execute --dry-run --reassignment-json-file -", stdin: `{"partitions":[{},]}`,
			want: "column 19: JSON cannot have ']'",
		},
		{
			line: "elect run --strategy preferred --dry-run --path-to-json-file -", stdin: `{"partitions":[],}`,
			want: "column 18: JSON cannot have '}'",
		},
		{line: "elect restore --dry-run -", stdin: `{"kind":"x",}`, want: "column 13: JSON cannot have '}'"},
		{line: "failover --steps -", stdin: `{"steps":[],}`, want: "column 13: JSON cannot have '}'"},
	}
	for _, tt := range tests {
		runWithStdin(t, tt.stdin, tt.line+" --tree", tree).wantInStderr(tt.want + " there (look for a trailing comma")
	}

	runOnTreeText(t, `{"format":1,"znodes":[{"path":"/a"},]}`, "state").
		wantExit(exitError).wantInStderr("trailing comma")
}

func TestQuotesAroundZooKeeperConnectAreExplained(t *testing.T) {
	for _, address := range []string{`"127.0.0.1:1"`, `'127.0.0.1:1/kafka'`} {
		runWithStdin(t, "zookeeper.connect="+address, "state --properties -").
			wantExit(exitUsage).wantInStderr("Remove the quotes")
	}
}

func TestTypographicQuotesInJSONAreNamed(t *testing.T) {
	const named = `column 2: there is a typographic quotation mark (“): write " instead`
	tree := writeThreeTopicTree(t)

	tests := []struct{ line, stdin, want string }{
		{"reassign --execute --dry-run --reassignment-json-file -", `{“partitions”:[]}`, named},
		{"reassign --execute --dry-run --reassignment-json-file -", "{\u00a0}", `JSON cannot have '\u00a0' there`},
		{"elect run --dry-run --path-to-json-file -", `{“partitions”:[]}`, named},
		{"elect restore --dry-run -", `{“kind”:“x”}`, named},
		{"failover --steps -", `{“steps”:[]}`, named},
	}
	for _, tt := range tests {
		runWithStdin(t, tt.stdin, tt.line+" --tree", tree).wantInStderr(tt.want)
	}

	runOnTreeText(t, `{“format”:1}`, "state").wantExit(exitError).wantInStderr("typographic quotation mark")
}

func TestMistakesWithinJSONValuesAreNamed(t *testing.T) {
	const reassign = "reassign --execute --dry-run --reassignment-json-file - --tree"
	tree := writeThreeTopicTree(t)

	tests := map[string]string{
		`{"partitions":[{"topic":"t","partition":0,"log_dirs":["C:\kafka"]}]}`: `write a backslash itself as \\`,
		`{"partitions":[{"topic":"t","partition":0,"replicas":[1,"two"]}]}`:    "replicas cannot be a JSON string",
	}
	for plan, want := range tests {
		runWithStdin(t, plan, reassign, tree).wantInStderr(want)
	}
}

// encoding/json reports its limit on nesting as a syntax error.
func TestDeeplyNestedJSONNamesTheLimit(t *testing.T) {
	deep := `{"x":` + strings.Repeat("[", 20_000)

	runOnTreeText(t, deep, "state").wantExit(exitError).wantInStderr("limit for nested JSON is 10,000 levels")
}

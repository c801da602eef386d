package cli

import (
	"strings"
	"testing"
)

// Command lines, names and znode data can contain anything. These tests check that errors and results,
// as text and as JSON, can't send commands to a terminal or reverse the direction of its text.

// checkPrintable checks that text has no control characters other than line breaks.
func checkPrintable(t *testing.T, name, text string) {
	t.Helper()
	if want := printableLines(text); text != want {
		t.Errorf("%s contains control characters:\n got %q\nwant %q", name, text, want)
	}
}

func TestErrorsEscapeControlCharacters(t *testing.T) {
	// An ANSI "clear screen", a right-to-left override, a C1 control and invalid UTF-8.
	const hostile = "a\x1b[2J\u202e\u009b\xff"
	const escaped = `a\x1b[2J\u202e\u009b\xff`
	tests := []struct{ name, line, lastArg string }{
		{"command", "", hostile},
		{"argument", "state", hostile},
		{"flag name", "state", "--" + hostile},
		{"number", "state --limit", hostile},
		{"tree file", "state --tree", hostile},
		{"address", "state --zookeeper", hostile + ":1"},
		{"digest file", "state --zookeeper h:1 --zookeeper-digest", "@" + hostile},
		{"topic pattern", "topics list --tree - --topic", "(" + hostile},
		{"steps file", "failover --tree - --steps", hostile},
		{"topic name", "elect preview --tree - --strategy offline --topic", hostile},
		{"help topic", "help", hostile},
		{"shell", "completion", hostile},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := runWithStdin(t, `{"format":1,"znodes":[]}`, tt.line, tt.lastArg)

			got.wantExitOtherThan(exitOK).wantInStderr(escaped)
			checkPrintable(t, "stderr", got.stderr)
		})
	}
}

func TestTextAndJSONOutputEscapeControlCharacters(t *testing.T) {
	// The broker's host and rack and the topic's name contain control characters.
	const tree = `{"format":1,"znodes":[
{"path":"/brokers/ids/1","data":"{\"version\":5,\"host\":\"h\\u202e\",\"port\":1,\"jmx_port\":-1,\"timestamp\":\"1\",\"endpoints\":[\"PLAINTEXT://h:1\"],\"listener_security_protocol_map\":{\"PLAINTEXT\":\"PLAINTEXT\"},\"rack\":\"r\\u009b31m\"}"},
{"path":"/brokers/topics/a\u202eb","data":"{\"version\":3,\"partitions\":{\"0\":[1]}}"},
{"path":"/brokers/topics/a\u202eb/partitions/0/state","data":"{\"version\":1,\"leader\":2,\"leader_epoch\":0,\"isr\":[2],\"controller_epoch\":1}"},
{"path":"/admin/reassign_partitions","data":"{\"version\":1,\"partitions\":[{\"topic\":\"a\\u202eb\",\"partition\":0,\"replicas\":[2]}]}"}]}`
	textAndJSON := []string{
		"state", "topics list", "topics describe", "why controller", "why topic a\u202eb",
		"failover", "failover --steps 1000", "elect preview --strategy offline --all",
	}
	lines := []string{"export --out -"} // export has no --json
	for _, line := range textAndJSON {
		lines = append(lines, line, line+" --json")
	}

	for _, line := range lines {
		t.Run(line, func(t *testing.T) {
			got := runOnTreeText(t, tree, line)

			got.wantExitOtherThan(exitUsage)
			checkPrintable(t, "stdout", strings.ReplaceAll(got.stdout, "\t", " ")) // tabs separate columns
			checkPrintable(t, "stderr", got.stderr)
		})
	}
}

package paste

import (
	"strings"
	"testing"
)

// These tests cover what may come instead of a usable paste, or around one. The helpers, and samples
// such as describeOutput, are in helpers_test.go.

// logDirsJSON is from kafka-log-dirs, which Read doesn't support.
const logDirsJSON = `{"brokers":[{"broker":4,"logDirs":[` +
	`{"partitions":[],"error":"KafkaStorageException","logDir":"/b"}]}],"version":1}`

// The error must name the tool that printed the text, or a command that gives kstate what it needs.
func TestReadRejectsOtherToolsOutputWithAdvice(t *testing.T) {
	tests := []struct{ name, text, wantErr string }{
		{"log directories", logDirsJSON, "run kstate audit --zookeeper"},
		{"log directories, version first", `{"version":1,"brokers":[{"broker":4,"logDirs":[]}]}`, "kafka-log-dirs"},
		{"brokers with a state", `{"brokers":[{"id":1,"name":"a","state":"DEAD"}]}`, "kstate export"},
		{"brokers in an unknown format", `{"brokers":[{"nodeId":1}],"topics":[]}`, "kstate export"},
		{"topics to move", `{"topics":[{"topic":"a"}],"version":1}`, "kstate export"},
		{"ZooKeeper shell", "[zk: zk(CONNECTED) 0] ls /brokers/ids\n[1, 2]", "zkCli"},
		{"consumer groups", "GROUP TOPIC PARTITION CURRENT-OFFSET\ng a 0 1", "kafka-consumer-groups"},
		{"state change log", "[2026-01-01 10:00:00,000] INFO a (state.change.logger)", "kstate replay"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { checkReadFails(t, tt.text, tt.wantErr) })
	}
}

func TestReadWarnsAboutOtherToolsOutputAfterPaste(t *testing.T) {
	result := mustRead(t, "Topic: a Partition: 0 Leader: 4 Replicas: 4 Isr: 4\n"+logDirsJSON)

	checkOneDoubt(t, result, "kafka-log-dirs")
}

// checkZnodeData reads a text that contains a tree file, and checks the data of the znode /a.
func checkZnodeData(t *testing.T, text, want string) {
	t.Helper()
	if got := string(mustRead(t, text).Snapshot.Znodes.Znode("/a").Data); got != want {
		t.Errorf("Read(%q): got data %q, want %q", text, got, want)
	}
}

// The znode's data looks like a Markdown fence, but must not end the file.
func TestReadFindsTreeFileInSurroundingText(t *testing.T) {
	const tree = "{\n \"format\": 1,\n \"znodes\": [{\"path\": \"/a\", \"data\": \"```\"}]\n}\n"

	checkZnodeData(t, "Here it is:\n```json\n"+tree+"```\nThanks", "```")
	checkZnodeData(t, "# production\n\n"+tree, "```")
}

// Jira's fences begin with a brace, and must not be mistaken for JSON.
func TestJiraFencesAreSkipped(t *testing.T) {
	const (
		treeWithFenceInData = `{"format": 1, "znodes": [{"path": "/a", "data": "\"{code}\\"}]}`
		minimalKcatJSON     = `{"brokers":[{"id":1,"name":"k1:9092"}],"topics":[{"topic":"a","partitions":[` +
			`{"partition":0,"leader":1,"replicas":[{"id":1}],"isrs":[{"id":1}]}]}]}`
	)
	fences := []struct{ before, after string }{
		{"{code}\n", "\n{code}\n"},
		{"{noformat}\n", "\n{noformat}\nThanks"},
		{"{code:json|title=prod}\n", "\n{code}"},
		{"{noformat}", "{noformat}"},
		{"Here it is:\n{code:java}", "{code}\n"},
	}

	for _, fence := range fences {
		for _, output := range []string{describeOutput, kcatOutput, minimalKcatJSON} {
			checkDump(t, fence.before+strings.TrimSpace(output)+fence.after, readAndDump(t, output))
		}
		checkZnodeData(t, fence.before+treeWithFenceInData+fence.after, `"{code}\`)
	}
}

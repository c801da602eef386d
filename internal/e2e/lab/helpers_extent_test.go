package lab_test

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// These helpers ask kstate the same questions about a live cluster and about its export, for extent_test.go.

// An exportedCluster is a ZooKeeper that serves a tree, and the file that "kstate export" made of it.
type exportedCluster struct {
	addr       string
	exportFile string
	topics     []string
}

func serveAndExport(t *testing.T, tree *state.File) exportedCluster {
	addr := labtest.ServeTreeOfUnknownAge(t, tree) + tree.Chroot
	exportFile := tempPath(t, "tree.json")
	runKstate(t, "export --zookeeper-only", "--zookeeper", addr, "--out", exportFile)
	topics := strings.Fields(runKstate(t, "topics list --tree", exportFile).Out)
	return exportedCluster{addr: addr, exportFile: exportFile, topics: topics}
}

// compareLiveWithExport runs each command about a topic on both sources, and compares the answers.
func compareLiveWithExport(t *testing.T, c exportedCluster, topic string) {
	lines := []string{"why topic --json", "why partition --json --partition 0", "topics describe", "topics list --json"}
	for _, line := range lines {
		live := runKstate(t, line, "--topic", topic, "--zookeeper", c.addr, "--zookeeper-only")
		saved := runKstate(t, line, "--topic", topic, "--tree", c.exportFile)

		// The commands that an answer suggests name its own source.
		got := strings.ReplaceAll(live.Out, "--zookeeper "+c.addr+" --zookeeper-only", "--tree "+c.exportFile)
		want := saved.Out
		if strings.Contains(line, "--json") {
			got = editJSON(t, got, removeRemedySteps, removeZnodeTimes)
			want = editJSON(t, want, removeRemedySteps)
		}

		if live.Code != saved.Code || got != want {
			t.Errorf("%s: got exit code %d from the live cluster:\n%s\nwant %d, as from its export:\n%s",
				line, live.Code, got, saved.Code, want)
		}
	}
}

type jsonObject = map[string]any

// removeRemedySteps removes the steps of a remedy, which have an address only for a live cluster.
func removeRemedySteps(object jsonObject) { delete(object, "order") }

// creationTime matches a fact such as "created 2026-01-02 15:04:05".
var creationTime = regexp.MustCompile(`^created \d{4}-`)

// removeZnodeTimes removes what comes from the timestamps of znodes, which an export lacks.
func removeZnodeTimes(object jsonObject) {
	delete(object, "since")
	if facts, ok := object["facts"].([]any); ok {
		object["facts"] = slices.DeleteFunc(facts, func(fact any) bool {
			return creationTime.MatchString(fact.(jsonObject)["says"].(string))
		})
	}
}

// editJSON applies edits to every object in a command's JSON output, and returns the result as JSON.
func editJSON(t *testing.T, output string, edits ...func(jsonObject)) string {
	var values []any
	for _, text := range clitest.JSONValues[json.RawMessage](t, output) {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber() // a float64 would round session IDs and zxids
		var value any
		if err := decoder.Decode(&value); err != nil {
			t.Fatal(err)
		}
		values = append(values, value)
	}
	for _, edit := range edits {
		forEachObject(values, edit)
	}
	edited, err := json.MarshalIndent(values, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	return string(edited)
}

func forEachObject(value any, visit func(jsonObject)) {
	switch value := value.(type) {
	case jsonObject:
		visit(value)
		for _, field := range value {
			forEachObject(field, visit)
		}
	case []any:
		for _, element := range value {
			forEachObject(element, visit)
		}
	}
}

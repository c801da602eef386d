package state

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// A tree file gets the lowest format number that can hold its content, so that older releases of
// kstate can read as many files as possible.
func TestWriteUsesLowestFormat(t *testing.T) {
	broker := &BrokerAnswer{}
	f := &File{Config: DefaultConfig()}

	// Each step adds content to the file of the previous step.
	steps := []struct {
		content    string
		add        func()
		wantFormat int
	}{
		{"nothing", func() {}, 1},
		{"broker answers", func() { f.Brokers = BrokerAnswers{At: 1, Brokers: map[int32]*BrokerAnswer{1: broker}} }, 3},
		{"a paste", func() { f.Config.Paste.Tool = "kcat" }, 4},
		{"symptoms", func() { f.Brokers.Symptoms.MissingTopics = []string{"t"} }, 5},
		{"unstable paths", func() { f.UnstablePaths = UnstablePaths{znode.BrokerIDsPath} }, 6},
		{"another controller", func() { broker.OtherController = new(int32(2)) }, 7},
	}
	for _, step := range steps {
		step.add()

		got, _, _ := strings.Cut(mustWrite(t, f), "\n")
		if want := fmt.Sprintf(`{"format": %d,`, step.wantFormat); got != want {
			t.Errorf("after adding %s: got %s, want %s", step.content, got, want)
		}
	}
}

// The znodes of pasted tool output are made up, so they say nothing about the Kafka release.
func TestFileSnapshotInfersRelease(t *testing.T) {
	f := &File{Config: DefaultConfig(), Znodes: []Znode{{Path: znode.FeaturePath}}}
	check := func(source string, want model.InterBrokerProtocol) {
		t.Helper()
		if got := f.Snapshot().Config.Inferred.Releases.Oldest; got != want {
			t.Errorf("%s: got oldest release %v, want %v", source, got, want)
		}
	}

	check("znodes", model.IBP_2_7_IV2)

	f.Config.Paste.Tool = "kcat"
	check("a paste", model.NoIBP)

	broker := &BrokerAnswer{Contact: Answered, Oldest: model.IBP_3_4_IV0, Newest: model.IBP_3_4_IV0}
	f.Brokers = BrokerAnswers{At: 1, Brokers: map[int32]*BrokerAnswer{1: broker}}
	check("a paste and broker answers", model.IBP_3_4_IV0)
}

package integration_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/replay"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// These tests replay the files that real clusters left behind: ZooKeeper's data directory and the brokers'
// logs (see ../testdata/README.md). The helpers that query a replay.Source are in helpers_test.go.

// A recordedStep is an entry of recording.json: what the real cluster showed after one step of its scenario.
type recordedStep struct {
	Transitions [][]string // each has a kind, a subject, the old state and the new state
	Partitions  map[string]recordedPartition
	Tree        map[string]struct{ Data string } // the znodes, by path
}

type recordedPartition struct {
	Leader      int32
	LeaderEpoch int32 `json:"leader_epoch"`
	ISR         []int32
}

// ZooKeeper's files, Kafka's logs and a bundle must each reproduce what was recorded on the real cluster.
func TestSourcesMatchRecordedCluster(t *testing.T) {
	for _, release := range rounds.Sample([]string{"kafka-3.9.2", "kafka-3.4.1", "kafka-2.4.1"}, 3) {
		dir := "../testdata/" + release
		var steps []recordedStep
		mustSucceed(json.Unmarshal(must(os.ReadFile(dir+"/recording.json")), &steps))
		var logs []string
		for _, path := range must(filepath.Glob(dir + "/broker-*/*")) {
			logs = append(logs, string(must(os.ReadFile(path))))
		}
		zooKeeper := replay.RecordingOptions{ZooKeeperData: dataDirectory(dir + "/zookeeper"), InferTransitions: true}
		bundle, _ := writeBundle(t, replay.BundleOptions{Recording: &zooKeeper})

		tests := []struct {
			name      string
			source    *replay.Source
			hasZnodes bool
		}{
			{name: "data", source: must(replay.OpenRecording(t.Context(), zooKeeper)).Source, hasZnodes: true},
			{name: "logs", source: readLogs(logs...)},
			{name: "bundle", source: bundle, hasZnodes: true},
		}
		for _, tt := range tests {
			t.Run(release+"/"+tt.name, func(t *testing.T) {
				checkTransitions(t, tt.source, steps)
				checkLeadershipHistories(t, tt.source, steps, tt.hasZnodes)
				checkFinalState(t, tt.source, steps[len(steps)-1], tt.hasZnodes)
			})
		}
	}
}

// checkTransitions checks that source has exactly the recorded transitions, in any order.
func checkTransitions(t *testing.T, source *replay.Source, steps []recordedStep) {
	t.Helper()
	var want []string
	for _, step := range steps {
		for _, transition := range step.Transitions {
			want = append(want, strings.Join(transition[1:], " "))
		}
	}
	slices.Sort(want)

	if got := sortedTransitions(t, source); !slices.Equal(got, want) {
		t.Errorf("got %d transitions, want %d:\n got %q\nwant %q", len(got), len(want), got, want)
	}
}

// checkLeadershipHistories checks that each recorded state of a partition appears in its history.
func checkLeadershipHistories(t *testing.T, source *replay.Source, steps []recordedStep, hasZnodes bool) {
	t.Helper()
	histories := map[string][]*replay.Line{}
	for _, step := range steps {
		for name, want := range step.Partitions {
			if histories[name] == nil {
				histories[name] = leadershipHistory(source, name)
			}
			matches := func(line *replay.Line) bool { return showsChangeTo(line, want, hasZnodes) }
			if !slices.ContainsFunc(histories[name], matches) {
				t.Errorf("%s: got the history %v, want a change to %+v", name, histories[name], want)
			}
		}
	}
}

// showsChangeTo reports whether line has the wanted leader and epoch, along with a time and an author.
// A source with znodes must also know the ISR and the ZooKeeper session.
func showsChangeTo(line *replay.Line, want recordedPartition, hasZnodes bool) bool {
	if line.Leader == nil || *line.Leader != want.Leader || *line.LeaderEpoch != want.LeaderEpoch {
		return false
	}
	if line.At <= 0 || line.Who == "" {
		return false
	}
	return !hasZnodes || (line.Session != "" && slices.Equal(line.ISR, want.ISR))
}

func checkFinalState(t *testing.T, source *replay.Source, last recordedStep, hasZnodes bool) {
	t.Helper()
	end := lastMoment(source)
	if got, want := end.View.PartitionCounts[model.OnlinePartition], len(last.Partitions); got != want {
		t.Errorf("got %d online partitions at the end, want %d", got, want)
	}
	if got := end.View.TopicCount; got != 2 {
		t.Errorf("got %d topics at the end, want 2", got)
	}
	if got, want := end.View.Live(), []int32{1, 2}; !slices.Equal(got, want) {
		t.Errorf("got the live brokers %v at the end, want %v", got, want)
	}

	if !hasZnodes {
		return
	}
	for path, want := range last.Tree {
		if got := string(end.Znodes.Znode(path).Data); got != want.Data {
			t.Errorf("%s at the end: got %s, want %s", path, got, want.Data)
		}
	}
}

// The oldest releases have no recording.json, so their logs are compared with their ZooKeeper data.
func TestLogsOfOldestReleasesAgreeWithZooKeeper(t *testing.T) {
	transitionPattern := regexp.MustCompile(`[Cc]hanged (state of replica|partition)`)
	for _, release := range []string{"kafka-0.11.0.3", "kafka-1.1.1"} {
		t.Run(release, func(t *testing.T) {
			dir := "../testdata/" + release
			var texts []string
			for _, path := range must(filepath.Glob(dir + "/broker-*/*")) {
				texts = append(texts, readGzip(path))
			}
			logs := readLogs(texts...)
			options := replay.RecordingOptions{ZooKeeperData: dataDirectory(dir + "/zookeeper")}
			zooKeeper := must(replay.OpenRecording(t.Context(), options)).Source

			logged := transitionPattern.FindAllString(strings.Join(texts, ""), -1)
			if got := sortedTransitions(t, logs); len(got) != len(logged) {
				t.Errorf("got %d transitions, want the %d that were logged", len(got), len(logged))
			}

			for _, partition := range []string{"orders-0", "orders-1", "orders-2", "solo-0", "gone-0", "moved-0"} {
				got := leadersByEpoch(t, logs, partition)
				want := leadersByEpoch(t, zooKeeper, partition)
				if len(want) < 2 {
					t.Errorf("%s: ZooKeeper has %q, want at least two leader epochs", partition, want)
				}
				if !slices.Equal(got, want) {
					t.Errorf("%s: the logs have %q, want %q as in ZooKeeper", partition, got, want)
				}
			}
		})
	}
}

// leadersByEpoch returns the partition's successive leaders, as in "2 in epoch 1". It also checks that each
// line of the history has an author, unless it is a failure.
func leadersByEpoch(t *testing.T, source *replay.Source, partition string) (leaders []string) {
	t.Helper()
	for _, line := range leadershipHistory(source, partition) {
		if line.Leader != nil {
			leaders = append(leaders, fmt.Sprint(*line.Leader, " in epoch ", *line.LeaderEpoch))
		}
		if line.Who == "" && line.Type != "failure" {
			t.Errorf("%s: got the line %v without an author, want one", partition, line)
		}
	}
	return slices.Compact(leaders)
}

package report

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Each tree file in treeDir reproduces a fault that an operator reported. Its field "expect", which
// state.Load ignores, says what kstate must find in it. This test checks the expectations that don't
// need a controller, and that the cluster can be printed.
func TestReportTreesMeetTheirExpectations(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join(treeDir, "*.json"))
	if err != nil {
		t.Fatal(err)
	}
	if len(paths) < 40 {
		t.Fatalf("got %d files in %s, want at least 40", len(paths), treeDir)
	}

	for _, path := range paths {
		name := filepath.Base(path)
		t.Run(name, func(t *testing.T) {
			want := mustReadExpectations(t, path)
			s := mustLoadCluster(t, name)

			if want.Controller != nil {
				checkEqual(t, "controller", describeController(s.Controller()), Controller(*want.Controller))
			}
			if want.LiveBrokers != nil {
				checkEqual(t, "live brokers", s.View().Live(), want.LiveBrokers)
			}
			if want.Topics != nil {
				checkTopics(t, s, want.Topics)
			}
			if want.Summary != nil {
				checkEqual(t, "summary", actualSummary(s), *want.Summary)
			} else if want.Partitions != nil {
				checkPartitions(t, s, want.Partitions)
			}

			checkStateJSON(t, s)
			mustWriteText(t, BuildState(s, "tree", path), 5)
		})
	}
}

// expectations is the field "expect" of a tree file. A file may omit any part of it.
type expectations struct {
	Controller  *expectedController          `json:"controller"`
	LiveBrokers []int32                      `json:"live_brokers"`
	Topics      map[string]expectedTopic     `json:"topics"`
	Partitions  map[string]expectedPartition `json:"partitions"`
	Summary     *expectedSummary             `json:"summary"` // replaces Partitions in a large cluster
}

type expectedController struct {
	Status model.RoleState `json:"status"`
	ID     *int32          `json:"id"`
	Epoch  *int32          `json:"epoch"`
}

type expectedTopic struct {
	Exists            bool      `json:"exists"`
	Deleting          bool      `json:"deleting"`
	Readable          *bool     `json:"readable"`
	Partitions        *int      `json:"partitions"`
	IneligibleReasons *[]string `json:"ineligible_reasons"`
	BlockedBy         *[]string `json:"blocked_by"`
}

type expectedPartition struct {
	Replicas []int32  `json:"replicas"`
	Adding   []int32  `json:"adding"`
	Removing []int32  `json:"removing"`
	Leader   *int32   `json:"leader"`
	ISR      []int32  `json:"isr"`
	State    string   `json:"state"`
	Why      []string `json:"why"`
}

type expectedSummary struct {
	Topics             int            `json:"topics"`
	Partitions         int            `json:"partitions"`
	Offline            int            `json:"offline"`
	OfflineElectable   int            `json:"offline_electable"`
	UnderReplicated    int            `json:"under_replicated"`
	LeaderNotPreferred int            `json:"leader_not_preferred"`
	LeadersByBroker    map[string]int `json:"leaders_by_broker"`
}

func mustReadExpectations(t *testing.T, path string) expectations {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Expect expectations `json:"expect"`
	}
	mustUnmarshal(t, string(text), &file)
	return file.Expect
}

func checkTopics(t *testing.T, s *state.Cluster, wantTopics map[string]expectedTopic) {
	t.Helper()
	statuses := map[string]state.TopicStatus{}
	for status := range s.Topics() {
		statuses[status.Name] = status
	}
	checkEqual(t, "topics", slices.Sorted(maps.Keys(statuses)), slices.Sorted(maps.Keys(wantTopics)))

	for name, want := range wantTopics {
		status := statuses[name]
		checkEqual(t, name+" exists", status.Exists, want.Exists)
		checkEqual(t, name+" is being deleted", status.Deleting, want.Deleting)
		if !want.Exists {
			continue
		}

		summary := summarizeTopic(s, status)
		checkEqual(t, name+" is readable", summary.Readable, *want.Readable)
		checkEqual(t, "partitions of "+name, summary.Partitions, want.Partitions)
		checkEqual(t, name+" is queued for deletion", s.View().IsQueued(name), want.Deleting)
		if want.IneligibleReasons != nil {
			checkDeletionBlockers(t, s, name, want)
		}
	}
}

func checkDeletionBlockers(t *testing.T, s *state.Cluster, topic string, want expectedTopic) {
	t.Helper()
	deletion := describeTopicDeletion(s, topic)
	reasons := []string{}
	for _, reason := range deletion.IneligibleReasons {
		reasons = append(reasons, string(reason))
	}

	checkEqual(t, "reasons why "+topic+" is ineligible", reasons, *want.IneligibleReasons)
	checkEqual(t, "blockers of "+topic, deletion.BlockedBy, *want.BlockedBy)
	checkEqual(t, topic+" is marked ineligible", s.View().TopicsIneligibleForDeletion.Has(topic), len(reasons) > 0)
}

func checkPartitions(t *testing.T, s *state.Cluster, wantPartitions map[string]expectedPartition) {
	t.Helper()
	total := 0
	for topic := range s.View().Topics() {
		total += topic.PartitionCount()
	}
	checkEqual(t, "number of partitions", total, len(wantPartitions))

	for name, want := range wantPartitions {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			t.Fatal(err)
		}
		checkEqual(t, name, actualPartition(s, tp), want.normalized())
	}
}

// actualPartition returns what s says about tp, in the form of an expectation.
func actualPartition(s *state.Cluster, tp model.TopicPartition) expectedPartition {
	p := s.View().Partition(tp)
	if p == nil {
		return expectedPartition{State: "unknown"}
	}

	actual := expectedPartition{
		Replicas: p.Assignment.Replicas,
		Adding:   p.Assignment.Adding,
		Removing: p.Assignment.Removing,
		State:    state.PartitionStateName(p),
		Why:      s.Why(tp),
	}
	if p.Leadership != nil {
		actual.Leader = new(p.Leadership.Leader)
		actual.ISR = emptyIfNil(p.Leadership.ISR)
	}
	return actual.normalized()
}

// normalized removes the differences that don't matter: missing replica lists, and the order of Why.
func (p expectedPartition) normalized() expectedPartition {
	p.Replicas = emptyIfNil(p.Replicas)
	p.Adding = emptyIfNil(p.Adding)
	p.Removing = emptyIfNil(p.Removing)
	p.Why = slices.Sorted(slices.Values(p.Why))
	return p
}

func emptyIfNil(ids []int32) []int32 { return append([]int32{}, ids...) }

// actualSummary returns the totals of s, in the form of an expectation.
func actualSummary(s *state.Cluster) expectedSummary {
	view := s.View()
	counts := expectedSummary{
		Topics:          view.TopicCount,
		Offline:         view.PartitionCounts[model.OfflinePartition],
		LeadersByBroker: map[string]int{},
	}

	for topic := range view.Topics() {
		for n, p := range topic.Partitions() {
			counts.Partitions++
			isOnline := p.State == model.OnlinePartition
			if isOnline && p.Leader() != p.Assignment.Replicas[0] {
				counts.LeaderNotPreferred++
			}
			if isOnline && isUnderReplicated(p) {
				counts.UnderReplicated++
			}
			if slices.Contains(s.Why(model.TP(topic.Name, n)), state.ElectableNow) {
				counts.OfflineElectable++
			}
		}
	}
	for _, broker := range s.Brokers() {
		counts.LeadersByBroker[fmt.Sprint(broker.ID)] = broker.Leads
	}
	return counts
}

// checkStateJSON checks that the totals in `kstate state --json` match its own lists, and that its
// deletion queue matches the cluster's.
func checkStateJSON(t *testing.T, s *state.Cluster) {
	t.Helper()
	var got stateJSON
	mustUnmarshal(t, mustWriteJSON(t, BuildState(s, "tree", "x")), &got)

	partitionsByState := map[string]int{}
	for _, p := range got.Partitions {
		partitionsByState[p.State]++
	}
	for name, count := range got.Counts.Partitions {
		checkEqual(t, "count of "+name, count, partitionsByState[name])
	}

	replicasByState := map[string]int{}
	for _, replica := range got.Replicas {
		replicasByState[replica.State]++
		checkEqual(t, "evidence for a replica's state", replica.Evidence, "observed")
	}
	for name, count := range got.Counts.Replicas {
		checkEqual(t, "count of "+name, count, replicasByState[name])
	}

	checkEqual(t, "deletion queue", got.Deletion.Queued, s.View().TopicsToBeDeleted.Slice())
}

// stateJSON repeats the format of `kstate state --json`, so that decoding fails if a field changes its type.
type stateJSON struct {
	Mode, Source string
	Controller   struct {
		Status    string
		ID, Epoch *int
	}
	Brokers []struct {
		ID        int
		Epoch     *int64
		State     string
		Endpoints []string
	}
	Counts     struct{ Partitions, Replicas map[string]int }
	Partitions []struct {
		Topic            string
		Partition        int
		State            string
		Leader           *int
		LeaderEpoch      *int  `json:"leader_epoch"`
		ISR              []int `json:"isr"`
		Replicas, Adding []int
		Removing         []int
		ControllerEpoch  *int `json:"controller_epoch"`
		Version          *int
		Why              []string
	}
	Replicas []struct {
		Topic     string
		Partition int
		Broker    int
		State     string
		Evidence  string
	}
	Deletion struct {
		Enabled                     bool
		Queued, Started, Ineligible []string
		Topics                      []struct {
			Topic, State string
			Reasons      []string `json:"ineligible_reasons"`
			BlockedBy    []string `json:"blocked_by"`
			Replicas     map[string]int
		}
	}
}

package state

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// A recording follows a real Kafka cluster through a series of steps. After each step, it has the raw
// znodes and the recorder's own reading of them. A Cluster must read them the same way.
func TestClusterMatchesRecordingsOfRealKafka(t *testing.T) {
	files, err := filepath.Glob("../../testkit/realkafka/testdata/kafka-*-tour.json")
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 4 {
		t.Fatalf("got %d recordings, want at least 4", len(files))
	}

	for _, path := range files {
		for i, step := range mustReadRecording(t, path) {
			t.Run(fmt.Sprintf("%s/%d", filepath.Base(path), i), func(t *testing.T) {
				t.Log(step.Description)
				s := ClusterOf(step.treeFile(t).Snapshot())

				checkRecordedBrokers(t, s, &step)
				checkRecordedTopics(t, s.View(), &step)
			})
		}
	}
}

type recordedStep struct {
	Description string                   `json:"step"`
	Tree        map[string]recordedZnode `json:"tree"` // by path

	// The recorder's reading of Tree.
	Brokers      []string                 `json:"brokers"`
	Controller   int32                    `json:"controller"`
	Epoch        int32                    `json:"controller_epoch"`
	DeleteTopics []string                 `json:"delete_topics"`
	Topics       map[string]recordedTopic `json:"topics"`
	States       map[string]recordedState `json:"partitions"` // by name, such as "orders-0"
}

type recordedZnode struct {
	Data      string `json:"data"`
	Ephemeral bool   `json:"ephemeral"`
	Version   int32  `json:"version"`
	Czxid     int64  `json:"czxid"`
}

type recordedTopic struct {
	Replicas map[string][]int32 `json:"partitions"` // by partition number
}

type recordedState struct {
	Leader          int32   `json:"leader"`
	LeaderEpoch     int32   `json:"leader_epoch"`
	ISR             []int32 `json:"isr"`
	ControllerEpoch int32   `json:"controller_epoch"`
	Recovery        int8    `json:"leader_recovery_state"`
	Version         int32   `json:"zk_version"`
}

func (r recordedState) leadership() *model.LeaderIsrAndControllerEpoch {
	return &model.LeaderIsrAndControllerEpoch{
		ControllerEpoch: r.ControllerEpoch,
		LeaderAndIsr: model.LeaderAndIsr{
			Leader:         r.Leader,
			LeaderEpoch:    r.LeaderEpoch,
			ISR:            r.ISR,
			Recovery:       model.RecoveryState(r.Recovery),
			PartitionEpoch: r.Version,
		},
	}
}

func mustReadRecording(t *testing.T, path string) []recordedStep {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var steps []recordedStep
	if err := json.Unmarshal(text, &steps); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return steps
}

// treeFile writes the recorded znodes to a tree file with the chroot /kafka, and loads that again.
func (r *recordedStep) treeFile(t *testing.T) *File {
	t.Helper()
	file := &File{Chroot: "/kafka", Config: DefaultConfig()}
	for _, path := range slices.Sorted(maps.Keys(r.Tree)) {
		z := r.Tree[path]
		file.Znodes = append(file.Znodes, Znode{
			Path:      znode.JoinChroot(file.Chroot, path),
			Data:      []byte(z.Data),
			Ephemeral: z.Ephemeral,
			Version:   z.Version,
			Czxid:     z.Czxid,
		})
	}
	return mustLoad(t, mustWrite(t, file))
}

func checkRecordedBrokers(t *testing.T, s *Cluster, want *recordedStep) {
	t.Helper()
	live := []string{}
	for _, id := range s.View().Live() {
		live = append(live, fmt.Sprint(id))
	}
	checkEqual(t, "live brokers", live, want.Brokers)

	controller := s.Controller()
	checkEqual(t, "controller status", controller.Status, model.ControllerActive)
	checkEqual(t, "controller ID", controller.ID, want.Controller)
	checkEqual(t, "controller epoch", controller.Epoch, want.Epoch)
}

func checkRecordedTopics(t *testing.T, view *model.View, want *recordedStep) {
	t.Helper()
	checkEqual(t, "deletion queue", view.TopicsToBeDeleted.Slice(), append([]string{}, want.DeleteTopics...))

	wantCount := 0
	for name, topic := range want.Topics {
		for number, replicas := range topic.Replicas {
			wantCount++
			tp, err := model.ParseTopicPartition(name + "-" + number)
			if err != nil {
				t.Fatal(err)
			}
			checkEqual(t, "replicas of "+tp.String(), view.Assignment(tp).Replicas, replicas)

			var wantLeadership *model.LeaderIsrAndControllerEpoch
			if state, found := want.States[tp.String()]; found {
				wantLeadership = state.leadership()
			}
			checkEqual(t, "leadership of "+tp.String(), view.Leadership(tp), wantLeadership)
		}
	}

	gotCount := 0
	for _, n := range view.PartitionCounts {
		gotCount += n
	}
	checkEqual(t, "number of partitions", gotCount, wantCount)
}

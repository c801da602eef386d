//go:build unix

package cli

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/znode"
)

// These benchmarks measure how fast a lab, a simulated cluster, starts. Each lab runs in a child
// process (see lab_child_test.go).

// The size of the large lab.
const (
	labBrokers    = 20
	labTopics     = 100
	labPartitions = 100 // per topic
	labReplicas   = 3   // per partition
)

// The targets, which are only logged.
const (
	firstFrameTarget  = 300 * time.Millisecond
	largeLabTarget    = 2 * time.Second
	labMemoryTargetMB = 300
)

// BenchmarkFirstFrameOfTheLab measures how soon the default lab appears on the screen.
func BenchmarkFirstFrameOfTheLab(b *testing.B) {
	var best labCost
	for b.Loop() {
		runs := runLabChildren(b, childJob{Kind: labFirstFrameJob, Screen: largeScreen}, 3)
		best = slices.MinFunc(runs, func(x, y labCost) int { return cmp.Compare(x.ScreenMillis, y.ScreenMillis) })
	}
	b.Logf("first frame of the lab after %d ms (aim %v), %d ms of CPU, peak %d MB",
		best.ScreenMillis, firstFrameTarget, best.CPUMillis, best.PeakMB)
}

// BenchmarkLargeLab measures until 10,000 partitions are online and every broker has handled its requests.
func BenchmarkLargeLab(b *testing.B) {
	tests := []struct {
		name       string
		withStates bool
	}{
		{"with states", true},     // like a copy of a live cluster
		{"without states", false}, // the controller must create the state znodes
	}
	for _, tt := range tests {
		b.Run(tt.name, func(b *testing.B) {
			tree := writeTree(b, largeLabTree(tt.withStates))
			var best labCost
			for b.Loop() {
				runs := runLabChildren(b, childJob{Kind: largeLabJob, TreeFile: tree}, 2)
				best = slices.MinFunc(runs, func(x, y labCost) int { return cmp.Compare(x.ServedMillis, y.ServedMillis) })
			}
			logLargeLabCost(b, "a lab", best)
		})
	}
}

// BenchmarkLargeFork is like BenchmarkLargeLab, but copies the cluster from a ZooKeeper server.
func BenchmarkLargeFork(b *testing.B) {
	addr := clitest.Serve(b, largeLabTree(true))
	var result labCost
	for b.Loop() {
		result = runLabChild(b, childJob{Kind: largeLabJob, ZooKeeper: addr})
	}
	logLargeLabCost(b, "a copy", result)
}

func logLargeLabCost(b *testing.B, name string, c labCost) {
	b.Logf("%s of %d brokers and %d partitions: online after %d ms, served after %d ms (aim %v)",
		name, labBrokers, labTopics*labPartitions, c.OnlineMillis, c.ServedMillis, largeLabTarget)
	b.Logf("%d ms of CPU, peak %d MB (aim %d)", c.CPUMillis, c.PeakMB, labMemoryTargetMB)
}

// runLabChildren repeats a job, so that the caller can pick the best run. Other programs may disturb
// some runs, and the first also has to load the program from disk.
func runLabChildren(b *testing.B, job childJob, count int) (runs []labCost) {
	for range count {
		runs = append(runs, runLabChild(b, job))
	}
	return runs
}

func runLabChild(t testing.TB, job childJob) labCost {
	t.Helper()
	job.Launched = time.Now()
	var result labCost
	runChild(t, job, &result)
	return result
}

// largeLabTree returns the large lab's cluster, with or without the partitions' state znodes.
func largeLabTree(withStates bool) *state.File {
	tree := &state.File{Config: state.DefaultConfig()}
	put := func(path string, data []byte) { tree.Znodes = append(tree.Znodes, state.Znode{Path: path, Data: data}) }
	for id := int32(1); id <= labBrokers; id++ {
		put(znode.BrokerIDPath(id), clitest.BrokerRegistration(id))
	}
	put(znode.ControllerEpochPath, []byte("1"))

	for i := range int32(labTopics) {
		topic := fmt.Sprintf("orders-of-the-day-%04d", i)
		var assignment znode.TopicAssignment
		for n := range int32(labPartitions) {
			replicas := threeConsecutiveBrokers(n+i, labBrokers)
			assignment.Partitions = append(assignment.Partitions, znode.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
			if withStates {
				leadership := model.LeaderIsrAndControllerEpoch{
					LeaderAndIsr:    model.LeaderAndIsr{Leader: replicas[0], LeaderEpoch: 3, ISR: replicas},
					ControllerEpoch: 1,
				}
				put(znode.TopicPartitionStatePath(model.TP(topic, n)), znode.EncodePartitionState(leadership))
			}
		}
		put(znode.TopicPath(topic), znode.EncodeTopic(assignment))
	}
	return tree
}

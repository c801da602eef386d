package app

import (
	"context"
	"fmt"
	"testing"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/model/command"
)

// These tests measure the cost of copying a cluster into a lab and running it there. The clusters
// and helpers are in fork_cluster_test.go.

// A broker without replicas still receives every partition's metadata. That may cost at most one
// allocation per partition, or a copy of a large cluster would be too slow.
func TestBrokersWithoutReplicasAllocateNothingPerPartition(t *testing.T) {
	const (
		topics       = 6
		partitions   = 1800 // in total
		hosts        = 3    // the brokers that have all the replicas
		extraBrokers = 27
	)
	steps := []struct {
		name    string
		command command.Command
		done    func(*model.View) bool
	}{
		{
			name:    "controller starts",
			command: command.Continue{},
			done:    func(v *model.View) bool { return v.PartitionCounts[model.OnlinePartition] == partitions },
		},
		{
			name:    "broker dies",
			command: command.KillBroker{Broker: 1},
			done:    func(v *model.View) bool { return !v.IsLive(1) },
		},
		{
			name:    "broker returns",
			command: command.StartBroker{Broker: 1},
			done:    func(v *model.View) bool { return countUnderReplicated(v) == 0 },
		},
		{
			name:    "preferred election",
			command: command.RunElection{Strategy: model.PreferredStrategy},
			done:    func(v *model.View) bool { return v.Leads(1) == partitions/hosts },
		},
	}
	allocationsPerStep := func(brokers int32) []int {
		shape := clusterShape{brokers: brokers, hostingBrokers: hosts, topics: topics, partitions: partitions / topics}
		l := startPausedCopy(t, shape, func(opt *LabOptions) { opt.Cluster.Setup = catchUpAtOnce })
		defer l.Close()

		var allocations []int
		for _, step := range steps {
			count, _ := cost.Allocations(func() { executeAndWait(t, l, step.command, step.done) })
			allocations = append(allocations, count)
		}
		return allocations
	}

	small := allocationsPerStep(hosts)
	large := allocationsPerStep(hosts + extraBrokers)

	const limit = extraBrokers * partitions
	for i, step := range steps {
		t.Logf("%s: %d allocations without the extra brokers, %d with them", step.name, small[i], large[i])
		if extra := large[i] - small[i]; extra > limit {
			t.Errorf("%s: the extra brokers made %d allocations, want at most %d", step.name, extra, limit)
		}
	}
}

func catchUpAtOnce(_ int32, settings *broker.Settings) {
	settings.CatchUp = 0
	settings.CatchUpJitter = 0
}

// BenchmarkCopyIntoTheLab measures the dashboard's L key: the time from copying an observed cluster
// until the copy's new controller has updated all brokers.
func BenchmarkCopyIntoTheLab(b *testing.B) {
	shapes := []clusterShape{
		{brokers: 30, deadBrokers: 3, hostingBrokers: 30, topics: 1000, partitions: 100},
		{brokers: 30, deadBrokers: 3, hostingBrokers: 30, topics: 50_000, partitions: 2},
	}
	for _, shape := range shapes {
		b.Run(fmt.Sprintf("%d topics x %d", shape.topics, shape.partitions), func(b *testing.B) {
			frame, snapshot := shape.observe()
			b.ReportAllocs()
			for b.Loop() {
				ctx, discardCopy := context.WithCancel(b.Context())
				copied, err := startCopyAt(ctx, snapshot, frame, TimeOptions{HistoryBytes: 128 << 20})
				if err != nil {
					b.Fatal(err)
				}
				if copied.greeting.level != model.Info {
					b.Fatalf("the copy started with a warning: %s", copied.greeting.text)
				}
				discardCopy()
			}
		})
	}
}

package debugger_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// These benchmarks pause a controller before the preferred election of all partitions, and kill the broker
// that it has chosen. Its pending step, which would write the new leaders, is then outdated. The operator
// must drop it, which means starting a new controller epoch instead of taking the step.

const preferredBroker = 2

// A frame is the snapshot of the controller that the dashboard draws. It should cost the same for 100,000
// partitions as for 1,000: about 20 µs.
func BenchmarkFrameOfAnOutdatedStep(b *testing.B) {
	for _, partitions := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(partitions), func(b *testing.B) {
			session := pauseAtOutdatedElection(b, partitions)
			b.ReportAllocs()
			for b.Loop() {
				f, err := session.Frame(b.Context())
				if err != nil {
					b.Fatal(err)
				}
				if f.Pause.Outdated == nil || f.Pause.Request == nil {
					b.Fatalf("got Outdated %v and Request %v, want both set", f.Pause.Outdated, f.Pause.Request)
				}
			}
		})
	}
}

// A drop should take as long as a new controller needs for the same cluster, which is reported as takeover-s.
func BenchmarkDrop(b *testing.B) {
	const partitions = 100_000
	var takeoverTime time.Duration
	for b.Loop() {
		b.StopTimer()
		takeoverTime += timeTakeover(b, partitions)
		session := pauseAtOutdatedElection(b, partitions)
		b.StartTimer()

		session.Submit(command.WithoutReply(command.DropStep{}))
		session.waitFor("epoch 2", func(f *frame.Frame) bool { return f.Controller.Epoch == 2 && isActiveAndIdle(f) })
		session.stop()
	}
	b.ReportMetric(takeoverTime.Seconds()/float64(b.N), "takeover-s")
}

// timeTakeover returns how long a new controller takes to start once preferredBroker has died.
func timeTakeover(b *testing.B, partitions int) time.Duration {
	cluster := newImbalancedCluster(partitions)
	cluster.store.Apply(noZKSession, server.Delete(znode.BrokerIDPath(preferredBroker), server.AnyVersion))

	start := time.Now()
	takeOver(b, cluster).stop()
	return time.Since(start)
}

func pauseAtOutdatedElection(b *testing.B, partitions int) *testSession {
	cluster := newImbalancedCluster(partitions)
	session := takeOver(b, cluster)
	session.pause()

	// A step by PhaseGrain stops before the first change: the new leaders are chosen, but not yet written.
	session.Input(&model.Asked{ID: 1, Request: &model.ElectLeaders{Type: model.PreferredElection}})
	shown := session.waitFor("a pause before the request", isPausedAtStep)
	session.Submit(command.WithoutReply(command.StepBy{Grain: model.PhaseGrain, Position: shown.Position}))
	session.waitForPauseAfter(shown.Position)

	session.TreatPauseAsBreakpoint() // otherwise the broker's death would end the pause
	cluster.killBroker(preferredBroker)
	session.waitFor("an outdated step", func(f *frame.Frame) bool { return f.Pause.Outdated != nil })
	return session
}

// takeOver starts a controller in control mode, and waits until it is active.
func takeOver(b *testing.B, cluster *fakeCluster) *testSession {
	options := cluster.sessionOptions()
	options.Mode = frame.ControlMode
	session := startSession(b, cluster, options)
	session.waitUntilActive()
	return session
}

const partitionsPerTopic = 100

// newImbalancedCluster returns a cluster in which broker 0 leads all partitions, instead of preferredBroker.
func newImbalancedCluster(partitions int) *fakeCluster {
	const noTopicsYet = 0
	cluster := newFakeCluster(noTopicsYet)
	for number := range partitions / partitionsPerTopic {
		createImbalancedTopic(cluster, number)
	}
	return cluster
}

func createImbalancedTopic(cluster *fakeCluster, number int) {
	name := fmt.Sprint("t", number)
	uniqueID := model.Uuid{1, byte(number >> 8), byte(number)} // the 1 keeps it from being the zero ID
	assignment := model.ReplicaAssignment{Replicas: []int32{preferredBroker, 0, 1}}

	topic := znode.TopicAssignment{Version: 3, ID: uniqueID}
	for n := range int32(partitionsPerTopic) {
		partition := znode.PartitionAssignment{Partition: n, ReplicaAssignment: assignment}
		topic.Partitions = append(topic.Partitions, partition)
	}
	cluster.createZnode(znode.TopicPath(name), znode.EncodeTopic(topic))

	state := znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr: model.LeaderAndIsr{Leader: 0, ISR: assignment.Replicas},
	})
	for n := range int32(partitionsPerTopic) {
		cluster.createZnode(znode.TopicPartitionStatePath(model.TP(name, n)), state)
	}
}

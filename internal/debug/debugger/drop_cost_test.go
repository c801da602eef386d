package debugger_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// skewedOutside has partitions that broker 0 leads, and that prefer broker 2.
func skewedOutside(partitions int) *fakeCluster {
	const perTopic = 100
	o := newFakeCluster(0)
	replicas := []int32{2, 0, 1}
	led := model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 0, ISR: replicas}})
	for i := range partitions / perTopic {
		topic, a := fmt.Sprint("t", i), model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i >> 8), byte(i)}}
		for n := range int32(perTopic) {
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
		}
		o.createZnode(model.TopicPath(topic), model.EncodeTopic(a))
		for n := range int32(perTopic) {
			o.createZnode(model.TopicPartitionStatePath(model.TP(topic, n)), led)
		}
	}
	return o
}

func killPreferred(o *fakeCluster) {
	o.store.Apply(0, server.Delete(model.BrokerIDPath(2), server.AnyVersion))
}

func takeOver(b *testing.B, o *fakeCluster) *testSession {
	options := o.sessionOptions()
	options.Mode = model.ControlMode
	f := startSession(b, o, options)
	f.waitFor("the takeover", isActiveAndIdle)
	return f
}

// outdatedElection pauses a controller before the preferred election of all partitions, and kills the broker that it
// has chosen.
func outdatedElection(b *testing.B, partitions int) *testSession {
	o := skewedOutside(partitions)
	f := takeOver(b, o)
	f.Do(model.Pause{})
	f.waitFor("the pause", paused)
	f.Input(&model.Asked{ID: 1, Request: &model.ElectLeaders{Type: model.PreferredElection}})
	x := f.waitFor("the request", isPausedAtStep)
	f.Do(model.StepBy{Grain: model.EffectGrain, Position: x.Position})
	f.waitFor("the choice", func(next *model.Frame) bool { return isPausedAtStep(next) && next.Position > x.Position })
	o.change(func() { killPreferred(o) })
	f.waitFor("the outdated step", func(x *model.Frame) bool { return x.Outdated != nil })
	return f
}

func BenchmarkFrameOfAnOutdatedStep(b *testing.B) {
	for _, partitions := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(partitions), func(b *testing.B) {
			f := outdatedElection(b, partitions)
			b.ReportAllocs()
			for b.Loop() {
				if x, err := f.Frame(b.Context()); err != nil || x.Outdated == nil || x.Request == nil {
					b.Fatal(x.Outdated, x.Request, err)
				}
			}
		})
	}
}

// BenchmarkDrop also reports what a new controller takes for the same cluster.
func BenchmarkDrop(b *testing.B) {
	var takeovers time.Duration
	for b.Loop() {
		b.StopTimer()
		o := skewedOutside(100_000)
		killPreferred(o)
		began := time.Now()
		takeOver(b, o).stop()
		takeovers += time.Since(began)
		f := outdatedElection(b, 100_000)
		b.StartTimer()
		f.Do(model.DropStep{})
		f.waitFor("the new term", func(x *model.Frame) bool { return x.Controller.Epoch == 2 && isActiveAndIdle(x) })
		f.stop()
	}
	b.ReportMetric(takeovers.Seconds()/float64(b.N), "takeover-s")
}

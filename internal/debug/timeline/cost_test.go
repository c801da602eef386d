package timeline

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// These tests measure what a controller's history costs: the memory that it takes, and the work that FrameAt
// needs to rebuild an earlier state from it.

const megabyte = 1 << 20

// A history only estimates the size of its records. The heap that it really uses must be near its limit.
func TestHistoryMemoryStaysNearLimit(t *testing.T) {
	const limit = 16 * megabyte
	sizes := []clusterSize{
		{brokers: 5, topics: 2, partitionsPerTopic: 3},
		{brokers: 5, topics: 1000, partitionsPerTopic: 1},
		{brokers: 5, topics: 5, partitionsPerTopic: 600},
	}
	for _, size := range sizes {
		c := newRecordedCluster(t, size, limit)
		for c.history.Added() < 2*limit {
			c.restartBroker3()
		}

		withHistory := liveHeapBytes()
		c.history = nil
		used := withHistory - liveHeapBytes()
		runtime.KeepAlive(c) // only the history may be freed

		t.Logf("%+v: %d%% of the limit", size, used*100/limit)
		if used < limit/3 || used > limit*3/2 {
			t.Errorf("%+v: the history uses %d%% of its limit, want 33%% to 150%%", size, used*100/limit)
		}
	}
}

func liveHeapBytes() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// FrameAt starts from the last saved state before a record, not from the beginning of the record's event. So
// an event that is ten times as long must not cost much more.
func TestFrameAtCostDoesNotGrowWithEvent(t *testing.T) {
	maxAllocations := func(topics int) (most int) {
		c := newRecordedCluster(t, clusterSize{brokers: 5, topics: topics, partitionsPerTopic: 100}, 128*megabyte)
		eventStart := c.history.Snapshot().End()
		c.killBroker3()

		records := c.history.Snapshot()
		for _, record := range sampleRecords(eventStart, records.End()) {
			allocations, _ := cost.Allocations(func() { FrameAt(&frame.Frame{}, records, record) })
			most = max(most, allocations)
		}
		return most
	}

	small := maxAllocations(10)
	large := maxAllocations(100)

	t.Logf("at most %d allocations with 1,000 partitions, %d with 10,000", small, large)
	if large > 2*small {
		t.Errorf("got %d allocations with 10,000 partitions, want at most twice the %d with 1,000", large, small)
	}
}

// sampleRecords returns up to 300 evenly spaced record numbers in [from, to).
func sampleRecords(from, to int) (records []int) {
	stride := 1 + (to-from)/300
	for record := from; record < to; record += stride {
		records = append(records, record)
	}
	return records
}

// The slowest moment should take at most 100 ms to rebuild.
func BenchmarkLookingBack(b *testing.B) {
	b.Run("a broker's death at 200,000 partitions", func(b *testing.B) {
		c := newRecordedCluster(b, clusterSize{brokers: 20, topics: 2000, partitionsPerTopic: 100}, 128*megabyte)
		eventStart := c.history.Snapshot().End()
		bytesBefore := c.history.Added()
		c.killBroker3()

		reportSlowestMoment(b, c, eventStart)
		b.ReportMetric(float64((c.history.Added()-bytesBefore)/megabyte), "history-MB")
	})

	b.Run("100,000 events", func(b *testing.B) {
		c := newRecordedCluster(b, clusterSize{brokers: 3, topics: 2, partitionsPerTopic: 3}, 768*megabyte)
		for c.events < 100_000 {
			c.restartBroker3()
		}

		reportSlowestMoment(b, c, 0)
		b.ReportMetric(float64(c.history.Added()/megabyte), "history-MB")
	})
}

// reportSlowestMoment times FrameAt for a sample of the records, beginning at from.
func reportSlowestMoment(b *testing.B, c *recordedCluster, from int) {
	h := c.history.Snapshot()
	if h.First > from {
		b.Fatalf("the history has discarded %d of the records to measure", h.First-from)
	}
	records := sampleRecords(from, h.End())

	var slowest time.Duration
	for b.Loop() {
		for _, record := range records {
			bestOfThree := time.Hour
			for range 3 {
				start := time.Now()
				f := FrameAt(&frame.Frame{}, h, record)
				bestOfThree = min(bestOfThree, time.Since(start))
				if f.Past.Differs != "" {
					b.Fatalf("the state rebuilt at %v differs from the recorded one: %s", f.PendingStep, f.Past.Differs)
				}
			}
			slowest = max(slowest, bestOfThree)
		}
	}
	b.ReportMetric(slowest.Seconds()*1000, "ms/slowest-moment")
	b.ReportMetric(float64(h.End()-from), "records")
}

// A recordedCluster is an in-memory cluster whose controller's steps are recorded in a history.
type recordedCluster struct {
	*world.World
	engine        *engine.Engine
	history       *history.History
	brokerSession int64 // the ZooKeeper session that all brokers share
	events        int   // how many the controller has begun
}

type clusterSize struct{ brokers, topics, partitionsPerTopic int }

// newRecordedCluster returns a cluster whose controller has started up. Its brokers are numbered from 1.
func newRecordedCluster(t testing.TB, size clusterSize, historyBytes int64) *recordedCluster {
	store := server.NewStore(server.Options{FirstZxid: 1})
	c := &recordedCluster{
		World:   world.New(world.Options{Store: store, Respond: worldtest.Obey}),
		engine:  engine.New(engine.DefaultConfig(1)),
		history: history.New(historyBytes),
	}
	t.Cleanup(c.engine.Close)
	c.brokerSession, _ = store.CreateSession(time.Hour)
	for _, path := range []string{znode.BrokersPath, znode.BrokerIDsPath, znode.TopicsPath} {
		store.Apply(c.brokerSession, server.Create(path, nil, 0))
	}

	var brokers []model.Broker
	for id := int32(1); id <= int32(size.brokers); id++ {
		brokers = append(brokers, model.Broker{ID: id})
		c.registerBroker(id)
	}
	for i := range size.topics {
		c.createTopic(i, brokers, size.partitionsPerTopic)
	}

	c.Push(&model.Started{Session: c.Session})
	c.runUntilIdle()
	return c
}

// createTopic creates topic number i, whose number also staggers its replicas across the brokers.
func (c *recordedCluster) createTopic(i int, brokers []model.Broker, partitions int) {
	const replicationFactor, firstPartition = 3, 0
	topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i), byte(i >> 8)}}
	for n, replicas := range model.Place(brokers, partitions, replicationFactor, firstPartition, i, i) {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	c.Store.Apply(c.brokerSession, server.Create(znode.TopicPath(fmt.Sprint("t", i)), znode.EncodeTopic(topic), 0))
}

func (c *recordedCluster) registerBroker(id int32) {
	const version, noJMXPort, timestamp = 5, -1, 0
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "b", Port: id}
	data := znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, version, noJMXPort, timestamp)
	c.Store.Apply(c.brokerSession, server.Create(znode.BrokerIDPath(id), data, server.Ephemeral))
}

func (c *recordedCluster) killBroker3() {
	c.Store.Apply(c.brokerSession, server.Delete(znode.BrokerIDPath(3), server.AnyVersion))
	c.runUntilIdle()
}

func (c *recordedCluster) restartBroker3() {
	c.killBroker3()
	c.registerBroker(3)
	c.runUntilIdle()
}

// runUntilIdle takes the controller's steps, and records them as a debugger session would.
func (c *recordedCluster) runUntilIdle() {
	for {
		record := history.Record{Step: c.engine.At(), EventSeq: c.engine.EventSeq(), Digest: c.engine.Digest()}
		if c.history.NeedsMoment(&record) {
			record.Before = debugger.MomentOf(c.engine)
			record.Before.Znodes = new(c.Store.Znodes())
		}

		step, result := c.TakeStep(c.engine)
		if step == nil {
			return
		}
		record.Step = step
		switch step.(type) {
		case *model.Begin:
			c.events++
		case *model.Call:
			record.Result = &result
		}
		c.history.Append(record)
	}
}

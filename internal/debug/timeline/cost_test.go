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
	"kstate/internal/zk/server"
	"kstate/model"
)

// stage is a controller on a cluster in memory, whose history has moments.
type stage struct {
	*world.World
	engine  *engine.Engine
	history *model.History
	session int64 // of the brokers
	events  int
}

func newStage(t testing.TB, brokers, topics, partitions int, bytes int64) *stage {
	s := &stage{World: world.New(world.Options{Store: server.NewStore(server.Options{FirstZxid: 1}), Respond: world.Obey}), engine: engine.New(engine.DefaultConfig(1)), history: model.NewHistory(bytes)}
	t.Cleanup(s.engine.Close)
	s.session, _ = s.Store.CreateSession(time.Hour)
	for _, path := range []string{model.BrokersPath, model.BrokerIDsPath, model.TopicsPath} {
		s.Store.Apply(s.session, server.Create(path, nil, 0))
	}
	var all []model.Broker
	for id := range int32(brokers) {
		all = append(all, model.Broker{ID: id + 1})
		s.start(id + 1)
	}
	for i := range topics {
		var a model.TopicAssignment
		for n, replicas := range model.Place(all, partitions, 3, 0, i, i) {
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(n), ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
		}
		a.Version, a.ID = 3, model.Uuid{1, byte(i), byte(i >> 8)}
		s.Store.Apply(s.session, server.Create(model.TopicPath(fmt.Sprint("t", i)), model.EncodeTopic(a), 0))
	}
	s.Push(&model.Started{Session: s.Session})
	s.run()
	return s
}

func (s *stage) start(id int32) {
	b := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "b", Port: id}}}
	s.Store.Apply(s.session, server.Create(model.BrokerIDPath(id), model.EncodeBroker(b, 5, -1, 0), server.Ephemeral))
}

func (s *stage) kill(id int32) { s.Store.Apply(s.session, server.Delete(model.BrokerIDPath(id), -1)) }

func (s *stage) run() {
	for {
		r := model.Record{Step: s.engine.At(), EventSeq: s.engine.EventSeq(), Digest: s.engine.Digest()}
		if s.history.NeedsMoment(&r) {
			r.Before = debugger.MomentOf(s.engine)
			r.Before.Znodes = new(s.Store.Znodes())
		}
		step, result := s.TakeStep(s.engine)
		switch r.Step = step; step.(type) {
		case nil:
			return
		case *model.Begin:
			s.events++
		case *model.Call:
			r.Result = &result
		}
		s.history.Append(r)
	}
}

func (s *stage) bounce() {
	s.kill(3)
	s.run()
	s.start(3)
	s.run()
}

func heap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestAHistoryKeepsToItsBytes(t *testing.T) {
	const limit = 16 << 20
	for _, size := range [][2]int{{2, 3}, {1000, 1}, {5, 600}} {
		s := newStage(t, 5, size[0], size[1], limit)
		for s.history.Added() < 2*limit {
			s.bounce()
		}
		with := heap()
		s.history = nil
		used := with - heap()
		if t.Logf("%v: %d%% of the limit", size, used*100/limit); used > limit*3/2 || used < limit/3 {
			t.Error("the estimate is far off")
		}
		runtime.KeepAlive(s)
	}
}

// A moment is rebuilt from the last view before it, not from the beginning of its event.
func TestLookingBackDoesNotGrowWithTheEvent(t *testing.T) {
	dearest := func(topics int) (allocations int) {
		s := newStage(t, 5, topics, 100, 128<<20)
		from := s.history.Snapshot().End()
		s.kill(3)
		s.run()
		h := s.history.Snapshot()
		for n := from; n < h.End(); n += 1 + (h.End()-from)/300 {
			objects, _ := cost.Allocations(func() { FrameAt(&model.Frame{}, h, n) })
			allocations = max(allocations, objects)
		}
		return allocations
	}
	small, large := dearest(10), dearest(100)
	if t.Logf("at most %d allocations with 1,000 partitions, %d with 10,000", small, large); large > 2*small {
		t.Error("that grows with the cluster")
	}
}

// The aim for the slowest moment is 100 ms.
func BenchmarkLookingBack(b *testing.B) {
	look := func(b *testing.B, s *stage, from int) {
		h, slowest := s.history.Snapshot(), time.Duration(0)
		if h.First > from {
			b.Fatalf("the first %d records are dropped", h.First-from)
		}
		for b.Loop() {
			for n := from; n < h.End(); n += 1 + (h.End()-from)/300 {
				best := time.Hour
				for range 3 {
					began := time.Now()
					if f := FrameAt(&model.Frame{}, h, n); f.Past.Differs != "" {
						b.Fatal(f.At, f.Past.Differs)
					}
					best = min(best, time.Since(began))
				}
				slowest = max(slowest, best)
			}
		}
		b.ReportMetric(slowest.Seconds()*1000, "ms/slowest-moment")
		b.ReportMetric(float64(h.End()-from), "records")
	}
	b.Run("a broker's death at 200,000 partitions", func(b *testing.B) {
		s := newStage(b, 20, 2000, 100, 128<<20)
		from, bytes := s.history.Snapshot().End(), s.history.Added()
		s.kill(3)
		s.run()
		look(b, s, from)
		b.ReportMetric(float64((s.history.Added()-bytes)>>20), "history-MB")
	})
	b.Run("100,000 events", func(b *testing.B) {
		s := newStage(b, 3, 2, 3, 768<<20)
		for s.events < 100_000 {
			s.bounce()
		}
		look(b, s, 0)
		b.ReportMetric(float64(s.history.Added()>>20), "history-MB")
	})
}

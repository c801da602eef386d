package timeline

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debugger"
	"kstate/internal/lab/zkserver"
	"kstate/internal/testkit/cost"
	"kstate/internal/whatif/world"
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

func newStage(t *testing.T, brokers, topics, partitions int, bytes int64) *stage {
	s := &stage{World: world.New(world.Options{Store: zkserver.NewStore(zkserver.Options{FirstZxid: 1}), Respond: world.Obey}), engine: engine.New(engine.DefaultConfig(1)), history: model.NewHistory(bytes)}
	t.Cleanup(s.engine.Close)
	s.session, _ = s.Store.CreateSession(time.Hour)
	for _, path := range []string{model.BrokersPath, model.BrokerIDsPath, model.TopicsPath} {
		s.Store.Apply(s.session, zkserver.Create(path, nil, 0))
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
		s.Store.Apply(s.session, zkserver.Create(model.TopicPath(fmt.Sprint("t", i)), model.EncodeTopic(a), 0))
	}
	s.Push(&model.Started{Session: s.Session})
	s.run()
	return s
}

func (s *stage) start(id int32) {
	b := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "b", Port: id}}}
	s.Store.Apply(s.session, zkserver.Create(model.BrokerIDPath(id), model.EncodeBroker(b, 5, -1, 0), zkserver.Ephemeral))
}

func (s *stage) kill(id int32) { s.Store.Apply(s.session, zkserver.Delete(model.BrokerIDPath(id), -1)) }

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

func TestCostOfLookingBack(t *testing.T) {
	cost.Needed(t)
	look := func(what string, s *stage, from int) {
		h, slowest := s.history.Snapshot(), time.Duration(0)
		if h.First > from {
			t.Fatalf("%s: the first %d records are dropped", what, h.First-from)
		}
		for n := from; n < h.End(); n += 1 + (h.End()-from)/300 {
			best := time.Hour
			for range 3 {
				began := time.Now()
				if f := FrameAt(&model.Frame{}, h, n); f.Past.Differs != "" {
					t.Fatal(f.At, f.Past.Differs)
				}
				best = min(best, time.Since(began))
			}
			slowest = max(slowest, best)
		}
		if t.Logf("%s: %d records, the slowest moment takes %v", what, h.End()-from, slowest); slowest > cost.Limit(t, 200*time.Millisecond) {
			t.Error("that is too slow")
		}
	}
	s := newStage(t, 20, 2000, 100, 128<<20)
	from, bytes := s.history.Snapshot().End(), s.history.Added()
	s.kill(3)
	s.run()
	look(fmt.Sprintf("a broker's death at 200,000 partitions, %d MB", (s.history.Added()-bytes)>>20), s, from)
	for s = newStage(t, 3, 2, 3, 768<<20); s.events < 100_000; {
		s.bounce()
	}
	look(fmt.Sprintf("100,000 events, %d MB", s.history.Added()>>20), s, 0)
}

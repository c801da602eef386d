package ui

import (
	"crypto/md5"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/lab/script"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui/internal/graph"
)

// stage is the real controller on a cluster in memory, with a clock that only the test moves. Its
// frames have real findings and records, and are the same in each run.
type stage struct {
	*world.World
	engine   *engine.Engine
	history  *model.History
	monitor  audit.Monitor
	found    *model.Attention
	brokers  int64 // their session
	steps    uint64
	settings *config.Broker // that the findings know
	tape     *tape
}

// tape records all that an engine is given, so that its next step can be forecast.
type tape struct {
	*engine.Engine
	history  *model.History
	external *debugger.ExternalState
	origin   *model.Origin // of the last step
	off      bool          // for benchmarks, which must not measure it
}

func (t *tape) record(r model.Record) {
	if t.off {
		return
	}
	r.EventSeq = t.EventSeq()
	r.Digest = t.Digest()
	if _, begins := r.Step.(*model.Begin); begins || r.Input != nil {
		r.Before = debugger.MomentOf(t.Engine)
		t.external.Checkpoint(r.Before, t.Engine)
	}
	t.external.Update(&r, t.Engine)
	t.history.Append(r)
}

func (t *tape) Accept(in model.TimedInput) {
	t.record(model.Record{At: in.At, Input: in.Of})
	t.Engine.Accept(in)
}

func (t *tape) Settle(r model.Result) {
	t.origin = t.Origin(0)
	t.record(model.Record{At: r.At, Step: t.At(), Result: &r})
	t.Engine.Settle(r)
}

// forecast is that of the step at which a frame is paused.
func (s *stage) forecast(f model.Frame) *model.Forecast {
	f.History = s.tape.history.Snapshot()
	return debugger.Forecast(&f, model.EffectGrain, new(s.Store.Znodes()))
}

// newStage has brokers 1 to 3, and the topics audit, clicks and orders.
func newStage() *stage {
	return stageOf(func(s *stage) {
		for id := range int32(3) {
			s.start(id + 1)
		}
		s.topic("audit", []int32{3})
		s.topic("clicks", []int32{1, 3}, []int32{2, 3})
		s.topic("orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
	})
}

func withMinISR(n int) *config.Broker {
	return config.OfSettingValues([]model.SettingValue{{Name: config.MinISR, Value: itoa(n)}, {Name: model.UncleanSetting, Value: "false"}})
}

// stageOf has the brokers and topics that fill gives it.
func stageOf(fill func(*stage)) *stage {
	cfg := engine.DefaultConfig(1000)
	cfg.Self = &model.Broker{ID: 1000, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9000}}}
	s := &stage{engine: engine.New(cfg), history: model.NewHistory(0), settings: withMinISR(1)}
	s.tape = &tape{Engine: s.engine, history: model.NewHistory(1 << 30), external: debugger.NewExternalState()}
	store := server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(testNow) }})
	s.World = world.New(world.Options{Store: store, Respond: world.Obey})
	s.Now = testNow - 600_000
	s.brokers = s.Session // a controller shares its broker's session
	for _, path := range []string{"/brokers", model.BrokerIDsPath, model.TopicsPath, "/admin", model.DeleteTopicsPath} {
		s.write(server.Create(path, nil, 0))
	}
	fill(s)
	if !s.tape.off {
		s.engine.TraceOrigins()
	}
	s.Push(&model.Started{Session: s.Session})
	s.run(nil)
	s.Now = testNow - 130_000
	return s
}

func (s *stage) write(op server.Op) *stage {
	if r, _ := s.Store.Apply(s.brokers, op); r.Code != server.OK {
		panic(fmt.Sprint(op.Path, ": ", r.Code))
	}
	return s
}

func (s *stage) topic(name string, replicas ...[]int32) {
	a := model.TopicAssignment{Version: 3, ID: md5.Sum([]byte(name))}
	for n, ids := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(n), ReplicaAssignment: model.ReplicaAssignment{Replicas: ids}})
	}
	s.write(server.Create(model.TopicPath(name), model.EncodeTopic(a), 0))
}

func (s *stage) start(id int32) *stage { return s.startIn(id, "") }

func (s *stage) startIn(id int32, rack string) *stage {
	b := &model.Broker{Rack: rack, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9090 + id}}}
	return s.write(server.Create(model.BrokerIDPath(id), model.EncodeBroker(b, 5, -1, 0), server.Ephemeral))
}

func (s *stage) kill(id int32) *stage { return s.write(server.Delete(model.BrokerIDPath(id), -1)) }

func (s *stage) deleteTopic(name string) *stage {
	return s.write(server.Create(model.DeleteTopicPath(name), nil, 0))
}

// run lets the controller come to rest, and returns the frame. paused is called before each transition; it may be nil.
func (s *stage) run(paused func()) *model.Frame {
	s.take(paused)
	return s.frame()
}

// rest is run without a look at the cluster.
func (s *stage) rest() { s.take(nil) }

func (s *stage) take(paused func()) {
	s.takeUntil(func(at model.Step) bool {
		if _, moves := graph.TransitionOf(at); moves && paused != nil {
			paused()
		}
		return false
	})
}

// takeUntil takes steps until the next one is wanted, or the controller is at rest.
func (s *stage) takeUntil(wanted func(at model.Step) bool) {
	for !wanted(s.engine.At()) {
		var before *model.Moment
		if at := s.engine.At(); isWrite(at) || (at != nil && s.history.BeginsPhase(at)) {
			before = debugger.MomentOf(s.engine)
			before.Znodes = new(s.Store.Znodes())
		}
		step, result := s.TakeStep(s.tape)
		if step == nil {
			return
		}
		s.steps++
		s.history.Append(model.Record{Position: s.steps, At: s.Now, EventSeq: s.engine.EventSeq(), Step: step, Result: &result, Origin: s.tape.origin, Before: before})
	}
}

func isWrite(at model.Step) bool {
	call, ok := at.(*model.Call)
	return ok && call.Writes()
}

// bareFrame has no findings.
func (s *stage) bareFrame() *model.Frame {
	f := labFrame()
	f.Now, f.View, f.History, f.At, f.Position = s.Now, s.engine.View(), s.history.Snapshot(), s.engine.At(), s.steps+1
	if f.At != nil {
		f.Run, f.Event = model.Paused, s.engine.Current()
		f.Origin = s.engine.Origin(0)
	}
	f.Brokers = f.View.BrokerStatuses()
	return f
}

func (s *stage) frame() *model.Frame {
	f := s.bareFrame()
	for _, id := range f.Cluster().LiveOrShuttingDown() { // those of labFrame are for three brokers
		if int(id) > len(labBrokers()) {
			f.Channels = append(f.Channels, model.Channel{Broker: id, Connected: true})
		}
	}
	if s.monitor.Check(state.SnapshotOf(s.Store.Znodes(), s.settings), f) != nil {
		s.found = s.monitor.Try()
	}
	f.Attention = s.found
	if f.At != nil {
		f.Forecast = s.forecast(*f)
	}
	return f
}

// troubleFrame has lost broker 3: audit-0 is offline, and the deletion of clicks waits.
func troubleFrame() *model.Frame {
	s := newStage()
	defer s.engine.Close()
	s.kill(3).run(nil)
	s.Now += 8000
	f := s.deleteTopic("clicks").run(nil)
	f.Now = testNow
	return f
}

// healthyFrame is a lab as plain kstate opens it, a while after its start.
func healthyFrame() *model.Frame {
	s := newStage()
	defer s.engine.Close()
	f := s.frame()
	f.Scenarios = make([]model.Scenario, len(script.Names()))
	return f
}

// bigFrame has 706 partitions on 20 brokers, of which three are down. The deletion of logs waits for them.
func bigFrame() *model.Frame {
	const brokers = 20
	s := newStage()
	defer s.engine.Close()
	for id := int32(4); id <= brokers; id++ {
		s.start(id)
	}
	for _, t := range []struct {
		name                 string
		partitions, replicas int32
	}{{"events", 300, 3}, {"logs", 200, 3}, {"payments", 150, 2}, {"traces", 50, 1}} {
		lists := make([][]int32, t.partitions)
		for n := range t.partitions {
			for r := range t.replicas {
				lists[n] = append(lists[n], (n+r)%brokers+1)
			}
		}
		s.topic(t.name, lists...)
	}
	s.rest()
	s.kill(4).kill(5).kill(11).rest()
	s.Now += 8000
	f := s.deleteTopic("logs").run(nil)
	f.Now = testNow
	return f
}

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
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui/internal/graph"
)

// simCluster is the real controller on a cluster in memory, with a clock that only the test moves. Its
// frames have real findings and records, and are the same in each run.
type simCluster struct {
	*world.World
	engine        *engine.Engine
	history       *model.History
	monitor       audit.Monitor
	found         *model.Attention
	brokerSession int64 // their session
	stepCount     uint64
	settings      *config.Broker // that the findings know
	recorder      *recordingEngine
}

// recordingEngine records all that an engine is given, so that its next step can be forecast.
type recordingEngine struct {
	*engine.Engine
	history  *model.History
	external *debugger.ExternalState
	origin   *model.Origin // of the last step
	disabled bool          // for benchmarks, which must not measure it
}

func (t *recordingEngine) record(r model.Record) {
	if t.disabled {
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

func (t *recordingEngine) Accept(in model.TimedInput) {
	t.record(model.Record{At: in.At, Input: in.Of})
	t.Engine.Accept(in)
}

func (t *recordingEngine) Settle(r model.Result) {
	t.origin = t.Origin(0)
	t.record(model.Record{At: r.At, Step: t.At(), Result: &r})
	t.Engine.Settle(r)
}

// forecast is that of the step at which a frame is paused.
func (s *simCluster) forecast(f model.Frame) *model.Forecast {
	f.History = s.recorder.history.Snapshot()
	return debugger.Forecast(&f, model.EffectGrain, new(s.Store.Znodes()))
}

// newSimCluster has brokers 1 to 3, and the topics audit, clicks and orders.
func newSimCluster() *simCluster {
	return newSimClusterWith(func(s *simCluster) {
		for id := range int32(3) {
			s.startBroker(id + 1)
		}
		s.createTopic("audit", []int32{3})
		s.createTopic("clicks", []int32{1, 3}, []int32{2, 3})
		s.createTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
	})
}

func configWithMinISR(n int) *config.Broker {
	return config.OfSettingValues([]model.SettingValue{{Name: config.MinISR, Value: itoa(n)}, {Name: model.UncleanSetting, Value: "false"}})
}

// newSimClusterWith has the brokers and topics that fill gives it.
func newSimClusterWith(fill func(*simCluster)) *simCluster {
	cfg := engine.DefaultConfig(1000)
	cfg.Self = &model.Broker{ID: 1000, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9000}}}
	s := &simCluster{engine: engine.New(cfg), history: model.NewHistory(0), settings: configWithMinISR(1)}
	s.recorder = &recordingEngine{Engine: s.engine, history: model.NewHistory(1 << 30), external: debugger.NewExternalState()}
	store := server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(testNow) }})
	s.World = world.New(world.Options{Store: store, Respond: world.Obey})
	s.Now = testNow - 600_000
	s.brokerSession = s.Session // a controller shares its broker's session
	for _, path := range []string{"/brokers", model.BrokerIDsPath, model.TopicsPath, "/admin", model.DeleteTopicsPath} {
		s.write(server.Create(path, nil, 0))
	}
	fill(s)
	if !s.recorder.disabled {
		s.engine.TraceOrigins()
	}
	s.Push(&model.Started{Session: s.Session})
	s.frameWhenIdle()
	s.Now = testNow - 130_000
	return s
}

func (s *simCluster) write(op server.Op) *simCluster {
	if r, _ := s.Store.Apply(s.brokerSession, op); r.Code != server.OK {
		panic(fmt.Sprint(op.Path, ": ", r.Code))
	}
	return s
}

func (s *simCluster) createTopic(name string, replicas ...[]int32) {
	a := model.TopicAssignment{Version: 3, ID: md5.Sum([]byte(name))}
	for n, ids := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(n), ReplicaAssignment: model.ReplicaAssignment{Replicas: ids}})
	}
	s.write(server.Create(model.TopicPath(name), model.EncodeTopic(a), 0))
}

func (s *simCluster) startBroker(id int32) *simCluster { return s.startBrokerInRack(id, "") }

func (s *simCluster) startBrokerInRack(id int32, rack string) *simCluster {
	b := &model.Broker{Rack: rack, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9090 + id}}}
	return s.write(server.Create(model.BrokerIDPath(id), model.EncodeBroker(b, 5, -1, 0), server.Ephemeral))
}

func (s *simCluster) killBroker(id int32) *simCluster {
	return s.write(server.Delete(model.BrokerIDPath(id), -1))
}

func (s *simCluster) deleteTopic(name string) *simCluster {
	return s.write(server.Create(model.DeleteTopicPath(name), nil, 0))
}

// forEachTransition lets the controller come to rest, and returns the frame. paused is called before each transition; it may be nil.
func (s *simCluster) forEachTransition(paused func()) *model.Frame {
	s.take(paused)
	return s.frame()
}

// runUntilIdle is run without a look at the cluster.
func (s *simCluster) runUntilIdle() { s.take(nil) }

func (s *simCluster) take(paused func()) {
	s.runUntil(func(at model.Step) bool {
		if _, moves := graph.TransitionOf(at); moves && paused != nil {
			paused()
		}
		return false
	})
}

// runUntil takes steps until the next one is wanted, or the controller is at rest.
func (s *simCluster) runUntil(wanted func(at model.Step) bool) {
	for !wanted(s.engine.At()) {
		var before *model.Moment
		if at := s.engine.At(); isWrite(at) || (at != nil && s.history.BeginsPhase(at)) {
			before = debugger.MomentOf(s.engine)
			before.Znodes = new(s.Store.Znodes())
		}
		step, result := s.TakeStep(s.recorder)
		if step == nil {
			return
		}
		s.stepCount++
		s.history.Append(model.Record{Position: s.stepCount, At: s.Now, EventSeq: s.engine.EventSeq(), Step: step, Result: &result, Origin: s.recorder.origin, Before: before})
	}
}

func isWrite(at model.Step) bool {
	call, ok := at.(*model.Call)
	return ok && call.Writes()
}

// frameWithoutFindings has no findings.
func (s *simCluster) frameWithoutFindings() *model.Frame {
	f := labFrame()
	f.Now, f.View, f.History, f.At, f.Position = s.Now, s.engine.View(), s.history.Snapshot(), s.engine.At(), s.stepCount+1
	if f.At != nil {
		f.Run, f.Event = model.Paused, s.engine.Current()
		f.Origin = s.engine.Origin(0)
	}
	f.Brokers = f.View.BrokerStatuses()
	return f
}

func (s *simCluster) frame() *model.Frame {
	f := s.frameWithoutFindings()
	for _, id := range f.Cluster().LiveOrShuttingDown() { // those of labFrame are for three brokers
		if int(id) > len(sampleBrokers()) {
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

// frameWhenIdle runs the controller until it is idle, and returns a frame.
func (s *simCluster) frameWhenIdle() *model.Frame { return s.forEachTransition(nil) }

func startsReplicaDeletion(step model.Step) bool {
	move, ok := step.(*model.MoveReplica)
	return ok && move.To == model.ReplicaDeletionStarted
}

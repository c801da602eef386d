package hold_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

var t0 = model.TP("t", 0)

const stateWrite = "call set /brokers/topics/t/partitions/0/state"

// rig does for a Hold what a session does, on one goroutine. It has brokers 1 to 4, and the topic t on 1, 2 and 3.
type rig struct {
	*hold.Hold
	t        *testing.T
	store    *server.Store
	world    *world.World
	engine   *engine.Engine
	sessions map[int32]int64
	held     bool
	now      time.Time
	outcome  *hold.Outcome // of the last drop
}

func newRig(t *testing.T, options ...func(*engine.Config, *hold.Options)) *rig {
	r := &rig{t: t, store: server.NewStore(server.Options{FirstZxid: 1}), sessions: map[int32]int64{}}
	r.world = world.New(world.Options{Store: r.store, Respond: world.Obey})
	for _, path := range append(model.PersistentPaths(), model.ParentPath(model.TopicConfigPath("t"))) {
		r.put(path, nil)
	}
	r.start(1, 2, 3, 4)
	r.assign([]int32{1, 2, 3})
	cfg := engine.DefaultConfig(1000)
	cfg.AutoRebalance = false
	opt := hold.Options{
		HasRealBrokers: true,
		IsHeld:         func() bool { return r.held && !r.IsDropping() },
		Znodes:         func() model.Znodes { return new(r.store.Znodes()) },
	}
	for _, option := range options {
		option(&cfg, &opt)
	}
	r.engine = engine.New(cfg)
	t.Cleanup(r.engine.Close)
	opt.Engine = r.engine
	r.Hold = hold.New(opt)
	r.world.Push(&model.Started{Session: r.world.Session})
	r.run()
	return r
}

// put creates or sets a znode.
func (r *rig) put(path string, data []byte) {
	if parent := model.ParentPath(path); parent != "/" {
		r.store.Apply(0, server.Create(parent, nil, 0))
	}
	if created, _ := r.store.Apply(0, server.Create(path, data, 0)); created.Code != server.OK {
		r.store.Apply(0, server.Set(path, data, server.AnyVersion))
	}
}

func (r *rig) remove(path string) { r.store.Apply(0, server.Delete(path, server.AnyVersion)) }

func (r *rig) assign(partitions ...[]int32) {
	a := model.TopicAssignment{Version: 3, ID: model.Uuid{1}}
	for n, replicas := range partitions {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(n), ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
	}
	r.put(model.TopicPath("t"), model.EncodeTopic(a))
}

func (r *rig) configure(name, value string) {
	r.put(model.TopicConfigPath("t"), model.EncodeConfig(map[string]string{name: value}))
}

func (r *rig) start(brokers ...int32) {
	for _, id := range brokers {
		b := &model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + id}}}
		r.sessions[id], _ = r.store.CreateSession(time.Hour)
		r.store.Multi(r.sessions[id], []server.Op{server.Create(model.BrokerIDPath(id), model.EncodeBroker(b, 5, -1, 1), server.Ephemeral)})
	}
}

func (r *rig) kill(brokers ...int32) {
	for _, id := range brokers {
		r.store.Expire(r.sessions[id])
	}
}

func (r *rig) restart(id int32) {
	r.kill(id)
	r.start(id)
}

func (r *rig) ask(id uint64, request model.Request) {
	r.world.Push(&model.Asked{ID: id, Request: request})
}

func (r *rig) move(id uint64, target ...int32) {
	r.ask(id, &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: t0, Target: target}}})
}

func (r *rig) accept(in model.Input) {
	r.Input(in)
	r.engine.Accept(model.TimedInput{Of: in})
}

// notice passes on the inputs, takes the steps of admin requests, and carries out a look if one is due.
func (r *rig) notice() {
	for {
		for in, ok := r.world.Next(); ok; in, ok = r.world.Next() {
			r.accept(in.Of)
		}
		asides := r.engine.Asides()
		if len(asides) == 0 {
			break
		}
		r.engine.SettleAside(asides[0].ID, r.perform(asides[0].Step))
	}
	r.now = r.now.Add(time.Second)
	if poll, _ := r.NextPoll(r.now); poll != nil {
		poll.Read(r.world.Perform)
		r.FinishPoll(poll, r.now)
	}
}

func (r *rig) perform(step model.Step) model.Result {
	if reply, ok := step.(*model.Reply); ok {
		r.Replied(reply)
	}
	return r.world.Perform(step)
}

// runTo takes steps until the next one begins with a text, or is not to be taken. It reports whether it has got there.
func (r *rig) runTo(next string) bool {
	for {
		r.notice()
		step := r.engine.At()
		if step == nil || (next != "" && strings.HasPrefix(step.String(), next)) {
			return step != nil
		}
		verdict := r.Judge()
		switch {
		case r.IsDropDue():
			r.accept(&r.BeginDrop().Input)
		case verdict != hold.Proceed:
			return false
		default:
			if outcome := r.Take(step, r.perform(step)); outcome != nil {
				r.outcome = outcome
			}
		}
	}
}

func (r *rig) run() { r.runTo("") }

// holdAt holds the controller, and steps it up to a step.
func (r *rig) holdAt(next string) {
	r.t.Helper()
	r.held = true
	if !r.runTo(next) {
		r.t.Fatalf("it does not get to %q, but to %v; outdated: %v", next, r.engine.At(), r.Outdated())
	}
}

// end ends the hold, and lets the controller run.
func (r *rig) end(by hold.Exit) {
	r.notice()
	r.Release(by)
	r.held = false
	if by == hold.ByResigning {
		r.accept(&r.BeginDrop().Input)
		r.accept(&model.Stopping{})
	}
	r.run()
}

func (r *rig) abandon() {
	r.t.Helper()
	r.notice()
	if err := r.RequestDrop(model.DropStep{Abandon: true, Prevent: true}); err != nil {
		r.t.Fatal(err)
	}
	r.held = false
	r.run()
}

func (r *rig) state() model.LeaderAndIsr {
	path := model.TopicPartitionStatePath(t0)
	data, _, _ := r.store.Get(path)
	l, _, _ := model.DecodePartitionState(path, data)
	return l.LeaderAndIsr
}

func (r *rig) wantState(leader int32, isr ...int32) {
	r.t.Helper()
	if l := r.state(); l.Leader != leader || !slices.Equal(l.ISR, isr) {
		r.t.Errorf("leader %d and ISR %v, want %d and %v", l.Leader, l.ISR, leader, isr)
	}
}

func (r *rig) wantOutdated(text string) {
	r.t.Helper()
	r.notice()
	if o := r.Outdated(); o == nil || hold.Explain(o) != text || r.Judge() != hold.Stop {
		r.t.Errorf("the step %v is outdated by %+v, want %q", r.engine.At(), o, text)
	}
}

func (r *rig) wantCurrent() {
	r.t.Helper()
	r.notice()
	if o := r.Outdated(); o != nil {
		r.t.Errorf("the step %v is outdated by %+v", r.engine.At(), o)
	}
}

func (r *rig) wantTold(texts ...string) {
	r.t.Helper()
	for _, text := range texts {
		if r.outcome == nil || !strings.Contains(r.outcome.Text, text) {
			r.t.Errorf("the outcome is %+v, want %q", r.outcome, text)
		}
	}
}

// answer is the last one to a request, or nil.
func (r *rig) answer(id uint64) (response model.Response) {
	for _, reply := range r.world.Replies {
		if reply.RequestID == id {
			response = reply.Response
		}
	}
	return response
}

// isolateLeader leaves broker 1 alone in the ISR, and the others up.
func (r *rig) isolateLeader() {
	r.kill(2, 3)
	r.run()
	r.start(2, 3)
	r.run()
}

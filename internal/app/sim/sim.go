package sim

import (
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"time"

	"kstate/internal/debug/journal"
	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Options configures a Sim.
type Options struct {
	Seed  uint64
	Steps int       // the most steps that all controllers may take together; 0: DefaultSteps
	Plant Plant     // a bug to add, to test the simulation itself
	Trace io.Writer // gets a line for everything that happens; may be nil
	// Journal records everything that one controller learns and does; nil: no recording.
	// Of is the id of that controller.
	Journal *journal.Writer
	Of      int32
}

// command returns the command line that plays this seed again.
func (o *Options) command() string {
	c := fmt.Sprintf("kstate sim --seed %d", o.Seed)
	if o.Plant != NoPlant {
		c += " --plant " + string(o.Plant)
	}
	if o.Steps != DefaultSteps {
		c += fmt.Sprintf(" --max-steps %d", o.Steps)
	}
	return c
}

// DefaultSteps is more than any successful seed needs.
const DefaultSteps = 400_000

// A Failure describes why a seed's simulation failed.
type Failure struct {
	Seed       uint64   `json:"seed"`
	What       []string `json:"what"`            // what was wrong, in the order in which it was found
	Step       int      `json:"step"`            // how many steps all controllers together had taken
	Time       int64    `json:"virtual_ms"`      // virtual time since the beginning, in ms
	Phase      string   `json:"phase"`           // whether faults were still happening
	Plan       string   `json:"plan"`            // the kind of cluster, and the possible faults
	Controller int32    `json:"controller"`      // the controller that caused it, otherwise the registered one, otherwise the first
	Own        int      `json:"controller_step"` // how many steps this controller had taken
	Again      string   `json:"again"`           // the command that plays this seed again
}

func (f *Failure) String() string {
	return fmt.Sprintf("seed %d failed %s, at %.3f s of virtual time, step %d (%d of controller %d):\n  %s\n  %s\n  again:     %s\n  dashboard: %s --dashboard",
		f.Seed, f.Phase, float64(f.Time)/1000, f.Step, f.Own, f.Controller, strings.Join(f.What, "\n  "), f.Plan, f.Again, f.Again)
}

// A Sim is the simulation for a single seed.
type Sim struct {
	opt    Options
	plan   plan
	rng    *rand.Rand
	now    int64 // µs since the beginning
	agenda agenda
	store  *server.Store

	controllers []*controller
	nodes       []*node
	replication broker.Replication
	operator    *operator
	monitor     *monitor
	stats       Stats

	lastRequestID    uint64
	pending          []*pendingRequest
	steps            int
	healed           bool
	healedAt         int64
	deadEndByTopic   map[string]string // topics that the last check has excused, and why
	sawDroppedLeader bool              // the last check has excused a partition without a leader
	repairScheduled  bool              // a topic znode will soon be repaired
	restarted        bool              // everything was restarted, to end one of Kafka's dead ends
	lastActivityAt   int64             // when anything was last written, sent or requested
	failure          *Failure
	onFailure        func(what string) // called on each failure; may be nil
	checking         *controller       // the controller whose step is being checked
	holding          *Held             // waits until it can hold its controller
	held             *Held             // set once a debugger takes the steps of a controller
}

// epoch is the date at which virtual time begins.
var epoch = time.Date(2024, 10, 25, 0, 0, 0, 0, time.UTC)

// seededBytes is a deterministic random source for the embedded ZooKeeper. The same n always produces the
// same bytes.
type seededBytes struct{ n uint64 }

func (w *seededBytes) Read(p []byte) (int, error) {
	for i := 0; i < len(p); i += 8 {
		w.n += 0x9e3779b97f4a7c15
		var b [8]byte
		binary.BigEndian.PutUint64(b[:], w.n^w.n>>29)
		copy(p[i:], b[:])
	}
	return len(p), nil
}

// New creates the simulated cluster for opt.Seed. The simulation doesn't start until Run is called.
func New(opt Options) *Sim {
	if opt.Steps <= 0 {
		opt.Steps = DefaultSteps
	}
	s := &Sim{opt: opt, plan: randomPlan(rand.New(rand.NewPCG(opt.Seed, 1))), rng: rand.New(rand.NewPCG(opt.Seed, 2))}
	s.stats, s.deadEndByTopic = NewStats(), map[string]string{}
	s.monitor = newMonitor(s)
	s.store = server.NewStore(server.Options{FirstZxid: 1, Now: s.clock, Random: &seededBytes{opt.Seed}, OnTxn: s.monitor.onTxn})
	s.tracef("seed %d: %s", opt.Seed, &s.plan)
	for _, p := range model.PersistentPaths() {
		s.createZnode(p, nil)
	}
	s.replication = broker.Replication{Now: s.clock, Fetches: s.fetches, CatchUp: s.catchUp}
	for i := range s.plan.brokers {
		s.nodes = append(s.nodes, newNode(s, int32(i+1)))
	}
	for i := range s.plan.controllers {
		s.controllers = append(s.controllers, newController(s, int32(1000+i)))
	}
	s.operator = newOperator(s)
	s.scheduleStart()
	return s
}

// scheduleStart schedules the start of all processes, operators and faults.
func (s *Sim) scheduleStart() {
	for _, n := range s.nodes {
		s.after(s.upTo(2*second), n.start)
	}
	for _, c := range s.controllers {
		s.after(s.upTo(second), c.start)
	}
	s.after(s.around(s.plan.actionInterval), s.operator.act)
	s.after(3*second+s.around(s.plan.faultInterval), s.injectFault)
	s.after(s.plan.faultDuration, s.heal)
}

// Close closes the controllers' engines.
func (s *Sim) Close() {
	for _, c := range s.controllers {
		if c.eng != nil {
			c.eng.Close()
		}
	}
}

// Run runs the simulation to completion. It returns the failure, or nil if all checks passed.
func (s *Sim) Run() *Failure {
	for s.step() {
	}
	return s.failure
}

// step lets the next thing happen. It returns false at the end.
func (s *Sim) step() bool {
	if s.failure != nil {
		return false
	}
	e, ok := s.agenda.pop()
	if !ok {
		s.fail("nothing is left to happen")
		return false
	}
	s.now = e.at
	e.do()
	s.updateReplication()
	if s.steps > s.opt.Steps {
		s.fail("no rest after %d steps", s.steps)
	}
	return s.failure == nil && s.held == nil && !s.checkRecovery()
}

func (s *Sim) clock() time.Time { return epoch.Add(time.Duration(s.now) * time.Microsecond) }

// unixMillis returns the virtual time in ms, as the engine needs it.
func (s *Sim) unixMillis() int64 { return s.clock().UnixMilli() }

func (s *Sim) at(t int64, do func()) { s.agenda.add(max(t, s.now), do) }

func (s *Sim) after(d int64, do func()) { s.agenda.add(s.now+max(d, 0), do) }

// upTo returns a random number from 0 to n.
func (s *Sim) upTo(n int64) int64 { return s.rng.Int64N(n + 1) }

// around returns a random time whose average is mean.
func (s *Sim) around(mean int64) int64 { return 1 + s.rng.Int64N(2*mean) }

// percent returns true in n of 100 cases.
func (s *Sim) percent(n int) bool { return s.rng.IntN(100) < n }

// latency returns how long a message travels. Now and then one is slow.
func (s *Sim) latency() int64 {
	l := s.plan.latency/2 + s.upTo(s.plan.latency)
	if s.rng.IntN(50) == 0 {
		l *= 10
	}
	return l
}

// tracef writes a line to the trace.
func (s *Sim) tracef(format string, args ...any) {
	if s.opt.Trace == nil {
		return
	}
	fmt.Fprintf(s.opt.Trace, "%10d.%06d ", s.now/second, s.now%second)
	fmt.Fprintf(s.opt.Trace, format, args...)
	fmt.Fprintln(s.opt.Trace)
}

// fail records a failure, which ends the seed.
func (s *Sim) fail(format string, args ...any) {
	what := fmt.Sprintf(format, args...)
	s.tracef("FAILED: %s", what)
	if s.onFailure != nil {
		s.onFailure(what)
	}
	if s.failure == nil {
		phase := "while faults happened"
		if s.healed {
			phase = "after healing"
		}
		c := s.culprit()
		s.failure = &Failure{Seed: s.opt.Seed, Step: s.steps, Time: s.now / 1000, Phase: phase, Plan: s.plan.String(), Controller: c.id, Own: c.steps,
			Again: s.opt.command()}
	}
	s.failure.What = append(s.failure.What, what)
}

// culprit returns the controller that a failure is about.
func (s *Sim) culprit() *controller {
	for _, c := range []*controller{s.monitor.caller, s.checking, s.controller(s.cachedControllerID())} {
		if c != nil {
			return c
		}
	}
	return s.controllers[0]
}

// markActivity records that something has happened, so the cluster is not at rest.
func (s *Sim) markActivity() { s.lastActivityAt = s.now }

// The next functions change ZooKeeper as somebody from outside would.

func (s *Sim) apply(op server.Op) server.Code {
	r, _ := s.store.Apply(0, op)
	return r.Code
}

// createZnode creates a znode and its missing parents.
func (s *Sim) createZnode(path string, data []byte) server.Code {
	for i := 1; i < len(path); i++ {
		if path[i] == '/' && !s.hasZnode(path[:i]) {
			s.apply(server.Create(path[:i], nil, 0))
		}
	}
	return s.apply(server.Create(path, data, 0))
}

func (s *Sim) hasZnode(path string) bool {
	_, code := s.store.Exists(path)
	return code == server.OK
}

// deleteRecursive deletes a znode and everything below it.
func (s *Sim) deleteRecursive(path string) {
	kids, _, _ := s.store.Children(path)
	for _, k := range kids {
		s.deleteRecursive(path + "/" + k)
	}
	s.apply(server.Delete(path, -1))
}

// partitionState reads a state znode.
func (s *Sim) partitionState(tp model.TopicPartition) (l model.LeaderIsrAndControllerEpoch, stat server.Stat, ok bool) {
	path := model.TopicPartitionStatePath(tp)
	data, stat, code := s.store.Get(path)
	if code != server.OK {
		return l, stat, false
	}
	l, present, err := model.DecodePartitionState(path, data)
	l.PartitionEpoch = stat.Version
	return l, stat, present && err == nil
}

// assignment reads a topic znode.
func (s *Sim) assignment(topic string) (model.TopicAssignment, bool) {
	path := model.TopicPath(topic)
	data, _, code := s.store.Get(path)
	if code != server.OK {
		return model.TopicAssignment{}, false
	}
	a, present, err := model.DecodeTopic(path, data)
	return a, present && err == nil
}

// topics lists the topic znodes.
func (s *Sim) topics() []string {
	names, _, _ := s.store.Children(model.TopicsPath)
	return names
}

// randomTopicID returns a random topic id.
func (s *Sim) randomTopicID() (id model.Uuid) {
	for {
		binary.BigEndian.PutUint64(id[:8], s.rng.Uint64())
		binary.BigEndian.PutUint64(id[8:], s.rng.Uint64())
		id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80
		if !id.Reserved() {
			return id
		}
	}
}

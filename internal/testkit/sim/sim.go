package sim

import (
	"fmt"
	"io"
	"math/rand/v2"
	"time"

	"kstate/internal/debug/journal"
	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// Options configures a Sim.
type Options struct {
	Seed  uint64
	Steps int       // limits the steps of all controllers together; 0 means DefaultSteps
	Plant Plant     // a bug to add, to test the simulation itself
	Trace io.Writer // gets a line for everything that happens; may be nil

	// Journal, unless it is nil, records the inputs and steps of the controller whose id is Of.
	Journal *journal.Writer
	Of      int32
}

// DefaultSteps is more than any successful seed needs.
const DefaultSteps = 400_000

// FirstControllerID is the id of the first controller. The others count up from it.
const FirstControllerID = 1000

// A Sim is the simulation for a single seed.
//
// It is a discrete-event simulation. Everything that happens is an action on the agenda, and
// actions schedule further actions. Each step jumps to the time of the earliest action and runs it.
// All actions draw from one random source, so adding or reordering a draw changes every seed.
type Sim struct {
	opt    Options
	plan   plan
	rng    *rand.Rand
	now    time.Duration // virtual time since the start
	agenda agenda

	// The cluster.
	store           *server.Store // ZooKeeper
	controllers     []*controller
	nodes           []*node // the brokers, ordered by id
	replication     broker.Replication
	operator        *operator
	pendingRequests []*pendingRequest // requests that wait for a controller's response
	lastRequestID   uint64
	repairScheduled bool // an operator is about to repair a znode; see scheduleRepair

	// The progress of the run.
	phase          phase
	recoveryStart  time.Duration // when the faults stopped, or when everything was restarted
	lastActivityAt time.Duration // when anything was last written, sent or requested
	steps          int           // taken by all controllers together
	stats          Stats

	// The checks and their result.
	monitor   *monitor
	checking  *controller // the controller whose step is being checked, if any
	failure   *Failure
	onFailure func(what string) // may be nil

	held *Held // set if a debugger is to drive one of the controllers
}

// A phase is a stage of a simulation. The phases follow each other in this order, and most seeds
// end without reaching the last.
type phase int

const (
	injectingFaults phase = iota // faults occur and operators are at work
	healing                      // both have stopped, and the cluster must recover
	restarted                    // everything was restarted to leave a dead end, and must recover again
)

// New creates the simulated cluster for opt.Seed. The simulation doesn't start until Run is called.
func New(opt Options) *Sim {
	if opt.Steps <= 0 {
		opt.Steps = DefaultSteps
	}

	const planStream, runStream = 1, 2 // independent random sequences of one seed
	s := &Sim{
		opt:   opt,
		plan:  randomPlan(rand.New(rand.NewPCG(opt.Seed, planStream))),
		rng:   rand.New(rand.NewPCG(opt.Seed, runStream)),
		stats: NewStats(),
	}
	s.tracef("seed %d: %s", opt.Seed, &s.plan)

	s.monitor = newMonitor(s)
	s.store = server.NewStore(server.Options{
		FirstZxid: 1,
		Now:       s.clock,
		Random:    &seededBytes{state: opt.Seed},
		OnTxn:     s.monitor.onTxn,
	})
	for _, path := range znode.PersistentPaths() {
		s.createZnode(path, nil)
	}

	s.replication = broker.Replication{Now: s.clock, Fetches: s.fetches, CatchUp: s.catchUp}
	for i := range s.plan.brokers {
		s.nodes = append(s.nodes, newNode(s, int32(i+1)))
	}
	for i := range s.plan.controllers {
		s.controllers = append(s.controllers, newController(s, int32(FirstControllerID+i)))
	}
	s.operator = newOperator(s)

	s.scheduleStart()
	return s
}

// scheduleStart schedules the start of all processes, operators and faults.
func (s *Sim) scheduleStart() {
	for _, n := range s.nodes {
		s.after(s.upTo(2*time.Second), n.start)
	}
	for _, c := range s.controllers {
		s.after(s.upTo(time.Second), c.start)
	}
	s.after(s.around(s.plan.actionInterval), s.operator.act)
	s.after(3*time.Second+s.around(s.plan.faultInterval), s.injectFault)
	s.after(s.plan.faultDuration, s.heal)
}

// Close closes the controllers' engines.
func (s *Sim) Close() {
	for _, c := range s.controllers {
		if c.running() {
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

// step runs the next action and reports whether the simulation should go on.
func (s *Sim) step() bool {
	if s.failure != nil {
		return false
	}
	next, ok := s.agenda.pop()
	if !ok {
		s.fail("nothing is left to happen")
		return false
	}

	s.now = next.at
	next.do()
	s.updateReplication()
	if s.steps > s.opt.Steps {
		s.fail("no rest after %d steps", s.steps)
	}

	if s.failure != nil || (s.held != nil && s.held.hasTakenOver()) {
		return false
	}
	finished := s.checkRecovery()
	return !finished
}

// markActivity records that something has happened, so the cluster is not at rest.
func (s *Sim) markActivity() { s.lastActivityAt = s.now }

// tracef writes a line to the trace, if there is one.
func (s *Sim) tracef(format string, args ...any) {
	if s.opt.Trace == nil {
		return
	}
	seconds := int64(s.now / time.Second)
	microseconds := (s.now % time.Second).Microseconds()
	fmt.Fprintf(s.opt.Trace, "%10d.%06d ", seconds, microseconds)
	fmt.Fprintf(s.opt.Trace, format, args...)
	fmt.Fprintln(s.opt.Trace)
}

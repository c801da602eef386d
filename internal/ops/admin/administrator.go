package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// An Administrator plans changes to a cluster. It implements observe.Administrator for the
// dashboard in admin and control mode.
type Administrator struct {
	Ctx      context.Context
	Conn     *zkwatch.Conn // nil if planning from a saved snapshot, in which case nothing can be written
	Planner  *Planner
	Audit    *Audit          // opened by Operation.Run if nil
	Brokers  *client.Client  // sends requests to the controller; may be nil
	Engine   Engine          // replaces Brokers in control mode; otherwise nil
	Probe    *probe.Prober   // queries the brokers during planning; may be nil
	ProbeOff func() bool     // reports whether the operator has turned off broker queries; may be nil
	Saved    *state.Snapshot // the snapshot that Planner reads if Conn is nil
	Held     atomic.Bool     // the Engine is paused or in slow motion

	stages     *progress.Task                   // planning progress (see CountStages); may be nil
	checker    leaderChecker                    // replaces Probe during a change; nil except in tests
	unfinished sync.Map                         // set of the dashboard's *Operation values that are written but unfinished
	fallback   atomic.Pointer[client.Client]    // created on demand by prepareViaFallback
	lastRun    atomic.Pointer[backgroundRun]    // the dashboard's most recent batch run
	savedOrder atomic.Pointer[model.SavedOrder] // the latest saved replica order, from a batch run or FollowOrders

	// reconnectTimeout is how long a write whose response was lost waits for a reconnection. The dashboard leaves
	// it at 0, meaning no limit, so that an outcome doesn't stay unknown once it can be read.
	reconnectTimeout time.Duration
	writing          sync.RWMutex // read-locked by each write until its outcome is in the audit log
}

// Connect connects to the cluster's ZooKeeper and sets a.Conn and a.Planner. If dryRun is set, the
// connection is read-only.
func (a *Administrator) Connect(opt zkwatch.Options, s Settings, dryRun bool) (err error) {
	if opt.SetACL, _ = s.Broker.Switch(config.SetACL); !dryRun {
		opt.Gate = zkwatch.Admin()
	}
	if a.Conn, err = source.Connect(a.Ctx, opt); err != nil {
		return err
	}
	if s.Identity = a.Conn.Identity() != ""; s.Identity {
		s.KnownAs = a.Conn.WhoAmI(a.Ctx)
	}
	a.Planner = &Planner{Source: a.Conn, Name: a.Conn.Address().String(), Settings: s, Pace: leaders.Pace{Pause: leaders.DefaultPause}, progressCtx: a.Ctx}
	a.Planner.canAbandon = a.Engine != nil
	return nil
}

// Close stops any batch run, waits for its current batch, and then closes the connections and the audit log.
func (a *Administrator) Close() {
	if a.StopBatches() {
		<-a.lastRun.Load().over
	}
	for key := range a.unfinished.Range {
		op := key.(*Operation)
		end := "kstate was stopped before the change finished; the request remains in effect"
		if attempt := op.abandonment.Load(); attempt != nil {
			p := cmp.Or(attempt.progress(), &Progress{State: "unknown", Text: attempt.Error()})
			end = p.State + ": " + p.Text
		}
		_ = a.Audit.End(op.Plan(), a.Conn.State().SessionID, end) // a failure could no longer be shown
	}
	if a.Conn != nil {
		a.Conn.Close()
	}
	a.writing.Lock()
	defer a.writing.Unlock()
	if a.Audit != nil {
		a.Audit.Close()
	}
	if c := a.requestClient(); c != nil {
		c.Close()
	}
}

// Plan prepares an operation for a dashboard command. It doesn't change the cluster.
func (a *Administrator) Plan(c model.Command) (observe.Operation, error) {
	ch, err := a.prepareCommand(c)
	if err != nil {
		return nil, err
	}
	if b := a.lastRun.Load(); ch.plan.batches != nil && b != nil && !b.isOver() {
		ch.plan.Check("no other leader change is in progress", false, "leaders are already being moved; wait for that to finish or stop it")
	}
	if UnderWay(ch.Plan()) { // the dashboard follows only what it has written, and must not call this nothing to do
		ch.plan.Check("the change was not requested before", false, ch.plan.Nothing)
	}
	return ch, nil
}

func (a *Administrator) prepareCommand(c model.Command) (*Operation, error) {
	switch c := c.(type) {
	case model.CreateTopic:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.CreateTopic(c) })
	case model.AddPartitions:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.AddPartitions(c) })
	case model.DeleteTopic:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.DeleteTopic(c.Topic) })
	case model.CancelDeletion:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.CancelDeletion(c.Topic) })
	case model.MoveController:
		return a.Prepare((*Planner).MoveController)
	case model.TakeOver:
		if a.Engine != nil {
			return a.TakeOver()
		}
	case model.Reassign:
		return a.planReassignment(c)
	case model.RunElection:
		return a.planElection(c)
	case model.MoveLeaders:
		c.Order = cmp.Or(c.Order, a.SavedOrder())
		return a.planLeaders(c)
	}
	return nil, fmt.Errorf("only the controller itself can do that (%T)", c)
}

func (a *Administrator) planReassignment(c model.Reassign) (*Operation, error) {
	if !c.Cancel && a.Engine == nil {
		return a.Prepare(func(p *Planner) (*Plan, error) {
			return p.Reassign([]model.PartitionReassignment{{TopicPartition: c.TopicPartition, Replicas: c.Target}})
		})
	}
	if a.via() == "" {
		return nil, errors.New(NoCancelFromOutside)
	}
	targets := []model.ReassignmentTarget{{TopicPartition: c.TopicPartition, Target: c.Target, Cancel: c.Cancel}}
	ch, err := a.AskReassignment(targets)
	if err != nil {
		return nil, err
	}
	ch.request = func(ctx context.Context) (string, error) {
		results, err := a.reassign(ctx, targets)
		for _, r := range results {
			if r.Error != model.ErrNone {
				return "", fmt.Errorf("%s: %s %s", r.TopicPartition, r.Error, r.Message)
			}
		}
		return "accepted", err
	}
	return ch, nil
}

func (a *Administrator) planElection(c model.RunElection) (*Operation, error) {
	if why := NoWayFromOutside(c.Strategy, true); why != "" && a.Engine == nil {
		return nil, errors.New(why)
	}
	scope := electionScope{broker: model.NoBroker, onlyOffline: c.Scope.OnlyOffline}
	switch s := c.Scope.Subject; s.Kind {
	case model.TopicSubject:
		scope.topic = s.Topic
	case model.PartitionSubject, model.ReplicaSubject:
		scope.topic, scope.partitions = s.Topic, []int32{s.Partition}
	case model.BrokerSubject:
		scope.broker = s.Broker
	}
	switch preferred := c.Strategy == model.PreferredStrategy; {
	case !slices.Contains(leaders.Elections, c.Strategy):
		return a.electInEngine(c.Strategy, scope)
	case scope.broker != model.NoBroker && !preferred:
		return nil, errors.New("an unclean election applies to a partition, a topic or all partitions, not to a broker")
	case scope.broker != model.NoBroker:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.ElectOnBroker(scope.broker) })
	case preferred: // every release takes the znode
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.Elect(c.Strategy, scope.topic, scope.partitions, "") })
	case a.lacksRoute():
		return a.prepareViaFallback(func(p *Planner, via string) (*Plan, error) {
			return p.Elect(c.Strategy, scope.topic, scope.partitions, via)
		})
	}
	return a.Elect(c.Strategy, scope.topic, scope.partitions)
}

package admin

import (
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
	Ctx     context.Context
	Conn    *zkwatch.Conn // nil if planning from a saved snapshot, in which case nothing can be written
	Planner *Planner
	Audit   *Audit // opened by Operation.Run if nil

	// The routes for requests to the controller. Without either, changes are written to ZooKeeper,
	// except for the dashboard's unclean elections (see fallback_client.go).
	Brokers *client.Client // sends requests to the controller; may be nil
	Engine  Engine         // replaces Brokers in control mode; otherwise nil

	Probe    *probe.Prober   // queries the brokers during planning; may be nil
	ProbeOff func() bool     // reports whether the operator has turned off broker queries; may be nil
	Saved    *state.Snapshot // the snapshot that Planner reads if Conn is nil
	Held     atomic.Bool     // the Engine is paused or in slow motion

	stages          *progress.Task // planning progress (see CountStages); may be nil
	checkerOverride leaderChecker  // replaces Probe during a change; nil except in tests

	// The dashboard's state.
	unfinished sync.Map                         // set of the *Operation values that are written but unfinished
	lastRun    atomic.Pointer[backgroundRun]    // the most recent batch run
	savedOrder atomic.Pointer[model.SavedOrder] // the latest saved replica order, from a batch run or FollowOrders
	fallback   atomic.Pointer[client.Client]    // created on demand by connectFallback

	// reconnectTimeout is how long a write whose response was lost waits for a reconnection. The
	// dashboard leaves it at 0, meaning no limit, so that an outcome doesn't stay unknown once it
	// can be read.
	reconnectTimeout time.Duration
	writing          sync.RWMutex // read-locked by each write until its outcome is in the audit log
}

// Connect connects to the cluster's ZooKeeper and sets a.Conn and a.Planner. If dryRun is set, the
// connection is read-only.
func (a *Administrator) Connect(opt zkwatch.Options, s Settings, dryRun bool) (err error) {
	opt.SetACL, _ = s.Broker.Switch(config.SetACL)
	if !dryRun {
		opt.Gate = zkwatch.Admin()
	}
	a.Conn, err = source.Connect(a.Ctx, opt)
	if err != nil {
		return err
	}

	s.Identity = a.Conn.Identity() != ""
	if s.Identity {
		s.KnownAs = a.Conn.WhoAmI(a.Ctx)
	}
	a.Planner = &Planner{
		Source:      a.Conn,
		Name:        a.Conn.Address().String(),
		Settings:    s,
		Pace:        leaders.Pace{Pause: leaders.DefaultPause},
		canAbandon:  a.Engine != nil,
		progressCtx: a.Ctx,
	}
	return nil
}

// Close stops any batch run, waits for its current batch, and then closes the connections and the audit log.
func (a *Administrator) Close() {
	if a.StopBatches() {
		<-a.lastRun.Load().over
	}
	for key := range a.unfinished.Range {
		op := key.(*Operation)
		_ = a.recordEnd(op.Plan(), op.endAtExit()) // it is too late to show a failure
	}
	if a.Conn != nil {
		a.Conn.Close()
	}

	// Writes in progress still have to record their outcomes.
	a.writing.Lock()
	defer a.writing.Unlock()
	if a.Audit != nil {
		a.Audit.Close()
	}
	if c := a.requestClient(); c != nil {
		c.Close()
	}
}

// endAtExit returns the audit log's final entry for a change that is unfinished when kstate exits.
func (c *Operation) endAtExit() string {
	attempt := c.abandonment.Load()
	if attempt == nil {
		return "kstate was stopped before the change finished; the request remains in effect"
	}
	if p := attempt.progress(); p != nil {
		return p.summary()
	}
	return "unknown: " + attempt.Error()
}

// Plan prepares an operation for a dashboard command. It doesn't change the cluster.
func (a *Administrator) Plan(c model.Command) (observe.Operation, error) {
	op, err := a.prepareCommand(c)
	if err != nil {
		return nil, err
	}

	run := a.lastRun.Load()
	if op.plan.batches != nil && run != nil && !run.isOver() {
		op.plan.refuseAndClear("no other leader change is in progress", "leaders are already being moved; wait for that to finish or stop it")
	}

	// The dashboard follows only what it has written itself. It must not present work that is still
	// running as nothing to do.
	if UnderWay(op.Plan()) {
		op.plan.refuseAndClear("the change was not requested before", op.plan.Nothing)
	}
	return op, nil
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
		return a.prepareReassignCommand(c)
	case model.RunElection:
		return a.prepareElectionCommand(c)
	case model.MoveLeaders:
		if c.Order == nil {
			c.Order = a.SavedOrder()
		}
		return a.prepareLeadersCommand(c)
	}
	return nil, fmt.Errorf("only the controller itself can do that (%T)", c)
}

// prepareReassignCommand prepares the dashboard's reassignment of one partition, or its cancellation. It
// writes a znode unless the command is a cancellation or kstate is the controller.
func (a *Administrator) prepareReassignCommand(c model.Reassign) (*Operation, error) {
	if !c.Cancel && a.Engine == nil {
		return a.Prepare(func(p *Planner) (*Plan, error) {
			return p.Reassign([]model.PartitionReassignment{{TopicPartition: c.TopicPartition, Replicas: c.Target}})
		})
	}
	if a.via() == viaZooKeeper {
		return nil, errors.New(NoCancelFromOutside)
	}

	targets := []model.ReassignmentTarget{{TopicPartition: c.TopicPartition, Target: c.Target, Cancel: c.Cancel}}
	op, err := a.AskReassignment(targets)
	if err != nil {
		return nil, err
	}

	// Operation.Write doesn't look for rejected partitions, so the request itself must fail on one.
	op.callController = func(ctx context.Context) (string, error) {
		results, err := a.alterReassignments(ctx, targets)
		for _, r := range results {
			if r.Error != model.ErrNone {
				return "", fmt.Errorf("%s: %s %s", r.TopicPartition, r.Error, r.Message)
			}
		}
		return "accepted", err
	}
	return op, nil
}

// prepareElectionCommand prepares the dashboard's election, choosing the route by its strategy.
func (a *Administrator) prepareElectionCommand(c model.RunElection) (*Operation, error) {
	const canSendRequests = true // through the fallback client, if need be
	if why := NoWayFromOutside(c.Strategy, canSendRequests); why != "" && a.Engine == nil {
		return nil, errors.New(why)
	}

	scope := electionScope{broker: model.NoBroker, onlyOffline: c.Scope.OnlyOffline}
	switch subject := c.Scope.Subject; subject.Kind {
	case model.TopicSubject:
		scope.topic = subject.Topic
	case model.PartitionSubject, model.ReplicaSubject:
		scope.topic = subject.Topic
		scope.partitions = []int32{subject.Partition}
	case model.BrokerSubject:
		scope.broker = subject.Broker
	}
	if !slices.Contains(leaders.Elections, c.Strategy) {
		return a.electInEngine(c.Strategy, scope)
	}

	// Every Kafka release accepts a preferred election through ZooKeeper.
	if c.Strategy == model.PreferredStrategy {
		if scope.broker != model.NoBroker {
			return a.Prepare(func(p *Planner) (*Plan, error) { return p.ElectOnBroker(scope.broker) })
		}
		return a.Prepare(func(p *Planner) (*Plan, error) {
			return p.Elect(c.Strategy, scope.topic, scope.partitions, viaZooKeeper)
		})
	}

	// An unclean election needs a request to the controller.
	if scope.broker != model.NoBroker {
		return nil, errors.New("an unclean election applies to a partition, a topic or all partitions, not to a broker")
	}
	if a.lacksRoute() {
		return a.prepareViaFallback(func(p *Planner, via string) (*Plan, error) {
			return p.Elect(c.Strategy, scope.topic, scope.partitions, via)
		})
	}
	return a.Elect(c.Strategy, scope.topic, scope.partitions)
}

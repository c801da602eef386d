package admin

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/observe"
	"kstate/internal/config/throttle"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The dashboard asks for a change with a command.Command. This file turns each kind of command into an
// Operation, and chooses its route: a znode in ZooKeeper, a request to the cluster's controller, or a
// request to kstate's own controller (the Engine).

// Plan prepares an operation for a dashboard command. It doesn't change the cluster.
func (a *Administrator) Plan(c command.Command) (observe.Operation, error) {
	op, err := a.prepareCommand(c)
	switch {
	case errors.Is(err, ErrBrokersNotQueried):
		return nil, fmt.Errorf("%w; close this and press a to query them", err)
	case errors.Is(err, ErrLoginOnlyReads):
		return nil, fmt.Errorf("%w. To allow it, close this and press a twice", err)
	case err != nil:
		return nil, err
	}

	run := a.dashboard.lastRun.Load()
	if op.plan.batches != nil && run != nil && !run.isOver() {
		op.plan.refuseAndClear("no other leader change is in progress",
			"leaders are already being moved; wait for that to finish or stop it")
	}

	// The dashboard follows only what it has written itself. It must not present work that is still
	// running as nothing to do.
	if UnderWay(op.Plan()) {
		op.plan.refuseAndClear("the change was not requested before", op.plan.Nothing)
	}
	return op, nil
}

func (a *Administrator) prepareCommand(c command.Command) (*Operation, error) {
	switch c := c.(type) {
	case command.CreateTopic:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.CreateTopic(c) })
	case command.AddPartitions:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.AddPartitions(c) })
	case command.DeleteTopic:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.DeleteTopic(c.Topic) })
	case command.CancelDeletion:
		return a.Prepare(func(p *Planner) (*Plan, error) { return p.CancelDeletion(c.Topic) })
	case command.MoveController:
		return a.Prepare((*Planner).MoveController)
	case command.TakeOver:
		if a.Engine != nil {
			return a.TakeOver()
		}
	case command.Reassign:
		return a.prepareReassignCommand(c)
	case command.CancelReassignments:
		return a.CancelReassignments(c.Topic)
	case command.SetThrottle:
		return a.SetThrottle(throttle.Rate(c.BytesPerSecond))
	case command.RemoveThrottle:
		return a.RemoveThrottle(c.Topic)
	case command.RunElection:
		return a.prepareElectionCommand(c)
	case command.MoveLeaders:
		if c.Order == nil {
			c.Order = a.SavedOrder()
		}
		const defaultOrderFile = ""
		return a.MoveLeaders(c, defaultOrderFile)
	}
	return nil, fmt.Errorf("only the controller itself can do that (%T)", c)
}

// prepareReassignCommand prepares the dashboard's reassignment of one partition, or its cancellation. It
// writes a znode if that can do the job, unless kstate is the controller.
func (a *Administrator) prepareReassignCommand(c command.Reassign) (*Operation, error) {
	list := []znode.PartitionReassignment{{TopicPartition: c.TopicPartition, Replicas: c.Target}}
	if c.Cancel {
		return a.Cancel(list)
	}

	return a.prepareReassignment(func(p *Planner, via string) (*Plan, error) {
		if a.Engine != nil {
			return p.reassignVia(list, via)
		}
		plan, err := p.Reassign(list)
		if err != nil || plan.needsRequest == "" {
			return plan, err
		}
		return p.reassignVia(list, via)
	})
}

// prepareElectionCommand prepares the dashboard's election, choosing the route by its strategy.
func (a *Administrator) prepareElectionCommand(c command.RunElection) (*Operation, error) {
	if why := WhyElectionUnavailable(c.Strategy); why != "" && a.Engine == nil {
		return nil, errors.New(why)
	}

	scope := electionScopeOf(c)

	// Kafka has a request only for the strategies in leaders.Elections.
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
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.electIn(c.Strategy, scope, via) })
}

// electionScopeOf returns the partitions that an election command selects.
func electionScopeOf(c command.RunElection) electionScope {
	scope := electionScope{broker: model.NoBroker, onlyOffline: c.Scope.OnlyOffline, kafkasChoice: c.KafkasChoice}
	switch subject := c.Scope.Subject; subject.Kind {
	case model.TopicSubject:
		scope.topic = subject.Topic
	case model.PartitionSubject, model.ReplicaSubject:
		scope.topic = subject.Topic
		scope.partitions = []int32{subject.Partition}
	case model.BrokerSubject:
		scope.broker = subject.Broker
	}
	return scope
}

package admin

import (
	"errors"
	"fmt"

	"kstate/internal/cluster/observe"
	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The dashboard asks for a change with a command.Command. This file turns each kind of command into an
// Operation, and chooses its route: a znode in ZooKeeper, a request to the cluster's controller, or a
// request to kstate's own controller. An Operation changes nothing until the operator confirms it.

// Plan prepares an operation for a dashboard command.
func (a *Administrator) Plan(c command.Command) (observe.Operation, error) {
	op, err := a.operationFor(c)
	if err != nil {
		return nil, withQueryKeyHint(err)
	}

	a.refuseSecondBatchRun(op.plan)
	refuseRepeatedChange(op.plan)
	return op, nil
}

// withQueryKeyHint adds to err how to query the brokers from the dashboard, if that would resolve it.
func withQueryKeyHint(err error) error {
	switch {
	case errors.Is(err, ErrBrokersNotQueried):
		return fmt.Errorf("%w; close this and press a to query them", err)
	case errors.Is(err, ErrLoginOnlyReads):
		return fmt.Errorf("%w. To allow it, close this and press a twice", err)
	default:
		return err
	}
}

// refuseSecondBatchRun refuses a plan that changes leaders while the dashboard is already changing some.
func (a *Administrator) refuseSecondBatchRun(p *Plan) {
	const precondition = "no other leader change is in progress"
	if p.changesLeaders() && a.dashboard.activeRun() != nil {
		p.refuseAndClear(precondition, "leaders are already being moved; wait for that to finish or stop it")
	}
}

// refuseRepeatedChange refuses a plan that has nothing to write because the same change is already running.
// The dashboard tracks only what it has written itself, so it would show that as "nothing to do".
func refuseRepeatedChange(p *Plan) {
	const precondition = "the change was not requested before"
	if UnderWay(&p.Plan) {
		whyNothingToWrite := p.Nothing
		p.refuseAndClear(precondition, whyNothingToWrite)
	}
}

// operationFor prepares the operation that carries out c.
func (a *Administrator) operationFor(c command.Command) (*Operation, error) {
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
		if !a.inControlMode() {
			return nil, controllerOnlyError(c)
		}
		return a.TakeOver()
	case command.Reassign:
		return a.reassignOperation(c)
	case command.CancelReassignments:
		return a.CancelReassignments(c.Topic)
	case command.SetThrottle:
		return a.SetThrottle(throttle.Rate(c.BytesPerSecond))
	case command.RemoveThrottle:
		return a.RemoveThrottle(c.Topic)
	case command.RunElection:
		return a.electionOperation(c)
	case command.MoveLeaders:
		if c.Order == nil {
			c.Order = a.SavedOrder()
		}
		const saveTo = "" // save the previous replica order in the default file
		return a.MoveLeaders(c, saveTo)
	default:
		return nil, controllerOnlyError(c)
	}
}

func controllerOnlyError(c command.Command) error {
	return fmt.Errorf("only the controller itself can do that (%T)", c)
}

// reassignOperation prepares the reassignment of one partition, or its cancellation.
func (a *Administrator) reassignOperation(c command.Reassign) (*Operation, error) {
	list := []znode.PartitionReassignment{{TopicPartition: c.TopicPartition, Replicas: c.Target}}
	if c.Cancel {
		return a.Cancel(list)
	}

	return a.prepareReassignment(func(p *Planner, via changeRoute) (*Plan, error) {
		if a.inControlMode() {
			return p.reassignVia(list, via)
		}
		return p.reassignPreferringZnode(list, via)
	})
}

// reassignPreferringZnode plans a reassignment through ZooKeeper. If no znode can express it, it plans a
// request on the route via instead.
func (p *Planner) reassignPreferringZnode(list []znode.PartitionReassignment, via changeRoute) (*Plan, error) {
	plan, err := p.Reassign(list)
	if err != nil {
		return plan, err
	}
	if plan.changeNeedingRequest != "" {
		return p.reassignVia(list, via)
	}
	return plan, nil
}

// electionOperation prepares an election, choosing the route by its strategy.
func (a *Administrator) electionOperation(c command.RunElection) (*Operation, error) {
	if why := WhyElectionUnavailable(c.Strategy); why != "" && !a.inControlMode() {
		return nil, errors.New(why)
	}

	scope := electionScopeOf(c)
	switch c.Strategy {
	case model.PreferredStrategy:
		return a.preferredElectionOperation(scope)
	case model.OfflineUncleanStrategy:
		return a.uncleanElectionOperation(scope)
	default: // Kafka has neither a znode nor a request for the other strategies
		return a.electInEngine(c.Strategy, scope)
	}
}

// preferredElectionOperation prepares a preferred election through ZooKeeper, which every Kafka release accepts.
func (a *Administrator) preferredElectionOperation(scope electionScope) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) {
		if scope.broker != model.NoBroker {
			return p.ElectOnBroker(scope.broker)
		}
		return p.Elect(model.PreferredStrategy, scope.topic, scope.partitions, viaZooKeeper)
	})
}

// uncleanElectionOperation prepares an unclean election, which needs a request to the controller.
func (a *Administrator) uncleanElectionOperation(scope electionScope) (*Operation, error) {
	if scope.broker != model.NoBroker {
		return nil, errors.New("an unclean election applies to a partition, a topic or all partitions, not to a broker")
	}

	a.awaitRecentRequestZnodes() // the controller may still be handling the last request of an interrupted run
	return a.prepareRouted(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.electInScope(model.OfflineUncleanStrategy, scope, via)
	})
}

// electionScopeOf returns the partitions that an election command selects.
func electionScopeOf(c command.RunElection) electionScope {
	scope := electionScope{
		broker:              model.NoBroker,
		onlyOffline:         c.Scope.OnlyOffline,
		acceptsKafkasLeader: c.KafkasChoice,
	}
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

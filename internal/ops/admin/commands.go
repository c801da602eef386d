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
// request to kstate's own controller. Administrator.Engine is that controller, or nil if there is none.

// Plan prepares an operation for a dashboard command. It doesn't change the cluster.
func (a *Administrator) Plan(c command.Command) (observe.Operation, error) {
	op, err := a.prepareCommand(c)
	switch { // "a" is the dashboard's key for querying the brokers
	case errors.Is(err, ErrBrokersNotQueried):
		return nil, fmt.Errorf("%w; close this and press a to query them", err)
	case errors.Is(err, ErrLoginOnlyReads):
		return nil, fmt.Errorf("%w. To allow it, close this and press a twice", err)
	case err != nil:
		return nil, err
	}

	changesLeaders := op.plan.batches != nil
	lastRun := a.dashboard.lastRun.Load()
	if changesLeaders && lastRun != nil && !lastRun.isOver() {
		op.plan.refuseAndClear("no other leader change is in progress",
			"leaders are already being moved; wait for that to finish or stop it")
	}

	// If the same change is already running, the plan has nothing to write. The dashboard tracks only what
	// it has written itself, so it would show that as "nothing to do". Refuse the plan instead.
	if UnderWay(op.Plan()) {
		reason := op.plan.Nothing
		op.plan.refuseAndClear("the change was not requested before", reason)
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
		if a.Engine == nil {
			return nil, controllerOnlyError(c)
		}
		return a.TakeOver()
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
		const saveTo = "" // save the previous replica order in the default file
		return a.MoveLeaders(c, saveTo)
	default:
		return nil, controllerOnlyError(c)
	}
}

func controllerOnlyError(c command.Command) error {
	return fmt.Errorf("only the controller itself can do that (%T)", c)
}

// prepareReassignCommand prepares the reassignment of one partition, or its cancellation.
func (a *Administrator) prepareReassignCommand(c command.Reassign) (*Operation, error) {
	list := []znode.PartitionReassignment{{TopicPartition: c.TopicPartition, Replicas: c.Target}}
	if c.Cancel {
		return a.Cancel(list)
	}

	return a.prepareReassignment(func(p *Planner, via string) (*Plan, error) {
		// Unless kstate is the controller, prefer the znode to the route in via.
		if a.Engine == nil {
			plan, err := p.Reassign(list)
			needsRequest := err == nil && plan.changeNeedingRequest != ""
			if !needsRequest {
				return plan, err
			}
		}
		return p.reassignVia(list, via)
	})
}

// prepareElectionCommand prepares an election, choosing the route by its strategy.
func (a *Administrator) prepareElectionCommand(c command.RunElection) (*Operation, error) {
	if why := WhyElectionUnavailable(c.Strategy); why != "" && a.Engine == nil {
		return nil, errors.New(why)
	}

	scope := electionScopeOf(c)
	switch c.Strategy {
	case model.PreferredStrategy:
		return a.preparePreferredElectionIn(scope)
	case model.OfflineUncleanStrategy:
		return a.prepareUncleanElectionIn(scope)
	default: // Kafka has neither a znode nor a request for the other strategies
		return a.electInEngine(c.Strategy, scope)
	}
}

// preparePreferredElectionIn prepares a preferred election through ZooKeeper, which every Kafka release accepts.
func (a *Administrator) preparePreferredElectionIn(scope electionScope) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) {
		if scope.broker != model.NoBroker {
			return p.ElectOnBroker(scope.broker)
		}
		return p.Elect(model.PreferredStrategy, scope.topic, scope.partitions, viaZooKeeper)
	})
}

// prepareUncleanElectionIn prepares an unclean election, which needs a request to the controller.
func (a *Administrator) prepareUncleanElectionIn(scope electionScope) (*Operation, error) {
	if scope.broker != model.NoBroker {
		return nil, errors.New("an unclean election applies to a partition, a topic or all partitions, not to a broker")
	}

	a.awaitRecentRequests() // the controller may still be handling the last request of an interrupted run
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) {
		return p.electInScope(model.OfflineUncleanStrategy, scope, via)
	})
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

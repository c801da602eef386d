package whatif

import (
	"fmt"

	"kstate/model"
)

// This file sends ElectLeaders requests to the simulated controller, and replaces the results that
// Copy.Elect has computed with those in the controller's response.

// electionTypes maps the strategies that a client can request to their types in an ElectLeaders request.
var electionTypes = map[model.Strategy]model.ElectionType{
	model.PreferredStrategy:      model.PreferredElection,
	model.OfflineUncleanStrategy: model.UncleanElection,
}

// requestElections asks the controller to hold the given elections and overwrites their computed
// results with its response.
func (c *Copy) requestElections(elections []Election, electionType model.ElectionType) error {
	request := &model.ElectLeaders{Type: electionType}
	byPartition := make(map[model.TopicPartition]*Election, len(elections))
	for i := range elections {
		e := &elections[i]
		request.Partitions = append(request.Partitions, e.Partition)
		byPartition[e.Partition] = e
	}

	response, ok := c.sendRequest(request).(*model.ElectLeadersResponse)
	if !ok || len(response.Results) == 0 {
		return c.retrySeparately(elections, electionType)
	}

	after := c.engine.View()
	for i := range response.Results {
		result := &response.Results[i]
		if err := byPartition[result.TopicPartition].setResult(result, after); err != nil {
			return err
		}
	}
	return nil
}

// retrySeparately handles a request that failed as a whole. A single partition can cause that
// before any leader is elected, so each partition gets a request of its own.
func (c *Copy) retrySeparately(elections []Election, electionType model.ElectionType) error {
	if len(elections) == 1 {
		elections[0].setError(NoAnswer, "cannot be elected: no leadership information")
		return nil
	}

	for i := range elections {
		if err := c.requestElections(elections[i:i+1], electionType); err != nil {
			return err
		}
	}
	return nil
}

// setResult updates e with the controller's result. It takes the new ISR from the given view, which
// is the controller's in-memory state after the election.
func (e *Election) setResult(result *model.ElectionResult, after *model.View) error {
	if result.Error != model.ErrNone {
		e.setError(result.Error.String(), result.Why)
		return nil
	}

	leadership := after.Leadership(e.Partition)
	if leadership == nil {
		return fmt.Errorf("partition %s was elected and has no leadership", e.Partition)
	}
	e.Leader = new(result.Leader)
	e.ISR = leadership.ISR
	e.Error = nil
	e.Why = ""
	return nil
}

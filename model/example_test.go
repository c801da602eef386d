package model_test

import (
	"fmt"

	"kstate/model"
)

// A Graph lists a state machine's legal transitions. The engine rejects any other transition, and
// the dashboard draws its diagrams from the same data.
func ExampleGraph() {
	fmt.Println(model.ReplicaGraph.Allows(model.OfflineReplica, model.ReplicaDeletionStarted))
	fmt.Println(model.ReplicaGraph.Allows(model.OnlineReplica, model.ReplicaDeletionStarted))
	fmt.Println(model.ReplicaGraph.Before(model.NonExistentReplica))
	// Output:
	// true
	// false
	// [ReplicaDeletionSuccessful]
}

package observe

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
)

// An Administrator plans changes to a cluster. An Observer that has one runs in admin mode.
type Administrator interface {
	// Plan makes the plan for a command. It reads from ZooKeeper and may take a long time.
	Plan(command.Command) (Operation, error)

	// Batches and SavedOrder return the values for the frame.Frame fields of the same names.
	Batches() *command.BatchProgress
	SavedOrder() *command.SavedOrder

	// StopBatches stops a batched change after its current batch. It returns false if there is none.
	StopBatches() bool
}

// An Operation is a planned change to a cluster.
type Operation interface {
	Plan() *command.Plan
	// Write carries out the plan and may take a long time. If it succeeds, it returns a message for
	// the operator.
	Write() (string, error)
	// Poll returns the progress of the written change as s shows it. If done is true, no further
	// progress will follow.
	Poll(s *state.Cluster, now time.Time) (state string, line command.PlanLine, done bool)
}

// AdminHost holds the callbacks through which an Administration reaches the event loop that runs it.
type AdminHost struct {
	CurrentCluster func() *state.Cluster     // returns the cluster, or nil while it is loading or disconnected
	Notice         func(model.Level, string) // shows a message to the operator
	Remark         func(*model.Remarked)     // adds a note to the history
	Changed        func()                    // requests a new frame
}

package whatif

import (
	"kstate/engine"
	"kstate/model"
)

// A Takeover describes the outcome of a new controller taking over a cluster.
type Takeover struct {
	Starts bool `json:"starts"`
	// NeverIdle is true if the controller starts, but keeps giving itself new work.
	NeverIdle bool `json:"never_idle,omitempty"`

	// These fields are set only if no controller starts. CrashLoop is true if one broker after the
	// other is elected and fails, and false if none is elected.
	CrashLoop  *bool  `json:"crash_loop,omitempty"`
	ErrorClass string `json:"error_class,omitempty"` // the name of Kafka's exception
	Error      string `json:"error,omitempty"`

	// Assumed lists the assumptions about unknown configs on which the outcome depends.
	Assumed []string `json:"assumed,omitempty"`
	// PossibleLosses maps each partition that may lose records in a seemingly clean election to the reason.
	PossibleLosses map[string]string `json:"possible_losses,omitempty"`

	*Memory            // nil if Starts is false
	Requests []Request `json:"requests,omitempty"` // sent to the brokers, in order
	Steps    []*After  `json:"steps,omitempty"`    // the result of each step that followed the takeover
}

// controllerMovedException is what a broker throws when it finds that another one is the controller.
const controllerMovedException = "ControllerMovedException"

// Start runs the controller's election and takeover. The result says only whether the takeover
// succeeded and, if not, why.
func (c *Copy) Start() *Takeover {
	c.world.Push(&model.Started{Session: c.world.Session})
	c.runController()

	takeoverErr := c.engine.TakeoverError()
	if c.engine.IsActive() && takeoverErr == nil {
		return &Takeover{Starts: true, NeverIdle: c.neverIdle}
	}

	// A controller that wins the election and then fails resigns, and the next broker repeats that.
	// One that doesn't win just waits, and its first failed event, if any, shows why.
	crashLoop := c.wasElected &&
		takeoverErr != nil &&
		engine.ExceptionClass(takeoverErr) != controllerMovedException
	cause := c.firstEventErr
	if crashLoop {
		cause = takeoverErr
	}

	takeover := &Takeover{CrashLoop: &crashLoop}
	if cause != nil {
		takeover.ErrorClass = engine.ExceptionClass(cause)
		takeover.Error = cause.Error()
	}
	return takeover
}

// TakeOver is like Start, but its result also includes the controller's in-memory state and the
// requests that it sent.
func (c *Copy) TakeOver() *Takeover {
	c.keepsRequests = true
	takeover := c.Start()

	takeover.Requests = c.takeRequests()
	if takeover.Starts {
		takeover.Memory = c.memory()
	}
	return takeover
}

// A Request summarizes a request that the controller sent to a broker.
type Request struct {
	Broker     int32    `json:"broker"`
	Request    string   `json:"request"`
	Partitions []string `json:"partitions"`
}

// takeRequests returns the requests that the controller has sent to brokers since the last call.
func (c *Copy) takeRequests() []Request {
	// The UpdateMetadata requests of one round are the same for all brokers, so they share one list.
	namesByRound := map[uint64][]string{}

	var summaries []Request
	for _, sent := range c.world.Sent {
		var names []string
		switch request := sent.Request.(type) {
		case *model.LeaderAndIsrRequest:
			names = namesOf(request.Entries, func(e *model.LeaderAndIsrEntry) model.TopicPartition {
				return e.TopicPartition
			})
		case *model.StopReplicaRequest:
			names = namesOf(request.Entries, func(e *model.StopReplicaEntry) model.TopicPartition {
				return e.TopicPartition
			})
		case *model.UpdateMetadataRequest:
			names = namesByRound[request.Round]
			if names == nil {
				names = namesOf(request.Entries, func(e *model.UpdateMetadataEntry) model.TopicPartition {
					return e.TopicPartition
				})
				namesByRound[request.Round] = names
			}
		}

		summaries = append(summaries, Request{
			Broker:     sent.Broker,
			Request:    sent.Request.Kind().String(),
			Partitions: names,
		})
	}

	c.world.Sent = nil
	return summaries
}

// namesOf returns the name of each entry's partition, such as "orders-0".
func namesOf[E any](entries []E, partitionOf func(*E) model.TopicPartition) []string {
	names := make([]string, len(entries))
	for i := range entries {
		names[i] = partitionOf(&entries[i]).String()
	}
	return names
}

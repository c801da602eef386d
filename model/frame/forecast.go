package frame

import (
	"kstate/model/command"
	"kstate/model/history"
)

// A Forecast predicts the effects of a command.StepBy by running it on a copy of the paused
// controller and its znodes.
type Forecast struct {
	Step command.StepBy // the command whose effects are predicted

	// Records holds the predicted steps, starting with the pending one. A record is marked Inferred
	// if it follows a ZooKeeper read that hasn't happened yet. In a long forecast, the later part
	// omits repeated transitions and most decisions. Writes and requests are never omitted.
	Records []history.Record

	// Repeats counts the repeated transitions that were omitted from Records. Each key is an index
	// into Records. Its value is the number of omitted transitions that have the same phase, old and
	// new state, topic and broker as that record.
	Repeats map[int]int

	Unknown string // why the forecast ends early; empty if it is complete
}

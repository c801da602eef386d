package model

// PreviewStep is the command that sets the step size for Frame.Forecast. The default is EffectGrain.
type PreviewStep struct{ Grain Grain }

func (PreviewStep) command() {}

// A Forecast predicts the effects of a StepBy command by running it on a copy of the paused
// controller and its znodes.
type Forecast struct {
	Step StepBy
	// Records holds the predicted steps, starting with the pending one. A record is marked Inferred
	// if it follows a ZooKeeper read that hasn't happened yet. A long forecast keeps all writes and
	// requests, but omits repeated transitions and most decisions from its later part.
	Records []Record
	// Repeats counts the transitions omitted from Records as repeats. Each key is the index of a record, and
	// its value is the number of omitted transitions with the same phase, edge, topic and broker.
	Repeats map[int]int
	Unknown string // why the forecast ends early; empty if it is complete
}

package model

// PreviewStep is the command that sets the step size for Frame.Forecast. The default is EffectGrain.
type PreviewStep struct{ Grain Grain }

func (PreviewStep) command() {}

// A Forecast predicts the effects of a StepBy command by running it on a copy of the paused
// controller and its znodes.
type Forecast struct {
	Step StepBy
	// Records holds the predicted steps, starting with the pending one. Records that follow a
	// ZooKeeper read that hasn't happened yet are marked Inferred. A long forecast keeps all writes
	// and requests, but only the first of each kind among its later transitions and decisions.
	Records []Record
	// Repeats counts the transitions omitted from Records. It is keyed by the index of the record
	// with the same phase, edge, topic and broker.
	Repeats map[int]int
	Unknown string // why the forecast ends early; empty if it is complete
}

package model

// PreviewStep chooses the size of the step that Frame.Forecast describes. Until it is given, that is EffectGrain.
type PreviewStep struct{ Grain Grain }

func (PreviewStep) command() {}

// Forecast is what a StepBy does on a copy of the paused controller and its znodes.
type Forecast struct {
	Step StepBy
	// Records begin with the held step. Those that follow a read which has not been made yet are Inferred. A long step
	// has all its writes and requests, but of its later transitions and decisions only the first of each kind.
	Records []Record
	// Repeats counts the transitions that are left out, by the index of the record that has the same phase, edge, topic
	// and broker.
	Repeats map[int]int
	Unknown string // why the records end early; empty if they are complete
}

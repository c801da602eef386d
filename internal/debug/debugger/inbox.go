package debugger

import (
	"slices"
	"sync"

	"kstate/model"
)

// inbox queues what other goroutines hand to the loop of a Session: inputs for the controller, commands of
// the operator, and jobs, which are functions that must run on the loop's goroutine. The queues have no
// limit, so that a sender never blocks. An inbox is safe for concurrent use.
//
// The zero value is an empty inbox that wakes nobody.
type inbox struct {
	wake chan<- struct{} // is signalled after each addition; needs a buffer of one

	mu       sync.Mutex
	inputs   []model.TimedInput
	jobs     []func()
	commands []pendingCommand
}

func (b *inbox) addInput(in model.TimedInput)  { enqueue(b, &b.inputs, in) }
func (b *inbox) addJob(job func())             { enqueue(b, &b.jobs, job) }
func (b *inbox) addCommand(cmd pendingCommand) { enqueue(b, &b.commands, cmd) }

// enqueue appends an item to one of the queues of b, and wakes the loop.
func enqueue[T any](b *inbox, queue *[]T, item T) {
	b.mu.Lock()
	*queue = append(*queue, item)
	b.mu.Unlock()
	select {
	case b.wake <- struct{}{}:
	default: // a signal is already waiting
	}
}

// take empties the queues and returns their contents. Commands stay queued unless withCommands is set: the loop
// leaves them there while it replaces the controller. The queues are emptied under one lock, so if a job is returned,
// so is every input that was added before it.
func (b *inbox) take(withCommands bool) (inputs []model.TimedInput, jobs []func(), commands []pendingCommand) {
	b.mu.Lock()
	defer b.mu.Unlock()
	inputs, b.inputs = b.inputs, nil
	jobs, b.jobs = b.jobs, nil
	if withCommands {
		commands, b.commands = b.commands, nil
	}
	return inputs, jobs, commands
}

// hasWork reports whether take would return anything.
func (b *inbox) hasWork(withCommands bool) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.inputs)+len(b.jobs) > 0 || withCommands && len(b.commands) > 0
}

// requeue puts commands that were taken, but not handled, back at the front of their queue. Only the loop calls
// it, so there is nobody to wake.
func (b *inbox) requeue(commands []pendingCommand) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.commands = slices.Concat(commands, b.commands)
}

// dropInputs discards the queued inputs.
func (b *inbox) dropInputs() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.inputs = nil
}

package debugger

import (
	"slices"
	"sync"

	"kstate/model"
)

// An inbox queues the work that other goroutines send to a Session's loop: controller inputs,
// operator commands and jobs, which are functions that must run on the loop's goroutine. The queues
// are unbounded, so senders never block. An inbox is safe for concurrent use.
//
// The zero value is an empty inbox with no wake channel.
type inbox struct {
	wake chan<- struct{} // signaled after each addition; must have a buffer of one

	mu       sync.Mutex
	inputs   []model.TimedInput
	jobs     []func()
	commands []pendingCommand
}

func (b *inbox) addInput(in model.TimedInput)  { enqueue(b, &b.inputs, in) }
func (b *inbox) addJob(job func())             { enqueue(b, &b.jobs, job) }
func (b *inbox) addCommand(cmd pendingCommand) { enqueue(b, &b.commands, cmd) }

// enqueue appends item to queue, which must be one of b's queues, and wakes the session's loop.
func enqueue[T any](b *inbox, queue *[]T, item T) {
	b.mu.Lock()
	*queue = append(*queue, item)
	b.mu.Unlock()

	select {
	case b.wake <- struct{}{}:
	default: // a signal is already waiting
	}
}

// take empties the queues and returns their contents. If withCommands is false, commands stay
// queued. This is used while the controller is being replaced. The queues are emptied atomically,
// so a job is never returned ahead of an input that was added before it.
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
	return len(b.inputs)+len(b.jobs) > 0 || (withCommands && len(b.commands) > 0)
}

// requeue puts unhandled commands back at the front of the command queue. It doesn't signal b.wake
// because only the loop itself calls it.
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

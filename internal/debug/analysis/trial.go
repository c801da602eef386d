package analysis

import (
	"time"

	"kstate/model"
)

// tryTimeout is how long an answer about the present is held back for its remedies. In a small cluster both then
// appear together, and the dashboard does not flicker.
const tryTimeout = 200 * time.Millisecond

// A trial runs simulations in the background, one at a time, for a Worker's diagnosis goroutine.
// Only that goroutine may call its methods.
type trial struct {
	worker *Worker
	ended  chan struct{} // nil if there is no trial to collect
	use    func()
}

func (t *trial) running() bool { return t.ended != nil }

// start runs the first function on a new goroutine and reports whether it finished within
// tryTimeout. If f is a frame from the history, start returns false without waiting. Once the first
// function has finished, the second runs on the caller's goroutine, either within start or in a
// later call to collect.
func (t *trial) start(f *model.Frame, try, use func()) (inTime bool) {
	ended := make(chan struct{})
	t.ended, t.use = ended, use
	t.worker.spawn(func() {
		try()
		close(ended)
	})
	if f.Past == nil { // a moment of the past has nothing else to show meanwhile
		select {
		case <-ended:
			t.collect()
			return true
		case <-time.After(tryTimeout):
		}
	}
	t.worker.resumeAfter(ended, f.Past != nil)
	return false
}

// collect calls t.use if the simulation has finished. It doesn't block.
func (t *trial) collect() {
	select {
	case <-t.ended:
		t.use()
		t.ended, t.use = nil, nil
	default:
	}
}

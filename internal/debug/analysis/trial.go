package analysis

import (
	"time"

	"kstate/model"
)

// tryTimeout is how long an answer about the present is held back for its remedies. In a small cluster both then
// appear together, and the dashboard does not flicker.
const tryTimeout = 200 * time.Millisecond

// A trial runs one simulation at a time in the background on behalf of the diagnosis lane. Only
// that lane's goroutine may call its methods.
type trial struct {
	worker *Worker
	ended  chan struct{} // nil if there is no trial to collect
	use    func()
}

func (t *trial) running() bool { return t.ended != nil }

// start runs try on a new goroutine and reports whether it finished within tryTimeout. For a frame
// from the history, start returns false without waiting. Once try has finished, use is called on
// the lane's goroutine, either by start or by collect after the lane has been woken.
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

package analysis

import (
	"time"

	"kstate/model"
)

// tryTimeout is how long an answer about the present is held back for its remedies. In a small cluster both then
// appear together, and the dashboard does not flicker.
const tryTimeout = 200 * time.Millisecond

// trial tries remedies beside the lane of the findings, one trial at a time. Only that lane calls its methods.
type trial struct {
	worker *Worker
	ended  chan struct{} // nil if there is no trial to collect
	use    func()
}

func (t *trial) running() bool { return t.ended != nil }

// start calls try on another goroutine, and tells whether that has ended in time. Otherwise the lane is woken when
// it has. use is called on the lane, now or by collect.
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

// collect uses the result if there is one.
func (t *trial) collect() {
	select {
	case <-t.ended:
		t.use()
		t.ended, t.use = nil, nil
	default:
	}
}

package env

import "context"

// A notifier wakes a goroutine to make it recheck something. Multiple pending notifications are
// coalesced into one.
type notifier chan struct{}

func newNotifier() notifier { return make(notifier, 1) }

// notify wakes the goroutine without blocking.
func (b notifier) notify() {
	select {
	case b <- struct{}{}:
	default:
	}
}

// onEach runs the callback after every notification until ctx is done.
func (b notifier) onEach(ctx context.Context, look func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-b:
			look()
		}
	}
}

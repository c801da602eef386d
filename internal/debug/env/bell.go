package env

import "context"

// bell wakes a goroutine that checks something. If it rings several times before the check,
// there is one check.
type bell chan struct{}

func newBell() bell { return make(bell, 1) }

// ring never blocks.
func (b bell) ring() {
	select {
	case b <- struct{}{}:
	default:
	}
}

// each calls look after each ring, until the context ends.
func (b bell) each(ctx context.Context, look func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-b:
			look()
		}
	}
}

package zkwatch

import (
	"context"
	"sync"
)

// An inbox is an unbounded queue with a single reader. Posting to it never blocks.
type inbox[T any] struct {
	mu     sync.Mutex
	items  []T
	closed bool
	wake   chan struct{} // signals the reader after a post or close
}

func newInbox[T any]() *inbox[T] { return &inbox[T]{wake: make(chan struct{}, 1)} }

// post appends item to the queue, or drops it if the inbox is closed.
func (b *inbox[T]) post(item T) {
	b.mu.Lock()
	if !b.closed {
		b.items = append(b.items, item)
	}
	b.mu.Unlock()
	b.signal()
}

func (b *inbox[T]) close() {
	b.mu.Lock()
	b.closed = true
	b.mu.Unlock()
	b.signal()
}

// signal wakes the reader, unless a signal is already pending.
func (b *inbox[T]) signal() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// take removes and returns all items without waiting. It also reports whether the inbox is open.
func (b *inbox[T]) take() (items []T, open bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	items = b.items
	b.items = nil
	return items, !b.closed
}

// wait is like take, but first blocks until there is an item, the inbox is closed or ctx is done.
func (b *inbox[T]) wait(ctx context.Context) (items []T, open bool) {
	for {
		items, open = b.take()
		if len(items) > 0 || !open || ctx.Err() != nil {
			return items, open
		}

		select {
		case <-b.wake:
		case <-ctx.Done():
		}
	}
}

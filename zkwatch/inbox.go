package zkwatch

import (
	"context"
	"math"
	"sync"
	"time"
)

// An inbox is an unbounded queue with a single reader. Posting to it never blocks.
type inbox[T any] struct {
	mu     sync.Mutex
	items  []T
	closed bool
	wake   chan struct{}
}

func newInbox[T any]() *inbox[T] { return &inbox[T]{wake: make(chan struct{}, 1)} }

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

func (b *inbox[T]) signal() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// take empties the queue without waiting. open is false if it was closed.
func (b *inbox[T]) take() (items []T, open bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	items = b.items
	b.items = nil
	return items, !b.closed
}

// wait empties the queue. If it is empty, wait blocks until an item comes, it is closed, or
// ctx ends.
func (b *inbox[T]) wait(ctx context.Context) (items []T, open bool) {
	for {
		if items, open = b.take(); len(items) > 0 || !open || ctx.Err() != nil {
			return items, open
		}
		select {
		case <-b.wake:
		case <-ctx.Done():
		}
	}
}

// A pace is a rate limiter for bulk reads.
type rateLimiter struct {
	perSecond int

	mu       sync.Mutex
	nextFree time.Time // when the next read may be sent
}

// burst is the most reads that may be sent at once: those of a tenth of a second.
func (p *rateLimiter) burst() int {
	if p.perSecond <= 0 {
		return math.MaxInt
	}
	return max(p.perSecond/10, 1)
}

// reserve reserves n reads and returns how long to wait before sending them.
func (p *rateLimiter) reserve(n int) time.Duration {
	if p.perSecond <= 0 {
		return 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if p.nextFree.Before(now) {
		p.nextFree = now
	}
	wait := p.nextFree.Sub(now)
	p.nextFree = p.nextFree.Add(time.Duration(n) * time.Second / time.Duration(p.perSecond))
	return wait
}

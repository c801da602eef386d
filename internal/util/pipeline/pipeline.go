package pipeline

import "cmp"

// Values travel in batches, which makes the cost of a channel small beside theirs. A batch is limited by its size in
// memory, because single values may be large.
const (
	batchBytes = 128 << 10
	valueBytes = 200 // about the memory of a value without its text
	batches    = 4   // that exist at a time
)

// A Put function sends a value to the consumer. textBytes is the length of the text that the value
// references, which is used to limit the memory held by queued values.
type Put[T any] func(value T, textBytes int) error

// Run calls produce and passes each value that it puts to consume, in order, on a separate
// goroutine. If consume returns an error, the remaining values are dropped and a later call to the
// Put function returns that error.
//
// Run returns after the last call to consume has finished. It returns consume's error if there is
// one, and otherwise produce's.
func Run[T any](produce func(Put[T]) error, consume func(T) error) error {
	r := &pipe[T]{full: make(chan []T, batches), empty: make(chan []T, batches)}
	for range batches - 1 {
		r.empty <- nil
	}
	go r.drain(consume)
	err := produce(r.put)
	r.full <- r.batch
	close(r.full)
	for range r.empty { // until the consumer has ended
	}
	return cmp.Or(r.err, err)
}

type pipe[T any] struct {
	full  chan []T
	empty chan []T // closed when the consumer has ended
	err   error    // of the consumer; may be read once it has ended

	batch []T // that is being filled
	bytes int // of that batch
}

func (r *pipe[T]) put(value T, textBytes int) error {
	r.batch = append(r.batch, value)
	r.bytes += valueBytes + textBytes
	if r.bytes < batchBytes {
		return nil
	}
	next, consumes := <-r.empty
	if !consumes {
		return r.err
	}
	r.full <- r.batch
	r.batch = next
	r.bytes = 0
	return nil
}

func (r *pipe[T]) drain(consume func(T) error) {
	defer close(r.empty)
	for batch := range r.full {
		for _, value := range batch {
			r.err = consume(value)
			if r.err != nil {
				return
			}
		}
		clear(batch)
		r.empty <- batch[:0]
	}
}

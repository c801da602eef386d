package pipeline

import "cmp"

// Values are sent in batches, which makes the cost of the channel negligible. A batch is limited by
// its size in memory rather than by its length, because a single value may be large.
const (
	batchBytes = 128 << 10
	valueBytes = 200 // the estimated size of a value without its text
	batches    = 4   // how many batches exist at a time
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
	p := &pipe[T]{full: make(chan []T, batches), empty: make(chan []T, batches)}
	for range batches - 1 { // the remaining one is p.batch
		p.empty <- nil
	}

	go p.drain(consume)
	produceErr := produce(p.put)

	// Send the last batch and wait for the consumer to end.
	p.full <- p.batch
	close(p.full)
	for range p.empty {
	}
	return cmp.Or(p.consumeErr, produceErr)
}

// A pipe circulates a fixed number of batches between the producer and the consumer. The producer
// blocks when no empty batch is left, which bounds the memory in use.
type pipe[T any] struct {
	full       chan []T // to the consumer
	empty      chan []T // back to the producer; closed when the consumer has ended
	consumeErr error    // the producer may read it once empty is closed

	batch []T // the batch that the producer is filling
	bytes int // the estimated size of batch
}

func (p *pipe[T]) put(value T, textBytes int) error {
	p.batch = append(p.batch, value)
	p.bytes += valueBytes + textBytes
	if p.bytes < batchBytes {
		return nil
	}

	next, ok := <-p.empty
	if !ok {
		return p.consumeErr
	}
	p.full <- p.batch
	p.batch = next
	p.bytes = 0
	return nil
}

// drain passes each value to consume, until the producer has finished or consume fails.
func (p *pipe[T]) drain(consume func(T) error) {
	defer close(p.empty)
	for batch := range p.full {
		for _, value := range batch {
			p.consumeErr = consume(value)
			if p.consumeErr != nil {
				return
			}
		}
		clear(batch)
		p.empty <- batch[:0]
	}
}

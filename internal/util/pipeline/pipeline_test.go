package pipeline

import (
	"errors"
	"math"
	"sync/atomic"
	"testing"
)

// Run passes values in batches of a fixed size in bytes. If each value claims textBytes of text,
// then batchSize values fill a batch.
const (
	batchSize = 8
	textBytes = batchBytes/batchSize - valueBytes
)

// countTo returns a producer that puts the numbers below n and then returns finalErr, which may be nil.
func countTo(n int, finalErr error) func(Put[int]) error {
	return func(put Put[int]) error {
		for i := range n {
			if err := put(i, textBytes); err != nil {
				return err
			}
		}
		return finalErr
	}
}

// The values before a producer's error must still reach the consumer.
func TestEveryValueArrivesInOrder(t *testing.T) {
	for _, wantErr := range []error{nil, errors.New("the log is damaged")} {
		for _, n := range []int{0, 1, batchSize - 1, batchSize, batchSize + 1, 20 * batchSize} {
			consumed := 0
			err := Run(countTo(n, wantErr), func(value int) error {
				if value != consumed {
					t.Errorf("%d values: got value %d, want %d", n, value, consumed)
				}
				consumed++
				return nil
			})

			if err != wantErr {
				t.Errorf("%d values: got error %v, want %v", n, err, wantErr)
			}
			if consumed != n {
				t.Errorf("consumed %d values, want %d", consumed, n)
			}
		}
	}
}

func TestConsumerErrorStopsProducer(t *testing.T) {
	wantErr := errors.New("broken pipe")
	for _, n := range []int{3, math.MaxInt} {
		calls := 0
		err := Run(countTo(n, nil), func(int) error {
			calls++
			return wantErr
		})

		if err != wantErr {
			t.Errorf("%d values: got error %v, want %v", n, err, wantErr)
		}
		if calls != 1 {
			t.Errorf("%d values: the consumer was called %d times, want once", n, calls)
		}
	}
}

// Memory use must stay bounded. Here each value fills a whole batch.
func TestProducerStaysCloseToConsumer(t *testing.T) {
	var consumed atomic.Int64
	produce := func(put Put[int]) error {
		for i := range int64(100) {
			if ahead := i - consumed.Load(); ahead > batches {
				t.Errorf("the producer is %d batches ahead, want at most %d", ahead, batches)
			}
			if err := put(0, batchBytes); err != nil {
				return err
			}
		}
		return nil
	}
	consume := func(int) error {
		consumed.Add(1)
		return nil
	}

	if err := Run(produce, consume); err != nil {
		t.Error(err)
	}
}

package pipeline

import (
	"errors"
	"math"
	"sync/atomic"
	"testing"
)

const (
	batchSize = 8
	textBytes = batchBytes/batchSize - valueBytes
)

// counting produces the numbers below n, and then ends with an error, which may be nil.
func counting(n int, end error) func(Put[int]) error {
	return func(put Put[int]) error {
		for i := range n {
			if err := put(i, textBytes); err != nil {
				return err
			}
		}
		return end
	}
}

func TestEveryValueArrivesInOrder(t *testing.T) {
	for _, end := range []error{nil, errors.New("the log is damaged")} {
		for _, n := range []int{0, 1, batchSize - 1, batchSize, batchSize + 1, 20 * batchSize} {
			next := 0
			err := Run(counting(n, end), func(value int) error {
				if value != next {
					t.Errorf("%d arrives in place of %d", value, next)
				}
				next++
				return nil
			})
			if err != end || next != n {
				t.Errorf("%d of %d values have arrived, with the error %v, want %v", next, n, err, end)
			}
		}
	}
}

func TestAnErrorOfTheConsumerEndsTheProducer(t *testing.T) {
	closed := errors.New("broken pipe")
	for _, n := range []int{3, math.MaxInt} {
		calls := 0
		err := Run(counting(n, nil), func(int) error {
			calls++
			return closed
		})
		if err != closed || calls != 1 {
			t.Errorf("of %d values, %d were consumed, with the error %v", n, calls, err)
		}
	}
}

func TestTheProducerIsNeverFarAhead(t *testing.T) {
	var consumed atomic.Int64
	produce := func(put Put[int]) error {
		for i := range int64(100) {
			if ahead := i - consumed.Load(); ahead > batches {
				t.Errorf("%d large values wait", ahead)
			}
			if err := put(0, batchBytes); err != nil {
				return err
			}
		}
		return nil
	}
	err := Run(produce, func(int) error {
		consumed.Add(1)
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

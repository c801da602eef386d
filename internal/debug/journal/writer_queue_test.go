package journal

import (
	"testing"
	"time"

	"kstate/model"
)

// TestTakenMemoryIsNotTheQueues checks that the queue never uses the memory of entries that
// are still being encoded, not even after a round without entries. Otherwise new entries
// would overwrite them.
func TestTakenMemoryIsNotTheQueues(t *testing.T) {
	w := &Writer{opt: Options{QueueBytes: 1 << 20, Clock: time.Now}, wakeEncoder: make(chan struct{}, 1)}
	w.room.L = &w.mu
	took := func() []entry {
		t.Helper()
		batch, _ := w.takeBatch()
		return batch
	}
	input := func(text string) { w.Input(model.TimedInput{Of: &model.Remarked{Text: text}}) }
	for round := range 3 {
		input("first")
		w.releaseBatch(took())
		w.releaseBatch(took()) // nothing is waiting
		input("second")
		batch := took()
		input("third")
		if n := len(batch); n != 1 || batch[0].input.String() != "second" {
			t.Fatalf("round %d: took %d entries, the first %+v; want the second input", round, n, batch[0])
		}
		w.releaseBatch(batch)
		if batch = took(); len(batch) != 1 || batch[0].input == nil || batch[0].input.String() != "third" {
			t.Fatalf("round %d: took %+v; want the third input", round, batch)
		}
		w.releaseBatch(batch)
	}
}

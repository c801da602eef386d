package journal

import (
	"testing"
	"time"

	"kstate/model"
)

// The queue reuses the memory of released batches. It must not use that of a batch that is still being
// encoded, not even after an empty batch, or new entries would overwrite it.
func TestQueueDoesNotOverwriteBatchBeingEncoded(t *testing.T) {
	// This Writer has no goroutines. The test plays the part of the encoder.
	w := &Writer{opt: Options{QueueBytes: 1 << 20, Clock: time.Now}, wakeEncoder: make(chan struct{}, 1)}
	w.room.L = &w.mu
	enqueue := func(text string) { w.Input(model.TimedInput{Of: &model.Remarked{Text: text}}) }
	take := func() []entry {
		batch, _ := w.takeBatch()
		return batch
	}

	for round := range 3 {
		enqueue("first")
		w.releaseBatch(take())
		w.releaseBatch(take()) // an empty batch

		enqueue("second")
		batch := take()
		enqueue("third") // while the batch is being encoded
		checkOnlyInput(t, round, batch, "second")
		w.releaseBatch(batch)

		batch = take()
		checkOnlyInput(t, round, batch, "third")
		w.releaseBatch(batch)
	}
}

func checkOnlyInput(t *testing.T, round int, batch []entry, want string) {
	t.Helper()
	if len(batch) != 1 || batch[0].input == nil || batch[0].input.String() != want {
		t.Fatalf("round %d: got the batch %+v, want only the input %q", round, batch, want)
	}
}

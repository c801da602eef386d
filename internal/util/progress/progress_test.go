package progress

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A board shows its innermost running task once every showEvery.
func TestBoardShowsLatestTask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shown := make(chan string, 100)
		ctx := With(t.Context(), &Board{Show: func(s Status, _ bool) { shown <- s.String() }})

		outer := Begin(ctx, "reading", Znodes)
		outer.Set(1, 20)
		time.Sleep(showEvery * 3 / 2) // so that the later changes fall between two updates

		inner := Begin(ctx, "unpacking", Bytes)
		inner.Add(2_000_000)
		inner.Add(1_000_000)
		time.Sleep(showEvery)

		inner.End()
		time.Sleep(showEvery)

		outer.End()
		time.Sleep(time.Hour)

		var got []string
		for len(shown) > 0 {
			got = append(got, <-shown)
		}
		const reading = "reading: 1 of 20 znodes"
		want := []string{reading, "unpacking: 3 MB", reading}
		// The last status lingers after its task ends, and is then cleared.
		want = append(want, slices.Repeat([]string{reading}, repeatsAfterEnd)...)
		want = append(want, "")
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestTaskWithoutBoardIsNilAndUsable(t *testing.T) {
	withBoard := With(t.Context(), &Board{})
	withoutBoard := With(withBoard, nil)

	task := Begin(withoutBoard, "reading", Znodes)
	task.Set(1, 2)
	task.Add(1)
	task.End()

	if task != nil {
		t.Errorf("got task %v, want nil", task)
	}
}

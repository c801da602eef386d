package progress

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheLatestTaskIsShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shown := make(chan string, 100)
		ctx := With(t.Context(), &Board{Show: func(s Status, _ bool) { shown <- s.String() }})
		outer := Begin(ctx, "reading", Znodes)
		outer.Set(1, 20)
		time.Sleep(showEvery * 3 / 2)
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
		want := slices.Concat([]string{"reading: 1 of 20 znodes", "unpacking: 3 MB"}, slices.Repeat([]string{"reading: 1 of 20 znodes"}, 1+repeatsAfterEnd), []string{""})
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestWithoutABoardNothingIsCounted(t *testing.T) {
	hidden := With(With(t.Context(), &Board{}), nil)
	task := Begin(hidden, "reading", Znodes)
	task.Set(1, 2)
	task.Add(1)
	task.End()
	if task != nil {
		t.Errorf("a task that nobody can see: %v", task)
	}
}

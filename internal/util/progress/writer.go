package progress

import (
	"context"
	"io"
)

// Writer returns a writer that writes to w and adds the number of bytes written to the task's
// progress. Writes fail once ctx is done.
func (t *Task) Writer(ctx context.Context, w io.Writer) io.Writer { return writer{ctx, t, w} }

type writer struct {
	ctx  context.Context
	task *Task
	to   io.Writer
}

func (w writer) Write(p []byte) (int, error) {
	if w.ctx.Err() != nil {
		return 0, context.Cause(w.ctx)
	}
	n, err := w.to.Write(p)
	w.task.Add(n)
	return n, err
}

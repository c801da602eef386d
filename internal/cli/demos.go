package cli

import (
	"context"
	"errors"
	"io"
	"os/signal"
	"syscall"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/util/oserr"
	"kstate/ui"
)

// printDemos is what plain kstate does without a terminal. It reads no flag, variable or context, so it cannot reach
// a real cluster.
func printDemos(ctx context.Context, out io.Writer) error {
	signal.Ignore(syscall.SIGPIPE) // or "go run" would report the signal
	defer signal.Reset(syscall.SIGPIPE)
	l, err := app.StartLab(ctx, app.LabOptions{
		Cluster:     lab.Options{Brokers: 3, Seed: 1, RiskyTopic: riskyTopic},
		KeepLeaders: true,
		Time:        app.TimeOptions{HistoryBytes: historyMB << 20},
	})
	if err != nil {
		return err
	}
	screen := l.Screen(ctx)
	err = ui.Run(ctx, ui.Options{Frames: screen.Frames, Do: screen.Do, Transcript: out})
	switch {
	case oserr.IsBrokenPipe(err):
		err = nil
	case ctx.Err() != nil:
		err = errInterrupted
	}
	return errors.Join(err, l.Close())
}

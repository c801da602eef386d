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

// printDemos prints a transcript of the lab's demos. kstate does this if it has neither arguments
// nor a terminal. No flag, variable or context is read, so it cannot reach a real cluster.
func printDemos(ctx context.Context, out io.Writer) error {
	// If the output's reader exits early, "go run" would report the signal as a failure.
	signal.Ignore(syscall.SIGPIPE)
	defer signal.Reset(syscall.SIGPIPE)

	demoLab, err := app.StartLab(ctx, app.LabOptions{
		Cluster: lab.Options{
			Brokers:    defaultLabBrokers,
			Seed:       1,
			RiskyTopic: riskyTopic,
			Records:    app.SampleRecords,
		},
		KeepLeaders: true,
		Time:        app.TimeOptions{HistoryBytes: liveHistoryMB * megabyte},
	})
	if err != nil {
		return err
	}

	screen := demoLab.Screen(ctx)
	err = ui.Run(ctx, ui.Options{Frames: screen.Frames, Submit: screen.Submit, Transcript: out})
	switch {
	case oserr.IsBrokenPipe(err):
		err = nil
	case ctx.Err() != nil:
		err = errInterrupted
	}
	return errors.Join(err, demoLab.Close())
}

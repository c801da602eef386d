package ui

import (
	"io"
	"strings"
	"testing"

	"kstate/model/command"
	"kstate/model/frame"
)

// With Options.Transcript set, Run plays the guided demos by itself and prints their steps as text.

// runTranscript runs the transcript on a stream that ends after one frame. It returns the commands
// that were sent, and Run's error.
func runTranscript(t *testing.T, f *frame.Frame) ([]command.Command, error) {
	frames := make(chan frame.Frame, 1)
	frames <- *f
	close(frames)

	var commands []command.Command
	record := func(s command.Submission) { commands = append(commands, s.Command) }
	err := Run(t.Context(), Options{Frames: frames, Submit: record, Transcript: io.Discard})
	return commands, err
}

// The demos delete a topic and kill a broker, so they must not start on a real cluster.
func TestTranscriptRefusesRealCluster(t *testing.T) {
	for _, mode := range []frame.Mode{frame.ControlMode, frame.AdminMode} {
		f := labFrame()
		f.Mode = mode

		commands, err := runTranscript(t, f)

		if err == nil {
			t.Errorf("mode %s: Run succeeded, want an error", mode)
		}
		if commands != nil {
			t.Errorf("mode %s: got commands %#v, want none", mode, commands)
		}
	}
}

func TestTranscriptFailsIfLabEndsEarly(t *testing.T) {
	_, err := runTranscript(t, labFrame())

	const want = "the lab ended"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one that contains %q", err, want)
	}
}

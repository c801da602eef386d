package ui

import (
	"io"
	"strings"
	"testing"

	"kstate/model"
)

// transcriptOf plays the demos on one frame, and returns their commands.
func transcriptOf(t *testing.T, f *model.Frame) (commands []model.Command, err error) {
	frames := make(chan model.Frame, 1)
	frames <- *f
	close(frames)
	note := func(c model.Command) { commands = append(commands, c) }
	err = Run(t.Context(), Options{Frames: frames, Do: note, Transcript: io.Discard})
	return commands, err
}

func TestTranscriptRefusesARealCluster(t *testing.T) {
	for _, mode := range []model.Mode{model.ControlMode, model.AdminMode} {
		f := labFrame()
		f.Mode = mode
		if commands, err := transcriptOf(t, f); err == nil || commands != nil {
			t.Errorf("%s: error %v, commands %#v", mode, err, commands)
		}
	}
}

func TestTranscriptReportsALabThatEnds(t *testing.T) {
	if _, err := transcriptOf(t, labFrame()); err == nil || !strings.Contains(err.Error(), "the lab ended") {
		t.Errorf("got %v", err)
	}
}

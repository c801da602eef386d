package ui

import (
	"context"
	"errors"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kstate/model"
	"kstate/model/command"
)

// Most of these tests run the whole program over pipes (see program_rig_test.go), and give it raw
// terminal input. They wait for what it does, never for time to pass.

func TestRunDrawsFramesAndSendsCommands(t *testing.T) {
	const (
		pasteOfKillKeys  = "\x1b[200~K1\r\x1b[201~" // typed, K1 and enter would open the form to kill broker 1
		clickOnTopicsTab = "\x1b[<0;20;1M"
	)
	program := startProgram(t, context.Background())
	f := pausedFrame()
	program.sendFrame(f)
	program.waitForText("Needs attention", "NonExistent")

	// l takes a step.
	program.press("l")
	if got, want := program.waitForCommand(), (command.StepBy{Grain: model.PhaseGrain, Position: f.Position}); got != want {
		t.Errorf("after l: got %#v, want %#v", got, want)
	}

	// A paste runs nothing, and a click opens a tab.
	program.press(pasteOfKillKeys)
	program.press(clickOnTopicsTab)
	program.waitForText("MIN ISR")

	// D and y delete the selected topic.
	program.press("Dy")
	if got, want := program.waitForCommand(), (command.DeleteTopic{Topic: "clicks"}); got != want {
		t.Errorf("after Dy: got %#v, want %#v", got, want)
	}

	program.press("q")
	if err := program.waitForExit(); err != nil {
		t.Errorf("after q: Run returned %v, want nil", err)
	}
}

func TestRunTreatsLineFeedAsEnter(t *testing.T) {
	program := startProgram(t, t.Context())
	program.sendFrame(pausedFrame())
	program.waitForText("Needs attention")

	// Open Topics, filter it, apply the filter with a line feed, and delete the selected topic.
	program.press("2/orders\nDy")

	if got, want := program.waitForCommand(), (command.DeleteTopic{Topic: "orders"}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func TestRunReturnsWhenFramesChannelCloses(t *testing.T) {
	program := startProgram(t, context.Background())
	program.sendFrame(labFrame())

	close(program.frames)

	if err := program.waitForExit(); err != nil {
		t.Errorf("Run returned %v, want nil", err)
	}
}

func TestRunReturnsCauseOfCancellation(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	program := startProgram(t, ctx)
	program.sendFrame(labFrame())

	cause := errors.New("the lab is gone")
	cancel(cause)

	if err := program.waitForExit(); !errors.Is(err, cause) {
		t.Errorf("Run returned %v, want %v", err, cause)
	}
}

func TestBurstOfKeysIsDrawnOnce(t *testing.T) {
	p := newProgram(t.Context(), Options{Submit: func(command.Submission) {}}, nil)
	p.resize(80, 24)
	p.setFrame(labFrame())
	before := p.View().Content
	p.lastDrawn = time.Now().Add(time.Hour) // no redraw is due, however slowly this test runs

	for _, key := range "2/orders" {
		p.Update(tea.KeyPressMsg{Code: key, Text: string(key)})
		if p.View().Content != before {
			t.Fatalf("the screen was redrawn after %q, want it to wait for the timer", key)
		}
	}

	p.Update(redrawMsg{})
	after := p.View().Content
	if after == before {
		t.Error("the screen is unchanged after the timer, want it redrawn")
	}
	checkContains(t, "after the timer", ansi.Strip(after), "orders")
}

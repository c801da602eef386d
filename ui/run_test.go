package ui

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kstate/model"
)

// These tests run the whole program over pipes. They wait for what it does, never for time to
// pass.

func TestRunDrawsAndGivesCommands(t *testing.T) {
	r := startProgram(t, context.Background())
	r.sendFrame(pausedFrame())
	r.waitForText("Needs attention", "NonExistent")
	r.press("l")
	if c := r.waitForCommand(); c != (model.StepBy{Grain: model.EffectGrain, Position: 4711}) {
		t.Errorf("l gives %#v", c)
	}
	r.press("\x1b[200~K1\r\x1b[201~") // a paste
	r.press("\x1b[<0;20;1M")          // a click on the second tab
	r.waitForText("MIN ISR")
	r.press("Dy")
	if c := r.waitForCommand(); c != (model.DeleteTopic{Topic: "clicks"}) {
		t.Errorf("D gives %#v", c)
	}
	r.press("q")
	if err := r.waitForExit(); err != nil {
		t.Errorf("q ends with %v", err)
	}
}

func TestLineFeedIsEnter(t *testing.T) {
	r := startProgram(t, t.Context())
	r.sendFrame(pausedFrame())
	r.waitForText("Needs attention")
	r.press("2/orders\nDy")
	if c := r.waitForCommand(); c != (model.DeleteTopic{Topic: "orders"}) {
		t.Errorf("the keys give %#v", c)
	}
}

func TestRunEndsWithTheFrames(t *testing.T) {
	r := startProgram(t, context.Background())
	r.sendFrame(labFrame())
	close(r.frames)
	if err := r.waitForExit(); err != nil {
		t.Errorf("ended with %v", err)
	}
}

func TestRunEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	r := startProgram(t, ctx)
	r.sendFrame(labFrame())
	because := errors.New("the lab is gone")
	cancel(because)
	if err := r.waitForExit(); !errors.Is(err, because) {
		t.Errorf("ended with %v, want %v", err, because)
	}
}

// Many keys at once are drawn once.
func TestKeysDoNotWaitForTheScreen(t *testing.T) {
	p := newProgram(t.Context(), Options{Do: func(model.Command) {}}, nil)
	p.resize(80, 24)
	p.setFrame(labFrame())
	before := p.View().Content
	p.lastDrawn = time.Now().Add(time.Hour) // just now, however slow this test is
	for _, r := range "2/orders" {
		p.Update(tea.KeyPressMsg{Code: r, Text: string(r)})
		if p.View().Content != before {
			t.Fatalf("the screen is drawn for %q", r)
		}
	}
	p.Update(redrawMsg{})
	if text := ansi.Strip(p.View().Content); !strings.Contains(text, "orders") || p.View().Content == before {
		t.Errorf("the last key is not on the screen:\n%s", text)
	}
}

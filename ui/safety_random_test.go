package ui

import (
	"math/rand/v2"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// No sequence of keys, clicks, pastes, terminal sizes and frames may make the dashboard panic, draw
// outside the terminal, or send an observer a command that writes.
func TestDashboardSurvivesRandomInput(t *testing.T) {
	const inputsPerScreen = 100
	inputs := newRandomDashboardInputs(t)

	modes := []model.Mode{model.LabMode, model.ObserveMode, model.AdminMode, model.ControlMode, model.TraceMode}
	for i, mode := range modes {
		random := rand.New(rand.NewPCG(5, uint64(i)))
		for range rounds.Tiered(5, 20, 200) {
			s := newScreen(nil, 80, 24)
			for range inputsPerScreen {
				inputs.applyOne(s, mode, random)
				content := s.draw()

				if random.IntN(20) == 0 { // this check is slow
					checkFitsTerminal(t, string(mode)+", "+s.viewName(s.view), content, s.w, s.h)
				}
			}

			for _, command := range s.commands {
				if mode == model.ObserveMode && !isHarmlessForObserver(command) {
					t.Fatalf("an observer got %#v, want only commands that leave the cluster alone", command)
				}
			}
		}
	}
}

func isHarmlessForObserver(command model.Command) bool {
	switch command.(type) {
	case model.Travel, model.LookAt, model.SetBreakpoint, model.Inspect, model.Explain,
		model.PreviewElection, model.PreviewLeaders, model.PreviewStep, model.Rehearse:
		return true
	}
	return false
}

// randomDashboardInputs has the frames and keys from which the test chooses.
type randomDashboardInputs struct {
	frames    []*model.Frame
	pastFrame *model.Frame // from a replay
	keys      keystrokes   // for screen.pressKeys
}

func newRandomDashboardInputs(t *testing.T) *randomDashboardInputs {
	emptyCopy := emptyFrame()
	emptyCopy.Original = brokerDownFrame()
	frames := []*model.Frame{
		labFrame(), emptyCopy, deletionFrame(), offlineFrame(), hostileNamesFrame(), loadingFrame(),
		disconnectedFrame(), inspectedFrame(), recordsFrame(), scenarioFrame(),
		brokerDownFrame(), brokerDownFrame(), // twice as likely as the others
	}

	replay := startReplay(t, "0xa1")
	replay.waitForText("tested on a copy")

	// Take a few keys of single views, some texts to type, and all common keys. Repeat enter and esc,
	// so that dialogs often close.
	keys := keystrokes{
		"left", "right", "b", "6", "backspace",
		typing("orders"), typing("offline"), typing("isr<3"), typing("("), typing("字\u202e"),
	}
	for i, binding := range newDashboard(nil, nil, nil).commonKeys {
		for _, key := range binding.Keys() {
			keys = append(keys, key)
		}
		if i%6 == 0 {
			keys = append(keys, "enter", "esc")
		}
	}
	return &randomDashboardInputs{frames: frames, pastFrame: replay.frame, keys: keys}
}

// applyOne gives s one random input, which is usually a key.
func (in *randomDashboardInputs) applyOne(s *screen, mode model.Mode, random *rand.Rand) {
	switch random.IntN(16) {
	case 0: // the new size may be too small
		s.resize(minWidth-5+random.IntN(130), minHeight-2+random.IntN(42))
	case 1, 2:
		s.setFrame(in.pickFrame(mode, random))
	case 3:
		s.paste(pickOne(random, hostileNames))
	case 4, 5: // the click may be just outside the screen
		s.click(random.IntN(s.w+1), random.IntN(s.h+1))
	case 6:
		x := random.IntN(s.w)
		y := random.IntN(s.h)
		up := random.IntN(2) == 0
		s.wheel(x, y, up)
	default:
		s.perform(pickOne(random, in.keys))
	}
}

// pickFrame returns a random frame in the given mode. It shows the past always in a replay, never for an
// observer, and otherwise a quarter of the time.
func (in *randomDashboardInputs) pickFrame(mode model.Mode, random *rand.Rand) *model.Frame {
	f := *pickOne(random, in.frames)
	if mode.Replays() || (mode != model.ObserveMode && random.IntN(4) == 0) {
		f = *in.pastFrame
	}
	f.Mode = mode
	f.ReadOnly = mode == model.ObserveMode
	return &f
}

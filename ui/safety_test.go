package ui

import (
	"image/color"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/rounds"
	"kstate/internal/util/term"
	"kstate/model"
)

func TestNoKeyActsUnseen(t *testing.T) {
	f := labFrame()
	f.ForkOf = &model.ForkOrigin{}
	s := newScreen(f, 80, 24).pressKeys("3", "K")
	s.resize(59, 24)
	s.pressKeys("enter", "esc", "r", "space").paste("2")
	if len(s.commands) > 0 {
		t.Errorf("commands %v", s.commands)
	}
	checkContains(t, "q", s.pressKeys("q").text(), "Quit? y or n")
	if s.press(keyPress("y")) == nil {
		t.Error("y does not quit")
	}
}

func TestAPasteRunsNothing(t *testing.T) {
	for _, key := range []string{"3", ":", "/", "K", "X", "f", "Z", "q"} {
		s := newScreen(brokerDownFrame(), 80, 24).pressKeys(key)
		if s.paste("1\ny\rK1\rrestart controller\n"); len(s.commands) > 0 {
			t.Errorf("after %s: %v", key, s.commands)
		}
	}
}

// A remedy takes no short cut past what guards its command.
func TestRemediesAreGuarded(t *testing.T) {
	fix := func(mode model.Mode, loses ...string) *screen {
		f := brokerDownFrame()
		f.Mode, f.ReadOnly = mode, mode == model.ObserveMode
		f.Attention.Concerns[0].Fix[0].Remedy = model.Remedy{Do: "move it", Command: "kstate controller move", Loses: loses, Act: []model.Command{model.MoveController{}}}
		return newScreen(f, 80, 24).pressKeys("f")
	}
	lossy, late := fix(model.LabMode, "audit-0").pressKeys("enter", "enter"), fix(model.LabMode)
	late.setFrame(lossy.frame)
	for want, s := range map[string]*screen{"y apply": lossy, "the cluster has changed": late.pressKeys("enter"), "clipboard": fix(model.ObserveMode).pressKeys("enter")} {
		if checkContains(t, "a remedy", s.text(), want); len(s.commands) > 0 {
			t.Errorf("%s: %v", want, s.commands)
		}
	}
	if lossy.pressKeys("y"); len(lossy.commands) != 1 {
		t.Errorf("after y: %v", lossy.commands)
	}
	checkContains(t, "admin mode", fix(model.AdminMode).pressKeys("enter").text(), "planning …")
}

// No order of keys, clicks, sizes and frames causes a panic, draws outside of the terminal, or asks an
// observer to write.
func TestAnyInputInAnyOrder(t *testing.T) {
	frames := []*model.Frame{labFrame(), emptyFrame(), deletionFrame(), offlineFrame(), hostileNamesFrame(), loadingFrame(), disconnectedFrame(), inspectedFrame(), recordsFrame(), scenarioFrame(), brokerDownFrame(), brokerDownFrame()}
	past := startReplay(t, "0xa1")
	past.play("~tested on a copy")
	frames[1].Original = brokerDownFrame()
	keys := []string{"left", "right", "b", "6", "backspace", "'orders", "'offline", "'isr<3", "'(", "'字\u202e"}
	for i, b := range newDashboard(nil, nil, nil).commonKeys {
		keys = append(keys, b.Keys()...)
		if i%6 == 0 {
			keys = append(keys, "enter", "esc")
		}
	}
	for i, mode := range []model.Mode{model.LabMode, model.ObserveMode, model.AdminMode, model.ControlMode, model.TraceMode} {
		r := rand.New(rand.NewPCG(5, uint64(i)))
		for range rounds.Tiered(5, 20, 200) {
			s := newScreen(nil, 80, 24)
			for range 100 {
				switch r.IntN(16) {
				case 0:
					s.resize(minWidth-5+r.IntN(130), minHeight-2+r.IntN(42))
				case 1, 2:
					f := *frames[r.IntN(len(frames))]
					if mode.Replays() || mode != model.ObserveMode && r.IntN(4) == 0 {
						f = *past.frame
					}
					f.Mode, f.ReadOnly = mode, mode == model.ObserveMode
					s.setFrame(&f)
				case 3:
					s.paste(hostileNames[r.IntN(len(hostileNames))])
				case 4, 5:
					s.click(r.IntN(s.w+1), r.IntN(s.h+1))
				case 6:
					s.wheel(r.IntN(s.w), r.IntN(s.h), r.IntN(2) == 0)
				default:
					s.pressKeys(keys[r.IntN(len(keys))])
				}
				if s.draw(); r.IntN(20) == 0 {
					checkFitsTerminal(t, string(mode)+", "+s.viewName(s.view), s.draw(), s.w, s.h)
				}
			}
			for _, c := range s.commands {
				switch c.(type) {
				case model.Travel, model.LookAt, model.SetBreakpoint, model.Inspect, model.Explain,
					model.PreviewElection, model.PreviewLeaders, model.PreviewStep, model.Rehearse:
				default:
					if mode == model.ObserveMode {
						t.Fatalf("an observer gets %#v", c)
					}
				}
			}
		}
	}
}

// Each of kstate's own symbols has one in ASCII.
func TestASCII(t *testing.T) {
	for _, f := range []*model.Frame{brokerDownFrame(), deletionFrame(), scenarioFrame()} {
		for _, key := range strings.Split("1234567890v?", "") {
			s := newScreen(f, 160, 70)
			s.canvas.ASCII = true
			out := s.pressKeys(key).draw()
			if strings.ContainsFunc(out, func(r rune) bool { return r > '~' }) || strings.Count(out, "?") != strings.Count(s.text(), "?") {
				t.Errorf("after %s:\n%s", key, out)
			}
		}
	}
}

func TestASCIINamesTheArrowKeys(t *testing.T) {
	s := newScreen(pausedFrame(), 160, 50)
	s.canvas.ASCII = true
	checkContains(t, "Step", ansi.Strip(s.pressKeys("4").draw()), "<- -> step", "up/down states")
	checkContains(t, "the help", ansi.Strip(s.pressKeys("?").draw()), "-> l   step forward", "<- -> page", "up/down scroll")
}

// Colours on white have the contrast that WCAG asks of text.
func TestColoursAreReadableOnWhite(t *testing.T) {
	linear := func(v uint32) float64 { return math.Pow((float64(v)/0xffff+0.055)/1.055, 2.4) }
	for _, name := range Palettes {
		c := term.InksOf(name, true)
		for _, ink := range []color.Color{c.Good, c.Warn, c.Bad, c.Accent, c.Next} {
			r, g, b, _ := ink.RGBA()
			if contrast := 1.05 / (0.2126*linear(r) + 0.7152*linear(g) + 0.0722*linear(b) + 0.05); contrast < 4.5 {
				t.Errorf("%s: colour %v has a contrast of %.1f", name, ink, contrast)
			}
		}
	}
}

// On a row, f offers nothing that is for another partition of the same finding.
func TestARowGetsItsOwnRemedy(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	for id := range int32(3) {
		s.killBroker(id + 1).frameWhenIdle()
	}
	screen := newScreen(s.startBroker(1).frameWhenIdle(), 80, 24).pressKeys("!", "G", "f", "down", "enter")
	if got := screen.lastCommand().(model.PreviewElection); got.Scope.Subject.Name() != "orders-2" {
		t.Errorf("f previews %+v", got)
	}
}

func TestOldFindingsAreNotShownAsFacts(t *testing.T) {
	f := disconnectedFrame()
	f.Attention = brokerDownFrame().Attention
	s := newScreen(f, 80, 24).pressKeys("L")
	if checkContains(t, "without a connection", s.text(), "health unknown", " 34s", "a copy would be out of date"); len(s.commands) > 0 {
		t.Errorf("commands %v", s.commands)
	}
}

// The connection is lost while a plan is open.
func TestAStaleScreenTakesNoChange(t *testing.T) {
	plan := samplePlan(1)
	plan.Risk = model.NoDataLoss
	s := newScreen(adminFrame(), 80, 24).pressKeys("M")
	stale := withPlan(s.frame, plan, nil)
	stale.Connection.Connected = false
	s.setFrame(stale)
	checkContains(t, "the open plan", s.text(), "Nothing can be written: ZooKeeper is unreachable")
	checkContains(t, "y", s.pressKeys("y").text(), "Nothing can be written: ZooKeeper is unreachable")
	for _, key := range []string{"D", "V", "f"} {
		checkContains(t, key, s.pressKeys("esc", key).text(), "\n STALE  "+key+": ZooKeeper is unreachable")
	}
	if want := []model.Command{model.MoveController{}, model.Withdraw{Number: 1}}; !slices.Equal(s.commands, want) {
		t.Errorf("commands %#v", s.commands)
	}
}

//go:build unix

package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/internal/app"
)

// BenchmarkScreen measures the CPU time that the dashboard needs to draw a busy controller. It compares
// three child processes (see child_process_test.go): the controller alone, the controller with the
// dashboard, and a screen of the same size drawn with Bubble Tea alone.

const (
	costWarmUp = 700 * time.Millisecond // before a measurement
	costWindow = 2 * time.Second        // the length of a measurement
	frameRate  = 20                     // the most frames per second
)

// A screenCost is the result of one child process.
type screenCost struct {
	CPU    float64 // share of a core
	Steps  float64 // per second
	Frames float64 // writes to the terminal, per second
	Bytes  float64 // per second
}

func (c screenCost) String() string {
	return fmt.Sprintf("%5.1f%% of a core, %4.0f steps/s, %4.1f frames/s, %6.0f bytes/s",
		100*c.CPU, c.Steps, c.Frames, c.Bytes)
}

func BenchmarkScreen(b *testing.B) {
	screens := []struct {
		size      screenSize
		targetCPU float64 // share of a core
	}{
		{size: smallScreen, targetCPU: 0.10},
		{size: largeScreen, targetCPU: 0.20},
	}
	for b.Loop() {
		baseline := measureScreen(b, controllerJob, smallScreen)
		b.Logf("engine alone         %v", baseline)

		for _, screen := range screens {
			bare := measureScreen(b, bubbleTeaJob, screen.size)
			dashboard := measureScreen(b, dashboardJob, screen.size)
			dashboard.CPU -= baseline.CPU

			size := fmt.Sprintf("%dx%d", screen.size.Width, screen.size.Height)
			b.Logf("Bubble Tea alone %6s  %v", size, bare)
			b.Logf("the dashboard    %6s  %v; aim %.0f%%", size, dashboard, 100*screen.targetCPU)
			if dashboard.Frames > frameRate+1 {
				b.Errorf("dashboard at %s: got %.1f frames a second, want at most %d", size, dashboard.Frames, frameRate)
			}
			if dashboard.Frames == 0 || dashboard.Steps == 0 || baseline.Steps == 0 {
				b.Errorf("no frames or no steps at %s: nothing was measured", size)
			}
		}
	}
}

func measureScreen(t testing.TB, kind jobKind, size screenSize) screenCost {
	t.Helper()
	var result screenCost
	runChild(t, childJob{Kind: kind, Screen: size}, &result)
	return result
}

// screenChild starts one kind of load, measures it for costWindow and prints a screenCost.
func screenChild(kind jobKind, size screenSize) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	terminal := &meteredTerminal{}
	var steps atomic.Int64

	switch kind {
	case bubbleTeaJob:
		keyboard, _ := io.Pipe() // no key is ever pressed
		program := tea.NewProgram(&bareScreen{width: size.Width, height: size.Height},
			tea.WithContext(ctx), tea.WithOutput(terminal), tea.WithInput(keyboard),
			tea.WithFPS(frameRate), tea.WithWindowSize(size.Width, size.Height))
		go program.Run()
	case controllerJob:
		go discardFrames(startBusyController(ctx, &steps).Frames())
	case dashboardJob:
		session := startBusyController(ctx, &steps)
		go drawDashboard(ctx, app.Screen{Frames: session.Frames(), Submit: session.Submit}, terminal, size)
	}
	time.Sleep(costWarmUp)

	stepsBefore := steps.Load()
	start := time.Now()
	terminal.reset()
	cpuBefore := cpuTime()
	time.Sleep(costWindow)
	cpu := cpuTime() - cpuBefore
	seconds := time.Since(start).Seconds()
	writes, bytes := terminal.reset()

	return json.NewEncoder(os.Stdout).Encode(screenCost{
		CPU:    cpu.Seconds() / seconds,
		Steps:  float64(steps.Load()-stepsBefore) / seconds,
		Frames: float64(writes) / seconds,
		Bytes:  float64(bytes) / seconds,
	})
}

// meteredTerminal counts what is drawn.
type meteredTerminal struct {
	mu            sync.Mutex
	writes, bytes int
}

func (m *meteredTerminal) Write(b []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.writes++
	m.bytes += len(b)
	return len(b), nil
}

// reset returns the counts so far and sets them to zero.
func (m *meteredTerminal) reset() (writes, bytes int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	writes, bytes = m.writes, m.bytes
	m.writes, m.bytes = 0, 0
	return writes, bytes
}

// A bareScreen is a minimal Bubble Tea model. It fills the screen with colored lines, in which some
// numbers change with each frame.
type bareScreen struct{ width, height, frame int }

type tickMsg struct{}

func (s *bareScreen) Init() tea.Cmd { return s.nextTick() }

func (s *bareScreen) nextTick() tea.Cmd {
	return tea.Tick(time.Second/frameRate, func(time.Time) tea.Msg { return tickMsg{} })
}

func (s *bareScreen) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	if _, ok := msg.(tickMsg); ok {
		s.frame++
		return s, s.nextTick()
	}
	return s, nil
}

func (s *bareScreen) View() tea.View {
	// A row is a bold border, a cyan number, filler and another border.
	const rowFormat = "\x1b[1m│\x1b[m\x1b[36m%6d\x1b[m%s\x1b[1m│\x1b[m"
	var text strings.Builder
	for y := range s.height {
		filler := strings.Repeat("─ ab", s.width/4-3) // leaves room for the rest of the row
		fmt.Fprintf(&text, rowFormat, s.frame*(y%4), filler)
		if y < s.height-1 {
			text.WriteByte('\n')
		}
	}

	view := tea.NewView(text.String())
	view.AltScreen = true
	return view
}

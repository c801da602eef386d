//go:build unix

package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui"
)

// These benchmarks measure the CPU time of the screen. Each measurement runs in its own process,
// so that other tests and a busy machine don't count. One process takes 1,000 steps a
// second and drops the frames, one draws them, and one draws a screen of the same size with
// Bubble Tea alone.

const (
	childJobEnv = "KSTATE_TEST_COST_OF" // environment variable that says what such a process does
	costWindow  = 2 * time.Second
	costWarmUp  = 700 * time.Millisecond
	stepRate    = 1000 // per second
	frameRate   = 20   // at most, per second
)

func init() {
	if role := os.Getenv(childJobEnv); role != "" {
		os.Exit(childMain(role))
	}
}

// screenCost is the result of such a process.
type screenCost struct {
	CPU    float64 // share of a core
	Steps  float64 // per second
	Frames float64 // writes to the terminal, per second
	Bytes  float64 // per second
}

func (c screenCost) String() string {
	return fmt.Sprintf("%5.1f%% of a core, %4.0f steps/s, %4.1f frames/s, %6.0f bytes/s", 100*c.CPU, c.Steps, c.Frames, c.Bytes)
}

func BenchmarkScreen(b *testing.B) {
	for b.Loop() {
		without := measureScreen(b, "steps", 80, 24)
		b.Logf("engine alone         %v", without)
		for _, c := range []struct {
			w, h int
			aim  float64 // share of a core
		}{{80, 24, 0.10}, {160, 50, 0.20}} {
			bare, with := measureScreen(b, "bare", c.w, c.h), measureScreen(b, "screen", c.w, c.h)
			with.CPU -= without.CPU
			size := fmt.Sprintf("%dx%d", c.w, c.h)
			b.Logf("Bubble Tea alone %6s  %v", size, bare)
			b.Logf("the dashboard    %6s  %v; aim %.0f%%", size, with, 100*c.aim)
			if with.Frames > frameRate+1 {
				b.Errorf("the dashboard at %s draws %.1f frames a second, more than %d", size, with.Frames, frameRate)
			}
			if with.Frames == 0 || with.Steps == 0 || without.Steps == 0 {
				b.Errorf("no frames or no steps at %s: nothing was measured", size)
			}
		}
	}
}

// measureScreen runs a process and returns its cost.
func measureScreen(t testing.TB, role string, w, h int) screenCost {
	t.Helper()
	var c screenCost
	runChild(t, fmt.Sprintf("%s %d %d", role, w, h), &c)
	return c
}

// childCommand runs this test binary as such a process. It makes the process use colours and
// everything else, as in a real terminal.
func childCommand(t testing.TB, role string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), childJobEnv+"="+role, "TTY_FORCE=1", "TERM=xterm-256color", "COLORTERM=truecolor")
	return cmd
}

// runChild runs such a process and decodes its result.
func runChild(t testing.TB, role string, into any, args ...string) {
	t.Helper()
	cmd := childCommand(t, role)
	cmd.Args = append(cmd.Args, args...)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(out, into)
	}
	if err != nil {
		t.Fatalf("%s: %v: %s %s", role, err, out, errs.String())
	}
}

// childMain is the main function of such a process.
func childMain(role string) int {
	var what, addr string
	var w, h int
	_, err := fmt.Sscan(role+" .", &what, &w, &h, &addr)
	switch {
	case err != nil:
	case what == "serve":
		err = serverChild(w, h)
	case what == "observe" || what == "start":
		err = observerChild(addr, w, h, what == "start")
	case what == "command":
		err = commandChild(os.Args[1:])
	case what == "lab":
		err = labChild(w, h, addr)
	default:
		err = screenChild(what, w, h)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

// screenChild measures for a while and prints the result.
func screenChild(what string, w, h int) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	terminal := &meteredTerminal{}
	never, _ := io.Pipe() // no key is ever pressed
	var steps atomic.Int64
	switch what {
	case "bare":
		p := tea.NewProgram(&bareScreen{w: w, h: h}, tea.WithContext(ctx), tea.WithOutput(terminal), tea.WithInput(never), tea.WithFPS(frameRate), tea.WithWindowSize(w, h))
		go p.Run()
	case "steps", "screen":
		session := startBusyController(ctx, &steps)
		if what == "screen" {
			go ui.Run(ctx, ui.Options{Frames: session.Frames(), Do: session.Do, In: never, Out: terminal, Width: w, Height: h, Zone: time.UTC})
		} else {
			go func() {
				for range session.Frames() { // drop the frames
				}
			}()
		}
	}
	time.Sleep(costWarmUp)
	from, begin := steps.Load(), time.Now()
	terminal.reset()
	cpu := cpuTime()
	time.Sleep(costWindow) // the measurement
	cpu = cpuTime() - cpu
	span := time.Since(begin).Seconds()
	writes, bytes := terminal.reset()
	return json.NewEncoder(os.Stdout).Encode(screenCost{CPU: cpu.Seconds() / span, Steps: float64(steps.Load()-from) / span,
		Frames: float64(writes) / span, Bytes: float64(bytes) / span})
}

// cpuTime is the CPU time of this process so far.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		fmt.Fprintln(os.Stderr, "getrusage:", err)
		os.Exit(1)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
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

func (m *meteredTerminal) reset() (writes, bytes int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	writes, bytes = m.writes, m.bytes
	m.writes, m.bytes = 0, 0
	return writes, bytes
}

// bareScreen uses Bubble Tea alone: a full screen of colored lines, in which some numbers
// change with each frame.
type bareScreen struct{ w, h, n int }

type beat struct{}

func (b *bareScreen) Init() tea.Cmd { return b.next() }

func (b *bareScreen) next() tea.Cmd {
	return tea.Tick(time.Second/frameRate, func(time.Time) tea.Msg { return beat{} })
}

func (b *bareScreen) Update(m tea.Msg) (tea.Model, tea.Cmd) {
	if _, ok := m.(beat); ok {
		b.n++
		return b, b.next()
	}
	return b, nil
}

func (b *bareScreen) View() tea.View {
	var s strings.Builder
	for y := range b.h {
		fmt.Fprintf(&s, "\x1b[1m│\x1b[m\x1b[36m%6d\x1b[m%s\x1b[1m│\x1b[m", b.n*(y%4), strings.Repeat("─ ab", b.w/4)[:b.w/4*6-18])
		if y < b.h-1 {
			s.WriteByte('\n')
		}
	}
	v := tea.NewView(s.String())
	v.AltScreen = true
	return v
}

// startBusyController runs a controller that takes 1,000 steps a second, because a broker keeps coming
// and going.
func startBusyController(ctx context.Context, steps *atomic.Int64) *debugger.Session {
	world := newFlappingCluster()
	session := debugger.NewSession(debugger.Options{Engine: engine.New(engine.DefaultConfig(1000)), Env: world, Mode: model.LabMode, Source: "127.0.0.1:2181",
		Recorded: []func(model.Record){func(r model.Record) {
			if r.Step != nil {
				steps.Add(1)
			}
		}}})
	go session.Run(ctx)
	go func() {
		begin := time.Now()
		for tick := time.NewTicker(2 * time.Millisecond); ctx.Err() == nil; <-tick.C {
			if float64(steps.Load()) > stepRate*time.Since(begin).Seconds() {
				continue
			}
			for _, s := range world.toggle() {
				session.Input(s)
			}
		}
	}()
	return session
}

// flappingCluster is an environment that two goroutines can use: the session's loop, and the one
// that carries out its calls.
type flappingCluster struct {
	mu    sync.Mutex
	world *world.World
	owner int64 // the brokers' session
	here  bool  // whether broker 3 is registered
}

func newFlappingCluster() *flappingCluster {
	store := server.NewStore(server.Options{})
	b := &flappingCluster{world: world.New(world.Options{Store: store}), here: true}
	b.owner, _ = store.CreateSession(time.Hour)
	znodes := []server.Znode{{Path: model.DeleteTopicsPath}, {Path: model.IsrChangeNotificationPath}, {Path: model.LogDirEventNotificationPath}}
	for id := int32(1); id <= 3; id++ {
		znodes = append(znodes, server.Znode{Path: model.BrokerIDPath(id), Owner: b.owner, Data: clitest.Registration(id)})
	}
	for i := range 4 {
		topic := fmt.Sprintf("orders-%d", i)
		var a model.TopicAssignment
		for n := range int32(3) {
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{n%3 + 1, (n+1)%3 + 1}}})
		}
		znodes = append(znodes, server.Znode{Path: model.TopicPath(topic), Data: model.EncodeTopic(a)})
	}
	if err := store.Load(znodes); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return b
}

// Perform implements debugger.Environment.
func (b *flappingCluster) Perform(s model.Step) model.Result {
	b.mu.Lock()
	defer b.mu.Unlock()
	r := b.world.Perform(s)
	r.At = time.Now().UnixMilli()
	b.world.Sent, b.world.Replies = nil, nil
	return r
}

// EventEnded implements debugger.Environment.
func (b *flappingCluster) EventEnded(model.Event, *model.View, bool) {}

// ExpireSession implements debugger.Environment.
func (b *flappingCluster) ExpireSession() error { return nil }

// Connection implements debugger.Environment.
func (b *flappingCluster) Connection() model.Connection { return model.Connection{Connected: true} }

// Channels implements debugger.Environment.
func (b *flappingCluster) Channels() []model.Channel { return nil }

// Brokers implements debugger.Environment.
func (b *flappingCluster) Brokers(v *model.View) []model.BrokerStatus {
	var out []model.BrokerStatus
	for id := int32(1); id <= 3; id++ {
		st := model.BrokerStatus{ID: id, State: "down", Leads: v.Leads(id), Replicas: v.Hosts(id)}
		if v.IsLive(id) {
			st.State = "live"
		}
		out = append(out, st)
	}
	return out
}

// toggle removes broker 3 or brings it back, and returns the resulting inputs.
func (b *flappingCluster) toggle() []model.Input {
	b.mu.Lock()
	defer b.mu.Unlock()
	op := server.Delete(model.BrokerIDPath(3), -1)
	if !b.here {
		op = server.Create(model.BrokerIDPath(3), clitest.Registration(3), server.Ephemeral)
	}
	b.here = !b.here
	b.world.Store.Apply(b.owner, op)
	var out []model.Input
	for in, ok := b.world.Next(); ok; in, ok = b.world.Next() {
		out = append(out, in.Of)
	}
	return out
}

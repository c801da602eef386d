package clitest

import (
	"bufio"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// Beside is a kstate command that runs beside a cluster until the test ends. Its output
// goes to files.
type Beside struct {
	t        *testing.T
	Out, Err string // file names
	Log      *realkafka.TransitionLog
	cancel   context.CancelFunc
	code     chan int
}

func RunBeside(t *testing.T, args ...string) *Beside {
	t.Helper()
	dir := t.TempDir()
	b := &Beside{t: t, Out: filepath.Join(dir, "out"), Err: filepath.Join(dir, "err"), code: make(chan int, 1)}
	out, err := os.Create(b.Out)
	if err != nil {
		t.Fatal(err)
	}
	errs, err := os.Create(b.Err)
	if err != nil {
		t.Fatal(err)
	}
	b.Log = realkafka.FollowLogs(b.Out)
	ctx, cancel := context.WithCancel(context.Background())
	b.cancel = cancel
	go func() {
		defer out.Close()
		defer errs.Close()
		b.code <- Execute(ctx, args, strings.NewReader(""), out, errs)
	}()
	t.Cleanup(cancel)
	return b
}

// End ends the command like Ctrl-C.
func (b *Beside) End() {
	b.t.Helper()
	b.cancel()
	if code := <-b.code; code != ExitOK {
		said, _ := os.ReadFile(b.Err)
		b.t.Errorf("kstate ended with %d: %s", code, said)
	}
}

// AwaitSaid waits for some words on standard error.
func (b *Beside) AwaitSaid(limit time.Duration, words string) {
	b.t.Helper()
	said := func() string { return string(Contents(b.t, b.Err)) }
	if !wait.Within(limit, func() bool { return strings.Contains(said(), words) }) {
		b.t.Fatalf("kstate did not say %q within %v, but: %s", words, limit, said())
	}
}

// Transitions returns the transitions that were printed since the last call. It waits until
// they are the wanted ones, in any order. If want is nil, it doesn't wait.
func (b *Beside) Transitions(want []realkafka.Transition) []realkafka.Transition {
	b.t.Helper()
	var got []realkafka.Transition
	wait.Within(Timeout, func() bool { // the caller reports a difference
		more, err := b.Log.Next()
		if err != nil {
			b.t.Fatal(err)
		}
		got = append(got, more...)
		return want == nil || SameSet(got, want)
	})
	return got
}

func SameSet(a, b []realkafka.Transition) bool {
	in := func(list []realkafka.Transition) func(realkafka.Transition) bool {
		return func(t realkafka.Transition) bool { return !slices.Contains(list, t) }
	}
	return !slices.ContainsFunc(a, in(b)) && !slices.ContainsFunc(b, in(a))
}

// Unmarked returns the transitions after a broker's answer that are not marked as inferred,
// although they must be.
func (b *Beside) Unmarked() []string {
	b.t.Helper()
	text, err := os.ReadFile(b.Out)
	if err != nil {
		b.t.Fatal(err)
	}
	var out []string
	for line := range strings.Lines(string(text)) {
		if strings.Contains(line, "to ReplicaDeletionSuccessful") && !strings.Contains(line, " (inferred)") {
			out = append(out, line)
		}
	}
	return out
}

// events returns the events that kstate watch has printed so far.
func (b *Beside) events() []observe.Event {
	b.t.Helper()
	file, err := os.Open(b.Out)
	if err != nil {
		b.t.Fatal(err)
	}
	defer file.Close()
	var out []observe.Event
	for lines := bufio.NewScanner(file); lines.Scan(); {
		var e observe.Event
		if json.Unmarshal(lines.Bytes(), &e) == nil { // the last line may be incomplete
			out = append(out, e)
		}
	}
	return out
}

// Await waits for an event that meets a condition.
func (b *Beside) Await(limit time.Duration, what string, holds func(observe.Event) bool) {
	b.t.Helper()
	if !wait.Within(limit, func() bool { return slices.ContainsFunc(b.events(), holds) }) {
		events := b.events()
		b.t.Fatalf("kstate watch printed no %s within %v; the last events: %+v", what, limit, events[max(0, len(events)-5):])
	}
}

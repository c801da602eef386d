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

// RedirectedCommand is a long-running kstate command, such as watch, that runs in the background of this process
// with its output redirected to files.
type RedirectedCommand struct {
	Out, Err string                   // paths of its standard output and standard error
	Log      *realkafka.TransitionLog // follows the state changes in Out

	t        *testing.T
	cancel   context.CancelFunc
	exitCode chan int
}

// StartRedirected starts a command, which runs until Stop is called or the test ends.
func StartRedirected(t *testing.T, args ...string) *RedirectedCommand {
	t.Helper()
	dir := t.TempDir()
	stdout, err := os.Create(filepath.Join(dir, "out"))
	if err != nil {
		t.Fatal(err)
	}
	stderr, err := os.Create(filepath.Join(dir, "err"))
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	b := &RedirectedCommand{
		Out:      stdout.Name(),
		Err:      stderr.Name(),
		Log:      realkafka.FollowLogs(stdout.Name()),
		t:        t,
		cancel:   cancel,
		exitCode: make(chan int, 1),
	}
	go func() {
		defer stdout.Close()
		defer stderr.Close()
		b.exitCode <- Execute(ctx, args, strings.NewReader(""), stdout, stderr)
	}()
	return b
}

// Stop interrupts the command, like Ctrl-C, and checks that it exits successfully.
func (b *RedirectedCommand) Stop() {
	b.t.Helper()
	b.cancel()
	if code := <-b.exitCode; code != ExitOK {
		stderr, _ := os.ReadFile(b.Err)
		b.t.Errorf("exit code = %d, want %d; stderr: %s", code, ExitOK, stderr)
	}
}

// AwaitStderr waits until text appears on standard error.
func (b *RedirectedCommand) AwaitStderr(limit time.Duration, text string) {
	b.t.Helper()
	var stderr string
	found := wait.Within(limit, func() bool {
		stderr = string(MustReadFile(b.t, b.Err))
		return strings.Contains(stderr, text)
	})
	if !found {
		b.t.Fatalf("kstate did not print %q within %v; stderr: %s", text, limit, stderr)
	}
}

// Transitions returns the transitions that were printed since the last call. It waits until
// they are the wanted ones, in any order. If want is nil, it doesn't wait.
func (b *RedirectedCommand) Transitions(want []realkafka.Transition) []realkafka.Transition {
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

// SameSet reports whether a and b have the same transitions, ignoring order and repetition.
func SameSet(a, b []realkafka.Transition) bool { return containsAll(a, b) && containsAll(b, a) }

func containsAll(list, wanted []realkafka.Transition) bool {
	for _, transition := range wanted {
		if !slices.Contains(list, transition) {
			return false
		}
	}
	return true
}

// UnmarkedInferences returns the printed transitions to ReplicaDeletionSuccessful that lack the mark "(inferred)".
// There should be none, because an observer can't see the broker's response that causes them.
func (b *RedirectedCommand) UnmarkedInferences() []string {
	b.t.Helper()
	var unmarked []string
	for line := range strings.Lines(string(MustReadFile(b.t, b.Out))) {
		if strings.Contains(line, "to ReplicaDeletionSuccessful") && !strings.Contains(line, " (inferred)") {
			unmarked = append(unmarked, line)
		}
	}
	return unmarked
}

// events returns the events that kstate watch has printed so far.
func (b *RedirectedCommand) events() []observe.Event {
	b.t.Helper()
	file, err := os.Open(b.Out)
	if err != nil {
		b.t.Fatal(err)
	}
	defer file.Close()

	var events []observe.Event
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		var event observe.Event
		if err := json.Unmarshal(lines.Bytes(), &event); err == nil { // the last line may be incomplete
			events = append(events, event)
		}
	}
	return events
}

// Await waits for an event that meets a condition.
func (b *RedirectedCommand) Await(limit time.Duration, what string, holds func(observe.Event) bool) {
	b.t.Helper()
	if !wait.Within(limit, func() bool { return slices.ContainsFunc(b.events(), holds) }) {
		events := b.events()
		lastFive := events[max(0, len(events)-5):]
		b.t.Fatalf("kstate watch printed no %s within %v; the last events: %+v", what, limit, lastFive)
	}
}

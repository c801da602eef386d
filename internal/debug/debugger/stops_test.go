package debugger_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/internal/query"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests cover breakpoints. A breakpoint's condition is a filter over the controller's steps, whose terms
// must all match. A term compares a field: = for equal, : for contains, ~ for a regular expression. It can
// also be a single word, such as read, write or begin, or quoted text to look for in the step.
//
// In a step's text, extra-0@1 is the replica of partition extra-0 on broker 1. In a command.Pattern, * matches
// any text. See testSession in helpers_test.go.

const breakpointTimeout = 20 * time.Second // how long a pause or slow motion may last

// A breakpointFixture is an active controller with breakpoints, on a fake clock.
type breakpointFixture struct {
	cluster     *fakeCluster
	session     *testSession
	clock       *fakeClock
	breakpoints debugger.Breakpoints
}

func startWithBreakpoints(t *testing.T, breakpoints ...command.Breakpoint) *breakpointFixture {
	fx := &breakpointFixture{cluster: newFakeCluster(1), clock: newFakeClock()}
	options := fx.cluster.sessionOptions()
	options.DeadMan = breakpointTimeout
	options.Clock = fx.clock.now
	options.Breakpoints = &fx.breakpoints
	options.Engine.TraceCallStacks() // for breakpoints on methods
	fx.session = startSession(t, fx.cluster, options)
	fx.session.waitUntilActive()

	for _, b := range breakpoints {
		if err := fx.breakpoints.Set(command.SetBreakpoint{Breakpoint: b}); err != nil {
			t.Fatalf("setting breakpoint %q: %v", b.When, err)
		}
	}
	return fx
}

func TestBreakpointStopsBeforeMatchingStep(t *testing.T) {
	tests := []struct {
		when     string
		count    int // the first hit that stops
		wantStep command.Pattern
	}{
		{when: "state=OnlinePartition", wantStep: "move partition extra-0 NewPartition"},
		{when: "from=NewReplica broker=1", wantStep: "move replica extra-0@1 NewReplica"},
		{when: "topic=extra read", wantStep: "call get /brokers/topics/extra"},
		{when: "znode~state$ write", wantStep: "call create */state"},
		{when: "request=LeaderAndIsr", wantStep: "send to broker 0 LeaderAndIsr"},
		{when: "event=TopicChange", wantStep: "begin TopicChange"},
		{when: "method=onNewPartitionCreation", wantStep: "new partition creation callback"},

		// The first hit is the partition's own move to NewPartition.
		{when: "partition=extra-0", count: 2, wantStep: "move replica extra-0@0 NonExistentReplica"},
		// The first call moves the replicas to NewReplica, and the second moves them on to OnlineReplica.
		{when: "method=ZkReplicaStateMachine.doHandleStateChanges", count: 2, wantStep: "move replica extra-0@0 NewReplica"},
	}
	for _, tt := range tests {
		t.Run(tt.when, func(t *testing.T) {
			// Breakpoints 1 and 2 match the event's first step, but must not stop there.
			fx := startWithBreakpoints(t,
				command.Breakpoint{When: "begin", Off: true},
				command.Breakpoint{When: "event=TopicChange begin", LogOnly: true},
				command.Breakpoint{When: tt.when, Count: tt.count},
			)

			fx.cluster.createTopics("extra")

			f := fx.session.waitFor("a stop at the breakpoint", isPausedAtStep)
			if !isAtStep(&f, tt.wantStep) {
				t.Errorf("stopped at %q, want %q", f.PendingStep, tt.wantStep)
			}
			checkEqual(t, "stop reason", f.Pause.Reason, "breakpoint 3: "+tt.when)
			if want := "breakpoint 2, hit 1: begin TopicChange"; !historyHasRemark(&f, want) {
				t.Errorf("the history lacks the remark %q", want)
			}
		})
	}
}

// Neither slow motion nor a breakpoint may delay the controller indefinitely.
func TestTimeoutEndsSlowMotionAndDisablesBreakpoints(t *testing.T) {
	fx := startWithBreakpoints(t, command.Breakpoint{When: "state=OnlineReplica"})
	fx.slowDown()
	fx.cluster.createTopics("extra")

	// The first transition, to NewPartition, has no earlier one to wait for. These follow it.
	fx.waitOutDelayBefore("extra-0@0 NonExistentReplica")
	fx.waitOutDelayBefore("extra-0@1 NonExistentReplica")
	fx.waitOutDelayBefore("extra-0@2 NonExistentReplica")
	fx.waitOutDelayBefore("-> OnlinePartition")
	fx.session.waitFor("a stop at the breakpoint", isPausedAtStep)

	fx.clock.advance(breakpointTimeout)

	f := fx.session.waitFor("the event to finish", isIdle)
	checkEqual(t, "pace after the timeout", f.Pace, fullSpeedPace)
	if b := fx.breakpoints.List()[0]; !b.Off {
		t.Errorf("got breakpoint %+v after the timeout, want it off", b)
	}
}

// transitionsPerSecond is the fastest slow motion, one notch below full speed.
const transitionsPerSecond = 20

// slowDown goes one notch below full speed, and lets enough time pass that the next transition is due at once.
func (fx *breakpointFixture) slowDown() {
	fx.session.Submit(command.WithoutReply(command.ChangePace{Slower: true}))
	fx.session.waitFor("slow motion", func(f *frame.Frame) bool { return f.Pace == transitionsPerSecond })
	fx.clock.advance(time.Second)
}

// waitOutDelayBefore waits until slow motion delays a transition, and then advances the clock until it is due.
func (fx *breakpointFixture) waitOutDelayBefore(transition command.Pattern) {
	fx.session.waitFor("a delay before "+string(transition), func(f *frame.Frame) bool {
		hasTimeLimit := f.Pause.ContinuesAt > 0
		return isAtStep(f, transition) && f.Run == frame.Running && hasTimeLimit
	})
	fx.clock.advance(time.Second / transitionsPerSecond)
}

func TestBreakpointsAreSaved(t *testing.T) {
	file := filepath.Join(t.TempDir(), "lab", "breakpoints.json")
	var saved, loaded debugger.Breakpoints
	if err := saved.PersistTo(file); err != nil {
		t.Fatal(err)
	}
	breakpoint := command.Breakpoint{When: "broker<3", Count: 2, LogOnly: true}
	if err := saved.Set(command.SetBreakpoint{Breakpoint: breakpoint}); err != nil {
		t.Fatal(err)
	}

	// PersistTo begins by loading what the file already holds.
	if err := loaded.PersistTo(file); err != nil {
		t.Fatal(err)
	}

	breakpoint.ID = 1 // assigned by Set
	if got, want := loaded.List(), []command.Breakpoint{breakpoint}; !slices.Equal(got, want) {
		t.Errorf("loaded %+v, want %+v", got, want)
	}
}

func TestBreakpointOnUnknownFieldIsRejected(t *testing.T) {
	if err := setBreakpoint(new(debugger.Breakpoints), "colour=red"); err == nil {
		t.Error("a breakpoint on an unknown field was accepted, want an error")
	}
}

func TestBreakpointThatCannotMatchIsRejected(t *testing.T) {
	tests := []struct{ when, wantErr string }{
		{"state=Offline", "try OfflinePartition, OfflineReplica"},
		{"from:onlime", "try OnlinePartition"},
		{"event=BrokerChanged", "try BrokerChange"},
		{"request!=StopReplicas", "try StopReplica"},
		{"finding=offline-partitions", "try offline-partition"},
		{"method=onPratitionDeletion", "try onPartitionDeletion"},
		{"method=KafkaController.onPartitionDeletion", "try onPartitionDeletion"},
		{"method=KafkaController.isActive", "cannot stop at"},
	}
	for _, tt := range tests {
		t.Run(tt.when, func(t *testing.T) {
			checkErrorContains(t, setBreakpoint(new(debugger.Breakpoints), tt.when), tt.wantErr)
		})
	}
}

func TestBreakpointThatCanMatchIsAccepted(t *testing.T) {
	conditions := []string{
		"method=leaderForOffline",
		"method=handleStateChanges(NewReplica)",
		"state:offline",      // part of a name
		"event=brokerchange", // in another case
		"request~^Stop",      // a regular expression
		"topic=later",        // a topic that may be created later
	}
	for _, when := range conditions {
		if err := setBreakpoint(new(debugger.Breakpoints), when); err != nil {
			t.Errorf("breakpoint %q: got error %v, want none", when, err)
		}
	}
}

// A recording without call stacks can't support breakpoints on methods. RefuseMethods reports any that exist,
// and makes Set reject new ones.
func TestMethodBreakpointsNeedStacks(t *testing.T) {
	var breakpoints debugger.Breakpoints
	if err := setBreakpoint(&breakpoints, "method=elect"); err != nil {
		t.Fatal(err)
	}

	if err := breakpoints.RefuseMethods(); !errors.Is(err, query.ErrNoStacks) {
		t.Errorf("RefuseMethods with a method breakpoint: got error %v, want ErrNoStacks", err)
	}

	// A method counts even as one of two alternatives. The other, "bad", matches any failure.
	if err := setBreakpoint(&breakpoints, "bad or method:elect"); !errors.Is(err, query.ErrNoStacks) {
		t.Errorf("setting a new method breakpoint: got error %v, want ErrNoStacks", err)
	}

	// The existing breakpoint can still be removed.
	existing := breakpoints.List()[0]
	if err := breakpoints.Set(command.SetBreakpoint{Breakpoint: existing, Remove: true}); err != nil {
		t.Errorf("removing the method breakpoint: %v", err)
	}
}

// In quotes, method=elect is only text to search for, which needs no call stacks.
func TestQuotedTextIsNotMethodBreakpoint(t *testing.T) {
	var breakpoints debugger.Breakpoints
	if err := breakpoints.RefuseMethods(); err != nil {
		t.Fatal(err)
	}

	if err := setBreakpoint(&breakpoints, `method=elect`); !errors.Is(err, query.ErrNoStacks) {
		t.Errorf("without quotes: got error %v, want ErrNoStacks", err)
	}
	if err := setBreakpoint(&breakpoints, `"a method=elect"`); err != nil {
		t.Errorf("with quotes: got error %v, want none", err)
	}
}

func TestBreakpointsFileIsNotMisread(t *testing.T) {
	wantErrByText := map[string]string{
		`[{"id":1,"id":2}]`:                  `"id" appears twice`,
		`[{"when":"write","count":null}]`:    `"0.count" cannot be null`,
		`[{"when":"write","log-only":true}]`: `unknown field "log-only"`,
		"[{\"when\":\"write\"},\n]":          "line 2 is not valid JSON",
		`[{"when":"write"},{"when":""}]`:     "breakpoint 2: a breakpoint needs a condition",
		"[{\"when\":\"topic=ord\xe4rs\"}]":   "another encoding",
	}
	for text, wantErr := range wantErrByText {
		file := filepath.Join(t.TempDir(), "breakpoints.json")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		var breakpoints debugger.Breakpoints
		err := breakpoints.PersistTo(file)

		if err == nil || !strings.Contains(err.Error(), wantErr) {
			t.Errorf("%q: got the error %v, want one with %s", text, err, wantErr)
		}
	}
}

package debugger_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/internal/query"
	"kstate/model"
)

func stopping(t *testing.T, list ...model.Breakpoint) (*fakeCluster, *testSession, *atomic.Int64, *debugger.Breakpoints) {
	o, clock, table := newFakeCluster(1), &atomic.Int64{}, &debugger.Breakpoints{}
	clock.Store(1_000_000)
	options := o.sessionOptions()
	options.DeadMan, options.Clock, options.Breakpoints = 20*time.Second, clock.Load, table
	options.Engine.TraceOrigins()
	f := startSession(t, o, options)
	f.waitFor("the controller is up", func(x *model.Frame) bool { return isActiveAndIdle(x) && idle(x) })
	for _, b := range list {
		if err := table.Set(model.SetBreakpoint{Breakpoint: b}); err != nil {
			t.Fatal(err)
		}
	}
	return o, f, clock, table
}

func TestBreakpointsStopBeforeTheirStep(t *testing.T) {
	for b, want := range map[model.Breakpoint]model.Pattern{
		{When: "state=OnlinePartition"}:                                       "move partition late-0 NewPartition",
		{When: "from=NewReplica broker=1"}:                                    "move replica late-0@1 NewReplica",
		{When: "partition=late-0", Count: 2}:                                  "move replica late-0@0 NonExistentReplica",
		{When: "topic=late read"}:                                             "call get /brokers/topics/late",
		{When: "znode~state$ write"}:                                          "call create */state",
		{When: "request=LeaderAndIsr"}:                                        "send to broker 0 LeaderAndIsr",
		{When: "event=TopicChange"}:                                           "begin TopicChange",
		{When: "method=onNewPartitionCreation"}:                               "new partition creation callback",
		{When: "method=ZkReplicaStateMachine.doHandleStateChanges", Count: 2}: "move replica late-0@0 NewReplica",
	} {
		o, f, _, _ := stopping(t, model.Breakpoint{When: "begin", Off: true}, model.Breakpoint{When: "event=TopicChange begin", LogOnly: true}, b)
		o.change(func() { o.createTopicLocked("late") })
		x := f.waitFor("it stops", isPausedAtStep)
		if !want.In(x.At.String()) || x.StopReason != "breakpoint 3: "+b.When || !hasRemark(&x, "breakpoint 2, hit 1: begin TopicChange") {
			t.Errorf("%s stops at %s, because of %s", b.When, x.At, x.StopReason)
		}
	}
}

// Neither slow motion nor breakpoints can hold a cluster's controller for good.
func TestPaceAndTheDeadMan(t *testing.T) {
	o, f, clock, table := stopping(t, model.Breakpoint{When: "state=OnlineReplica"})
	f.Do(model.ChangePace{Slower: true})
	f.waitFor("the pace", func(x *model.Frame) bool { return x.Pace == 20 })
	clock.Add(1000)
	o.change(func() { o.createTopicLocked("late") })
	for _, next := range []model.Pattern{"@0 NonExistent", "@1 NonExistent", "@2 NonExistent", "-> OnlinePartition"} {
		f.waitFor("it waits before "+string(next), func(x *model.Frame) bool {
			return x.At != nil && next.In(x.At.String()) && x.Run == model.Running && x.ContinuesAt > 0
		})
		clock.Add(50)
	}
	f.waitFor("the breakpoint", isPausedAtStep)
	clock.Add(20_000)
	if x := f.waitFor("it goes on", idle); x.Pace != 0 || !table.List()[0].Off {
		t.Errorf("pace %d, %+v", x.Pace, table.List())
	}
}

func TestBreakpointsAreSaved(t *testing.T) {
	file, want := filepath.Join(t.TempDir(), "lab", "breakpoints.json"), model.Breakpoint{When: "broker<3", Count: 2, LogOnly: true}
	var first, second debugger.Breakpoints
	err := errors.Join(first.PersistTo(file), first.Set(model.SetBreakpoint{Breakpoint: want}), second.PersistTo(file))
	if want.ID = 1; err != nil || !slices.Equal(second.List(), []model.Breakpoint{want}) {
		t.Errorf("%+v, %v", second.List(), err)
	}
	if first.Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: "colour=red"}}) == nil {
		t.Error("an unknown field is accepted")
	}
}

func TestABreakpointThatCouldNeverStopIsRefused(t *testing.T) {
	for when, advice := range map[string]string{
		"state=Offline": "try OfflinePartition, OfflineReplica", "from:onlime": "try OnlinePartition", "event=BrokerChanged": "try BrokerChange",
		"request!=StopReplicas": "try StopReplica", "finding=offline-partitions": "try offline-partition",
		"method=onPratitionDeletion": "try onPartitionDeletion", "method=KafkaController.onPartitionDeletion": "try onPartitionDeletion",
		"method=KafkaController.isActive": "cannot stop at", "method=leaderForOffline": "<nil>", "method=handleStateChanges(NewReplica)": "<nil>",
		"state:offline": "<nil>", "event=brokerchange": "<nil>", "request~^Stop": "<nil>", "topic=later": "<nil>",
	} {
		if err := new(debugger.Breakpoints).Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: when}}); !strings.Contains(fmt.Sprint(err), advice) {
			t.Errorf("%s: %v, want %s", when, err, advice)
		}
	}
}

// hasRemark reports whether an input in the history, or a notice, contains a text.
func hasRemark(f *model.Frame, text string) bool {
	for i := range f.History.N {
		if in := f.History.At(i).Input; in != nil && strings.Contains(in.String(), text) {
			return true
		}
	}
	return slices.ContainsFunc(f.Notices, func(n model.Notice) bool { return strings.Contains(n.Text, text) })
}

func TestMethodBreakpointsNeedStacks(t *testing.T) {
	var table debugger.Breakpoints
	set := func(when string) error {
		return table.Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: when}})
	}
	if err := set("method=elect"); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{table.RefuseMethods(), set("bad or method:elect")} {
		if !errors.Is(err, query.ErrNoStacks) {
			t.Errorf("a method without stacks: %v", err)
		}
	}
	removal := model.SetBreakpoint{Breakpoint: table.List()[0], Remove: true}
	if err := errors.Join(table.Set(removal), set(`"a method=elect"`)); err != nil {
		t.Error(err)
	}
}

func TestBreakpointInATakeoverWaitsForTheBrokersChannels(t *testing.T) {
	scripts{
		"before the brokers are read": {breakAt(`"registering handlers"`), expireSession, wantPausedAtStep, wantAtStep("currently active brokers")},
	}.run(t, model.ControlMode)
}

package analysis_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A Poller queries the brokers in rounds. In these tests there is one broker, a round takes a second, and the
// poller rests for at least five seconds between rounds. Time is simulated by synctest.

// A fakeBroker responds to the poller as broker 1.
type fakeBroker struct {
	mu        sync.Mutex
	response  state.BrokerAnswer
	err       error
	bytesSent int64

	timesForgotten int
	lastSeen       []model.Broker // from the latest round's snapshot
}

func (b *fakeBroker) Ask(
	_ context.Context, snap *state.Snapshot, _ *state.Cluster, _ probe.Read,
) (state.BrokerAnswers, error) {
	start := time.Now().UnixMilli()
	time.Sleep(time.Second)

	b.mu.Lock()
	defer b.mu.Unlock()
	b.lastSeen = snap.LastSeen
	b.bytesSent += b.response.Traffic
	if b.err != nil {
		return state.BrokerAnswers{}, b.err
	}
	return state.BrokerAnswers{At: start, Brokers: map[int32]*state.BrokerAnswer{1: new(b.response)}}, nil
}

func (b *fakeBroker) Forget() { b.update(func() { b.timesForgotten++ }) }

// update calls f with the broker locked.
func (b *fakeBroker) update(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

func (b *fakeBroker) totalBytes() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.bytesSent
}

// The initial state of a poller.
const (
	switchedOn  = true
	switchedOff = false
)

// startPoller runs a poller until the test ends. It must be called within a synctest bubble.
func startPoller(t *testing.T, on bool) (*analysis.Poller, *fakeBroker) {
	broker := &fakeBroker{response: state.BrokerAnswer{Contact: state.Answered, Traffic: 1000}}
	poller := analysis.NewPoller(broker, 5*time.Second, on)
	noZnodes := func() (*state.Snapshot, error) { return state.NewSnapshot(""), nil }

	var running sync.WaitGroup
	running.Go(func() { poller.Run(t.Context(), noZnodes) })
	t.Cleanup(running.Wait)
	return poller, broker
}

func TestPollerQueriesOnlyWhileSwitchedOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poller, broker := startPoller(t, switchedOff)
		time.Sleep(time.Minute)
		checkEqual(t, "bytes transferred while off", broker.totalBytes(), 0)

		poller.Switch(true)
		time.Sleep(2 * time.Second)
		checkEqual(t, "has responses after switching on", poller.Answers().Asked(), true)

		time.Sleep(4500 * time.Millisecond) // into the middle of the second round
		poller.Switch(false)
		time.Sleep(time.Minute)
		checkEqual(t, "has responses after switching off", poller.Answers().Asked(), false)
	})
}

// The operator turns the queries on again after correcting a login or an ACL.
func TestPollerRetriesRefusalsOnlyWhenSwitchedOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poller, broker := startPoller(t, switchedOn)
		time.Sleep(time.Minute)
		broker.update(func() { checkEqual(t, "retries while it runs", broker.timesForgotten, 0) })

		poller.Switch(false)
		poller.Switch(true)
		time.Sleep(time.Minute)
		broker.update(func() { checkEqual(t, "retries after switching on", broker.timesForgotten, 1) })
	})
}

// The limit holds even if an impatient operator keeps switching the poller on.
func TestPollerLimitsTrafficPerBroker(t *testing.T) {
	const (
		testSeconds         = 3600
		limitBytesPerSecond = 100_000
		minRounds           = 10
	)
	for _, bytesPerRound := range []int64{1000, 400_000, 700_000, 12_000_000} {
		t.Run(fmt.Sprint(bytesPerRound, " bytes per round"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				poller, broker := startPoller(t, switchedOff)
				broker.update(func() { broker.response.Traffic = bytesPerRound })

				for range testSeconds / 2 {
					poller.Switch(true)
					time.Sleep(2 * time.Second)
				}

				total := broker.totalBytes()
				if rate := total / testSeconds; rate >= limitBytesPerSecond {
					t.Errorf("got %d bytes per second, want less than %d", rate, limitBytesPerSecond)
				}
				if rounds := total / bytesPerRound; rounds < minRounds {
					t.Errorf("got %d rounds in an hour, want at least %d", rounds, minRounds)
				}
			})
		})
	}
}

// While the controller is paused within an event, a broker's metadata is bound to differ from ZooKeeper.
// The poller must not report that as stale, but must still report unrelated problems.
func TestPollerIgnoresStaleMetadataDuringPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poller, broker := startPoller(t, switchedOn)
		connected := frame.Connection{Connected: true}

		poller.See(&frame.Frame{Mode: frame.LabMode, Connection: connected, Run: frame.Paused, Event: &model.QueuedEvent{}})
		broker.update(func() {
			broker.response.Stale = []state.ReportedPartition{{}}
			broker.response.Dirs = []state.LogDir{{Failed: true}}
		})
		time.Sleep(time.Minute)
		response := poller.Answers().Brokers[1]
		if response.Stale != nil {
			t.Errorf("got stale partitions %+v during the pause, want none", response.Stale)
		}
		if response.Dirs == nil {
			t.Error("got no log directories during the pause, want the failed one")
		}

		poller.See(&frame.Frame{Mode: frame.LabMode, Connection: connected, Run: frame.Running})
		time.Sleep(time.Minute)
		if poller.Answers().Brokers[1].Stale == nil {
			t.Error("got no stale partitions after the pause, want one")
		}
	})
}

// Without ZooKeeper the screen is out of date, and newer responses from the brokers wouldn't match it.
func TestPollerStopsWhileZooKeeperIsDisconnected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poller, broker := startPoller(t, switchedOn)
		time.Sleep(2 * time.Second)

		poller.See(&frame.Frame{Mode: frame.ObserveMode, Connection: frame.Connection{Connected: false}})
		broker.update(func() { broker.response.Dirs = []state.LogDir{{Failed: true}} })
		time.Sleep(time.Minute)
		if dirs := poller.Answers().Brokers[1].Dirs; dirs != nil {
			t.Errorf("got log directories %+v while disconnected, want the old response", dirs)
		}

		poller.See(&frame.Frame{Mode: frame.ObserveMode, Connection: frame.Connection{Connected: true}})
		time.Sleep(time.Minute)
		if poller.Answers().Brokers[1].Dirs == nil {
			t.Error("got the old response after reconnecting, want the failed log directory")
		}
	})
}

func TestPollerKeepsUnchangedResponsesUntilQueryFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poller, broker := startPoller(t, switchedOn)
		time.Sleep(2 * time.Second)
		firstRoundAt := poller.Answers().At

		// An identical response doesn't count as new, but the status shows that it was confirmed.
		time.Sleep(time.Minute)
		checkEqual(t, "time of the unchanged responses", poller.Answers().At, firstRoundAt)
		if poller.Status().At == firstRoundAt {
			t.Error("the status still has the time of the first round, want a later one")
		}

		broker.update(func() { broker.err = errors.New("no listener") })
		time.Sleep(time.Minute)
		checkEqual(t, "has responses after a failure", poller.Answers().Asked(), false)
		if got, want := poller.Status().Problem, "no listener"; !strings.Contains(got, want) {
			t.Errorf("got problem %q, want it to contain %q", got, want)
		}
	})
}

// Once the goal of a lab scenario is reached, older responses would contradict the screen.
func TestPollerDiscardsResponsesOnceWhenGoalIsReached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poller, _ := startPoller(t, switchedOn)
		goalReached := &frame.Frame{Scenario: &frame.Scenario{Reached: true}, Connection: frame.Connection{Connected: true}}

		time.Sleep(2 * time.Second)
		poller.See(goalReached)
		checkEqual(t, "has responses when the goal is reached", poller.Answers().Asked(), false)

		time.Sleep(2 * time.Second)
		poller.See(goalReached)
		checkEqual(t, "has responses at a later frame", poller.Answers().Asked(), true)
	})
}

// A broker that has lost its registration may still be running, also if it went while the poller was off.
func TestPollerPassesOnDepartedBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poller, broker := startPoller(t, switchedOff)
		poller.SeeFindings(&finding.Attention{Departed: map[int32]finding.Departure{3: {Broker: model.Broker{ID: 3}}}})

		poller.Switch(true)
		time.Sleep(2 * time.Second)

		broker.update(func() { checkEqual(t, "brokers last seen", model.JoinIDs(model.BrokerIDs(broker.lastSeen)), "3") })
	})
}

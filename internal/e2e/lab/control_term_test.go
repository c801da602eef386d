package lab_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// While kstate is the controller, brokers take it for a broker, and may place replicas of
// automatically created topics on it. This test creates such topics while kstate's term as the
// controller ends in one of four ways. It checks that:
//
//   - kstate leaves no broker registration behind;
//   - if it resigns voluntarily, it first moves its replicas of the topics that existed by then;
//   - it names any replicas that remain on its ID, and the command that repairs them;
//   - its clients never get incomplete metadata.
//
// kstate takes over from the lab's own controller, which is its successor too. The topics come from
// autoTopics (helpers_control_term_test.go).

func TestControlCleansUpWhenTermEnds(t *testing.T) {
	t.Parallel()
	repeats := rounds.Of(1, 6) // more in a sweep (KSTATE_SWEEP=1)
	for seed, tc := range slices.Repeat(allTermCases(), repeats) {
		t.Run(fmt.Sprintf("%d %s paused=%v %s", seed, tc.ending.name, tc.paused, tc.protocol), func(t *testing.T) {
			testEndOfTerm(t, tc, rand.New(rand.NewPCG(uint64(seed), 0)))
		})
	}
}

type termCase struct {
	ending   termEnding
	paused   bool // whether kstate is paused in the middle of creating a topic
	protocol model.InterBrokerProtocol
}

func allTermCases() []termCase {
	var cases []termCase
	for _, protocol := range []model.InterBrokerProtocol{model.IBP_2_8_IV1, model.IBP_3_9_IV0} {
		for _, paused := range []bool{true, false} {
			for _, ending := range termEndings {
				cases = append(cases, termCase{ending: ending, paused: paused, protocol: protocol})
			}
		}
	}
	return cases
}

type termEnding struct {
	name      string
	voluntary bool // kstate resigns by itself, and so has time to move its replicas
	end       func(controllerTerm)
}

var termEndings = []termEnding{
	{name: "quit", voluntary: true, end: func(controllerTerm) {}}, // kstate quits when the dashboard returns
	{name: "signal", voluntary: true, end: endBySignal},
	{name: "expired session", end: endByExpiredSession},
	{name: "controller move", end: endByControllerMove},
}

// A controllerTerm is what an ending acts on.
type controllerTerm struct {
	t          *testing.T
	dash       dashboard
	store      *server.Store // ZooKeeper's data
	topics     *autoTopics
	sendSignal func()
}

// After a signal, kstate must resign even though its dashboard hasn't returned.
func endBySignal(term controllerTerm) {
	term.sendSignal()
	wait.For(term.t, "a successor", func() bool { return currentController(term.store) == labControllerID })
}

func endByExpiredSession(term controllerTerm) {
	stat, _ := term.store.Exists(znode.ControllerPath)
	term.store.Expire(stat.EphemeralOwner)
	waitForCleanupAsStandby(term)
}

func endByControllerMove(term controllerTerm) {
	deleteZnode(term.store, znode.ControllerPath)
	waitForCleanupAsStandby(term)
}

func testEndOfTerm(t *testing.T, tc termCase, random *rand.Rand) {
	cluster := startLab(t)
	store := cluster.store()
	topics := &autoTopics{store: store}

	var output clitest.SharedText
	options := newControlOptions(t, cluster)
	options.TakeOver = true
	options.MinTimeout = clitest.Timeout
	options.Settings.Engine.IBP = tc.protocol
	options.Say = func(line string) { fmt.Fprintln(&output, line) }
	ctx, sendSignal := context.WithCancel(t.Context())
	defer sendSignal()

	// runControl runs kstate with the function in place of its dashboard, and returns when kstate has quit.
	var creating sync.WaitGroup
	var topicsBeforeEnd int32
	err := runControl(ctx, t, options, func(dash dashboard) {
		pollMetadataAndAwaitTakeover(t, dash, listenerAddress(t, output.String()))

		topics.rememberTerm()
		if tc.paused {
			pauseDuringTopicCreation(dash, topics, random)
		}
		creating.Go(topics.createSteadily)

		// End the term at a random moment.
		time.Sleep(time.Duration(random.IntN(20)) * time.Millisecond)
		topicsBeforeEnd = topics.count.Load()
		tc.ending.end(controllerTerm{t: t, dash: dash, store: store, topics: topics, sendSignal: sendSignal})
	})
	creating.Wait()

	if err != nil {
		t.Errorf("control mode failed: %v", err)
	}
	checkNoZnode(t, store, znode.BrokerIDPath(kstateID))
	if tc.ending.voluntary {
		if left := topics.partitionsOnKstate(topicsBeforeEnd); len(left) > 0 {
			t.Errorf("%v still have a replica on kstate's ID; output:\n%s", left, &output)
		}
	}
	checkContains(t, "the output", output.String(), topics.wantInReport()...)
}

// pollMetadataAndAwaitTakeover starts a client that checks kstate's metadata for the rest of the test. It
// waits until kstate is the controller and has responded to that client.
func pollMetadataAndAwaitTakeover(t *testing.T, dash dashboard, addr string) {
	responses := startMetadataPoller(t, addr)
	dash.waitFor("the takeover", func(f *frame.Frame) bool { return f.Controller.Self && labtest.Idle(f) })
	wait.For(t, "a metadata response", func() bool { return responses.Load() > 0 })
}

// listenerAddress returns the address of kstate's listener, as given in its output.
func listenerAddress(t *testing.T, output string) string {
	t.Helper()
	match := regexp.MustCompile(`listening on PLAINTEXT://(\S+)`).FindStringSubmatch(output)
	if match == nil {
		t.Fatalf("kstate printed no listener:\n%s", output)
	}
	return match[1]
}

// pauseDuringTopicCreation leaves the controller paused at a random step of creating one topic, with
// another topic waiting.
func pauseDuringTopicCreation(dash dashboard, topics *autoTopics, random *rand.Rand) {
	dash.Submit(command.WithoutReply(command.Pause{}))
	dash.waitFor("the pause", func(f *frame.Frame) bool { return f.Run == frame.Paused })
	topics.createNext()
	shown := dash.waitFor("the notice about the new topic", func(f *frame.Frame) bool {
		return f.Pause.Urgent == "a new topic is waiting for its first leader"
	})

	for range random.IntN(10) {
		if shown.PendingStep == nil { // the creation has no more steps
			break
		}
		shown = dash.step(shown, model.IOGrain)
	}
	topics.createNext()
}

// waitForCleanupAsStandby waits until kstate, having lost the role, has unregistered and reported the
// replicas that it leaves behind.
func waitForCleanupAsStandby(term controllerTerm) {
	term.dash.waitFor("the cleanup", func(f *frame.Frame) bool {
		switch currentController(term.store) {
		case kstateID: // it has won the next election, so there is nothing to clean up
			return true
		case labControllerID:
			unregistered := !znodeExists(term.store, znode.BrokerIDPath(kstateID))
			namesLeftReplicas := clitest.ContainsAll(term.topics.wantInReport()...)
			return unregistered && namesLeftReplicas(fmt.Sprint(f.Notices))
		default: // the election isn't over
			return false
		}
	})
}

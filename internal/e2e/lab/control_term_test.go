package lab_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/requesttest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// While kstate is the controller, brokers take it for a broker, and may place replicas of
// automatically created topics on it. This test creates such topics while kstate's term as the
// controller ends in one of four ways. It checks that:
//
//   - kstate leaves no broker registration behind;
//   - if it resigns voluntarily, it first moves its replicas of the topics that existed by then;
//   - it names any replicas that remain on its ID, and the command that repairs them;
//   - its clients never get incomplete metadata.

type termEnding string

const (
	byQuitting       termEnding = "quit"
	bySignal         termEnding = "signal"
	byExpiredSession termEnding = "expired session"
	byControllerMove termEnding = "controller move"
)

func TestControlCleansUpWhenTermEnds(t *testing.T) {
	t.Parallel()
	endings := []termEnding{byQuitting, bySignal, byExpiredSession, byControllerMove}
	protocols := []model.InterBrokerProtocol{model.IBP_2_8_IV1, model.IBP_3_9_IV0}

	// Every 16 seeds cover all combinations.
	for seed := range rounds.Of(16, 96) {
		ending := endings[seed%4]
		paused := seed/4%2 == 0
		protocol := protocols[seed/8%2]
		t.Run(fmt.Sprintf("%d %s paused=%v %s", seed, ending, paused, protocol), func(t *testing.T) {
			testEndOfTerm(t, rand.New(rand.NewPCG(uint64(seed), 0)), ending, paused, protocol)
		})
	}
}

func testEndOfTerm(t *testing.T, random *rand.Rand, ending termEnding, paused bool, protocol model.InterBrokerProtocol) {
	cluster := startLab(t)
	store := cluster.store()
	topics := &autoTopics{store: store}
	var output clitest.SharedText
	options := newControlOptions(t, cluster)
	options.TakeOver = true
	options.MinTimeout = clitest.Timeout
	options.Settings.Engine.IBP = protocol
	options.Say = func(line string) { fmt.Fprintln(&output, line) }
	ctx, sendSignal := context.WithCancel(t.Context())
	defer sendSignal()

	var creating sync.WaitGroup
	var mustBeRepaired int32 // the number of topics that existed when kstate was told to resign
	err := runControl(ctx, t, options, func(dash dashboard) {
		_, rest, _ := strings.Cut(output.String(), "listening on PLAINTEXT://")
		responses := startMetadataPoller(t, strings.Fields(rest)[0])
		dash.waitFor("the takeover", func(f *model.Frame) bool { return f.Controller.Self && labtest.Idle(f) })
		wait.For(t, "a metadata response", func() bool { return responses.Load() > 0 })

		// Create topics until kstate has a successor.
		epochStat, _ := store.Exists(model.ControllerEpochPath)
		topics.epochVersion = epochStat.Version
		if paused {
			pauseDuringTopicCreation(dash, topics, random)
		}
		creating.Go(func() {
			for range 40 {
				topics.createNext()
				time.Sleep(time.Millisecond)
			}
		})

		// End the term at a random moment.
		time.Sleep(time.Duration(random.IntN(20)) * time.Millisecond)
		switch ending {
		case byQuitting: // kstate quits when this function returns
			mustBeRepaired = topics.count.Load()
		case bySignal: // kstate must resign even though its dashboard doesn't return
			mustBeRepaired = topics.count.Load()
			sendSignal()
			wait.For(t, "a successor", func() bool { return currentController(store) == labControllerID })
		case byExpiredSession:
			controllerStat, _ := store.Exists(model.ControllerPath)
			store.Expire(controllerStat.EphemeralOwner)
			waitForCleanupAsStandby(dash, topics)
		case byControllerMove:
			deleteZnode(store, model.ControllerPath)
			waitForCleanupAsStandby(dash, topics)
		}
	})
	creating.Wait()

	if err != nil {
		t.Errorf("control mode failed: %v", err)
	}
	checkNoZnode(t, store, model.BrokerIDPath(kstateID))
	if left := topics.partitionsOnKstate(mustBeRepaired); len(left) > 0 {
		t.Errorf("%v still have a replica on kstate's ID; output:\n%s", left, &output)
	}
	checkContains(t, "the output", output.String(), topics.wantInReport()...)
}

// pauseDuringTopicCreation leaves the controller paused at a random step of creating one topic, with
// another topic waiting.
func pauseDuringTopicCreation(dash dashboard, topics *autoTopics, random *rand.Rand) {
	dash.Do(model.Pause{})
	dash.waitFor("the pause", func(f *model.Frame) bool { return f.Run == model.Paused })
	topics.createNext()
	frame := dash.waitFor("the notice about the new topic", func(f *model.Frame) bool {
		return f.Urgent == "a new topic is waiting for its first leader"
	})
	for steps := random.IntN(10); steps > 0 && frame.At != nil; steps-- {
		frame = dash.step(frame, model.IOGrain)
	}
	topics.createNext()
}

// waitForCleanupAsStandby waits until kstate, having lost the role, has unregistered and reported the
// replicas that it leaves behind. If it wins the next election, there is nothing to wait for.
func waitForCleanupAsStandby(dash dashboard, topics *autoTopics) {
	dash.waitFor("the cleanup", func(f *model.Frame) bool {
		controller := currentController(topics.store)
		if controller != labControllerID {
			return controller == kstateID
		}
		if znodeExists(topics.store, model.BrokerIDPath(kstateID)) {
			return false
		}
		notices := fmt.Sprint(f.Notices)
		for _, phrase := range topics.wantInReport() {
			if !strings.Contains(notices, phrase) {
				return false
			}
		}
		return true
	})
}

// autoTopics creates topics as brokers would while kstate is the controller. Each has one partition,
// with one replica on a real broker and one on kstate's ID.
type autoTopics struct {
	store        *server.Store
	epochVersion int32        // the version of /controller_epoch during kstate's term
	count        atomic.Int32 // attempts so far
}

func autoTopicName(n int32) string { return fmt.Sprintf("auto%03d", n) }

// createNext creates the next topic, unless kstate already has a successor.
func (a *autoTopics) createNext() {
	n := a.count.Load()
	topicID := byte(n + 10)
	replicas := []int32{1 + n%3, kstateID}
	a.store.Multi(noSession, []server.Op{
		server.Check(model.ControllerEpochPath, a.epochVersion),
		server.Create(model.TopicPath(autoTopicName(n)), requesttest.TopicZnode(topicID, replicas), server.Persistent),
	})
	a.count.Add(1)
}

// partitionsOnKstate returns the partitions of the first count topics with a replica on kstate's ID.
func (a *autoTopics) partitionsOnKstate(count int32) []string {
	var partitions []string
	for n := range count {
		path := model.TopicPath(autoTopicName(n))
		data, _, _ := a.store.Get(path)
		topic, _, _ := model.DecodeTopic(path, data)
		if len(topic.Partitions) > 0 && slices.Contains(topic.Partitions[0].Replicas, kstateID) {
			partitions = append(partitions, autoTopicName(n)+"-0")
		}
	}
	return partitions
}

// wantInReport returns the phrases that kstate must print about the replicas left on its ID, if any.
func (a *autoTopics) wantInReport() []string {
	left := a.partitionsOnKstate(a.count.Load())
	if len(left) == 0 {
		return nil
	}
	return append(left, "kstate reassign --replace-broker 1001")
}

// startMetadataPoller requests metadata from kstate until the test ends, and checks that each response
// is complete. It returns a counter of the responses.
func startMetadataPoller(t *testing.T, addr string) *atomic.Int32 {
	client, err := kgo.NewClient(kgo.SeedBrokers(addr))
	if err != nil {
		t.Fatal(err)
	}
	var responses atomic.Int32
	var polling sync.WaitGroup
	t.Cleanup(polling.Wait)

	polling.Go(func() {
		defer client.Close()
		for t.Context().Err() == nil {
			metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), client.SeedBrokers()[0])
			if err == nil {
				responses.Add(1)
				if len(metadata.Brokers) != 4 || len(metadata.Topics) < 3 {
					t.Errorf("got metadata with the brokers %v and %d topics, want 3 brokers and kstate, and at least 3 topics",
						metadata.Brokers, len(metadata.Topics))
					return
				}
			}
			time.Sleep(2 * time.Millisecond)
		}
	})
	return &responses
}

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

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/requesttest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// The controller of a lab stands for Kafka's, and kstate borrows its role.
const labController, borrower = 1000, 1001

type termEnding string

const (
	byQuitting       termEnding = "quit"
	bySignal         termEnding = "signal"
	byExpiredSession termEnding = "expired session"
	byControllerMove termEnding = "controller move"
)

// borrowedLab is a lab whose brokers create topics while kstate is the controller.
type borrowedLab struct {
	store   *server.Store
	term    int32        // the version of /controller_epoch in kstate's term
	created atomic.Int32 // topics so far
}

func autoTopic(n int32) string { return fmt.Sprintf("auto%03d", n) }

func controllerIn(store *server.Store) int32 {
	data, _, _ := store.Get(model.ControllerPath)
	id, present, _ := model.DecodeController(model.ControllerPath, data)
	if !present {
		return model.NoBroker
	}
	return id
}

// createTopic counts kstate as a broker, as brokers do until there is a successor.
func (b *borrowedLab) createTopic() {
	n := b.created.Load()
	path := model.TopicPath(autoTopic(n))
	b.store.Multi(0, []server.Op{server.Check(model.ControllerEpochPath, b.term),
		server.Create(path, requesttest.TopicZnode(byte(n+10), []int32{1 + n%3, borrower}), 0)})
	b.created.Add(1)
}

// leftovers are the partitions of the first topics that have a replica on kstate's id.
func (b *borrowedLab) leftovers(topics int32) (names []string) {
	for n := range topics {
		data, _, _ := b.store.Get(model.TopicPath(autoTopic(n)))
		a, _, _ := model.DecodeTopic(model.TopicPath(autoTopic(n)), data)
		if len(a.Partitions) > 0 && slices.Contains(a.Partitions[0].Replicas, borrower) {
			names = append(names, autoTopic(n)+"-0")
		}
	}
	return names
}

func (b *borrowedLab) namesLeftovers(text string) bool {
	left := b.leftovers(b.created.Load())
	return len(left) == 0 || clitest.Holding(append(left, "kstate reassign --replace-broker 1001")...)(text)
}

func (b *borrowedLab) unregistered() bool {
	_, code := b.store.Exists(model.BrokerIDPath(borrower))
	return code == server.NoNode
}

// pollMetadata is a client of kstate's listener until ctx ends.
func pollMetadata(ctx context.Context, t *testing.T, address string, answers *atomic.Int32) {
	client, err := kgo.NewClient(kgo.SeedBrokers(address))
	if err != nil {
		t.Error(err)
		return
	}
	defer client.Close()
	for ; ctx.Err() == nil; time.Sleep(2 * time.Millisecond) {
		m, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, client.SeedBrokers()[0])
		if err != nil {
			continue
		}
		answers.Add(1)
		if len(m.Brokers) != 4 || len(m.Topics) < 3 {
			t.Errorf("a client is told of the brokers %v and %d topics", m.Brokers, len(m.Topics))
			return
		}
	}
}

// pauseAtRandom holds the controller somewhere in the creation of a topic.
func (b *borrowedLab) pauseAtRandom(d controlDesk, r *rand.Rand) {
	d.Do(model.Pause{})
	d.await("the pause", func(f *model.Frame) bool { return f.Run == model.Paused })
	b.createTopic()
	f := d.await("an urgent topic", func(f *model.Frame) bool { return f.Urgent == "a new topic is waiting for its first leader" })
	for steps := r.IntN(10); steps > 0 && f.At != nil; steps-- {
		d.Do(model.StepBy{Grain: model.IOGrain, Position: f.Position})
		f = d.await("a step", func(next *model.Frame) bool { return next.Position > f.Position && next.Run == model.Paused })
	}
	b.createTopic()
}

// awaitStandby passes at once if kstate wins the next election.
func (b *borrowedLab) awaitStandby(d controlDesk) {
	d.await("the leftovers, and no registration", func(f *model.Frame) bool {
		holder := controllerIn(b.store)
		return holder == borrower || holder == labController && b.unregistered() && b.namesLeftovers(fmt.Sprint(f.Notices))
	})
}

func TestATermEndsWithoutATrace(t *testing.T) {
	t.Parallel()
	endings := []termEnding{byQuitting, bySignal, byExpiredSession, byControllerMove}
	for seed := range rounds.Of(16, 96) {
		ending := endings[seed%len(endings)]
		paused := seed&4 == 0
		protocol := []model.InterBrokerProtocol{model.IBP_2_8_IV1, model.IBP_3_9_IV0}[seed/8%2]
		t.Run(fmt.Sprintf("%d %s paused=%v %s", seed, ending, paused, protocol), func(t *testing.T) {
			endTerm(t, rand.New(rand.NewPCG(uint64(seed), 0)), ending, paused, protocol)
		})
	}
}

func endTerm(t *testing.T, r *rand.Rand, ending termEnding, paused bool, protocol model.InterBrokerProtocol) {
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	b := &borrowedLab{store: l.Cluster().Store()}
	var said clitest.SharedText
	opt := controlOptions(t, l)
	opt.TakeOver = true
	opt.MinTimeout = clitest.Timeout
	opt.Settings.Engine.IBP = protocol
	opt.Say = func(line string) { fmt.Fprintln(&said, line) }
	c, err := app.NewControl(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	var clients, creating sync.WaitGroup
	defer clients.Wait()
	polling, stopPolling := context.WithCancel(t.Context())
	defer stopPolling()
	ctx, signal := context.WithCancel(t.Context())
	defer signal()
	var mustRepair int32
	err = c.Run(ctx, func(_ context.Context, s app.Screen) error {
		d := controlDesk{s, t}
		_, listener, _ := strings.Cut(said.String(), "listening on PLAINTEXT://")
		var answers atomic.Int32
		clients.Go(func() { pollMetadata(polling, t, strings.Fields(listener)[0], &answers) })
		d.await("the term", func(f *model.Frame) bool { return f.Controller.Self && labtest.Idle(f) })
		wait.For(t, "an answer to the client", func() bool { return answers.Load() > 0 })
		epoch, _ := b.store.Exists(model.ControllerEpochPath)
		b.term = epoch.Version
		if paused {
			b.pauseAtRandom(d, r)
		}
		creating.Go(func() {
			for range 40 {
				b.createTopic()
				time.Sleep(time.Millisecond)
			}
		})
		time.Sleep(time.Duration(r.IntN(20)) * time.Millisecond)
		switch ending {
		case byQuitting:
			mustRepair = b.created.Load()
		case bySignal:
			mustRepair = b.created.Load()
			signal()
			wait.For(t, "a successor while the screen hangs", func() bool { return controllerIn(b.store) == labController })
		case byExpiredSession:
			role, _ := b.store.Exists(model.ControllerPath)
			b.store.Expire(role.EphemeralOwner)
			b.awaitStandby(d)
		case byControllerMove:
			b.store.Apply(0, server.Delete(model.ControllerPath, -1))
			b.awaitStandby(d)
		}
		return nil
	})
	creating.Wait()
	if err != nil || !b.unregistered() {
		t.Errorf("%v; unregistered: %v", err, b.unregistered())
	}
	if left := b.leftovers(mustRepair); len(left) > 0 {
		t.Errorf("not repaired: %v\n%s", left, said.String())
	}
	if !b.namesLeftovers(said.String()) {
		t.Errorf("%v are left, but it said:\n%s", b.leftovers(b.created.Load()), said.String())
	}
}

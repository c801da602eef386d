package debugger_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// twin is one of two clusters with the same history, whose controllers are paused at the same step.
type twin struct {
	*logCluster
	t        *testing.T
	random   *rand.Rand
	front    *front
	story    []string
	stopping model.Broker                       // that has asked to shut down
	toggled  map[int32]bool                     // the brokers that have died or returned since the operation began
	before   map[model.TopicPartition]condition // the operation
	deleted  string                             // a topic whose deletion was confirmed
	kept     string                             // that topic, if its deletion was abandoned in time
	unclean  []model.TopicPartition             // for which an unclean election was asked
}

type condition struct {
	harm
	isr []int32
}

func (w *twin) do(what string, change func()) {
	w.story = append(w.story, what)
	w.change(change)
	synctest.Wait()
}

func (w *twin) command(c model.Command) {
	_ = carry(w.t, w.front, c) // a refusal leaves the pause as it is, and the comparison judges that
	synctest.Wait()
}

func (w *twin) look() *model.Frame { return new(look(w.t, w.front)) }

func (w *twin) toggleAny() int32 {
	id := w.random.Int32N(twinBrokers)
	w.toggled[id] = true
	w.do(fmt.Sprintf("broker %d %s", id, map[bool]string{true: "dies", false: "returns"}[w.isUp(id)]), func() { w.toggle(id) })
	return id
}

// newTwin lets brokers come and go, begins an operation, and pauses at one of its steps. All follows from the seed.
func newTwin(t *testing.T, seed uint64) *twin {
	w := &twin{t: t, random: rand.New(rand.NewPCG(seed, 1)), toggled: map[int32]bool{}}
	w.logCluster = newLogCluster(w.random)
	options := w.options()
	options.Mode, options.DeadMan, options.ResumeOnLeaderDeath = model.ControlMode, pauseLimit, w.random.IntN(2) == 0
	options.Znodes = func() model.Znodes {
		w.mu.Lock()
		defer w.mu.Unlock()
		return new(w.store.Znodes())
	}
	w.front = open(t, w.outside, options)
	synctest.Wait()
	for range 2 + w.random.IntN(8) {
		w.change(w.produce)
		w.toggleAny()
		if w.random.IntN(3) == 0 {
			w.do("the followers catch up", w.catchUp)
		}
	}
	w.change(w.produce)
	w.before = map[model.TopicPartition]condition{}
	for _, tp := range w.partitions {
		w.before[tp] = condition{w.harmTo(tp), w.state(tp).ISR}
	}
	clear(w.toggled)
	w.begin()
	grain := []model.Grain{model.EffectGrain, model.IOGrain, model.TransitionGrain}[w.random.IntN(3)]
	for range w.random.IntN(1 + w.random.IntN(1+w.random.IntN(24))) {
		if f := w.look(); f.At != nil && f.Run == model.Paused {
			w.command(model.StepBy{Grain: grain, Position: f.Position})
		}
	}
	w.story = append(w.story, fmt.Sprint("paused at ", w.look().At))
	return w
}

// begin pauses the controller, and gives it something to do.
func (w *twin) begin() {
	tp := w.partitions[w.random.IntN(len(w.partitions))]
	move := model.ReassignmentTarget{TopicPartition: tp, Target: someBrokers(w.random)}
	reassign := func() { w.ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{move}}) }
	const completeMove = 0
	operation := w.random.IntN(9)
	if operation == completeMove {
		w.do(fmt.Sprint("reassign ", tp, " to ", move.Target), reassign)
	}
	if operation == 2 { // so that the preferred replicas are in sync
		w.do("the followers catch up", w.catchUp)
	}
	w.command(model.Pause{})
	switch id := w.random.Int32N(twinBrokers); operation {
	case completeMove:
		w.do("the followers catch up", w.catchUp)
	case 1:
		w.do(fmt.Sprint("reassign ", tp, " to ", move.Target), reassign)
	case 2, 3:
		w.do("preferred election", func() { w.ask(&model.ElectLeaders{Type: model.PreferredElection}) })
	case 4, 5:
		w.unclean = w.partitions
		w.do("unclean election", func() { w.ask(&model.ElectLeaders{Type: model.UncleanElection}) })
	case 6:
		w.deleted = tp.Topic
		w.do("delete "+tp.Topic, func() { w.put(model.DeleteTopicPath(tp.Topic), nil) })
	case 7:
		w.stopping = model.Broker{ID: id, Epoch: w.epochs[id]}
		w.do(fmt.Sprint("shut down broker ", id), func() { w.ask(&model.ControlledShutdown{BrokerID: id, BrokerEpoch: w.epochs[id]}) })
	default:
		w.toggleAny()
	}
}

// disturb lets a few brokers die or return, until the pause ends by itself. It returns them.
func (w *twin) disturb() (ids []int32) {
	for n := 1 + w.random.IntN(3); len(ids) < n && w.look().Run == model.Paused; {
		ids = append(ids, w.toggleAny())
		time.Sleep(time.Second)
		synctest.Wait()
	}
	return ids
}

// ending is a way out of a pause.
type ending struct {
	name string
	key  bool // it takes a current step
	end  func(*twin)
}

var endings = []ending{
	{"the step key", true, func(w *twin) {
		for f := w.look(); f.At != nil && f.Run == model.Paused; f = w.look() {
			w.command(keyFor(f, model.StepBy{Grain: model.EffectGrain, Position: f.Position}))
			time.Sleep(time.Second)
		}
	}},
	{"space", true, func(w *twin) { w.command(keyFor(w.look(), model.Continue{})) }},
	{"abandoning", false, func(w *twin) { w.abandon() }},
	{"the timer", false, func(*twin) {}},
	{"quitting", false, func(w *twin) { _ = w.front.Resign(w.t.Context()) }},
	{"quitting in slow motion", false, func(w *twin) {
		w.command(model.SetPace{Pace: 1})
		_ = w.front.Resign(w.t.Context())
	}},
	{"a move of the controller", false, func(w *twin) {
		w.do("/controller is deleted", func() { w.store.Apply(0, server.Delete(model.ControllerPath, server.AnyVersion)) })
	}},
	{"an expired session", false, func(w *twin) { w.do("the session expires", w.world.Expire) }},
}

// Pause anywhere, let brokers die or return, and end the pause in any way: the cluster is no worse off than one whose
// controller has died at that step.
func TestAPauseIsNoWorseThanACrash(t *testing.T) {
	for seed := range uint64(rounds.Tiered(50, 200, 1500)) {
		for _, ending := range endings {
			var worse []string
			synctest.Test(t, func(t *testing.T) { worse = compareWithCrash(t, seed, ending) })
			if worse != nil {
				t.Errorf("seed %d, ended by %s:\n%s", seed, ending.name, strings.Join(worse, "\n"))
			}
		}
	}
}

// compareWithCrash returns the history of the cluster and its partitions that are worse off, or nil if none is.
func compareWithCrash(t *testing.T, seed uint64, by ending) (worse []string) {
	paused, crashed := newTwin(t, seed), newTwin(t, seed)
	crashed.front.end()
	changes := paused.disturb()
	accepted := paused.acceptedLosses(by.key)
	by.end(paused)
	time.Sleep(3 * pauseLimit) // after a drop by key, the controller is paused again
	synctest.Wait()
	last, err := paused.front.Frame(t.Context()) // it fails once the controller has resigned
	paused.front.end()
	if err != nil || !last.Controller.Self {
		paused.runSuccessor()
	}

	for _, id := range changes {
		crashed.toggle(id)
	}
	crashed.runSuccessor()
	paused.finishShutdown()
	crashed.finishShutdown()

	for _, tp := range paused.partitions {
		got, bound := paused.harmTo(tp), crashed.harmTo(tp)
		losesMore := got.lost > bound.lost && !slices.Contains(accepted, tp)
		staysOffline := got.offline && !bound.offline && got.lost >= bound.lost // or the successor has paid with records
		switch {
		case tp.Topic == paused.kept && !paused.isIntact(tp):
			worse = append(worse, fmt.Sprintf("%s has %+v after its deletion was abandoned", tp, got))
		case tp.Topic != paused.deleted && (losesMore || staysOffline):
			worse = append(worse, fmt.Sprintf("%s has %+v with %+v, and after a crash %+v with %+v", tp, got, paused.state(tp), bound, crashed.state(tp)))
		}
	}
	if worse == nil {
		return nil
	}
	return append(paused.story, worse...)
}

// finishShutdown stops the broker that has asked to, as it would in the end whatever the answer.
func (w *twin) finishShutdown() {
	if b := w.stopping; w.isUp(b.ID) && w.epochs[b.ID] == b.Epoch {
		w.toggle(b.ID)
		w.runSuccessor()
	}
}

// acceptedLosses are the partitions whose unclean election the operator takes by a key, and for which it is still
// the only way to a leader.
func (w *twin) acceptedLosses(byKey bool) (list []model.TopicPartition) {
	w.change(func() {
		for _, tp := range w.unclean {
			if byKey && !slices.ContainsFunc(w.state(tp).ISR, w.isUp) {
				list = append(list, tp)
			}
		}
	})
	return list
}

// keyFor is the command that the screen sends for a key that lets the controller run.
func keyFor(f *model.Frame, c model.Command) model.Command {
	if f.Outdated != nil {
		return model.DropStep{Position: f.Position}
	}
	return c
}

// abandon also holds a deletion to its promise: if it can be abandoned, the topic must have all its records.
func (w *twin) abandon() {
	if r := w.look().Request; r != nil && slices.Contains(r.Withdrawal.Deletions, w.deleted) {
		w.kept = w.deleted
	}
	w.command(model.DropStep{Abandon: true})
}

// isIntact reports whether a partition has its records and a leader. That is expected only if a replica that was in
// sync before the operation has been up ever since.
func (w *twin) isIntact(tp model.TopicPartition) bool {
	before, now := w.before[tp], w.harmTo(tp)
	stayed := func(id int32) bool { return w.isUp(id) && !w.toggled[id] }
	return !slices.ContainsFunc(before.isr, stayed) || now.lost <= before.lost && !now.offline
}

package audit

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// watchedCluster is a copy with a real engine as its controller, a clock, and a dashboard that sees all of it.
// Broker 1 is the controller, and never fails.
type watchedCluster struct {
	t      *testing.T
	random *rand.Rand
	copy   *whatif.Copy
	seen   *state.Snapshot
	now    int64
	diary  []string

	monitor Monitor
	home    *model.Attention
}

func newWatchedCluster(t *testing.T, seed int) *watchedCluster {
	w := &watchedCluster{t: t, random: rand.New(rand.NewPCG(uint64(seed), 126)), seen: state.NewSnapshot(""), now: written}
	w.diary = []string{fmt.Sprint("seed ", seed)}
	c := healthy()
	c.Config.Inferred.Release = model.Release{}.Since(model.IBP_2_8_IV0)
	c.putEphemeral(model.BrokerIDPath(4), registration(4))
	for i := range 4 {
		partitions := fmt.Sprintf(`"0":[%s],"1":[%s]`, w.someReplicas(), w.someReplicas())
		c.assign(fmt.Sprint("topic", i), byte(10+i), partitions)
	}
	w.failOver(c.Snapshot)
	return w
}

func (w *watchedCluster) someReplicas() string {
	var ids []string
	for _, n := range w.random.Perm(4)[:1+w.random.IntN(3)] {
		ids = append(ids, fmt.Sprint(n+1))
	}
	return strings.Join(ids, ",")
}

func (w *watchedCluster) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("%v: %v", w.diary, err)
	}
}

func (w *watchedCluster) failOver(snap *state.Snapshot) {
	var err error
	w.copy, err = whatif.Successor(snap, state.ClusterOf(snap), nil)
	w.check(err)
	w.see(w.copy.Snapshot())
}

// see dates the znodes that have changed, since a copy has no clock.
func (w *watchedCluster) see(snap *state.Snapshot) {
	dated := snap.Fork()
	for z := range snap.All {
		was := w.seen.Znodes.Znode(z.Path).Stat
		z.Stat.Ctime, z.Stat.Mtime = w.now, w.now
		if was.Czxid == z.Stat.Czxid && was.Ctime != 0 {
			z.Stat.Ctime = was.Ctime
		}
		if was.Mzxid == z.Stat.Mzxid && was.Mtime != 0 {
			z.Stat.Mtime = was.Mtime
		}
		dated.Apply(z)
	}
	w.seen = dated
	w.wait(0)
}

func (w *watchedCluster) wait(d time.Duration) {
	w.now += d.Milliseconds()
	frame := &model.Frame{Now: w.now, Mode: model.ObserveMode, Connection: model.Connection{Connected: true}}
	if w.monitor.Check(w.seen, frame) != nil {
		w.home = w.monitor.Try()
	}
}

// blamesController reports whether Home has a finding about the controller, or begins with its move.
func (w *watchedCluster) blamesController() bool {
	kinds := append([]rules.Kind{rules.ControllerNotReacting, rules.BrokerReturnMissed}, rules.ControllerOutOfAction...)
	for c := range w.home.All {
		if slices.Contains(kinds, rules.Kind(c.Kind)) {
			return true
		}
	}
	return w.movesFirst()
}

func (w *watchedCluster) movesFirst() bool {
	for c := range w.home.All {
		if len(c.Fix) > 0 {
			return slices.Contains([]model.RemedyKind{rules.MoveController, rules.DisableUnclean + "+" + rules.MoveController}, c.Fix[0].Kind)
		}
	}
	return false
}

func (w *watchedCluster) expectNoBlame(after ...time.Duration) {
	w.t.Helper()
	for _, d := range after {
		if w.wait(d); w.blamesController() {
			w.t.Fatalf("%v: the controller is blamed after %v more: %q", w.diary, d, w.headlines())
		}
	}
}

func (w *watchedCluster) view() *model.View { return state.ClusterOf(w.seen).View() }

func unregister(id int32) model.Op {
	return model.Op{Kind: model.OpDelete, Path: model.BrokerIDPath(id), Version: -1}
}

func reregister(id int32) model.Op {
	return model.Op{Kind: model.OpCreate, Path: model.BrokerIDPath(id), Data: []byte(registration(id)), Ephemeral: true}
}

// unnoticed shows what has happened before the controller reacts.
func (w *watchedCluster) unnoticed(ops ...model.Op) {
	snap, err := whatif.Written(w.seen, ops)
	w.check(err)
	w.see(snap)
}

// write lets the controller take two seconds to react.
func (w *watchedCluster) write(ops ...model.Op) {
	w.unnoticed(ops...)
	w.expectNoBlame(0, 2*time.Second)
	w.check(w.copy.Write(ops))
	w.see(w.copy.Snapshot())
}

func (w *watchedCluster) change(step model.Change) {
	w.check(w.copy.Change(step))
	w.see(w.copy.Snapshot())
}

// act does one thing to a cluster whose controller works.
func (w *watchedCluster) act() {
	id := 2 + w.random.Int32N(3)
	topic := fmt.Sprint("topic", w.random.IntN(4))
	v := w.view()
	isThere := v.KnowsTopic(topic) && !v.IsQueued(topic)
	action := []string{"kill", "stop", "expire", "pause", "delete", "reassign", "fail over"}[w.random.IntN(7)]
	w.diary = append(w.diary, fmt.Sprint(action, " ", id, " ", topic))
	switch {
	case action == "fail over":
		w.failOver(w.seen)
	case action == "delete" && isThere:
		w.write(model.Op{Kind: model.OpCreate, Path: model.DeleteTopicPath(topic)})
	case action == "reassign" && isThere:
		w.change(model.Change{Do: "reassign", Partitions: json.RawMessage(fmt.Sprintf(`{"%s-0":[%s]}`, topic, w.someReplicas()))})
	case !v.IsLive(id):
		w.write(reregister(id))
	case action == "kill":
		w.write(unregister(id))
	case action == "stop":
		w.change(model.Change{Do: "controlled_shutdown", Broker: id})
		w.write(unregister(id))
	case action == "expire":
		w.write(unregister(id), reregister(id))
	case action == "pause":
		w.write(unregister(id))
		w.rejoinUnregistered(id)
		w.write(reregister(id))
	}
}

// rejoinUnregistered lets a follower that has resumed return to an ISR before it has registered again.
func (w *watchedCluster) rejoinUnregistered(id int32) {
	tp := model.TP("t", 0)
	if p := w.view().Partition(tp); p.IsOnline() && slices.Contains(p.Assignment.Replicas, id) && !slices.Contains(p.ISR(), id) {
		w.change(model.Change{Do: "alter_partition", Broker: p.Leader(), Partition: tp.String(), ISR: append(slices.Clone(p.ISR()), id)})
	}
}

func (w *watchedCluster) actSeveralTimes(n int) {
	for range n {
		w.act()
		w.expectNoBlame(0, 5*time.Second, 10*time.Second)
		if w.random.IntN(2) == 0 {
			w.expectNoBlame(2 * time.Minute)
		}
	}
}

func TestAWorkingControllerIsNeverBlamed(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(10, 40, 300) {
		newWatchedCluster(t, seed).actSeveralTimes(12)
	}
}

// leadership reports whether a broker leads a partition that is not being deleted, and whether a replica could take over.
func (w *watchedCluster) leadership(id int32) (leads, replaceable bool) {
	v := w.view()
	for topic := range v.Topics() {
		for _, p := range topic.Partitions() {
			if p.Leader() == id && !v.IsQueued(topic.Name) {
				leads = true
				replaceable = replaceable || slices.ContainsFunc(model.Without(p.ISR(), []int32{id}), v.IsLive)
			}
		}
	}
	return leads, replaceable
}

func TestAHeldControllerIsFoundAndItsMoveEndsThat(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(10, 40, 300)
	found := 0
	for seed := range seeds {
		w := newWatchedCluster(t, seed)
		w.actSeveralTimes(w.random.IntN(5))
		w.wait(2 * time.Minute)
		id := 2 + w.random.Int32N(3)
		if !w.view().IsLive(id) {
			continue
		}
		leads, replaceable := w.leadership(id)

		w.unnoticed(unregister(id))
		w.expectNoBlame(9 * time.Second)
		if w.wait(2 * time.Second); w.blamesController() != replaceable {
			t.Fatalf("%v: while broker %d is down, blame is not %t: %q", w.diary, id, replaceable, w.headlines())
		}
		w.unnoticed(reregister(id))
		if w.wait(5 * time.Second); w.blamesController() != leads {
			t.Fatalf("%v: after the return of broker %d, blame is not %t: %q", w.diary, id, leads, w.headlines())
		}
		if !leads {
			continue
		}
		found++
		if w.wait(90 * time.Second); w.home.Concerns[0].Kind != string(rules.ControllerNotDraining) || !w.movesFirst() {
			t.Fatalf("%v: 95 s after the return of broker %d: %q", w.diary, id, w.headlines())
		}
		w.failOver(w.seen)
		w.expectNoBlame(0, 5*time.Second, 2*time.Minute)
	}
	if found < seeds/2 {
		t.Errorf("only %d of %d rounds had a controller to find", found, seeds)
	}
}

func (w *watchedCluster) headlines() (list []string) {
	for c := range w.home.All {
		list = append(list, c.Text)
	}
	return list
}

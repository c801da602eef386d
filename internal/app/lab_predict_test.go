package app_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// change is something that happens in the lab, and the same on a copy.
type change struct {
	name   string
	real   func()
	copied model.Change
}

// draw makes up a change that is possible in this situation.
func draw(d *labtest.Lab, r *rand.Rand) change {
	f := d.Frame()
	v := f.View
	live := slices.Clone(v.Live())
	var down []int32
	for id := int32(1); id <= 4; id++ {
		if !slices.Contains(live, id) {
			down = append(down, id)
		}
	}
	var topics []string
	var all []model.TopicPartition
	for t := range v.Topics() {
		if v.IsQueued(t.Name) {
			continue
		}
		topics = append(topics, t.Name)
		for n := range t.Partitions() {
			all = append(all, model.TP(t.Name, n))
		}
	}
	for {
		switch n := r.IntN(8); {
		case n < 2 && len(live) > 1:
			id := live[r.IntN(len(live))]
			return change{fmt.Sprintf("broker %d dies", id), func() { d.Cut(id) }, model.Change{Do: "broker_down", Broker: id}}
		case n < 4 && len(down) > 0:
			id := down[r.IntN(len(down))]
			return change{fmt.Sprintf("broker %d starts", id), func() { d.Back(id) }, model.Change{Do: "broker_up", Broker: id}}
		case n == 4 && len(topics) > 1:
			topic := topics[r.IntN(len(topics))]
			return change{"delete " + topic, func() { d.Do(model.DeleteTopic{Topic: topic}) }, model.Change{Do: "create", Path: model.DeleteTopicPath(topic)}}
		case n == 5 && len(all) > 0:
			tp := all[r.IntN(len(all))]
			return change{"elect " + tp.String(), func() {
				d.Ask(model.RunElection{Strategy: model.PreferredStrategy, Scope: model.Scope{Subject: model.Subject{Kind: model.PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}}})
			}, model.Change{Do: "elect", Strategy: "preferred", Partition: tp.String()}}
		case n == 6 && len(all) > 0:
			tp := all[r.IntN(len(all))]
			r.Shuffle(len(live), func(i, j int) { live[i], live[j] = live[j], live[i] })
			target := live[:1+r.IntN(len(live))]
			partitions, _ := json.Marshal(map[string][]int32{tp.String(): target})
			return change{fmt.Sprintf("move %s to %v", tp, target), func() { d.Ask(model.Reassign{TopicPartition: tp, Target: target}) }, model.Change{Do: "reassign", Partitions: partitions}}
		case n == 7:
			move := func() {
				d.Do(model.MoveController{})
				d.Await("the next controller", func(now *model.Frame) bool { return now.View.Epoch > v.Epoch }) // the topics look the same meanwhile
			}
			return change{"move the controller", move, model.Change{Do: "delete", Path: model.ControllerPath}}
		}
	}
}

// picture is what a tree shows of its topics: a line for each partition.
func picture(f *state.Snapshot) string {
	var b strings.Builder
	s := state.ClusterOf(f)
	for t := range s.View().Topics() {
		fmt.Fprintf(&b, "%s, to be deleted: %v\n", t.Name, s.View().IsQueued(t.Name))
		for n, p := range t.Partitions() {
			a := p.Assignment
			fmt.Fprintf(&b, "  %d on %v, adding %v, removing %v", n, a.Replicas, a.Adding, a.Removing)
			if l := p.Leadership; l != nil {
				fmt.Fprintf(&b, ": leader %d, in sync %v", l.Leader, slices.Sorted(slices.Values(l.ISR)))
			}
			b.WriteString("\n")
		}
	}
	return b.String()
}

// What the comparison predicts is what the controller then does.
func TestPredictionsComeTrue(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Of(3, 40)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(seed, 0))
			d := labtest.Start(t, lab.Options{Brokers: 4})
			d.Up()
			for range 6 {
				d.Settled()
				before := state.SnapshotOf(d.Cluster().Store().Znodes(), nil)
				c := draw(d, r)
				now, err := whatif.Adopt(before, state.ClusterOf(before))
				if err != nil {
					t.Fatal(err)
				}
				if err := now.Change(c.copied); err != nil {
					t.Fatalf("%s: %v", c.name, err)
				}
				want := picture(now.Snapshot())
				now.Close()
				c.real()
				have := ""
				holds := func(*model.Frame) bool {
					have = picture(state.SnapshotOf(d.Cluster().Store().Znodes(), nil))
					return have == want
				}
				t.Log(c.name)
				d.Await("that "+c.name+" comes to\n"+want+"from\n"+picture(before), holds)
			}
		})
	}
}

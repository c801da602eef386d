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
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// Package whatif predicts the effect of a change by applying it to a copy of the znodes. This test
// predicts random changes, makes each one in a running lab, and waits until the lab's topics match
// the prediction.
func TestPredictionsComeTrue(t *testing.T) {
	t.Parallel()
	const changesPerSeed = 6
	seeds := rounds.Of(3, 40) // 40 with KSTATE_SWEEP=1
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(seed, 0))
			l := labtest.Start(t, lab.Options{Brokers: predictionBrokers})
			l.AwaitDefaultTopics()

			for range changesPerSeed {
				l.AwaitSettled()
				before := snapshotOf(l)
				change := randomChange(l, r)
				t.Log(change.name)
				want := predictTopics(t, before, change)

				change.applyToLab()

				what := fmt.Sprintf("%q has changed\n%sinto\n%s", change.name, describeTopics(before), want)
				l.Await(what, func(*frame.Frame) bool { return describeTopics(snapshotOf(l)) == want })
			}
		})
	}
}

const predictionBrokers = 4

func snapshotOf(l *labtest.Lab) *state.Snapshot {
	return state.SnapshotOf(l.Cluster().Store().Znodes(), nil)
}

// predictTopics describes the topics that whatif expects after the change.
func predictTopics(t *testing.T, before *state.Snapshot, change labChange) string {
	copied, err := whatif.Adopt(before, state.ClusterOf(before))
	must(t, err)
	defer copied.Close()

	if err := copied.Change(change.forWhatIf); err != nil {
		t.Fatalf("predicting %q: %v", change.name, err)
	}
	return describeTopics(copied.Snapshot())
}

// describeTopics formats a snapshot's topics for comparison, with a line for each partition.
func describeTopics(snap *state.Snapshot) string {
	var text strings.Builder
	view := state.ClusterOf(snap).View()
	for topic := range view.Topics() {
		fmt.Fprintf(&text, "%s, to be deleted: %v\n", topic.Name, view.IsQueued(topic.Name))
		for n, partition := range topic.Partitions() {
			assignment := partition.Assignment
			fmt.Fprintf(&text, "  %d on %v, adding %v, removing %v",
				n, assignment.Replicas, assignment.Adding, assignment.Removing)
			if current := partition.Leadership; current != nil {
				fmt.Fprintf(&text, ": leader %d, in sync %v", current.Leader, slices.Sorted(slices.Values(current.ISR)))
			}
			text.WriteString("\n")
		}
	}
	return text.String()
}

// A labChange is one change in two forms: for whatif, and for the running lab.
//
// The lab's Do fails the test on a warning or an error. Elections and reassignments use Try, which doesn't,
// because the controller may reject a random one. whatif must predict that too.
type labChange struct {
	name       string
	forWhatIf  finding.Change
	applyToLab func()
}

type changeKind int

const (
	brokerDeath changeKind = iota
	brokerStart
	topicDeletion
	preferredElection
	reassignment
	controllerMove
)

// weightedChangeKinds lists a kind twice to make it twice as likely.
var weightedChangeKinds = []changeKind{
	brokerDeath, brokerDeath,
	brokerStart, brokerStart,
	topicDeletion,
	preferredElection,
	reassignment,
	controllerMove,
}

// randomChange returns a change that is possible in the lab's current state.
func randomChange(l *labtest.Lab, r *rand.Rand) labChange {
	view := l.Frame().View
	live := view.Live()
	var dead []int32
	for id := int32(1); id <= predictionBrokers; id++ {
		if !slices.Contains(live, id) {
			dead = append(dead, id)
		}
	}
	topics, partitions := topicsNotBeingDeleted(view)

	// Draw until the kind of change is possible.
	for {
		kind := pickOne(r, weightedChangeKinds)
		if kind == brokerDeath && len(live) <= 1 {
			kind = brokerStart // the last broker must live
		}

		switch {
		case kind == brokerDeath:
			return killBroker(l, pickOne(r, live))
		case kind == brokerStart && len(dead) > 0:
			return startBroker(l, pickOne(r, dead))
		case kind == topicDeletion && len(topics) > 1:
			return deleteTopic(l, pickOne(r, topics))
		case kind == preferredElection && len(partitions) > 0:
			return electPreferred(l, pickOne(r, partitions))
		case kind == reassignment && len(partitions) > 0:
			return reassign(l, pickOne(r, partitions), pickSome(r, live))
		case kind == controllerMove:
			return moveController(l, view.Epoch)
		}
	}
}

func pickOne[T any](r *rand.Rand, choices []T) T { return choices[r.IntN(len(choices))] }

// pickSome returns at least one of the brokers, in random order.
func pickSome(r *rand.Rand, brokers []int32) []int32 {
	shuffled := slices.Clone(brokers)
	r.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	return shuffled[:1+r.IntN(len(shuffled))]
}

func topicsNotBeingDeleted(view *model.View) (topics []string, partitions []model.TopicPartition) {
	for topic := range view.Topics() {
		if view.IsQueued(topic.Name) {
			continue
		}
		topics = append(topics, topic.Name)
		for n := range topic.Partitions() {
			partitions = append(partitions, model.TP(topic.Name, n))
		}
	}
	return topics, partitions
}

func killBroker(l *labtest.Lab, id int32) labChange {
	return labChange{
		name:       fmt.Sprint("kill broker ", id),
		forWhatIf:  finding.Change{Do: "broker_down", Broker: id},
		applyToLab: func() { l.KillAndExpire(id) },
	}
}

func startBroker(l *labtest.Lab, id int32) labChange {
	return labChange{
		name:       fmt.Sprint("start broker ", id),
		forWhatIf:  finding.Change{Do: "broker_up", Broker: id},
		applyToLab: func() { l.RestartBroker(id) },
	}
}

func deleteTopic(l *labtest.Lab, topic string) labChange {
	return labChange{
		name:       "delete " + topic,
		forWhatIf:  finding.Change{Do: "create", Path: znode.DeleteTopicPath(topic)},
		applyToLab: func() { l.Do(command.DeleteTopic{Topic: topic}) },
	}
}

func electPreferred(l *labtest.Lab, tp model.TopicPartition) labChange {
	return labChange{
		name:       "elect " + tp.String(),
		forWhatIf:  finding.Change{Do: "elect", Strategy: "preferred", Partition: tp.String()},
		applyToLab: func() { l.Try(command.RunElection{Strategy: model.PreferredStrategy, Scope: partitionScope(tp)}) },
	}
}

func reassign(l *labtest.Lab, tp model.TopicPartition, target []int32) labChange {
	partitions, _ := json.Marshal(map[string][]int32{tp.String(): target})
	return labChange{
		name:       fmt.Sprintf("reassign %s to %v", tp, target),
		forWhatIf:  finding.Change{Do: "reassign", Partitions: partitions},
		applyToLab: func() { l.Try(command.Reassign{TopicPartition: tp, Target: target}) },
	}
}

func moveController(l *labtest.Lab, oldEpoch int32) labChange {
	return labChange{
		name:      "move the controller",
		forWhatIf: finding.Change{Do: "delete", Path: znode.ControllerPath},
		applyToLab: func() {
			// The topics may match the prediction before the failover, so wait for it here.
			l.Do(command.MoveController{})
			l.Await("the next controller is active", func(f *frame.Frame) bool { return f.View.Epoch > oldEpoch })
		},
	}
}

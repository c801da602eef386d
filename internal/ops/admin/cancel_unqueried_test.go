package admin

import (
	"errors"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/model/znode"
)

var deletionOfT = znodes{znode.DeleteTopicPath("t"): ""}

// everyBroker returns an edit for withBrokerAnswers in which all queries have ended in the same way.
func everyBroker(contact state.Contact) func(*state.BrokerAnswers) {
	return func(answers *state.BrokerAnswers) {
		for id, answer := range answers.Brokers {
			answers.Brokers[id] = &state.BrokerAnswer{Epoch: answer.Epoch, Contact: contact, Err: "no luck"}
		}
	}
}

func TestCancellationBeginsWithALookIfNoBrokerResponds(t *testing.T) {
	clusters := map[string]*state.File{
		"two are registered": testCluster(halfDeletedT, deletionOfT),
		"one is registered":  testCluster(halfDeletedT, deletionOfT, znodes{"/brokers/ids/1": absent}),
	}
	for name, tree := range clusters {
		for _, contact := range []state.Contact{state.Silent, state.Unreachable, state.Rejected, state.NoListener} {
			t.Run(name+", "+string(contact), func(t *testing.T) {
				plan := mustPrepare(t, withBrokerAnswers(tree, everyBroker(contact)), planCancelDeletion("t"))

				checkContains(t, "refusal", plan.Refused(), "First check from another host")
				notes := strings.Join(plan.Notes, "\n")
				for _, step := range []string{
					"from another host", "--zookeeper-only", "only if none serves", "save a copy", "kill -9",
				} {
					var found bool
					if _, notes, found = strings.Cut(notes, step); !found {
						t.Fatalf("%q is missing or out of order:\n%v", step, fullText(plan))
					}
				}
			})
		}
	}
}

func TestNoKillIsAdvisedBeforeTheDeletionHasBegun(t *testing.T) {
	snap := withBrokerAnswers(testCluster(deletionOfT), everyBroker(state.Silent))

	plan := mustPrepare(t, snap, planCancelDeletion("t"))

	notes := strings.Join(plan.Notes, "\n")
	checkContains(t, "notes", notes, "if none serves, --zookeeper-only applies too")
	if strings.Contains(notes, "kill") {
		t.Errorf("got the notes %q, want no kill", notes)
	}
}

// The rescue kills only the topic's brokers, so the others still hang when it repeats the cancellation.
func TestCancellationNeedsNoResponseFromOtherBrokers(t *testing.T) {
	onlyOnBrokers2And3 := znodes{znode.TopicPath("t"): `{"version":1,"partitions":{"0":[2,3],"1":[2,3]}}`}
	tree := testCluster(halfDeletedT, deletionOfT, onlyOnBrokers2And3, znodes{"/brokers/ids/2": absent})

	plan := mustPrepare(t, withBrokerAnswers(tree, everyBroker(state.Silent)), planCancelDeletion("t"))

	if why := plan.Refused(); why != "" {
		t.Errorf("the plan is refused: %s", why)
	}
}

func TestCancellationNeedsTheBrokersEvenIfConfirmed(t *testing.T) {
	for _, failsAtRecheck := range []bool{false, true} {
		change := planCancelDeletion("t")
		rig := prepareOperation(t, testCluster(halfDeletedT, deletionOfT), change)
		rig.admin.Probe = unusableProber
		rig.options.Wrote = func() { t.Error("the cancellation was written") }
		if !failsAtRecheck {
			operation, err := rig.admin.Prepare(change)
			if err != nil {
				t.Fatal(err)
			}
			rig.operation = operation
		}

		err := rig.run()

		_, isUnknown := errors.AsType[*source.UnknownError](err)
		if !errors.Is(err, ErrBrokersUnchecked) || !isUnknown {
			t.Errorf("failing at the recheck: %t: got the error %v, want an unknown result because %v",
				failsAtRecheck, err, ErrBrokersUnchecked)
		}
	}
}

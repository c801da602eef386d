package observe

// These tests change znodes under a running Observer (see live_observer_test.go) and check the
// events that it reports for "kstate watch".

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

func TestUncleanElectionIsReported(t *testing.T) {
	live, events := startWithIdleController(t)
	statePath := znode.TopicPartitionStatePath(model.TP("lossy", 0))
	live.create("/brokers/topics/lossy", `{"version":1,"partitions":{"0":[8,9]}}`)
	live.createFirstPartition("lossy", `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[8]}`)
	events.waitFor(t, "the first state", func(e Event) bool { return e.Path == statePath })

	// Broker 9 was not in the ISR.
	live.set(statePath, `{"controller_epoch":1,"leader":9,"version":1,"leader_epoch":2,"isr":[9]}`)

	election := events.waitFor(t, "the unclean election", func(e Event) bool { return e.Type == UncleanEvent })
	checkEqual(t, "Topic", election.Topic, "lossy")
	checkEqual(t, "Leader", *election.Leader, 9)
	if want := []int32{8}; !slices.Equal(election.ISR, want) {
		t.Errorf("got ISR %v, want the previous ISR %v", election.ISR, want)
	}
}

func TestVanishedDeletionRequestAndLostControllerAreReported(t *testing.T) {
	live, events := startWithIdleController(t)

	// A request that vanishes at once suggests that the controller has deletion disabled.
	live.create(deleteRequestPath, "")
	live.waitForFrame("t is queued for deletion", func(f *frame.Frame) bool { return f.View.IsQueued("t") })
	live.delete(deleteRequestPath)

	dropped := events.waitFor(t, "the dropped request", func(e Event) bool {
		return e.Type == DeletionEvent && e.State == "dropped"
	})
	checkEqual(t, "Topic", dropped.Topic, "t")
	checkEqual(t, "Evidence", dropped.Evidence, "inferred")
	checkContains(t, "Reason", dropped.Reason, "delete.topic.enable")
	live.waitForNotice("deletion of t is dropped")

	// The loss of the controller yields two events and a notice.
	live.delete("/controller")

	events.waitFor(t, "the absent controller", func(e Event) bool {
		return e.Type == ControllerEvent && e.Status == "absent"
	})
	live.waitForFrame("a new notice says that there is no controller", func(f *frame.Frame) bool {
		return hasNotice(f.Notices[1:], "there is no controller") // so did the first one, at startup
	})
	removal := events.waitFor(t, "the deleted znode", func(e Event) bool {
		return e.Type == ZnodeEvent && e.Path == "/controller" && e.What == "deleted"
	})
	if removal.Zxid == 0 {
		t.Errorf("got event %+v, want a zxid", removal)
	}
}

func TestRecreatedTopicIsReported(t *testing.T) {
	live, events := startWithIdleController(t)
	createTopic := func(id model.Uuid) {
		live.create("/brokers/topics/back", string(znode.EncodeTopic(znode.TopicAssignment{ID: id})))
		live.waitForFrame("the topic has ID "+id.String(), func(f *frame.Frame) bool {
			return f.View.KnowsTopic("back") && f.View.Topic("back").ID == id
		})
	}
	oldID := model.Uuid{1, 1}
	newID := model.Uuid{1, 2}

	createTopic(oldID)
	live.delete("/brokers/topics/back")
	createTopic(newID)

	recreated := events.waitFor(t, "the recreated topic", func(e Event) bool { return e.Type == RecreatedEvent })
	checkEqual(t, "Topic", recreated.Topic, "back")
	checkEqual(t, "From", recreated.From, oldID.String())
	checkEqual(t, "To", recreated.To, newID.String())
	live.checkNotice("back was deleted and recreated", oldID.String(), newID.String())
}

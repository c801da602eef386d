package observe

// These tests check that a running Observer (see live_observer_test.go) publishes what the shadow
// infers about the controller's state machines. The tests make the controller's writes themselves.

import (
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/frame"
)

// failBroker2 removes broker 2 and writes what a controller would: broker 1 takes over t-1, and
// the ISR of t-0 shrinks.
func failBroker2(live *liveObserver) {
	live.t.Helper()
	live.delete(broker2Path)
	live.set(state1Path, ledByBroker1Alone)
	live.set(state0Path, ledByBroker1Alone)
}

func TestTransitionsReachEventsFramesAndHistory(t *testing.T) {
	live, events := startWithIdleController(t)
	live.waitForFrame("the controller is followed", func(f *frame.Frame) bool { return f.Inference.On })

	failBroker2(live)

	election := events.waitFor(t, "the election", func(e Event) bool {
		return e.Type == TransitionEvent && e.What == "partition" && e.To == "OnlinePartition"
	})
	checkEqual(t, "Topic", election.Topic, "t")
	checkEqual(t, "Partition", *election.Partition, 1)
	checkEqual(t, "From", election.From, "OfflinePartition")
	checkEqual(t, "Leader", *election.Leader, 1)
	checkEqual(t, "Evidence", election.Evidence, "observed")
	events.waitFor(t, "broker 2's replica of t-0", func(e Event) bool {
		return e.Type == TransitionEvent && e.What == "replica" &&
			*e.Broker == 2 && *e.Partition == 0 && e.To == "OfflineReplica"
	})

	// The history shows t-1 going offline and coming back online.
	live.waitForFrame("a replica has changed state", func(f *frame.Frame) bool { return f.LastReplicaEdge != nil })
	transitions := 0
	for i := range live.frame.History.N {
		if _, ok := live.frame.History.At(i).Step.(*model.MovePartition); ok {
			transitions++
		}
	}
	checkEqual(t, "partition transitions in the history", transitions, 2)
}

// The shadow waits for the dashboard's first diagnosis, which never comes here. A change must start
// it anyway, and must not be missed.
func TestChangeStartsWaitingShadow(t *testing.T) {
	t.Parallel()
	events := &eventLog{}
	inferred := make(chan struct{})
	configure := func(o *Observer) {
		o.out.onEvent = events.add
		o.opt.FirstDiagnosis = make(chan struct{})
		o.opt.OnFirstInference = func() { close(inferred) }
		o.shadowLink = newShadowLink(&o.opt)
	}
	live := startObserverWith(t, configure, server.Create("/controller", []byte(controllerIsBroker1), server.Ephemeral))
	live.waitForFrame("the shadow is waiting", func(f *frame.Frame) bool {
		return strings.Contains(f.Inference.Why, "catching up")
	})

	failBroker2(live)

	events.waitFor(t, "the election", func(e Event) bool {
		return e.Type == TransitionEvent && e.To == "OnlinePartition" && e.Evidence == "observed"
	})
	<-inferred
}

// Without a dashboard, the operator sees only the notices. The last one must not be an error that
// no longer applies.
func TestShadowRecoveryIsReported(t *testing.T) {
	t.Parallel()
	endsWithFollowing := func(f *frame.Frame) bool {
		return len(f.Notices) > 0 && strings.Contains(f.Notices[len(f.Notices)-1].Text, "kstate is following")
	}
	live, _ := startWithIdleController(t)
	live.waitForFrame("the shadow follows", endsWithFollowing)

	// The shadow restarts after a lost connection, and then fails on the malformed topic ID.
	live.set(topicPath, `{"version":3,"topic_id":"x!","partitions":{"0":[1,2],"1":[2,1]}}`)
	live.cutNetwork()
	live.restoreNetwork()
	live.waitForNotice("cannot follow the controller")

	live.set(topicPath, testCluster[topicPath])
	live.waitForFrame("the shadow follows again", endsWithFollowing)
}

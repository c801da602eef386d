package shadow

// The tracker can't see requests of the Kafka protocol. It must infer them from the controller's writes.
// The rig is explained in rig_test.go: checkFollows runs an action and compares the transitions that the
// tracker reports with those that the controller made.

import (
	"testing"

	"kstate/model"
)

func TestProtocolRequestsAreInferred(t *testing.T) {
	var (
		t0 = model.TP("t", 0) // on brokers 1 and 2
		t1 = model.TP("t", 1) // on brokers 2 and 3
		t2 = model.TP("t", 2) // on brokers 3 and 1; added below
		u1 = model.TP("u", 1) // on brokers 3 and 1
	)
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
	rig.createTopic("u", []int32{2}, []int32{3, 1})
	rig.attachTracker()
	rig.checkFollows("a partition is added", func() { rig.addPartition("t", []int32{3, 1}) })

	// Broker 1 restarts cleanly, and gets its leadership back.
	rig.checkFollows("broker 1 shuts down", func() { rig.requestShutdown(1) })
	rig.checkFollows("broker 1 is gone", func() { rig.killBroker(1) })
	rig.checkFollows("broker 1 is back", func() {
		rig.startBroker(1)
		rig.letReact()
		rig.joinISR(1, t0, u1, t2)
	})
	rig.checkFollows("preferred election", func() { rig.requestElection(model.PreferredElection, t0) })

	// One reassignment finishes, and another doesn't.
	rig.checkFollows("reassignment", func() {
		rig.reassign(t1, []int32{1, 3})
		rig.letReact()
		rig.joinISR(1, t1)
	})
	rig.checkFollows("reassignment is cancelled", func() {
		rig.reassign(t0, []int32{1, 3})
		rig.letReact()
		rig.reassign(t0, nil)
	})

	// u-1 is left with only broker 1, which has fallen out of sync.
	rig.checkFollows("the only replica of u-0 dies", func() { rig.killBroker(2) })
	rig.leaveISR(1, u1)
	rig.checkFollows("the only in-sync replica of u-1 dies", func() { rig.killBroker(3) })
	rig.checkFollows("unclean election", func() { rig.requestElection(model.UncleanElection, u1) })
}

func TestElectionOfManyPartitionsIsOneEvent(t *testing.T) {
	partitions := []model.TopicPartition{model.TP("t", 0), model.TP("t", 1), model.TP("t", 2)}
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2}, []int32{1, 2}, []int32{1, 2})
	rig.attachTracker()
	rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
	rig.checkFollows("broker 1 is back", func() {
		rig.startBroker(1)
		rig.letReact()
		rig.joinISR(1, partitions...)
	})

	rig.checkFollows("preferred election", func() { rig.requestElection(model.PreferredElection, partitions...) })

	// Each checkFollows starts with empty output, so these are the records of the election alone.
	events := 0
	for _, record := range rig.output.Records {
		if _, ok := record.Step.(*model.Begin); ok {
			events++
		}
	}
	checkEqual(t, "controller events reported", events, 1)
}

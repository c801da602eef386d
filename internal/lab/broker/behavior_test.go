package broker

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests make broker 1 of a testLab (lab_test.go) misbehave, and check that it recovers when
// its Behavior is reset to the zero value.

// callInBackground sends req and returns a channel that gets the outcome when the call ends.
func (c *testConn) callInBackground(req kmsg.Request) <-chan error {
	done := make(chan error, 1)
	go func() {
		_, err := c.call(req)
		done <- err
	}()
	return done
}

// A silent broker executes the controller's requests but holds back the responses. It keeps
// serving clients.
func TestSilentBrokerHoldsBackResponsesToController(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.broker(1).SetBehavior(Behavior{Mode: command.Silent})

	var calls []<-chan error
	for _, tp := range []model.TopicPartition{tp0, tp1} {
		state := partitionState{tp: tp, leader: 1, replicas: []int32{1}, isr: []int32{1}}
		calls = append(calls, lab.mustDial(1).callInBackground(withoutBrokerEpoch.leaderAndISR(state)))
	}
	lab.waitFor("both requests", func() bool { return lab.countRequests(1, Received, keyLeaderAndISR) == 2 })

	checkEqual(t, "leader of t-0", lab.replica(1, tp0).Leader, 1)
	checkEqual(t, "leader of t-1", lab.replica(1, tp1).Leader, 1)
	lab.mustCall(1, kmsg.NewPtrMetadataRequest())
	for i, done := range calls {
		if len(done) > 0 {
			t.Errorf("call %d ended while the broker was silent", i)
		}
	}

	lab.broker(1).SetBehavior(Behavior{})
	for _, done := range calls {
		must(t, <-done)
	}
}

func TestSilentBrokerDropsHeldResponseWhenConnectionCloses(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.broker(1).SetBehavior(Behavior{Mode: command.Silent})
	conn := lab.mustDial(1)
	must(t, conn.send(withoutBrokerEpoch.stopReplica(deleteTP0)))
	lab.waitFor("the request", func() bool { return lab.countRequests(1, Received, keyStopReplica) == 1 })

	conn.Close()

	lab.waitFor("the Unanswered event", func() bool { return lab.countRequests(1, Unanswered, keyStopReplica) == 1 })
}

func TestFrozenBrokerHandlesRequestAfterThaw(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	broker := lab.broker(1)
	broker.SetBehavior(Behavior{Mode: command.Frozen})

	done := lab.mustDial(1).callInBackground(kmsg.NewPtrApiVersionsRequest())
	lab.waitFor("the request to block", func() (blocked bool) {
		lab.cluster.withLock(func() { blocked = broker.process.blocked.thawed != nil })
		return blocked
	})
	checkEqual(t, "requests handled while frozen", len(lab.events(1, Received)), 0)

	broker.SetBehavior(Behavior{})
	must(t, <-done)
}

func TestRefusingBrokerServesNoConnection(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	req := kmsg.NewPtrMetadataRequest()
	existing := lab.mustDial(1)
	_, err := existing.call(req)
	must(t, err)

	lab.broker(1).SetBehavior(Behavior{Mode: command.Refusing})
	if _, err := existing.call(req); err == nil {
		t.Error("a request on an existing connection succeeded, want an error")
	}
	if _, err := lab.call(1, req); err == nil {
		t.Error("a request on a new connection succeeded, want an error")
	}

	lab.broker(1).SetBehavior(Behavior{})
	lab.mustCall(1, req)
}

func TestMisadvertisedBrokerChangesOnlyClientPort(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}, settings: Settings{ClientListener: "CLIENT"}})
	type ports struct{ client, controller int32 }
	registeredPorts := func() ports {
		path := znode.BrokerIDPath(1)
		data, _ := lab.znode(path)
		registration, err := znode.DecodeBroker(path, []byte(data))
		must(t, err)
		mustEqual(t, "number of endpoints", len(registration.Endpoints), 2)
		return ports{client: registration.Endpoints[0].Port, controller: registration.Endpoints[1].Port}
	}
	correct := registeredPorts()
	wrong := ports{client: 0, controller: correct.controller}

	lab.broker(1).SetBehavior(Behavior{Mode: command.Misadvertised})
	lab.waitFor("the wrong client port", func() bool { return registeredPorts() == wrong })

	lab.broker(1).SetBehavior(Behavior{})
	lab.waitFor("the correct client port", func() bool { return registeredPorts() == correct })
}

func TestControllerCutBlocksOnlyControllerTraffic(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1, 2}})
	lab.sendMetadata(toBrokers(1, 2))
	clientRequest := kmsg.NewPtrMetadataRequest()
	controllerRequest := withoutBrokerEpoch.updateMetadata(clusterMetadata{controller: controllerID})

	// The broker tells connections apart by the requests that it has seen on them.
	clientConn := lab.mustDial(1)
	_, err := clientConn.call(clientRequest)
	must(t, err)
	controllerConn := lab.mustDial(1)
	_, err = controllerConn.call(controllerRequest)
	must(t, err)
	lab.sendMetadata(toBrokers(1, 2)) // controllerRequest listed no live brokers

	// Cut the broker off while it is asking to add broker 2 to the ISR.
	lab.sendLeaderAndISR(followerOutOfSync, toBrokers(1, 2))
	inFlight := lab.nextAlterPartition()
	lab.broker(1).SetBehavior(Behavior{ControllerCut: true})

	if _, err := controllerConn.call(controllerRequest); err == nil {
		t.Error("a controller's request on an existing connection succeeded, want an error")
	}
	if _, err := lab.call(1, controllerRequest); err == nil {
		t.Error("a controller's request on a new connection succeeded, want an error")
	}
	if _, err := clientConn.call(clientRequest); err != nil {
		t.Errorf("a client's request failed: %v", err)
	}
	lab.waitFor("AlterPartition to fail", func() bool { return lab.countRequests(1, Returned, keyAlterPartition) == 1 })
	inFlight.hangUp()

	// After the cut, the broker asks again.
	lab.broker(1).SetBehavior(Behavior{})
	lab.nextAlterPartition().accept()
	lab.waitForISR(tp0, []int32{1, 2})
}

func TestZooKeeperCutKeepsSession(t *testing.T) {
	lab := startLab(t, labOptions{settings: Settings{LogDirs: 2}})
	broker := lab.broker(1)
	session := broker.SessionID()
	epoch := broker.Snapshot().Epoch

	// During the cut, the broker serves clients but can't announce a failed log directory.
	broker.SetBehavior(Behavior{ZooKeeperCut: true})
	lab.mustCall(1, kmsg.NewPtrMetadataRequest())
	must(t, broker.FailLogDir("/lab/broker-1/0"))
	if got := lab.children(znode.LogDirEventNotificationPath); len(got) > 0 {
		t.Errorf("notifications during the cut: got %v, want none", got)
	}

	broker.SetBehavior(Behavior{})
	lab.waitForEvent(1, DirAnnounced)

	_, stat := lab.znode("/brokers/ids/1")
	checkEqual(t, "owner of the registration", stat.EphemeralOwner, session)
	checkEqual(t, "czxid of the registration", stat.Czxid, epoch)
	checkEqual(t, "session", broker.SessionID(), session)
}

package lab_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// These tests cover how "kstate control" chooses its ID, and how it gains and gives up the controller
// role. AwaitStderr waits for a line on its standard error, Cancel interrupts it, and Wait returns its exit code.

func TestControlWaitsAndTakesOver(t *testing.T) {
	addr := clitest.StartEmptyZooKeeper(t).Addr()

	// A second instance waits, and names the controller.
	first := startControl(t, addr)
	first.AwaitStderr(`is the controller, epoch 1`)
	second := startStandby(t, addr, "--id", "1001")
	second.AwaitStderr(`waiting: the controller is 1000`)

	// With --take-over, a third one takes the role.
	third := startControl(t, addr, "--id", "1002")
	third.AwaitStderr(`is the controller, epoch 2`)
	first.AwaitStderr(`no longer the controller: the controller is 1002`)
	second.AwaitStderr(`waiting: the controller is 1002`)

	// When it exits, the first succeeds it, because only that one has --take-over.
	third.Cancel()
	third.Wait()
	first.AwaitStderr(`is the controller, epoch 3`)
	second.AwaitStderr(`(?s)the controller is 1002.*waiting: the controller is 1000`)
}

func TestControlInstancesGetDifferentIDsAndJournals(t *testing.T) {
	addr := clitest.StartEmptyZooKeeper(t).Addr()
	t.Setenv("XDG_STATE_HOME", t.TempDir())

	first := startControl(t, addr)
	first.AwaitStderr(`recording to \S+-1000\.journal`)
	first.AwaitStderr(`is the controller, epoch 1`)

	second := startStandby(t, addr)
	second.AwaitStderr(`recording to \S+-1001\.journal`)
	second.AwaitStderr(`waiting: the controller is 1000\n`)

	// An instance that is given the controller's ID points out the clash.
	third := startStandby(t, addr, "--id", "1000", "--journal", tempPath(t, "third.journal"))
	third.AwaitStderr(`waiting: the controller is 1000: another kstate with this id`)
}

// IDs start at 1000.
func TestControlSkipsIDsThatHaveReplicas(t *testing.T) {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	topic := znode.TopicAssignment{Version: 3, Partitions: assignmentOf([]int32{1000, 1}, []int32{1001})}
	mustCreateZnodeWithParents(t, zooKeeper.Store(), znode.TopicPath("t"), znode.EncodeTopic(topic))

	startControl(t, zooKeeper.Addr()).AwaitStderr(`id 1002, listening`)
}

func TestControlResignsIfBrokerRegistersWithItsID(t *testing.T) {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	control := startControl(t, zooKeeper.Addr(), "--id", "7")
	control.AwaitStderr(`is the controller`)

	session, _ := zooKeeper.Store().CreateSession(time.Minute)
	register := server.Create(znode.BrokerIDPath(7), dummyRegistration(), server.Ephemeral)
	if result, _ := zooKeeper.Store().Apply(session, register); result.Code != server.OK {
		t.Fatalf("registering broker 7: %v", result.Code)
	}

	if code := control.Wait(); code != clitest.ExitError {
		t.Errorf("got exit code %d, want %d", code, clitest.ExitError)
	}
	control.AwaitStderr(`a broker with id 7 has registered`)
	checkNoZnode(t, zooKeeper.Store(), znode.ControllerPath)
}

// dummyRegistration returns the znode data of a broker that has only a PLAINTEXT listener.
func dummyRegistration() []byte {
	const (
		formatVersion = 5
		noJMXPort     = -1
		timestampMs   = 1
	)
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 1}
	return znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, formatVersion, noJMXPort, timestampMs)
}

// kstate must exit even if ZooKeeper stops responding while it resigns.
func TestControlExitsIfZooKeeperHangs(t *testing.T) {
	t.Parallel()
	var hanging atomic.Bool
	store := server.NewStore(server.Options{Intercept: func(request server.Request) server.Verdict {
		isEpochRequest := slices.Equal(request.Paths, []string{"/kafka" + znode.ControllerEpochPath})
		return server.Verdict{DropReply: hanging.Load() && isEpochRequest}
	}})
	control := startControl(t, clitest.ServeStore(t, store)+"/kafka")
	control.AwaitStderr("is the controller, epoch 1")

	hanging.Store(true)
	control.Cancel()

	if code := control.Wait(); code != clitest.ExitOK {
		t.Errorf("got exit code %d, want %d", code, clitest.ExitOK)
	}
	control.AwaitStderr("was not deleted: ZooKeeper did not answer")
}

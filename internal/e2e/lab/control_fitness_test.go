package lab_test

import (
	"testing"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/model"
)

// A controller that every broker rejects would leave the cluster without a working one. Here, AwaitStderr
// waits for a line on kstate's standard error, and Wait waits for its exit code.
func TestControlTakesOverOnlyIfABrokerAcceptsIt(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	for _, id := range cluster.brokerIDs() {
		cluster.broker(id).SetBehavior(broker.Behavior{Mode: model.Refusing})
	}

	// --take-over fails, and leaves the existing controller in place.
	refused := startControl(t, cluster.addr(), "--inter-broker-protocol", "3.9", "--take-over")
	refused.AwaitStderr(`cannot take over: no broker accepts kstate`)
	if code := refused.Wait(); code != clitest.ExitError {
		t.Fatalf("--take-over: got exit code %d, want %d", code, clitest.ExitError)
	}
	if got := currentController(cluster.store()); got != labControllerID {
		t.Fatalf("after the failed takeover, the controller is %d, want %d", got, labControllerID)
	}

	// A standby doesn't take the role even when it is vacant.
	standby := startControl(t, cluster.addr(), "--inter-broker-protocol", "3.9")
	standby.AwaitStderr(`waiting: the controller is 1000`)
	cluster.Pause() // keeps the lab's controller from electing itself again
	deleteZnode(cluster.store(), model.ControllerPath)
	standby.AwaitStderr(`staying out of the election`)
	standby.Cancel()
	if code := standby.Wait(); code != clitest.ExitOK {
		t.Fatalf("standby: got exit code %d, want %d", code, clitest.ExitOK)
	}
	checkOmits(t, "the standby's stderr", standby.Errs.String(), "is the controller, epoch")

	// One broker that accepts connections is enough, even if it denies client requests.
	cluster.broker(1).SetBehavior(broker.Behavior{Mode: model.Denying})
	accepted := startControl(t, cluster.addr(), "--inter-broker-protocol", "3.9", "--take-over")
	accepted.AwaitStderr(`(?s)some brokers do not accept kstate.*may have an authorizer.*is the controller, epoch 2`)
}

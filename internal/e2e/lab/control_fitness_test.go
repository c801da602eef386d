package lab_test

import (
	"testing"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/model/command"
)

// A controller that every broker rejects would leave the cluster without a working one. Here, AwaitStderr
// waits for a line on kstate's standard error, and Wait waits for its exit code.
func TestControlTakesOverOnlyIfABrokerAcceptsIt(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	for _, id := range cluster.brokerIDs() {
		cluster.broker(id).SetBehavior(broker.Behavior{Mode: command.Refusing})
	}

	// --take-over fails, and leaves the existing controller in place.
	refused := startControl(t, cluster.addr(), "--inter-broker-protocol", "3.9")
	refused.AwaitStderr(`cannot take over: no broker accepts kstate`)
	if code := refused.Wait(); code != clitest.ExitError {
		t.Fatalf("--take-over: got exit code %d, want %d", code, clitest.ExitError)
	}
	if got := currentController(cluster.store()); got != labControllerID {
		t.Fatalf("after the failed takeover, the controller is %d, want %d", got, labControllerID)
	}

	// One broker that accepts connections is enough. If it denies client requests, kstate must be told
	// what it can't ask.
	cluster.broker(1).SetBehavior(broker.Behavior{Mode: command.Denying})
	unsure := startControl(t, cluster.addr(), "--inter-broker-protocol", "3.9")
	unsure.AwaitStderr(`cannot take over: .*--override authorizer.class.name=.*--override delete.topic.enable=`)
	unsure.Wait()

	accepted := startControl(t, cluster.addr(), "--inter-broker-protocol", "3.9",
		"--override", "authorizer.class.name=", "--override", "delete.topic.enable=true")
	accepted.AwaitStderr(`(?s)some brokers do not accept kstate.*is the controller, epoch 2`)
}

package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestControlTakesOverOnlyIfABrokerAcceptsIt(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	store := l.Cluster().Store()
	brokers := l.Cluster().Cluster()
	for _, id := range brokers.IDs() {
		brokers.Broker(id).SetBehavior(broker.Behavior{Mode: model.Refusing})
	}
	args := []string{"--zookeeper", l.Cluster().Addr(), "--listener", "127.0.0.1:0", "--inter-broker-protocol", "3.9"}
	refused := clitest.StartControl(t, append(args, "--take-over")...)
	refused.Says(`cannot take over: no broker accepts kstate`)
	if code := refused.End(); code != clitest.ExitError || controllerIn(store) != labController {
		t.Fatalf("exit code %d, controller %d", code, controllerIn(store))
	}

	standby := clitest.StartControl(t, args...)
	standby.Says(`waiting: the controller is 1000`)
	l.Pause()
	store.Apply(0, server.Delete(model.ControllerPath, -1))
	standby.Says(`staying out of the election`)
	standby.Cancel()
	if code := standby.End(); code != clitest.ExitOK || strings.Contains(standby.Errs.String(), "is the controller, epoch") {
		t.Fatalf("exit code %d", code)
	}

	brokers.Broker(1).SetBehavior(broker.Behavior{Mode: model.Denying})
	accepted := clitest.StartControl(t, append(args, "--take-over")...)
	accepted.Says(`(?s)some brokers do not accept kstate.*may have an authorizer.*is the controller, epoch 2`)
}

package lab_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model/command"
)

// In these tests, the brokers get stricter settings while kstate is their controller.

// restartBrokerWith starts kstate and a broker with default settings, and then restarts the broker
// with one more. It returns kstate and a client of it.
func restartBrokerWith(t *testing.T, name, value string) (*clitest.BackgroundCommand, *kadm.Client) {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	control := startControl(t, zooKeeper.Addr())
	address := control.AwaitStderr(`listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller`)

	brokers := newBrokers(t, zooKeeper.Addr(), "", 1, broker.Settings{AwaitOldRegistration: true})
	startBrokers(t, brokers)
	client := kadm.NewClient(newKafkaClient(t, address))
	createTopicWithRetries(t, client, "kept", 1)

	killAndExpire(zooKeeper.Store(), brokers.Broker(1))
	brokers.SetProperties(map[string]string{name: value})
	startBrokers(t, brokers)
	return control, client
}

func TestControlResignsIfBrokersGetAuthorizer(t *testing.T) {
	t.Parallel()
	control, _ := restartBrokerWith(t, "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")

	control.AwaitStderr(`resigned as the controller: the brokers have an authorizer .* --authorization`)
	if code := control.Wait(); code != clitest.ExitError {
		t.Errorf("got exit code %d, want %d", code, clitest.ExitError)
	}
}

func TestControlRejectsNewTopicsIfBrokersGetPolicy(t *testing.T) {
	t.Parallel()
	_, client := restartBrokerWith(t, "create.topic.policy.class.name", "com.example.Policy")

	wait.For(t, "the rejection", func() bool {
		checked, _ := client.ValidateCreateTopics(clitest.TimeoutContext(t), 1, 1, nil, "new")
		return checked["new"].Err == kerr.PolicyViolation
	})
}

func TestControlStopsDeletingIfBrokersForbidIt(t *testing.T) {
	t.Parallel()
	control, client := restartBrokerWith(t, "delete.topic.enable", "false")

	control.AwaitStderr(`settings from broker 1: .*delete.topic.enable=false`)
	wait.For(t, "the rejection", func() bool {
		deleted, _ := client.DeleteTopic(clitest.TimeoutContext(t), "missing")
		return deleted.Err == kerr.TopicDeletionDisabled
	})
}

// The plan of a takeover from the dashboard refuses what --take-over refuses, also for settings that are newer than kstate.
func TestTakeoverPlanIsRefusedIfBrokersGetAuthorizer(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)

	err := runControl(t.Context(), t, newControlOptions(t, cluster), func(dash dashboard) {
		cluster.Cluster().Cluster().SetProperties(map[string]string{"authorizer.class.name": "AclAuthorizer"})

		wait.For(t, "a refusal", func() bool { return dash.plan(command.TakeOver{}).Refused() != "" })
		checkContains(t, "the refusal", dash.plan(command.TakeOver{}).Refused(), "the brokers have an authorizer")
	})

	if err != nil {
		t.Fatal(err)
	}
}

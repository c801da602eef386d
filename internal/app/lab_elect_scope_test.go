package app_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// An election covers the partitions in its scope: a partition, a topic, a broker or the cluster. These
// tests use a simulated cluster (lab_elect_helpers_test.go) with these assignments:
//
//	orders   1,2,3  2,3,1  3,1,2
//	clicks   1,2  2,1
//	unclean  2,3

var broker1Scope = model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 1}}

// startLabWithBroker1Demoted returns a lab in which broker 1 is in sync, but has lost the leadership of
// orders-0 and clicks-0.
func startLabWithBroker1Demoted(t *testing.T) electionLab {
	l := startElectionLab(t, 3)
	l.crashAndRestart(1)
	l.awaitISR(orders0, allThreeBrokers)
	l.awaitISR(clicks0, []int32{1, 2})
	return l
}

func TestElectionScopes(t *testing.T) {
	t.Parallel()
	l := startLabWithBroker1Demoted(t)
	ordersScope := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
	clusterScope := model.Scope{}

	ofOrders := l.preview(model.PreferredStrategy, ordersScope)
	ofCluster := l.preview(model.PreferredStrategy, clusterScope)
	ofBroker1 := l.preview(model.PreferredStrategy, broker1Scope)

	// In the topic orders, only the first partition needs an election.
	wantErrors := []model.KafkaError{model.ErrNone, model.ErrElectionNotNeeded, model.ErrElectionNotNeeded}
	checkEqual(t, "previewed errors for orders", previewedErrors(ofOrders), wantErrors)
	checkEqual(t, "partitions in the cluster", ofCluster.Total, 6)
	checkEqual(t, "partitions on broker 1", ofBroker1.Total, 5) // all but unclean-0
}

func TestOneElectionRestoresAllLeadersOfBroker(t *testing.T) {
	t.Parallel()
	l := startLabWithBroker1Demoted(t)

	first := l.runElection(model.PreferredStrategy, broker1Scope)

	checkEqual(t, "the first election considered orders-0", first.considered(orders0), true)
	checkEqual(t, "leader of orders-0 in ZooKeeper", first.newLeader(orders0), 1)

	// That election has restored clicks-0 too, so a second one leaves it out.
	second := l.runElection(model.PreferredStrategy, broker1Scope)

	checkEqual(t, "the second election considered clicks-0", second.considered(clicks0), false)
}

// The preview reports a partition that never existed, or no longer does. Its election is no failure.
func TestElectionOfUnknownPartitionIsNoFailure(t *testing.T) {
	t.Parallel()
	l := startElectionLab(t, 3)
	l.Do(command.DeleteTopic{Topic: "unclean"})
	awaitDeletion(l.Lab, "unclean")

	for _, tp := range []model.TopicPartition{model.TP("nosuch", 7), unclean0} {
		election := command.RunElection{Strategy: model.PreferredStrategy, Scope: partitionScope(tp)}
		notice := l.Try(election) // unlike Do, it tolerates a failure
		if notice.Level != model.Info {
			t.Errorf("election of %s: got %s %q, want level %s", tp, notice.Level, notice.Text, model.Info)
		}

		preview := l.preview(model.PreferredStrategy, partitionScope(tp))
		wantErrors := []model.KafkaError{model.ErrUnknownTopicOrPartition}
		checkEqual(t, "previewed errors for "+tp.String(), previewedErrors(preview), wantErrors)
	}
}

func previewedErrors(preview *model.ElectionPreview) []model.KafkaError {
	var codes []model.KafkaError
	for _, result := range preview.Results {
		codes = append(codes, result.Error)
	}
	return codes
}

// From the dashboard, a preferred election takes the path of Kafka's ElectLeaders request. In a
// scenario, it is kstate's own OperatorElection event.
func TestPreferredElectionUsesElectLeadersExceptInScenarios(t *testing.T) {
	t.Parallel()
	l := electionLab{labtest.Start(t, lab.Options{Brokers: 3})}
	l.AwaitDefaultTopics()

	dashboard := l.Session()
	scenario := debugger.ScenarioStage{Session: l.Session()}
	tests := []struct {
		sender    script.Stage // executes commands
		wantEvent string
	}{
		{sender: dashboard, wantEvent: "ReplicaLeaderElection"},
		{sender: scenario, wantEvent: "OperatorElection"},
	}
	for _, tt := range tests {
		l.crashAndRestart(1)

		events := electBroker1(l, tt.sender)

		isWanted := func(event string) bool { return strings.HasPrefix(event, tt.wantEvent) }
		if !slices.ContainsFunc(events, isWanted) {
			t.Errorf("got events %v, want %s among them", events, tt.wantEvent)
		}
	}
}

// electBroker1 runs a preferred election of orders-0 through sender, once broker 1 is in sync. It
// returns the names of the controller events that began before the result was shown.
func electBroker1(l electionLab, sender script.Stage) []string {
	l.T.Helper()
	before := l.Await("broker 1 is in sync", func(f *frame.Frame) bool {
		return slices.Contains(f.View.Partition(orders0).ISR(), 1)
	})

	election := command.RunElection{Strategy: model.PreferredStrategy, Scope: partitionScope(orders0)}
	_, err := sender.Execute(l.T.Context(), election)
	must(l.T, err)

	const wantNotice = "1 leader changed: broker 1 now leads orders-0"
	isResult := func(n frame.Notice) bool { return n.Seq > before.Notices.Seq() && n.Text == wantNotice }
	after := l.Await("the result is shown", func(f *frame.Frame) bool {
		return slices.ContainsFunc(f.Notices, isResult)
	})
	return eventsBegunBetween(&before, &after)
}

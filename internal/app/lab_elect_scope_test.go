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
)

// An election in an electionLab (lab_elect_helpers_test.go) covers the partitions in its scope.
func TestElectionScopes(t *testing.T) {
	t.Parallel()
	const strategy = model.PreferredStrategy

	// Broker 1 is the preferred leader of orders-0 and clicks-0, and loses both.
	l := startElectionLab(t, 3)
	l.crashAndRestart(1)
	l.awaitISR(orders0, allThreeBrokers)
	l.awaitISR(clicks0, []int32{1, 2})

	// In the topic orders, only the first partition needs an election.
	topicScope := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
	wantErrors := []model.KafkaError{model.ErrNone, model.ErrElectionNotNeeded, model.ErrElectionNotNeeded}
	checkEqual(t, "previewed errors for orders", previewedErrors(l.preview(strategy, topicScope)), wantErrors)

	// The empty scope is the whole cluster.
	checkEqual(t, "partitions in the cluster", l.preview(strategy, model.Scope{}).Total, defaultPartitions)

	// A broker's scope is the partitions that it hosts.
	// The first election covers clicks-0 too, so the second leaves it out.
	brokerScope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 1}}
	checkEqual(t, "partitions on broker 1", l.preview(strategy, brokerScope).Total, 5)
	first := l.elect(strategy, brokerScope, orders0)
	checkEqual(t, "first election included orders-0", first.included, true)
	checkEqual(t, "leader of orders-0", first.written.Leader, 1)
	second := l.elect(strategy, brokerScope, clicks0)
	checkEqual(t, "second election included clicks-0", second.included, false)

	// A partition that doesn't exist is reported in the preview, and is no failure.
	l.Do(model.DeleteTopic{Topic: "unclean"})
	awaitDeletion(l.Lab, "unclean")
	unknownScope := partitionScope(model.TP("nosuch", 7))
	notice := l.Try(model.RunElection{Strategy: strategy, Scope: unknownScope})
	if notice.Level != model.Info {
		t.Errorf("election of an unknown partition: got %s %q, want level %s", notice.Level, notice.Text, model.Info)
	}
	wantErrors = []model.KafkaError{model.ErrUnknownTopicOrPartition}
	checkEqual(t, "previewed errors for nosuch-7", previewedErrors(l.preview(strategy, unknownScope)), wantErrors)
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
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()

	tests := []struct {
		stage     script.Stage
		wantEvent string
	}{
		{stage: l.Session(), wantEvent: "ReplicaLeaderElection"},
		{stage: debugger.ScenarioStage{Session: l.Session()}, wantEvent: "OperatorElection"},
	}
	for _, tt := range tests {
		l.KillAndExpire(1)
		l.RestartBroker(1)

		events := electBroker1(l, tt.stage)

		isWanted := func(begin *model.Begin) bool { return strings.HasPrefix(begin.Event.Event.String(), tt.wantEvent) }
		if !slices.ContainsFunc(events, isWanted) {
			t.Errorf("got events %v, want %s among them", events, tt.wantEvent)
		}
	}
}

// electBroker1 runs a preferred election of orders-0 through stage, once broker 1 is in sync. It
// returns the controller events that began before the result was shown.
func electBroker1(l *labtest.Lab, stage script.Stage) []*model.Begin {
	l.T.Helper()
	before := l.Await("broker 1 is in sync", func(f *model.Frame) bool {
		return slices.Contains(f.View.Partition(orders0).ISR(), 1)
	})

	election := model.RunElection{Strategy: model.PreferredStrategy, Scope: partitionScope(orders0)}
	_, err := stage.Execute(l.T.Context(), election)
	must(l.T, err)

	const wantNotice = "1 leader changed: broker 1 now leads orders-0"
	isResult := func(n model.Notice) bool { return n.Seq > before.Notices.Seq() && n.Text == wantNotice }
	after := l.Await("the result is shown", func(f *model.Frame) bool {
		return slices.ContainsFunc(f.Notices, isResult)
	})
	return labtest.Steps[*model.Begin](&after, labtest.LastPosition(&before))
}

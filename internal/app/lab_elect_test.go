package app_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests run each leader election strategy in an electionLab (lab_elect_helpers_test.go).
// orders-0 is on brokers 1, 2, 3, clicks-0 on 1, 2, and unclean-0 on 2, 3. The lab's KillAndExpire kills a
// broker and RestartBroker restarts it.

var allThreeBrokers = []int32{1, 2, 3}

func TestPreferredElection(t *testing.T) {
	t.Parallel()
	l := startElectionLab(t, 3)

	l.KillAndExpire(1)
	l.checkSkips(model.PreferredStrategy, orders0, model.ErrPreferredLeaderNotAvailable)

	l.RestartBroker(1)
	l.awaitISR(orders0, allThreeBrokers)
	isr := l.State(orders0).ISR
	l.checkElects(model.PreferredStrategy, orders0, wantElection{leader: 1, isr: isr, sentTo: allThreeBrokers})

	l.checkSkips(model.PreferredStrategy, orders0, model.ErrElectionNotNeeded)
	l.checkSkips(model.PreferredStrategy, orders1, model.ErrElectionNotNeeded)
}

// takeClicksOffline leaves clicks-0 without a leader. Broker 1, the last member of its ISR, is dead,
// and broker 2 is alive but out of sync.
func (l electionLab) takeClicksOffline() {
	l.T.Helper()
	l.awaitISR(clicks0, []int32{1, 2})
	l.KillAndExpire(2)
	l.KillAndExpire(1)
	view := l.RestartBroker(2).View

	mustEqual(l.T, "state of clicks-0", view.PartitionState(clicks0), model.OfflinePartition)
	mustEqual(l.T, "leader of clicks-0", view.Leadership(clicks0).Leader, model.NoLeader)
	mustEqual(l.T, "ISR of clicks-0", view.Leadership(clicks0).ISR, []int32{1})
}

// uncleanBroker2 is the result of an unclean election after takeClicksOffline.
var uncleanBroker2 = wantElection{
	leader:   2,
	isr:      []int32{2},
	recovery: model.Recovering,
	unclean:  true,
	sentTo:   []int32{2},
}

func TestOfflineElection(t *testing.T) {
	t.Parallel()
	l := startElectionLab(t, 3)

	// The first replica of the assignment wins, although it has rejoined the ISR last.
	l.restartBroker(1)
	l.awaitISR(orders0, allThreeBrokers)
	isr := l.State(orders0).ISR
	l.checkElects(model.OfflineStrategy, orders0, wantElection{leader: 1, isr: isr, sentTo: allThreeBrokers})

	// An out-of-sync replica wins only if the topic's config allows it.
	l.takeClicksOffline()
	l.checkSkips(model.OfflineStrategy, clicks0, model.ErrEligibleLeadersNotAvailable)

	allowUnclean := model.EncodeConfig(map[string]string{"unclean.leader.election.enable": "true"})
	write := server.Set(model.TopicConfigPath("clicks"), allowUnclean, server.AnyVersion)
	result, _ := l.Cluster().Store().Apply(0, write)
	mustEqual(t, "result of writing the config", result.Code, server.OK)
	l.checkElects(model.OfflineStrategy, clicks0, uncleanBroker2)
}

func TestUncleanElection(t *testing.T) {
	t.Parallel()
	l := startElectionLab(t, 3)
	l.takeClicksOffline()

	l.checkSkips(model.OfflineUncleanStrategy, orders1, model.ErrElectionNotNeeded)
	l.checkElects(model.OfflineUncleanStrategy, clicks0, uncleanBroker2)
	l.checkSkips(model.OfflineUncleanStrategy, clicks0, model.ErrElectionNotNeeded)
}

func TestReassignElection(t *testing.T) {
	// The reassignment from 2, 3 to 4, 3 can't finish, because broker 4 never catches up.
	l := startElectionLab(t, 4)
	l.Cluster().Cluster().Broker(4).SetBehavior(broker.Behavior{Mode: model.Lagging})
	l.Do(model.Reassign{TopicPartition: unclean0, Target: []int32{4, 3}})
	l.Await("the reassignment is under way", func(f *model.Frame) bool {
		return f.View.IsBeingReassigned(unclean0) && labtest.Idle(f)
	})
	l.AwaitSettled()

	// The first target replica that is in sync wins. Broker 2 is being removed, so it gets no request.
	l.checkElects(model.ReassignStrategy, unclean0, wantElection{leader: 3, isr: []int32{2, 3}, sentTo: []int32{3, 4}})
}

// isPausedAt reports whether the text of the controller's next step contains part.
func isPausedAt(f *model.Frame, part string) bool {
	return f.At != nil && strings.Contains(f.At.String(), part)
}

func TestControlledShutdownElection(t *testing.T) {
	t.Parallel()
	const strategy = model.ControlledShutdownStrategy
	l := startElectionLab(t, 3)

	// Queue the election right behind broker 1's shutdown request, so that nothing comes between them.
	l.Pause()
	l.Session().Do(model.ShutDownBroker{Broker: 1})
	l.Await("the shutdown request has arrived", func(f *model.Frame) bool { return isPausedAt(f, "ControlledShutdown") })
	l.Do(model.RunElection{Strategy: strategy, Scope: partitionScope(orders0)})
	l.Await("the election is queued", func(f *model.Frame) bool { return f.QueueLen >= 2 })

	// Step through the shutdown, which already moves the leadership to broker 2.
	var frame model.Frame
	for range 3 {
		frame = l.Step(model.EventGrain)
		if isPausedAt(&frame, "OperatorElection") {
			break
		}
	}
	before := *frame.View.Leadership(orders0)
	mustEqual(t, "brokers shutting down", frame.View.ShuttingDown(), []int32{1})
	mustEqual(t, "leader after the shutdown", before.Leader, 2)
	mustEqual(t, "ISR after the shutdown", before.ISR, []int32{2, 3})

	// The election passes over broker 1, but still notifies it.
	predicted := l.preview(strategy, partitionScope(orders0)).Results[0]
	from := historyPosition(l.Lab)
	l.Continue()
	frame = l.Await("the election has sent its requests", func(f *model.Frame) bool {
		effect := lastElectionEffect(f, from, orders0)
		return effect.included && len(effect.sentTo) == 3
	})
	got := lastElectionEffect(&frame, from, orders0)
	checkEqual(t, "leader", got.written.Leader, 2)
	checkEqual(t, "ISR", got.written.ISR, []int32{2, 3})
	checkEqual(t, "leader epoch", got.written.LeaderEpoch, before.LeaderEpoch+1)
	checkEqual(t, "brokers that were sent LeaderAndIsr", got.sentTo, allThreeBrokers)
	checkEqual(t, "previewed error", predicted.Error, model.ErrNone)
	checkEqual(t, "previewed verdict", predicted.Verdict.String(), got.verdict.String())
	checkEqual(t, "previewed recipients", predicted.Verdict.Recipients, allThreeBrokers)

	// When no broker is shutting down, the first replica wins and the ISR stays the same.
	l.Await("broker 1 is gone", func(f *model.Frame) bool { return f.View.Broker(1) == nil && labtest.Idle(f) })
	l.RestartBroker(1)
	l.awaitISR(orders0, allThreeBrokers)
	l.checkElects(strategy, orders0, wantElection{leader: 1, isr: l.State(orders0).ISR, sentTo: allThreeBrokers})
}

func TestElectionScopes(t *testing.T) {
	t.Parallel()
	const strategy = model.PreferredStrategy

	// Broker 1 is the preferred leader of orders-0 and clicks-0, and loses both.
	l := startElectionLab(t, 3)
	l.restartBroker(1)
	l.awaitISR(orders0, allThreeBrokers)
	l.awaitISR(clicks0, []int32{1, 2})

	// A topic.
	topicScope := model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
	wantErrors := []model.KafkaError{model.ErrNone, model.ErrElectionNotNeeded, model.ErrElectionNotNeeded}
	checkEqual(t, "previewed errors for orders", previewedErrors(l.preview(strategy, topicScope)), wantErrors)

	// The whole cluster.
	checkEqual(t, "partitions in the cluster", l.preview(strategy, model.Scope{}).Total, defaultPartitions)

	// A broker. The first election covers clicks-0 too, so the second leaves it out.
	brokerScope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 1}}
	checkEqual(t, "partitions on broker 1", l.preview(strategy, brokerScope).Total, 5)
	first := l.elect(strategy, brokerScope, orders0)
	checkEqual(t, "first election included orders-0", first.included, true)
	checkEqual(t, "leader of orders-0", first.written.Leader, 1)
	second := l.elect(strategy, brokerScope, clicks0)
	checkEqual(t, "second election included clicks-0", second.included, false)

	// A partition that doesn't exist.
	l.Do(model.DeleteTopic{Topic: "unclean"})
	awaitDeletion(l.Lab, "unclean")
	unknownScope := partitionScope(model.TP("nosuch", 7))
	if notice := l.Try(model.RunElection{Strategy: strategy, Scope: unknownScope}); notice.Level != model.Info {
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
	const wantNotice = "1 leader changed: broker 1 now leads orders-0"
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()

	tests := []struct {
		stage     script.Stage
		wantEvent string
	}{
		{l.Session(), "ReplicaLeaderElection"},
		{debugger.ScenarioStage{Session: l.Session()}, "OperatorElection"},
	}
	for _, tt := range tests {
		l.KillAndExpire(1)
		l.RestartBroker(1)
		before := l.Await("broker 1 is in sync", func(f *model.Frame) bool {
			return slices.Contains(f.View.Partition(orders0).ISR(), 1)
		})

		election := model.RunElection{Strategy: model.PreferredStrategy, Scope: partitionScope(orders0)}
		_, err := tt.stage.Execute(t.Context(), election)
		must(t, err)
		isResult := func(n model.Notice) bool { return n.Seq > before.Notices.Seq() && n.Text == wantNotice }
		after := l.Await("the result is shown", func(f *model.Frame) bool {
			return slices.ContainsFunc(f.Notices, isResult)
		})

		events := labtest.Steps[*model.Begin](&after, labtest.LastPosition(&before))
		isWanted := func(begin *model.Begin) bool { return strings.HasPrefix(begin.Event.Event.String(), tt.wantEvent) }
		if !slices.ContainsFunc(events, isWanted) {
			t.Errorf("got events %v, want %s among them", events, tt.wantEvent)
		}
	}
}

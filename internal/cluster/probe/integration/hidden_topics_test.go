package integration_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// maxTopicDenials leaves room for two denials on the cluster, of its configs and its logs, within ten log lines.
const maxTopicDenials = 8

func numberedTopics(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprintf("t%03d", i))
	}
	return names
}

// allowOnly puts an authorizer before each broker. The function that it returns edits a registration for askWith.
func allowOnly(t *testing.T, topics ...string) (map[int32]*authorizer, func(*model.Broker)) {
	authorizers := map[int32]*authorizer{}
	return authorizers, func(b *model.Broker) {
		if authorizers[b.ID] == nil {
			authorizers[b.ID] = startAuthorizer(t, b.Endpoints[0], topics)
		}
		b.Endpoints[0].Port = authorizers[b.ID].port
	}
}

func TestLimitedLoginCausesFewDenials(t *testing.T) {
	topics := numberedTopics(199)
	l := startProbedLabWith(t, append(topics, model.GroupMetadataTopic)...)

	tests := map[string][]string{
		"one topic":       {"t077"},
		"a common prefix": slices.Concat(topics[:20], []string{model.GroupMetadataTopic}),
	}
	for name, allowed := range tests {
		t.Run(name, func(t *testing.T) {
			l.prober.Memory = &probe.Memory{}
			authorizers, viaAuthorizer := allowOnly(t, allowed...)

			l.askWith(viaAuthorizer) // a check can take two rounds
			cluster := l.askWith(viaAuthorizer)

			answers := cluster.BrokerAnswers()
			for id, a := range authorizers {
				if got := a.denials.Load(); got > maxTopicDenials {
					t.Errorf("broker %d logs %d denials of topics, want at most %d", id, got, maxTopicDenials)
				}
				if got := a.groupLists.Load(); got > 0 {
					t.Errorf("broker %d is asked for its groups, whose offsets would cause more denials", id)
				}
				if answers.Knows(id, state.AboutLeaders) || cluster.IsStale(id) {
					t.Errorf("broker %d: the hidden topics are not unknown: %+v", id, answers.Brokers[id].Gaps)
				}
			}
			if _, known := answers.LogEnd(1, model.TP(allowed[0], 0)); !known {
				t.Errorf("%s may be described, but was not queried", allowed[0])
			}
		})
	}
}

// A topic that one broker omits is not hidden if another broker shows it.
func TestLimitedLoginSeesThatABrokerLacksATopic(t *testing.T) {
	l := startProbedLabWith(t, numberedTopics(20)...)
	l.Cluster().Cluster().Broker(2).SetBehavior(broker.Behavior{ControllerCut: true})
	l.Do(command.CreateTopic{Topic: "t001-new", Assignment: [][]int32{{1}}})
	l.Await("the new topic is online", func(f *frame.Frame) bool {
		return f.View.PartitionCounts[model.OnlinePartition] == 21
	})
	authorizers, viaAuthorizer := allowOnly(t, "t001-new")

	// Broker 1 may not have heard of the topic yet either.
	wait.For(t, "broker 2 to be asked for the topic by name", func() bool {
		l.askWith(viaAuthorizer)
		return authorizers[2].unknowns.Load() > 0
	})
}

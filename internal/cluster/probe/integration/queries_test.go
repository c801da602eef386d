package integration_test

// These tests check which requests the prober sends and what it learns from them. They use a lab
// in which broker 1 leads t-0 and broker 2 follows (see helpers_test.go).

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/app"
	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
)

// askAndCount probes the lab once, and counts the requests to broker 1 whose API key matches.
func askAndCount(t *testing.T, probed *probedLab, matches func(kmsg.Key) bool) (*state.Cluster, int32) {
	var count atomic.Int32
	countAndForward := func(key kmsg.Key) proxyAction {
		if matches(key) {
			count.Add(1)
		}
		return forward
	}
	cluster := probed.askWith(func(b *model.Broker) {
		if b.ID == 1 {
			routeThroughProxy(t, b, countAndForward)
		}
	})
	return cluster, count.Load()
}

// A round costs a healthy broker one DescribeConfigs, one DescribeLogDirs, one Metadata request and
// two ListOffsets. With more than five topics, it takes a second Metadata request.
func TestHealthyBrokerGetsFiveRequests(t *testing.T) {
	_, got := askAndCount(t, startProbedLab(t), func(key kmsg.Key) bool { return key != kmsg.ApiVersions })

	if got != 5 {
		t.Errorf("got %d requests besides ApiVersions, want 5", got)
	}
}

// A search by timestamp makes the broker read from disk, so later rounds reuse its result until
// the broker restarts.
func TestLogIsSearchedByTimeOncePerRestart(t *testing.T) {
	probed := startProbedLab(t)
	probed.prober.RequestTimeout = time.Minute
	probed.produce()
	probed.KillAndExpire(2) // with its follower down, the prober checks whether a restarted leader lost its data

	for restart := range 2 {
		probed.KillAndExpire(1)
		probed.RestartBroker(1)
		probed.AwaitSettled()

		var counts [3]int32
		for round := range counts {
			cluster, count := askAndCount(t, probed, func(key kmsg.Key) bool { return key == kmsg.ListOffsets })
			probed.previous = cluster.BrokerAnswers()
			counts[round] = count
		}

		if counts[1] >= counts[0] || counts[2] >= counts[0] {
			t.Errorf("restart %d: got %v ListOffsets requests per round, want fewer after the first", restart, counts)
		}
	}
}

func TestControlPlaneListenerIsNotUsed(t *testing.T) {
	probed := startProbedLab(t)
	probed.Cluster().Cluster().SetProperties(map[string]string{"control.plane.listener.name": "CONTROL"})

	// Put the control plane listener first, where the prober would otherwise choose it.
	cluster := probed.askWith(func(b *model.Broker) {
		b.Endpoints = append(b.Endpoints, b.Endpoints[0])
		b.Endpoints[0].Listener = "CONTROL"
	})

	if got := cluster.Answer(1); got.Listener == "CONTROL" || got.Dirs == nil {
		t.Errorf("got answer %+v, want one with log directories, from another listener", got)
	}
}

// A follower may stop fetching between the plan to make it the leader and the election.
func TestNotFetchingDetectsStoppedFollower(t *testing.T) {
	probed := startProbedLab(t)
	atPlanning := probed.ask().BrokerAnswers()
	changes := []command.LeaderChange{{TopicPartition: model.TP("t", 0), OldLeader: 1, Leader: 2}}

	probed.produce()
	if got := probed.prober.NotFetching(t.Context(), atPlanning, changes); got != "" {
		t.Errorf("with a healthy follower: got %q, want no complaint", got)
	}

	probed.Do(command.SetBehavior{Broker: 2, Behavior: command.Lagging})
	probed.produce()
	const want = "broker 2 has stopped fetching t-0"
	if got := probed.prober.NotFetching(t.Context(), atPlanning, changes); !strings.HasPrefix(got, want) {
		t.Errorf("with a lagging follower: got %q, want it to start with %q", got, want)
	}
}

// A lab that is started from another cluster's znodes has stand-ins for its brokers, whose logs are
// empty. With Prober.StandIns, that must not be reported as lost data.
func TestStandInBrokersAreNotSuspectedOfDataLoss(t *testing.T) {
	original := startProbedLab(t)
	original.KillAndExpire(2)
	original.AwaitSettled()

	znodes := app.LabZnodes(state.SnapshotOf(original.Cluster().Store().Znodes(), nil))
	clone := &probedLab{Lab: labtest.Start(t, lab.Options{Brokers: 1, Znodes: znodes}), prober: original.prober}
	clone.AwaitOnline(1, 1)
	clone.AwaitSettled()

	if got := clone.ask().BrokerAnswers().Symptoms.EmptyStarts; len(got) != 1 {
		t.Errorf("without StandIns: got empty starts %v, want one", got)
	}

	clone.prober.StandIns = true
	if got := clone.ask().BrokerAnswers().Symptoms.EmptyStarts; len(got) != 0 {
		t.Errorf("with StandIns: got empty starts %v, want none", got)
	}
}

func TestAnswersRecordNewestTopic(t *testing.T) {
	cluster := startProbedLab(t).ask()

	if got, want := cluster.BrokerAnswers().NewestTopic, cluster.TopicCzxid("t"); got == 0 || got != want {
		t.Errorf("got NewestTopic = %d, want the nonzero czxid of t, %d", got, want)
	}
}

package integration_test

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/command"
)

// A broker logs each denied request and each failed login, so these tests count what reaches it.

// countRequests puts a proxy before each broker, which counts the requests of one kind. The result edits
// a registration for askWith.
func countRequests(t *testing.T, count map[kmsg.Key]*atomic.Int32, action proxyAction) func(*model.Broker) {
	ports := map[int32]int32{}
	return func(b *model.Broker) {
		if ports[b.ID] == 0 {
			ports[b.ID] = startProxy(t, b.Endpoints[0], func(key kmsg.Key) proxyAction {
				if count[key] != nil {
					count[key].Add(1)
				}
				return action
			})
		}
		b.Endpoints[0].Port = ports[b.ID]
	}
}

func TestDeniedRequestsAreNotRepeated(t *testing.T) {
	l := startProbedLab(t)
	l.prober.Memory = &probe.Memory{}
	l.Do(command.SetBehavior{Broker: 1, Behavior: command.Denying})
	l.Do(command.SetBehavior{Broker: 2, Behavior: command.Denying})
	count := map[kmsg.Key]*atomic.Int32{kmsg.DescribeConfigs: {}, kmsg.DescribeLogDirs: {}, kmsg.ListOffsets: {}}
	viaProxy := countRequests(t, count, forward)
	checkCounts := func(perKind int32) {
		t.Helper()
		// Metadata has shown that the topic is denied, so its offsets are never requested.
		want := map[kmsg.Key]int32{kmsg.DescribeConfigs: perKind, kmsg.DescribeLogDirs: perKind, kmsg.ListOffsets: 0}
		for key, n := range want {
			if got := count[key].Load(); got != n {
				t.Errorf("the brokers got %d %s requests, want %d", got, key.Name(), n)
			}
		}
	}

	for round := range 3 {
		if answers := l.askWith(viaProxy).BrokerAnswers(); !answers.Fruitless() {
			t.Errorf("round %d: brokers that deny everything count as queried: %+v", round, answers.Brokers[1])
		}
	}
	checkCounts(2) // one for each broker

	l.prober.Forget()
	l.askWith(viaProxy)
	checkCounts(4)
}

func TestFailedLoginIsNotRepeated(t *testing.T) {
	l := startProbedLab(t)
	l.prober.Memory = &probe.Memory{}
	l.prober.Channel = security.Channel{
		Protocol:   security.SASLPlaintext,
		Credential: &security.Credential{Mechanism: "PLAIN", User: "ann", Password: "wrong"},
	}
	logins := &atomic.Int32{}
	viaProxy := countRequests(t, map[kmsg.Key]*atomic.Int32{kmsg.SASLHandshake: logins}, disconnect)
	withSASL := func(b *model.Broker) {
		viaProxy(b)
		b.Endpoints[0].Protocol = string(security.SASLPlaintext)
	}

	for round := range 3 {
		if got := l.askWith(withSASL).Answer(1).Contact; got != state.Rejected {
			t.Errorf("round %d: got the contact %s, want %s", round, got, state.Rejected)
		}
	}
	if got := logins.Load(); got != 2 {
		t.Errorf("got %d logins, want one for each of two brokers", got)
	}

	// A restart may have brought new credentials.
	l.KillAndExpire(2)
	l.RestartBroker(2)
	l.askWith(withSASL)
	if got := logins.Load(); got != 3 {
		t.Errorf("got %d logins after one broker's restart, want 3", got)
	}
}

// Queries that nobody asked for must not end a command.
func TestOptionalQueriesReportAMissingListener(t *testing.T) {
	l := startProbedLab(t)
	l.prober.Optional = true

	answers := l.askWith(func(b *model.Broker) { b.Endpoints[0].Protocol = string(security.SSL) }).BrokerAnswers()

	if failure := probe.FailureOf(answers, nil); !failure.Total {
		t.Errorf("got the failure %+v, want a total one", failure)
	}
}

package integration_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// These tests count the rounds of queries behind a plan. Each round asks each broker for its config once.

// A queriedCluster is a lab whose topics a, b and c are on brokers 1 and 2. Topic other is on brokers 1 and 3.
type queriedCluster struct {
	*labtest.Lab
	admin *admin.Administrator
}

func startQueriedCluster(t *testing.T) queriedCluster {
	t.Parallel()
	topics := []command.CreateTopic{{Topic: "other", Assignment: [][]int32{{1, 3}}}}
	for _, name := range []string{"a", "b", "c"} {
		topics = append(topics, command.CreateTopic{Topic: name, Assignment: [][]int32{{1, 2}}})
	}
	cluster := labtest.Start(t, lab.Options{Brokers: 3, SessionTimeout: labtest.Timeout, Topics: topics})
	cluster.AwaitOnline(4, 8)
	cluster.AwaitSettled()

	administrator := connect(t, zkwatch.Options{Servers: cluster.Cluster().Addr()})
	administrator.Probe = newProber()
	return queriedCluster{cluster, administrator}
}

// checkRounds checks how many rounds of queries have reached the given number of live brokers so far.
func (c queriedCluster) checkRounds(liveBrokers, want int) {
	c.T.Helper()
	if got := c.Received(kmsg.DescribeConfigs); got != want*liveBrokers {
		c.T.Errorf("got %d requests for a config, want %d rounds of %d", got, want, liveBrokers)
	}
}

func (c queriedCluster) prepareDeletion(round *admin.SharedQueryRound, topic string) *admin.Operation {
	operation, err := c.admin.PrepareWithSharedQueries(round, planDeletion(topic))
	if err != nil {
		c.T.Fatal(err)
	}
	return operation
}

func (c queriedCluster) prepareCreation(topic string) *admin.Operation {
	request := command.CreateTopic{Topic: topic, Assignment: [][]int32{{1, 2}}}
	plan := func(p *admin.Planner) (*admin.Plan, error) { return p.CreateTopic(request) }
	operation, err := c.admin.PrepareForTopic(topic, plan)
	if err != nil {
		c.T.Fatal(err)
	}
	return operation
}

// deleteTopic deletes a topic without querying the brokers.
func (c queriedCluster) deleteTopic(t *testing.T, topic string) {
	unqueried := connect(t, zkwatch.Options{Servers: c.Cluster().Addr()})
	if _, err := mustPrepare(t, unqueried, planDeletion(topic)).Run(newRunOptions(t)); err != nil {
		t.Fatal(err)
	}
	c.AwaitSettled()
}

func TestPlansShareARoundButRechecksDoNot(t *testing.T) {
	c := startQueriedCluster(t)
	round := &admin.SharedQueryRound{MaxAge: time.Hour}

	c.prepareDeletion(round, "a")
	operation := c.prepareDeletion(round, "b")
	c.checkRounds(3, 1)

	options := newRunOptions(t)
	options.Ask = func(word string) (string, error) { return word, nil }
	if _, err := operation.Run(options); err != nil {
		t.Fatal(err)
	}
	c.checkRounds(3, 2)
}

func TestOldRoundIsNotShared(t *testing.T) {
	c := startQueriedCluster(t)
	round := &admin.SharedQueryRound{MaxAge: 0}

	c.prepareDeletion(round, "a")
	c.prepareDeletion(round, "b")

	c.checkRounds(3, 2)
}

// A new topic erases the evidence of an unfinished deletion, which only the full round may show.
func TestNewTopicTakesFullRoundIfALastCopyIsPossible(t *testing.T) {
	c := startQueriedCluster(t)
	c.deleteTopic(t, "c")

	c.prepareCreation("new")
	c.checkRounds(3, 1)

	c.KillAndExpire(3)
	c.AwaitSettled()
	before := c.Received(kmsg.DescribeConfigs)
	c.prepareCreation("new")
	if got := c.Received(kmsg.DescribeConfigs) - before; got != 4 {
		t.Errorf("got %d requests for a config, want a narrow and a full round on two brokers", got)
	}
}

func TestNewTopicWarnsOfOldLogs(t *testing.T) {
	c := startQueriedCluster(t)
	c.KillAndExpire(3)
	c.Do(command.Reassign{TopicPartition: model.TP("other", 0), Target: []int32{1, 2}})
	c.Await("other-0 has left broker 3", func(f *frame.Frame) bool {
		return slices.Equal(f.View.Assignment(model.TP("other", 0)).Replicas, []int32{1, 2})
	})
	c.deleteTopic(t, "other")
	c.RestartBroker(3)
	c.AwaitSettled()

	warnings := strings.Join(c.prepareCreation("other").Plan().WarningTexts(), "\n")

	if want := "broker 3 still has logs from an earlier topic"; !strings.Contains(warnings, want) {
		t.Errorf("got the warnings %q, want %q", warnings, want)
	}
}

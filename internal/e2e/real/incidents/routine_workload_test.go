//go:build real

package incidents_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
)

// This file has the workloads of TestRealRoutineRaisesNoAlarm. Each is harmless, but resembles a fault
// that kstate looks for.

// A workload does one round of work. It may vary the work by the round's number, which starts at 0.
type workload func(ctx context.Context, round int) error

// repeat runs a workload until ctx ends, and fails the test unless most rounds succeed. Single rounds
// may run into a leader change or a topic deletion.
func (c *incidentCluster) repeat(ctx context.Context, name string, work workload) {
	var rounds, succeeded int
	for ctx.Err() == nil {
		// A round that has started may finish after ctx ends.
		roundCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), clitest.Timeout)
		if err := work(roundCtx, rounds); err != nil {
			c.t.Logf("%s: %v", name, err)
		} else {
			succeeded++
		}
		cancel()
		rounds++
		time.Sleep(3 * time.Second)
	}

	c.t.Logf("%s: %d of %d rounds succeeded", name, succeeded, rounds)
	if succeeded <= rounds/2 {
		c.t.Errorf("%s: too many rounds failed, want more than half to succeed", name)
	}
}

func (c *incidentCluster) writeSteadily(ctx context.Context, _ int) error {
	return c.produce(ctx, "steady", 10, smallRecordBytes, kgo.AllISRAcks())
}

// runTransaction resembles a hanging transaction. It stays open for up to 9 seconds, and one of its
// records has an old timestamp, as a stream processor's may. Every third transaction is aborted.
func (c *incidentCluster) runTransaction(ctx context.Context, round int) error {
	client, err := c.newClient(kgo.TransactionalID("routine"))
	if err != nil {
		return err
	}
	defer client.Close()

	if err := client.BeginTransaction(); err != nil {
		return err
	}
	produceErr := client.ProduceSync(ctx,
		&kgo.Record{Topic: "steady", Timestamp: time.Now().Add(-2 * time.Hour)},
		&kgo.Record{Topic: "compacted", Key: []byte("key"), Value: []byte("value")},
		&kgo.Record{Topic: "expiring"},
	).FirstErr()
	time.Sleep(time.Duration(round%10) * time.Second)

	outcome := kgo.TryCommit
	if round%3 == 0 {
		outcome = kgo.TryAbort
	}
	return errors.Join(produceErr, client.EndTransaction(ctx, outcome))
}

// joinAndLeaveGroup consumes as one of seven groups, and deletes that group in every third round.
func (c *incidentCluster) joinAndLeaveGroup(ctx context.Context, round int) error {
	group := fmt.Sprint("group-", round%7)
	if err := c.consumeAndCommit(ctx, group, "steady", "compacted", "expiring"); err != nil {
		return err
	}
	if round%3 != 0 || c.version < "1.1" { // DeleteGroups was added in 1.1
		return nil
	}

	client, err := c.newClient()
	if err != nil {
		return err
	}
	defer client.Close()
	_, err = kadm.NewClient(client).DeleteGroup(ctx, group)
	return err
}

// useAndDeleteTopic resembles a loss of records. It recreates a topic, usually with fewer records than
// the group consumed from the previous topic of that name.
func (c *incidentCluster) useAndDeleteTopic(ctx context.Context, round int) error {
	const (
		topic             = "brief"
		partitions        = 1
		replicationFactor = 3
		recordBytes       = 10
	)
	client, err := c.newClient()
	if err != nil {
		return err
	}
	defer client.Close()
	admin := kadm.NewClient(client)

	_, createErr := admin.CreateTopic(ctx, partitions, replicationFactor, nil, topic)
	produceErr := c.produce(ctx, topic, 50-round%50, recordBytes, kgo.AllISRAcks())
	consumeErr := c.consumeAndCommit(ctx, "loyal", topic)
	time.Sleep(time.Duration(round%6) * time.Second)
	_, deleteErr := admin.DeleteTopic(ctx, topic)
	return errors.Join(createErr, produceErr, consumeErr, deleteErr)
}

// rotateLeader hands the leadership of steady-0 to brokers 2, 3 and 1 in turn.
func (c *incidentCluster) rotateLeader(_ context.Context, round int) error {
	time.Sleep(15 * time.Second)
	command := fmt.Sprintf("elect run --yes --topic steady --partition 0 --leader %d", (round+1)%3+1)

	var result clitest.Output
	if c.version < "2.4" {
		// These brokers have no reassignment API, so kstate has to write to ZooKeeper.
		result = c.changer.RunWithInput("", command+" --ask-brokers")
	} else {
		result = c.kstate(command)
	}
	if result.Code != clitest.ExitOK {
		return errors.New(result.Err)
	}
	return nil
}

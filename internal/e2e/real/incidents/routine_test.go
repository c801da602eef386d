//go:build real

package incidents_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
	"kstate/zkwatch"
)

// Clients work for so long before the operator does. The first is for the newest release.
const (
	longRoutine  = 7 * time.Minute
	shortRoutine = 45 * time.Second
)

// neverInRoutine are the findings that rest on comparing logs, offsets and epochs.
var neverInRoutine = []rules.Kind{rules.ZooKeeperRolledBack, rules.TopicOnlyOnBrokers, rules.ZombieBroker,
	rules.FollowerNotFetching, rules.LogNotReplicating, rules.ISRNotExpanding,
	rules.OffsetBeyondLogEnd, rules.LeaderStartedEmpty, rules.LogEndFell, rules.UncleanElection, rules.HangingTransaction,
	rules.LeaderNotServing, rules.StateDiffers, rules.BrokerMetadataStale, rules.ReplicaCountsDiffer}

// A monitor looks on, as that of the dashboard does, while clients use a healthy cluster and an operator maintains it.
func TestRealRoutineRaisesNoAlarm(t *testing.T) {
	for _, version := range realkafka.Routine {
		t.Run(version, func(t *testing.T) { watchRoutine(t, version) })
	}
}

func watchRoutine(t *testing.T, version string) {
	x := startRealIncidents(t, version, map[string]string{"delete.topic.enable": "true", "replica.fetch.max.bytes": "65536",
		"offsets.topic.replication.factor": "3", "transaction.state.log.replication.factor": "3",
		"log.cleaner.enable": "true", "log.cleaner.dedupe.buffer.size": "2000000",
		"log.cleaner.backoff.ms": "5000", "log.retention.check.interval.ms": "5000", "group.initial.rebalance.delay.ms": "0",
		"offsets.topic.num.partitions": "3", "transaction.state.log.num.partitions": "3"})
	x.c.CreateTopic("compacted", [][]int32{{2, 3, 1}}, map[string]string{"cleanup.policy": "compact", "segment.ms": "5000", "min.cleanable.dirty.ratio": "0.01"})
	x.c.CreateTopic("expiring", [][]int32{{3, 1, 2}}, map[string]string{"retention.ms": "20000", "segment.ms": "5000"})
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() { x.monitor(ctx) })
	write := func(ctx context.Context, _ int) error { return x.produce(ctx, "steady", 10, 100, kgo.AllISRAcks()) }
	wg.Go(func() { x.repeat(ctx, "writes", write) })

	coordinated, stopClients := context.WithCancel(ctx)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stopClients()
	clients.Go(func() { x.repeat(coordinated, "transactions", x.transact) })
	clients.Go(func() { x.repeat(coordinated, "groups", x.joinAndLeave) })

	length := shortRoutine
	if version == realkafka.Versions[0] {
		length = longRoutine
	}
	allUp, stop := context.WithTimeout(ctx, length) // this work needs all brokers, and the one znode for reassignments
	defer stop()
	var changes sync.WaitGroup
	changes.Go(func() { x.repeat(allUp, "topics", x.useAndDelete) })
	x.repeat(allUp, "elections", x.rotateLeader)
	changes.Wait()

	x.moveAcrossControllers()
	// A search for a coordinator makes a starting broker log an error that keepAsking would blame on kstate.
	stopClients()
	clients.Wait()
	x.restartAll()
}

func (x *realIncident) monitor(ctx context.Context) {
	t := x.t
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: x.c.Connect()}, OnUnasked: func(why string) { t.Log(why) },
		Brokers: &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}}}
	var m audit.Monitor
	seen := map[string]bool{}
	x.repeat(ctx, "looks", func(ctx context.Context, _ int) error {
		snap, err := live.Snapshot(ctx, source.ControllerZnodes)
		if err != nil {
			return err
		}
		for c := range m.Check(snap, &model.Frame{Now: time.Now().UnixMilli(), View: state.ClusterOf(snap).View()}).All {
			if slices.Contains(neverInRoutine, rules.Kind(c.Kind)) || c.Severity == model.SeverityError {
				t.Errorf("%s %s: %s", time.Now().Format(time.TimeOnly), c.Kind, c.Text)
				logEvidence(t, snap)
			} else if !seen[c.Kind] {
				t.Logf("%s %s %s: %s", time.Now().Format(time.TimeOnly), c.Severity, c.Kind, c.Text)
			}
			seen[c.Kind] = true
		}
		if gaps := snap.Brokers.NotKnown(); gaps != nil && x.version == realkafka.Versions[0] { // older ones lack some requests
			return fmt.Errorf("not known: %q", gaps)
		}
		return nil
	})
}

// logEvidence keeps what a false alarm was derived from. The brokers' logs have moved on when the test ends.
func logEvidence(t *testing.T, snap *state.Snapshot) {
	view := state.ClusterOf(snap).View()
	paths := []string{model.ControllerPath, model.BrokerIDsPath}
	for id, answer := range snap.Brokers.Brokers {
		t.Logf("broker %d, asked at %d: %s, logs %+v", id, snap.Brokers.At, answer.Contact, answer.Logs)
		paths = append(paths, model.BrokerIDPath(id))
	}
	for topic := range view.Topics() {
		for n := range topic.Partitions() {
			paths = append(paths, model.TopicPartitionStatePath(model.TP(topic.Name, n)))
		}
	}
	for _, path := range paths {
		z := snap.Znodes.Znode(path)
		t.Logf("%s %s %+v", path, z.Data, z.Stat)
	}
}

// repeat fails the test unless most rounds succeed. Single ones may meet a leader that moves, or a topic that goes.
func (x *realIncident) repeat(ctx context.Context, name string, work func(context.Context, int) error) {
	rounds, succeeded := 0, 0
	for ; ctx.Err() == nil; rounds++ {
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), clitest.Timeout) // a round is not cut off
		if err := work(limited, rounds); err != nil {
			x.t.Logf("%s: %v", name, err)
		} else {
			succeeded++
		}
		cancel()
		time.Sleep(3 * time.Second)
	}
	x.t.Logf("%s: %d of %d rounds succeeded", name, succeeded, rounds)
	if succeeded <= rounds/2 {
		x.t.Fail()
	}
}

func (x *realIncident) withClient(use func(*kgo.Client) error, options ...kgo.Opt) error {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(x.c.Bootstrap(), ",")...), kgo.MetadataMinAge(200*time.Millisecond))...)
	if err != nil {
		return err
	}
	defer client.Close()
	return use(client)
}

// transact keeps a transaction open over both looks. One record has an old time, as those of a stream processor may.
func (x *realIncident) transact(ctx context.Context, round int) error {
	return x.withClient(func(client *kgo.Client) error {
		if err := client.BeginTransaction(); err != nil {
			return err
		}
		err := client.ProduceSync(ctx, &kgo.Record{Topic: "steady", Timestamp: time.Now().Add(-2 * time.Hour)},
			&kgo.Record{Topic: "compacted", Key: []byte("key"), Value: []byte("value")}, &kgo.Record{Topic: "expiring"}).FirstErr()
		time.Sleep(time.Duration(round%10) * time.Second)
		return errors.Join(err, client.EndTransaction(ctx, round%3 != 0))
	}, kgo.TransactionalID("routine"))
}

// consume commits what a group gets at its first poll.
func (x *realIncident) consume(ctx context.Context, group string, topics ...string) error {
	return x.withClient(func(client *kgo.Client) error {
		return errors.Join(client.PollFetches(ctx).Err(), client.CommitUncommittedOffsets(ctx))
	}, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topics...), kgo.DisableAutoCommit())
}

func (x *realIncident) joinAndLeave(ctx context.Context, round int) error {
	group := fmt.Sprint("group-", round%7)
	if err := x.consume(ctx, group, "steady", "compacted", "expiring"); err != nil || round%3 != 0 || x.version < "1.1" {
		return err
	}
	return x.withClient(func(client *kgo.Client) error {
		_, err := kadm.NewClient(client).DeleteGroup(ctx, group)
		return err
	})
}

// useAndDelete mostly writes fewer records than the group has read from the last topic with that name.
func (x *realIncident) useAndDelete(ctx context.Context, round int) error {
	return x.withClient(func(client *kgo.Client) error {
		admin := kadm.NewClient(client)
		_, created := admin.CreateTopic(ctx, 1, 3, nil, "brief")
		used := errors.Join(x.produce(ctx, "brief", 50-round%50, 10, kgo.AllISRAcks()), x.consume(ctx, "loyal", "brief"))
		time.Sleep(time.Duration(round%6) * time.Second)
		_, deleted := admin.DeleteTopic(ctx, "brief")
		return errors.Join(created, used, deleted)
	})
}

func (x *realIncident) rotateLeader(_ context.Context, round int) error {
	time.Sleep(15 * time.Second)
	command := fmt.Sprintf("elect run --yes --topic steady --partition 0 --leader %d", (round+1)%3+1)
	run := x.run
	if x.version < "2.4" { // these brokers take no reassignment
		run = func(command string) clitest.Output { return x.ch.With("", command+" --ask-brokers") }
	}
	if o := run(command); o.Code != clitest.ExitOK {
		return errors.New(o.Err)
	}
	return nil
}

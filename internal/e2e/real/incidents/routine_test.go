//go:build real

package incidents_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// The dashboard's monitor must raise no alarm while clients use a healthy cluster and an operator
// maintains it. The clients' work is defined in routine_workload_test.go, and the operator's in
// routine_maintenance_test.go.

// neverInRoutine lists the findings that rest on comparing logs, offsets and epochs. Those values are
// read at slightly different times, so these findings are the likeliest false alarms.
var neverInRoutine = []rules.Kind{
	rules.ZooKeeperRolledBack, rules.TopicOnlyOnBrokers, rules.ZombieBroker,
	rules.FollowerNotFetching, rules.LogNotReplicating, rules.ISRNotExpanding,
	rules.OffsetBeyondLogEnd, rules.LeaderStartedEmpty, rules.LogEndFell,
	rules.UncleanElection, rules.HangingTransaction,
	rules.LeaderNotServing, rules.StateDiffers, rules.BrokerMetadataStale, rules.ReplicaCountsDiffer,
}

func TestRealRoutineRaisesNoAlarm(t *testing.T) {
	for _, version := range realkafka.RoutineVersions {
		t.Run(version, func(t *testing.T) { testRoutine(t, version) })
	}
}

func testRoutine(t *testing.T, version string) {
	c := startRoutineCluster(t, version)

	// The monitor and a plain producer run throughout.
	ctx, cancel := context.WithCancel(t.Context())
	var background sync.WaitGroup
	defer background.Wait()
	defer cancel()
	background.Go(func() { monitorForAlarms(ctx, c) })
	background.Go(func() { c.repeat(ctx, "writes", c.writeSteadily) })

	// Clients that need a coordinator run until the rolling restart.
	clientsCtx, stopClients := context.WithCancel(ctx)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stopClients()
	clients.Go(func() { c.repeat(clientsCtx, "transactions", c.runTransaction) })
	clients.Go(func() { c.repeat(clientsCtx, "groups", c.joinAndLeaveGroup) })

	// Topic churn and elections need all brokers and the single reassignment znode, so they have to
	// end before the maintenance begins.
	churnDuration := 45 * time.Second
	if version == realkafka.Versions[0] { // the newest release
		churnDuration = 7 * time.Minute
	}
	churnCtx, stopChurn := context.WithTimeout(ctx, churnDuration)
	defer stopChurn()
	var churn sync.WaitGroup
	churn.Go(func() { c.repeat(churnCtx, "topics", c.useAndDeleteTopic) })
	c.repeat(churnCtx, "elections", c.rotateLeader)
	churn.Wait()

	moveControllerDuringReassignment(c)

	// A coordinator lookup makes a starting broker log an error, which the cluster's final check of
	// the logs would blame on kstate.
	stopClients()
	clients.Wait()
	rollingRestart(c)
}

// startRoutineCluster starts a cluster in which compaction and retention run every few seconds.
func startRoutineCluster(t *testing.T, version string) *incidentCluster {
	c := startIncidentCluster(t, version, map[string]string{
		"delete.topic.enable":     "true",
		"replica.fetch.max.bytes": "65536",

		"log.cleaner.enable":              "true",
		"log.cleaner.dedupe.buffer.size":  "2000000",
		"log.cleaner.backoff.ms":          "5000",
		"log.retention.check.interval.ms": "5000",

		"group.initial.rebalance.delay.ms":         "0",
		"offsets.topic.num.partitions":             "3",
		"offsets.topic.replication.factor":         "3",
		"transaction.state.log.num.partitions":     "3",
		"transaction.state.log.replication.factor": "3",
	})
	c.CreateTopic("compacted", [][]int32{{2, 3, 1}}, map[string]string{
		"cleanup.policy":            "compact",
		"segment.ms":                "5000",
		"min.cleanable.dirty.ratio": "0.01",
	})
	c.CreateTopic("expiring", [][]int32{{3, 1, 2}}, map[string]string{"retention.ms": "20000", "segment.ms": "5000"})
	return c
}

// monitorForAlarms feeds snapshots to an audit.Monitor until ctx ends. It fails the test at any error,
// and at any finding in neverInRoutine. Other kinds of findings are logged once.
func monitorForAlarms(ctx context.Context, c *incidentCluster) {
	t := c.t
	live := source.Live{
		ZooKeeper: zkwatch.Options{Servers: c.Connect()},
		Brokers:   newPlaintextProber(),
		OnUnasked: func(reason string) { t.Log(reason) },
	}
	var monitor audit.Monitor
	seenKinds := map[rules.Kind]bool{}

	c.repeat(ctx, "monitor", func(ctx context.Context, _ int) error {
		snap, err := live.Snapshot(ctx, source.ControllerZnodes)
		if err != nil {
			return err
		}

		f := &frame.Frame{Now: time.Now().UnixMilli(), View: state.ClusterOf(snap).View()}
		for concern := range monitor.Check(snap, f).All {
			now := time.Now().Format(time.TimeOnly)
			if slices.Contains(neverInRoutine, concern.Kind) || concern.Severity == finding.SeverityError {
				t.Errorf("%s false alarm %s: %s", now, concern.Kind, concern.Text)
				logSnapshot(t, snap)
			} else if !seenKinds[concern.Kind] {
				t.Logf("%s %s %s: %s", now, concern.Severity, concern.Kind, concern.Text)
			}
			seenKinds[concern.Kind] = true
		}

		// Older releases lack some requests, but the newest should answer every query.
		if unknown := snap.Brokers.NotKnown(); unknown != nil && c.version == realkafka.Versions[0] {
			return fmt.Errorf("unknown: %q", unknown)
		}
		return nil
	})
}

// logSnapshot logs the broker responses and znodes from which a false alarm was derived. The cluster
// will have moved on by the end of the test.
func logSnapshot(t *testing.T, snap *state.Snapshot) {
	paths := []string{znode.ControllerPath, znode.BrokerIDsPath}
	for id, response := range snap.Brokers.Brokers {
		t.Logf("broker %d, queried at %d: %s, logs %+v", id, snap.Brokers.At, response.Contact, response.Logs)
		paths = append(paths, znode.BrokerIDPath(id))
	}
	for topic := range state.ClusterOf(snap).View().Topics() {
		for partition := range topic.Partitions() {
			paths = append(paths, znode.TopicPartitionStatePath(model.TP(topic.Name, partition)))
		}
	}

	for _, path := range paths {
		node := snap.Znodes.Znode(path)
		t.Logf("%s %s %+v", path, node.Data, node.Stat)
	}
}

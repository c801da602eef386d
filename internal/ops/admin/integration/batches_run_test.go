package integration_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// These tests drain broker 1 of the lab from startCluster, and check what stops the drain. Its first
// batch moves the leadership of t-0 to broker 2, and its second that of t-1. A batch first reorders the
// partition's replicas, and then runs a preferred election.

// runDrain drains broker 1. If onProgress isn't nil, it is called with 0 after the first write, and with
// 1 after the first batch.
func runDrain(t *testing.T, administrator *admin.Administrator, timeout time.Duration, onProgress func(batchesDone int)) error {
	operation, err := administrator.MoveLeaders(drainBroker1, filepath.Join(t.TempDir(), "order.json"))
	if err != nil {
		return err
	}

	options := newRunOptions(t)
	options.Timeout = timeout
	options.Report = func(progress admin.Progress) {
		if !progress.Batches.Over && onProgress != nil {
			onProgress(progress.Batches.Batch)
		}
	}
	_, err = operation.Run(options)
	return err
}

func TestDrainStopsBeforeNextBatchIfClusterChanges(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	killBroker2 := func(cluster *labtest.Lab) { cluster.Do(command.KillBroker{Broker: 2}) }
	tests := []struct {
		name         string
		afterBatches int // when the event happens
		queryBrokers bool
		event        func(*labtest.Lab)
		wantErr      string
	}{
		{
			name:         "new leader dies during a reorder",
			afterBatches: 0,
			queryBrokers: true,
			event:        killBroker2,
			wantErr:      "broker 2 has stopped answering",
		},
		{
			name:         "new leader dies between batches",
			afterBatches: 1,
			queryBrokers: true,
			event:        killBroker2,
			wantErr:      "broker 2 has stopped answering",
		},
		{
			name:         "another broker goes down",
			afterBatches: 1,
			event:        func(cluster *labtest.Lab) { cluster.KillAndExpire(3) },
			wantErr:      "broker 3 has gone down",
		},
		{
			name:         "znode becomes unreadable",
			afterBatches: 1,
			event: func(cluster *labtest.Lab) {
				writeOnly := []server.ACL{{Perms: server.PermWrite, Scheme: "world", ID: "anyone"}}
				cluster.Cluster().Store().Apply(0, server.Op{
					Kind:    server.OpSetACL,
					Path:    znode.ControllerEpochPath,
					ACL:     writeOnly,
					Version: server.AnyVersion,
				})
			},
			wantErr: "cannot read /controller_epoch",
		},
		{
			name:         "KRaft takes over",
			afterBatches: 1,
			event: func(cluster *labtest.Lab) {
				const formatVersion, kraftID, timestamp, kraftEpoch = 2, 3000, 1, 5
				kraft := znode.EncodeController(formatVersion, kraftID, timestamp, kraftEpoch)
				cluster.Pause()
				cluster.Cluster().Store().Apply(0, server.Set(znode.ControllerPath, kraft, server.AnyVersion))
			},
			wantErr: "KRaft controller 3000",
		},
		{
			name:         "next partition is reassigned",
			afterBatches: 1,
			event: func(cluster *labtest.Lab) {
				cluster.Do(command.Reassign{TopicPartition: t1, Target: []int32{1}})
				cluster.AwaitOnline(2, 3) // partitions, replicas
			},
			wantErr: "t-1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster, administrator := startCluster(t)
			if tt.queryBrokers {
				administrator.Probe = newProber()
			}

			err := runDrain(t, administrator, labtest.Timeout, func(batchesDone int) {
				if batchesDone == tt.afterBatches {
					tt.event(cluster)
				}
			})

			checkError(t, err, tt.wantErr)

			// The second batch must not have begun.
			if leader := cluster.State(t1).Leader; leader != 1 {
				t.Errorf("broker %d leads t-1, want broker 1", leader)
			}
			topic, _, _ := cluster.Cluster().Store().Get(znode.TopicPath("t"))
			if strings.Contains(string(topic), `"1":[2,1]`) {
				t.Errorf("t-1 has been reordered: %s", topic)
			}
		})
	}
}

func TestDrainStopsIfElectedLeaderDoesNotRespond(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	cluster, administrator := startCluster(t)
	administrator.Probe = newProber()

	// Reorder t-0 beforehand, so that the drain's first write is the election.
	cluster.Do(command.Reassign{TopicPartition: t0, Target: []int32{2, 1}})
	cluster.Await("t-0 is reordered", func(f *frame.Frame) bool {
		return f.View.Assignment(t0).Replicas[0] == 2 && labtest.Idle(f)
	})

	err := runDrain(t, administrator, labtest.Timeout, func(batchesDone int) {
		if batchesDone == 0 {
			cluster.Do(command.KillBroker{Broker: 2})
		}
	})

	checkError(t, err, "t-0 may be unavailable", "0 of 2")
}

// A faultyLeader replaces kstate's checks of a new leader. It reports that the broker doesn't fetch one
// partition before its election, or refuses to lead one afterwards.
type faultyLeader struct {
	*probe.Prober
	stalled, refused model.TopicPartition
}

func (f faultyLeader) NotFetching(_ context.Context, _ state.BrokerAnswers, batch []command.LeaderChange) string {
	if batch[0].TopicPartition == f.stalled {
		return "it does not fetch"
	}
	return ""
}

func (f faultyLeader) NotLeading(
	context.Context, state.BrokerAnswers, map[model.TopicPartition]int32, time.Duration,
) map[model.TopicPartition]probe.Doubt {
	return map[model.TopicPartition]probe.Doubt{f.refused: {Refuses: true, Why: "it refuses"}}
}

func TestDrainFailsIfNewLeaderDoesNotFetchOrLead(t *testing.T) {
	tests := []struct {
		name        string
		fault       faultyLeader
		wantErr     string
		wantLeaders [2]int32 // of t-0 and t-1
	}{
		{
			name:        "stalled in the first batch",
			fault:       faultyLeader{stalled: t0},
			wantErr:     "nothing was written because it does not fetch",
			wantLeaders: [2]int32{1, 1},
		},
		{
			name:        "stalled in the last batch",
			fault:       faultyLeader{stalled: t1},
			wantErr:     "it does not fetch",
			wantLeaders: [2]int32{2, 1},
		},
		{
			name:        "refused in the first batch",
			fault:       faultyLeader{refused: t0},
			wantErr:     "clients can't write to t-0",
			wantLeaders: [2]int32{2, 1},
		},
		{
			name:        "refused in the last batch",
			fault:       faultyLeader{refused: t1},
			wantErr:     "clients can't write to t-1",
			wantLeaders: [2]int32{2, 2},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", t.TempDir())
			cluster, administrator := startCluster(t)
			administrator.Probe = newProber()
			tt.fault.Prober = administrator.Probe
			administrator.CheckLeadersWith(tt.fault)

			err := runDrain(t, administrator, labtest.Timeout, nil)

			checkError(t, err, tt.wantErr)
			if got := [2]int32{cluster.State(t0).Leader, cluster.State(t1).Leader}; got != tt.wantLeaders {
				t.Errorf("got the leaders %v, want %v", got, tt.wantLeaders)
			}
		})
	}
}

// Both partitions would fit in one batch, but broker 2 gets the second only if it serves the first.
func TestNewLeaderProvesItselfFirst(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	cluster, administrator := startCluster(t)
	administrator.Planner.Pace = leaders.Pace{}
	administrator.Probe = newProber()
	administrator.CheckLeadersWith(faultyLeader{Prober: administrator.Probe, refused: t0})

	end, err := mustPlan(t, administrator, drainBroker1).Run(newRunOptions(t))

	checkError(t, err, "clients can't write to t-0 because broker 2 did not take over as leader. "+
		"The run stopped after 1 of 2 batches, with 0 of 2 partitions changed as planned. For the cause, see: ")
	if got, want := fmt.Sprint(end.GiveBackCommands), "[kstate elect run --leader 1 --topic t --partition 0]"; got != want {
		t.Errorf("got the commands %s, want %s", got, want)
	}
	if leader := cluster.State(t1).Leader; leader != 1 {
		t.Errorf("broker %d leads t-1, want broker 1", leader)
	}
}

// A vagueLeader can't tell whether any new leader has taken over.
type vagueLeader struct{ *probe.Prober }

func (vagueLeader) NotLeading(
	context.Context, state.BrokerAnswers, map[model.TopicPartition]int32, time.Duration,
) map[model.TopicPartition]probe.Doubt {
	return map[model.TopicPartition]probe.Doubt{t0: {Why: "denied"}, t1: {Why: "denied"}}
}

func TestInconclusiveProofIsReportedAndTheRestFollows(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	cluster, administrator := startCluster(t)
	administrator.Probe = newProber()
	administrator.CheckLeadersWith(vagueLeader{administrator.Probe})

	end, err := mustPlan(t, administrator, drainBroker1).Run(newRunOptions(t))
	if err != nil {
		t.Fatal(err)
	}

	if want := "could not confirm that broker 2 took over"; !strings.Contains(end.Text, want) {
		t.Errorf("got the result %q, want it to contain %q", end.Text, want)
	}
	if leader := cluster.State(t1).Leader; leader != 2 {
		t.Errorf("broker %d leads t-1, want broker 2", leader)
	}
}

// With --timeout 0, kstate doesn't wait for the last step, but it must still take it.
func TestDrainWithZeroTimeoutRunsEveryBatch(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	cluster, administrator := startCluster(t)

	if err := runDrain(t, administrator, 0, nil); err != nil {
		t.Fatal(err)
	}

	cluster.Await("broker 2 leads both partitions", func(f *frame.Frame) bool { return f.View.Leads(2) == 2 })
}

func TestDrainRefusesBootstrapServerOfAnotherCluster(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	_, administrator := startCluster(t)

	other := labtest.Start(t, lab.Options{Brokers: 3, ClusterID: "another-cluster-000000"})
	endpoint := other.AwaitDefaultTopics().View.Broker(1).Endpoints[0]
	otherBrokers, err := client.New([]string{fmt.Sprintf("%s:%d", endpoint.Host, endpoint.Port)}, plaintext)
	if err != nil {
		t.Fatal(err)
	}
	otherBrokers.Timeout = labtest.Timeout
	administrator.Brokers = otherBrokers

	err = runDrain(t, administrator, 0, nil)

	checkError(t, err, "belongs to cluster another-cluster-000000")
}

package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check which effects a simulation reports.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

// An effect stands for a field of a Difference that isn't empty.
type effect string

const (
	goesOffline         effect = "Offline"
	comesOnline         effect = "Online"
	writesRefused       effect = "Refusing" // acks=all writes now fail
	writesMayBeRefused  effect = "Unsure"   // the ISR has shrunk, and min.insync.replicas is unknown
	recordsLost         effect = "Lost"
	logsDeleted         effect = "Erased"    // by a topic deletion
	replicaDisobeys     effect = "Rejecting" // a broker rejects or ignores the controller's requests
	followerCannotFetch effect = "Stranded"  // its log has a higher epoch than the leader
	leaderIsGuessed     effect = "Guessed"   // the ISR was unknown at the election
	noController        effect = "NoController"
)

// checkEffects checks that d has exactly the wanted effects, in any order.
func checkEffects(t *testing.T, d *Difference, want []effect) {
	t.Helper()
	occurs := map[effect]bool{
		goesOffline:         len(d.Offline) > 0,
		comesOnline:         len(d.Online) > 0,
		writesRefused:       len(d.Refusing) > 0,
		writesMayBeRefused:  len(d.Unsure) > 0,
		recordsLost:         len(d.Lost) > 0,
		logsDeleted:         len(d.Erased) > 0,
		replicaDisobeys:     len(d.Rejecting) > 0,
		followerCannotFetch: len(d.Stranded) > 0,
		leaderIsGuessed:     len(d.Guessed) > 0,
		noController:        d.NoController != nil,
	}
	for e, occurred := range occurs {
		wanted := slices.Contains(want, e)
		if occurred && !wanted {
			t.Errorf("got the effect %s, want only %v", e, want)
		}
		if wanted && !occurred {
			t.Errorf("the effect %s is missing, want all of %v", e, want)
		}
	}
}

func TestCompareReportsEachKindOfEffect(t *testing.T) {
	create := func(path string) finding.Change { return finding.Change{Do: "create", Path: path} }
	removeLogsOnBroker2 := finding.Change{Do: "remove_logs", Broker: 2, Path: znode.TopicPath("t")}
	tests := []struct {
		name  string
		snap  *state.Snapshot
		steps []finding.Change
		want  []effect
	}{
		{
			name:  "ISR shrinks, and min.insync.replicas is unknown",
			snap:  smallCluster(ledBy(1), withISR(1, 2)),
			steps: []finding.Change{brokerDown(2)},
			want:  []effect{writesMayBeRefused},
		},
		{
			name:  "ISR shrinks below min.insync.replicas",
			snap:  withSetting(smallCluster(ledBy(1), withISR(1, 2)), "min.insync.replicas", "2"),
			steps: []finding.Change{brokerDown(2)},
			want:  []effect{writesRefused},
		},
		{
			// ZooKeeper shows broker 2 as the leader, but it never takes up the role.
			name:  "new leader doesn't respond",
			snap:  withResponses(smallCluster(ledBy(1), withISR(1, 2)), broker2IsSilent),
			steps: []finding.Change{brokerDown(1)},
			want:  []effect{goesOffline, replicaDisobeys},
		},
		{
			name:  "malformed broker ID stops the next controller",
			snap:  smallCluster(ledBy(1), withISR(1, 2)),
			steps: []finding.Change{create("/brokers/ids/one"), controllerFailover},
			want:  []effect{noController},
		},
		{
			name:  "deletion begins",
			snap:  smallCluster(ledBy(1), withISR(1, 2)),
			steps: []finding.Change{create(znode.DeleteTopicPath("t"))},
			want:  []effect{logsDeleted, goesOffline},
		},
		{
			// The new state starts at leader epoch 0, which the running brokers reject as stale.
			name:  "failover recreates a lost state znode",
			snap:  clusterWithLostState(),
			steps: []finding.Change{controllerFailover},
			want:  []effect{leaderIsGuessed, replicaDisobeys},
		},
		{
			// A restart makes the brokers accept a low epoch, but their logs keep the old, higher one.
			name:  "failover recreates a lost state znode, and the brokers restart",
			snap:  clusterWithLostState(),
			steps: []finding.Change{controllerFailover, brokerDown(2), brokerUp(2), brokerDown(1), brokerUp(1)},
			want:  []effect{leaderIsGuessed, comesOnline, followerCannotFetch},
		},
		{
			name:  "only in-sync replica loses its disk",
			snap:  smallCluster(ledBy(2), withISR(2)),
			steps: []finding.Change{brokerDown(2), loseDisk(2), brokerUp(2)},
			want:  []effect{recordsLost},
		},
		{
			name:  "only in-sync replica loses its logs of the topic",
			snap:  smallCluster(ledBy(2), withISR(2)),
			steps: []finding.Change{brokerDown(2), removeLogsOnBroker2, brokerUp(2)},
			want:  []effect{recordsLost},
		},
		{
			// Broker 2 ends up as the only member of the ISR.
			name:  "replica that left the ISR is elected uncleanly",
			snap:  withSetting(smallCluster(ledBy(1), withISR(1, 2)), model.UncleanSetting, "true"),
			steps: []finding.Change{brokerDown(2), brokerDown(1), brokerUp(2)},
			want:  []effect{recordsLost, writesMayBeRefused},
		},
		{
			name:  "failover doesn't help a replica in a failed directory",
			snap:  withResponses(smallCluster(leaderless, withISR(2)), broker2HasFailedDir),
			steps: []finding.Change{controllerFailover},
			want:  nil,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEffects(t, simulate(t, tt.snap, tt.steps...), tt.want)
		})
	}
}

func TestCompareReportsOnlyHarmThatIsNew(t *testing.T) {
	tests := []struct {
		name string
		snap *state.Snapshot
		step finding.Change
		want []effect // coming online is the only effect that is no harm
	}{
		{name: "an outage ends", snap: smallCluster(leaderless, withISR(3)), step: brokerUp(3), want: []effect{comesOnline}},
		{name: "the ISR grows", snap: smallCluster(ledBy(1), withISR(1)), step: brokerUp(3), want: nil},
		{
			name: "a dead leader is replaced",
			snap: smallCluster(ledBy(3), withISR(3, 1)),
			step: controllerFailover,
			want: []effect{comesOnline},
		},
		{
			name: "writes were rejected already",
			snap: withSetting(smallCluster(ledBy(1), withISR(1, 2)), "min.insync.replicas", "3"),
			step: brokerDown(2),
			want: nil,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEffects(t, simulate(t, tt.snap, tt.step), tt.want)
		})
	}
}

func TestCreatingTopicDoesNoHarm(t *testing.T) {
	assignment := `{"version":2,"partitions":{"0":[1,2]}}`
	create := finding.Change{Do: "create", Path: znode.TopicPath("new"), Data: &assignment}

	d := simulate(t, smallCluster(ledBy(1), withISR(1, 2)), create)

	checkEffects(t, d, nil)
	if d.Gone != nil {
		t.Errorf("got the deleted topics %q, want none", d.Gone)
	}
}

// A simulation of a large cluster leaves most topics out. It must still report their losses. Here t-0 is
// left out. It allows unclean elections, and has only two replicas: on its leader, broker 1, which stops,
// and on broker 2, which is out of sync.
func TestOmittedPartitionCanLoseRecords(t *testing.T) {
	tests := []struct {
		name     string
		snap     *state.Snapshot
		wantLoss bool
	}{
		{name: "broker 2 is elected uncleanly", snap: smallCluster(ledBy(1), withISR(1)), wantLoss: true},
		{
			name:     "broker 2 can't be elected",
			snap:     withResponses(smallCluster(ledBy(1), withISR(1)), broker2HasFailedDir),
			wantLoss: false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := withSetting(tt.snap, model.UncleanSetting, "true")
			snap = withZnode(snap, znode.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2]}}`)
			c := mustAdoptWithoutTopics(t, snap)

			mustChange(t, c, brokerDown(1))

			if lost := c.Lost(); (lost != nil) != tt.wantLoss {
				t.Errorf("got losses in %v, want a loss: %t", lost, tt.wantLoss)
			}
		})
	}
}

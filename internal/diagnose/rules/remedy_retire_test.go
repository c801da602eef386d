package rules

// A retirement is the remedy that removes dead brokers from the cluster for good.

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This warning replaces the generated ones, so it must also name the losses from unclean elections.
func TestRetirementWarningNamesEveryLoss(t *testing.T) {
	const retired = 9
	brokersLeft := []int32{1, 2, 3}
	hadLeader := &model.LeaderIsrAndControllerEpoch{}
	partition := func(leadership *model.LeaderIsrAndControllerEpoch, replicas ...int32) *model.Partition {
		return &model.Partition{Assignment: &model.ReplicaAssignment{Replicas: replicas}, Leadership: leadership}
	}
	r := &retirement{deadBrokers: []int32{retired}}

	// A partition that never had a leader has no records to lose.
	r.add(model.TP("empty", 0), partition(nil, retired), false, brokersLeft)
	warning := r.dataLossWarning()
	checkEqual(t, "side effects", warning.sideEffects.String(), "")
	checkEqual(t, "harm", warning.harm, finding.Harmless)

	// A partition whose only replica is retired loses everything.
	alone := model.TP("alone", 0)
	r.add(alone, partition(hadLeader, retired), false, brokersLeft)
	warning = r.dataLossWarning()
	checkEqual(t, "side effects", warning.sideEffects.String(), "all records in alone-0 will be lost")
	checkEqual(t, "harm", warning.harm, finding.LosesAll)
	checkEqual(t, "alone-0 is listed as lost", slices.Contains(warning.mayLoseRecords, alone), true)

	// A partition whose other replica is out of sync loses its newest records.
	const needsUncleanElection = true
	r.add(model.TP("behind", 0), partition(hadLeader, retired, 1), needsUncleanElection, brokersLeft)
	checkEqual(t, "side effects", r.dataLossWarning().sideEffects.String(),
		"all records in alone-0 will be lost; the newest records in behind-0 will be lost")
}

// A retirement edits znodes. Pasted tool output doesn't show them, and a KRaft controller ignores them.
func TestRetirementRequiresZnodesAndZooKeeperController(t *testing.T) {
	tests := []struct {
		name    string
		prepare func(*state.Cluster)
		want    []int32
	}{
		{
			name:    "ZooKeeper mode",
			prepare: func(*state.Cluster) {},
			want:    []int32{2},
		},
		{
			name: "pasted output",
			prepare: func(cluster *state.Cluster) {
				config := cluster.Config()
				config.Paste = state.Paste{Tool: "kcat -L", Brokers: true, Partitions: true}
				cluster.SetConfig(config)
			},
		},
		{
			name: "KRaft controller in dual-write mode",
			prepare: func(cluster *state.Cluster) {
				const kraftEpoch = 5
				cluster.Apply(model.Znode{Path: znode.ControllerPath, Data: znode.EncodeController(2, 3000, 1, kraftEpoch)})
				cluster.SetDualWrite(true)
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// Stop broker 2, which has the only replica of t-0 (see remedy_precautions_test.go).
			const offline = `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[2]}`
			cluster := newSingleReplicaCluster()
			cluster.Apply(model.Znode{Path: znode.BrokerIDPath(2), Missing: true})
			cluster.Apply(persistentZnode(znode.TopicPartitionStatePath(model.TP("t", 0)), offline))
			tt.prepare(cluster)

			checkList(t, "brokers to retire", OfCluster(cluster).brokersToRetire(), tt.want...)
		})
	}
}

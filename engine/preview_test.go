package engine

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check Preview, which predicts an election without running it. They use a fixture (see
// fixture_test.go) in which brokers 1 to 3 are live and any others are down. t0 is the partition t-0, and
// the first member of an ISR is the leader.

// Each case previews an election of t-0, and then runs it to check that it writes the predicted state.
// The error codes are those of KafkaController.processReplicaLeaderElection.
func TestPreviewMatchesOperatorElection(t *testing.T) {
	const none = model.NoLeader
	tests := []struct {
		name     string
		setUp    func(*fixture)
		strategy model.Strategy

		wantOldLeader, wantNewLeader int32
		wantError                    model.KafkaError
		wantReason                   string // a part of the explanation
	}{
		{
			name:          "preferred replica is in sync",
			setUp:         func(f *fixture) { f.addOnline(t0, onBrokers(1, 2), withISR(2, 1)) },
			strategy:      model.PreferredStrategy,
			wantOldLeader: 2, wantNewLeader: 1,
		},
		{
			name:          "preferred replica already leads",
			setUp:         func(f *fixture) { f.addOnline(t0, onBrokers(1, 2), withISR(1, 2)) },
			strategy:      model.PreferredStrategy,
			wantOldLeader: 1, wantNewLeader: none,
			wantError: model.ErrElectionNotNeeded, wantReason: "leads already",
		},
		{
			name:          "preferred replica is out of sync",
			setUp:         func(f *fixture) { f.addOnline(t0, onBrokers(1, 2), withISR(2)) },
			strategy:      model.PreferredStrategy,
			wantOldLeader: 2, wantNewLeader: none,
			wantError: model.ErrPreferredLeaderNotAvailable, wantReason: "broker 1 is not in sync",
		},
		{
			name:          "unclean election with the ISR down",
			setUp:         func(f *fixture) { f.addOnline(t0, onBrokers(4, 2), withISR(4)) },
			strategy:      model.OfflineUncleanStrategy,
			wantOldLeader: 4, wantNewLeader: 2,
		},
		{
			name:          "unclean election with a live leader",
			setUp:         func(f *fixture) { f.addOnline(t0, onBrokers(1, 2), withISR(2, 1)) },
			strategy:      model.OfflineUncleanStrategy,
			wantOldLeader: 2, wantNewLeader: none,
			wantError: model.ErrElectionNotNeeded, wantReason: "leader is up",
		},
		{
			name:          "unclean election with all replicas down",
			setUp:         func(f *fixture) { f.addOnline(t0, onBrokers(4, 5), withISR(4, 5)) },
			strategy:      model.OfflineUncleanStrategy,
			wantOldLeader: 4, wantNewLeader: none,
			wantError: model.ErrEligibleLeadersNotAvailable, wantReason: "no assigned replica is online",
		},
		{
			name:          "clean election with the ISR down",
			setUp:         func(f *fixture) { f.addOnline(t0, onBrokers(4, 2), withISR(4)) },
			strategy:      model.OfflineStrategy,
			wantOldLeader: 4, wantNewLeader: none,
			wantError: model.ErrEligibleLeadersNotAvailable, wantReason: "not allowed",
		},
		{
			name:          "new partition",
			setUp:         func(f *fixture) { f.addNew(t0, onBrokers(4, 2, 1)) },
			strategy:      model.OfflineStrategy,
			wantOldLeader: none, wantNewLeader: 2,
		},
		{
			name:          "new partition with all replicas down",
			setUp:         func(f *fixture) { f.addNew(t0, onBrokers(4)) },
			strategy:      model.OfflineStrategy,
			wantOldLeader: none, wantNewLeader: none,
			wantError: model.ErrEligibleLeadersNotAvailable, wantReason: "no assigned replica is online",
		},
		{
			name:          "preferred election of a new partition",
			setUp:         func(f *fixture) { f.addNew(t0, onBrokers(4, 2, 1)) },
			strategy:      model.PreferredStrategy,
			wantOldLeader: none, wantNewLeader: none,
			wantError: model.ErrUnknownServerError, wantReason: "missing",
		},
		{
			name:          "shutdown election of a new partition",
			setUp:         func(f *fixture) { f.addNew(t0, onBrokers(4, 2, 1)) },
			strategy:      model.ControlledShutdownStrategy,
			wantOldLeader: none, wantNewLeader: none,
			wantError: model.ErrUnknownServerError, wantReason: "missing",
		},
		{
			name: "offline partition that never had a leader",
			setUp: func(f *fixture) {
				f.addNew(t0, onBrokers(4, 2, 1))
				f.ctx.PutPartitionState(t0, model.OfflinePartition)
			},
			strategy:      model.OfflineStrategy,
			wantOldLeader: none, wantNewLeader: none,
			wantError: model.ErrUnknownServerError, wantReason: "missing",
		},
		{
			name:          "unknown partition",
			setUp:         func(*fixture) {},
			strategy:      model.PreferredStrategy,
			wantOldLeader: none, wantNewLeader: none,
			wantError: model.ErrUnknownTopicOrPartition, wantReason: "no such",
		},
		{
			name:          "partition without an assignment",
			setUp:         func(f *fixture) { f.ctx.PutPartitionState(t0, model.OfflinePartition) },
			strategy:      model.OfflineStrategy,
			wantOldLeader: none, wantNewLeader: none,
			wantError: model.ErrUnknownTopicOrPartition, wantReason: "no such",
		},
		{
			name: "removed partition",
			setUp: func(f *fixture) {
				f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
				f.ctx.PutPartitionState(t0, model.NonExistentPartition)
			},
			strategy:      model.PreferredStrategy,
			wantOldLeader: 2, wantNewLeader: none,
			wantError: model.ErrUnknownTopicOrPartition, wantReason: "NonExistent",
		},
		{
			name: "topic queued for deletion",
			setUp: func(f *fixture) {
				f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
				f.ctx.QueueTopicDeletion("t")
				f.ctx.SetUnreadable(t0, "NOAUTH") // has no effect, because Kafka refuses before it reads
			},
			strategy:      model.PreferredStrategy,
			wantOldLeader: 2, wantNewLeader: none,
			wantError: model.ErrInvalidTopicException, wantReason: "deletion",
		},
		{
			name: "unreadable state znode",
			setUp: func(f *fixture) {
				f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
				f.ctx.SetUnreadable(t0, "NOAUTH")
				f.failFirstOp("get_state", noAuthResult)
			},
			strategy:      model.PreferredStrategy,
			wantOldLeader: 2, wantNewLeader: none,
			wantError: model.ErrUnknownServerError, wantReason: "cannot be read",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newThreeBrokerFixture(t)
			tt.setUp(f)
			tps := []model.TopicPartition{t0}
			forbidUnclean := func(string) (bool, error) { return false, nil }

			preview := Preview(&f.ctx.View, f.cfg.IBP, tt.strategy, tps, forbidUnclean)[0]

			wantEqual(t, "old leader", preview.OldLeader, tt.wantOldLeader)
			wantEqual(t, "new leader", preview.Verdict.Leader, tt.wantNewLeader)
			wantEqual(t, "error", preview.Error, tt.wantError)
			if !strings.Contains(preview.Why, tt.wantReason) {
				t.Errorf("got the reason %q, want it to contain %q", preview.Why, tt.wantReason)
			}

			event := &model.OperatorElection{Strategy: tt.strategy, Partitions: tps}
			f.mustRunEvent(func() error { return f.controller.processOperatorElection(event) })

			var written *model.LeaderAndIsr
			for _, move := range OfType[*model.MovePartition](f.steps) {
				written = new(move.Leadership.WithPartitionEpoch(0)) // a preview has the epoch from before the write
			}
			wantEqual(t, "state that the election wrote", written, preview.Verdict.New)
		})
	}
}

// Preview reads a topic's config at most once, and only if the whole ISR of a partition is down.
// Kafka: ZkPartitionStateMachine.collectUncleanLeaderElectionState.
func TestPreviewReadsTopicConfigOnlyWhenNeeded(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(4, 2), withISR(4))
	f.addOnline(t1, onBrokers(4, 2), withISR(4))
	f.addOnline(u0, onBrokers(4, 2), withISR(4, 2))
	var configsRead []string
	allowUnclean := func(topic string) (bool, error) {
		configsRead = append(configsRead, topic)
		return true, nil
	}

	previews := Preview(&f.ctx.View, f.cfg.IBP, model.OfflineStrategy, []model.TopicPartition{t0, t1, u0}, allowUnclean)

	for _, preview := range previews {
		wantEqual(t, "leader in topic "+preview.Topic, preview.Verdict.Leader, 2)
		wantEqual(t, "unclean in topic "+preview.Topic, preview.Verdict.Unclean, preview.Topic == "t")
	}
	wantEqual(t, "configs read", configsRead, []string{"t"})
}

// A controller must not change a state that a newer controller has written.
func TestPreviewRefusesStateOfNewerController(t *testing.T) {
	cluster := model.NewCluster()
	cluster.Epoch = 3
	cluster.AddTopic(t0.Topic)
	cluster.PutBroker(model.Broker{ID: 1})
	cluster.UpdateAssignment(t0, model.ReplicaAssignment{Replicas: []int32{1}})
	cluster.PutPartitionState(t0, model.OfflinePartition)

	wantByEpoch := map[int32]model.KafkaError{3: model.ErrNone, 4: model.ErrEligibleLeadersNotAvailable}
	for epoch, want := range wantByEpoch {
		stored := leadershipSpec{Leader: model.NoLeader, ISR: []int32{1}, ControllerEpoch: epoch}
		cluster.PutLeadership(t0, stored.toModel())

		got := Preview(cluster.Freeze(), model.NoIBP, model.OfflineStrategy, []model.TopicPartition{t0}, nil)[0]

		if got.Error != want {
			t.Errorf("state from controller epoch %d: got %s (%s), want %s", epoch, got.Error, got.Why, want)
		}
	}
}

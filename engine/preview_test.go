package engine

import (
	"strings"
	"testing"

	"kstate/model"
)

// The codes are those of KafkaController.processReplicaLeaderElection, and the leaders those of
// PartitionLeaderElectionAlgorithms.
func TestPreviewSaysWhatTheOperatorsElectionDoes(t *testing.T) {
	balanced := func(b *bench) { b.led(t0, []int32{1, 2}, 1, 2) }
	imbalanced := func(b *bench) { b.led(t0, []int32{1, 2}, 2, 1) }
	lostISR := func(b *bench) { b.led(t0, []int32{4, 2}, 4) }
	lagging := func(b *bench) { b.led(t0, []int32{1, 2}, 2) }
	allDown := func(b *bench) { b.led(t0, []int32{4, 5}, 4, 5) }
	fresh := func(b *bench) { b.unled(t0, 4, 2, 1) }
	freshAndDown := func(b *bench) { b.unled(t0, 4) }
	unknown := func(*bench) {}
	inState := func(prepare func(*bench), state model.PartitionState) func(*bench) {
		return func(b *bench) {
			prepare(b)
			b.e.ctx.PutPartitionState(t0, state)
		}
	}
	queued := func(b *bench) {
		imbalanced(b)
		b.e.ctx.QueueTopicDeletion("t")
		b.e.ctx.SetUnreadable(t0, "NOAUTH") // Kafka refuses before it reads
	}
	unreadable := func(b *bench) {
		imbalanced(b)
		b.e.ctx.SetUnreadable(t0, "NOAUTH")
		b.answerOnce("get_state", model.OpResult{Code: model.CodeNoAuth})
	}
	const (
		preferred = model.PreferredStrategy
		offline   = model.OfflineStrategy
		unclean   = model.OfflineUncleanStrategy
		shutdown  = model.ControlledShutdownStrategy
		nobody    = model.NoLeader
	)
	for name, c := range map[string]struct {
		prepare      func(*bench)
		strategy     model.Strategy
		old, elected int32
		code         model.KafkaError
		why          string
	}{
		"preferred":              {imbalanced, preferred, 2, 1, model.ErrNone, ""},
		"preferred, not needed":  {balanced, preferred, 1, nobody, model.ErrElectionNotNeeded, "leads already"},
		"preferred, out of sync": {lagging, preferred, 2, nobody, model.ErrPreferredLeaderNotAvailable, "broker 1 is not in sync"},
		"unclean":                {lostISR, unclean, 4, 2, model.ErrNone, ""},
		"unclean, not needed":    {imbalanced, unclean, 2, nobody, model.ErrElectionNotNeeded, "leader is up"},
		"unclean, all down":      {allDown, unclean, 4, nobody, model.ErrEligibleLeadersNotAvailable, "no assigned replica is online"},
		"offline, ISR down":      {lostISR, offline, 4, nobody, model.ErrEligibleLeadersNotAvailable, "not allowed"},
		"new":                    {fresh, offline, nobody, 2, model.ErrNone, ""},
		"new, all down":          {freshAndDown, offline, nobody, nobody, model.ErrEligibleLeadersNotAvailable, "no assigned replica is online"},
		"new, preferred":         {fresh, preferred, nobody, nobody, model.ErrUnknownServerError, "missing"},
		"new, for a shutdown":    {fresh, shutdown, nobody, nobody, model.ErrUnknownServerError, "missing"},
		"offline, never led":     {inState(fresh, model.OfflinePartition), offline, nobody, nobody, model.ErrUnknownServerError, "missing"},
		"unknown":                {unknown, preferred, nobody, nobody, model.ErrUnknownTopicOrPartition, "no such"},
		"unassigned":             {inState(unknown, model.OfflinePartition), offline, nobody, nobody, model.ErrUnknownTopicOrPartition, "no such"},
		"removed":                {inState(imbalanced, model.NonExistentPartition), preferred, 2, nobody, model.ErrUnknownTopicOrPartition, "NonExistent"},
		"being deleted":          {queued, preferred, 2, nobody, model.ErrInvalidTopicException, "deletion"},
		"unreadable":             {unreadable, preferred, 2, nobody, model.ErrUnknownServerError, "cannot be read"},
	} {
		t.Run(name, func(t *testing.T) {
			b := smallCluster(t)
			c.prepare(b)
			tps := []model.TopicPartition{t0}
			r := Preview(&b.e.ctx.View, b.e.cfg.IBP, c.strategy, tps, func(string) (bool, error) { return false, nil })[0]
			wantEqual(t, "old leader", r.OldLeader, c.old)
			wantEqual(t, "new leader", r.Verdict.Leader, c.elected)
			wantEqual(t, "code", r.Error, c.code)
			if !strings.Contains(r.Why, c.why) {
				t.Errorf("the reason is %q, want %q", r.Why, c.why)
			}

			b.succeed(func() error {
				return b.e.controller.processOperatorElection(&model.OperatorElection{Strategy: c.strategy, Partitions: tps})
			})
			var written *model.LeaderAndIsr
			for _, move := range stepsOf[*model.MovePartition](b) {
				written = new(move.Leadership.WithPartitionEpoch(0)) // a verdict has the version that was read
			}
			wantEqual(t, "written", written, r.Verdict.New)
		})
	}
}

// Kafka: ZkPartitionStateMachine.collectUncleanLeaderElectionState.
func TestPreviewReadsASettingOnceAndOnlyIfTheISRIsDown(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{4, 2}, 4)
	b.led(t1, []int32{4, 2}, 4)
	b.led(u0, []int32{4, 2}, 4, 2)
	var asked []string
	allowed := func(topic string) (bool, error) {
		asked = append(asked, topic)
		return true, nil
	}
	for _, r := range Preview(&b.e.ctx.View, b.e.cfg.IBP, model.OfflineStrategy, []model.TopicPartition{t0, t1, u0}, allowed) {
		wantEqual(t, "leader", r.Verdict.Leader, 2)
		wantEqual(t, "unclean", r.Verdict.Unclean, r.Topic == "t")
	}
	wantEqual(t, "settings read", asked, []string{"t"})
}

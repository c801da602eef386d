package state

import (
	"testing"

	"kstate/internal/config"
	"kstate/model"
)

func TestTakesWrites(t *testing.T) {
	const (
		before37 = model.IBP_3_6_IV0
		since37  = model.IBP_3_7_IV0
	)
	singleReplica := func(b *backlogTree) {
		b.assign("t", `"0":[1]`)
		b.lead("t", 1, "1")
	}
	lagging := func(b *backlogTree) { b.lead("t", 1, "1,2") }
	yes := Writable{Verdict: Yes}
	no := func(obstacle Obstacle) Writable { return Writable{Verdict: No, Obstacle: obstacle} }
	dependsOnMinISR := Writable{Verdict: Undecided, Missing: &MissingFacts{Facts: ServerProperties, Reason: NotGiven}}

	for name, c := range map[string]struct {
		stage   func(*backlogTree)
		minISR  int                       // 0 if unknown
		release model.InterBrokerProtocol // NoIBP if unknown
		want    Writable
	}{
		"a full ISR, the minimum is unknown":  {want: yes},
		"a short ISR, the minimum is unknown": {stage: lagging, want: dependsOnMinISR},
		"a short ISR that meets the minimum":  {stage: lagging, minISR: 2, want: yes},
		"a short ISR that misses the minimum": {stage: lagging, minISR: 3, want: no(TooFewInSync)},
		"one replica, nothing else is known":  {stage: singleReplica, want: dependsOnMinISR},
		"one replica, any minimum is capped":  {stage: singleReplica, release: since37, want: yes},
		"a minimum above the replica count":   {minISR: 4, release: before37, want: no(TooFewInSync)},
		"the same on a release that caps it":  {minISR: 4, release: since37, want: yes},
		"no leader":                           {stage: func(b *backlogTree) { b.lead("t", model.NoLeader, "1") }, want: no(Leaderless)},
		"a dead follower is still in the ISR": {stage: func(b *backlogTree) { b.kill(3) }, want: no(FollowerStalls)},
		"the state can't be read":             {stage: func(b *backlogTree) { b.hide(t0StatePath) }, want: Writable{Verdict: Undecided}},
		"a follower may be up in KRaft mode": {want: yes, stage: func(b *backlogTree) {
			b.migrate()
			b.kill(3)
		}},
		"the leader may be up in KRaft mode": {want: Writable{Verdict: Undecided}, stage: func(b *backlogTree) {
			b.migrate()
			b.kill(1)
		}},
		"the leader reports a stall": {want: no(FollowerStalls), stage: func(b *backlogTree) {
			b.ask()
			b.reportStall(2)
		}},
		"the state has changed since the stall": {want: yes, stage: func(b *backlogTree) {
			b.ask()
			b.reportStall(2)
			b.lead("t", 1, "1,2,3")
		}},
		"the leader has restarted since the stall": {want: yes, stage: func(b *backlogTree) {
			b.ask()
			b.reportStall(2)
			b.register(1, "a")
		}},
		"the leader returns an error": {want: no(LeaderRefuses), stage: func(b *backlogTree) {
			b.ask()
			b.reportStall(2)
			b.answer(1).Refusals = []Refusal{{Observed: b.observed(), Code: model.ErrNotLeaderOrFollower}}
		}},
	} {
		s := staged(c.stage, func(b *backlogTree) {
			b.Config.Inferred.Release = model.Release{Oldest: c.release, Newest: c.release}
			if c.minISR != 0 {
				b.setMinISR(model.TopicConfigPath("t"), c.minISR)
			}
		})

		equal(t, name, s.MinISR().TakesWrites(s.View(), t0, s.View().Partition(t0)), c.want)
	}
}

// withMinISROfEachBroker gives broker 1 a minimum of 1 and broker 2 a minimum of 3. That of broker 3 is unknown.
func withMinISROfEachBroker(b *backlogTree) {
	b.ask()
	b.answer(1).Settings = map[string]string{config.MinISR: "1"}
	b.answer(2).Settings = map[string]string{config.MinISR: "3"}
}

func TestTakesWritesWithUsesTheMinimumOfTheRemainingLeader(t *testing.T) {
	s := staged(withMinISROfEachBroker)

	equal(t, "broker 1 stays the leader", s.MinISR().TakesWritesWith(s.View(), t0, []int32{2, 1}).Obstacle, NoObstacle)
	equal(t, "broker 2 takes over", s.MinISR().TakesWritesWith(s.View(), t0, []int32{2, 3}).Obstacle, TooFewInSync)
}

func TestMinISRPrefersTheTopicsOwnValue(t *testing.T) {
	s := staged(withMinISROfEachBroker, func(b *backlogTree) {
		b.setMinISR(model.TopicConfigPath("u"), 2)
		b.assign("v", `"0":[1]`)
		b.setMinISR(model.TopicConfigPath("v"), 4)
		b.hide(model.TopicConfigPath("hidden"))
	})

	// All cases share one MinISR, which must not carry a result over from one to the next.
	minISR := s.MinISR()
	for _, c := range []struct {
		topic  string
		leader int32
		want   int
		known  bool
	}{
		{topic: "u", leader: 2, want: 2, known: true},
		{topic: "v", leader: 2, want: 4, known: true},
		{topic: "t", leader: 2, want: 3, known: true},
		{topic: "hidden", leader: 2, want: 1, known: false},
		{topic: "t", leader: 1, want: 1, known: true},
		{topic: "t", leader: 3, want: 1, known: false},
	} {
		if got, known := minISR.Setting(c.topic, c.leader); got != c.want || known != c.known {
			t.Errorf("%s on broker %d: got %d (known: %t), want %d (%t)", c.topic, c.leader, got, known, c.want, c.known)
		}
	}

	want := &model.MinISR{Topics: map[string]int{"u": 2, "v": 4}, Brokers: map[int32]int{1: 1, 2: 3, 3: 0}, Capped: true}
	equal(t, "all values", s.MinISRs(), want)
}

// Stopping a stalled follower ends the stall, and leaves the question whether the rest of the ISR is enough.
func TestTakesWritesWithIgnoresReportsAboutThePresentISR(t *testing.T) {
	for name, stage := range map[string]func(*backlogTree){
		"the state was never rewritten": nil,
		"the state was rewritten":       func(b *backlogTree) { b.lead("t", 1, "1,2,3") },
	} {
		s := staged(stage, askAll, func(b *backlogTree) { b.reportStall(3) })

		got := s.MinISR().TakesWritesWith(s.View(), t0, []int32{1, 2})

		equal(t, name, got, Writable{Verdict: Undecided, Missing: &MissingFacts{Facts: ServerProperties, Reason: NotGiven}})
	}
}

package state

import (
	"testing"
	"time"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

func TestUncleanElectionIsNotAnAbandonedDeletion(t *testing.T) {
	state := func(version int32, fields string) *model.Znode {
		data := `{"version":1,` + fields + `}`
		return &model.Znode{Path: model.TopicPartitionStatePath(model.TP("orders", 0)), Data: []byte(data), Stat: model.Stat{Version: version}}
	}
	tree := znodes.New()
	tree.Apply(&model.Znode{Path: model.TopicPath("orders"), Data: []byte(`{"version":1,"partitions":{"0":[1,2,3]}}`)})
	tree.Apply(state(3, `"leader":-1,"leader_epoch":3,"isr":[3],"controller_epoch":1`))
	cluster := ClusterOf(SnapshotOf(tree, nil))
	for _, c := range []struct {
		name, fields string
		unclean      bool
	}{
		{"an election by a new controller", `"isr":[1],"controller_epoch":2`, true},
		{"an ISR that is replaced by hand", `"isr":[1,2],"controller_epoch":1`, true},
		{"a restored ISR", `"isr":[1,2,3],"controller_epoch":2`, false},
		{"a restored ISR without a broker that has died", `"isr":[1,2],"controller_epoch":2`, false},
	} {
		if _, proven := cluster.UncleanElection(state(4, `"leader":1,"leader_epoch":4,`+c.fields)); proven != c.unclean {
			t.Errorf("%s counts as an unclean election: %t", c.name, proven)
		}
	}
}

// A stateOf is the content and version of t-0's state znode.
type stateOf struct {
	version, controllerEpoch, leaderEpoch, leader int32
	isr                                           []int32
	recovery                                      model.RecoveryState
}

func (s stateOf) znode() model.Znode {
	l := model.LeaderIsrAndControllerEpoch{ControllerEpoch: s.controllerEpoch}
	l.LeaderAndIsr = model.LeaderAndIsr{Leader: s.leader, LeaderEpoch: s.leaderEpoch, ISR: s.isr, Recovery: s.recovery}
	return model.Znode{Path: t0StatePath, Data: model.EncodePartitionState(l), Stat: model.Stat{Version: s.version}}
}

func TestUncleanElectionNeedsProof(t *testing.T) {
	online := stateOf{leader: 1, isr: []int32{1}}
	offline := stateOf{leader: model.NoLeader, isr: []int32{1}}
	only2 := []int32{2}

	for name, c := range map[string]struct {
		before, after stateOf
		proven        bool
	}{
		"the next write elects an outsider":  {before: online, after: stateOf{version: 1, leaderEpoch: 1, leader: 2, isr: only2}, proven: true},
		"it elects a member of the ISR":      {before: stateOf{leader: 1, isr: []int32{1, 2}}, after: stateOf{version: 1, leaderEpoch: 1, leader: 2, isr: only2}},
		"it removes the leader":              {before: online, after: stateOf{version: 1, leaderEpoch: 1, leader: model.NoLeader, isr: only2}},
		"it keeps the old ISR":               {before: online, after: stateOf{version: 1, leaderEpoch: 1, leader: 2, isr: []int32{2, 1}}},
		"the old ISR is empty":               {before: stateOf{leader: model.NoLeader}, after: stateOf{version: 2, leaderEpoch: 1, leader: 2, isr: only2}},
		"a missed write may have grown it":   {before: online, after: stateOf{version: 2, leaderEpoch: 1, leader: 2, isr: only2}},
		"the new leader is recovering":       {before: online, after: stateOf{version: 2, leaderEpoch: 1, leader: 2, isr: only2, recovery: model.Recovering}, proven: true},
		"no leader could have grown the ISR": {before: offline, after: stateOf{version: 2, leaderEpoch: 1, leader: 2, isr: []int32{2, 1}}, proven: true},
		"a missed leader may have grown it":  {before: offline, after: stateOf{version: 3, leaderEpoch: 2, leader: 2, isr: only2}},
	} {
		s := staged(func(b *backlogTree) { b.Apply(c.before.znode()) })
		change := c.after.znode()
		var tracker LossTracker

		tracker.NoteZnode(s, &change)
		s.Apply(change)

		equal(t, name, tracker.Losses(s, backlogNow) != nil, c.proven)
	}
}

func TestLossTrackerKeepsAnUncleanElectionWhileItApplies(t *testing.T) {
	election := stateOf{version: 1, leaderEpoch: 1, leader: 3, isr: []int32{3}}.znode()
	elect := func(b *backlogTree) { b.Apply(election) }

	for name, c := range map[string]struct {
		then    func(*backlogTree)
		holders [][]int32 // of each loss
	}{
		"the election is applied":  {then: elect, holders: [][]int32{{1, 2}}},
		"it is not applied yet":    {then: func(*backlogTree) {}},
		"a holder is back in sync": {then: func(b *backlogTree) { b.Apply(stateOf{leaderEpoch: 1, leader: 3, isr: []int32{3, 1}}.znode()) }, holders: [][]int32{{2}}},
		"the state is gone":        {then: func(b *backlogTree) { b.Znodes.Remove(t0StatePath) }},
		"the topic is recreated": {then: func(b *backlogTree) {
			b.recreate()
			elect(b)
		}},
	} {
		var tracker LossTracker
		tree := newBacklogTree()
		tree.Apply(stateOf{leader: 1, isr: []int32{1, 2}}.znode())
		tracker.NoteZnode(tree.cluster(), &election)

		c.then(tree)

		var holders [][]int32
		for _, loss := range tracker.Losses(tree.cluster(), backlogNow) {
			holders = append(holders, loss.Holders)
		}
		equal(t, name+": the holders", holders, c.holders)
	}
}

func TestLossTrackerComparesLogEndsWithTheHighWatermark(t *testing.T) {
	// A report is a position that the leader gives for t-0. Each case begins with a high watermark of 100.
	type report struct {
		highWatermark, end int64
		ofEarlierTopic     bool
		after              func(*backlogTree) // a change that precedes the report
	}
	recreate := func(b *backlogTree) {
		b.recreate()
		b.lead("t", 1, "1,2,3")
	}

	for name, c := range map[string]struct {
		reports  []report
		from, to int64 // 0 if nothing is lost
	}{
		"the log grows":                    {reports: []report{{highWatermark: 130, end: 130}}},
		"uncommitted records are gone":     {reports: []report{{highWatermark: 100, end: 100}}},
		"committed records are gone":       {reports: []report{{highWatermark: 80, end: 80}}, from: 100, to: 80},
		"only the high watermark is lower": {reports: []report{{highWatermark: 50, end: 120}}},
		"the log shrinks after that":       {reports: []report{{highWatermark: 50, end: 120}, {highWatermark: 50, end: 90}}, from: 100, to: 90},
		"the log grows after a loss":       {reports: []report{{highWatermark: 80, end: 80}, {highWatermark: 90, end: 90}}, from: 100, to: 80},
		"the topic is recreated":           {reports: []report{{after: recreate, highWatermark: 5, end: 5}}},
		"the state is gone":                {reports: []report{{after: func(b *backlogTree) { b.Znodes.Remove(t0StatePath) }, end: 5}}},
		"a report of an earlier topic does not hide a loss": {from: 100, to: 80,
			reports: []report{{ofEarlierTopic: true, highWatermark: 5, end: 5}, {highWatermark: 80, end: 80}}},
	} {
		var tracker LossTracker
		var got Loss
		tree := newBacklogTree()
		for i, r := range append([]report{{highWatermark: 100, end: 120}}, c.reports...) {
			if r.after != nil {
				r.after(tree)
			}
			position := Position{TopicPartition: t0, HighWatermark: r.highWatermark, End: r.end}
			if !r.ofEarlierTopic {
				position.TopicCzxid = tree.Znodes.Find(model.TopicPath("t")).Czxid
			}
			tree.ask()
			tree.Brokers.At += int64(i)
			tree.answer(1).Positions = []Position{position}

			got = Loss{}
			if losses := tracker.Losses(tree.cluster(), backlogNow); losses != nil {
				got = losses[0]
			}
		}

		if got.From != c.from || got.To != c.to {
			t.Errorf("%s: got a loss from %d to %d, want from %d to %d", name, got.From, got.To, c.from, c.to)
		}
	}
}

func TestLossTrackerIgnoresOlderResponses(t *testing.T) {
	var tracker LossTracker
	tree := newBacklogTree()
	lossesAfter := func(at, end int64) []Loss {
		tree.ask()
		tree.Brokers.At = at
		czxid := tree.Znodes.Find(model.TopicPath("t")).Czxid
		tree.answer(1).Positions = []Position{{TopicPartition: t0, TopicCzxid: czxid, HighWatermark: end, End: end}}
		return tracker.Losses(tree.cluster(), backlogNow)
	}

	lossesAfter(backlogNow, 100)

	equal(t, "the losses", lossesAfter(ago(time.Minute), 80), nil)
}

func TestLossTrackerSuspectsADeletionOnlyWithoutAnotherExplanation(t *testing.T) {
	type stages = []func(*backlogTree)
	mark := func(b *backlogTree) { b.mark("t") }
	brokerDies := func(b *backlogTree) { b.kill(3) }
	lastInSyncRestarts := func(b *backlogTree) {
		b.at = ago(time.Minute)
		b.register(2, "a")
	}
	dirFails := func(b *backlogTree) {
		b.ask()
		b.answer(2).Dirs[0].Failed = true
	}
	addPartition := func(isr string) func(*backlogTree) {
		return func(b *backlogTree) {
			b.assign("t", `"0":[1,2,3],"1":[1,3]`)
			b.put(model.TopicPartitionStatePath(model.TP("t", 1)),
				`{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":0,"isr":[`+isr+`]}`)
		}
	}
	justElected := func(b *backlogTree) {
		b.at = ago(time.Second)
		b.write(model.ControllerPath, string(model.EncodeController(2, 1, 1, -1)), 1)
	}

	// In each case, t-0 has no leader and only broker 2 in its ISR. Then the controller changes.
	for name, c := range map[string]struct {
		stages  stages
		holders []int32 // nil if no loss is suspected
	}{
		"nothing explains it":                  {stages: stages{brokerDies}, holders: []int32{3}},
		"nothing does, and no broker is down":  {holders: []int32{1, 3}},
		"the last in-sync broker is down":      {stages: stages{func(b *backlogTree) { b.kill(2) }}},
		"it has restarted":                     {stages: stages{brokerDies, lastInSyncRestarts}},
		"it has a failed log directory":        {stages: stages{dirFails, brokerDies}},
		"the controller is still taking over":  {stages: stages{brokerDies, justElected}},
		"another partition's ISR is down":      {stages: stages{addPartition("3"), brokerDies, lastInSyncRestarts}},
		"another partition has a larger ISR":   {stages: stages{addPartition("1,3"), brokerDies, lastInSyncRestarts}},
		"another partition is not explained":   {stages: stages{addPartition("1"), brokerDies, lastInSyncRestarts}, holders: []int32{3}},
		"a marker outweighs an explanation":    {stages: stages{mark, brokerDies, lastInSyncRestarts}, holders: []int32{3}},
		"a marker, and no broker is down":      {stages: stages{mark}, holders: []int32{1, 2, 3}},
		"a marker, but the ISR has not shrunk": {stages: stages{mark, func(b *backlogTree) { b.lead("t", model.NoLeader, "1,2") }, brokerDies}},
	} {
		var tracker LossTracker
		tree := newBacklogTree()
		tree.lead("t", model.NoLeader, "2")
		for _, stage := range c.stages {
			stage(tree)
		}
		tracker.NoteDeletions(tree.cluster(), nil, backlogNow)

		unmarked(tree.Snapshot)
		tree.takeOver()

		var holders []int32
		if losses := tracker.Losses(tree.cluster(), backlogNow); losses != nil {
			holders = losses[0].Holders
		}
		equal(t, name+": the holders", holders, c.holders)
	}
}

func TestLossTrackerForgetsADeletionThatPutsNothingAtRisk(t *testing.T) {
	for name, then := range map[string]func(*backlogTree){
		"the replica to be elected has kept its log": func(b *backlogTree) {
			b.register(3, "a")
			b.ask(1)
		},
		"the topic is recreated": func(b *backlogTree) {
			b.recreate()
			b.lead("t", 1, "1")
		},
	} {
		var tracker LossTracker
		tree := newBacklogTree()
		tree.beginDeletion("t")
		tree.kill(3)
		tracker.NoteDeletions(tree.cluster(), nil, backlogNow)

		unmarked(tree.Snapshot)
		then(tree)
		tracker.NoteDeletions(tree.cluster(), nil, backlogNow)

		equal(t, name, tracker.Losses(tree.cluster(), backlogNow), nil)
	}
}

func TestLossTrackerKeepsTheLossOfEachPartition(t *testing.T) {
	s := staged()
	var tracker LossTracker

	for _, topic := range []string{"t", "u"} {
		election := stateOf{version: 1, leaderEpoch: 1, leader: 4, isr: []int32{4}}.znode()
		election.Path = model.TopicPartitionStatePath(model.TP(topic, 0))
		tracker.NoteZnode(s, &election)
		s.Apply(election)
	}

	equal(t, "the number of losses", len(tracker.Losses(s, backlogNow)), 2)
}

func TestLossTrackerReportsAnUnseenDeletionOnlyUnderANewController(t *testing.T) {
	var tracker LossTracker
	tree := newBacklogTree()
	tree.lead("t", model.NoLeader, "2")
	tracker.NoteDeletions(tree.cluster(), nil, backlogNow)
	equal(t, "losses under the same controller", len(tracker.Losses(tree.cluster(), backlogNow)), 0)

	tree.takeOver()
	equal(t, "losses under a new one", len(tracker.Losses(tree.cluster(), backlogNow)), 1)
}

func TestLossTrackerRemembersADeletionThatKstateHasBegun(t *testing.T) {
	var tracker LossTracker
	tree := newBacklogTree()
	tree.beginDeletion("t")
	tree.kill(3)
	controller := tree.cluster().View()
	controller.Topic("t").ReplicaCounts[model.ReplicaDeletionSuccessful] = 2

	tracker.NoteDeletions(tree.cluster(), controller, backlogNow)
	unmarked(tree.Snapshot)

	equal(t, "the number of losses", len(tracker.Losses(tree.cluster(), backlogNow)), 1)
}

package narration

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func TestOldReplicasAreCountedOnceAtTheEndOfAMove(t *testing.T) {
	e := &model.Episode{
		Event:   &model.AlterPartitionReceived{},
		Effects: []model.Effect{{Step: &model.MoveReplica{To: model.ReplicaDeletionStarted}, Count: 26, Brokers: []int32{1}}},
		ISRChanges: []model.ISRChange{
			{Broker: 3, Adding: true, Count: 26},
			{Broker: 1, Left: true, Count: 15},
			{Broker: 2, Left: true, Count: 1},
		},
	}
	if got, want := EpisodeTitle(e), "broker 3 joined 26 ISRs, broker 2 left 1 ISR"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestANewAddressOfABrokerIsNamed(t *testing.T) {
	b := model.Broker{ID: 1, Endpoints: []model.Endpoint{{Host: "spare", Port: 9092}}}
	e := &model.Episode{
		Event:     &model.BrokerChange{},
		Effects:   []model.Effect{{Step: &model.Link{Broker: b, Up: true}, Count: 1, Brokers: []int32{1}}},
		Relocated: []model.Broker{b},
	}
	if got, want := EpisodeTitle(e), "broker 1 came up; broker 1 has a new address, spare:9092"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestEventsNameTheControllersBroker(t *testing.T) {
	h := model.NewHistory(0)
	for _, path := range []string{model.ControllerPath, model.BrokerIDPath(2)} {
		r := model.Record{Input: &model.ZnodeSeen{Path: path}}
		r.Keep(model.Znode{Path: path}, model.Znode{Path: path, Missing: true})
		h.Append(r)
	}
	event := model.QueuedEvent{Seq: 1, Event: &model.Startup{}}
	for _, step := range []model.Step{&model.Begin{Event: event}, &model.Link{Broker: model.Broker{ID: 1}, Up: true}, &model.End{Event: event}} {
		h.Append(model.Record{EventSeq: 1, Step: step})
	}
	if title := EpisodeTitle(h.Snapshot().Episodes.At(0)); title != "broker 2 went down; controller elected" {
		t.Error(title)
	}
}

// episodeWith is the episode that the history makes of an event and its steps.
func episodeWith(event model.Event, taken steps) *model.Episode {
	h := model.NewHistory(0)
	queued := model.QueuedEvent{Seq: 1, Event: event}
	for _, step := range slices.Concat(steps{&model.Begin{Event: queued}}, taken, steps{&model.End{Event: queued}}) {
		h.Append(model.Record{EventSeq: 1, Step: step})
	}
	return h.Snapshot().Episodes.At(0)
}

func TestEpisodeTitlesAndOutcomes(t *testing.T) {
	var (
		down   = &model.Link{Broker: model.Broker{ID: 3}}
		queue  = &model.Mark{Topic: "orders", Set: model.ToBeDeleted, On: true}
		block  = &model.Mark{Topic: "orders", Set: model.IneligibleForDeletion, On: true}
		create = movePartition(clicks0, model.NonExistentPartition, model.NewPartition)
		lead   = movePartition(clicks0, model.NewPartition, model.OnlinePartition)
		refuse = &model.Elect{TopicPartition: clicks0, Verdict: model.Verdict{Strategy: model.PreferredStrategy, Leader: model.NoLeader}}
	)
	for _, c := range []struct {
		event           model.Event
		taken           steps
		title, outcomes string
	}{
		{&model.BrokerChange{}, steps{down, goOffline, clean, goOnline}, "broker 3 went down", "broker 1 now leads clicks-0"},
		{&model.BrokerChange{}, steps{down, goOffline, unclean, goOnline}, "broker 3 went down", "1 UNCLEAN election; broker 1 now leads clicks-0"},
		{&model.BrokerChange{}, steps{down, goOffline, unclean}, "broker 3 went down", "1 partition offline"}, // the choice was not written
		{&model.BrokerChange{}, steps{down, stopReplica}, "broker 3 went down", "1 replica went offline"},
		{&model.BrokerChange{}, steps{down, elect(clicks0, model.NoLeader)}, "broker 3 went down", "1 election found no leader"},
		{&model.BrokerChange{}, steps{down, refuse}, "broker 3 went down", "1 leader unchanged: the preferred replica is down or out of sync"},
		{&model.TopicChange{}, steps{create, lead}, "new topic clicks", "1 new partition online"},
		{&model.TopicDeletion{}, steps{queue, block}, "deletion of orders requested", "blocked"},
		{&model.TopicDeletion{}, steps{queue, startDeletion}, "deletion of orders requested", "1 replica on broker 1 to be deleted"},
		{&model.OperatorTakeover{From: 2}, steps{&model.Link{Up: true}}, "kstate took over from broker 2", ""},
	} {
		e := episodeWith(c.event, c.taken)
		expect(t, EpisodeTitle(e), c.title)
		var outcomes []string
		for _, o := range OutcomesOf(e) {
			outcomes = append(outcomes, o.Text)
		}
		expect(t, strings.Join(outcomes, "; "), c.outcomes)
	}
}

func TestEpisodeTitleSaysWhatIsUnusual(t *testing.T) {
	for want, e := range map[string]*model.Episode{
		"~ the topic list changed":                             {Event: &model.TopicChange{}, Assumed: true},
		"the topic list changed (dropped)":                     {Event: &model.TopicChange{}, Dropped: true},
		"the topic list changed, then the controller resigned": {Event: &model.TopicChange{}, Resigned: true},
		"controller resigned":                                  {Event: &model.Reelect{}, Resigned: true},
		"leader 1 → 2 (by broker 3), and 2 more changes":       {Input: &model.Written{What: "leader 1 -> 2", Who: "broker 3"}, Seen: 3},
	} {
		expect(t, EpisodeTitle(e), want)
	}
}

func TestOutcomesOfRefusedTransitions(t *testing.T) {
	const rejection = "set /brokers/topics/clicks/partitions/0/state: ZooKeeper answered NOAUTH"
	online := model.OnlinePartition
	rejected := &model.RefusePartition{TopicPartition: clicks0, From: online, To: online, Reason: rejection}
	noLeader := &model.RefusePartition{TopicPartition: clicks0, From: online, To: online, Reason: "nobody", NoLeader: "nobody"}
	illegal := &model.RefusePartition{TopicPartition: clicks0, From: online, To: model.NewPartition, Invalid: true, Reason: "it is online"}
	replica := &model.RefuseReplica{From: model.OnlineReplica, To: model.OfflineReplica, Reason: rejection}

	for want, taken := range map[string]steps{
		"2 elections failed (ZooKeeper answered NOAUTH)":                  {rejected, rejected},
		"1 election failed (ZooKeeper answered NOAUTH)":                   {noLeader, rejected},
		"1 partition can't transition Online → New":                       {illegal},
		"could not move 1 replica to Offline (ZooKeeper answered NOAUTH)": {replica},
	} {
		expect(t, line(OutcomesOf(episodeWith(&model.BrokerChange{}, taken))).Text(), want)
	}
}

func TestOutcomeOfDeletionDoesNotRepeatItsTopic(t *testing.T) {
	queued := &model.Mark{Topic: "orders", Set: model.ToBeDeleted, On: true}
	gone := &model.Mark{Topic: "orders", Set: model.ToBeDeleted}

	expect(t, line(OutcomesOf(episodeWith(&model.TopicDeletion{}, steps{queued, gone}))).Text(), "topic gone")
	expect(t, line(OutcomesOf(episodeWith(&model.BrokerChange{}, steps{gone}))).Text(), "orders gone")
}

package narration

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// An episode is the history's summary of one controller event. These tests check its title, which
// says what happened, and its outcomes, which say what the controller did about it. Steps such as
// partitionOffline and cleanElection act on clicks-0, and are defined in steps_test.go.

// newEpisode returns the episode that the history makes of an event and its steps.
func newEpisode(event model.Event, taken steps) *history.Episode {
	return appendEpisode(history.New(0), event, taken)
}

// appendEpisode records an event and its steps, and returns the history's first episode.
func appendEpisode(h *history.History, event model.Event, taken steps) *history.Episode {
	queued := model.QueuedEvent{Seq: 1, Event: event}
	h.Append(history.Record{EventSeq: 1, Step: &model.Begin{Event: queued}})
	for _, step := range taken {
		h.Append(history.Record{EventSeq: 1, Step: step})
	}
	h.Append(history.Record{EventSeq: 1, Step: &model.End{Event: queued}})
	return h.Snapshot().Episodes.At(0)
}

func outcomesText(episode *history.Episode) string {
	var texts []string
	for _, outcome := range OutcomesOf(episode, QuoteLogLines) {
		texts = append(texts, outcome.Text)
	}
	return strings.Join(texts, "; ")
}

// At the end of a reassignment, the old replicas on broker 1 leave ISRs because they are being
// deleted. The title must not report that as well.
func TestEpisodeTitleOmitsISRChangesOfDeletedReplicas(t *testing.T) {
	deleteReplica := &model.MoveReplica{To: model.ReplicaDeletionStarted}
	episode := &history.Episode{
		Event:   &model.AlterPartitionReceived{},
		Effects: []history.Effect{{Step: deleteReplica, Count: 26, Brokers: []int32{1}}},
		ISRChanges: []model.ISRChange{
			{Broker: 3, Adding: true, Count: 26},
			{Broker: 1, Left: true, Count: 15},
			{Broker: 2, Left: true, Count: 1},
		},
	}

	checkText(t, EpisodeTitle(episode), "broker 3 joined 26 ISRs, broker 2 left 1 ISR")
}

func TestEpisodeTitleNamesNewAddressOfBroker(t *testing.T) {
	broker := model.Broker{ID: 1, Endpoints: []model.Endpoint{{Host: "spare", Port: 9092}}}
	episode := &history.Episode{
		Event:     &model.BrokerChange{},
		Effects:   []history.Effect{{Step: &model.Link{Broker: broker, Up: true}, Count: 1, Brokers: []int32{1}}},
		Relocated: []model.Broker{broker},
	}

	checkText(t, EpisodeTitle(episode), "broker 1 came up; broker 1 has a new address, spare:9092")
}

func TestEpisodeTitleOfFailoverNamesLostBroker(t *testing.T) {
	// The controller's znode and broker 2's registration disappear together.
	h := history.New(0)
	for _, path := range []string{znode.ControllerPath, znode.BrokerIDPath(2)} {
		record := history.Record{Input: &model.ZnodeSeen{Path: path}}
		record.Keep(model.Znode{Path: path}, model.Znode{Path: path, Missing: true})
		h.Append(record)
	}

	connectToBroker1 := &model.Link{Broker: model.Broker{ID: 1}, Up: true}
	episode := appendEpisode(h, &model.Startup{}, steps{connectToBroker1})

	checkText(t, EpisodeTitle(episode), "broker 2 went down; controller elected")
}

func TestEpisodeOfBrokerFailure(t *testing.T) {
	brokerDown := &model.Link{Broker: model.Broker{ID: 3}}
	failedPreferredElection := &model.Elect{
		TopicPartition: clicks0,
		Verdict:        model.Verdict{Strategy: model.PreferredStrategy, Leader: model.NoLeader},
	}
	tests := []struct {
		name         string
		taken        steps
		wantOutcomes string
	}{
		{
			name:         "clean election",
			taken:        steps{brokerDown, partitionOffline, cleanElection, partitionOnline},
			wantOutcomes: "broker 1 now leads clicks-0",
		},
		{
			name:         "unclean election",
			taken:        steps{brokerDown, partitionOffline, uncleanElection, partitionOnline},
			wantOutcomes: "1 UNCLEAN election; broker 1 now leads clicks-0",
		},
		{
			name:         "leader is chosen but not written",
			taken:        steps{brokerDown, partitionOffline, uncleanElection},
			wantOutcomes: "1 partition offline",
		},
		{
			name:         "only a follower is lost",
			taken:        steps{brokerDown, replicaOffline},
			wantOutcomes: "1 replica went offline",
		},
		{
			name:         "no eligible leader",
			taken:        steps{brokerDown, elect(clicks0, model.NoLeader)},
			wantOutcomes: "1 election found no leader",
		},
		{
			name:         "preferred replica is not eligible",
			taken:        steps{brokerDown, failedPreferredElection},
			wantOutcomes: "1 leader unchanged: the preferred replica is down or out of sync",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			episode := newEpisode(&model.BrokerChange{}, tt.taken)
			checkText(t, EpisodeTitle(episode), "broker 3 went down")
			checkText(t, outcomesText(episode), tt.wantOutcomes)
		})
	}
}

func TestEpisodeTitlesAndOutcomes(t *testing.T) {
	var (
		createPartition = movePartition(clicks0, model.NonExistentPartition, model.NewPartition)
		firstLeader     = movePartition(clicks0, model.NewPartition, model.OnlinePartition)
		queueTopic      = &model.Mark{Topic: "orders", Set: model.ToBeDeleted, On: true}
		markIneligible  = &model.Mark{Topic: "orders", Set: model.IneligibleForDeletion, On: true}
	)
	tests := []struct {
		name                    string
		episode                 *history.Episode
		wantTitle, wantOutcomes string
	}{
		{
			name:         "new topic",
			episode:      newEpisode(&model.TopicChange{}, steps{createPartition, firstLeader}),
			wantTitle:    "new topic clicks",
			wantOutcomes: "1 new partition online",
		},
		{
			name:         "blocked deletion",
			episode:      newEpisode(&model.TopicDeletion{}, steps{queueTopic, markIneligible}),
			wantTitle:    "deletion of orders requested",
			wantOutcomes: "blocked",
		},
		{
			name:         "started deletion",
			episode:      newEpisode(&model.TopicDeletion{}, steps{queueTopic, startDeletion}),
			wantTitle:    "deletion of orders requested",
			wantOutcomes: "1 replica on broker 1 to be deleted",
		},
		{
			name:      "takeover",
			episode:   newEpisode(&model.OperatorTakeover{From: 2}, steps{&model.Link{Up: true}}),
			wantTitle: "kstate took over from broker 2",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkText(t, EpisodeTitle(tt.episode), tt.wantTitle)
			checkText(t, outcomesText(tt.episode), tt.wantOutcomes)
		})
	}
}

func TestEpisodeTitleMentionsUnusualCircumstances(t *testing.T) {
	tests := []struct {
		name    string
		episode *history.Episode
		want    string
	}{
		{
			name:    "inferred event",
			episode: &history.Episode{Event: &model.TopicChange{}, Assumed: true},
			want:    "~ the topic list changed",
		},
		{
			name:    "dropped event",
			episode: &history.Episode{Event: &model.TopicChange{}, Dropped: true},
			want:    "the topic list changed (dropped)",
		},
		{
			name:    "resignation during another event",
			episode: &history.Episode{Event: &model.TopicChange{}, Resigned: true},
			want:    "the topic list changed, then the controller resigned",
		},
		{
			name:    "resignation in a re-election",
			episode: &history.Episode{Event: &model.Reelect{}, Resigned: true},
			want:    "controller resigned",
		},
		{
			name:    "writes from outside the controller",
			episode: &history.Episode{Input: &history.Written{What: "leader 1 -> 2", Who: "broker 3"}, Seen: 3},
			want:    "leader 1 → 2 (by broker 3), and 2 more changes",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkText(t, EpisodeTitle(tt.episode), tt.want)
		})
	}
}

func TestOutcomesOfRefusedTransitions(t *testing.T) {
	const noAuth = "set /brokers/topics/clicks/partitions/0/state: ZooKeeper answered NOAUTH"
	online := model.OnlinePartition
	writeRejected := &model.RefusePartition{TopicPartition: clicks0, From: online, To: online, Reason: noAuth}
	noLeader := &model.RefusePartition{
		TopicPartition: clicks0, From: online, To: online, Reason: "nobody", NoLeader: "nobody",
	}
	illegal := &model.RefusePartition{
		TopicPartition: clicks0, From: online, To: model.NewPartition, Reason: "it is online", Invalid: true,
	}
	replicaRejected := &model.RefuseReplica{From: model.OnlineReplica, To: model.OfflineReplica, Reason: noAuth}

	tests := []struct {
		name  string
		taken steps
		want  string
	}{
		{"rejected writes", steps{writeRejected, writeRejected}, "2 elections failed (ZooKeeper answered NOAUTH)"},
		{"no leader is not a failure", steps{noLeader, writeRejected}, "1 election failed (ZooKeeper answered NOAUTH)"},
		{"illegal transition", steps{illegal}, "1 partition can't transition Online → New"},
		{"replica", steps{replicaRejected}, "could not move 1 replica to Offline (ZooKeeper answered NOAUTH)"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkText(t, outcomesText(newEpisode(&model.BrokerChange{}, tt.taken)), tt.want)
		})
	}
}

func TestOutcomeOfDeletionDoesNotRepeatItsTopic(t *testing.T) {
	queueTopic := &model.Mark{Topic: "orders", Set: model.ToBeDeleted, On: true}
	dequeueTopic := &model.Mark{Topic: "orders", Set: model.ToBeDeleted}

	titleNamesTopic := newEpisode(&model.TopicDeletion{}, steps{queueTopic, dequeueTopic})
	checkText(t, outcomesText(titleNamesTopic), "topic gone")

	titleLacksTopic := newEpisode(&model.BrokerChange{}, steps{dequeueTopic})
	checkText(t, outcomesText(titleLacksTopic), "orders gone")
}

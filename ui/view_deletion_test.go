package ui

import (
	"regexp"
	"slices"
	"testing"

	"kstate/internal/util/text"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
)

// These tests check how the tabs Home, Step and Log (the keys 1, 4 and 5) show the deletion of a topic.

func TestRunningDeletionHighlightsItsWholePath(t *testing.T) {
	// The 3 partitions of orders take two edges of their state graph each, and its 9 replicas take four.
	const wantTransitions = 3*2 + 9*4

	tests := []struct {
		name        string
		delayMillis int64
	}{
		{"brokers respond at once", 0},
		{"brokers respond after five minutes", 300_000},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newSimCluster()
			defer cluster.engine.Close()
			s := newScreen(cluster.frame(), 120, 36)

			cluster.deleteTopic("orders").runUntil(narration.EndsEvent)
			cluster.Now += tt.delayMillis
			s.setFrame(cluster.frameWhenIdle())

			for _, tab := range []string{"1", "4"} {
				text := s.pressKeys(tab).text()
				got := 0
				for _, edge := range s.graphs.scene.Traffic {
					got += edge.N
				}
				if got != wantTransitions {
					t.Errorf("tab %s: got %d transitions on the edges, want %d:\n%s", tab, got, wantTransitions, text)
				}
			}
		})
	}
}

func TestDeletionIsOneRowOfLog(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.deleteTopic("orders").frameWhenIdle()
	cluster.killBroker(3).frameWhenIdle()
	f := cluster.deleteTopic("clicks").frameWhenIdle()

	log := newScreen(f, 160, 50).pressKeys("5").text()

	checkContains(t, "the log", log,
		"deletion of orders requested: topic gone, 9 replicas deleted",
		"deletion of clicks requested: blocked, 2 replicas deleted")
	checkOmits(t, "the log", log, "broker 1 deleted") // a broker's response has no row of its own
}

func TestOnlyStepViewNamesKafkaSetOfBlockedDeletion(t *testing.T) {
	const set = "topicsIneligibleForDeletion"
	f := brokerDownFrame()

	for _, size := range []terminalSize{{80, 24}, {120, 36}, {200, 50}} {
		s := newScreen(f, size.w, size.h)
		checkOmits(t, "Home", s.text(), set)
		checkContains(t, "Step", s.pressKeys("4").text(), set)
	}
}

func TestObserverInfersKafkaSetsOfBlockedDeletion(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", deadBrokerScenario)

	observeLab(t, l, func(o *operator) {
		l.Session().Submit(command.WithoutReply(command.DeleteTopic{Topic: "orders"}))

		// "~" is the screen's mark for "inferred".
		o.pressKeys("4")
		o.waitForMatch("~ .*topicsWithDeletionStarted, topicsIneligibleForDeletion")
	})
}

// newClusterWithTopicsToDelete returns a cluster whose topics, which it also returns, have a replica on broker 2.
func newClusterWithTopicsToDelete(n int) (cluster *simCluster, topics []string) {
	cluster = newSimClusterWith(func(s *simCluster) {
		s.startBrokers(2)
		for i := range n {
			topics = append(topics, "topic"+text.Itoa(i))
			s.createTopic(topics[i], []int32{1, 2})
		}
	})
	return cluster, topics
}

func TestHomeListsEveryDeletionUntilMinuteAfterItsEnd(t *testing.T) {
	cluster, topics := newClusterWithTopicsToDelete(6)
	defer cluster.engine.Close()
	s := newScreen(cluster.killBroker(2).frameWhenIdle(), 120, 36)
	checkRows := func(when, status string, want int) {
		t.Helper()
		row := regexp.MustCompile(`topic\d[ ▰▱]+\d/2 +` + status)
		if got := len(row.FindAllString(s.text(), -1)); got != want {
			t.Errorf("%s: got %d rows with %q, want %d:\n%s", when, got, status, want, s.text())
		}
	}

	for _, topic := range topics {
		s.setFrame(cluster.deleteTopic(topic).frameWhenIdle())
	}
	checkRows("while broker 2 is down", "", len(topics))
	checkContains(t, "while broker 2 is down", s.text(), "awaits broker 2")

	s.setFrame(cluster.startBroker(2).frameWhenIdle())
	cluster.Now += 55_000
	s.setFrame(cluster.frame())
	checkRows("within the minute", "deleted", len(topics))

	cluster.Now += 10_000
	s.setFrame(cluster.frame())
	checkRows("after the minute", "deleted", 0)
	checkContains(t, "the followed topic, which stays until the controller turns to other work", s.text(), "│ topic5")
}

func TestQueueCountsDeletedTopicsThatDoNotFit(t *testing.T) {
	cluster, topics := newClusterWithTopicsToDelete(40)
	defer cluster.engine.Close()
	for _, topic := range topics {
		cluster.deleteTopic(topic)
	}

	s := newScreen(cluster.frameWhenIdle(), 120, 36)
	checkContains(t, "Home", s.text(), "40 deleted")

	cluster.createTopic(topics[0], []int32{1})
	s.setFrame(cluster.frameWhenIdle())
	checkContains(t, "after a topic was created again", s.text(), "39 deleted")
}

func TestDeletionKeepsItsStageWhileNewControllerStarts(t *testing.T) {
	tests := []struct {
		name       string
		failoverAt func(model.Step) bool
		want       []story.DeletionStage
	}{
		{
			name:       "the leaders are intact",
			failoverAt: isStepOfType[*model.MovePartition],
			want:       []story.DeletionStage{story.Queued, story.RemovesPartitions, story.DeletesReplicas},
		},
		{
			name:       "the leaders are gone",
			failoverAt: startsReplicaDeletion,
			want:       []story.DeletionStage{story.Inherited, story.RemovesPartitions, story.DeletesReplicas},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newSimCluster()
			defer cluster.engine.Close()
			cluster.deleteTopic("orders").runUntil(tt.failoverAt)

			// Another controller epoch makes the next write fail, so this controller resigns and is elected again.
			cluster.write(server.Set(znode.ControllerEpochPath, []byte("2"), server.AnyVersion))
			cluster.write(server.Delete(znode.ControllerPath, server.AnyVersion))

			var index story.Index
			var got []story.DeletionStage
			cluster.forEachStep(func(model.Step) {
				f := cluster.frameWithoutFindings()
				index.Update(f)
				deletion, ok := index.Deletion(f, "orders")
				isNewController := f.Cluster().Epoch > 2
				if ok && isNewController && deletion.Stage != story.RemovesZnodes && deletion.Stage != story.Deleted {
					got = append(got, deletion.Stage)
				}
			})

			if got = slices.Compact(got); !slices.Equal(got, tt.want) {
				t.Errorf("got the stages %v, want %v", got, tt.want)
			}
		})
	}
}

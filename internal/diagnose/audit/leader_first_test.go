package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

// If several followers lag behind the same leader, the leader is the likely cause. These tests check
// that the advice then examines it before touching a follower. They start from healthyCluster
// (cluster_test.go), where broker 1 leads t-0 and broker 2 leads u-0.

const examineBroker1 = "examine the leader, broker 1"

// withOneLaggingFollowerEach gives t two partitions led by broker 1. Broker 2 lags on one of them,
// and broker 3 on the other.
func withOneLaggingFollowerEach(c *cluster) {
	c.setReplicas("t", replicas(1, 2), replicas(1, 3))
	c.setState("t-0", leader(1), isr(1))
	c.setState("t-1", leader(1), isr(1))
}

func TestLeaderThatLostAllFollowersIsExaminedFirst(t *testing.T) {
	aloneInT0 := withState("t-0", leader(1), isr(1))
	tests := []struct {
		name   string
		change func(*cluster)

		// Pasted output shows that a follower is up only if it is in some ISR.
		visibleInPaste bool
	}{
		{name: "one partition", change: aloneInT0, visibleInPaste: true},
		{name: "one follower in each partition", change: withOneLaggingFollowerEach, visibleInPaste: true},
		{name: "all partitions", change: allOf(aloneInT0, withTopic("u", replicas(1, 2, 3), leader(1), isr(1)))},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(tt.change)

			for _, command := range []string{"audit", "why topic t", "why partition t-0"} {
				text := commandText(t, c.Snapshot, command)
				wantContains(t, text, examineBroker1)
				earlierAdvice, _, _ := strings.Cut(text, examineBroker1)
				wantAbsent(t, earlierAdvice, "wait for", "restart")
			}
			if tt.visibleInPaste {
				wantContains(t, commandText(t, pasteOf(c.Snapshot), "audit"), examineBroker1)
			}
		})
	}
}

func TestLeaderIsNotBlamedForOneFollower(t *testing.T) {
	runOutputTests(t, []outputTest{
		{
			name: "the other follower keeps up", command: "audit",
			change:   withState("t-0", leader(1), isr(1, 2)),
			want:     []string{"wait for broker 3"},
			dontWant: []string{examineBroker1},
		},
		{
			name: "it is the only follower", command: "audit",
			change:   withTopic("t", replicas(1, 2), leader(1), isr(1)),
			want:     []string{"wait for broker 2"},
			dontWant: []string{examineBroker1},
		},
		{
			name: "the other follower is down", command: "audit",
			change:   withTopic("t", replicas(1, 2, 9), leader(1), isr(1)),
			want:     []string{"start broker 9"},
			dontWant: []string{examineBroker1},
		},
		{
			name: "one follower also lags behind another leader", command: "audit",
			change:   allOf(withOneLaggingFollowerEach, withState("u-0", leader(2), isr(2, 1))),
			dontWant: []string{examineBroker1},
		},
	})
}

func TestLeaderIsExaminedFirstIfAllFollowersReportStalls(t *testing.T) {
	for _, kind := range []state.StallKind{state.FetchesNothing, state.FetchesOthers} {
		t.Run(fmt.Sprint(kind, "/both followers"), func(t *testing.T) {
			c := clusterWith(withState("t-0", leader(1), isr(1)))
			c.addStalledFollower(observedT0, 2, kind)
			c.addStalledFollower(observedT0, 3, kind)

			for _, command := range []string{"audit", "why topic t", "why partition t-0"} {
				text := commandText(t, c.Snapshot, command)

				// It is the first step of the first remedy, and no follower gives up its log.
				wantContains(t, text, "1. "+examineBroker1)
				earlierText, _, _ := strings.Cut(text, "1. "+examineBroker1)
				wantCount(t, earlierText, "Try:", 1)
				wantAbsent(t, earlierText, "Or:")
				wantAbsent(t, text, "out of its log directories")
			}
		})

		t.Run(fmt.Sprint(kind, "/one follower"), func(t *testing.T) {
			c := clusterWith(withState("t-0", leader(1), isr(1, 2)))
			c.addStalledFollower(observedT0, 3, kind)

			text := commandText(t, c.Snapshot, "audit")

			wantContains(t, text, "broker 3's server.log")
			wantAbsent(t, text, examineBroker1)
		})
	}
}

func TestFollowersThatFlapTogetherNameTheirLeader(t *testing.T) {
	tests := []struct {
		name      string
		shrunkISR []int32
		want      []string // in the finding and its advice, in order
	}{
		{
			name:      "both followers flap",
			shrunkISR: []int32{1},
			want: []string{
				"the leader, broker 1, keeps dropping broker 2",
				"It is also dropping broker 3",
				examineBroker1,
			},
		},
		{
			name:      "one follower flaps",
			shrunkISR: []int32{1, 3},
			want: []string{
				"broker 2 keeps dropping out of the ISR of t-0, led by broker 1",
				"check broker 2's disks",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// The ISR shrinks four times and recovers in between, with a change every 20 seconds.
			var m Monitor
			c := healthyCluster()
			for i, ids := range slices.Repeat([][]int32{{1, 2, 3}, tt.shrunkISR}, 4) {
				c.setState("t-0", leader(1), isr(ids...))
				c.Znodes.Edit(statePath("t-0")).Mzxid = int64(10 + i)
				updateFindings(&m, c, time.Duration(i)*20*time.Second)
			}

			explanation, err := m.Explain(parseSubject(t, "broker 2"), includeRemedies)
			if err != nil {
				t.Fatal(err)
			}

			finding := mustFind(t, explanation.Problems, rules.ReplicaFlapping)
			wantInOrder(t, finding.Text+"\n"+finding.Advice[0].Do, tt.want...)
		})
	}
}

//go:build real

package incidents_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/realkafka"
)

// These are scripted rounds of the drill (see docs/dev/drill.md), on three real brokers. Each takes back
// a deletion that a dead broker has blocked, or recreates a topic by hand, and then does whatever kstate
// calls safe. The drill checks that no records are lost unannounced.
func TestRealDrillWithUnfinishedDeletions(t *testing.T) {
	// A name must have no comma, because it becomes part of the paths in log.dirs.
	tests := []scriptedRound{
		{
			name:       "controller changes after marker removal",
			topic:      [][]int32{{1, 2, 3}, {3, 1, 2}},
			otherTopic: [][]int32{{1, 2}},
			actions: []string{
				killBroker(3), markForDeletion, removeMarkerByHand,
				stopControllerIfSafe, moveControllerIfSafe, electIfSafe, followFirstFix,
			},
		},
		{
			name:       "controller dies after marker removal",
			topic:      [][]int32{{1, 2, 3}},
			otherTopic: [][]int32{{1, 2}},
			actions: []string{
				killBroker(3), markForDeletion, removeMarkerByHand,
				killController, startBroker(1), followFirstFix,
			},
		},
		{
			name:       "deletion cancelled with two brokers down",
			topic:      [][]int32{{1, 2, 3}},
			otherTopic: [][]int32{{1, 3}},
			actions:    []string{killBroker(3), markForDeletion, killBroker(2), cancelDeletion, followFirstFix},
		},
		{
			name:       "topic recreated by hand",
			topic:      [][]int32{{1, 2}},
			otherTopic: [][]int32{{1, 2, 3}},
			actions:    []string{recreateByHandOn(3, 2), stopControllerIfSafe, moveControllerIfSafe, electIfSafe},
		},
	}
	for _, version := range []string{"2.2.2", "3.9.2"} {
		for _, tt := range tests {
			t.Run(version+" "+tt.name, func(t *testing.T) {
				site := drill.OnKafka(realkafka.Require(t, version))
				plan := tt.plan()

				result := drill.Play(t, site, drilltest.RunKstate, drilltest.MustParsePlan(t, plan))

				t.Logf("%s\n%s", plan, result.Diary)
				if len(result.Violations) > 0 {
					t.Errorf("plan %q violates %v", plan, result.Violations)
				}
			})
		}
	}
}

// A scriptedRound creates two topics, and then performs its actions. They refer to the first topic.
type scriptedRound struct {
	name              string
	topic, otherTopic [][]int32 // the replicas of each partition
	actions           []string
}

// The rest of this file translates a scriptedRound into the one-line notation of drill.Plan, in which
// topics are numbered from 0, and brokers 1 to 3 are the letters a to c.

const (
	markForDeletion    = "delete:0"
	removeMarkerByHand = "unmark:0"
	cancelDeletion     = "cancel:0" // with kstate topics delete --cancel
	killController     = "killctl"

	// These do nothing unless kstate says that it is safe.
	stopControllerIfSafe = "stopctl:a" // the letter matters only in a simulated cluster
	moveControllerIfSafe = "movectl"
	electIfSafe          = "elect" // a controller failover and a preferred election
	followFirstFix       = "fix"   // the first one that the dashboard offers
)

func killBroker(id int32) string  { return "kill:" + brokerLetters(id) }
func startBroker(id int32) string { return "start:" + brokerLetters(id) }

// recreateByHandOn removes the topic's znodes, and creates it again with one partition.
func recreateByHandOn(replicas ...int32) string { return "recreate:0:" + brokerLetters(replicas...) }

// plan returns a line such as "m1=abc m1=ab | kill:c delete:0". m1 sets min.insync.replicas to 1.
func (r scriptedRound) plan() string {
	return fmt.Sprintf("m1=%s m1=%s | %s",
		assignmentLetters(r.topic), assignmentLetters(r.otherTopic), strings.Join(r.actions, " "))
}

func assignmentLetters(assignment [][]int32) string {
	var partitions []string
	for _, replicas := range assignment {
		partitions = append(partitions, brokerLetters(replicas...))
	}
	return strings.Join(partitions, ",")
}

func brokerLetters(ids ...int32) string {
	var letters []rune
	for _, id := range ids {
		letters = append(letters, 'a'+id-1)
	}
	return string(letters)
}

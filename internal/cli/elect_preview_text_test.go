package cli

import (
	"fmt"
	"testing"
)

// A preferred election can't spread the leaders if the preferred replicas themselves are uneven.
// These tests check that kstate then suggests elect balance, which reorders the replicas.

func TestBalanceIsSuggestedIfOneBrokerIsAlwaysPreferred(t *testing.T) {
	const suggestion = "kstate elect balance --topic t"
	tests := []struct {
		name           string
		preferred      []int // the preferred replica of each partition
		wantSuggestion bool
	}{
		{name: "always broker 1", preferred: []int{1, 1, 1, 1, 1, 1}, wantSuggestion: true},
		{name: "evenly spread", preferred: []int{1, 2, 1, 2, 1, 2}, wantSuggestion: false},
		{name: "too few partitions to matter", preferred: []int{1, 1}, wantSuggestion: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			description := describeTopicLedBy(tt.preferred)
			for _, command := range []string{"why leadership", "why topic t", "elect preview"} {
				got := runOnTreeText(t, description, command)
				if tt.wantSuggestion {
					got.wantInStdout(suggestion)
				} else {
					got.wantNotInStdout(suggestion)
				}
			}
		})
	}
}

// describeTopicLedBy returns the output of kafka-topics --describe for a topic t on brokers 1 and 2.
// Partition i has leaders[i] as both its leader and its preferred replica.
func describeTopicLedBy(leaders []int) string {
	text := fmt.Sprintf("Topic: t\tPartitionCount: %d\tConfigs:\n", len(leaders))
	for i, leader := range leaders {
		replicas := "1,2"
		if leader == 2 {
			replicas = "2,1"
		}
		text += fmt.Sprintf("\tTopic: t\tPartition: %d\tLeader: %d\tReplicas: %s\tIsr: 1,2\n", i, leader, replicas)
	}
	return text
}

func TestPreviewWarnsOfLessEvenLeaders(t *testing.T) {
	got := runKstate(t, "elect preview --tree testdata/answers/903-preferred-election-makes-it-worse.json")
	got.wantInStdout("less balanced: 0 to 12 leaders per broker instead of 4 to 4. To even it out instead, run kstate elect balance")
}

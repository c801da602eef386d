package realkafka

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestParseTransition(t *testing.T) {
	const (
		controller    = "[Controller id=1 epoch=1] "
		logger        = " (state.change.logger)"
		replicaChange = "Changed state of replica 2 for partition orders-0 from OfflineReplica to ReplicaDeletionIneligible"
	)
	tests := []struct {
		name string
		line string
		want string // empty if the line must be ignored
	}{
		{
			name: "partition",
			line: "[2026-11-29 18:38:14,774] TRACE " + controller +
				"Changed partition orders-0 state from OnlinePartition to OfflinePartition" + logger,
			want: "partition orders-0: OnlinePartition -> OfflinePartition",
		},
		{
			name: "partition with a hyphen in its topic, and a new leader",
			line: "[x] INFO " + controller +
				"Changed partition a-b-12 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=1)" + logger,
			want: "partition a-b-12: NewPartition -> OnlinePartition",
		},
		{
			name: "replica",
			line: "[x] TRACE " + controller + replicaChange + logger,
			want: "replica orders-0@2: OfflineReplica -> ReplicaDeletionIneligible",
		},
		{
			name: "replica change inferred by kstate",
			line: "[x] TRACE " + controller + replicaChange + logger + " (inferred)",
			want: "replica orders-0@2: OfflineReplica -> ReplicaDeletionIneligible",
		},
		{
			name: "internal topic",
			line: "[x] TRACE " + controller +
				"Changed partition __consumer_offsets-0 state from NewPartition to OnlinePartition" + logger,
		},
		{
			name: "failed change",
			line: "[x] ERROR " + controller + "Controller 1 epoch 1 failed to change state " +
				"for partition orders-0 from OnlinePartition to OnlinePartition" + logger,
		},
		{
			name: "request received by a broker",
			line: "[x] TRACE [Broker id=2] Received LeaderAndIsr request correlationId 1 from controller 1 epoch 1" + logger,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got string
			if transition, ok := ParseTransition(tt.line); ok {
				got = transition.String()
			}
			if got != tt.want {
				t.Errorf("ParseTransition(%q) = %q, want %q", tt.line, got, tt.want)
			}
		})
	}
}

func TestTransitionLogReadsOnlyCompleteLines(t *testing.T) {
	dir := t.TempDir()
	first := filepath.Join(dir, "a.log")
	second := filepath.Join(dir, "b.log")
	log := FollowLogs(first, second)

	// The files don't exist yet.
	checkNextSubjects(t, log, nil)

	// A complete line is returned once, and an incomplete one is held back.
	appendToFile(t, second, "Changed partition t-0 state from NewPartition to OnlinePartition\n"+
		"Changed partition t-1 state from NewPar")
	checkNextSubjects(t, log, []string{"t-0"})
	checkNextSubjects(t, log, nil)

	// Once that line is complete, it comes after the lines of the first file.
	appendToFile(t, second, "tition to OnlinePartition\n")
	appendToFile(t, first, "Changed partition u-0 state from NewPartition to OnlinePartition\n")
	checkNextSubjects(t, log, []string{"u-0", "t-1"})
}

// checkNextSubjects calls log.Next, and checks which partitions its transitions are about.
func checkNextSubjects(t *testing.T, log *TransitionLog, want []string) {
	t.Helper()
	transitions, err := log.Next()
	if err != nil {
		t.Fatalf("Next: %v", err)
	}

	var got []string
	for _, transition := range transitions {
		got = append(got, transition.Subject)
	}
	if !slices.Equal(got, want) {
		t.Errorf("Next returned transitions of %v, want %v", got, want)
	}
}

func appendToFile(t *testing.T, path, text string) {
	t.Helper()
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteString(text); err != nil {
		t.Fatal(err)
	}
}

package panes

import (
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/story"
)

// newFailoverElection returns an election that chooses broker 2 for the given number of partitions,
// because broker 1 is down and broker 3 is out of sync.
func newFailoverElection(partitions int) *story.Election {
	verdict := model.Verdict{
		Strategy: model.OfflineStrategy,
		Leader:   2,
		New:      &model.LeaderAndIsr{Leader: 2, LeaderEpoch: 1},
		Candidates: []model.Candidate{
			{Broker: 1},
			{Broker: 2, Registered: true, InISR: true},
			{Broker: 3, Registered: true},
		},
	}

	election := &story.Election{Strategy: model.OfflineStrategy}
	for n := range int32(partitions) {
		decision := &model.Elect{TopicPartition: model.TP("orders", n), Verdict: verdict}
		election.Worst = append(election.Worst, story.Choice{Elect: decision, Effect: model.ChangesLeader})
	}
	election.Tally[model.ChangesLeader] = partitions
	election.Selected = election.Worst[0]
	return election
}

func TestElectionShowsPartitionsThatFitAndCountsRest(t *testing.T) {
	tests := []struct {
		name               string
		partitions, height int
		wantShown          int
		wantEnding         string
	}{
		{name: "all in full", partitions: 3, height: 12, wantShown: 3, wantEnding: "broker 3 up but not in sync"},
		{
			name: "all in brief", partitions: 3, height: 8, wantShown: 3,
			wantEnding: "broker 1 down ► broker 2 wins broker 3 not in sync",
		},
		{name: "one left out", partitions: 3, height: 7, wantShown: 2, wantEnding: "and 1 more: 1 gets a new leader"},
		{name: "many left out", partitions: 40, height: 12, wantShown: 4, wantEnding: "and 36 more: 36 get a new leader"},
		{name: "no room for the count", partitions: 40, height: 4, wantShown: 1, wantEnding: "broker 3 up but not in sync"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := &frame.Frame{Mode: frame.ObserveMode}

			lines := electionLines(f, newFailoverElection(tt.partitions), 80, tt.height)

			text := "" // with runs of spaces collapsed
			for _, l := range lines {
				text += "\n" + strings.Join(strings.Fields(l.Text()), " ")
			}
			if len(lines) > tt.height {
				t.Errorf("got %d lines, want at most %d:%s", len(lines), tt.height, text)
			}
			if got := strings.Count(text, "orders-"); got != tt.wantShown {
				t.Errorf("got %d partitions, want %d:%s", got, tt.wantShown, text)
			}
			if got := strings.Count(text, "► broker 2"); got != tt.wantShown {
				t.Errorf("got %d winners, want %d:%s", got, tt.wantShown, text)
			}
			if !strings.HasSuffix(text, tt.wantEnding) {
				t.Errorf("got%s\nwant it to end with %q", text, tt.wantEnding)
			}
		})
	}
}

// A broker that was shutting down is expected to go, so its reason stays. Any other broker's departure is news.
func TestCandidateReasonAfterItsBrokerHasGone(t *testing.T) {
	const goneBroker = 9
	for isShuttingDown, want := range map[bool]string{
		true:  "shutting down",
		false: "went down after the leader was chosen",
	} {
		candidate := model.Candidate{Broker: goneBroker, Registered: true, InISR: true, ShuttingDown: isShuttingDown}

		got := candidateReason(sample.LabFrame(), &candidate, &model.Verdict{Leader: 1}).full.Text

		if got != want {
			t.Errorf("ShuttingDown=%t: got %q, want %q", isShuttingDown, got, want)
		}
	}
}

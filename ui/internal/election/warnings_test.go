package election

import (
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
)

// On a real cluster, the election dialog has two sources of warnings: its own preview (a forecast), and the
// plan. forecast.mergeWarnings joins them, and drops three warnings:
//
//   - the plan's "leadership will be less balanced", if the preview says so too;
//   - the plan's advice to elect a replica with more records, if the preview gives it too;
//   - the preview's warning that it can't compare the replicas, if the plan knows what is lost.

func TestMergeWarningsRecognizesLessEvenLeaders(t *testing.T) {
	f := sample.LabFrame()
	lessEven := command.Warning{Kind: command.LessEvenWarning, Text: "leadership will be less balanced"}

	// A preview that is marked Uneven has its own warning about the balance.
	unevenForecast := &forecast{preview: &model.ElectionPreview{Uneven: true}}

	got := unevenForecast.mergeWarnings(f, &command.Plan{Warnings: []command.Warning{lessEven}})

	if len(got) != 0 {
		t.Errorf("got %q, want the plan's warning about the balance to be dropped", got)
	}
}

func TestMergeWarningsRecognizesBetterReplica(t *testing.T) {
	better := command.Warning{Kind: command.BetterReplicaWarning, Text: "broker 2 has more records"}
	passingOver := &forecast{preview: &model.ElectionPreview{PassesOver: true}}

	got := passingOver.mergeWarnings(sample.LabFrame(), &command.Plan{Warnings: []command.Warning{better}})

	if len(got) != 0 {
		t.Errorf("got %q, want the plan's advice to be dropped", got)
	}
}

// If the lengths of the logs are unknown, the preview warns that it can't compare the replicas. That warning
// is dropped if the plan knows what is lost.
func TestMergeWarningsRecognizesUnknownLogs(t *testing.T) {
	const unknownLogs = "kstate can't tell which replica has the most records for orders-0"
	s := previewTab(twoUncleanCandidatesFrame(), uncleanTab)
	warningsWith := func(change command.LeaderChange) []command.Warning {
		plan := &command.Plan{Leaders: &command.LeaderPlan{Changes: []command.LeaderChange{change}}}
		return dialogOf(s).forecast.mergeWarnings(s.Env.Frame, plan)
	}
	orders0 := model.TP("orders", 0)

	t.Run("the plan doesn't know the loss either", func(t *testing.T) {
		got := warningsWith(command.LeaderChange{TopicPartition: orders0, Unclean: true})

		if len(got) != 1 || !strings.HasPrefix(got[0].Text, unknownLogs) {
			t.Errorf("got the warnings %q, want only %q", got, unknownLogs)
		}
	})

	t.Run("the plan knows the loss", func(t *testing.T) {
		got := warningsWith(command.LeaderChange{TopicPartition: orders0, Unclean: true, Loss: "3 records"})

		if len(got) != 0 {
			t.Errorf("got the warnings %q, want none", got)
		}
	})
}

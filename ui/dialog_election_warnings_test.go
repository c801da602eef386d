package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/probe"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/security"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/zkwatch"
)

// The election dialog recognizes three warnings by their prefixes (see mergeWarnings). These tests
// get each sentence from the code that writes it, so that they fail if a sentence is reworded.

func TestMergeWarningsRecognizesLessEvenLeaders(t *testing.T) {
	f := labFrame()
	sentence := leaders.LessEven(f.View, []model.LeaderCount{
		{Broker: 1, Before: 6, Gains: 6},
		{Broker: 2, Before: 6, Loses: 6},
	})
	if sentence == "" {
		t.Fatal("got no warning for moving all leaders to one broker, want one")
	}
	fc := &forecast{preview: &model.ElectionPreview{Uneven: true}}

	got := fc.mergeWarnings(f, &model.Plan{Warnings: []string{sentence}})

	if len(got) != 0 {
		t.Errorf("got %q, want the plan's warning to be dropped for its prefix %q", got, lessEvenPrefix)
	}
}

func TestMergeWarningsRecognizesBetterReplica(t *testing.T) {
	t.Parallel()

	// Preview Kafka's unclean election, which picks broker 1 although broker 2 has more records.
	o, lab := startShippedScenario(t, "unclean-choice")
	o.pressKeys("V")
	o.waitForText("Make broker 2 the leader")
	o.pressKeys(uncleanTab)
	o.waitForText("Another replica would lose less")
	fc := electionDialogOf(o.screen).forecast

	// Plan the same election as kstate would on a real cluster.
	administrator := &admin.Administrator{
		Ctx:   t.Context(),
		Probe: &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}},
	}
	const dryRun = true
	err := administrator.Connect(zkwatch.Options{Servers: lab.Cluster().Addr()}, admin.Settings{}, dryRun)
	if err != nil {
		t.Fatal(err)
	}
	defer administrator.Close()
	operation, err := administrator.Prepare(func(p *admin.Planner) (*admin.Plan, error) {
		return p.Elect(model.OfflineUncleanStrategy, fc.betterReplica.Topic, nil, "")
	})
	if err != nil {
		t.Fatal(err)
	}
	plan := operation.Plan()

	// Only the plan's version of the warning names the command that elects the better replica.
	namesCommand := func(text string) bool { return strings.Contains(text, "kstate elect run --leader 2") }
	if !slices.ContainsFunc(plan.Warnings, namesCommand) {
		t.Fatalf("got the plan's warnings %q, want one that advises broker 2", plan.Warnings)
	}

	got := fc.mergeWarnings(o.frame, plan)

	if slices.ContainsFunc(got, namesCommand) {
		t.Errorf("got %q, want the plan's warning to be dropped for its prefix %q", got, model.WarnBetterReplica)
	}
}

// The preview warns that it can't compare the replicas' logs. That warning is dropped if the plan knows the loss.
func TestMergeWarningsRecognizesUnknownLogs(t *testing.T) {
	s := openElectionDialog(twoUncleanCandidatesFrame())
	fc := electionDialogOf(s).forecast

	tests := []struct {
		name         string
		loss         string
		wantWarnings int
	}{
		{name: "the plan doesn't know the loss either", loss: "", wantWarnings: 1},
		{name: "the plan knows the loss", loss: "3 records", wantWarnings: 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			change := model.LeaderChange{TopicPartition: model.TP("orders", 0), Unclean: true, Loss: tt.loss}
			plan := &model.Plan{Leaders: &model.LeaderPlan{Changes: []model.LeaderChange{change}}}

			got := fc.mergeWarnings(s.frame, plan)

			if len(got) != tt.wantWarnings {
				t.Errorf("got %q, want %d warnings", got, tt.wantWarnings)
			}
		})
	}
}

package audit

import (
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check how the plans that rules propose become a finding's advice (Finding.Advice), and
// which advice is then listed as a fix (Finding.Fix). Advice is "tried" if a simulation showed that it
// works. resultAfter applies a change to healthyCluster (cluster_test.go) and runs the rules.

func TestOfferAddsOnlyAdviceThatIsNeededAndWorks(t *testing.T) {
	// All plans are offered for the finding that broker 3 is down.
	brokerDown := *mustFind(t, runRules(t, configuredSnapshot(withBroker3Down)).Findings, rules.BrokerDown)
	start := planToStartBroker3(t, rules.StartBroker)
	startEmpty := planToStartBroker3(t, rules.StartEmptyBroker)
	moveController := firstPlan(t, rules.ControllerWatchLost, damage[rules.ControllerWatchLost])
	manual := rules.Postponed(start) // can't be simulated

	const tried, untried = true, false
	tests := []struct {
		name       string
		brokerIsUp bool // in the cluster that is simulated
		proposals  []rules.Proposal
		want       []bool // Advice.Tried for each piece of advice
	}{
		{name: "the plan works", proposals: []rules.Proposal{{Plan: start}}, want: []bool{tried}},
		{name: "it is proposed twice", proposals: []rules.Proposal{{Plan: start}, {Plan: start}}, want: []bool{tried}},
		{name: "it doesn't help", proposals: []rules.Proposal{{Plan: moveController}}},
		{name: "it is meant for another finding", proposals: []rules.Proposal{{Plan: start, For: new(brokerDown)}}},
		{
			name:       "the simulation lacks the problem",
			brokerIsUp: true, proposals: []rules.Proposal{{Plan: moveController}},
		},
		{
			name:      "it is safe by construction",
			proposals: []rules.Proposal{{Plan: moveController, Proven: true}},
			want:      []bool{untried},
		},
		{
			name:      "a last resort is needed",
			proposals: []rules.Proposal{{Plan: manual, LastResort: true}},
			want:      []bool{untried},
		},
		{
			name:      "a simulated last resort is not needed",
			proposals: []rules.Proposal{{Plan: start}, {Plan: startEmpty, LastResort: true}},
			want:      []bool{tried},
		},
		{
			name:      "a manual last resort is not needed",
			proposals: []rules.Proposal{{Plan: start}, {Plan: manual, LastResort: true}},
			want:      []bool{tried},
		},
		{
			name:      "a proven last resort is not needed",
			proposals: []rules.Proposal{{Plan: start}, {Plan: moveController, Proven: true, LastResort: true}},
			want:      []bool{tried},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			change := withBroker3Down
			if tt.brokerIsUp {
				change = noChange
			}
			finding := brokerDown
			j := runRules(t, configuredSnapshot(change)).newJudge([]model.Finding{finding})
			defer j.close()

			for _, proposal := range tt.proposals {
				j.offer(&proposal, []*model.Finding{&finding})
			}

			var got []bool
			for _, advice := range finding.Advice {
				got = append(got, advice.Tried)
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("got Tried=%v, want %v", got, tt.want)
			}
		})
	}
}

func TestAddAdviceLimitsTheHarmForAnInformationalFinding(t *testing.T) {
	harmsWrites := model.Remedy{Harm: model.HarmsWrites}
	losesRecords := model.Remedy{Harm: model.LosesRecords}
	retreat := model.Remedy{Harm: model.LosesRecords, Retreat: true}

	tests := []struct {
		name      string
		severity  model.Severity
		advice    model.Advice
		wantAdded bool
	}{
		{"it is harmless", model.SeverityInfo, model.Advice{Tried: true}, true},
		{"it was shown to harm writes", model.SeverityInfo, model.Advice{Remedy: harmsWrites, Tried: true}, false},
		{"it only might harm writes", model.SeverityInfo, model.Advice{Remedy: harmsWrites}, true},
		{"it might lose records", model.SeverityInfo, model.Advice{Remedy: losesRecords}, false},
		{"it undoes the operator's work", model.SeverityInfo, model.Advice{Remedy: retreat}, true},
		{"the finding is an error", model.SeverityError, model.Advice{Remedy: losesRecords}, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			finding := model.Finding{Severity: tt.severity}

			addAdvice(&finding, tt.advice)

			wantEqual(t, "added", len(finding.Advice) == 1, tt.wantAdded)
		})
	}
}

func TestChooseFixesListsUnsimulatedAdviceOnlyIfNothingElseCanHelp(t *testing.T) {
	simulated := model.Advice{Remedy: model.Remedy{Do: "simulated"}, Tried: true}
	manual := model.Advice{Remedy: model.Remedy{Do: "manual"}}

	tests := []struct {
		name       string
		kind       rules.Kind
		inProgress bool
		advice     []model.Advice
		wantFixes  []string
	}{
		{
			name: "a simulation can show the problem", kind: rules.BrokerDown, inProgress: true,
			advice:    []model.Advice{manual},
			wantFixes: nil,
		},
		{
			name: "no simulation can show it", kind: rules.ZombieBroker,
			advice:    []model.Advice{manual, simulated},
			wantFixes: []string{"simulated", "manual"},
		},
		{
			name: "a running reassignment has no other fix", kind: rules.ReassignmentInProgress, inProgress: true,
			advice:    []model.Advice{manual},
			wantFixes: []string{"manual"},
		},
		{
			name: "a running reassignment has another fix", kind: rules.ReassignmentInProgress, inProgress: true,
			advice:    []model.Advice{manual, simulated},
			wantFixes: []string{"simulated"},
		},
		{
			name: "a reassignment is stuck", kind: rules.ReassignmentInProgress,
			advice:    []model.Advice{manual},
			wantFixes: nil,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			finding := model.Finding{Kind: string(tt.kind), InProgress: tt.inProgress, Advice: tt.advice}

			chooseFixes(&finding)

			var got []string
			for _, fix := range finding.Fix {
				got = append(got, fix.Do)
			}
			if !slices.Equal(got, tt.wantFixes) {
				t.Errorf("got the fixes %q, want %q", got, tt.wantFixes)
			}
		})
	}
}

// A finding that comes from the dashboard's frame, rather than from the znodes, brings its own remedies.
func TestAddRemediesKeepsTheRemediesOfAFrameFinding(t *testing.T) {
	result := runRules(t, configuredSnapshot(withBroker3Down))
	finding := mustFind(t, result.Findings, rules.BrokerDown)
	finding.OfFrame = true
	finding.Fix = []model.Remedy{{Do: "its own"}}

	result.AddRemedies(result.Findings)

	if len(finding.Fix) != 1 || finding.Fix[0].Do != "its own" {
		t.Errorf("got %+v, want only its own remedy", finding.Fix)
	}
}

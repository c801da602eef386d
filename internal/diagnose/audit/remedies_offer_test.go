package audit

import (
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func TestOfferAddsOnlyAdviceThatIsNeededAndWorks(t *testing.T) {
	start := startOfBroker3(t, rules.StartBroker)
	startEmpty := startOfBroker3(t, rules.StartEmptyBroker)
	move := firstPlan(t, rules.ControllerWatchLost, oldDamage[rules.ControllerWatchLost])
	manual := rules.Postponed(start) // can't be simulated
	down := (*cluster).withoutBroker3
	brokerDown := *rules.First(resultAfter(t, down).Findings, rules.BrokerDown)

	const tried, untried = true, false
	for name, row := range map[string]struct {
		change    func(*cluster)
		proposals []rules.Proposal
		want      []bool // Advice.Tried of each piece of advice for brokerDown
	}{
		"the plan works":          {change: down, proposals: []rules.Proposal{{Plan: start}}, want: []bool{tried}},
		"it is proposed twice":    {change: down, proposals: []rules.Proposal{{Plan: start}, {Plan: start}}, want: []bool{tried}},
		"it doesn't help":         {change: down, proposals: []rules.Proposal{{Plan: move}}},
		"it is proven":            {change: down, proposals: []rules.Proposal{{Plan: move, Proven: true}}, want: []bool{untried}},
		"the copy has no problem": {change: inOrder(), proposals: []rules.Proposal{{Plan: move}}},

		"a last resort is needed": {
			change: down, proposals: []rules.Proposal{{Plan: manual, LastResort: true}}, want: []bool{untried},
		},
		"a simulated last resort is not needed": {
			change: down, proposals: []rules.Proposal{{Plan: start}, {Plan: startEmpty, LastResort: true}}, want: []bool{tried},
		},
		"it is meant for another finding": {change: down, proposals: []rules.Proposal{{Plan: start, For: new(brokerDown)}}},
		"a manual last resort is not needed": {
			change: down, proposals: []rules.Proposal{{Plan: start}, {Plan: manual, LastResort: true}}, want: []bool{tried},
		},
		"a proven last resort is not needed": {
			change: down, proposals: []rules.Proposal{{Plan: start}, {Plan: move, Proven: true, LastResort: true}}, want: []bool{tried},
		},
	} {
		f := brokerDown
		j := resultAfter(t, row.change).newJudge([]model.Finding{f})

		for _, p := range row.proposals {
			j.offer(&p, []*model.Finding{&f})
		}
		j.close()

		var got []bool
		for _, advice := range f.Advice {
			got = append(got, advice.Tried)
		}
		if !slices.Equal(got, row.want) {
			t.Errorf("%s: got Tried=%v, want %v", name, got, row.want)
		}
	}
}

func TestAddAdviceLimitsTheHarmForAnInformationalFinding(t *testing.T) {
	for name, row := range map[string]struct {
		severity model.Severity
		remedy   model.Remedy
		tried    bool
		want     bool
	}{
		"it is harmless":          {severity: model.SeverityInfo, tried: true, want: true},
		"it harms writes":         {severity: model.SeverityInfo, remedy: model.Remedy{Harm: model.HarmsWrites}, tried: true},
		"it only warns of that":   {severity: model.SeverityInfo, remedy: model.Remedy{Harm: model.HarmsWrites}, want: true},
		"it may lose records":     {severity: model.SeverityInfo, remedy: model.Remedy{Harm: model.LosesRecords}},
		"it is a retreat":         {severity: model.SeverityInfo, remedy: model.Remedy{Harm: model.LosesRecords, Retreat: true}, want: true},
		"the finding is an error": {severity: model.SeverityError, remedy: model.Remedy{Harm: model.LosesRecords}, want: true},
	} {
		f := model.Finding{Severity: row.severity}

		addAdvice(&f, model.Advice{Remedy: row.remedy, Tried: row.tried})

		if got := len(f.Advice) == 1; got != row.want {
			t.Errorf("%s: got added=%t, want %t", name, got, row.want)
		}
	}
}

func TestChooseFixesListsUnsimulatedAdviceOnlyIfNothingElseCanHelp(t *testing.T) {
	simulated := model.Advice{Remedy: model.Remedy{Do: "simulated"}, Tried: true}
	manual := model.Advice{Remedy: model.Remedy{Do: "manual"}}

	for name, row := range map[string]struct {
		kind       rules.Kind
		inProgress bool
		advice     []model.Advice
		want       []string
	}{
		"a simulation can show the problem": {kind: rules.BrokerDown, inProgress: true, advice: []model.Advice{manual}},
		"no simulation can show it": {
			kind: rules.ZombieBroker, advice: []model.Advice{manual, simulated}, want: []string{"simulated", "manual"},
		},
		"a running reassignment has no other fix": {
			kind: rules.ReassignmentInProgress, inProgress: true, advice: []model.Advice{manual}, want: []string{"manual"},
		},
		"a running reassignment has another fix": {
			kind: rules.ReassignmentInProgress, inProgress: true, advice: []model.Advice{manual, simulated}, want: []string{"simulated"},
		},
		"a reassignment is stuck": {kind: rules.ReassignmentInProgress, advice: []model.Advice{manual}},
	} {
		f := model.Finding{Kind: string(row.kind), InProgress: row.inProgress, Advice: row.advice}

		chooseFixes(&f)

		var got []string
		for _, fix := range f.Fix {
			got = append(got, fix.Do)
		}
		if !slices.Equal(got, row.want) {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

func TestAddRemediesKeepsTheRemediesOfAFrameFinding(t *testing.T) {
	r := resultAfter(t, (*cluster).withoutBroker3)
	f := rules.First(r.Findings, rules.BrokerDown)
	f.OfFrame = true
	f.Fix = []model.Remedy{{Do: "its own"}}

	r.AddRemedies(r.Findings)

	if len(f.Fix) != 1 || f.Fix[0].Do != "its own" {
		t.Errorf("got %+v, want only its own remedy", f.Fix)
	}
}

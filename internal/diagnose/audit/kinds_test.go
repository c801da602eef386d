package audit

import (
	"encoding/json"
	"slices"
	"testing"

	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check that every rule is triggered somewhere, and that kstate why agrees with kstate
// audit about each finding. They use brokenClusters: the saved snapshots, and a cluster for each
// entry in the damage table in damage_test.go.

// kindsTestedElsewhere lists the kinds of finding that no single snapshot can show, each with the
// test that triggers it.
var kindsTestedElsewhere = map[rules.Kind]string{
	rules.BrokerAbsent:       "TestAbsentBrokerInDualWrite",
	rules.BrokerDrained:      "ui.TestADrainIsRememberedAndIsOneEvent",
	rules.BrokerFlapping:     "TestFlappingBrokerIsNotElected",
	rules.ReplicaFlapping:    "TestFlappingBrokerIsNotElected",
	rules.LeaderWithoutLog:   "TestEmptyLeaderIsStoppedBeforeControllerMoves",
	rules.LogEndFell:         "TestMonitorReportsFallingLogEndOffset",
	rules.UncleanElection:    "TestMonitorReportsObservedUncleanElection",
	rules.DeletionDropped:    "TestDroppedDeletionRequestIsReported",
	rules.ControllerPaused:   "TestWorkWaitingForPausedControllerIsOnlyANote",
	rules.ControllerReplaced: "TestMonitorReportsReplacedController",
	rules.LabFailure:         "app.TestWhyListsWhatTheScreenFinds",
	rules.ControllerRival:    "app.TestWhyListsWhatTheScreenFinds",
	rules.CopySkipped:        "migrate.TestStatusReportsDangers",
	rules.BrokerCutOff:       "migrate.TestStatusReportsDangers",
	rules.KRaftQuorumLost:    "migrate.TestStatusOfEveryThreeControllerQuorum",
	rules.KRaftFlagMissing:   "migrate.TestStatusOfEveryThreeControllerQuorum",
	rules.KRaftNotHeard:      "migrate.TestStatusDetectsStalls",
	rules.MigrationStalled:   "migrate.TestStatusDetectsStalls",
}

func TestHealthyClusterHasNoFindings(t *testing.T) {
	wantCleanAudit(t, healthyCluster().Snapshot)
}

func TestEachDamageCausesItsFinding(t *testing.T) {
	for kind := range damage {
		t.Run(string(kind), func(t *testing.T) {
			mustFind(t, runRules(t, damagedCluster(kind).Snapshot).Findings, kind)
		})
	}
}

func TestEveryKindIsRaised(t *testing.T) {
	raised := map[rules.Kind]bool{}
	for _, snap := range brokenClusters(t) {
		for _, f := range runRules(t, snap).Findings {
			raised[f.Kind] = true
		}
	}

	for _, rule := range rules.All() {
		if !raised[rule.Kind] && kindsTestedElsewhere[rule.Kind] == "" {
			t.Errorf("no test raises %s: add a row to damage", rule.Kind)
		}
	}
}

func TestWhyReportsEveryAuditFinding(t *testing.T) {
	for name, snap := range brokenClusters(t) {
		t.Run(name, func(t *testing.T) {
			result := runRules(t, snap)
			for _, f := range result.Findings {
				checkWhyReports(t, result.checker, &f)
			}
		})
	}
}

// checkWhyReports checks that the explanation of a finding's subject lists the finding unchanged.
// Unless the finding is only a note or the explanation is undecided, it must also give it as a cause.
func checkWhyReports(t *testing.T, checker *rules.Checker, f *finding.Finding) {
	subject := f.About()
	if f.Kind == rules.ControllerCannotStart { // whichever znode is to blame
		subject = model.Subject{Kind: model.ControllerSubject}
	}
	explanation, err := checker.Explain(subject)
	if err != nil {
		t.Errorf("explaining %q: %v", f.Text, err)
		return
	}

	findingJSON, _ := json.Marshal(f)
	problemsJSON, _ := json.Marshal(explanation.Problems)
	wantContains(t, string(problemsJSON), string(findingJSON))

	if explanation.Undecided || f.Severity == finding.SeverityInfo {
		return
	}
	isItsCause := func(cause finding.Cause) bool {
		return cause.Kind == string(f.Kind) || rules.Explains(&cause, f)
	}
	if !slices.ContainsFunc(explanation.Causes, isItsCause) {
		t.Errorf("the answer %q has no cause for the finding %q", explanation.Answer, f.Text)
	}
}

// If kstate audit reports an error, kstate why must find a problem with its subject. For a partition,
// it must also find one with the topic.
func TestWhyFindsProblemForEveryAuditError(t *testing.T) {
	for name, snap := range brokenClusters(t) {
		result := runRules(t, snap)
		for _, f := range result.Findings {
			if f.Severity != finding.SeverityError {
				continue
			}

			affected := []model.Subject{f.About()}
			if f.About().Kind == model.PartitionSubject {
				affected = append(affected, model.Subject{Kind: model.TopicSubject, Topic: f.About().Topic})
			}
			for _, subject := range affected {
				explanation, err := result.checker.Explain(subject)
				if err != nil {
					t.Errorf("%s: why %s %s: %v", name, subject.Kind, subject.Name(), err)
				} else if !explanation.Found || explanation.Undecided {
					t.Errorf("%s: got the answer %q, want a problem because %s", name, explanation.Answer, f.Text)
				}
			}
		}
	}
}

// A finding dates from the last write to the znodes that cause it. If a cause is not in a znode, the
// finding's age is unknown.
func TestFindingIsDatedOnlyIfAllItsCausesAre(t *testing.T) {
	const configWrittenAt = 9 // later than the state znode

	t.Run("min.insync.replicas in a topic config", func(t *testing.T) {
		c := healthyCluster()
		c.setState("t-0", leader(1), isr(1))
		c.Apply(model.Znode{
			Path: znode.TopicConfigPath("t"),
			Data: znode.EncodeConfig(map[string]string{config.MinISR: "2"}),
			Stat: model.Stat{Mtime: configWrittenAt},
		})

		f := mustFind(t, runRules(t, c.Snapshot).Findings, rules.UnderMinISR)
		wantEqual(t, "Since", f.Since, configWrittenAt)
	})

	t.Run("min.insync.replicas in a static config", func(t *testing.T) {
		c := healthyCluster()
		c.setState("t-0", leader(1), isr(1))

		f := mustFind(t, runRules(t, c.With(override(config.MinISR, "2"))).Findings, rules.UnderMinISR)
		wantEqual(t, "Since", f.Since, 0)
	})
}

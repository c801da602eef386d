package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check that kstate's advice is safe to follow after random accidents, in which brokers
// go down and some lose their disks. accident_test.go generates the clusters. followRemedy
// (accident_operator_test.go) simulates a remedy, and fails if that loses records without a warning.

func startOrderFor(seed uint64) startOrder {
	if seed%2 == 0 {
		return startInReverseOrder
	}
	return startInListedOrder
}

func TestRepeatingFirstRemedyHealsCluster(t *testing.T) {
	const maxRemedies = 8
	isOngoingProblem := func(f model.Finding) bool { return f.Severity != model.SeverityInfo && !f.Past }

	forEachSeed(t, 100, 5000, func(t *testing.T, seed uint64) {
		acc := newAccident(seed, numberedTopic)

		// Some clusters get too many topics for a remedy to have a step for each. These are slow.
		if seed%3 == 0 && seed < 600 {
			acc.actual = multiplyTopics(acc.actual, 9)
		}

		for range maxRemedies {
			findings := acc.runAudit(t).Findings
			if !slices.ContainsFunc(findings, isOngoingProblem) {
				return
			}

			advice := rules.Advice(findings)
			if len(advice) == 0 {
				t.Fatalf("got no advice for: %s", findings[0].Text)
			}
			remedy := acc.applicableBranch(&advice[0])
			if remedy == nil {
				t.Fatalf("%q has no branch for the lost disks of brokers %v", advice[0].Do, acc.lostDisks)
			}

			t.Log(remedy.Do)
			acc = acc.followRemedy(t, remedy, startOrderFor(seed))
		}
		t.Errorf("the cluster is not healthy after %d remedies:\n%s", maxRemedies, auditText(t, acc.actual))
	})
}

func TestFirstBrokerToStartHasTheRecords(t *testing.T) {
	// With this seed, all brokers are down. Brokers 3 and 5 are in sync for a partition, and broker 3
	// has lost its disk.
	acc := newAccident(451, numberedTopic)

	advice := rules.Advice(acc.runAudit(t).Findings)

	firstStep := acc.applicableBranch(&advice[0]).Order[0]
	wantPrefix(t, firstStep.Do, "start broker 5 and wait")
}

// An operator may pick any fix from kstate audit or kstate why, not just the first.
func TestEachFixIsSafeAlone(t *testing.T) {
	forEachSeed(t, 30, 2000, func(t *testing.T, seed uint64) {
		acc := newAccident(seed, numberedTopic)
		result := acc.runAudit(t)

		var fixes []model.Remedy
		for _, finding := range result.Findings {
			if finding.Severity == model.SeverityInfo {
				continue
			}
			fixes = append(fixes, finding.Fix...)
			if finding.Is(rules.BrokerDown, rules.OfflinePartition) {
				explanation, err := result.Explain(finding.About())
				if err != nil {
					t.Fatal(err)
				}
				fixes = append(fixes, explanation.Causes[0].Fix...)
			}
		}

		followed := map[string]bool{}
		for _, fix := range fixes {
			remedy := acc.applicableBranch(&fix)
			if remedy != nil && !followed[remedy.Do] {
				followed[remedy.Do] = true
				acc.followRemedy(t, remedy, startOrderFor(seed))
			}
		}
	})
}

// A simulation covers only some topics. The advice must not depend on which ones sort first.
func TestTopicNamesDoNotAffectStartOrderOrHarm(t *testing.T) {
	reverseNumberedTopic := func(i int) string { return numberedTopic(9 - i) }

	forEachSeed(t, 20, 1000, func(t *testing.T, seed uint64) {
		want := summarizeStartAdvice(newAccident(seed, numberedTopic).runAudit(t))
		got := summarizeStartAdvice(newAccident(seed, reverseNumberedTopic).runAudit(t))
		if got != want {
			t.Errorf("after renaming the topics, got:\n%s\nwant:\n%s", got, want)
		}
	})
}

// summarizeStartAdvice describes the first advice for each dead broker without naming any topic.
func summarizeStartAdvice(result *Result) string {
	var text strings.Builder
	for _, finding := range result.Findings {
		if !finding.Is(rules.BrokerDown) {
			continue
		}
		for _, branch := range branchesOf(&finding.Advice[0].Remedy) {
			fmt.Fprintln(&text, branch.If, branch.Kind, branch.Tested, branch.Worst(), len(branch.AllLosses))
			for _, step := range branch.Order {
				if step.Kind == model.ActionStart {
					fmt.Fprintln(&text, step.Brokers)
				}
			}
		}
	}
	return text.String()
}

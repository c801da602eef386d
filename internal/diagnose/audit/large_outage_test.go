package audit

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/report"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/finding"
)

// These tests check that the output stays short and the audit cheap when many brokers fail at once.
// They use outageCluster (large_clusters_test.go): 30 brokers in three racks, where each partition has
// a replica in every rack.

type outageScenario struct {
	name      string
	hasFailed func(id int32) bool
}

var (
	threeBrokersDown = outageScenario{"three brokers", func(id int32) bool { return id < 3 }}
	oneRackDown      = outageScenario{"a rack", func(id int32) bool { return id%outageRacks == 0 }}
	twoRacksDown     = outageScenario{"two racks", func(id int32) bool { return id%outageRacks != 0 }}
	mostBrokersDown  = outageScenario{"most brokers", func(id int32) bool { return id >= 5 }}
	allBrokersDown   = outageScenario{"all brokers", func(int32) bool { return true }}

	outageScenarios = []outageScenario{threeBrokersDown, oneRackDown, twoRacksDown, mostBrokersDown, allBrokersDown}
)

func wantShortOutput(t *testing.T, text string) {
	t.Helper()
	const maxLines = 60
	if lines := strings.Count(text, "\n"); lines > maxLines {
		t.Errorf("got %d lines, want at most %d:\n%s", lines, maxLines, text)
	}
}

func TestLargeOutageIsOneCauseWithOneRemedy(t *testing.T) {
	const topics = 2
	for _, scenario := range []outageScenario{oneRackDown, twoRacksDown, mostBrokersDown, allBrokersDown} {
		t.Run(scenario.name, func(t *testing.T) {
			findings, text := runShortAudit(t, outageCluster(topics, scenario.hasFailed).Snapshot)

			wantCount(t, text, " down", 1) // one sentence names all dead brokers
			wantCount(t, text, "Fix:", 1)
			wantShortOutput(t, text)

			// The order in which the brokers start matters only if partitions are offline.
			hasOffline := rules.First(findings, rules.OfflinePartition) != nil
			wantContainsIf(t, hasOffline, text, "2. start broker")
		})
	}
}

// Each topic that allows unclean elections adds steps to the advice for lost disks.
func TestLargeOutageStaysShortInEveryFormat(t *testing.T) {
	const someTopics, allTopics = 7, 12
	withOfflinePartitions := []outageScenario{mostBrokersDown, allBrokersDown}

	// Only the first scenario runs, except in a thorough run.
	for _, scenario := range rounds.Sample(withOfflinePartitions, sampleStride) {
		for _, uncleanTopics := range []int{someTopics, allTopics} {
			t.Run(fmt.Sprintf("%s/%d unclean topics", scenario.name, uncleanTopics), func(t *testing.T) {
				c := outageCluster(allTopics, scenario.hasFailed)
				for i := range uncleanTopics {
					c.setTopicConfig(numberedTopic(i), model.UncleanSetting, "true")
				}

				result := runAudit(t, c.Snapshot)

				wantShortTextToWarnOfLoss(t, result)
				wantFullTextToOmitNothing(t, result)
				wantFewAlternativesInJSON(t, result)
				wantOneConcernForAllDeadBrokers(t, result)
			})
		}
	}
}

func wantShortTextToWarnOfLoss(t *testing.T, result *Result) {
	t.Helper()
	text := resultText(t, result, shortLimit)
	wantShortOutput(t, text)
	wantContains(t, text, "lost")
}

func wantFullTextToOmitNothing(t *testing.T, result *Result) {
	t.Helper()
	const hintAtOmission = "--limit 0"
	text := resultText(t, result, noLimit)
	wantContains(t, text, "lost their disks")
	wantAbsent(t, text, hintAtOmission)
}

// wantFewAlternativesInJSON counts the "else" fields, each of which holds an alternative to a remedy.
func wantFewAlternativesInJSON(t *testing.T, result *Result) {
	t.Helper()
	var asJSON strings.Builder
	if err := report.WriteAudit(&asJSON, result.Cluster, result.Findings, nil); err != nil {
		t.Fatal(err)
	}

	const maxPerFinding = 3
	limit := maxPerFinding * len(result.Findings)
	if got := strings.Count(asJSON.String(), `"else"`); got > limit {
		t.Errorf("got %d alternatives in the JSON, want at most %d", got, limit)
	}
}

// wantOneConcernForAllDeadBrokers checks the dashboard, where a concern is one line.
func wantOneConcernForAllDeadBrokers(t *testing.T, result *Result) {
	t.Helper()
	isBrokerDown := func(concern finding.Concern) bool { return concern.Kind == rules.BrokerDown }
	concern := mustBeOneConcern(t, filter(rules.Concerns(result.Findings), isBrokerDown))

	deadBrokers := outageBrokers - len(result.Cluster.View().Live())
	wantEqual(t, "brokers in the concern", len(concern.Others), deadBrokers)
}

func TestLargeOutageGrowsLinearly(t *testing.T) {
	skipUnlessMeasuringGrowth(t)
	const topics = 2
	for _, scenario := range outageScenarios {
		small := outageCluster(topics, scenario.hasFailed)
		large := outageCluster(topics*sizeRatio, scenario.hasFailed)
		checkLinearGrowth(t, scenario.name, small.Snapshot, large.Snapshot)
	}
}

// To save time, kstate audit skips the finding for each replica of a dead broker when it prints text.
func TestTextIsSameWithoutPerReplicaFindings(t *testing.T) {
	for name, snap := range sampleOf(brokenClusters(t)) {
		a := mustAudit(t, snap)
		if rules.First(a.Check(), rules.ReplicaOnMissingBroker) == nil {
			continue
		}

		want := resultText(t, checkInDetail(a, rules.ByReplica), noLimit)
		got := resultText(t, checkInDetail(a, rules.ByBroker), noLimit)
		if got != want {
			t.Errorf("%s: without per-replica findings, got:\n%s\nwant:\n%s", name, got, want)
		}
	}
}

// BenchmarkOutage audits 100,000 partitions on 30 brokers.
func BenchmarkOutage(b *testing.B) {
	const topics = 1000
	for _, scenario := range outageScenarios {
		b.Run(scenario.name, func(b *testing.B) {
			snap := outageCluster(topics, scenario.hasFailed).Snapshot
			b.ReportAllocs()
			for b.Loop() {
				runShortAudit(b, snap)
			}
		})
	}
}

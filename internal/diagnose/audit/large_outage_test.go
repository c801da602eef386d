package audit

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/report"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/model"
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

			wantCount(t, text, " down", 1)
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
	const topics = 12
	withOfflinePartitions := []outageScenario{mostBrokersDown, allBrokersDown}

	for _, scenario := range rounds.Sample(withOfflinePartitions, sampleStride) {
		for _, uncleanTopics := range []int{7, topics} {
			t.Run(fmt.Sprintf("%s/%d unclean topics", scenario.name, uncleanTopics), func(t *testing.T) {
				c := outageCluster(topics, scenario.hasFailed)
				for i := range uncleanTopics {
					c.setTopicConfig(numberedTopic(i), model.UncleanSetting, "true")
				}
				result := runAudit(t, c.Snapshot)

				// The abbreviated text still warns of the loss, and the full text leaves nothing out.
				short := resultText(t, result, shortLimit)
				wantShortOutput(t, short)
				wantContains(t, short, "lost")
				full := resultText(t, result, noLimit)
				wantContains(t, full, "lost their disks")
				wantAbsent(t, full, "--limit 0")

				// The JSON has few alternatives for each finding.
				var asJSON strings.Builder
				if err := report.WriteAudit(&asJSON, result.Cluster, result.Findings, nil); err != nil {
					t.Fatal(err)
				}
				limit := 3 * len(result.Findings)
				if got := strings.Count(asJSON.String(), `"else"`); got > limit {
					t.Errorf("got %d alternatives in the JSON, want at most %d", got, limit)
				}

				// The dashboard has one line for all dead brokers.
				isBrokerDown := func(concern model.Concern) bool { return rules.Kind(concern.Kind) == rules.BrokerDown }
				concern := mustBeOneConcern(t, filter(rules.Concerns(result.Findings), isBrokerDown))
				wantEqual(t, "brokers in the concern", len(concern.Others), outageBrokers-len(result.Cluster.View().Live()))
			})
		}
	}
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
		textWith := func(detail rules.Detail) string {
			findings := a.checker.FindingsExcept(nil, detail, nil)
			a.AddRemedies(findings)
			return resultText(t, &Result{Audit: a, Findings: findings}, noLimit)
		}

		want := textWith(rules.ByReplica)
		if got := textWith(rules.ByBroker); got != want {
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

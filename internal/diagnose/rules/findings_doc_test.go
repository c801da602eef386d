package rules

import (
	"fmt"
	"strings"
	"testing"
)

const findingsDocIntro = "# Findings\n\n" +
	"<!-- Made by go test ./internal/diagnose/rules -update -->\n\n" +
	"`kstate audit` reports these kinds of findings, " +
	"with [remedies](troubleshooting.md#remedies) for your cluster. " +
	"[Troubleshooting](troubleshooting.md) covers the common ones. " +
	"Some need [the brokers' responses](brokers.md). " +
	"The kinds also appear in [JSON](json.md#finding), in metrics and in `check --ignore`.\n"

// docs/findings.md is generated from the list of all rules. Run this test with -update to rewrite it.
func TestFindingsDocListsEveryKind(t *testing.T) {
	// Each section starts at the first rule of a group.
	headingBefore := map[Kind]string{
		probeRules[0].Kind:           "ZooKeeper and the brokers disagree",
		controllerRules[0].Kind:      "Controller",
		migrationRules[0].Kind:       "Migration to KRaft",
		brokerRules[0].Kind:          "Brokers",
		pasteRules[0].Kind:           "Pasted output",
		addressRules[0].Kind:         "Network and disks",
		vendorRules[0].Kind:          "Other distributions",
		topicRules[0].Kind:           "Topics",
		partitionRules[0].Kind:       "Partitions",
		stalledFollowerRules[0].Kind: "Replication",
		recordRules[0].Kind:          "Lost records and transactions",
		rackRules[0].Kind:            "Replica placement",
		internalTopicRules[0].Kind:   "Internal topics",
		deletionRules[0].Kind:        "Topic deletion",
		requestRules[0].Kind:         "Elections and reassignments",
		settingRules[0].Kind:         "Configuration",
		accessRules[0].Kind:          "Access to ZooKeeper",
		dashboardRules[0].Kind:       "Dashboard only",
	}

	var doc strings.Builder
	doc.WriteString(findingsDocIntro)
	listed := map[Kind]bool{}
	for _, rule := range all {
		if listed[rule.Kind] {
			t.Errorf("%s is listed twice", rule.Kind)
		}
		listed[rule.Kind] = true

		if heading, ok := headingBefore[rule.Kind]; ok {
			fmt.Fprintf(&doc, "\n## %s\n\n| kind | severity | when |\n|---|---|---|\n", heading)
		}
		fmt.Fprintf(&doc, "| `%s` | %s | %s |\n", rule.Kind, rule.Severity, rule.Description)
	}

	checkGolden(t, "../../../docs/findings.md", doc.String())
}

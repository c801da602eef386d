package rules

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// docs/findings.md explains each kind.
func TestTheKindsAreDocumented(t *testing.T) {
	var b strings.Builder
	b.WriteString("# Findings\n\n" +
		"<!-- Made by go test ./internal/diagnose/rules -update -->\n\n" +
		"`kstate audit` reports these kinds of findings, with [remedies](troubleshooting.md#remedies) for your cluster. " +
		"[Troubleshooting](troubleshooting.md) covers the common ones. Some need [`--ask-brokers`](brokers.md). The kinds also " +
		"appear in [JSON](json.md#finding), in metrics and in `check --ignore`.\n")
	headings := map[Kind]string{ // by the first kind below each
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
		internalRules[0].Kind:        "Internal topics",
		deletionRules[0].Kind:        "Topic deletion",
		requestRules[0].Kind:         "Elections and reassignments",
		settingRules[0].Kind:         "Configuration",
		accessRules[0].Kind:          "Access to ZooKeeper",
		screenRules[0].Kind:          "Dashboard only",
	}
	seen := map[Kind]bool{}
	for _, k := range all {
		if seen[k.Kind] {
			t.Errorf("%s is listed twice", k.Kind)
		}
		seen[k.Kind] = true
		if heading, ok := headings[k.Kind]; ok {
			fmt.Fprintf(&b, "\n## %s\n\n| kind | severity | when |\n|---|---|---|\n", heading)
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", k.Kind, k.Severity, k.Means)
	}
	const path = "../../../docs/findings.md"
	if *update {
		if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if have, err := os.ReadFile(path); err != nil || string(have) != b.String() {
		t.Errorf("docs/findings.md is not what the table says (%v): go test ./internal/diagnose/rules -update", err)
	}
}

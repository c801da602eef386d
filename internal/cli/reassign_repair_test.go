package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

// A repair is a reassignment in which kstate chooses the new brokers itself. It is requested with
// --replace-broker or --replication-factor.

func TestRepairRejectsInvalidFlags(t *testing.T) {
	tests := []struct{ name, flags string }{
		{"repair of a single partition", "--replace-broker 3 --partition 0"},
		{"repair with list", "--replace-broker 3 --list"},
		{"both kinds of repair", "--replace-broker 3 --replication-factor 2"},
		{"replication factor without a topic", "--replication-factor 2"},
		{"huge replication factor", "--topic t --replication-factor 2000000000"},
		{"fewer replicas without a repair", "--list --allow-fewer-replicas"},
		{"saving without a repair", "--list --out plan.json"},
		{"saving to stdout", "--replace-broker 3 --out -"},
		{"saving and executing", "--replace-broker 3 --out plan.json --execute"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			runKstate(t, "reassign --dry-run --tree testdata/promised/healthy.json "+tt.flags).wantExit(exitUsage)
		})
	}
}

// With --out, kstate saves the plan and prints the commands that run it with Kafka's own tools. Those
// need --command-config if the brokers' listeners are secured.
func TestSuggestedKafkaCommandsIncludeSecurityFlags(t *testing.T) {
	const (
		securityFlag = "--command-config ..."
		passwordHint = "dynamic passwords" // kafka-configs may ask for them, whatever the listener
	)
	savePlan := func(tree string) commandResult {
		treeFile := writeTempFile(t, "tree.json", tree)
		planFile := filepath.Join(t.TempDir(), "plan.json")
		return runKstate(t, "reassign --replace-broker 3 --tree", treeFile, "--out", planFile)
	}

	// Broker 3 is down, and broker 4 is there to replace it.
	healthy := mustReadFile(t, "testdata/promised/healthy.json")
	plaintext := strings.Replace(healthy, "/brokers/ids/3", "/brokers/ids/4", 1)
	savePlan(plaintext).wantInStdout(passwordHint).wantNotInStdout(securityFlag)

	secured := strings.ReplaceAll(plaintext, `: \"PLAINTEXT\"`, `: \"SASL_SSL\"`)
	savePlan(secured).wantInStdout(passwordHint, securityFlag)
}

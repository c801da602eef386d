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
		{"rate of zero", "--replace-broker 3 --throttle 0"},
		{"negative rate", "--replace-broker 3 --throttle -5"},
		{"unreadable rate", "--replace-broker 3 --throttle fast"},
		{"empty rate", "--replace-broker 3 --throttle="},
		{"no throttle for a repair", "--replace-broker 3 --throttle none"},
		{"no throttle for nothing", "--throttle none"},
		{"rate for one topic", "--throttle 5MB --topic t"},
		{"rate for a cancellation", "--throttle 5MB --cancel --all"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			runKstate(t, "reassign --dry-run --tree testdata/promised/healthy.json "+tt.flags).wantExit(exitUsage)
		})
	}
}

// If it may not write, kstate prints the commands that run a saved plan with Kafka's own tools. Those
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
	savePlan(plaintext).wantInStdout("kstate reassign", "--throttle 50MB").wantNotInStdout("kafka-")

	const protectedConfig = `{"path": "/config/brokers"}, {"path": "/config/brokers/1", "error": "NoAuth"}, `
	plaintext = strings.Replace(plaintext, `{"path": "/cluster/id"`, protectedConfig+`{"path": "/cluster/id"`, 1)
	savePlan(plaintext).wantInStdout(passwordHint).wantNotInStdout(securityFlag)
	runKstate(t, "reassign --replace-broker 3 --throttle 1MB --dry-run --tree", writeTempFile(t, "tree.json", plaintext)).
		wantExit(exitError).wantInStderr("--entity-name 4 --add-config", "throttled.rate=1000000")

	secured := strings.ReplaceAll(plaintext, `: \"PLAINTEXT\"`, `: \"SASL_SSL\"`)
	savePlan(secured).wantInStdout(passwordHint, securityFlag)
}

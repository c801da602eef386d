package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestRepairRejectsInvalidFlags(t *testing.T) {
	for _, flags := range []string{
		"--replace-broker 3 --partition 0", "--replace-broker 3 --list", "--replace-broker 3 --replication-factor 2",
		"--replication-factor 2", "--topic t --replication-factor 2000000000", "--list --allow-fewer-replicas",
		"--list --out plan.json", "--replace-broker 3 --out -", "--replace-broker 3 --out plan.json --execute",
	} {
		if o := clitest.Kstate(t, strings.Fields("reassign --dry-run --tree testdata/promised/healthy.json "+flags)...); o.Code != exitUsage {
			t.Errorf("%s: %+v", flags, o)
		}
	}
}

func TestSuggestedKafkaCommandsIncludeSecurityFlags(t *testing.T) {
	healthy, err := os.ReadFile("testdata/promised/healthy.json")
	if err != nil {
		t.Fatal(err)
	}
	tree := strings.Replace(string(healthy), "/brokers/ids/3", "/brokers/ids/4", 1)
	secured := strings.ReplaceAll(tree, `: \"PLAINTEXT\"`, `: \"SASL_SSL\"`)
	for text, want := range map[string]bool{tree: false, secured: true} {
		dir := t.TempDir()
		file := filepath.Join(dir, "tree.json")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		o := clitest.Kstate(t, "reassign", "--replace-broker", "3", "--tree", file, "--out", filepath.Join(dir, "plan.json"))
		if strings.Contains(o.Out, "--command-config ...") != want || !strings.Contains(o.Out, "dynamic passwords") {
			t.Errorf("secured %t: %+v", want, o)
		}
	}
}

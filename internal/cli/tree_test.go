package cli

import (
	"archive/zip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestTreeFlagAcceptsExtractedBundle(t *testing.T) {
	bundle := filepath.Join(t.TempDir(), "incident.zip")
	clitest.Kstate(t, "bundle", "--tree", writeThreeTopicTree(t), "--out", bundle).Check(t, exitOK, "", "")

	archive, err := zip.OpenReader(bundle)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()

	extracted := t.TempDir()
	if err := os.CopyFS(extracted, archive); err != nil {
		t.Fatal(err)
	}

	clitest.Kstate(t, "topics", "list", "--tree", extracted).Check(t, exitOK, "jobs", "")
	clitest.Kstate(t, "topics", "list", "--tree", t.TempDir()).Check(t, exitError, "", "pass --zookeeper-data")
}

func TestReplayOfTreeFileSuggestsAudit(t *testing.T) {
	tree := clitest.Contents(t, writeThreeTopicTree(t))
	t.Chdir(t.TempDir())

	for name, text := range map[string]string{
		"tree.json":    string(tree),
		"describe.txt": clitest.PastedHead + clitest.PastedWell,
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		for _, command := range []string{"replay ", "history partition jobs-0 "} {
			clitest.Kstate(t, strings.Fields(command+name)...).Check(t, exitError, "", "\n  kstate audit --tree "+name+"\n")
		}
	}
}

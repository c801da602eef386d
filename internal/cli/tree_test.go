package cli

import (
	"archive/zip"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/clitest"
)

// kstate bundle writes a zip file. --tree also reads the directory into which someone has extracted it.
func TestTreeFlagAcceptsExtractedBundle(t *testing.T) {
	bundle := filepath.Join(t.TempDir(), "incident.zip")
	runKstate(t, "bundle --tree", writeThreeTopicTree(t), "--out", bundle).wantExit(exitOK)

	archive, err := zip.OpenReader(bundle)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	extracted := t.TempDir()
	if err := os.CopyFS(extracted, archive); err != nil {
		t.Fatal(err)
	}

	runKstate(t, "topics list --tree", extracted).wantExit(exitOK).wantInStdout("jobs")

	// A directory without a bundle is rejected, with a hint in case it holds ZooKeeper's data.
	runKstate(t, "topics list --tree", t.TempDir()).wantExit(exitError).wantInStderr("pass --zookeeper-data")
}

// A tree file or the output of kafka-topics --describe shows a single moment, so it has no history.
// The error points to a command that can read it.
func TestReplayOfTreeFileSuggestsAudit(t *testing.T) {
	files := map[string]string{
		"tree.json":    mustReadFile(t, writeThreeTopicTree(t)),
		"describe.txt": clitest.PastedTopicLine + clitest.PastedHealthyLine,
	}
	t.Chdir(writeTempDir(t, files))

	for name := range files {
		for _, command := range []string{"replay", "history partition jobs-0"} {
			runKstate(t, command, name).wantExit(exitError).wantInStderr("\n  kstate audit --tree " + name + "\n")
		}
	}
}

//go:build unix

package cli

import (
	"archive/zip"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestCrashEndsWithSignalInsteadOfExitCode(t *testing.T) {
	if os.Getenv("KSTATE_TEST_CRASH") != "" {
		abortOnCrash()
		go panic("on purpose")
		select {}
	}
	child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
	child.Env = append(os.Environ(), "KSTATE_TEST_CRASH=1")
	if out, _ := child.CombinedOutput(); child.ProcessState.Exited() || !strings.Contains(string(out), "on purpose") {
		t.Errorf("%s: %.300s", child.ProcessState, out)
	}
}

// zipDirectory packs a directory.
func zipDirectory(t *testing.T, dir string) string {
	t.Helper()
	out, err := os.Create(filepath.Join(t.TempDir(), "archive"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	w := zip.NewWriter(out)
	if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Name()
}

func TestZooKeeperDataIsFoundInParentDirectoryOrArchive(t *testing.T) {
	const clusters = "../../internal/debug/replay/testdata"
	want := clitest.Kstate(t, "topics", "describe", "--zookeeper-data", clusters+"/kafka-3.9.2/zookeeper").Out
	for _, place := range []string{clusters + "/kafka-3.9.2", zipDirectory(t, clusters+"/kafka-3.9.2")} {
		if got := clitest.Kstate(t, "topics", "describe", "--zookeeper-data", place); got.Out != want || want == "" {
			t.Errorf("%s: %+v", place, got)
		}
	}
	clitest.Kstate(t, "state", "--zookeeper-data", clusters).Check(t, exitError, "", "one server only")
}

func TestReplayReadsJournalOrBundleInsideArchive(t *testing.T) {
	const journal, bundle = "testdata/releases/2847ee3/scenario.journal", "testdata/format3/bundle.zip"
	for _, name := range []string{journal, bundle} {
		dir := t.TempDir()
		data, err := os.ReadFile(name)
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "past"), data, 0o600)); err != nil {
			t.Fatal(err)
		}
		if got, want := clitest.Kstate(t, "replay", zipDirectory(t, dir)), clitest.Kstate(t, "replay", name); got.Out != want.Out || got.Code != exitOK {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

//go:build unix

package cli

import (
	"archive/zip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// By default, a Go program that panics exits with 2, which in kstate means that a problem was found.
// A crash must therefore end with a signal. The test runs itself in a child process, which panics.
func TestCrashEndsWithSignalInsteadOfExitCode(t *testing.T) {
	if os.Getenv("KSTATE_TEST_CRASH") != "" {
		// This is the child. It panics in a goroutine, where the testing package can't intervene.
		abortOnCrash()
		go panic("on purpose")
		select {}
	}

	child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
	child.Env = append(os.Environ(), "KSTATE_TEST_CRASH=1")
	output, _ := child.CombinedOutput() // the child is meant to fail

	if child.ProcessState.Exited() {
		t.Errorf("the child ended with %s, want a signal; output: %.300s", child.ProcessState, output)
	}
	if !strings.Contains(string(output), "on purpose") {
		t.Errorf("got output %.300q, want the panic's message", output)
	}
}

func TestZooKeeperDataIsFoundInParentDirectoryOrArchive(t *testing.T) {
	const (
		allClusters = "../../internal/debug/replay/testdata"
		oneCluster  = allClusters + "/kafka-3.9.2"
		dataDir     = oneCluster + "/zookeeper"
	)
	want := runKstate(t, "topics describe --zookeeper-data", dataDir).stdout
	if want == "" {
		t.Fatalf("got no topics from %s itself", dataDir)
	}

	for _, path := range []string{oneCluster, zipDirectory(t, oneCluster)} {
		got := runKstate(t, "topics describe --zookeeper-data", path)
		if got.stdout != want {
			got.errorf("want the same output as for the data directory itself:\n%s", want)
		}
	}

	// A directory with the data of several servers is ambiguous.
	runKstate(t, "state --zookeeper-data", allClusters).wantExit(exitError).wantInStderr("one server only")
}

func TestReplayReadsJournalOrBundleInsideArchive(t *testing.T) {
	tests := []struct{ name, file string }{
		{"journal", "testdata/releases/2847ee3/scenario.journal"},
		{"bundle", "testdata/format3/bundle.zip"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			want := runKstate(t, "replay", tt.file).stdout

			// The name inside the archive gives no clue to the format.
			dir := writeTempDir(t, map[string]string{"past": mustReadFile(t, tt.file)})
			got := runKstate(t, "replay", zipDirectory(t, dir)).wantExit(exitOK)

			if got.stdout != want {
				got.errorf("want the same output as for the file itself:\n%s", want)
			}
		})
	}
}

// zipDirectory writes the contents of dir to a temporary zip file and returns its path.
func zipDirectory(t *testing.T, dir string) string {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "archive"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	archive := zip.NewWriter(file)
	if err := archive.AddFS(os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Name()
}

package cli

import (
	"net"
	"os"
	"path/filepath"
	"testing"
)

// Reading a large cluster takes time, so kstate checks its files and ports first. These tests
// name a cluster that can't be read, and expect the error about the file or port instead.

func TestInvalidOutIsRejectedBeforeReadingCluster(t *testing.T) {
	dir := t.TempDir()
	for _, command := range []string{"bundle", "export"} {
		for _, out := range []string{dir, filepath.Join(dir, "missing", "x")} {
			got := runOnTreeText(t, "not a tree", command+" --out", out)
			got.wantExit(exitError).wantInStderr("--out " + out + ": ")
		}
	}
}

func TestFilesAndPortsAreCheckedBeforeReadingCluster(t *testing.T) {
	textFile := writeTempFile(t, "letter", "Dear reader")
	dir := filepath.Dir(textFile)

	// This listener serves both as a port that is in use and as a ZooKeeper that never responds.
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, port, _ := net.SplitHostPort(taken.Addr().String())

	fork := "lab --headless --fork " + taken.Addr().String()
	live := " --zookeeper " + taken.Addr().String()
	wantErrorByLine := map[string]string{
		fork + " --journal " + textFile:                        "not a kstate journal",
		fork + " --journal " + filepath.Join(dir, "no", "j"):   "cannot be written",
		fork + " --zookeeper-data " + textFile:                 "the lab's ZooKeeper data",
		fork + " --zookeeper-port " + port:                     "cannot listen",
		"lab --headless --tree - --journal " + textFile:        "not a kstate journal",
		"elect balance --yes --audit-log " + dir + live:        "audit log " + dir,
		"elect preview --path-to-json-file " + textFile + live: textFile,
	}
	for line, wantError := range wantErrorByLine {
		runWithStdin(t, "not a tree", line).wantExit(exitError).wantInStderr(wantError)
	}

	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("got files %v afterwards, want only the text file", files)
	}
}

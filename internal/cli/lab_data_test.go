package cli

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLabRefusesDirectoryOfRealZooKeeper(t *testing.T) {
	for _, file := range []string{"version-2/currentEpoch", "snapshot.5f3", "zookeeper/copy/log.5f4"} {
		t.Run(file, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, filepath.FromSlash(file))
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			mustWriteFile(t, path, "")

			got := runKstate(t, "lab --zookeeper-data", dir)

			got.wantExit(exitError).wantInStderr("a real ZooKeeper's data", "kstate export --zookeeper-data", "kstate lab --tree")
			if entries, _ := os.ReadDir(dir); len(entries) != 1 {
				t.Errorf("the directory now has %v, want nothing new", entries)
			}
		})
	}
}

func TestSampleTopicsOfDashboardHaveRecords(t *testing.T) {
	if got := labClusterOptions(&invocation{}).Records; got == 0 {
		t.Error("the partitions start without records, so a deletion would erase 0 B")
	}
}

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func writeTempDir(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestReplayFindsRolledLogs(t *testing.T) {
	dir := writeTempDir(t, map[string]string{
		"server.log.2025-03-04-12": "[2025-03-04 12:00:00,000] INFO [GroupMetadataManager brokerId=2] Removed 0 expired offsets in 0 milliseconds.\n",
		"server.log.2025-03-04-13": "[2025-03-04 13:59:50,000] ERROR Error while appending records to a-1 in dir /d\njava.io.IOException: No space left on device\n",
		"server.log": "[2025-03-04 14:00:01,000] WARN [ReplicaManager broker=2] Unable to describe replica dirs for /d\n" +
			"org.apache.kafka.common.errors.KafkaStorageException: Log directory /d is offline\n" +
			"[2025-03-04 14:00:02,000] WARN maxCnxns is not configured (org.apache.zookeeper.server.ServerCnxnFactory)\n",
	})
	newest := filepath.Join(dir, "server.log")
	if r := clitest.Kstate(t, "replay", newest); !strings.Contains(r.Out, "Not read: "+newest+".2025-03-04-12, "+newest+".2025-03-04-13.") {
		t.Errorf("the rolled files are not named:\n%s", r.Out)
	}
	for _, all := range []string{newest + "*", dir} {
		r := clitest.Kstate(t, "replay", all)
		if !strings.Contains(r.Out, "- broker 2 ran out of disk space") || strings.Contains(r.Out, "Not read") || strings.Contains(r.Err, "skipped") {
			t.Errorf("%s:\n%s%s", all, r.Out, r.Err)
		}
	}
}

func TestReplayOfUntimedMessagesKeepsThemApart(t *testing.T) {
	for _, level := range []string{"", "ERROR "} {
		dir := writeTempDir(t, map[string]string{"paste": level + "[Partition a-1 broker=2] ISR updated to 2,3\n" +
			level + "[ReplicaManager broker=2] Error processing fetch on partition b-7\norg.apache.kafka.common.errors.CorruptRecordException: size 0\n"})
		if r := clitest.Kstate(t, "replay", filepath.Join(dir, "paste")); !strings.Contains(r.Err, "a damaged record in b-7.") {
			t.Errorf("level %q: %s", level, r.Err)
		}
	}
}

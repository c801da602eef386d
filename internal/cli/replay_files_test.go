package cli

import (
	"path/filepath"
	"testing"
)

// These tests run kstate replay on a broker's server.log.

func TestReplayFindsRolledLogs(t *testing.T) {
	// The current log shows that a log directory is offline, but only a rolled file shows why.
	dir := writeTempDir(t, map[string]string{
		"server.log.2025-03-04-12": "[2025-03-04 12:00:00,000] INFO [GroupMetadataManager brokerId=2] Removed 0 expired offsets in 0 milliseconds.\n",
		"server.log.2025-03-04-13": "[2025-03-04 13:59:50,000] ERROR Error while appending records to a-1 in dir /d\n" +
			"java.io.IOException: No space left on device\n",
		"server.log": "[2025-03-04 14:00:01,000] WARN [ReplicaManager broker=2] Unable to describe replica dirs for /d\n" +
			"org.apache.kafka.common.errors.KafkaStorageException: Log directory /d is offline\n" +
			"[2025-03-04 14:00:02,000] WARN maxCnxns is not configured (org.apache.zookeeper.server.ServerCnxnFactory)\n",
	})
	current := filepath.Join(dir, "server.log")

	// Given only the current log, replay names the rolled files that it left out.
	got := runKstate(t, "replay", current)
	got.wantInStdout("Not read: " + current + ".2025-03-04-12, " + current + ".2025-03-04-13.")

	// Given a pattern or the directory, it reads all three files and finds the cause.
	for _, path := range []string{current + "*", dir} {
		got := runKstate(t, "replay", path)
		got.wantInStdout("- broker 2 ran out of disk space").wantNotInStdout("Not read")
		checkOmits(t, "the stderr for "+path, got.stderr, "skipped")
	}
}

// Pasted log messages may lack timestamps, and even levels. An exception must still be attributed to
// the message just above it, here the one about b-7, and not to an earlier one.
func TestReplayOfUntimedMessagesKeepsThemApart(t *testing.T) {
	tests := []struct{ name, level string }{
		{"without level", ""},
		{"with level", "ERROR "},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			log := tt.level + "[Partition a-1 broker=2] ISR updated to 2,3\n" +
				tt.level + "[ReplicaManager broker=2] Error processing fetch on partition b-7\n" +
				"org.apache.kafka.common.errors.CorruptRecordException: size 0\n"

			runKstate(t, "replay", writeTempFile(t, "paste", log)).wantInStderr("a damaged record in b-7.")
		})
	}
}

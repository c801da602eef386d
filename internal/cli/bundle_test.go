package cli

import (
	"bytes"
	"compress/gzip"
	"path/filepath"
	"testing"
)

func TestBundleOfJournalWithoutRecordsHasTheCluster(t *testing.T) {
	var headerOnly bytes.Buffer
	zipper := gzip.NewWriter(&headerOnly)
	zipper.Write([]byte(`{"kstate_journal":5,"mode":"observe","recording":"r","part":1,"from":1,"oldest":1}` + "\n"))
	zipper.Close()
	journal := writeTempFile(t, "journal", headerOnly.String())
	bundle := filepath.Join(t.TempDir(), "bundle.zip")

	got := runKstate(t, "bundle --tree", stuckDeletionTree, "--journal", journal, "--out", bundle)

	got.wantExit(exitOK).wantInStderr("the recording has no records")
	runKstate(t, "topics list --tree", bundle).wantExit(exitOK)

	// Without a cluster, there is nothing to save.
	runKstate(t, "bundle --journal", journal, "--out", bundle).wantExit(exitError).wantInStderr("has no records")
}

package lab_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab"
)

// The embedded ZooKeeper's warnings about its data directory must reach Options.Log.
func TestTruncatedZooKeeperLogIsReported(t *testing.T) {
	dir := t.TempDir()
	startAndClose(t, lab.Options{DataDir: dir})

	// Cut the last byte off the transaction log.
	txnLog := filepath.Join(dir, "zkserver.log")
	info, err := os.Stat(txnLog)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(txnLog, info.Size()-1); err != nil {
		t.Fatal(err)
	}

	var logged []string
	startAndClose(t, lab.Options{DataDir: dir, Log: func(text string) { logged = append(logged, text) }})

	const want = "the log ends in the middle of a txn"
	if len(logged) == 0 || !strings.Contains(logged[0], want) {
		t.Errorf("got messages %q, want the first to contain %q", logged, want)
	}
}

func startAndClose(t *testing.T, opt lab.Options) {
	t.Helper()
	l, err := lab.Start(context.Background(), opt)
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
}

package cli

import "testing"

// A tree file of format 6 can record a broker's controlled shutdown. Such a file must stay readable.
func TestStoredShutdown(t *testing.T) {
	got := runKstate(t, "audit --tree testdata/format6/shutdown.json")
	got.wantExit(exitFound).wantInStdout("broker 2 is shutting down")
}

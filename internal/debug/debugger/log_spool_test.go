package debugger_test

import (
	"testing"

	"kstate/internal/debug/debugger"
)

// A blockedWriter blocks each write until the channel is closed, like a terminal after Ctrl-S.
type blockedWriter chan struct{}

func (w blockedWriter) Write(p []byte) (int, error) {
	<-w
	return len(p), nil
}

// The test is a script: a list of actions and checks, as explained in rig_test.go.
func TestBlockedStateChangeLogDoesNotDelayFailover(t *testing.T) {
	var log blockedWriter
	withBlockedLog := func(options *debugger.Options) {
		log = make(blockedWriter) // a channel must be made within the script's synctest bubble
		options.StateChangeLog = log
	}
	wantMissingLinesReported := func(r *rig) {
		defer close(log)
		checkErrorContains(r.t, r.session.FlushLog(), "lines missing")
	}

	runScripts(t, controlMode(withBlockedLog), scripts{
		"leader dies": {killLeader, wantLeader(1), wantMissingLinesReported},
	})
}

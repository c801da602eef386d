package zkwatch

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"kstate/model"
)

// Neither Close nor the calls may hang if requests are being written to the socket at that moment.
func TestCloseWhileCallsAreWritten(t *testing.T) {
	const callerCount = 4
	srv := newTestServer(t)
	for range 40 {
		conn := srv.connect(Options{Gate: ReadOnly()})
		var callers sync.WaitGroup
		running := make(chan struct{}, callerCount)
		for range callerCount {
			callers.Go(func() { readUntilFailure(conn, running) })
		}
		for range callerCount {
			<-running
		}

		mustFinish(t, "Close and the calls", func() {
			conn.Close()
			callers.Wait()
		})
	}
}

// readUntilFailure reads a znode until a read fails. It signals running after the first few reads.
func readUntilFailure(conn *Conn, running chan<- struct{}) {
	for reads := 1; ; reads++ {
		result := conn.Do(newCall(getOp("/zookeeper")))
		if reads == 4 {
			running <- struct{}{}
		}
		if result.Code != model.CodeOK || result.Ops[0].Code != model.CodeOK {
			return
		}
	}
}

func TestSyncIsNotRetriedAfterClose(t *testing.T) {
	runSimulated(t, "closed", func(t *testing.T) {
		conn := newTestServer(t).connect(Options{})
		conn.Close()

		start := time.Now()
		err := conn.Sync(t.Context())

		if err == nil {
			t.Error("Sync succeeded, want an error")
		}
		if took := time.Since(start); took != 0 {
			t.Errorf("Sync took %v of simulated time, want it to fail at once", took)
		}
	})
}

func TestCloseLeaksNoGoroutinesOrSessions(t *testing.T) {
	const rounds = 3
	srv := newTestServer(t)
	srv.seed("/a")
	goroutinesBefore := runtime.NumGoroutine()

	for range rounds {
		// Close a controller's connection twice, while it has a watch and is reconnecting.
		controller, _ := srv.connectController(Options{})
		controller.Do(newCall(watched(getOp("/a"))))
		srv.Cut(controller.State().SessionID)
		controller.Close()
		controller.Close()
		wantCodes(t, controller.Do(newCall(getOp("/a"))), "SESSIONEXPIRED")

		// Close an observer's connection, which must also end its mirror.
		observer := srv.connect(Options{})
		mirror, err := observer.Mirror(MirrorOptions{Paths: []string{"/a"}})
		must(t, err)
		observer.Close()
		for range mirror.Changes() {
		}
	}

	deadline := time.Now().Add(waitLimit)
	for runtime.NumGoroutine() > goroutinesBefore && time.Now().Before(deadline) {
		runtime.Gosched()
	}
	if got := runtime.NumGoroutine(); got > goroutinesBefore {
		t.Errorf("got %d goroutines, want at most %d as before:\n%s", got, goroutinesBefore, allStacks())
	}

	// A controller that was cut off may have had no connection on which to close its session.
	if got := len(srv.store.Sessions()); got > rounds {
		t.Errorf("got %d open sessions, want at most %d", got, rounds)
	}
}

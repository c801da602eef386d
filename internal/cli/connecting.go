package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/zkwatch"
)

// quitKeyDelay is how long kstate connects before it starts to read keys. A connection is usually
// quicker than that, and the keys typed in the meantime are then left for the dashboard.
const quitKeyDelay = 500 * time.Millisecond

// showConnecting keeps the terminal from staying blank while a command with a dashboard waits for
// ZooKeeper. It prints each server's first failure at once, and lets the q key cancel the command.
// To do so, it replaces opt.OnState and inv.ctx. Call done when the attempt to connect is over.
func showConnecting(inv *invocation, opt *zkwatch.Options) (done func()) {
	hasDashboard := inv.accepts(headlessFlag)
	if !hasDashboard || !term.IsTerminal(inv.console.err) {
		return func() {}
	}

	m := &connectMonitor{stderr: inv.console.err, states: make(chan zkwatch.State), ended: make(chan struct{})}

	// A headless command must not read keys, because it may be running in the background.
	cancelKey := "Ctrl-C"
	if in, _ := inv.console.in.(*os.File); in != nil && term.IsTerminal(in) && !inv.has(headlessFlag) {
		cancelKey = "q"
		m.keyboard = in
	}
	inv.notify(fmt.Sprintf("connecting to ZooKeeper at %s (for up to %s; %s cancels)", opt.Servers, opt.SessionTimeout, cancelKey))

	inv.ctx, m.cancelCommand = context.WithCancel(inv.ctx)
	opt.OnState = m.onState

	ctx, stop := context.WithCancel(inv.ctx)
	go m.run(ctx)
	return func() {
		stop()
		<-m.ended
	}
}

// A connectMonitor reports on the attempts to connect to ZooKeeper, and watches for the quit key.
type connectMonitor struct {
	stderr        io.Writer
	keyboard      *os.File // nil if keys must not be read
	cancelCommand context.CancelFunc

	states chan zkwatch.State // from onState to run
	ended  chan struct{}      // closed when run has returned and restored the terminal
}

// onState passes a change of the connection's state to run, or drops it if run has ended.
func (m *connectMonitor) onState(s zkwatch.State) {
	select {
	case m.states <- s:
	case <-m.ended:
	}
}

// run returns once the connection is established or ctx is done.
func (m *connectMonitor) run(ctx context.Context) {
	defer close(m.ended)

	var startReadingKeys <-chan time.Time // never ready without a keyboard
	if m.keyboard != nil {
		startReadingKeys = time.After(quitKeyDelay)
	}

	var lastErr error
	reportedServers := map[string]bool{}
	for {
		select {
		case <-ctx.Done():
			return

		case <-startReadingKeys:
			// If this fails, Ctrl-C still works.
			if restoreTerminal, err := term.OnQuitKey(m.keyboard, m.cancelCommand); err == nil {
				defer restoreTerminal()
			}

		case s := <-m.states:
			if s.Phase == zkwatch.Connected {
				return
			}
			isNewError := s.Err != nil && !errors.Is(s.Err, lastErr)
			if isNewError && !reportedServers[s.Server] {
				reportedServers[s.Server] = true
				// The terminal may be in raw mode, which needs explicit carriage returns.
				fmt.Fprintf(m.stderr, "\rkstate: %s; trying again\r\n", text.Printable(s.Err.Error()))
			}
			lastErr = s.Err
		}
	}
}

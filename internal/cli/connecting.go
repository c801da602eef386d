package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"kstate/internal/util/term"
	"kstate/model"
	"kstate/zkwatch"
)

// quickConnect is how long keys are left for the dashboard, which usually opens before that.
const quickConnect = 500 * time.Millisecond

// showConnecting keeps a terminal from staying blank while ZooKeeper does not answer: it reports the first failure
// of each server at once, and lets q end inv.ctx. Call done when the attempt is over.
func showConnecting(inv *invocation, opt *zkwatch.Options) (done func()) {
	if inv.command.Flags().Lookup("headless") == nil || !term.IsTerminal(inv.console.err) {
		return func() {}
	}
	keyboard, _ := inv.console.in.(*os.File)
	key, slow := "q", time.After(quickConnect)
	if keyboard == nil || !term.IsTerminal(keyboard) || inv.has("headless") { // it may run in the background
		key, slow = "Ctrl-C", nil
	}
	inv.notify(fmt.Sprintf("connecting to ZooKeeper at %s (for up to %s; %s cancels)", opt.Servers, opt.SessionTimeout, key))

	var quit context.CancelFunc
	inv.ctx, quit = context.WithCancel(inv.ctx)
	waiting, stop := context.WithCancel(inv.ctx)
	states, ended := make(chan zkwatch.State), make(chan struct{})
	opt.OnState = func(s zkwatch.State) {
		select {
		case states <- s:
		case <-ended:
		}
	}
	go func() {
		defer close(ended)
		var last error
		told := map[string]bool{}
		for {
			select {
			case <-waiting.Done():
				return
			case <-slow:
				if release, err := term.OnQuitKey(keyboard, quit); err == nil { // Ctrl-C works in any case
					defer release()
				}
			case s := <-states:
				if s.Phase == zkwatch.Connected {
					return
				}
				if s.Err != nil && !errors.Is(s.Err, last) && !told[s.Server] {
					told[s.Server] = true
					fmt.Fprintf(inv.console.err, "\rkstate: %s; trying again\r\n", model.Printable(s.Err.Error()))
				}
				last = s.Err
			}
		}
	}()
	return func() {
		stop()
		<-ended
	}
}

package app

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/testkit/wait"
)

func TestAFailedTakeoverGoesOnOnlyWithoutAController(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		vacant, logFails bool
		warns, ends      bool
	}{
		"the role is vacant":                       {vacant: true},
		"the role is vacant, and the log fails":    {vacant: true, logFails: true, warns: true},
		"a broker has the role, and the log fails": {logFails: true, ends: true},
	} {
		b := newOldCluster(t)
		b.options.TakeOver = true
		if !row.vacant {
			b.write(claimByBroker())
		}
		c, err := NewControl(t.Context(), b.options)
		if err != nil {
			t.Fatal(err)
		}
		c.opt.Say = func(line string) {
			b.options.Say(line)
			if row.logFails && strings.HasPrefix(line, "recording to") { // the last line before the takeover
				c.admin.Audit.Close()
			}
		}
		err = c.Run(t.Context(), func(context.Context, Screen) error { return nil })
		warns := strings.Contains(b.said.String(), "kstate will try anyway")
		ends := strings.Contains(fmt.Sprint(err), "could not be recorded first")
		if warns != row.warns || ends != row.ends || err != nil && !ends {
			t.Errorf("%s: %v; it said:\n%s", name, err, &b.said)
		}
	}
}

func TestAPlanForAVacantRoleDoesNotDeposeTheBrokerThatWinsIt(t *testing.T) {
	t.Parallel()
	b := newOldCluster(t)
	b.write(claimByBroker())
	err := b.control(func(ctx context.Context, c *Control) {
		ownEngine{c}.TakeOver(engine.NoController)
		wait.For(b.t, "an empty queue", func() bool {
			f, err := c.Session().Frame(ctx)
			return err == nil && f.Event == nil && f.QueueLen == 0
		})
		if b.controllerOwner() != b.session {
			t.Error("the broker has lost the role")
		}
		ownEngine{c}.TakeOver(1) // a plan that names the broker does depose it
		b.awaitTerm(c)
	})
	if err != nil {
		t.Error(err)
	}
}

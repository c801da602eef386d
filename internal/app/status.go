package app

import (
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/kafka/wire"
	"kstate/model"
)

// A noticePrinter value prints a session's notices. It prints each one only once, even though a notice
// appears in many frames.
type noticePrinter struct {
	say  func(string)
	last uint64
}

func (n *noticePrinter) see(f *model.Frame) {
	for _, x := range f.Notices {
		if x.Seq > n.last {
			n.last = x.Seq
			n.say(x.Text)
		}
	}
}

// A statusPrinter prints changes in the controller's status when control mode runs without a dashboard.
type statusPrinter struct {
	noticePrinter
	self    model.Broker
	status  model.ControllerStatus
	linked  bool
	missing []string // listeners that have been named
}

func newStatusPrinter(say func(string), self model.Broker, announced []model.Broker) *statusPrinter {
	return &statusPrinter{noticePrinter: noticePrinter{say: say}, self: self, linked: true, missing: wire.Missing(announced, self),
		status: model.ControllerStatus{ID: engine.NoController}}
}

// print prints the changes in the frames until ctx ends.
func (p *statusPrinter) print(ctx context.Context, frames <-chan model.Frame) {
	for {
		select {
		case <-ctx.Done():
			return
		case f := <-frames:
			p.see(&f)
		}
	}
}

func (p *statusPrinter) see(f *model.Frame) {
	if c := f.Controller; c.ID != p.status.ID || c.Self != p.status.Self || c.Self && c.Epoch != p.status.Epoch {
		switch {
		case c.Self:
			p.say(fmt.Sprintf("is the controller, epoch %d", c.Epoch))
		case p.status.Self:
			p.say("no longer the controller: " + p.holder(c))
		default:
			p.say("waiting: " + p.holder(c))
		}
		p.status = c
	}
	if f.Connection.Connected != p.linked {
		p.linked = f.Connection.Connected
		p.say("ZooKeeper: " + f.Connection.Text)
	}
	p.noticePrinter.see(f)
	missing := wire.Missing(f.View.Brokers(), p.self)
	if !slices.Equal(missing, p.missing) && len(missing) > 0 {
		p.say(missingListeners(missing))
		p.missing = missing
	}
}

func (p *statusPrinter) holder(c model.ControllerStatus) string {
	switch c.ID {
	case engine.NoController:
		return "there is no controller"
	case p.self.ID:
		return fmt.Sprintf("the controller is %d: another kstate with this id, or an earlier one whose session has not ended yet; give this one another --id", c.ID)
	}
	return fmt.Sprintf("the controller is %d", c.ID)
}

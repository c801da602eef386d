package app

import (
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/kafka/wire"
	"kstate/model"
	"kstate/model/frame"
)

// A noticePrinter prints a session's notices. It prints each one only once, even though a notice
// appears in many frames.
type noticePrinter struct {
	say     func(string)
	lastSeq uint64 // of the last notice printed
}

func (p *noticePrinter) printNotices(f *frame.Frame) {
	for _, notice := range f.Notices {
		if notice.Seq > p.lastSeq {
			p.lastSeq = notice.Seq
			p.say(notice.Text)
		}
	}
}

// A statusPrinter prints changes in the controller's status when control mode runs without a dashboard.
type statusPrinter struct {
	noticePrinter
	self model.Broker

	// What the operator was last told.
	controller       model.ControllerStatus
	connected        bool     // to ZooKeeper
	missingListeners []string // the listeners that brokers have and kstate lacks
}

// newStatusPrinter returns a printer for the controller self. The operator has already been warned
// about the listeners of the announced brokers.
func newStatusPrinter(say func(string), self model.Broker, announced []model.Broker) *statusPrinter {
	return &statusPrinter{
		noticePrinter:    noticePrinter{say: say},
		self:             self,
		controller:       model.ControllerStatus{ID: engine.NoController},
		connected:        true,
		missingListeners: wire.MissingListeners(announced, self),
	}
}

// run prints the changes in the frames until ctx ends.
func (p *statusPrinter) run(ctx context.Context, frames <-chan frame.Frame) {
	for {
		select {
		case <-ctx.Done():
			return
		case f := <-frames:
			p.printChanges(&f)
		}
	}
}

func (p *statusPrinter) printChanges(f *frame.Frame) {
	p.printController(f.Controller)
	if f.Connection.Connected != p.connected {
		p.connected = f.Connection.Connected
		p.say("ZooKeeper: " + f.Connection.Text)
	}
	p.printNotices(f)

	missing := wire.MissingListeners(f.View.Brokers(), p.self)
	if len(missing) > 0 && !slices.Equal(missing, p.missingListeners) {
		p.say(missingListeners(missing))
		p.missingListeners = missing
	}
}

// printController prints who the controller is, if that has changed or kstate has a new epoch.
func (p *statusPrinter) printController(c model.ControllerStatus) {
	sameController := c.ID == p.controller.ID && c.Self == p.controller.Self
	newOwnEpoch := c.Self && c.Epoch != p.controller.Epoch
	if sameController && !newOwnEpoch {
		return
	}

	switch {
	case c.Self:
		p.say(fmt.Sprintf("is the controller, epoch %d", c.Epoch))
	case p.controller.Self:
		p.say("no longer the controller: " + p.describeOtherController(c))
	default:
		p.say("waiting: " + p.describeOtherController(c))
	}
	p.controller = c
}

func (p *statusPrinter) describeOtherController(c model.ControllerStatus) string {
	switch c.ID {
	case engine.NoController:
		return "there is no controller"
	case p.self.ID:
		return fmt.Sprintf("the controller is %d: another kstate with this id, or an earlier one whose session has not ended yet; give this one another --id", c.ID)
	}
	return fmt.Sprintf("the controller is %d", c.ID)
}

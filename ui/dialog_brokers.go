package ui

import (
	"fmt"
	"strconv"
	"strings"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// brokerForm asks for one of the brokers that fit. The hint is none if there is none.
func brokerForm(d *dashboard, f form, none string, fits func(*model.BrokerStatus) bool, make func(id int32) model.Command) *form {
	preset, hint := "", none
	chosen := words.BrokerIn(d.chosen())
	for i := range d.frame.Brokers {
		b := &d.frame.Brokers[i]
		if !fits(b) {
			continue
		}
		hint = "id, rack or host"
		if b.ID == chosen {
			preset = itoa(b.ID)
		}
	}
	f.ofBroker = true
	f.changes = true
	f.fields = []formField{newField("broker", preset, hint).picking(offerBrokers(fits))}
	f.build = func(d *dashboard, v []string) (model.Command, error) {
		id, err := strconv.ParseInt(v[0], 10, 32)
		if err != nil {
			return nil, fmt.Errorf("%q is not a broker id", v[0])
		}
		b := facts.BrokerOf(d.frame, int32(id))
		switch {
		case b == nil:
			return nil, fmt.Errorf("there is no broker %d", id)
		case !fits(b):
			return nil, fmt.Errorf("broker %d is %s", id, b.State.Text())
		}
		return make(b.ID), nil
	}
	return &f
}

func newKill(d *dashboard) dialog {
	return brokerForm(d, form{name: "Kill a broker", yes: "kill",
		about: []string{"Like kill -9. The broker's znode remains until its session expires."}},
		"no broker is running", facts.IsUp, func(id int32) model.Command { return model.KillBroker{Broker: id} })
}

func newShutDown(d *dashboard) dialog {
	return brokerForm(d, form{name: "Shut down a broker", yes: "shut down",
		about: []string{"The broker will hand off leadership, then stop."}},
		"no broker is running", facts.IsUp, func(id int32) model.Command { return model.ShutDownBroker{Broker: id} })
}

func newStart(d *dashboard) dialog {
	f := brokerForm(d, form{name: "Start a broker", yes: "start",
		about: []string{"The broker will start with its existing data.", `Enter "new" to add a broker.`}},
		"no broker is down", isDown, func(id int32) model.Command { return model.StartBroker{Broker: id} })
	byID := f.build
	f.fields[0].hint += ", or new"
	if f.fields[0].input.value() == "" {
		f.fields[0].input = newProposal(firstDown(d))
	}
	f.build = func(d *dashboard, v []string) (model.Command, error) {
		if strings.EqualFold(v[0], "new") {
			return model.StartBroker{Broker: -1}, nil
		}
		return byID(d, v)
	}
	return f
}

func firstDown(d *dashboard) string {
	for i := range d.frame.Brokers {
		if b := &d.frame.Brokers[i]; !facts.IsUp(b) {
			return itoa(b.ID)
		}
	}
	return "new"
}

// restartBroker restarts the selected broker at once, or asks for one.
func restartBroker(d *dashboard) {
	restart := func(id int32) model.Command { return model.RestartBroker{Broker: id} }
	if s := d.row(); s.Kind == model.BrokerSubject {
		announce := func(d *dashboard) { d.notify(model.Info, "restarting broker "+itoa(s.Broker)+" …") }
		d.applyOutcome(outcome{command: restart(s.Broker), then: announce})
		return
	}
	d.applyOutcome(outcome{open: brokerForm(d, form{name: "Restart a broker", yes: "restart", about: []string{"The broker will hand off leadership, then restart."}},
		"the lab has no brokers", anyBroker, restart)})
}

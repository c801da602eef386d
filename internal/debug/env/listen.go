package env

import (
	"fmt"
	"net"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// openListeners opens the configured listeners or, if there are none, one on a free loopback port.
func (o *Live) openListeners() error {
	listeners := o.opt.Listeners
	if len(listeners) == 0 {
		listeners = []Listener{{Name: o.opt.Listener, Address: "127.0.0.1:0"}}
	}

	for _, l := range listeners {
		if err := o.listen(l); err != nil {
			return err
		}
	}
	return nil
}

// listen opens the listener l. Connections aren't served until kstate has connected to ZooKeeper.
// The listener's host name is advertised to brokers and clients exactly as given.
func (o *Live) listen(l Listener) error {
	if l.Protocol == "" {
		l.Protocol = security.Plaintext
	}
	listenerSecurity, err := security.NewListener(l.Name, l.Protocol, o.opt.BrokerConfig, o.scram.credential)
	if err != nil {
		return fmt.Errorf("listener %s: %w", l.Name, err)
	}
	host, _, err := net.SplitHostPort(l.Address)
	if err != nil {
		return err
	}

	bound, err := o.Server.Open(l.Address, l.Name, listenerSecurity)
	if err != nil {
		return err
	}
	o.self.Endpoints = append(o.self.Endpoints, model.Endpoint{
		Listener: l.Name,
		Protocol: string(l.Protocol),
		Host:     host,
		Port:     int32(bound.(*net.TCPAddr).Port),
	})

	// Collect what the operator should be warned about.
	hasACLs := o.opt.Rules != nil || o.opt.Authorizer != nil
	if !listenerSecurity.Authenticates() && !hasACLs {
		o.unprotectedListeners = append(o.unprotectedListeners, l.Name)
	}
	if warning := listenerSecurity.HostWarning(host); warning != "" {
		o.listenerWarnings = append(o.listenerWarnings, "on listener "+l.Name+", "+warning)
	}
	return nil
}

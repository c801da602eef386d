package config

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// A Controller holds the parsed settings that kstate needs to act as a cluster's controller.
type Controller struct {
	Engine engine.Config

	// The connection to ZooKeeper.
	SessionTimeout time.Duration // zookeeper.session.timeout.ms; 0 if not set
	Window         int           // zookeeper.max.in.flight.requests; 0 if not set
	SetACL         bool          // zookeeper.set.acl

	// The controller's registration and its connections to brokers and clients.
	RequestTimeout    time.Duration     // controller.socket.timeout.ms; 0 if not set
	Rack              string            // broker.rack
	QueuedBytes       int64             // queued.max.request.bytes; 0 or less for no limit
	SecurityProtocols map[string]string // listener.security.protocol.map; nil if not set

	// Authorization.
	Authorizer     string   // authorizer.class.name
	SuperUsers     []string // super.users
	EveryoneIfNone bool     // allow.everyone.if.no.acl.found

	// The settings before parsing.
	Given    *Broker           // with their sources; nil if they didn't come from a Broker
	Security security.Settings // as plain texts, including secrets
}

const (
	millisPerSecond = 1000
	// anyBrokerID is passed to engine.DefaultConfig where only the default settings matter.
	anyBrokerID = 0
)

const controlPlaneListener = "control.plane.listener.name"

// listenerPrecedence lists the settings that select the controller's listener. Read applies them in
// this order, so each overrides those before it.
var listenerPrecedence = []string{ListenerProtocol, ListenerName, controlPlaneListener}

// Read parses a broker's settings into a Controller. Any error is of type *Error.
func Read(values map[string]string) (*Controller, error) {
	c := &Controller{Engine: engine.DefaultConfig(anyBrokerID), Security: security.Settings{Values: values}}
	c.Engine.IBP = model.NoIBP

	// Apply the settings in alphabetical order, and then those whose order matters.
	names := slices.Sorted(maps.Keys(values))
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(listenerPrecedence, name) })
	for _, name := range slices.Concat(names, listenerPrecedence) {
		value, given := values[name]
		if !given {
			continue
		}
		if err := c.Set(name, value); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// Set parses one setting into c. It ignores settings that don't affect a controller.
func (c *Controller) Set(name, value string) error {
	if engine.IsTopicDefault(name) {
		c.setBrokerConfig(name, value)
	}

	parse, ok := parsers[name]
	if !ok {
		return nil
	}
	if err := parse(c, value); err != nil {
		return &Error{Name: name, Value: value, Err: err}
	}
	return nil
}

// Names returns the sorted names of the settings that affect a controller.
func Names() []string { return slices.Sorted(maps.Keys(parsers)) }

// setBrokerConfig sets an entry of c.Engine.BrokerConfig. It replaces the map, because copies of
// the config may still be reading the old one.
func (c *Controller) setBrokerConfig(name, value string) {
	all := map[string]string{}
	maps.Copy(all, c.Engine.BrokerConfig)
	all[name] = value
	c.Engine.BrokerConfig = all
}

// An Error reports an invalid value for a setting. Secrets are redacted from its message.
type Error struct {
	Name, Value string
	Err         error
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s=%s: %v%s", e.Name, security.Redacted(e.Name, e.Value), e.Err, security.QuotesHint(e.Name, e.Value))
}

func (e *Error) Unwrap() error { return e.Err }

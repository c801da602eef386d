package config

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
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

// A parser parses the value of one broker setting into c. Any error describes what a valid value looks like.
type parser func(c *Controller, value string) error

// parsers has an entry for each setting that matters to a controller. All others are ignored.
var parsers = map[string]parser{
	// The controller's decisions.
	DeleteTopicEnable:             booleanParser(func(c *Controller, on bool) { c.Engine.DeleteTopicEnable = on }),
	AutoRebalance:                 booleanParser(func(c *Controller, on bool) { c.Engine.AutoRebalance = on }),
	ImbalancePercentage:           numberParser(0, func(c *Controller, n int64) { c.Engine.ImbalancePercentage = int(n) }),
	ImbalanceInterval:             numberParser(1, func(c *Controller, n int64) { c.Engine.ImbalanceCheckInterval = n * millisPerSecond }),
	"num.partitions":              numberParser(1, func(c *Controller, n int64) { c.Engine.NumPartitions = int32(n) }),
	"default.replication.factor":  numberParser(1, func(c *Controller, n int64) { c.Engine.ReplicationFactor = int16(n) }),
	"controller.quota.window.num": numberParser(1, func(c *Controller, n int64) { c.Engine.QuotaWindows = int(n) }),
	model.UncleanSetting:          brokerConfigParser(model.UncleanSetting),
	engine.TieredStorageSetting:   brokerConfigParser(engine.TieredStorageSetting),
	Protocol:                      parseProtocolVersion,

	// ZooKeeper. Every command reads zookeeper.connect, so there is nothing to do for it here.
	ZooKeeperConnect:                   func(*Controller, string) error { return nil },
	SessionTimeout:                     numberParser(1, func(c *Controller, n int64) { c.SessionTimeout = time.Duration(n) * time.Millisecond }),
	"zookeeper.max.in.flight.requests": numberParser(1, func(c *Controller, n int64) { c.Window = int(n) }),
	SetACL:                             booleanParser(func(c *Controller, on bool) { c.SetACL = on }),

	// Brokers and clients.
	"controller.socket.timeout.ms":   numberParser(1, func(c *Controller, n int64) { c.RequestTimeout = time.Duration(n) * time.Millisecond }),
	"broker.rack":                    parseRack,
	"queued.max.request.bytes":       parseQueuedBytes,
	ListenerProtocol:                 parseListenerName,
	ListenerName:                     parseListenerName,
	controlPlaneListener:             parseListenerName,
	"listener.security.protocol.map": parseProtocolMap,

	// Authorization.
	authorizerClass:                  parseAuthorizer,
	superUsers:                       parseSuperUsers,
	"allow.everyone.if.no.acl.found": booleanParser(func(c *Controller, on bool) { c.EveryoneIfNone = on }),

	// KRaft, which kstate's controller doesn't support.
	"zookeeper.metadata.migration.enable": rejectMigration,
	processRoles:                          rejectRoles,
}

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

// booleanParser returns a parser that accepts true or false and passes the result to store.
func booleanParser(store func(*Controller, bool)) parser {
	return func(c *Controller, v string) error {
		on, err := parseBool(v)
		if err != nil {
			return err
		}
		store(c, on)
		return nil
	}
}

func parseBool(v string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(v)) {
	case "true":
		return true, nil
	case "false":
		return false, nil
	}
	return false, errors.New("must be true or false")
}

// numberParser returns a parser that accepts a 32-bit number from least up and passes it to store.
func numberParser(least int64, store func(*Controller, int64)) parser {
	return func(c *Controller, v string) error {
		n, err := strconv.ParseInt(strings.TrimSpace(v), 10, 32)
		if err != nil || n < least {
			return fmt.Errorf("must be a number from %d to %d", least, math.MaxInt32)
		}
		store(c, n)
		return nil
	}
}

// brokerConfigParser returns the parser for a boolean setting that topic configs depend on.
func brokerConfigParser(name string) parser {
	return booleanParser(func(c *Controller, on bool) { c.setBrokerConfig(name, strconv.FormatBool(on)) })
}

// setBrokerConfig sets an entry of c.Engine.BrokerConfig. It replaces the map, because copies of
// the config may still be reading the old one.
func (c *Controller) setBrokerConfig(name, value string) {
	all := map[string]string{}
	maps.Copy(all, c.Engine.BrokerConfig)
	all[name] = value
	c.Engine.BrokerConfig = all
}

func parseProtocolVersion(c *Controller, v string) (err error) {
	// The error quotes the text, so pass only an excerpt. Any valid version is short enough to survive.
	c.Engine.IBP, err = model.ParseInterBrokerProtocol(security.Excerpt(v))
	if err == nil && c.Engine.IBP > model.LatestIBP {
		return fmt.Errorf("the last version with a ZooKeeper controller is %s", model.LatestIBP)
	}
	return err
}

func parseRack(c *Controller, v string) error {
	c.Rack = v
	return nil
}

func parseQueuedBytes(c *Controller, v string) (err error) {
	c.QueuedBytes, err = strconv.ParseInt(strings.TrimSpace(v), 10, 64)
	if err != nil {
		return errors.New("must be a number of bytes, or -1 for no limit")
	}
	return nil
}

func parseListenerName(c *Controller, v string) error {
	c.Engine.InterBrokerListener = strings.ToUpper(v)
	return nil
}

// parseProtocolMap parses a list such as "INTERNAL:PLAINTEXT,EXTERNAL:SASL_SSL".
func parseProtocolMap(c *Controller, v string) error {
	c.SecurityProtocols = map[string]string{}
	for part := range strings.SplitSeq(v, ",") {
		part = strings.TrimSpace(part)
		if part == "" {
			continue
		}
		name, protocol, ok := strings.Cut(part, ":")
		if !ok {
			return fmt.Errorf("%q is not NAME:PROTOCOL", security.Excerpt(part))
		}
		c.SecurityProtocols[strings.ToUpper(strings.TrimSpace(name))] = strings.ToUpper(strings.TrimSpace(protocol))
	}
	return nil
}

func rejectMigration(_ *Controller, v string) error {
	on, err := parseBool(v)
	if err == nil && on {
		return errors.New("kstate cannot take part in a migration to KRaft")
	}
	return err
}

// parseAuthorizer accepts no authorizer, or the one that keeps its rules in ZooKeeper.
func parseAuthorizer(c *Controller, v string) error {
	v = strings.TrimSpace(v)
	switch v {
	case "", "kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer":
		c.Authorizer = v
		return nil
	}
	return errors.New("kstate cannot run this class: write its rules into a file for --authorization, and remove this setting")
}

func parseSuperUsers(c *Controller, v string) (err error) {
	c.SuperUsers, err = security.ReadSuperUsers(v)
	return err
}

func rejectRoles(_ *Controller, v string) error {
	if strings.TrimSpace(v) != "" {
		return errors.New("roles are for KRaft clusters, which have no ZooKeeper controller")
	}
	return nil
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

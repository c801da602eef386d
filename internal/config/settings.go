package config

import (
	"errors"
	"fmt"
	"maps"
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
	Engine            engine.Config
	SessionTimeout    time.Duration     // zookeeper.session.timeout.ms; 0 if not set
	Window            int               // zookeeper.max.in.flight.requests; 0 if not set
	SetACL            bool              // zookeeper.set.acl
	RequestTimeout    time.Duration     // controller.socket.timeout.ms; 0 if not set
	Rack              string            // broker.rack
	QueuedBytes       int64             // queued.max.request.bytes; 0 or less for no limit
	SecurityProtocols map[string]string // listener.security.protocol.map; nil if not set
	Authorizer        string            // authorizer.class.name
	SuperUsers        []string
	EveryoneIfNone    bool              // allow.everyone.if.no.acl.found
	Given             *Broker           // the same with their sources; nil if they are not from a Broker
	Security          security.Settings // all settings as given, including secrets
}

// A parser parses the value of one broker setting into c. Any error describes what a valid value looks like.
type parser func(c *Controller, value string) error

// parsers are the settings that matter to a controller. All others are ignored.
var parsers = map[string]parser{
	"delete.topic.enable":                     boolean(func(c *Controller) *bool { return &c.Engine.DeleteTopicEnable }),
	"auto.leader.rebalance.enable":            boolean(func(c *Controller) *bool { return &c.Engine.AutoRebalance }),
	"leader.imbalance.per.broker.percentage":  atLeast(0, func(c *Controller, n int64) { c.Engine.ImbalancePercentage = int(n) }),
	"leader.imbalance.check.interval.seconds": atLeast(1, func(c *Controller, n int64) { c.Engine.ImbalanceCheckInterval = n * 1000 }),
	"num.partitions":                          atLeast(1, func(c *Controller, n int64) { c.Engine.NumPartitions = int32(n) }),
	"default.replication.factor":              atLeast(1, func(c *Controller, n int64) { c.Engine.ReplicationFactor = int16(n) }),
	"controller.quota.window.num":             atLeast(1, func(c *Controller, n int64) { c.Engine.QuotaWindows = int(n) }),
	model.UncleanSetting:                      brokerConfigBoolean(model.UncleanSetting),
	"zookeeper.connect":                       func(*Controller, string) error { return nil }, // every command reads it
	"zookeeper.session.timeout.ms":            atLeast(1, func(c *Controller, n int64) { c.SessionTimeout = time.Duration(n) * time.Millisecond }),
	"zookeeper.max.in.flight.requests":        atLeast(1, func(c *Controller, n int64) { c.Window = int(n) }),
	"zookeeper.set.acl":                       boolean(func(c *Controller) *bool { return &c.SetACL }),
	"controller.socket.timeout.ms":            atLeast(1, func(c *Controller, n int64) { c.RequestTimeout = time.Duration(n) * time.Millisecond }),
	"broker.rack":                             func(c *Controller, v string) error { c.Rack = v; return nil },
	"inter.broker.protocol.version":           protocolSetting,
	engine.TieredStorageSetting:               brokerConfigBoolean(engine.TieredStorageSetting),
	"queued.max.request.bytes": func(c *Controller, v string) (err error) {
		if c.QueuedBytes, err = strconv.ParseInt(strings.TrimSpace(v), 10, 64); err != nil {
			err = errors.New("must be a number of bytes, or -1 for no limit")
		}
		return err
	},
	"security.inter.broker.protocol": func(c *Controller, v string) error {
		c.Engine.InterBrokerListener = strings.ToUpper(v)
		return nil
	},
	"inter.broker.listener.name": func(c *Controller, v string) error {
		c.Engine.InterBrokerListener = strings.ToUpper(v)
		return nil
	},
	"control.plane.listener.name": func(c *Controller, v string) error {
		c.Engine.InterBrokerListener = strings.ToUpper(v)
		return nil
	},
	"listener.security.protocol.map": protocolMapSetting,
	"authorizer.class.name":          authorizerSetting,
	"super.users": func(c *Controller, v string) (err error) {
		c.SuperUsers, err = security.ReadSuperUsers(v)
		return err
	},
	"allow.everyone.if.no.acl.found":      boolean(func(c *Controller) *bool { return &c.EveryoneIfNone }),
	"zookeeper.metadata.migration.enable": migrationSetting,
	"process.roles":                       rolesSetting,
}

// listenerPrecedence are settings that override others. They are applied at the end, the strongest last.
var listenerPrecedence = []string{"security.inter.broker.protocol", "inter.broker.listener.name", "control.plane.listener.name"}

func boolean(at func(*Controller) *bool) parser {
	return func(c *Controller, v string) error {
		switch strings.ToLower(strings.TrimSpace(v)) {
		case "true":
			*at(c) = true
		case "false":
			*at(c) = false
		default:
			return errors.New("must be true or false")
		}
		return nil
	}
}

func atLeast(least int64, put func(*Controller, int64)) parser {
	return func(c *Controller, v string) error {
		n, err := strconv.ParseInt(strings.TrimSpace(v), 10, 32)
		if err != nil || n < least {
			return fmt.Errorf("must be a number from %d to %d", least, 1<<31-1)
		}
		put(c, n)
		return nil
	}
}

// brokerConfigBoolean is a setting that is true or false, and that the settings of topics depend on.
func brokerConfigBoolean(name string) parser {
	return func(c *Controller, v string) error {
		var on bool
		if err := boolean(func(*Controller) *bool { return &on })(c, v); err != nil {
			return err
		}
		c.setBrokerConfig(name, strconv.FormatBool(on))
		return nil
	}
}

// setBrokerConfig makes a new map, because others may still read the old one.
func (c *Controller) setBrokerConfig(name, value string) {
	all := map[string]string{}
	maps.Copy(all, c.Engine.BrokerConfig)
	all[name] = value
	c.Engine.BrokerConfig = all
}

func protocolSetting(c *Controller, v string) (err error) {
	c.Engine.IBP, err = model.ParseInterBrokerProtocol(security.Excerpt(v)) // its error quotes the text, and no version is cut
	if err == nil && c.Engine.IBP > model.LatestIBP {
		return fmt.Errorf("the last version with a ZooKeeper controller is %s", model.LatestIBP)
	}
	return err
}

func protocolMapSetting(c *Controller, v string) error {
	c.SecurityProtocols = map[string]string{}
	for part := range strings.SplitSeq(v, ",") {
		if part = strings.TrimSpace(part); part == "" {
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

func migrationSetting(c *Controller, v string) error {
	var on bool
	err := boolean(func(*Controller) *bool { return &on })(c, v)
	if err == nil && on {
		return errors.New("kstate cannot take part in a migration to KRaft")
	}
	return err
}

// authorizerSetting accepts no authorizer, or the one that keeps its rules in ZooKeeper.
func authorizerSetting(c *Controller, v string) error {
	switch v = strings.TrimSpace(v); v {
	case "", "kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer":
		c.Authorizer = v
		return nil
	}
	return errors.New("kstate cannot run this class: write its rules into a file for --authorization, and remove this setting")
}

func rolesSetting(_ *Controller, v string) error {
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

// Read parses a broker's settings into a Controller. Any error is of type *Error.
func Read(values map[string]string) (*Controller, error) {
	c := &Controller{Engine: engine.DefaultConfig(0), Security: security.Settings{Values: values}}
	c.Engine.IBP = model.NoIBP
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(values)), func(name string) bool { return slices.Contains(listenerPrecedence, name) })
	for _, name := range slices.Concat(names, listenerPrecedence) {
		if value, given := values[name]; given {
			if err := c.Set(name, value); err != nil {
				return nil, err
			}
		}
	}
	return c, nil
}

// Set parses one setting into c. It ignores settings that don't affect a controller.
func (c *Controller) Set(name, value string) error {
	if engine.IsTopicDefault(name) {
		c.setBrokerConfig(name, value)
	}
	read, ok := parsers[name]
	if !ok {
		return nil
	}
	if err := read(c, value); err != nil {
		return &Error{name, value, err}
	}
	return nil
}

// Names returns the sorted names of the settings that affect a controller.
func Names() []string { return slices.Sorted(maps.Keys(parsers)) }

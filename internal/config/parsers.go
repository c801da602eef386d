package config

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file has a parser for each broker setting that affects kstate's controller.

// A parser parses the value of one broker setting into c. Any error describes what a valid value
// looks like.
type parser func(c *Controller, value string) error

// parsers has an entry for each setting that matters to a controller. All others are ignored.
var parsers = map[string]parser{
	// The controller's decisions.
	DeleteTopicEnable:             trueOrFalse(func(c *Controller, on bool) { c.Engine.DeleteTopicEnable = on }),
	AutoRebalance:                 trueOrFalse(func(c *Controller, on bool) { c.Engine.AutoRebalance = on }),
	ImbalancePercentage:           nonNegativeNumber(func(c *Controller, n int64) { c.Engine.ImbalancePercentage = int(n) }),
	ImbalanceInterval:             positiveNumber(setImbalanceInterval),
	"num.partitions":              positiveNumber(func(c *Controller, n int64) { c.Engine.NumPartitions = int32(n) }),
	"default.replication.factor":  positiveNumber(func(c *Controller, n int64) { c.Engine.ReplicationFactor = int16(n) }),
	"controller.quota.window.num": positiveNumber(func(c *Controller, n int64) { c.Engine.QuotaWindows = int(n) }),
	model.UncleanSetting:          brokerConfigSwitch(model.UncleanSetting),
	engine.TieredStorageSetting:   brokerConfigSwitch(engine.TieredStorageSetting),
	Protocol:                      parseProtocolVersion,

	// ZooKeeper. Every command reads zookeeper.connect, so there is nothing to do for it here.
	ZooKeeperConnect:                   func(*Controller, string) error { return nil },
	SessionTimeout:                     positiveMillis(func(c *Controller, d time.Duration) { c.SessionTimeout = d }),
	"zookeeper.max.in.flight.requests": positiveNumber(func(c *Controller, n int64) { c.Window = int(n) }),
	SetACL:                             trueOrFalse(func(c *Controller, on bool) { c.SetACL = on }),

	// Brokers and clients.
	"controller.socket.timeout.ms":   positiveMillis(func(c *Controller, d time.Duration) { c.RequestTimeout = d }),
	"broker.rack":                    parseRack,
	"queued.max.request.bytes":       parseQueuedBytes,
	ListenerProtocol:                 parseListenerName,
	ListenerName:                     parseListenerName,
	controlPlaneListener:             parseListenerName,
	"listener.security.protocol.map": parseProtocolMap,

	// Authorization.
	Authorizer:                       parseAuthorizer,
	superUsers:                       parseSuperUsers,
	"allow.everyone.if.no.acl.found": trueOrFalse(func(c *Controller, on bool) { c.EveryoneIfNone = on }),

	// KRaft, which kstate's controller doesn't support.
	"zookeeper.metadata.migration.enable": rejectMigration,
	processRoles:                          rejectRoles,
}

// trueOrFalse returns a parser that accepts true or false and passes the result to store.
func trueOrFalse(store func(*Controller, bool)) parser {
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

func nonNegativeNumber(store func(*Controller, int64)) parser { return numberParser(0, store) }

func positiveNumber(store func(*Controller, int64)) parser { return numberParser(1, store) }

func positiveMillis(store func(*Controller, time.Duration)) parser {
	return positiveNumber(func(c *Controller, n int64) { store(c, time.Duration(n)*time.Millisecond) })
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

// brokerConfigSwitch returns the parser for a boolean setting that topic configs depend on.
func brokerConfigSwitch(name string) parser {
	return trueOrFalse(func(c *Controller, on bool) { c.setBrokerConfig(name, strconv.FormatBool(on)) })
}

// setImbalanceInterval converts the setting's seconds to the engine's milliseconds.
func setImbalanceInterval(c *Controller, seconds int64) {
	c.Engine.ImbalanceCheckInterval = seconds * millisPerSecond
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

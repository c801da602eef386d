package app

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/internal/kafka/security"
	"kstate/model/znode"
)

// Clients send their requests to create and delete topics to the controller, which must not allow
// what the brokers' own controller would refuse. This file finds the gaps in kstate's protection. A gap
// refuses a takeover, keeps kstate out of an election, and makes it resign.
//
// A takeover's plan needs evidence that there is no gap. From then on, it takes evidence of one. So a
// broker that is too busy to report its configs doesn't cost the cluster its controller.

// Each gap names the flag that closes it, because the cluster may have no controller meanwhile.
const (
	passAuthorization = "Pass a broker's server.properties with --properties, or rules with --authorization"
	orSayThereIsNone  = passAuthorization + ". If there is no authorizer, pass --override " + config.Authorizer + "="

	authorizerFormat = "the brokers have an authorizer (%s), and kstate would check no ACLs. " + passAuthorization

	hiddenAuthorizerFormat = "the brokers may have an authorizer (broker %d: %v), and kstate would check no ACLs. " +
		orSayThereIsNone
	storedACLsFormat = "no broker is running, but %s, and kstate would check none. " + orSayThereIsNone

	openListenerFormat = "every listener of the brokers requires a login, but kstate's listener %s does not. " +
		"Secure it as they do, with a broker's --properties, or pass rules with --authorization"
	hiddenDeletionFormat = "kstate cannot tell whether the brokers allow topic deletion (broker %d: %v). " +
		"Pass their setting: --override " + config.DeleteTopicEnable + "=true or false"
)

// protection describes how kstate's controller guards the cluster against clients.
type protection struct {
	checksACLs       bool              // it has authorization settings of its own
	toldNoAuthorizer bool              // the operator has said that the brokers have none
	openListeners    []string          // those with neither a login nor ACLs
	assumesDeletion  bool              // nobody has told it delete.topic.enable
	settings         map[string]string // its own, for the brokers' if none reports any
}

func (c *Control) protection() protection {
	given := c.opt.Settings
	return protection{
		checksACLs:       c.opt.Rules != nil || given.Authorizer != "",
		toldNoAuthorizer: given.Authorizer == "" && given.Given.Overrides(config.Authorizer),
		openListeners:    c.conns.Unprotected(),
		assumesDeletion:  c.settings.current.Load().Assumes(config.DeleteTopicEnable),
		settings:         given.Security.Values,
	}
}

// checkBrokers returns the reason why kstate may not become the controller of the surveyed brokers.
// isSuspect is as in protection.check.
func (c *Control) checkBrokers(s *brokerSurvey, isSuspect func(brokerContact) bool) error {
	if err := s.checkFitness(); err != nil {
		return err
	}
	if len(s.contacts) == 0 {
		return c.protection().checkStoredACLs(c.reader())
	}
	return c.protection().check(s, isSuspect)
}

// check returns an error that names all gaps, or nil if there is none. isSuspect selects the brokers
// whose unknown configs count as a gap.
func (p protection) check(s *brokerSurvey, isSuspect func(brokerContact) bool) error {
	var suspect *brokerContact
	if i := slices.IndexFunc(s.contacts, isSuspect); i >= 0 {
		suspect = &s.contacts[i]
	}

	var gaps []string
	switch class := s.reported(config.Authorizer); {
	case p.checksACLs:
	case class != "":
		gaps = append(gaps, fmt.Sprintf(authorizerFormat, class))
	case suspect != nil && !p.toldNoAuthorizer:
		gaps = append(gaps, fmt.Sprintf(hiddenAuthorizerFormat, suspect.ID, suspect.settingsErr))
	}
	if len(p.openListeners) > 0 && s.requiresLogin(p.settings) {
		gaps = append(gaps, fmt.Sprintf(openListenerFormat, strings.Join(p.openListeners, ", ")))
	}
	if p.assumesDeletion && suspect != nil {
		gaps = append(gaps, fmt.Sprintf(hiddenDeletionFormat, suspect.ID, suspect.settingsErr))
	}

	if gaps == nil {
		return nil
	}
	return errors.New(strings.Join(gaps, ". Also: "))
}

// checkStoredACLs is check for a cluster without running brokers. The only sign of an authorizer is
// then that ZooKeeper has Kafka ACLs.
func (p protection) checkStoredACLs(zr *znodeReader) error {
	if p.checksACLs || p.toldNoAuthorizer {
		return nil
	}

	for _, pattern := range []string{znode.LiteralPattern, znode.PrefixedPattern} {
		for _, resourceType := range security.ResourceTypes {
			path := znode.ACLTypePath(pattern, string(resourceType))
			resources, err := zr.children(path)
			if err != nil {
				return fmt.Errorf(storedACLsFormat, fmt.Sprintf("there may be ACLs (%v)", err))
			}
			if len(resources) > 0 {
				return fmt.Errorf(storedACLsFormat, "there are ACLs in "+path)
			}
		}
	}
	return nil
}

// requiresLogin reports whether there are brokers, and clients must log in on all their listeners. A
// broker that hasn't reported its configs is judged by those of another, or else by fallback.
func (s *brokerSurvey) requiresLogin(fallback map[string]string) bool {
	if reported, err := s.reportedSettings(); err == nil {
		fallback = reported.Values
	}

	for _, c := range s.contacts {
		settings := security.Settings{Values: c.settings}
		if c.settingsErr != nil {
			settings.Values = fallback
		}
		for _, e := range c.Endpoints {
			if !settings.RequiresLogin(e.Listener, security.Protocol(e.Protocol)) {
				return false
			}
		}
	}
	return len(s.contacts) > 0
}

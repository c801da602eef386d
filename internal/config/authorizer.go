package config

import (
	"slices"
	"strings"
)

// Authorizer is the name of the setting that turns on a broker's ACLs.
const Authorizer = "authorizer.class.name"

// guardSettings name the classes with which a broker can reject a change.
var guardSettings = []string{Authorizer, CreateTopicPolicy, "alter.config.policy.class.name"}

// HasGuards reports whether a broker's settings turn on an authorizer or a policy.
func HasGuards(settings map[string]string) bool {
	return slices.ContainsFunc(guardSettings, func(name string) bool { return strings.TrimSpace(settings[name]) != "" })
}

// RulesOutGuards reports whether the settings that a running broker has reported show that it has neither an
// authorizer nor a policy. A broker reports an empty name if it has no authorizer, and no value for a policy
// that it lacks.
func RulesOutGuards(reported map[string]string) bool {
	_, reportsAuthorizer := reported[Authorizer]
	return reportsAuthorizer && !HasGuards(reported)
}

const superUsers = "super.users"

const noSuperUsersWarning = "you set authorizer.class.name without super.users, which brokers do not report, so kstate " +
	"will deny super users anything that no ACL allows. Pass a broker's server.properties with --properties"

// AuthorizerWarnings returns a warning if kstate would enforce the ACLs more strictly than the
// cluster's own controller.
func (c *Controller) AuthorizerWarnings() []string {
	_, hasSuperUsers := c.Given.Lookup(superUsers)
	if c.Authorizer != "" && !hasSuperUsers && !c.Given.Complete() {
		return []string{noSuperUsersWarning}
	}
	return nil
}

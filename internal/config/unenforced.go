package config

import (
	"cmp"
	"fmt"
	"strings"
)

// When kstate replaces a cluster's controller, it may not enforce the same ACLs and policies. This
// file warns the operator about that.

// NoAuthorizer ends a warning that the brokers have an authorizer and kstate has none.
const NoAuthorizer = "kstate was not given its settings and checks no ACLs: every client that can connect may create, change and delete " +
	"topics and SCRAM users. It forwards reads under the brokers' login, but not changes to configs, ACLs or quotas. Pass a broker's " +
	"server.properties with --properties, or rules with --authorization"

const noSuperUsersWarning = "you set authorizer.class.name without super.users, which brokers do not report, so kstate " +
	"will deny super users anything that no ACL allows. Pass a broker's server.properties with --properties"

const policyWarningFormat = "the brokers have a policy (%s=%s). kstate cannot run Java classes, so it does not apply to the requests that kstate answers"

// Unenforced returns warnings about any ACLs and policies that kstate won't enforce, although the
// cluster's own controller does. Set ownRules if the operator passed --authorization.
func (c *Controller) Unenforced(r Reported, ownRules bool) (warnings []string) {
	_, hasSuperUsers := c.Given.Lookup(superUsers)
	brokersAuthorizer := r.Authorizer()
	switch {
	case ownRules:
		// The operator's rules take the place of the ACLs, so there is nothing to warn about.
	case brokersAuthorizer != "" && c.Authorizer == "":
		warnings = append(warnings, fmt.Sprintf("the brokers have an authorizer (%s). %s", brokersAuthorizer, NoAuthorizer))
	case c.Authorizer != "" && !hasSuperUsers && !c.Given.Complete():
		warnings = append(warnings, noSuperUsersWarning)
	}

	for _, name := range []string{CreateTopicPolicy, alterConfigPolicy} {
		given, _ := c.Given.Lookup(name)
		if class := strings.TrimSpace(cmp.Or(r.Values[name], given.Text)); class != "" {
			warnings = append(warnings, fmt.Sprintf(policyWarningFormat, name, class))
		}
	}
	return warnings
}

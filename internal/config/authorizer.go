package config

// Authorizer is the name of the setting that turns on a broker's ACLs.
const Authorizer = "authorizer.class.name"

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

package migrate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/kafka/security"
	"kstate/model/znode"
)

// This file checks that the server of a link, which is a connection between two nodes that a
// migration requires (see check_links.go), authorizes the client's requests. For that, the client's
// user must be a super user, or be allowed the operation ClusterAction on the cluster.

// checkLinkAuthorization checks that the server's authorizer admits the client.
func (c *checker) checkLinkAuthorization(l link) {
	user := l.clientUser()
	switch {
	case user == unknownUser:
		c.checkPossibleControllerUsers(l)

	case !c.serverAuthorizes(l, user):
		c.addLinkFault(l, l.unauthorizedFault(user))

	case l.protocol == "SSL" && user != anonymous:
		// The user is authorized, but was read from a key store on this machine. The client's host
		// may have another key store at that path.
		c.checkPossibleControllerUsers(l)
	}
}

// unauthorizedFault returns the mistake that makes the server reject user.
func (l link) unauthorizedFault(user string) linkFault {
	showsNoCertificate := l.protocol == "SSL" && user == anonymous
	switch {
	case showsNoCertificate && l.clientAuth() == "none":
		return l.noClientAuthFault()
	case showsNoCertificate:
		return l.noKeyStoreFault(l.client)
	}
	return l.notSuperUserFault(user)
}

// noClientAuthFault describes a server that doesn't ask its clients for a certificate.
func (l link) noClientAuthFault() linkFault {
	setting := clientAuthSetting
	if l.listenerOverride(l.server, setting) != "" { // the listener's own setting takes precedence
		setting = listenerPrefix(l.listener) + setting
	}
	return linkFault{
		file:    l.server,
		setting: setting,
		why: fmt.Sprintf("it asks for no certificate on %s, so every node is %s, who is not a super user",
			l.listener, anonymous),
		fix: "Set " + setting + "=required",
	}
}

// notSuperUserFault describes a server whose super.users lack the client's user.
func (l link) notSuperUserFault(user string) linkFault {
	format := "its super.users lack %s, as whom %s connects to %s"
	if l.protocol == "SSL" {
		format = "its super.users lack %s, as whom %s connects to %s if its host has the same key store as this one"
	}
	return linkFault{
		file:    l.server,
		setting: superUsersSetting,
		why:     fmt.Sprintf(format, user, l.client.Name, l.listener),
		fix:     fmt.Sprintf("Add %s to super.users.", user),
	}
}

// checkPossibleControllerUsers checks a link from a controller to a broker when the controller's
// user isn't known for certain, and ignores other links. The user must be one of the controller's
// own super users, or the controllers would elect no leader. So the broker should accept them all.
func (c *checker) checkPossibleControllerUsers(l link) {
	if l.server.isController() {
		return
	}
	controller := l.client
	broker := l.server
	possibleUsers, known := superUsersInFile(controller)
	if !known || c.hasFindingFor(broker, superUsersSetting) {
		return
	}

	rejected := slices.DeleteFunc(possibleUsers, func(user string) bool { return c.serverAuthorizes(l, user) })
	if len(rejected) > 0 {
		// This warning supersedes the mere note that the controller has more super users than the brokers.
		c.dropFinding(kindMoreSuperUsers, controller.Name)
		c.add("controller-user-refused", broker.Name).because(strings.Join(rejected, ", ")).about(superUsersSetting)
	}
}

// superUsersInFile returns p's super.users. They are unknown if the setting has a placeholder.
func superUsersInFile(p *Process) (users []string, known bool) {
	value, known := mustFindCarriedSetting(superUsersSetting).valueIn(p)
	return principals(value), known
}

// serverAuthorizes reports whether the server lets user send the cluster's internal requests. It
// assumes so if the super users are unknown.
// Kafka: StandardAuthorizerData.authorize.
func (c *checker) serverAuthorizes(l link, user string) bool {
	superUsers, known := superUsersInFile(l.server)
	if !known || slices.Contains(superUsers, user) {
		return true
	}

	allowEveryone, _ := mustFindCarriedSetting(allowEveryoneSetting).valueIn(l.server)
	allowIfNoACL := allowEveryone == "true"
	switch {
	case l.server.isController() && l.client.isController():
		return false // only super users may vote
	case l.server.isController() && l.client.isZooKeeperBroker() && !c.migrationBegun:
		return allowIfNoACL // a controller has no ACLs before the migration, which copies them
	}

	acls, readable := c.clusterResourceACLs()
	if !readable {
		return true // the no-permission finding covers this
	}
	var noSuperUsers []string // they were checked above
	return security.NewRules(acls, noSuperUsers, allowIfNoACL).Allows(security.Request{
		Principal: user,
		Operation: security.ClusterAction,
		Resource:  security.Cluster,
		Name:      security.ClusterName,
	})
}

// clusterOperations holds the operations that cover ClusterAction, by their lower-case names in ACLs.
var clusterOperations = map[string]security.Operation{"clusteraction": security.ClusterAction, "all": security.All}

// clusterResourceACLs returns the ACLs in ZooKeeper for the cluster resource. It assumes that an
// entry for a single host is meant for the client's host, and so extends it to all hosts.
func (c *checker) clusterResourceACLs() (acls []security.Rule, readable bool) {
	for _, name := range []string{security.ClusterName, "*"} {
		z := c.snapshot.Znodes.Znode(znode.ACLTypePath(znode.LiteralPattern, "CLUSTER") + "/" + name)
		if z.Err != "" {
			return nil, false
		}

		var list struct {
			ACLs []struct{ Principal, PermissionType, Operation string }
		}
		_ = json.Unmarshal(z.Data, &list) // checkKafkaACL reports the error
		for _, entry := range list.ACLs {
			acls = append(acls, security.Rule{
				Principal: entry.Principal,
				Host:      "*",
				Operation: clusterOperations[strings.ToLower(entry.Operation)],
				Deny:      strings.EqualFold(entry.PermissionType, "deny"),
				Resource:  security.Cluster,
				Name:      name,
			})
		}
	}
	return acls, true
}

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

// checkUser checks that the server's authorizer admits the client.
func (c *checker) checkUser(l link, protocol string) {
	user := l.clientUser(protocol)
	switch {
	case user == unknownUser:
		c.checkBrokerAcceptsControllerUsers(l)

	case c.serverAuthorizes(l, user):
		// The user comes from a local key store, but the controller's host may have another one at
		// that path.
		if protocol == "SSL" && user != anonymous {
			c.checkBrokerAcceptsControllerUsers(l)
		}

	case user == anonymous && protocol == "SSL" && l.clientAuth(protocol) == "none":
		c.addLinkFault(l, l.noClientAuthFault())

	case user == anonymous && protocol == "SSL":
		c.addLinkFault(l, l.noKeyStoreFault(l.client))

	default:
		c.addLinkFault(l, l.notSuperUserFault(user, protocol))
	}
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

// notSuperUserFault describes a server that rejects the client's user.
func (l link) notSuperUserFault(user, protocol string) linkFault {
	why := fmt.Sprintf("its super.users lack %s, as whom %s connects to %s", user, l.client.Name, l.listener)
	if protocol == "SSL" {
		why += " if its host has the same key store as this one"
	}
	return linkFault{file: l.server, setting: superUsersSetting, why: why, fix: "Add " + user + " to super.users."}
}

// checkBrokerAcceptsControllerUsers checks a link from a controller to a broker, if the controller's
// user isn't known for certain. That user must be one of the controller's own super users, or the
// controllers would elect no leader. So the broker should accept each of those.
func (c *checker) checkBrokerAcceptsControllerUsers(l link) {
	superUsers, known := mustFindCarriedSetting(superUsersSetting).valueIn(l.client)
	if !known || l.server.isController() || c.hasFindingFor(l.server, superUsersSetting) {
		return
	}

	isAuthorized := func(user string) bool { return c.serverAuthorizes(l, user) }
	rejected := slices.DeleteFunc(principals(superUsers), isAuthorized)
	if len(rejected) > 0 {
		// This warning supersedes the mere note that the controller has more super users than the brokers.
		c.dropFinding(kindMoreSuperUsers, l.client.Name)
		c.add("controller-user-refused", l.server.Name).because(strings.Join(rejected, ", ")).about(superUsersSetting)
	}
}

// serverAuthorizes reports whether the server lets user send the cluster's internal requests. It
// gives the benefit of the doubt if the super users are unknown.
// Kafka: StandardAuthorizerData.authorize.
func (c *checker) serverAuthorizes(l link, user string) bool {
	superUsers, known := mustFindCarriedSetting(superUsersSetting).valueIn(l.server)
	allowEveryone, _ := mustFindCarriedSetting(allowEveryoneSetting).valueIn(l.server)
	openWithoutACL := allowEveryone == "true"

	switch {
	case !known || slices.Contains(principals(superUsers), user):
		return true
	case l.server.isController() && l.client.isController():
		return false // only super users may vote
	case l.server.isController() && l.client.isZooKeeperBroker() && !c.begun:
		return openWithoutACL // a controller has no ACLs until the migration has copied them
	}
	return c.mayActOnCluster(user, openWithoutACL)
}

// clusterOperations holds the operations that cover ClusterAction, by their lower-case names in ACLs.
var clusterOperations = map[string]security.Operation{"clusteraction": security.ClusterAction, "all": security.All}

// mayActOnCluster reports whether the ACLs in ZooKeeper grant ClusterAction to user. It assumes
// that an entry for a single host is meant for the node's host.
func (c *checker) mayActOnCluster(user string, openWithoutACL bool) bool {
	var rules []security.Rule
	for _, name := range []string{security.ClusterName, "*"} {
		z := c.snapshot.Znodes.Znode(znode.ACLTypePath(znode.LiteralPattern, "CLUSTER") + "/" + name)
		if z.Err != "" {
			return true // the no-permission finding covers this
		}

		var list struct {
			ACLs []struct{ Principal, PermissionType, Operation string }
		}
		_ = json.Unmarshal(z.Data, &list) // checkACL reports the error
		for _, entry := range list.ACLs {
			rules = append(rules, security.Rule{
				Principal: entry.Principal,
				Host:      "*",
				Operation: clusterOperations[strings.ToLower(entry.Operation)],
				Deny:      strings.EqualFold(entry.PermissionType, "deny"),
				Resource:  security.Cluster,
				Name:      name,
			})
		}
	}

	var noSuperUsers []string // the caller has looked at those
	return security.NewRules(rules, noSuperUsers, openWithoutACL).Allows(security.Request{
		Principal: user,
		Operation: security.ClusterAction,
		Resource:  security.Cluster,
		Name:      security.ClusterName,
	})
}

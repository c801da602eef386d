package migrate

import (
	"fmt"
	"slices"
	"strings"
)

// This file checks that the server of a link, which is a connection between two nodes that a
// migration requires (see check_links.go), authorizes the client's requests. For that, the client's
// user must be a super user, or be allowed the operation ClusterAction on the cluster.

// checkLinkAuthorization checks that the server's authorizer admits the client.
func (c *checker) checkLinkAuthorization(l link) {
	user := l.clientUser()
	if user != unknownUser && !c.serverMayAuthorize(l, user) {
		c.addLinkFault(l, l.unauthorizedFault(user))
		return
	}

	// A certificate's user was read from a key store on this machine. The client's host may have
	// another key store at that path.
	isFromLocalKeyStore := l.protocol == sslProtocol && user != anonymous
	userIsUncertain := user == unknownUser || isFromLocalKeyStore
	leadsToBroker := !l.server.isController()
	if userIsUncertain && leadsToBroker {
		c.checkBrokerAdmitsControllerUsers(l)
	}
}

// unauthorizedFault returns the mistake that makes the server reject user.
func (l link) unauthorizedFault(user string) linkFault {
	showsNoCertificate := l.protocol == sslProtocol && user == anonymous
	switch {
	case showsNoCertificate && l.clientAuth() == noClientAuth:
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
	why := fmt.Sprintf("its super.users lack %s, as whom %s connects to %s", user, l.client.Name, l.listener)
	if l.protocol == sslProtocol {
		why += " if its host has the same key store as this one"
	}
	return linkFault{
		file:    l.server,
		setting: superUsersSetting,
		why:     why,
		fix:     fmt.Sprintf("Add %s to super.users.", user),
	}
}

// checkBrokerAdmitsControllerUsers checks a link from a controller to a broker when the controller's
// user is uncertain. That user must be one of the controller's own super users, or the controllers
// would elect no leader. So the broker should admit them all.
func (c *checker) checkBrokerAdmitsControllerUsers(l link) {
	controller := l.client
	broker := l.server
	if c.hasFindingFor(broker, superUsersSetting) {
		return // one finding about the broker's super.users is enough
	}
	possibleUsers, known := controller.superUsers()
	if !known {
		return
	}

	rejected := slices.DeleteFunc(possibleUsers, func(user string) bool { return c.serverMayAuthorize(l, user) })
	if len(rejected) > 0 {
		// This warning supersedes the mere note that the controller has more super users than the brokers.
		c.dropFinding(kindMoreSuperUsers, controller.Name)
		c.add(kindControllerUserRefused, broker.Name).because(strings.Join(rejected, ", ")).about(superUsersSetting)
	}
}

// serverMayAuthorize returns false if the server certainly rejects the cluster's internal requests
// from user. Kafka: StandardAuthorizerData.authorize.
func (c *checker) serverMayAuthorize(l link, user string) bool {
	superUsers, known := l.server.superUsers()
	if !known || slices.Contains(superUsers, user) {
		return true
	}

	allowIfNoACL := l.server.allowsEveryoneIfNoACL()
	switch {
	case l.server.isController() && l.client.isController():
		return false // only super users may vote
	case l.server.isController() && l.client.isZooKeeperBroker() && !c.migrationBegun:
		return allowIfNoACL // a controller has no ACLs before the migration, which copies them
	}
	return c.aclsMayAllowClusterAction(user, allowIfNoACL)
}

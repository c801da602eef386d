package migrate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/kafka/kerberos"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file checks that the nodes can connect to each other, as far as their files show it. For each
// link it follows the steps of a real connection: the TLS handshake, the SASL login, and the
// authorization of the resulting user.
//
// JAAS files are on other hosts, so they aren't opened. A key store usually is too, and is read only
// if this machine has it.

// A link is a new network connection that a migration requires. It leads either from any node to a
// KRaft controller, or from a KRaft controller to a ZooKeeper-mode broker.
type link struct {
	client   *Process
	server   *Process
	listener string // the name of the server's listener
}

const (
	anonymous   = "User:ANONYMOUS"
	unknownUser = "" // the files don't show who the client is
)

// checkLinks checks the links between all pairs of files. A controller's file is also paired with
// itself, because it stands for the other controllers.
func (c *checker) checkLinks(all []Process) {
	for i := range all {
		for k := range all {
			if l, ok := linkBetween(&all[i], &all[k]); ok {
				c.checkLink(l)
			}
		}
	}
}

// linkBetween returns the link from one file's node to another's, if a migration requires one.
func linkBetween(client, server *Process) (link, bool) {
	controllerListeners := client.listenerNames(controllerListenersSetting)
	if !client.FromFile || !server.FromFile || len(controllerListeners) == 0 {
		return link{}, false
	}

	hasNoOtherVoter := client.isController() && len(server.voters()) == 1
	switch {
	case server.isController() && !hasNoOtherVoter:
		return link{client: client, server: server, listener: controllerListeners[0]}, true
	case server.isZooKeeperBroker() && client.isController() && client.hasMigrationFlag():
		return link{client: client, server: server, listener: server.interBrokerListener()}, true
	}
	return link{}, false
}

// checkLink reports the first step at which a link fails.
func (c *checker) checkLink(l link) {
	protocol := l.server.effectiveProtocol(l.listener)
	if protocol == "" || protocol != l.client.effectiveProtocol(l.listener) {
		return // checkProtocolMap and checkSameSecurityProtocols look for these mistakes
	}
	if protocol != "PLAINTEXT" {
		c.needsNodeCredentials = true
	}
	if l.client.mayBeIncomplete || l.server.mayBeIncomplete {
		return // a container image or a template may add whatever seems to be missing
	}

	if strings.HasSuffix(protocol, "SSL") && !c.checkHandshake(l, protocol) {
		return
	}
	if strings.HasPrefix(protocol, "SASL") && (!c.checkMechanism(l) || !c.checkLogin(l)) {
		return
	}
	if isKafkaAuthorizer(l.server.authorizer()) {
		c.checkUser(l, protocol)
	}
}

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

// A linkFault is a mistake in the file of one of a link's ends, which makes the link fail.
type linkFault struct {
	file    *Process // the link's client or server
	setting string   // the setting that is wrong or missing
	why     string
	fix     string
}

const kindBrokenLink = "nodes-cannot-talk"

// brokerUnreachableEffect replaces the finding's usual effect if the link's server is a broker.
const brokerUnreachableEffect = "The new controller will take over, but the brokers will never hear from it. " +
	"Once one of them stops, its partitions will reject acks=all writes."

// addLinkFault reports a fault of l, unless that has been done already. Several links may reveal
// the same mistake.
func (c *checker) addLinkFault(l link, fault linkFault) {
	if c.isReported(fault, l.stage()) {
		return
	}

	f := c.add(kindBrokenLink, fault.file.Name).because(fault.why).about(fault.setting).atStage(l.stage())
	f.Fix = fault.fix
	if !l.server.isController() {
		f.Effect = brokerUnreachableEffect
	}
}

// isReported reports whether there is an error about the fault's setting. An error about a link
// that fails at another stage of the migration doesn't count.
func (c *checker) isReported(fault linkFault, at stage) bool {
	return slices.ContainsFunc(c.findings, func(f Finding) bool {
		sameSetting := f.Subject == fault.file.Name && f.Setting == fault.setting
		linkAtOtherStage := f.Kind == kindBrokenLink && f.stage != at
		return sameSetting && f.Severity == Error && !linkAtOtherStage
	})
}

// stage returns the stage at which a failure of l takes effect.
func (l link) stage() stage {
	if !l.server.isController() || l.client.isKRaftBroker() {
		return brokerRestarts
	}
	return beforeTakeover
}

// listenerOverride returns the value that p gives a setting for l's listener alone, or "".
func (l link) listenerOverride(p *Process, name string) string {
	value, _ := p.value(listenerPrefix(l.listener) + name)
	return value
}

// effectiveSetting returns the value that applies to l's listener in p.
// Kafka: AbstractConfig.valuesWithPrefixOverride.
func (l link) effectiveSetting(p *Process, name string) string {
	value, _ := p.value(name)
	return cmp.Or(l.listenerOverride(p, name), value)
}

// kerberosUser applies the server's rules to the Kerberos principal in the client's file. It
// assumes that the principal's realm is the default one.
func (l link) kerberosUser() string {
	principal := kerberos.ParsePrincipal(l.jaasOptions()["principal"])
	rulesSetting := mustFindCarriedSetting("sasl.kerberos.principal.to.local.rules")
	rules, known := rulesSetting.valueForListener(l.listener, l.server)
	namer, err := kerberos.NewShortNamer(principal.Realm, splitList(rules))
	if principal.Name == "" || placeholder.MatchString(principal.Name) || !known || err != nil {
		return unknownUser
	}

	name, err := namer.ShortName(principal)
	if err != nil {
		return unknownUser
	}
	return security.Principal(name)
}

// jaasUser matches an option such as username="admin", unless the name has a placeholder.
var jaasUser = regexp.MustCompile(`\busername\s*=\s*"([^"$]+)"`)

// clientUser returns the principal by which the server knows the client, or unknownUser.
func (l link) clientUser(protocol string) string {
	builder := mustFindCarriedSetting("principal.builder.class")
	if class, _ := builder.valueForListener(l.listener, l.server); class != builder.kafkaDefault {
		return unknownUser // a custom class may name the client in any way
	}

	mechanism := l.clientMechanism()
	switch {
	case protocol == "PLAINTEXT":
		return anonymous
	case protocol == "SSL" && (l.clientAuth(protocol) == "none" || !l.hasKeyStore(l.client)):
		return anonymous
	case protocol == "SSL":
		client := security.Settings{Values: l.client.Settings}
		server := security.Settings{Values: l.server.Settings}
		if name, err := security.CertificateUser(client, server, l.listener); err == nil {
			return security.Principal(name)
		}
	case mechanism == "GSSAPI":
		return l.kerberosUser()
	case mechanism == "PLAIN", strings.HasPrefix(mechanism, "SCRAM"):
		if match := jaasUser.FindStringSubmatch(l.jaasConfig()); match != nil {
			return "User:" + match[1]
		}
	}
	return unknownUser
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
		z := c.snapshot.Znodes.Znode(model.ACLTypePath(model.LiteralPattern, "CLUSTER") + "/" + name)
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

// checkVoterPorts reports nodes that look for a controller at a port on which it doesn't listen.
// Hosts aren't compared, because they may have several names.
func (c *checker) checkVoterPorts(all []Process) {
	for _, controller := range all {
		endpoints := splitList(controller.Settings[listenersSetting] + "," + controller.Settings[advertisedSetting])
		if !controller.isController() || len(endpoints) == 0 || placeholder.MatchString(strings.Join(endpoints, ",")) {
			continue
		}
		var ports []string
		for _, endpoint := range endpoints {
			ports = append(ports, portOf(endpoint))
		}

		for i := range all {
			p := &all[i]
			for _, voter := range splitList(p.Settings[votersSetting]) {
				isThisController := strings.HasPrefix(voter, fmt.Sprintf("%d@", controller.id()))
				if isThisController && !slices.Contains(ports, portOf(voter)) && !c.hasFindingFor(p, votersSetting) {
					why := voter + ", and " + controller.Name + " has " + endpoints[0]
					c.add("voter-port-differs", p.Name).because(why).about(votersSetting)
				}
			}
		}
	}
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }

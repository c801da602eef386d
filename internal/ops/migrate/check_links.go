package migrate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// A link is a new network connection that a migration requires. It leads either from any node to a
// KRaft controller, or from a KRaft controller to a ZooKeeper-mode broker.
type link struct {
	from, to *Process
	listener string
}

const (
	anonymous   = "User:ANONYMOUS"
	unknownUser = ""
)

// checkLinks checks that the nodes can talk to each other, as far as their files show it. JAAS files are on other hosts, so
// it does not open them. A key store mostly is too, and is read only if this machine has it.
func (c *checker) checkLinks(list []Process) {
	for i := range list {
		for k := range list {
			l := link{from: &list[i], to: &list[k]}
			switch ofQuorum := l.from.listenerNames(controllerListenersSetting); {
			case !l.from.FromFile || !l.to.FromFile || ofQuorum == nil:
				continue
			case l.to.isController() && (!l.from.isController() || len(l.to.voters()) != 1):
				l.listener = ofQuorum[0]
			case l.to.isZooKeeperBroker() && l.from.isController() && l.from.hasFlag():
				l.listener = l.to.interBrokerListener()
			default:
				continue
			}
			c.link(l)
		}
	}
}

func (c *checker) link(l link) {
	protocol := l.to.effectiveProtocol(l.listener)
	if protocol == "" || protocol != l.from.effectiveProtocol(l.listener) { // see checkProtocolMap and checkSameProtocols
		return
	}
	c.hasSecuredLink = c.hasSecuredLink || protocol != "PLAINTEXT"
	if l.from.partial || l.to.partial {
		return
	}
	if strings.HasSuffix(protocol, "SSL") && !c.handshake(l, protocol) {
		return
	}
	if strings.HasPrefix(protocol, "SASL") && (!c.mechanism(l) || !c.login(l)) {
		return
	}
	switch user := l.user(protocol); {
	case l.to.authorizer() != standardAuthorizer && !slices.Contains(zooKeeperAuthorizers, l.to.authorizer()):
	case user == unknownUser:
		c.controllersUsers(l)
	case c.accepts(l, user):
		if protocol == "SSL" && user != anonymous { // the controller's host may have another key store at that path
			c.controllersUsers(l)
		}
	case user == anonymous && protocol == "SSL" && l.clientAuth(protocol) == "none":
		setting := clientAuthSetting
		if l.own(l.to, setting) != "" { // that one wins
			setting = "listener.name." + strings.ToLower(l.listener) + "." + setting
		}
		c.broken(l, l.to, setting, "it asks for no certificate on "+l.listener+", so every node is "+anonymous+", who is not a super user").
			fixBySetting(setting, "required")
	case user == anonymous && protocol == "SSL":
		c.lacksKeyStore(l, l.from)
	default:
		why := "its super.users lack " + user + ", as whom " + l.from.Name + " connects to " + l.listener
		if protocol == "SSL" {
			why += " if its host has the same key store as this one"
		}
		c.broken(l, l.to, superUsersSetting, why).First = "Add " + user + " to super.users."
	}
}

// broken notes a link that fails because of a setting of one end. Several links may show the same slip.
func (c *checker) broken(l link, p *Process, setting, why string) *Finding {
	if slices.ContainsFunc(c.findings, func(f Finding) bool {
		return f.Subject == p.Name && f.Setting == setting && f.Severity == Error && (f.Kind != "nodes-cannot-talk" || f.stage == l.stage())
	}) {
		return &Finding{}
	}
	f := c.add("nodes-cannot-talk", p.Name).because(why).atStage(l.stage())
	f.Setting = setting
	if !l.to.isController() {
		f.Then = "The new controller will take over, but the brokers will never hear from it. Once one of them stops, its partitions " +
			"will reject acks=all writes."
	}
	return f
}

func (l link) stage() stage {
	if !l.to.isController() || l.from.isKRaftBroker() {
		return brokerRestarts
	}
	return beforeTakeover
}

// own is a setting that one end has for this listener alone, or empty.
func (l link) own(p *Process, name string) string {
	value, _ := p.value("listener.name." + strings.ToLower(l.listener) + "." + name)
	return value
}

// setting is what applies to this listener. Kafka: AbstractConfig.valuesWithPrefixOverride.
func (l link) setting(p *Process, name string) string {
	value, _ := p.value(name)
	return cmp.Or(l.own(p, name), value)
}

// clientAuth: with SASL, only a listener's own setting counts. Kafka: ChannelBuilders.create.
func (l link) clientAuth(protocol string) string {
	if protocol == "SSL" {
		return cmp.Or(l.setting(l.to, clientAuthSetting), "none")
	}
	return cmp.Or(l.own(l.to, clientAuthSetting), "none")
}

func (l link) hasKeyStore(p *Process) bool {
	return slices.ContainsFunc([]string{"ssl.keystore.location", "ssl.keystore.key", "ssl.engine.factory.class"},
		func(name string) bool { return l.setting(p, name) != "" })
}

// handshake is false if TLS fails. A broker serves its listener today, perhaps with a key store that is set in ZooKeeper.
func (c *checker) handshake(l link, protocol string) bool {
	switch {
	case l.to.isController() && !l.hasKeyStore(l.to):
		c.lacksKeyStore(l, l.to)
	case l.clientAuth(protocol) == "required" && !l.hasKeyStore(l.from):
		c.lacksKeyStore(l, l.from)
	default:
		return true
	}
	return false
}

func (c *checker) lacksKeyStore(l link, p *Process) {
	f := c.broken(l, p, "ssl.keystore.location", "it has no key store for "+l.listener+", where it must show a certificate")
	f.First = "Set ssl.keystore.location and its passwords, for all listeners or with the prefix listener.name." + strings.ToLower(l.listener) + "."
}

// chosenMechanism is that with which the connecting end logs in, and the setting that says so.
func (l link) chosenMechanism() (mechanism, setting string) {
	setting = "sasl.mechanism.inter.broker.protocol"
	if l.to.isController() {
		setting = "sasl.mechanism.controller.protocol"
	}
	mechanism, _ = l.from.value(setting)
	return cmp.Or(mechanism, "GSSAPI"), setting
}

// mechanism is false if the two ends do not agree on one.
func (c *checker) mechanism(l link) bool {
	chosen, setting := l.chosenMechanism()
	enabled := cmp.Or(l.setting(l.to, "sasl.enabled.mechanisms"), "GSSAPI")
	if slices.Contains(splitList(enabled), chosen) || placeholder.MatchString(chosen+enabled) {
		return true
	}
	f := c.broken(l, l.from, setting, setting+" is "+chosen+", and "+l.to.Name+" takes only "+enabled+" on "+l.listener)
	f.First = "Choose a mechanism that sasl.enabled.mechanisms has there."
	return false
}

// jaasEntry is the login of the connecting end. It has no options if that is in a JAAS file.
func (l link) jaasEntry() jaas.Entry {
	chosen, _ := l.chosenMechanism()
	e, _ := jaas.ParseEntry(l.own(l.from, strings.ToLower(chosen)+".sasl.jaas.config"), "") // parses reports the error
	return e
}

// login is false if the connecting end cannot log in with its mechanism.
func (c *checker) login(l link) bool {
	const serviceSetting = "sasl.kerberos.service.name"
	chosen, setting := l.chosenMechanism()
	options := l.jaasEntry().Options
	hasService := options["serviceName"] != "" || l.setting(l.from, serviceSetting) != "" || l.own(l.from, "gssapi."+serviceSetting) != ""
	hasOwnStore := l.own(l.to, strings.ToLower(chosen)+".sasl.server.callback.handler.class") != ""
	switch {
	case chosen == "GSSAPI" && options != nil && !hasService: // Kafka: KerberosLogin.getServiceName
		f := c.broken(l, l.from, serviceSetting, "it has no "+serviceSetting+" for "+l.listener)
		f.fixBySetting(serviceSetting, cmp.Or(l.setting(l.to, serviceSetting), "kafka"))
	case strings.HasPrefix(chosen, "SCRAM") && l.from.isController() && l.to.isController() && !hasOwnStore:
		f := c.broken(l, l.from, setting, setting+" is "+chosen+", and a controller gets those credentials from the metadata log, which needs a leader first (KAFKA-15513)")
		f.First = "Use PLAIN, GSSAPI or certificates on " + l.listener + "."
	default:
		return true
	}
	return false
}

// kerberosUser applies the rules of the other end to the principal in the file. Its realm is taken for the default one.
func (l link) kerberosUser() string {
	principal := kerberos.ParsePrincipal(l.jaasEntry().Options["principal"])
	rules, known := carriedNamed("sasl.kerberos.principal.to.local.rules").valueForListener(l.listener, l.to)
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

var jaasUser = regexp.MustCompile(`\busername\s*=\s*"([^"$]+)"`)

// user is as whom the connecting end is known to the other.
func (l link) user(protocol string) string {
	builder := carriedNamed("principal.builder.class")
	chosen, _ := l.chosenMechanism()
	switch class, _ := builder.valueForListener(l.listener, l.to); {
	case class != builder.kafkaDefault:
	case protocol == "PLAINTEXT", protocol == "SSL" && (l.clientAuth(protocol) == "none" || !l.hasKeyStore(l.from)):
		return anonymous
	case protocol == "SSL":
		from := security.Settings{Values: l.from.Settings}
		to := security.Settings{Values: l.to.Settings}
		if name, err := security.CertificateUser(from, to, l.listener); err == nil {
			return security.Principal(name)
		}
	case chosen == "GSSAPI":
		return l.kerberosUser()
	case chosen == "PLAIN", strings.HasPrefix(chosen, "SCRAM"):
		if m := jaasUser.FindStringSubmatch(l.own(l.from, strings.ToLower(chosen)+".sasl.jaas.config")); m != nil {
			return "User:" + m[1]
		}
	}
	return unknownUser
}

// accepts tells whether a user may send a cluster's own requests. A controller has the ACLs only after the copy, and
// lets only super users vote. Kafka: StandardAuthorizerData.authorize.
func (c *checker) accepts(l link, user string) bool {
	users, known := carriedNamed(superUsersSetting).valueIn(l.to)
	open, _ := carriedNamed(allowEveryoneSetting).valueIn(l.to)
	switch {
	case !known || slices.Contains(principals(users), user):
		return true
	case l.to.isController() && l.from.isController():
		return false
	case l.to.isController() && l.from.isZooKeeperBroker() && !c.begun:
		return open == "true"
	}
	return c.mayActOnCluster(user, open == "true")
}

// mayActOnCluster goes by the ACLs in ZooKeeper. It takes an entry for one host as meant for the node's.
func (c *checker) mayActOnCluster(user string, openWithoutACL bool) bool {
	var rules []security.Rule
	for _, name := range []string{security.ClusterName, "*"} {
		z := c.snapshot.Znodes.Znode(model.ACLTypePath(model.LiteralPattern, "CLUSTER") + "/" + name)
		if z.Err != "" { // see no-permission
			return true
		}
		var list struct {
			ACLs []struct{ Principal, PermissionType, Operation string }
		}
		_ = json.Unmarshal(z.Data, &list) // see acl-malformed
		for _, entry := range list.ACLs {
			operation := map[string]security.Operation{"clusteraction": security.ClusterAction, "all": security.All}[strings.ToLower(entry.Operation)]
			rules = append(rules, security.Rule{Principal: entry.Principal, Host: "*", Operation: operation,
				Deny: strings.EqualFold(entry.PermissionType, "deny"), Resource: security.Cluster, Name: name})
		}
	}
	request := security.Request{Principal: user, Operation: security.ClusterAction, Resource: security.Cluster, Name: security.ClusterName}
	return security.NewRules(rules, nil, openWithoutACL).Allows(request)
}

// controllersUsers is for a controller whose user the files do not show. It is one of its own super users, or the
// controllers elect no leader, so the brokers should accept each of those.
func (c *checker) controllersUsers(l link) {
	users, known := carriedNamed(superUsersSetting).valueIn(l.from)
	if !known || l.to.isController() || c.hasFindingFor(l.to, superUsersSetting) {
		return
	}
	refused := slices.DeleteFunc(principals(users), func(user string) bool { return c.accepts(l, user) })
	if len(refused) > 0 {
		c.dropFinding("more-super-users", l.from.Name)
		c.add("controller-user-refused", l.to.Name).because(strings.Join(refused, ", ")).Setting = superUsersSetting
	}
}

// checkVoterPorts finds a file that looks for a controller at a port on which that does not listen. The hosts may have several names.
func (c *checker) checkVoterPorts(list []Process) {
	port := func(address string) string { return address[strings.LastIndex(address, ":")+1:] }
	for _, controller := range list {
		endpoints := splitList(controller.Settings[listenersSetting] + "," + controller.Settings[advertisedSetting])
		if !controller.isController() || endpoints == nil || placeholder.MatchString(strings.Join(endpoints, ",")) {
			continue
		}
		for i := range list {
			p := &list[i]
			for _, voter := range splitList(p.Settings[votersSetting]) {
				listens := slices.ContainsFunc(endpoints, func(e string) bool { return port(e) == port(voter) })
				if strings.HasPrefix(voter, fmt.Sprint(controller.id(), "@")) && !listens && !c.hasFindingFor(p, votersSetting) {
					c.add("voter-port-differs", p.Name).because(voter + ", and " + controller.Name + " has " + endpoints[0]).Setting = votersSetting
				}
			}
		}
	}
}

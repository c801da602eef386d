package security

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/kafka/kerberos"
	"kstate/zkwatch"
)

// This file finds the SASL login for ZooKeeper in the JAAS file, and implements the one with
// Kerberos (GSSAPI). The other kind, DIGEST-MD5, is in digest.go.

// ZooKeeperLogin returns the ZooKeeper SASL login from the JAAS file. It returns nil if there is no
// file or the file configures only Kafka logins. ZooKeeper: ZooKeeperSaslClient,
// SecurityUtils.createSaslClient.
func (j Java) ZooKeeperLogin() (zkwatch.SASL, error) {
	configuredSection := j.properties["zookeeper.sasl.clientconfig"]
	section := cmp.Or(configuredSection, "Client")
	e, found, err := j.findEntryInFile(GSSAPI, section)
	switch {
	case err != nil:
		return nil, err
	case !found:
		required := configuredSection != ""
		return nil, j.checkMissingSection(section, required)
	case !e.Is(loginModules[GSSAPI]):
		// Any login module other than Kerberos's means DIGEST-MD5, even Kafka's PlainLoginModule.
		user, password, err := userAndPassword(e)
		if err != nil {
			return nil, errorAt(e.Origin, "%v", err)
		}
		return digestLogin{user: user, password: password, origin: e.Origin}, nil
	}

	login, err := j.kerberosLogin(e)
	if err != nil {
		return nil, errorAt(e.Origin, "%v", err)
	}
	return &zooKeeperGSSAPI{tickets: kerberos.NewClient(login), java: j, origin: e.Origin}, nil
}

// checkMissingSection decides whether it is an error that the JAAS file has no login for ZooKeeper
// in the wanted section. It is not if there is no file, or if the file seems meant for Kafka alone.
func (j Java) checkMissingSection(wanted string, required bool) error {
	file, _ := j.sections() // the caller has already read it without an error
	names := slices.Sorted(maps.Keys(file))
	hasKafkaSection := slices.ContainsFunc(names, func(name string) bool {
		return name == "KafkaClient" || strings.HasSuffix(name, "KafkaServer")
	})
	misspelt := slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, wanted) })
	onlyForKafka := hasKafkaSection && !required && !misspelt

	switch {
	case j.file == "" || onlyForKafka:
		return nil
	case len(names) == 0:
		return fmt.Errorf("the JAAS file %s is empty", j.file)
	}
	return fmt.Errorf(missingSectionFormat, j.file, wanted, strings.Join(names, ", "))
}

// A zooKeeperGSSAPI authenticates to ZooKeeper with Kerberos.
type zooKeeperGSSAPI struct {
	tickets *kerberos.Client
	java    Java
	origin  string
}

func (z *zooKeeperGSSAPI) User() string { return z.tickets.Principal().String() }

func (z *zooKeeperGSSAPI) String() string { return fmt.Sprintf("%s (%s)", z.tickets, z.origin) }

func (z *zooKeeperGSSAPI) Begin(ctx context.Context, host string) (zkwatch.SASLExchange, error) {
	initiator, err := z.tickets.Begin(ctx, z.service(host))
	if err != nil {
		return nil, err
	}
	return &zooKeeperGSSAPIExchange{initiator: initiator}, nil
}

// service returns the Kerberos service of the ZooKeeper server on host. It is zookeeper/HOST, unless
// system properties say otherwise. ZooKeeper: SaslServerPrincipal.
func (z *zooKeeperGSSAPI) service(host string) kerberos.Service {
	properties := z.java.properties
	realm := properties["zookeeper.server.realm"]
	principal := kerberos.ParsePrincipal(properties["zookeeper.server.principal"])
	if principal.Name != "" {
		return kerberos.Service{Name: principal.Name, Realm: cmp.Or(principal.Realm, realm)}
	}

	return kerberos.Service{
		Name:    cmp.Or(properties["zookeeper.sasl.client.username"], "zookeeper"),
		Host:    host,
		Realm:   realm,
		Literal: properties.Off("zookeeper.sasl.client.canonicalize.hostname"),
	}
}

// A zooKeeperGSSAPIExchange is the client side of a single GSSAPI authentication. The client sends
// its ticket, and then its choice of security layer. It is done when the server has accepted that.
type zooKeeperGSSAPIExchange struct {
	initiator *kerberos.Initiator
	step      int // the number of calls to Next so far
}

func (x *zooKeeperGSSAPIExchange) Next(challenge []byte) (response []byte, done bool, err error) {
	const sendTicket, chooseLayer = 1, 2
	x.step++
	switch {
	case x.step == sendTicket:
		return x.initiator.First, false, nil
	case x.step > chooseLayer:
		return nil, true, nil
	case bytes.Contains(challenge, []byte(`nonce="`)):
		return nil, false, errors.New(wantsDigestText)
	}

	// The challenge is the server's offer of security layers.
	response, err = x.initiator.Second(challenge)
	return response, false, err
}

// Refused returns the likely reason why the server has rejected the login.
func (x *zooKeeperGSSAPIExchange) Refused() string {
	return fmt.Sprintf(ticketRefusedFormat, x.initiator.Service)
}

// These are the longer messages about a ZooKeeper login.
const (
	missingSectionFormat = "the JAAS file %s has no login module in a section %s, which is for ZooKeeper. It has: %s"
	wantsDigestText      = "the server wants DIGEST-MD5, not Kerberos: give a JAAS file with a username and a password"
	ticketRefusedFormat  = "the ticket is for %s, and the server may have another principal or an old key. -Dzookeeper.server.principal in KAFKA_OPTS names another"
)

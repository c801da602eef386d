package app

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/kerberos"
	"kstate/internal/kafka/security"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// With zookeeper.set.acl, only its creator may change a znode. So ZooKeeper must know kstate and the
// brokers under the same identity. A super user could still act as the controller, but would create
// znodes that the brokers can't change. Identities are written as scheme:id, as in an ACL.

const (
	logInAsBrokers = "Authenticate as they do, by passing their files with --properties and --jaas"

	otherIdentityFormat = "the brokers could not change the znodes that kstate would create: " +
		"ZooKeeper knows them as %s, and kstate as %s. " + logInAsBrokers
	unknownIdentityFormat = "kstate cannot tell whether the brokers can change the znodes that it creates: " +
		"ZooKeeper knows them as %s, but does not report kstate's identity before release 3.7, " +
		"and kstate logs in as %s. " + logInAsBrokers
	unknownBrokersFormat = "kstate cannot tell whether the brokers can change the znodes that it creates: " +
		"the ACL of %s does not show their identity. Check that they use zookeeper.set.acl and the same login"
)

// checkLogin returns an error if ZooKeeper knows kstate and the brokers under different identities,
// and a warning if it can't tell. opt must be the options of zr's connection.
func (zr *znodeReader) checkLogin(ctx context.Context, opt zkwatch.Options) (warnings []string, err error) {
	path, brokers, err := zr.brokerIdentities(ctx)
	if err != nil {
		return nil, err
	}
	if len(brokers) == 0 {
		return []string{fmt.Sprintf(unknownBrokersFormat, path)}, nil
	}

	own, err := zr.conn.WhoAmI(ctx)
	if err != nil {
		return nil, source.Unknown(err)
	}
	isSame := state.No
	if slices.ContainsFunc(own, func(id string) bool { return slices.Contains(brokers, id) }) {
		isSame = state.Yes
	}

	// An older server doesn't say who kstate is, so go by what kstate has told it.
	if own == nil {
		own = claimedIdentities(opt, zr.conn.State())
		isSame = anyClaimMatches(own, brokers)
	}

	switch isSame {
	case state.Yes:
		return nil, nil
	case state.No:
		return nil, fmt.Errorf(otherIdentityFormat, nameIdentities(brokers), nameIdentities(own))
	}
	return []string{fmt.Sprintf(unknownIdentityFormat, nameIdentities(brokers), nameIdentities(own))}, nil
}

// brokerIdentities returns the brokers' identities, and the path of the znode whose ACL shows them.
// That is a broker's registration, if there is one.
func (zr *znodeReader) brokerIdentities(ctx context.Context) (path string, identities []string, err error) {
	ids, err := zr.children(znode.BrokerIDsPath)
	if err != nil {
		return "", nil, err
	}
	path = znode.BrokerIDsPath
	if len(ids) > 0 {
		path += "/" + ids[0]
	}

	identities, err = zr.conn.Identities(ctx, path)
	if err != nil {
		return "", nil, source.Unknown(err)
	}
	return path, identities, nil
}

func nameIdentities(identities []string) string {
	if len(identities) == 0 {
		return "an anonymous client"
	}
	return strings.Join(identities, ", ")
}

// claimedIdentities returns the identities that a connection has logged in with.
func claimedIdentities(opt zkwatch.Options, conn zkwatch.State) (claims []string) {
	if opt.SASL != nil && conn.Anonymous == nil {
		claims = append(claims, "sasl:"+opt.SASL.User())
	}
	if user, _, ok := strings.Cut(opt.Digest, ":"); ok {
		claims = append(claims, "digest:"+user)
	}
	if opt.TLS != nil && len(opt.TLS.Certificates) > 0 {
		claims = append(claims, "x509:"+subjectOf(opt.TLS.Certificates[0].Certificate))
	}
	return claims
}

// subjectOf returns the name that ZooKeeper gives the owner of a certificate chain, or "" if that is unknown.
// ZooKeeper: X509AuthenticationProvider.getClientId.
func subjectOf(chain [][]byte) string {
	if len(chain) == 0 {
		return ""
	}
	leaf, err := x509.ParseCertificate(chain[0])
	if err != nil {
		return ""
	}
	return security.SubjectName(leaf)
}

// anyClaimMatches reports whether ZooKeeper turns any of the claims into one of the identities.
func anyClaimMatches(claims, identities []string) state.Verdict {
	result := state.No
	for _, claim := range claims {
		for _, identity := range identities {
			switch claimMatches(claim, identity) {
			case state.Yes:
				return state.Yes
			case state.Undecided:
				result = state.Undecided
			}
		}
	}
	return result
}

func claimMatches(claim, identity string) state.Verdict {
	claimedScheme, claimedID, _ := strings.Cut(claim, ":")
	scheme, id, _ := strings.Cut(identity, ":")

	isBuiltIn := scheme == "sasl" || scheme == "digest" || scheme == "x509"
	switch {
	case claim == identity:
		return state.Yes
	case !isBuiltIn:
		return state.Undecided // a plugin may derive its identities from any login
	case claimedScheme != scheme:
		return state.No
	case claimedID == "":
		return state.Undecided
	case scheme == "sasl":
		return saslUserMatches(claimedID, id)
	case scheme == "x509" && !strings.Contains(id, "="):
		return state.Undecided // a plugin has chosen something other than the subject
	}
	return state.No
}

// saslUserMatches reports whether ZooKeeper knows a SASL user as id. It may remove the host and the realm from a
// Kerberos principal, and its auth_to_local rules may replace the rest.
// ZooKeeper: SaslServerCallbackHandler.handleAuthorizeCallback.
func saslUserMatches(user, id string) state.Verdict {
	claimed := kerberos.ParsePrincipal(user)
	known := kerberos.ParsePrincipal(id)
	claimedName, claimedHost, _ := strings.Cut(claimed.Name, "/")
	knownName, knownHost, _ := strings.Cut(known.Name, "/")

	hasOtherHost := knownHost != "" && knownHost != claimedHost
	hasOtherRealm := known.Realm != "" && known.Realm != claimed.Realm
	rulesApply := claimed.Realm != ""
	switch {
	case hasOtherHost || hasOtherRealm:
		return state.No
	case claimedName == knownName:
		return state.Yes
	case rulesApply:
		return state.Undecided
	}
	return state.No
}

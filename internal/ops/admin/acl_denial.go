package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// This file explains to the operator why ZooKeeper denies kstate a write, and how to authenticate.

// LacksWritePermission reports whether conn is known to lack permission to write the znode at path. It
// returns false if the ACL can't be read.
func LacksWritePermission(ctx context.Context, conn *zkwatch.Conn, path string) bool {
	grants, _ := conn.Grants(ctx, path) // an unreadable ACL has no grants
	if !isProtectedACL(grants) {
		return false
	}
	identities, _ := conn.WhoAmI(ctx) // without them, explainDenial can't tell
	s := Settings{IsAuthenticated: conn.Identity() != "", Identities: identities}
	return s.explainDenial(grants, "write") != ""
}

// explainDenial says why an ACL denies kstate the verb, which is "create", "write" or "delete". It
// returns "" if the ACL allows it, or if kstate can't tell.
func (s *Settings) explainDenial(grants []zkwatch.Grant, verb string) string {
	permission := verb[:1] // an ACL abbreviates each permission to its first letter
	if s.mayHavePermission(grants, permission) {
		return ""
	}

	isAuthenticated := s.IsAuthenticated
	allowed := grantees(grants, permission)
	advice := howToLogIn(grants, isAuthenticated)
	if !isAuthenticated {
		return fmt.Sprintf("only %s may %s these znodes, and kstate is not authenticated. %s", allowed, verb, advice)
	}
	if s.Identities == nil {
		return "" // ZooKeeper hasn't reported kstate's identities, so the ACL may name one of them
	}
	return fmt.Sprintf("only %s may %s these znodes, and ZooKeeper knows kstate as %s. %s",
		allowed, verb, strings.Join(s.Identities, ", "), advice)
}

// mayHavePermission reports whether an ACL gives the permission to everyone or to one of kstate's known
// identities. An unknown ACL, and one with a grant by IP address, get the benefit of the doubt.
func (s *Settings) mayHavePermission(grants []zkwatch.Grant, permission string) bool {
	isSuperUser := slices.Contains(s.Identities, "super:")
	if len(grants) == 0 || isSuperUser {
		return true
	}

	for _, g := range grants {
		if g.Scheme == "ip" {
			return true
		}
		appliesToKstate := g.Scheme == "world" || slices.Contains(s.Identities, g.Scheme+":"+g.ID)
		if appliesToKstate && strings.Contains(g.Perms, permission) {
			return true
		}
	}
	return false
}

// grantees names the identities that have a permission.
func grantees(grants []zkwatch.Grant, permission string) string {
	var names []string
	for _, g := range grants {
		if strings.Contains(g.Perms, permission) {
			names = append(names, g.Scheme+":"+g.ID)
		}
	}
	if names == nil {
		return "ZooKeeper's super user"
	}
	return strings.Join(names, ", ")
}

// explainNoAuth explains a write that ZooKeeper has rejected with NOAUTH. For example:
//
//	permission denied; nothing was written. /admin has the ACL sasl:kafka:cdrwa, and kstate is not
//	authenticated. To authenticate, pass --jaas with a file that contains the brokers' Client section
func (p *Plan) explainNoAuth(conn *zkwatch.Conn, op model.Op) string {
	identity := conn.Identity()
	isAuthenticated := identity != ""
	loginStatus := "kstate is not authenticated"
	if isAuthenticated {
		loginStatus = "kstate is authenticated as " + identity
	}

	// The parent's ACL decides who may create or delete a znode.
	aclPath := op.Path
	if op.Kind != model.OpSet {
		aclPath = znode.ParentPath(aclPath)
	}
	grants, _ := conn.Grants(context.Background(), aclPath) // the advice can do without them

	advice := howToLogIn(grants, isAuthenticated)
	if len(grants) == 0 {
		return fmt.Sprintf("permission denied; %s. %s. %s", p.notWrittenClause(), loginStatus, advice)
	}
	return fmt.Sprintf("permission denied; %s. %s has the ACL %s, and %s. %s",
		p.notWrittenClause(), aclPath, aclText(grants), loginStatus, advice)
}

// explainInvalidACL explains a new znode that ZooKeeper has rejected with INVALIDACL.
func (p *Plan) explainInvalidACL(conn *zkwatch.Conn) string {
	identity := conn.Identity()
	if identity == "" {
		return fmt.Sprintf("%s: %s", p.notWrittenClause(), whyCreatorACLIsInvalid)
	}
	return fmt.Sprintf("%s: ZooKeeper does not accept the ACL of the new znode from %s. "+
		"Authenticate as the brokers do, by passing their files with --properties and --jaas",
		p.notWrittenClause(), identity)
}

// whyCreatorACLIsInvalid explains INVALIDACL for a session that hasn't authenticated. The scheme
// "auth" stands for the creator's identities, and such a session has none.
const whyCreatorACLIsInvalid = "zookeeper.set.acl in your settings restricts new znodes to their creator, " +
	"but kstate is not authenticated. " +
	"Check that these settings belong to this cluster, and use --jaas to authenticate as its brokers do"

// loginAdviceByScheme says how to get an identity of each scheme.
var loginAdviceByScheme = []struct{ scheme, advice string }{
	{"sasl", "pass --jaas with a file that contains the brokers' Client section"},
	{"x509", "pass the brokers' certificate with --properties or --zk-tls-config-file"},
	{"digest", "pass that user with --zookeeper-digest"},
}

// howToLogIn says how to authenticate with the schemes that an ACL names. If it names no known
// scheme, perhaps because it couldn't be read, the advice is general.
func howToLogIn(grants []zkwatch.Grant, isAuthenticated bool) string {
	var ways []string
	for _, login := range loginAdviceByScheme {
		if slices.ContainsFunc(grants, func(g zkwatch.Grant) bool { return g.Scheme == login.scheme }) {
			ways = append(ways, login.advice)
		}
	}

	if ways == nil {
		return "Authenticate as the brokers do, by passing their files with --properties and --jaas"
	}
	if isAuthenticated {
		return "That identity lacks the permission. Instead, " + strings.Join(ways, ", or ")
	}
	return "To authenticate, " + strings.Join(ways, ", or ")
}

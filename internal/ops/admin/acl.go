package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// This file chooses the ACLs of new znodes, and explains permission problems to the operator. An ACL
// is a list of grants, each of which has a scheme, an ID and permissions. As in zkCli, a permission
// is written as the first letter of create, delete, read, write or admin.

// aclFor chooses the ACL of a new znode and returns it as text. Brokers must be able to write below
// the znode, and kstate need not have their identity. So on a protected cluster, the znode gets a
// copy of an existing znode's ACL, and aclFor records that znode in Plan.ACLs.
func (d *draft) aclFor(path string) string {
	// The template is the nearest ancestor that already exists.
	template := znode.ParentPath(path)
	for hasOp(d.plan, model.OpCreate, template) {
		template = znode.ParentPath(template)
	}
	grants := d.grants(template)
	d.warnOfRights(grants)

	// With zookeeper.set.acl, the brokers protect the znodes that they create. An open ancestor is
	// older than that setting, so /controller is a better template. A znode that may get passwords
	// takes no chances, and follows /controller even if that setting is unknown.
	settings := &d.planner.Settings
	setACL, _ := settings.Broker.Switch(config.SetACL)
	isSensitive := znode.IsSensitivePath(path)
	if !protects(grants) && (setACL || isSensitive) && !d.get(znode.ControllerPath).Missing {
		template = znode.ControllerPath
		grants = d.grants(template)
	}

	switch {
	case protects(grants):
		if d.plan.ACLs == nil {
			d.plan.ACLs = map[string]string{}
		}
		d.plan.ACLs[path] = template
		if isSensitive { // see zkwatch.Conn.DoCopyingACLs
			grants = slices.DeleteFunc(slices.Clone(grants), func(g zkwatch.Grant) bool { return g.Scheme == "world" })
		}
		return aclText(grants)
	case setACL:
		if settings.Identity {
			d.warnOnce(warnOnlyKstateMayChange)
		} else {
			d.warnOnce("ZooKeeper will reject this: %s", setACLWithoutLogin)
		}
		if isSensitive {
			return "auth::cdrwa"
		}
		return "auth::cdrwa, world:anyone:r" // see zkwatch.Options.SetACL
	case settings.Identity && !settings.Broker.Complete():
		d.warnOnce(warnAnyoneMayChange)
	}
	return "world:anyone:cdrwa"
}

// setACLWithoutLogin explains ZooKeeper's INVALIDACL error. The scheme "auth" stands for the
// creator's identities, and a session that hasn't authenticated has none.
const setACLWithoutLogin = "zookeeper.set.acl in your settings restricts new znodes to their creator, but kstate is not authenticated. " +
	"Check that these settings belong to this cluster, and use --jaas to authenticate as its brokers do"

// warnOfRights warns if an ACL is known to keep kstate from creating children.
func (d *draft) warnOfRights(grants []zkwatch.Grant) {
	if why := d.planner.Settings.explainDenial(grants, "create"); why != "" {
		d.warnOnce("%s", why)
	}
}

// explainDenial says why an ACL denies kstate the verb, which is "create", "write" or "delete". It
// returns "" if the ACL allows it, or if kstate can't tell.
func (s *Settings) explainDenial(grants []zkwatch.Grant, verb string) string {
	permission := verb[:1]

	// A grant by IP address gets the benefit of the doubt.
	mayAllow := func(g zkwatch.Grant) bool {
		appliesToKstate := g.Scheme == "world" || slices.Contains(s.KnownAs, g.Scheme+":"+g.ID)
		return g.Scheme == "ip" || (strings.Contains(g.Perms, permission) && appliesToKstate)
	}
	isSuperUser := slices.Contains(s.KnownAs, "super:")
	if len(grants) == 0 || slices.ContainsFunc(grants, mayAllow) || isSuperUser {
		return ""
	}

	rule := "only " + grantees(grants, permission) + " may " + verb + " these znodes"
	switch {
	case !s.Identity:
		return rule + ", and kstate is not authenticated. " + howToLogIn(grants, s.Identity)
	case s.KnownAs != nil:
		return rule + ", and ZooKeeper knows kstate as " + strings.Join(s.KnownAs, ", ") + ". " + howToLogIn(grants, s.Identity)
	}
	return "" // kstate has authenticated, but doesn't know under which names
}

// LacksLogin reports whether conn is known to lack permission to write the znode at path. It
// returns false if the ACL can't be read.
func LacksLogin(ctx context.Context, conn *zkwatch.Conn, path string) bool {
	grants, _ := conn.Grants(ctx, path) // an unreadable ACL has no grants
	if !protects(grants) {
		return false
	}
	s := Settings{Identity: conn.Identity() != "", KnownAs: conn.WhoAmI(ctx)}
	return s.explainDenial(grants, "write") != ""
}

// logins say how to get an identity of each scheme.
var logins = []struct{ scheme, advice string }{
	{"sasl", "pass --jaas with a file that contains the brokers' Client section"},
	{"x509", "pass the brokers' certificate with --properties or --zk-tls-config-file"},
	{"digest", "pass that user with --zookeeper-digest"},
}

// howToLogIn says how to authenticate with the schemes that an ACL names. If it names none of the
// logins, perhaps because it couldn't be read, the advice is general.
func howToLogIn(grants []zkwatch.Grant, loggedIn bool) string {
	var ways []string
	for _, login := range logins {
		if slices.ContainsFunc(grants, func(g zkwatch.Grant) bool { return g.Scheme == login.scheme }) {
			ways = append(ways, login.advice)
		}
	}

	if ways == nil {
		return "Authenticate as the brokers do, by passing their files with --properties and --jaas"
	}
	if loggedIn {
		return "That identity lacks the permission. Instead, " + strings.Join(ways, ", or ")
	}
	return "To authenticate, " + strings.Join(ways, ", or ")
}

// explainNoAuth explains a write that ZooKeeper has refused for lack of permission.
func (p *Plan) explainNoAuth(conn *zkwatch.Conn, op model.Op) string {
	who := "kstate is not authenticated"
	identity := conn.Identity()
	if identity != "" {
		who = "kstate is authenticated as " + identity
	}

	// The parent's ACL decides who may create or delete a znode.
	aclPath := op.Path
	if op.Kind != model.OpSet {
		aclPath = znode.ParentPath(aclPath)
	}
	grants, _ := conn.Grants(context.Background(), aclPath) // the advice can do without them
	if len(grants) > 0 {
		who = fmt.Sprintf("%s has the ACL %s, and %s", aclPath, aclText(grants), who)
	}
	return fmt.Sprintf("permission denied; %s. %s. %s", p.notWritten(), who, howToLogIn(grants, identity != ""))
}

// explainInvalidACL explains why ZooKeeper has rejected the ACL of a new znode.
func (p *Plan) explainInvalidACL(conn *zkwatch.Conn) string {
	if identity := conn.Identity(); identity != "" {
		return p.notWritten() + ": ZooKeeper does not accept the ACL of the new znode from " + identity + ". Authenticate as the brokers " +
			"do, by passing their files with --properties and --jaas"
	}
	return p.notWritten() + ": " + setACLWithoutLogin
}

// grants reads the ACL of a znode. Like the draft's other reads, it stores a failure in d.err.
func (d *draft) grants(path string) []zkwatch.Grant {
	if d.err != nil {
		return nil
	}
	if grants, isCached := d.cachedGrants[path]; isCached {
		return grants
	}

	grants, err := d.planner.Source.Grants(context.Background(), path)
	if err != nil {
		d.err = &ReadError{Path: path, Code: model.CodeConnectionLoss}
	}
	if d.cachedGrants == nil {
		d.cachedGrants = map[string][]zkwatch.Grant{}
	}
	d.cachedGrants[path] = grants
	return grants
}

// warnOnce adds a warning unless the plan already has it.
func (d *draft) warnOnce(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(d.plan.WarningTexts(), text) {
		d.warn("%s", text)
	}
}

// protects reports whether an ACL restricts who may create children.
func protects(grants []zkwatch.Grant) bool {
	letsAnyoneCreate := func(g zkwatch.Grant) bool { return g.Scheme == "world" && strings.Contains(g.Perms, "c") }
	return len(grants) > 0 && !slices.ContainsFunc(grants, letsAnyoneCreate)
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

// aclText formats an ACL for zkCli, as in "sasl:kafka:cdrwa, world:anyone:r".
func aclText(grants []zkwatch.Grant) string {
	var entries []string
	for _, g := range grants {
		perms := ""
		for _, letter := range "cdrwa" {
			if strings.ContainsRune(g.Perms, letter) {
				perms += string(letter)
			}
		}
		entries = append(entries, g.Scheme+":"+g.ID+":"+perms)
	}
	return strings.Join(entries, ", ")
}

// The warnings about the ACL of new znodes.
const (
	warnOnlyKstateMayChange = "only kstate's identity will be able to change the new znodes, " +
		"so the brokers must authenticate to ZooKeeper with the same identity"
	warnAnyoneMayChange = "anyone will be able to change the znodes that kstate creates; " +
		"if the brokers use zookeeper.set.acl, pass --override zookeeper.set.acl=true"
)

package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
	"kstate/zkwatch"
)

// aclFor decides on the access control list of a new znode, and returns it as text. Brokers must be
// able to write below it, and kstate need not have their identity. So on a protected cluster the
// znode gets the list of its parent.
func (d *draft) aclFor(path string) string {
	like := model.ParentPath(path)
	for d.plans(like) {
		like = model.ParentPath(like)
	}
	grants := d.grants(like)
	d.warnOfRights(grants)
	setACL, _ := d.planner.Settings.Broker.Switch(config.SetACL)
	if !protects(grants) && setACL { // the brokers protect what they create, and the parents are older than that
		like = model.ControllerPath
		grants = d.grants(like)
	}
	switch {
	case protects(grants):
		if d.plan.ACLs == nil {
			d.plan.ACLs = map[string]string{}
		}
		d.plan.ACLs[path] = like
		return aclText(grants)
	case setACL:
		if d.planner.Settings.Identity {
			d.warnOnce("only kstate's identity will be able to change the new znodes, so the brokers must authenticate to ZooKeeper with " +
				"the same identity")
		} else {
			d.warnOnce("ZooKeeper will reject this: %s", setACLWithoutLogin)
		}
		return "auth::cdrwa, world:anyone:r" // see zkwatch.Options.SetACL
	case d.planner.Settings.Identity && !d.planner.Settings.Broker.Complete():
		d.warnOnce("anyone will be able to change the znodes that kstate creates; if the brokers use zookeeper.set.acl, pass --override " +
			"zookeeper.set.acl=true")
	}
	return "world:anyone:cdrwa"
}

// setACLWithoutLogin is why ZooKeeper answers INVALIDACL: the ACL "auth" stands for nobody then.
const setACLWithoutLogin = "zookeeper.set.acl in your settings restricts new znodes to their creator, but kstate is not authenticated. " +
	"Check that these settings belong to this cluster, and use --jaas to authenticate as its brokers do"

// warnOfRights warns if a list does not let kstate create children, as far as that is known.
func (d *draft) warnOfRights(grants []zkwatch.Grant) {
	if why := d.planner.Settings.explainDenial(grants, "create"); why != "" {
		d.warnOnce("%s", why)
	}
}

// explainDenial says why a list does not let kstate create, write or delete. It is empty unless that is known.
func (s *Settings) explainDenial(grants []zkwatch.Grant, verb string) string {
	permission := verb[:1]
	allows := func(g zkwatch.Grant) bool {
		return g.Scheme == "ip" || strings.Contains(g.Perms, permission) && (g.Scheme == "world" || slices.Contains(s.KnownAs, g.Scheme+":"+g.ID))
	}
	switch only := "only " + grantees(grants, permission) + " may " + verb + " these znodes"; {
	case len(grants) == 0, slices.ContainsFunc(grants, allows), slices.Contains(s.KnownAs, "super:"):
	case !s.Identity:
		return only + ", and kstate is not authenticated. " + howToLogIn(grants, false)
	case s.KnownAs != nil:
		return only + ", and ZooKeeper knows kstate as " + strings.Join(s.KnownAs, ", ") + ". " + howToLogIn(grants, true)
	}
	return ""
}

// LacksLogin reports whether conn is known to lack permission to write the znode at path. It
// returns false if the ACL can't be read.
func LacksLogin(ctx context.Context, conn *zkwatch.Conn, path string) bool {
	grants, _ := conn.Grants(ctx, path) // then it is not known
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

// howToLogIn advises the logins that a list names. Of one that can't be read, any may be right.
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
	guard := op.Path
	if op.Kind != model.OpSet {
		guard = model.ParentPath(guard)
	}
	grants, _ := conn.Grants(context.Background(), guard) // the advice can do without them
	if len(grants) > 0 {
		who = fmt.Sprintf("%s has the ACL %s, and %s", guard, aclText(grants), who)
	}
	return fmt.Sprintf("permission denied; %s. %s. %s", p.notWritten(), who, howToLogIn(grants, identity != ""))
}

// explainInvalidACL explains a write of which ZooKeeper has refused the access control list.
func (p *Plan) explainInvalidACL(conn *zkwatch.Conn) string {
	if identity := conn.Identity(); identity != "" {
		return p.notWritten() + ": ZooKeeper does not accept the ACL of the new znode from " + identity + ". Authenticate as the brokers " +
			"do, by passing their files with --properties and --jaas"
	}
	return p.notWritten() + ": " + setACLWithoutLogin
}

// plans tells whether the plan creates a znode.
func (d *draft) plans(path string) bool {
	return slices.ContainsFunc(d.plan.Writes, func(w model.PlannedWrite) bool { return w.Op.Kind == model.OpCreate && w.Op.Path == path })
}

func (d *draft) grants(path string) []zkwatch.Grant {
	if d.err != nil {
		return nil
	}
	grants, err := d.planner.Source.Grants(context.Background(), path)
	if err != nil {
		d.err = &ReadError{path, model.CodeConnectionLoss}
	}
	return grants
}

func (d *draft) warnOnce(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(d.plan.Warnings, text) {
		d.plan.Warnings = append(d.plan.Warnings, text)
	}
}

// protects tells whether a list keeps anybody from creating children.
func protects(grants []zkwatch.Grant) bool {
	return len(grants) > 0 && !slices.ContainsFunc(grants, func(g zkwatch.Grant) bool { return g.Scheme == "world" && strings.Contains(g.Perms, "c") })
}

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

// aclText is a list as zkCli takes it.
func aclText(grants []zkwatch.Grant) string {
	var entries []string
	for _, g := range grants {
		perms := strings.Map(func(letter rune) rune {
			if strings.ContainsRune(g.Perms, letter) {
				return letter
			}
			return -1
		}, "cdrwa")
		entries = append(entries, g.Scheme+":"+g.ID+":"+perms)
	}
	return strings.Join(entries, ", ")
}

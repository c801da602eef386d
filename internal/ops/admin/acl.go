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

// This file chooses the ACLs of new znodes. Brokers must be able to write below such a znode, and
// kstate need not have their identity. So on a protected cluster, a new znode gets a copy of the ACL
// of an existing znode, its template.
//
// An ACL is a list of grants, each of which has a scheme, an ID and permissions. As in zkCli, a
// permission is written as the first letter of create, delete, read, write or admin.

// aclFor chooses the ACL of a new znode and returns it as text. If the ACL is a copy, aclFor records
// the template in Plan.ACLs.
func (d *draft) aclFor(path string) string {
	template, grants := d.aclTemplate(path)
	if !isProtectedACL(grants) {
		return d.defaultACL(path)
	}

	if d.plan.ACLs == nil {
		d.plan.ACLs = map[string]string{}
	}
	d.plan.ACLs[path] = template

	// The world gets no access to a znode that may hold passwords (see zkwatch.Conn.DoCopyingACLs).
	if znode.IsSensitivePath(path) {
		grants = slices.DeleteFunc(slices.Clone(grants), func(g zkwatch.Grant) bool { return g.Scheme == "world" })
	}
	return aclText(grants)
}

// aclTemplate returns the template for a new znode, and the template's ACL. Normally that is the
// nearest existing ancestor. It warns if kstate is known to lack permission to create znodes there.
func (d *draft) aclTemplate(path string) (template string, grants []zkwatch.Grant) {
	ancestor := znode.ParentPath(path)
	for hasOp(d.plan, model.OpCreate, ancestor) {
		ancestor = znode.ParentPath(ancestor)
	}
	grants = d.readACL(ancestor)
	if why := d.planner.Settings.explainDenial(grants, "create"); why != "" {
		d.warnOnce("%s", why)
	}
	if isProtectedACL(grants) {
		return ancestor, grants
	}

	// With zookeeper.set.acl, the brokers protect the znodes that they create. An open ancestor is
	// older than that setting, so /controller is a better template. A znode that may hold passwords
	// always prefers /controller, in case the brokers have the setting and kstate doesn't know it.
	setACL, _ := d.planner.Settings.Broker.Switch(config.SetACL)
	needsProtection := setACL || znode.IsSensitivePath(path)
	if needsProtection && !d.get(znode.ControllerPath).Missing {
		return znode.ControllerPath, d.readACL(znode.ControllerPath)
	}
	return ancestor, grants
}

// defaultACL returns the ACL of a new znode whose template is open, and warns of its risks. With
// zookeeper.set.acl, only the creator may change the znode (see zkwatch.Options.SetACL).
func (d *draft) defaultACL(path string) string {
	settings := &d.planner.Settings
	isAuthenticated := settings.IsAuthenticated
	setACL, _ := settings.Broker.Switch(config.SetACL)

	if !setACL {
		// The brokers may have the setting after all, if kstate knows only part of their config.
		if isAuthenticated && !settings.Broker.Complete() {
			d.warnOnce("anyone will be able to change the znodes that kstate creates; " +
				"if the brokers use zookeeper.set.acl, pass --override zookeeper.set.acl=true")
		}
		return "world:anyone:cdrwa"
	}

	if isAuthenticated {
		d.warnOnce("only kstate's identity will be able to change the new znodes, " +
			"so the brokers must authenticate to ZooKeeper with the same identity")
	} else {
		d.warnOnce("ZooKeeper will reject this: %s", whyCreatorACLIsInvalid)
	}
	if znode.IsSensitivePath(path) {
		return "auth::cdrwa"
	}
	return "auth::cdrwa, world:anyone:r"
}

// readACL reads the ACL of a znode. Like the draft's other reads, it stores a failure in d.err.
func (d *draft) readACL(path string) []zkwatch.Grant {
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

// isProtectedACL reports whether an ACL restricts who may create children.
func isProtectedACL(grants []zkwatch.Grant) bool {
	letsAnyoneCreate := func(g zkwatch.Grant) bool { return g.Scheme == "world" && strings.Contains(g.Perms, "c") }
	return len(grants) > 0 && !slices.ContainsFunc(grants, letsAnyoneCreate)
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

// warnOnce adds a warning unless the plan already has it.
func (d *draft) warnOnce(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(d.plan.WarningTexts(), text) {
		d.warn("%s", text)
	}
}

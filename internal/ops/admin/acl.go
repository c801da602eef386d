package admin

import (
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
//
// A sensitive znode is one that may hold passwords. It is protected more strictly than the others.

// The default ACLs. The scheme "auth" stands for the identity that creates the znode.
const (
	aclOpenToAnyone     = "world:anyone:cdrwa"
	aclReadableByAnyone = "auth::cdrwa, world:anyone:r"
	aclCreatorOnly      = "auth::cdrwa"
)

// planACL chooses the ACL of a new znode, warns of its risks, and returns it as text. If the ACL is a
// copy, the plan records the template to copy it from.
func (d *draft) planACL(path string) string {
	settings := &d.planner.Settings
	ancestor := d.nearestExistingAncestor(path)
	if why := settings.explainDenial(d.readACL(ancestor), "create"); why != "" {
		d.warnOnce("%s", why)
	}

	template := d.aclTemplate(path, ancestor)
	templateACL := d.readACL(template)
	if !isProtectedACL(templateACL) {
		if warning := settings.defaultACLWarning(); warning != "" {
			d.warnOnce("%s", warning)
		}
		return settings.defaultACL(path)
	}

	if d.plan.ACLSources == nil {
		d.plan.ACLSources = map[string]string{}
	}
	d.plan.ACLSources[path] = template
	return aclText(aclCopiedTo(path, templateACL))
}

// nearestExistingAncestor returns the nearest ancestor of path that the plan doesn't create.
func (d *draft) nearestExistingAncestor(path string) string {
	ancestor := znode.ParentPath(path)
	for hasOp(d.plan, model.OpCreate, ancestor) {
		ancestor = znode.ParentPath(ancestor)
	}
	return ancestor
}

// aclTemplate returns the path of the template for a new znode. That is its nearest existing ancestor,
// unless the ancestor is open and the new znode should not be.
func (d *draft) aclTemplate(path, ancestor string) string {
	if isProtectedACL(d.readACL(ancestor)) {
		return ancestor
	}

	// The ancestor may be older than the cluster's protection. The current controller has created
	// /controller, so that znode has the ACL that the brokers use today. A sensitive znode always
	// prefers it, in case the brokers have zookeeper.set.acl and kstate doesn't know that.
	needsProtection := d.planner.Settings.protectsNewZnodes() || znode.IsSensitivePath(path)
	if needsProtection && !d.get(znode.ControllerPath).Missing {
		return znode.ControllerPath
	}
	return ancestor
}

// aclCopiedTo returns the part of a template's ACL that the znode at path gets (see zkwatch.Conn.DoCopyingACLs).
func aclCopiedTo(path string, templateACL []zkwatch.Grant) []zkwatch.Grant {
	if znode.IsSensitivePath(path) {
		return slices.DeleteFunc(slices.Clone(templateACL), isGrantToAnyone)
	}
	return templateACL
}

// protectsNewZnodes reports whether the brokers are known to have zookeeper.set.acl=true.
func (s *Settings) protectsNewZnodes() bool {
	isOn, _ := s.Broker.Switch(config.SetACL)
	return isOn
}

// defaultACL returns the ACL of a new znode whose template is open (see zkwatch.Options.SetACL).
func (s *Settings) defaultACL(path string) string {
	switch {
	case !s.protectsNewZnodes():
		return aclOpenToAnyone
	case znode.IsSensitivePath(path):
		return aclCreatorOnly
	default:
		return aclReadableByAnyone
	}
}

// defaultACLWarning returns the risk of creating a znode with the default ACL, or "" if none is known.
func (s *Settings) defaultACLWarning() string {
	switch {
	case s.protectsNewZnodes() && s.IsAuthenticated:
		return "only kstate's identity will be able to change the new znodes, " +
			"so the brokers must authenticate to ZooKeeper with the same identity"
	case s.protectsNewZnodes():
		return "ZooKeeper will reject this: " + whyCreatorACLIsInvalid
	case s.IsAuthenticated && !s.Broker.Complete(): // the setting may be among the unknown ones
		return "anyone will be able to change the znodes that kstate creates; " +
			"if the brokers use zookeeper.set.acl, pass --override zookeeper.set.acl=true"
	default:
		return ""
	}
}

// isProtectedACL reports whether an ACL restricts who may create children.
func isProtectedACL(grants []zkwatch.Grant) bool {
	letsAnyoneCreate := func(g zkwatch.Grant) bool { return isGrantToAnyone(g) && strings.Contains(g.Perms, "c") }
	return len(grants) > 0 && !slices.ContainsFunc(grants, letsAnyoneCreate)
}

func isGrantToAnyone(g zkwatch.Grant) bool { return g.Scheme == "world" }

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

package kerberos

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// maxTrusts ends a circle of referrals.
const maxTrusts = 10

// tgtRealm is the realm for which a ticket gets other tickets; "" for that of an ordinary service.
func (t *ticket) tgtRealm() string {
	if name := t.SName.NameString; len(name) == 2 && name[0] == "krbtgt" {
		return name[1]
	}
	return ""
}

// serviceTicket gets a ticket for a service, through all realms that lie between.
func (c *Config) serviceTicket(t *ticket, service Principal) (_ *ticket, err error) {
	for range maxTrusts {
		if t.tgtRealm() != service.Realm {
			t, err = c.crossRealmTGT(t, service.Realm)
		} else if t, err = c.grant(t, service, false); err == nil {
			if t.tgtRealm() == "" {
				return t, nil
			}
			service.Realm = t.tgtRealm() // a referral: RFC 6806, section 8
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("no ticket for %s after %d realms: check the trusts, and capaths in %s", service, maxTrusts, c.name)
}

// crossRealmTGT gets a ticket for a realm, or for the one closest to it that the present realm has a trust with.
func (c *Config) crossRealmTGT(tgt *ticket, target string) (*ticket, error) {
	here := tgt.tgtRealm()
	path := slices.Concat(c.realmsBetween(tgt.client.Realm, target), []string{target})
	var unknown error
	for _, realm := range slices.Backward(path[slices.Index(path, here)+1:]) {
		t, err := c.grant(tgt, tgsPrincipal(realm, here), false)
		if !errors.Is(err, errUnknownService) {
			return t, err
		}
		unknown = cmp.Or(unknown, err)
	}
	return nil, unknown
}

// realmsBetween are those of capaths. Without that, the way leads up to the common parent, and down again.
func (c *Config) realmsBetween(from, to string) []string {
	if listed, ok := c.capaths[realmPair{client: from, service: to}]; ok {
		return slices.DeleteFunc(slices.Clone(listed), func(realm string) bool { return realm == "." })
	}
	up, down := realmAndParents(from), realmAndParents(to)
	if i := slices.IndexFunc(up, func(realm string) bool { return slices.Contains(down, realm) }); i >= 0 {
		up, down = up[:i+1], down[:slices.Index(down, up[i])]
	}
	slices.Reverse(down)
	return slices.DeleteFunc(append(up, down...), func(realm string) bool { return realm == from || realm == to })
}

// realmAndParents is a realm, followed by its parents.
func realmAndParents(realm string) (realms []string) {
	for realm != "" {
		realms = append(realms, realm)
		_, realm, _ = strings.Cut(realm, ".")
	}
	return realms
}

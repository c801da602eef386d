package kerberos

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// This file obtains tickets for services in other realms. A KDC issues tickets only for its own
// realm's services, and ticket-granting tickets (TGTs) for the realms with which it has a trust. So
// the client trades one TGT for the next until it has one for the service's realm.

// maxTrusts limits the number of tickets on the way to a service, in case referrals form a circle.
const maxTrusts = 10

// requestAcrossRealms obtains a ticket for a service, starting with the TGT t and passing through any
// realms in between.
func (c *Config) requestAcrossRealms(t *ticket, service Principal) (_ *ticket, err error) {
	for range maxTrusts {
		if t.tgtRealm() != service.Realm {
			t, err = c.crossRealmTGT(t, service.Realm)
		} else if t, err = c.requestFromTGS(t, service, newTicket); err == nil {
			if t.tgtRealm() == "" {
				return t, nil
			}

			// The KDC sent another TGT, which refers the client to the service's real realm.
			// See RFC 6806, section 8.
			service.Realm = t.tgtRealm()
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("no ticket for %s after %d realms: check the trusts, and capaths in %s", service, maxTrusts, c.fileNames)
}

// tgtRealm returns the realm in which a TGT obtains other tickets, or "" if t is not a TGT.
func (t *ticket) tgtRealm() string {
	if name := t.SName.NameString; len(name) == 2 && name[0] == "krbtgt" {
		return name[1]
	}
	return ""
}

// crossRealmTGT trades tgt for a TGT of the target realm. If the current realm has no trust with the
// target, it takes the realm closest to the target with which there is one.
func (c *Config) crossRealmTGT(tgt *ticket, target string) (*ticket, error) {
	current := tgt.tgtRealm()
	path := slices.Concat(c.realmsBetween(tgt.client.Realm, target), []string{target})
	// If the current realm is not on the path, the index is -1 and the whole path remains.
	remaining := path[slices.Index(path, current)+1:]

	var firstErr error
	for _, realm := range slices.Backward(remaining) {
		t, err := c.requestFromTGS(tgt, tgsPrincipal(realm, current), newTicket)
		if !errors.Is(err, errUnknownService) {
			return t, err
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return nil, firstErr
}

// realmsBetween returns the realms on the way from one realm to another, without those two. Unless
// capaths lists them, the way leads up to the closest common parent and down again. For example,
// the way from A.X.COM to B.Y.COM is X.COM, COM, Y.COM.
func (c *Config) realmsBetween(from, to string) []string {
	if listed, ok := c.capaths[realmPair{client: from, service: to}]; ok {
		const directTrust = "."
		return slices.DeleteFunc(slices.Clone(listed), func(realm string) bool { return realm == directTrust })
	}

	up := realmAndParents(from)
	down := realmAndParents(to)
	common := slices.IndexFunc(up, func(realm string) bool { return slices.Contains(down, realm) })
	if common >= 0 {
		// End both lists at the common parent, and keep that parent only in the first.
		down = down[:slices.Index(down, up[common])]
		up = up[:common+1]
	}
	slices.Reverse(down)
	return slices.DeleteFunc(append(up, down...), func(realm string) bool { return realm == from || realm == to })
}

// realmAndParents returns a realm followed by its parents, such as A.X.COM, X.COM, COM.
func realmAndParents(realm string) (realms []string) {
	for realm != "" {
		realms = append(realms, realm)
		_, realm, _ = strings.Cut(realm, ".")
	}
	return realms
}

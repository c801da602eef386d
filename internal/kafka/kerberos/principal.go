package kerberos

import (
	"strings"

	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/types"
)

// A Principal is the Kerberos name of a user or service, such as kafka/broker1@EXAMPLE.COM.
type Principal struct{ Name, Realm string }

// ParsePrincipal parses a principal of the form name@REALM. If text has no realm, Realm is left empty.
func ParsePrincipal(text string) Principal {
	if i := strings.LastIndex(text, "@"); i >= 0 {
		return Principal{Name: text[:i], Realm: text[i+1:]}
	}
	return Principal{Name: text}
}

func (p Principal) String() string {
	if p.Realm == "" {
		return p.Name
	}
	return p.Name + "@" + p.Realm
}

// wireName returns the name, without the realm, in the form that Kerberos messages use.
func (p Principal) wireName() types.PrincipalName {
	return types.NewPrincipalName(nametype.KRB_NT_PRINCIPAL, p.Name)
}

// tgsPrincipal returns the principal of a realm's ticket-granting service, as the KDC of
// issuingRealm knows it. The two realms differ for a cross-realm trust.
func tgsPrincipal(realm, issuingRealm string) Principal {
	return Principal{Name: "krbtgt/" + realm, Realm: issuingRealm}
}

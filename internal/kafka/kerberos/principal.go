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
	if at := strings.LastIndex(text, "@"); at >= 0 {
		return Principal{text[:at], text[at+1:]}
	}
	return Principal{Name: text}
}

func (p Principal) String() string {
	if p.Realm == "" {
		return p.Name
	}
	return p.Name + "@" + p.Realm
}

func (p Principal) wireName() types.PrincipalName {
	return types.NewPrincipalName(nametype.KRB_NT_PRINCIPAL, p.Name)
}

// tgsPrincipal is the service that grants tickets for a realm, as the KDC of another one knows it.
func tgsPrincipal(realm, knownIn string) Principal { return Principal{"krbtgt/" + realm, knownIn} }

package security

import (
	"crypto/x509"
	"encoding/asn1"
	"encoding/hex"
	"slices"
	"strings"
)

// dnNames maps an attribute's OID to the name that Java writes for it in a distinguished name.
// Java: X500Principal.getName (RFC 2253).
var dnNames = map[string]string{
	"2.5.4.3":                    "CN",
	"2.5.4.6":                    "C",
	"2.5.4.7":                    "L",
	"2.5.4.8":                    "ST",
	"2.5.4.9":                    "STREET",
	"2.5.4.10":                   "O",
	"2.5.4.11":                   "OU",
	"0.9.2342.19200300.100.1.1":  "UID",
	"0.9.2342.19200300.100.1.25": "DC",
}

// In ASN.1, a distinguished name is a sequence of sets of attributes. Most sets have one attribute.
type (
	nameSequence []nameSET
	nameSET      []namePart // encoding/asn1 recognizes a set by the suffix SET in the type's name
	namePart     struct {
		Type  asn1.ObjectIdentifier
		Value asn1.RawValue
	}
)

// SubjectName returns the distinguished name of c's subject in the form that Kafka's mapping rules
// match against. The most specific attribute comes first, as in CN=ann,O=example. Java:
// X500Principal.getName.
func SubjectName(c *x509.Certificate) string {
	var name nameSequence
	if rest, err := asn1.Unmarshal(c.RawSubject, &name); err != nil || len(rest) > 0 {
		return c.Subject.String()
	}

	var sets []string
	for _, set := range slices.Backward(name) {
		var attributes []string
		for _, p := range set {
			attributes = append(attributes, p.String())
		}
		sets = append(sets, strings.Join(attributes, "+"))
	}
	return strings.Join(sets, ",")
}

// String formats the attribute as Java does, as NAME=value for known types and otherwise as a
// numeric OID with a hex-encoded value.
func (p namePart) String() string {
	var text string
	if name := dnNames[p.Type.String()]; name != "" {
		if _, err := asn1.Unmarshal(p.Value.FullBytes, &text); err == nil {
			return name + "=" + escapeName(text)
		}
	}
	return p.Type.String() + "=#" + hex.EncodeToString(p.Value.FullBytes)
}

// escapeName escapes an attribute's value as Java does, which is more than RFC 2253 requires.
// Java: AVA.toRFC2253String.
func escapeName(s string) string {
	var b strings.Builder
	for i, r := range s {
		isFirstOrLast := i == 0 || i+len(string(r)) == len(s)
		if strings.ContainsRune(`,=+<>#;"\\`, r) || (r == ' ' && isFirstOrLast) {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}

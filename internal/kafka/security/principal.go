package security

import (
	"crypto/x509"
	"encoding/asn1"
	"encoding/hex"
	"slices"
	"strings"
)

// dnNames are the attributes that Java writes by name.
// Java: X500Principal.getName (RFC 2253).
var dnNames = map[string]string{
	"2.5.4.3": "CN", "2.5.4.6": "C", "2.5.4.7": "L", "2.5.4.8": "ST", "2.5.4.10": "O", "2.5.4.11": "OU", "2.5.4.9": "STREET",
	"0.9.2342.19200300.100.1.25": "DC", "0.9.2342.19200300.100.1.1": "UID",
}

type (
	nameSequence []nameSET
	nameSET      []namePart // the name must end in SET: asn1 needs that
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
	var parts []string
	for _, set := range slices.Backward(name) {
		var pairs []string
		for _, p := range set {
			pairs = append(pairs, p.String())
		}
		parts = append(parts, strings.Join(pairs, "+"))
	}
	return strings.Join(parts, ",")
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

// escapeName escapes a value as Java does, which is more than necessary.
// Java: AVA.toRFC2253String.
func escapeName(s string) string {
	var b strings.Builder
	for i, r := range s {
		edge := i == 0 || i+len(string(r)) == len(s)
		if strings.ContainsRune(`,=+<>#;"\\`, r) || r == ' ' && edge {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}

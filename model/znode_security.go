package model

import (
	"encoding/base64"
	"errors"
	"net/url"
	"strings"
)

// This file checks what only a migration to KRaft reads all at once: access control lists,
// delegation tokens and SCRAM credentials.

// IsACLType reports whether name, a child of ACLPath or PrefixedACLPath, is a resource type whose
// ACLs Kafka reads.
func IsACLType(name string) bool {
	if name == "Any" || name == "Unknown" { // nobody should have written them
		return true
	}
	for _, known := range aclTypeNames {
		if name == known {
			return true
		}
	}
	return false
}

// CheckACL returns an error explaining why Kafka can't decode an ACL znode, or nil if it can. Empty
// data and invalid JSON are accepted and mean that there are no entries.
// Kafka: AclEntry.fromBytes.
func CheckACL(path string, data []byte) error {
	if len(data) == 0 {
		return nil
	}
	root, ok, bad := readLenientJSON(path, data)
	if bad != nil {
		return bad
	}
	if !ok {
		return nil
	}
	r := newFieldReader(path, &root)
	if version := r.int32("version"); r.err == nil && version != 1 {
		r.fail("version", root.get("version").raw, UnsupportedVersion, "the only version is 1")
	}
	acls := r.need("acls")
	if acls != nil && acls.kind != jsonArray {
		r.wrongType("acls", acls, "an array")
	}
	if r.err != nil {
		return r.err
	}
	for i := range acls.kids {
		if err := checkACLEntry(r.within("acls"+index(i), &acls.kids[i])); err != nil {
			return err
		}
	}
	return nil
}

func checkACLEntry(r *fieldReader) error {
	r.principal("principal", r.str("principal"))
	for _, field := range []string{"permissionType", "operation"} {
		if word := r.str(field); strings.EqualFold(word, "any") {
			r.fail(field, word, InvalidValue, "it is only for searching")
		}
	}
	r.str("host")
	if r.err != nil {
		return r.err
	}
	return nil
}

// principal checks the form TYPE:NAME. Both may be empty.
func (r *fieldReader) principal(field, text string) {
	if !strings.Contains(text, ":") {
		r.fail(field, text, InvalidValue, "it is not of the form TYPE:NAME")
	}
}

// CheckDelegationToken returns an error explaining why Kafka can't decode a delegation token znode,
// or nil if it can. Empty data and invalid JSON are accepted and mean that there is no token.
// Kafka: DelegationTokenManagerZk.fromBytes.
func CheckDelegationToken(path string, data []byte) error {
	if len(data) == 0 {
		return nil
	}
	root, ok, bad := readLenientJSON(path, data)
	if bad != nil {
		return bad
	}
	if !ok {
		return nil
	}
	r := newFieldReader(path, &root)
	version := r.int32("version")
	if r.err == nil && (version < 1 || version > 3) {
		r.fail("version", root.get("version").raw, UnsupportedVersion, "versions are 1 to 3")
	}
	r.encodedPrincipal("owner", r.str("owner"))
	if version == 3 {
		r.encodedPrincipal("tokenRequester", r.str("tokenRequester"))
	}
	if renewers := r.need("renewers"); renewers != nil {
		for i, text := range r.asStrings("renewers", renewers) {
			r.encodedPrincipal("renewers"+index(i), text)
		}
	}
	for _, field := range []string{"issueTimestamp", "expiryTimestamp", "maxTimestamp"} {
		r.int64(field)
	}
	r.str("tokenId")
	if r.err != nil {
		return r.err
	}
	return nil
}

func (r *fieldReader) encodedPrincipal(field, text string) {
	name, err := url.QueryUnescape(text)
	if err != nil {
		r.fail(field, text, InvalidValue, "it is not percent-encoded")
	}
	r.principal(field, name)
}

// CheckScramCredential returns an error explaining why Kafka can't parse a user's SCRAM credential,
// or nil if it can. The error never includes the credential.
// Kafka: ScramCredentialUtils.credentialFromString.
func CheckScramCredential(text string) error {
	fields := map[string]string{}
	for part := range strings.SplitSeq(strings.TrimRight(text, ","), ",") {
		name, value, ok := strings.Cut(part, "=")
		if !ok || name == "" {
			return errors.New("it is not a list of NAME=VALUE")
		}
		fields[name] = value
	}
	for _, name := range []string{"salt", "stored_key", "server_key"} {
		value, ok := fields[name]
		if !ok {
			return errors.New(name + " is missing")
		}
		encoding := base64.RawStdEncoding // Java accepts both
		if strings.HasSuffix(value, "=") {
			encoding = base64.StdEncoding
		}
		if _, err := encoding.DecodeString(value); err != nil {
			return errors.New(name + " is not base64")
		}
	}
	if _, bad := parseJavaInt(fields["iterations"], 32); bad != "" || len(fields) != 4 {
		return errors.New("iterations is not a number, or there are other fields")
	}
	return nil
}

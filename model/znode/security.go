package znode

import (
	"encoding/base64"
	"errors"
	"net/url"
	"strings"
)

// This file checks whether Kafka can decode ACLs, delegation tokens and SCRAM credentials. That
// matters for a migration to KRaft, which reads all of them at once.

// IsACLType reports whether name, a child of ACLPath or PrefixedACLPath, is a resource type whose
// ACLs Kafka reads.
func IsACLType(name string) bool {
	// Kafka reads these two types as well, although nobody should have written ACLs for them.
	if name == "Any" || name == "Unknown" {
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
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return jsonErr
	}
	if !isJSON {
		return nil
	}

	r := newFieldReader(path, &root)
	version := r.int32("version")
	if version != 1 {
		r.unsupportedVersion("the only version is 1")
	}
	acls := r.required("acls")
	if acls != nil && acls.kind != jsonArray {
		r.wrongType("acls", acls, "an array")
	}
	if r.err != nil {
		return r.err
	}

	for i := range acls.children {
		entry := r.nested("acls"+indexSuffix(i), &acls.children[i])
		entry.checkACLEntry()
		if entry.err != nil {
			return entry.err
		}
	}
	return nil
}

// checkACLEntry records an error in r unless r's object is a valid ACL entry, such as
// {"principal":"User:bob","permissionType":"Allow","operation":"Read","host":"*"}.
func (r *fieldReader) checkACLEntry() {
	r.checkPrincipal("principal", r.str("principal"))

	for _, field := range []string{"permissionType", "operation"} {
		value := r.str(field)
		if strings.EqualFold(value, "any") {
			r.fail(field, value, InvalidValue, "it is only for searching")
		}
	}

	r.str("host") // any string will do
}

// checkPrincipal records an error in r unless principal has the form TYPE:NAME. Either part may be empty.
func (r *fieldReader) checkPrincipal(field, principal string) {
	if !strings.Contains(principal, ":") {
		r.fail(field, principal, InvalidValue, "it is not of the form TYPE:NAME")
	}
}

// CheckDelegationToken returns an error explaining why Kafka can't decode a delegation token znode,
// or nil if it can. Empty data and invalid JSON are accepted and mean that there is no token.
// Kafka: DelegationTokenManagerZk.fromBytes.
func CheckDelegationToken(path string, data []byte) error {
	if len(data) == 0 {
		return nil
	}
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return jsonErr
	}
	if !isJSON {
		return nil
	}

	r := newFieldReader(path, &root)
	version := r.int32("version")
	if version < 1 || version > 3 {
		r.unsupportedVersion("versions are 1 to 3")
	}

	r.checkEncodedPrincipal("owner", r.str("owner"))
	if version == 3 {
		r.checkEncodedPrincipal("tokenRequester", r.str("tokenRequester"))
	}
	if renewers := r.required("renewers"); renewers != nil {
		for i, renewer := range r.asStrings("renewers", renewers) {
			r.checkEncodedPrincipal("renewers"+indexSuffix(i), renewer)
		}
	}

	// The remaining fields only have to exist and have the right type.
	r.int64("issueTimestamp")
	r.int64("expiryTimestamp")
	r.int64("maxTimestamp")
	r.str("tokenId")

	if r.err != nil {
		return r.err
	}
	return nil
}

// checkEncodedPrincipal is like checkPrincipal for a percent-encoded principal, such as "User%3Abob".
func (r *fieldReader) checkEncodedPrincipal(field, encoded string) {
	principal, err := url.QueryUnescape(encoded)
	if err != nil {
		r.fail(field, encoded, InvalidValue, "it is not percent-encoded")
		return
	}
	r.checkPrincipal(field, principal)
}

// CheckScramCredential returns an error explaining why Kafka can't parse a user's SCRAM credential,
// or nil if it can. The error never includes the credential, which must have this form:
//
//	salt=BASE64,stored_key=BASE64,server_key=BASE64,iterations=4096
//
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

		// Java accepts base64 with or without padding.
		encoding := base64.RawStdEncoding
		if strings.HasSuffix(value, "=") {
			encoding = base64.StdEncoding
		}
		if _, err := encoding.DecodeString(value); err != nil {
			return errors.New(name + " is not base64")
		}
	}

	const fieldCount = 4 // the three above, and iterations
	_, problem := parseJavaInt(fields["iterations"], 32)
	if problem != "" || len(fields) != fieldCount {
		return errors.New("iterations is not a number, or there are other fields")
	}
	return nil
}

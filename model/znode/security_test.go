package znode

// The Check functions must accept exactly the data that Kafka can decode. The expectations come from
// running Kafka 3.9.2's own classes. Most cases change one detail of a valid example.

import (
	"strings"
	"testing"
)

// replace returns text with the first occurrence of old replaced by new.
func replace(text, old, new string) string { return strings.Replace(text, old, new, 1) }

// checkValidator checks that validate accepts each valid text and rejects each invalid one. The keys
// of both maps are the names of the cases.
func checkValidator(t *testing.T, validate func(text string) error, valid, invalid map[string]string) {
	t.Helper()
	for name, text := range valid {
		if err := validate(text); err != nil {
			t.Errorf("%s: got error %v for %#q, want nil", name, err, text)
		}
	}
	for name, text := range invalid {
		if validate(text) == nil {
			t.Errorf("%s: got no error for %#q, want one", name, text)
		}
	}
}

func TestCheckACLMatchesKafka(t *testing.T) {
	const acl = `{"version":1,"acls":[{"principal":"User:ann","permissionType":"Allow","operation":"Read","host":"*"}]}`
	valid := map[string]string{
		"one entry":           acl,
		"no entries":          `{"version":1,"acls":[]}`,
		"empty data":          "",
		"invalid JSON":        "{",
		"colon in the name":   replace(acl, "User:ann", "User:CN=app,OU=it:eu"),
		"empty type and name": replace(acl, "User:ann", ":"),
		"undefined operation": replace(acl, "Read", "Frobnicate"),
	}
	invalid := map[string]string{
		"principal without a type": replace(acl, "User:ann", "ann"),
		"operation Any":            replace(acl, `"Read"`, `"Any"`),
		"permission any":           replace(acl, `"Allow"`, `"any"`),
		"missing host":             replace(acl, `,"host":"*"`, ""),
		"null host":                replace(acl, `"*"`, "null"),
		"version 2":                replace(acl, ":1", ":2"),
		"version is a string":      replace(acl, ":1", `:"1"`),
		"array":                    "[]",
		"null":                     "null",
		"blank":                    " ",
		"missing entries":          `{"version":1}`,
		"entries are an object":    `{"version":1,"acls":{}}`,
		"entry is a number":        `{"version":1,"acls":[1]}`,
	}

	validate := func(text string) error { return CheckACL("/kafka-acl/Topic/t", []byte(text)) }
	checkValidator(t, validate, valid, invalid)
}

func TestCheckScramCredentialMatchesKafka(t *testing.T) {
	const credential = "salt=MXZ0,stored_key=VHyQ,server_key=NwNX,iterations=4096"
	valid := map[string]string{
		"complete":            credential,
		"trailing comma":      credential + ",",
		"negative iterations": replace(credential, "4096", "-5"),
		"unpadded salt":       replace(credential, "MXZ0", "MX"),
		"padded salt":         replace(credential, "MXZ0", "MX=="),
		"empty salt":          replace(credential, "MXZ0", ""),
	}
	invalid := map[string]string{
		"empty":                  "",
		"no fields":              "x",
		"only a salt":            "salt=x",
		"extra field":            credential + ",a=b",
		"non-numeric iterations": replace(credential, "4096", "many"),
		"half-padded salt":       replace(credential, "MXZ0", "MX="),
		"truncated salt":         replace(credential, "MXZ0", "M"),
		"leading space":          replace(credential, "salt", " salt"),
		"field without a name":   replace(credential, "salt", "="),
	}

	checkValidator(t, CheckScramCredential, valid, invalid)

	for name, text := range invalid {
		if err := CheckScramCredential(text); err != nil && strings.Contains(err.Error(), "VHyQ") {
			t.Errorf("%s: the error reveals the stored key: %v", name, err)
		}
	}
}

func TestCheckDelegationTokenMatchesKafka(t *testing.T) {
	const requester = `"tokenRequester":"User%3Aann",`
	const token = `{"version":3,"owner":"User%3Aann",` + requester + `"renewers":["User%3Abob"],` +
		`"issueTimestamp":1,"expiryTimestamp":2000000000000,"maxTimestamp":3,"tokenId":"x"}`
	version2 := replace(token, ":3,", ":2,")
	valid := map[string]string{
		"complete":                      token,
		"empty data":                    "",
		"invalid JSON":                  "{",
		"no renewers":                   replace(token, `"User%3Abob"`, ""),
		"version 2":                     version2,
		"version 2 without a requester": replace(version2, requester, ""),
	}
	invalid := map[string]string{
		"missing owner":          replace(token, `"owner":"User%3Aann",`, ""),
		"missing requester":      replace(token, requester, ""),
		"missing ID":             replace(token, `,"tokenId":"x"`, ""),
		"renewer without a type": replace(token, "User%3Abob", "bob"),
		"truncated escape":       replace(token, "User%3Abob", "User%3"),
		"timestamp is a string":  replace(token, ":1,", `:"1",`),
		"version 4":              replace(token, ":3,", ":4,"),
		"array":                  "[]",
	}

	validate := func(text string) error { return CheckDelegationToken("/delegation_token/tokens/x", []byte(text)) }
	checkValidator(t, validate, valid, invalid)
}

package security

import (
	"slices"
	"strings"
	"testing"
)

// These tests cover the three formats of ACLs: lines of kafka-acls.sh flags, a JSON array, and the
// znodes of Kafka's AclAuthorizer.

func TestReadRulesFromJSON(t *testing.T) {
	got := mustReadRules(t, ` [
		{"principal": "User:ann", "operation": "ClusterAction", "permission": "Allow", "resourceType": "CLUSTER"},
		{"principal": "User:*", "host": "h", "operation": "all", "permission": "DENY",
		 "resourceType": "TransactionalId", "patternType": "Prefixed", "name": "t"}]`)

	want := []Rule{
		{Principal: "User:ann", Host: "*", Operation: ClusterAction, Resource: Cluster, Name: ClusterName},
		{Principal: "User:*", Host: "h", Operation: All, Deny: true, Resource: TransactionalID, Prefixed: true, Name: "t"},
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got rules %v, want %v", got, want)
	}
	if text, want := got[1].String(), "deny User:* from h ALL on TRANSACTIONAL_ID PREFIXED:t"; text != want {
		t.Errorf("String() = %q, want %q", text, want)
	}
}

func TestReadRulesKeepsHashInsideName(t *testing.T) {
	rules := mustReadRules(t, "--allow-principal User:a#b --topic t # --cluster\n#--cluster")
	if len(rules) == 0 || rules[0].Principal != "User:a#b" {
		t.Errorf("got rules %v, want one for User:a#b", rules)
	}
}

func TestReadRulesErrors(t *testing.T) {
	tests := []struct{ name, text, wantErr string }{
		{
			name: "operation for another resource type",
			text: exampleACLs +
				"--allow-principal User:carl --operation IdempotentWrite --cluster kafka-cluster --group g\n",
			wantErr: "line 9: the operation IDEMPOTENT_WRITE does not exist for resources of type GROUP",
		},
		{
			name:    "principal without type",
			text:    "\n--allow-principal ann --topic t",
			wantErr: `line 2: the principal must be TYPE:NAME, such as User:ann or User:*, not "ann"`,
		},
		{
			name:    "no resource",
			text:    "--allow-principal User:a",
			wantErr: "name a principal (--allow-principal, --deny-principal) and a resource",
		},
		{
			name:    "no principal",
			text:    "--topic t",
			wantErr: "name a principal (--allow-principal, --deny-principal) and a resource",
		},
		{
			name:    "unknown operation",
			text:    "--allow-principal User:a --topic t --operation Fly",
			wantErr: `unknown operation "Fly"`,
		},
		{
			name:    "unsupported flag",
			text:    "--allow-principal User:a --topic t --producer",
			wantErr: "--producer is not supported",
		},
		{
			name:    "flag without value",
			text:    "--allow-principal User:a --topic",
			wantErr: "--topic has no value",
		},
		{
			name:    "double quotes",
			text:    `--deny-principal "User:a" --topic t`,
			wantErr: `line 1: "User:a": leave out the quotes`,
		},
		{
			name:    "unclosed single quote",
			text:    "--deny-principal 'User:a --topic t",
			wantErr: "line 1: 'User:a: leave out the quotes",
		},
		{
			name:    "words instead of flags",
			text:    "allow ann",
			wantErr: `"allow" is not a flag of kafka-acls`,
		},
		{
			name:    "pattern type of a filter",
			text:    "--allow-principal User:a --topic t --resource-pattern-type match",
			wantErr: `the pattern type must be LITERAL or PREFIXED, not "match"`,
		},
		{
			name:    "wrong cluster name",
			text:    "--allow-principal User:a --cluster mine",
			wantErr: "the only resource of type CLUSTER",
		},
		{
			name: "JSON with unknown permission",
			text: `[{"principal": "User:a", "operation": "Read", "permission": "Maybe",
				"resourceType": "TOPIC", "name": "t"}]`,
			wantErr: `rule 1: the permission must be ALLOW or DENY, not "Maybe"`,
		},
		{
			name:    "JSON with unknown field",
			text:    `[{"who": "User:a"}]`,
			wantErr: "who",
		},
		{
			name:    "JSON with trailing text",
			text:    `[] x`,
			wantErr: "there is something after the array",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := ReadRules([]byte(tt.text))
			checkErrorContains(t, err, tt.wantErr)
		})
	}
}

func TestDecodeRulesReadsKafkaZnode(t *testing.T) {
	// Kafka's AclAuthorizer wrote this.
	const znode = `{"version":1,"acls":[` +
		`{"principal":"User:alice","permissionType":"Allow","operation":"DescribeConfigs","host":"*"},` +
		`{"principal":"User:bob","permissionType":"Deny","operation":"All","host":"10.0.0.1"}]}`
	const prefixed = true

	got, err := DecodeRules([]byte(znode), Topic, prefixed, "t")

	want := []Rule{
		{Principal: "User:alice", Host: "*", Operation: DescribeConfigs, Resource: Topic, Prefixed: true, Name: "t"},
		{Principal: "User:bob", Host: "10.0.0.1", Operation: All, Deny: true, Resource: Topic, Prefixed: true, Name: "t"},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("DecodeRules() = %v, %v; want %v", got, err, want)
	}
}

func TestDecodeRulesRejectsBadZnode(t *testing.T) {
	const prefixed = false
	znodes := []string{
		`{"version":2,"acls":[]}`,
		`{"version":1,"acls":[{"principal":"User:a","permissionType":"Allow","operation":"Fly","host":"*"}]}`,
		`{`,
	}
	for _, znode := range znodes {
		if _, err := DecodeRules([]byte(znode), Topic, prefixed, "t"); err == nil {
			t.Errorf("DecodeRules(%s) succeeded, want an error", znode)
		}
	}
}

func TestReadSuperUsers(t *testing.T) {
	got, err := ReadSuperUsers(" User:a; User:CN=x,O=y ;")
	if want := []string{"User:a", "User:CN=x,O=y"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("ReadSuperUsers() = %q, %v; want %q", got, err, want)
	}

	if _, err := ReadSuperUsers("a"); err == nil {
		t.Error("a super user without a type was accepted, want an error")
	}
}

// If two rules run together, the first would be lost, and it may be the one that denies.
func TestReadRulesRejectsRepeatedKey(t *testing.T) {
	const rule = `"principal":"User:a","host":"*","operation":"All","resourceType":"Topic","patternType":"Literal","name":"t"`

	_, err := ReadRules([]byte(`[{"permission":"Deny",` + rule + `,"permission":"Allow",` + rule + `}]`))

	if err == nil || !strings.Contains(err.Error(), `"permission" appears twice`) {
		t.Errorf("got %v, want an error about the repeated key", err)
	}
}

// A rule without a host applies to all hosts.
func TestReadRulesRejectsNullHost(t *testing.T) {
	const rule = `"principal":"User:a","permission":"Allow","operation":"All","resourceType":"Topic","name":"t"`

	_, err := ReadRules([]byte(`[{"host":null,` + rule + `}]`))

	if err == nil || !strings.Contains(err.Error(), `"0.host" cannot be null`) {
		t.Errorf("got %v, want an error about the host", err)
	}
}

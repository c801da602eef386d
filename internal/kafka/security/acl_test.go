package security

import "testing"

// These tests check who may do what under a set of ACLs. The ACLs are written one on a line, with
// the flags of kafka-acls.sh.

const exampleACLs = `# who may do what
--allow-principal User:ann --operation Read --operation Alter --topic orders
--add --allow-principal=User:ann --allow-host 10.0.0.1 --operation Create --cluster
--allow-principal User:* --operation Describe --topic *
--allow-principal User:bob --operation All --topic pay- --resource-pattern-type prefixed
--deny-principal User:bob --operation Delete --topic pay-roll
--deny-principal User:* --deny-host 10.6.6.6 --topic pay --resource-pattern-type PREFIXED
--allow-principal User:carl --operation IdempotentWrite --cluster kafka-cluster
`

func mustReadRules(t *testing.T, text string) []Rule {
	t.Helper()
	rules, err := ReadRules([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return rules
}

// The values of NewRules's last parameter, Kafka's allow.everyone.if.no.acl.found.
const (
	denyIfNoACL  = false
	allowIfNoACL = true
)

func TestAllows(t *testing.T) {
	const (
		ordinaryHost = "1.1.1.1"
		deniedHost   = "10.6.6.6"
	)
	superUsers := []string{"User:root"}
	acls := NewRules(mustReadRules(t, exampleACLs), superUsers, denyIfNoACL)

	tests := []struct {
		user, host  string
		operation   Operation
		resource    ResourceType
		name        string
		wantAllowed bool
	}{
		// A rule for one topic.
		{"ann", ordinaryHost, Read, Topic, "orders", true},
		{"ann", ordinaryHost, Write, Topic, "orders", false},
		{"ann", ordinaryHost, Describe, Topic, "orders", true},
		{"ann", ordinaryHost, DescribeConfigs, Topic, "orders", false},

		// Rules for the cluster, one of them limited to a host.
		{"ann", "10.0.0.1", Create, Cluster, ClusterName, true},
		{"ann", "10.0.0.2", Create, Cluster, ClusterName, false},
		{"carl", ordinaryHost, IdempotentWrite, Cluster, ClusterName, true},

		// Only the rules for all users apply to dora.
		{"dora", ordinaryHost, Describe, Topic, "any", true},
		{"dora", ordinaryHost, Read, Topic, "any", false},
		{"dora", ordinaryHost, Read, Group, "any", false},

		// Bob may do anything to topics that start with "pay-", except delete pay-roll.
		{"bob", ordinaryHost, Delete, Topic, "pay-day", true},
		{"bob", ordinaryHost, DescribeConfigs, Topic, "pay-day", true},
		{"bob", ordinaryHost, Delete, Topic, "pay-roll", false},
		{"bob", ordinaryHost, Write, Topic, "pay-roll", true},
		{"bob", ordinaryHost, Write, Topic, "pay", false},

		// A deny rule beats allow rules, but doesn't apply to a super user.
		{"bob", deniedHost, Write, Topic, "pay-day", false},
		{"dora", deniedHost, Describe, Topic, "payment", false},
		{"root", deniedHost, Write, Topic, "pay-day", true},
	}
	for _, tt := range tests {
		request := Request{
			Principal: Principal(tt.user),
			Host:      tt.host,
			Operation: tt.operation,
			Resource:  tt.resource,
			Name:      tt.name,
		}
		if got := acls.Allows(request); got != tt.wantAllowed {
			t.Errorf("Allows(%+v) = %v, want %v", request, got, tt.wantAllowed)
		}
	}
}

func TestAllowIfNoACLOpensOnlyResourcesWithoutRules(t *testing.T) {
	acls := NewRules(mustReadRules(t, exampleACLs), nil, allowIfNoACL)

	if !acls.Allows(Request{Principal: "User:x", Host: "h", Operation: Delete, Resource: Group, Name: "unheard-of"}) {
		t.Error("deleting a group without rules is denied, want it allowed")
	}
	if acls.Allows(Request{Principal: "User:x", Host: "h", Operation: Delete, Resource: Topic, Name: "orders"}) {
		t.Error("deleting a topic with rules is allowed, want it denied")
	}
}

func TestOperationsReturnsKafkaBitMask(t *testing.T) {
	const readBit, alterBit, describeBit = 1 << 3, 1 << 7, 1 << 8
	acls := NewRules(mustReadRules(t, exampleACLs), []string{"User:root"}, denyIfNoACL)

	got := acls.Operations("User:ann", "1.1.1.1", Topic, "orders")
	if want := int32(readBit | alterBit | describeBit); got != want {
		t.Errorf("ann's operations on orders = %b, want %b", got, want)
	}
}

// Each case asks whether there is any topic to which User:a may write.
func TestAllowsSome(t *testing.T) {
	tests := []struct {
		name        string
		allow, deny string
		want        bool
	}{
		{name: "matching rule", allow: "--allow-principal User:a --operation Write --topic x", want: true},
		{name: "other operation", allow: "--allow-principal User:a --operation Read --topic x", want: false},
		{name: "other user", allow: "--allow-principal User:b --operation Write --topic x", want: false},
		{name: "other resource type", allow: "--allow-principal User:a --operation All --group x", want: false},
		{name: "other operation and type", allow: "--allow-principal User:a --operation Read --group x", want: false},
		{
			name:  "only allowed topic is denied",
			allow: "--allow-principal User:a --topic x",
			deny:  "--deny-principal User:a --operation Write --topic x",
			want:  false,
		},
		{
			name:  "one topic of an allowed prefix is denied",
			allow: "--allow-principal User:a --topic x --resource-pattern-type prefixed",
			deny:  "--deny-principal User:* --operation Write --topic x",
			want:  true,
		},
		{
			name:  "shorter prefix is denied",
			allow: "--allow-principal User:a --topic xy --resource-pattern-type prefixed",
			deny:  "--deny-principal User:a --topic x --resource-pattern-type prefixed",
			want:  false,
		},
		{
			name:  "all topics but one prefix",
			allow: "--allow-principal User:a --topic *",
			deny:  "--deny-principal User:a --topic x --resource-pattern-type prefixed",
			want:  true,
		},
		{
			name:  "all topics are denied",
			allow: "--allow-principal User:a --topic x --topic y",
			deny:  "--deny-principal User:a --topic *",
			want:  false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			acls := NewRules(mustReadRules(t, tt.allow+"\n"+tt.deny), nil, denyIfNoACL)
			if got := acls.AllowsSome("User:a", "h", Write, Topic); got != tt.want {
				t.Errorf("AllowsSome() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestRuleMatchesEverySpellingOfItsHost(t *testing.T) {
	tests := []struct {
		ruleHost, clientHost string
		wantMatch            bool
	}{
		{"0:0:0:0:0:0:0:1", "::1", true},
		{"2001:DB8:0:0:0:0:0:A", "2001:db8::a", true},
		{"fe80:0:0:0:0:0:0:1%2", "fe80::1%eth0", true},
		{"fe80::1", "fe80::1%eth0", true},
		{"::ffff:10.0.0.1", "10.0.0.1", true},
		{"10.0.0.1", "::ffff:10.0.0.1", true},
		{"010.000.0.100", "10.0.0.100", true},

		{"0:0:0:0:0:0:0:2", "::1", false},
		{"127.0.0.1", "::1", false},
		{"010.0.0.1", "8.0.0.1", false},
		{"10.0.0.0/8", "10.0.0.1", false},
		{"localhost", "127.0.0.1", false},
		{"localhost", "pipe", false},
	}
	for _, tt := range tests {
		const principal = "User:ann"
		allow := Rule{Principal: principal, Host: tt.ruleHost, Operation: All, Resource: Topic, Name: wildcard}
		deny := allow
		deny.Deny = true
		allowAllHosts := allow
		allowAllHosts.Host = wildcard

		check := func(kind string, wantAllowed bool, rules ...Rule) {
			acls := NewRules(rules, nil, denyIfNoACL)
			request := Request{Principal: principal, Host: tt.clientHost, Operation: Write, Resource: Topic, Name: "t"}
			if got := acls.Allows(request); got != wantAllowed {
				t.Errorf("%s %s: Allows from %s = %t, want %t", kind, tt.ruleHost, tt.clientHost, got, wantAllowed)
			}
			if got := acls.AllowsSome(principal, tt.clientHost, Write, Topic); got != wantAllowed {
				t.Errorf("%s %s: AllowsSome from %s = %t, want %t", kind, tt.ruleHost, tt.clientHost, got, wantAllowed)
			}
		}
		check("allow", tt.wantMatch, allow)
		check("deny", !tt.wantMatch, allowAllHosts, deny)
	}
}

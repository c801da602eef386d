package admin

import (
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/zkwatch"
)

// These tests cover how plans treat ZooKeeper's ACLs. Settings.IsAuthenticated means that kstate has
// authenticated to ZooKeeper. For the planning helpers, see helpers_test.go.

const openACLWarning = "anyone will be able to change"

func TestNewZnodeGetsACLFromBrokerConfig(t *testing.T) {
	tests := []struct {
		setACL  string // the value of zookeeper.set.acl
		wantACL string
	}{
		{"false", "world:anyone:cdrwa"},
		{"true", "auth::cdrwa, world:anyone:r"},
	}
	for _, tt := range tests {
		t.Run("zookeeper.set.acl="+tt.setACL, func(t *testing.T) {
			settings := serverProperties(config.SetACL, tt.setACL)

			plan := mustPlan(t, newPlannerWith(testCluster(), settings), planDeletion("t"))
			marker := plan.Writes[len(plan.Writes)-2] // the last operation checks the controller epoch
			if marker.ACL != tt.wantACL {
				t.Errorf("got the ACL %q, want %q", marker.ACL, tt.wantACL)
			}

			// The config shows which ACL the operator wants, so there is nothing to warn of.
			settings.IsAuthenticated = true
			plan = mustPlan(t, newPlannerWith(testCluster(), settings), planDeletion("t"))
			checkOmits(t, "warnings", joinLines(plan.WarningTexts()), openACLWarning)
		})
	}
}

func TestAuthenticatedPlanWithoutBrokerConfigWarnsOfOpenACL(t *testing.T) {
	plan := mustPlan(t, newPlannerWith(testCluster(), Settings{IsAuthenticated: true}), planDeletion("t"))

	checkContains(t, "warnings", joinLines(plan.WarningTexts()), openACLWarning)
}

func TestExplainDenialNamesWhoMayWrite(t *testing.T) {
	grants := []zkwatch.Grant{
		{Scheme: "sasl", ID: "kafka", Perms: "cdrwa"},
		{Scheme: "world", ID: "anyone", Perms: "r"},
	}
	tests := []struct {
		name     string
		settings Settings
		want     string // the first sentence
	}{
		{
			name: "not authenticated",
			want: "only sasl:kafka may write these znodes, and kstate is not authenticated",
		},
		{
			name:     "authenticated as someone else",
			settings: Settings{IsAuthenticated: true, Identities: []string{"sasl:ops"}},
			want:     "only sasl:kafka may write these znodes, and ZooKeeper knows kstate as sasl:ops",
		},
		{
			name:     "authenticated as the owner",
			settings: Settings{IsAuthenticated: true, Identities: []string{"sasl:kafka"}},
			want:     "",
		},
		{
			name:     "server too old to report the identity",
			settings: Settings{IsAuthenticated: true},
			want:     "",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, _, _ := strings.Cut(tt.settings.explainDenial(grants, "write"), ". ")
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

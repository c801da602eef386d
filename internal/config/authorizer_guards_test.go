package config

import "testing"

func TestOnlyAReportWithoutAuthorizerAndPoliciesRulesOutGuards(t *testing.T) {
	tests := []struct {
		reported map[string]string
		want     bool
	}{
		{map[string]string{Authorizer: ""}, true},
		{nil, false},
		{map[string]string{MinISR: "2"}, false},
		{map[string]string{Authorizer: "com.example.Rules"}, false},
		{map[string]string{Authorizer: "", CreateTopicPolicy: "com.example.Rules"}, false},
		{map[string]string{Authorizer: "", "alter.config.policy.class.name": "com.example.Rules"}, false},
	}
	for _, tt := range tests {
		if got := RulesOutGuards(tt.reported); got != tt.want {
			t.Errorf("%v: got %v, want %v", tt.reported, got, tt.want)
		}
	}
}

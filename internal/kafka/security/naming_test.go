package security

import (
	"strings"
	"testing"
)

// If kstate and the brokers derive different principals for the same client, ACLs apply to the
// wrong users. NamingWarnings must report such differences on listener X, and nothing else.
func TestNamingWarnings(t *testing.T) {
	const (
		clientAuth     = "ssl.client.auth"
		mappingRules   = certificateRulesSetting
		commonNameRule = "RULE:CN=(.*)/$1/,DEFAULT"
	)
	tests := []struct {
		name            string
		protocol        Protocol
		kstate, brokers properties
		wantWarning     string // empty if there must be none
	}{
		{
			name:     "brokers spell out the default",
			protocol: SSL,
			kstate:   properties{clientAuth: "required"},
			brokers:  properties{clientAuth: "required", mappingRules: "DEFAULT"},
		},
		{
			name:     "rules differ only in spaces",
			protocol: SSL,
			kstate:   properties{clientAuth: "required", mappingRules: "RULE:CN=(.*)/$1/, DEFAULT"},
			brokers:  properties{mappingRules: commonNameRule},
		},
		{
			name:     "brokers report nothing",
			protocol: SSL,
			kstate:   properties{clientAuth: "required", mappingRules: commonNameRule},
		},
		{
			name:     "no client certificates",
			protocol: SSL,
			brokers:  properties{clientAuth: "none", mappingRules: commonNameRule},
		},
		{
			name:     "SASL determines the principal",
			protocol: SASLSSL,
			kstate:   properties{clientAuth: "required"},
			brokers:  properties{clientAuth: "required", mappingRules: commonNameRule},
		},
		{
			name:     "rules for another listener",
			protocol: SSL,
			kstate:   properties{clientAuth: "required"},
			brokers:  properties{mappingRules: "DEFAULT", "listener.name.y." + mappingRules: commonNameRule},
		},
		{
			name:     "standard principal builder",
			protocol: SSL,
			brokers:  properties{principalBuilderSetting: standardPrincipalBuilders[1]},
		},
		{
			name:        "only the brokers have rules",
			protocol:    SSL,
			kstate:      properties{clientAuth: "required"},
			brokers:     properties{mappingRules: commonNameRule},
			wantWarning: mappingRules + " than kstate (" + commonNameRule,
		},
		{
			name:        "only kstate has rules",
			protocol:    SSL,
			kstate:      properties{clientAuth: "requested", mappingRules: commonNameRule},
			brokers:     properties{mappingRules: "DEFAULT"},
			wantWarning: mappingRules,
		},
		{
			name:        "rules for this listener",
			protocol:    SSL,
			kstate:      properties{clientAuth: "required"},
			brokers:     properties{mappingRules: "DEFAULT", "listener.name.x." + mappingRules: commonNameRule},
			wantWarning: commonNameRule,
		},
		{
			name:        "only the brokers require certificates",
			protocol:    SSL,
			brokers:     properties{clientAuth: "required", mappingRules: "DEFAULT"},
			wantWarning: clientAuth,
		},
		{
			name:        "only the brokers have Kerberos rules",
			protocol:    SASLPlaintext,
			brokers:     properties{kerberosRulesSetting: "RULE:[1:$1]/L,DEFAULT"},
			wantWarning: kerberosRulesSetting,
		},
		{
			name:        "custom principal builder",
			protocol:    SSL,
			brokers:     properties{principalBuilderSetting: "com.example.Names"},
			wantWarning: "com.example.Names",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := NamingWarnings("X", tt.protocol, Settings{Values: tt.kstate}, tt.brokers)

			if tt.wantWarning == "" {
				if len(got) != 0 {
					t.Errorf("got warnings %q, want none", got)
				}
			} else if len(got) != 1 || !strings.Contains(got[0], tt.wantWarning) {
				t.Errorf("got warnings %q, want one containing %q", got, tt.wantWarning)
			}
		})
	}
}

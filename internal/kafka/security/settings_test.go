package security

import "testing"

func TestListenerSettingOverridesCommonSetting(t *testing.T) {
	settings := newSettings(properties{
		"ssl.keystore.type":                      "JKS",
		"listener.name.inside.ssl.keystore.type": "PEM",
	})

	wantTypes := map[string]string{"INSIDE": "PEM", "OUTSIDE": "JKS"}
	for listener, want := range wantTypes {
		if got := settings.forListener(listener).get("ssl.keystore.type"); got != want {
			t.Errorf("ssl.keystore.type of listener %s = %q, want %q", listener, got, want)
		}
	}
}

func TestSecretSettingsAreRedacted(t *testing.T) {
	tests := []struct {
		setting      string
		wantRedacted bool
	}{
		{"ssl.keystore.password", true},
		{"listener.name.a.plain.sasl.jaas.config", true},
		{"ssl.keystore.location", false},
	}
	for _, tt := range tests {
		got := Redacted(tt.setting, "value")
		if redacted := got != "value"; redacted != tt.wantRedacted {
			t.Errorf(`Redacted(%q, "value") = %q, want redacted: %v`, tt.setting, got, tt.wantRedacted)
		}
	}
}

// In a properties file, quotes are part of the value, which is easy to overlook.
func TestQuotedValueGetsHintUnlessSecret(t *testing.T) {
	_, err := ClientChannel(newSettings(properties{"security.protocol": `"SSL"`}))
	checkErrorContains(t, err, "Remove the quotes")

	if hint := QuotesHint("ssl.keystore.password", `"hush"`); hint != "" {
		t.Errorf("got hint %q for a quoted password, want none", hint)
	}
}

func TestValueInUTF8GetsHintAboutEncoding(t *testing.T) {
	settings := properties{"security.protocol": "SSL", "ssl.truststore.location": "zÃ¼rich/ca.pem"}
	_, err := ClientChannel(newSettings(settings))
	checkErrorContains(t, err, "as ISO 8859-1")

	for _, value := range []string{"zurich", "zürich", "€"} {
		if hint := encodingHint(value); hint != "" {
			t.Errorf("got hint %q for %q, which was not misread", hint, value)
		}
	}
}

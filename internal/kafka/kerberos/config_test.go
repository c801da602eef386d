package kerberos

import (
	"slices"
	"strings"
	"testing"
)

// The krb5.conf of a Linux distribution uses syntax and values that a simple parser would reject.
func TestReadConfigAcceptsDistributionFiles(t *testing.T) {
	includeDir := t.TempDir()
	writeFile(t, includeDir, "site.conf", "[realms]\n A.TEST = {\n kdc = [::1]\n }\n[libdefaults]\n default_realm = A.TEST\n")
	writeFile(t, includeDir, "site.conf~", "[realms]\n A.TEST = {\n kdc = backup\n }\n") // must be ignored
	const byteOrderMark = "\ufeff"

	config := parseConfig(t, byteOrderMark+"includedir "+includeDir+"\r\n"+`
[libdefaults]
  default_realm = OTHER.TEST
  dns_canonicalize_hostname = fallback
  dns_lookup_kdc = false # why
  default_ccache_name = KEYRING:persistent:%{uid}
  v4_name_convert = {
    host = {
      udp_preference_limit = 7
    }
  }
  udp_preference_limit = 0
[realms]
  A.TEST =
  {
    kdc = localhost:1088
    auth_to_local = RULE:[1:$1]s/=//
  }
[domain_realm]
  b.test = B.TEST
`)

	defaults := config.krb5.LibDefaults
	if defaults.DefaultRealm != "A.TEST" {
		t.Errorf("DefaultRealm = %q, want A.TEST, which is set first", defaults.DefaultRealm)
	}
	if defaults.DNSLookupKDC {
		t.Error("DNSLookupKDC = true, want false")
	}
	if defaults.UDPPreferenceLimit != 1 {
		t.Errorf("UDPPreferenceLimit = %d, want 1, which means TCP first", defaults.UDPPreferenceLimit)
	}
	wantKDCs := []string{"[::1]:88", "localhost:1088"}
	if got := config.ensureRealm("A.TEST").KDC; !slices.Equal(got, wantKDCs) {
		t.Errorf("got KDCs %v, want %v", got, wantKDCs)
	}
	if got := config.krb5.ResolveRealm("x.b.test"); got != "B.TEST" {
		t.Errorf("realm of x.b.test = %q, want B.TEST", got)
	}

	// A keyring can't be read, so the standard file is used instead.
	login := Login{Config: config}
	if got, want := login.cacheName(), standardCacheFile(); got != want {
		t.Errorf("cacheName() = %q, want %q", got, want)
	}
}

func TestRealmsBetween(t *testing.T) {
	const from = "A.X.TEST"
	config := parseConfig(t, "[capaths]\nA.X.TEST = {\nFAR = ONE\nFAR = TWO\nNEAR = .\n}\n")

	tests := []struct{ to, want string }{
		// These paths are listed in capaths.
		{"FAR", "ONE TWO"},
		{"NEAR", ""},

		// The others lead up to the closest common parent and down again.
		{"X.TEST", ""},
		{"B.X.TEST", "X.TEST"},
		{"B.Y.TEST", "X.TEST TEST Y.TEST"},
	}
	for _, tt := range tests {
		if got := strings.Join(config.realmsBetween(from, tt.to), " "); got != tt.want {
			t.Errorf("realmsBetween(%s, %s) = %q, want %q", from, tt.to, got, tt.want)
		}
	}
}

package kerberos

import (
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/util/shell"
)

// A failed login must say what is wrong with the keytab or ticket cache, without revealing a key.
func TestLoginErrors(t *testing.T) {
	keys := newKeytab("kafka/h", "one")
	keyPrefix := string(keys.Entries[0].Key.KeyValue[:8])
	keytabData := string(must(keys.Marshal()))

	dir := t.TempDir()
	validKeytab := writeFile(t, dir, "whole", keytabData)
	truncatedKeytab := writeFile(t, dir, "cut", keytabData[:len(keytabData)-2])
	emptyCache := writeFile(t, dir, "empty", "")
	truncatedCache := writeFile(t, dir, "short", "\x05\x04\x00")

	tests := []struct {
		name    string
		login   Login
		wantErr string
	}{
		{
			name:    "missing keytab",
			login:   Login{UseKeytab: true, Keytab: filepath.Join(dir, "missing"), Principal: "kafka/h"},
			wantErr: "cannot read the keytab",
		},
		{
			name:    "truncated keytab",
			login:   Login{UseKeytab: true, Keytab: truncatedKeytab, Principal: "kafka/h"},
			wantErr: "damaged",
		},
		{
			name:    "keytab for another principal",
			login:   Login{UseKeytab: true, Keytab: validKeytab, Principal: "kafka/other"},
			wantErr: "only has keys for kafka/h@A.TEST",
		},
		{
			name:    "valid keytab but no KDC",
			login:   Login{UseKeytab: true, Keytab: validKeytab, Principal: "kafka/h"},
			wantErr: "no KDC answers for the realm A.TEST",
		},
		{
			name:    "empty cache",
			login:   Login{UseCache: true, Cache: emptyCache, Principal: "ann"},
			wantErr: "there is no ticket. Run: kinit -c " + shell.Quote("FILE:"+emptyCache) + " ann@A.TEST",
		},
		{
			name:    "truncated cache",
			login:   Login{UseCache: true, Cache: truncatedCache, Principal: "ann"},
			wantErr: "there is no ticket",
		},
		{
			name:    "cache in a keyring",
			login:   Login{UseCache: true, Cache: "KEYRING:persistent:0", Principal: "ann"},
			wantErr: "export KRB5CCNAME=FILE:",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.login.Config = newConfigWithoutKDC(t)

			_, err := NewClient(tt.login).Begin(t.Context(), Service{Name: "zookeeper", Host: "localhost"})

			if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Fatalf("got error %v, want one containing %q", err, tt.wantErr)
			}
			if strings.Contains(err.Error(), keyPrefix) {
				t.Errorf("error reveals the key: %q", err)
			}
		})
	}
}

// A client whose key is outdated must not keep trying it, even if a ticket is needed every second.
func TestClientBacksOffAfterOutdatedKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := NewClient(Login{})
		requests := 0
		requestTicket := func() (*ticket, error) {
			requests++
			return nil, errOldKey
		}

		end := time.Now().Add(time.Hour)
		for time.Now().Before(end) {
			client.requestWithBackoff(requestKey{}, requestTicket)
			time.Sleep(time.Second)
		}

		if requests != 2 {
			t.Errorf("the KDC got %d requests in an hour, want 2", requests)
		}
	})
}

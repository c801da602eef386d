package keystore

import (
	"strings"
	"testing"
)

// These tests encode a sample (a certificate, its key and its CA; see sample_test.go) in each store
// format, and read it back.

func TestKeyStoreFormats(t *testing.T) {
	const (
		storePassword       = "hüsh"
		storePasswordLatin1 = "h\xfcsh"
		keyPassword         = "hush"
		byteOrderMark       = "\ufeff"
	)
	s := newSample(t)
	encryptedPEM := s.encryptedKeyPEM(keyPassword) + s.certPEM + s.caPEM

	stores := map[string][]byte{
		"JKS":                            s.jks(storePasswordLatin1, keyPassword),
		"PKCS12 that begins with the CA": s.pkcs12KeyStore(storePassword),
		"PEM in any order":               []byte(s.caPEM + s.keyPEM + s.certPEM),
		"PEM on one line":                []byte(strings.ReplaceAll(s.keyPEM+s.certPEM+s.caPEM, "\n", " ")),
		"PEM from Windows":               []byte(byteOrderMark + strings.ReplaceAll(encryptedPEM, "\n", "\r\n")),
	}
	for name, data := range stores {
		t.Run(name, func(t *testing.T) {
			identities, err := Identities(data, storePassword, keyPassword)
			if err != nil {
				t.Fatalf("Identities: %v", err)
			}
			s.checkIdentity(t, identities)

			// A key store also works as a trust store.
			s.checkTrust(t, data, storePassword)
		})
	}
}

func TestTrustStoreNeedsNoPassword(t *testing.T) {
	s := newSample(t)
	stores := map[string][]byte{
		"JKS that has a password": s.jks("hush", "hush"),
		"PKCS12":                  s.pkcs12TrustStore(),
		"DER":                     s.ca.Raw,
	}
	for name, data := range stores {
		t.Run(name, func(t *testing.T) { s.checkTrust(t, data, "") })
	}
}

// An error must explain the problem without revealing the password, "hush".
func TestKeyStoreErrors(t *testing.T) {
	s := newSample(t)
	jksStore := s.jks("hush", "hush")
	pkcs12Store := s.pkcs12KeyStore("hüsh")

	tests := []struct {
		name                       string
		data                       []byte
		storePassword, keyPassword string
		wantErr                    string
	}{
		{
			name: "JKS with wrong store password",
			data: jksStore, storePassword: "wrong", keyPassword: "hush",
			wantErr: ErrStorePassword.Error(),
		},
		{
			name: "JKS with wrong key password",
			data: jksStore, storePassword: "hush", keyPassword: "wrong",
			wantErr: ErrKeyPassword.Error(),
		},
		{
			name: "truncated JKS",
			data: jksStore[:200], storePassword: "hush", keyPassword: "hush",
			wantErr: "cut off",
		},
		{
			name: "JKS password outside ISO 8859-1",
			data: jksStore, storePassword: "hush€", keyPassword: "hush",
			wantErr: "keytool -storepasswd",
		},
		{
			name: "PKCS12 with wrong password",
			data: pkcs12Store, storePassword: "hush", keyPassword: "hush",
			wantErr: ErrStorePassword.Error(),
		},
		{
			name: "truncated PKCS12",
			data: pkcs12Store[:200], storePassword: "hüsh",
			wantErr: "damaged",
		},
		{
			name:    "PKCS12 without a key",
			data:    s.pkcs12TrustStore(),
			wantErr: "Is it a trust store?",
		},
		{
			name:    "encrypted PEM without password",
			data:    []byte(s.encryptedKeyPEM("hush") + s.certPEM),
			wantErr: ErrKeyPassword.Error(),
		},
		{
			name:    "PEM without the key's certificate",
			data:    []byte(s.keyPEM + s.caPEM),
			wantErr: "no certificate belongs to the private key",
		},
		{
			name:    "PEM that ends with a NUL",
			data:    []byte(s.keyPEM + s.certPEM + "\x00"),
			wantErr: "NUL bytes",
		},
		{
			name:    "PEM in UTF-16 without a byte order mark",
			data:    []byte(strings.Join(strings.Split(s.keyPEM+s.certPEM, ""), "\x00")),
			wantErr: "save it as UTF-8",
		},
		{
			name:    "JCEKS",
			data:    []byte("\xce\xce\xce\xcehush"),
			wantErr: "JCEKS stores are not supported",
		},
		{
			name:    "empty file",
			wantErr: "no private key",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := Identities(tt.data, tt.storePassword, tt.keyPassword)
			if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Fatalf("got error %v, want one containing %q", err, tt.wantErr)
			}
			if strings.Contains(err.Error(), "hush") {
				t.Errorf("error reveals the password: %v", err)
			}
		})
	}
}

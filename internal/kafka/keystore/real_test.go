//go:build real

package keystore

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// These tests convert a sample (a certificate, its key and its CA; see sample_test.go) with openssl
// and keytool. Each resulting store must either be readable, or cause an error that suggests a
// command that makes it readable.

const toolPassword = "hush-hush"

// newToolDir returns a directory that has the sample in key.pem and chain.pem.
func newToolDir(t *testing.T, s sample) string {
	t.Helper()
	dir := t.TempDir()
	files := map[string]string{"key.pem": s.keyPEM, "chain.pem": s.certPEM + s.caPEM}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// runTool runs command in dir and returns the content of the file that it writes, outputFile.
func runTool(t *testing.T, dir, command, outputFile string) []byte {
	t.Helper()
	words := strings.Fields(command)
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", command, err, out)
	}
	return must(os.ReadFile(filepath.Join(dir, outputFile)))
}

func TestRealEncryptedPEMKeys(t *testing.T) {
	s := newSample(t)
	dir := newToolDir(t, s)

	schemes := []string{"-v2 aes-256-cbc", "-v1 PBE-SHA1-3DES", "-v1 PBE-MD5-DES -provider legacy -provider default"}
	for _, scheme := range schemes {
		t.Run(scheme, func(t *testing.T) {
			key := runTool(t, dir, "openssl pkcs8 -topk8 -in key.pem -out out -passout pass:hush-hush "+scheme, "out")

			identities, err := PEMIdentities([]byte(s.certPEM+s.caPEM), key, toolPassword)
			if err != nil {
				t.Fatal(err)
			}
			s.checkIdentity(t, identities)

			if _, err := PEMIdentities([]byte(s.certPEM), key, "wrong"); !errors.Is(err, ErrKeyPassword) {
				t.Errorf("wrong password: got error %v, want %v", err, ErrKeyPassword)
			}
		})
	}
}

func TestRealStoresOfOtherTools(t *testing.T) {
	const keytool = "keytool -importkeystore -noprompt -srcstorepass hush-hush -deststorepass hush-hush "
	s := newSample(t)
	dir := newToolDir(t, s)

	// Later steps convert the output of earlier ones, so they can't run as separate subtests.
	steps := []struct{ name, command, outputFile, wantErr string }{
		{
			name:       "PKCS12 from openssl",
			command:    "openssl pkcs12 -export -in chain.pem -inkey key.pem -name a -out a.p12 -passout pass:hush-hush",
			outputFile: "a.p12",
		},
		{
			name:       "JKS",
			command:    keytool + "-srckeystore a.p12 -destkeystore a.jks -deststoretype JKS",
			outputFile: "a.jks",
		},
		{
			name:       "JCEKS",
			command:    keytool + "-srckeystore a.p12 -destkeystore a.jceks -deststoretype JCEKS",
			outputFile: "a.jceks",
			wantErr:    "-srcstoretype JCEKS",
		},
		{
			name:       "JCEKS converted as suggested",
			command:    keytool + "-srckeystore a.jceks -srcstoretype JCEKS -destkeystore b.p12",
			outputFile: "b.p12",
		},
		{
			name:       "PKCS12 with two keys",
			command:    keytool + "-srckeystore a.p12 -srcalias a -destalias b -destkeystore b.p12",
			outputFile: "b.p12",
			wantErr:    "-srcalias",
		},
		{
			name:       "one key extracted as suggested",
			command:    keytool + "-srckeystore b.p12 -srcalias a -destkeystore c.p12",
			outputFile: "c.p12",
		},
		{
			name:       "PEM with legacy encryption",
			command:    "openssl ec -in key.pem -aes128 -passout pass:hush-hush -out old.pem",
			outputFile: "old.pem",
			wantErr:    "openssl pkcs8 -topk8",
		},
	}
	for _, step := range steps {
		t.Log(step.name)
		store := runTool(t, dir, step.command, step.outputFile)

		identities, err := Identities(store, toolPassword, toolPassword)
		if step.wantErr != "" {
			if err == nil || !strings.Contains(err.Error(), step.wantErr) {
				t.Errorf("got error %v, want one containing %q", err, step.wantErr)
			}
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		s.checkIdentity(t, identities)
	}
}

// Unlike keytool, openssl doesn't mark the certificates in a PKCS12 store as trusted.
func TestRealTrustStoreFromOpenSSL(t *testing.T) {
	s := newSample(t)
	dir := newToolDir(t, s)

	store := runTool(t, dir, "openssl pkcs12 -export -nokeys -in chain.pem -out t.p12 -passout pass:hush-hush", "t.p12")
	if _, err := Trusted(store, toolPassword); err == nil || !strings.Contains(err.Error(), "-nokeys") {
		t.Errorf("got error %v, want one that suggests a conversion with -nokeys", err)
	}

	converted := runTool(t, dir, "openssl pkcs12 -in t.p12 -nokeys -out t.pem -passin pass:hush-hush", "t.pem")
	s.checkTrust(t, converted, "")
}

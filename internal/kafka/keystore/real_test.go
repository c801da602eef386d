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

// What openssl and keytool write is read. Where it is not, the command in the error helps.
func TestRealStoresOfOtherTools(t *testing.T) {
	s, dir := newSample(t), t.TempDir()
	for name, text := range map[string]string{"key.pem": s.keyPEM, "chain.pem": s.certPEM + s.caPEM} {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	made := func(file, command string) []byte {
		t.Helper()
		words := strings.Fields(command)
		cmd := exec.Command(words[0], words[1:]...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", command, err, out)
		}
		return must(os.ReadFile(filepath.Join(dir, file)))
	}
	const secret, keytool = "hush-hush", "keytool -importkeystore -noprompt -srcstorepass hush-hush -deststorepass hush-hush "
	for _, scheme := range []string{"-v2 aes-256-cbc", "-v1 PBE-SHA1-3DES", "-v1 PBE-MD5-DES -provider legacy -provider default"} {
		key := made("out", "openssl pkcs8 -topk8 -in key.pem -out out -passout pass:hush-hush "+scheme)
		list, err := PEMIdentities([]byte(s.certPEM+s.caPEM), key, secret)
		s.checkIdentity(t, scheme, list, err)
		if _, err := PEMIdentities([]byte(s.certPEM), key, "wrong"); !errors.Is(err, ErrKeyPassword) {
			t.Errorf("%s with a wrong password: %v", scheme, err)
		}
	}
	for _, step := range []struct{ file, command, refusal string }{
		{"a.p12", "openssl pkcs12 -export -in chain.pem -inkey key.pem -name a -out a.p12 -passout pass:hush-hush", ""},
		{"a.jks", keytool + "-srckeystore a.p12 -destkeystore a.jks -deststoretype JKS", ""},
		{"a.jceks", keytool + "-srckeystore a.p12 -destkeystore a.jceks -deststoretype JCEKS", "-srcstoretype JCEKS"},
		{"b.p12", keytool + "-srckeystore a.jceks -srcstoretype JCEKS -destkeystore b.p12", ""},
		{"b.p12", keytool + "-srckeystore a.p12 -srcalias a -destalias b -destkeystore b.p12", "-srcalias"},
		{"c.p12", keytool + "-srckeystore b.p12 -srcalias a -destkeystore c.p12", ""},
		{"old.pem", "openssl ec -in key.pem -aes128 -passout pass:hush-hush -out old.pem", "openssl pkcs8 -topk8"},
	} {
		list, err := Identities(made(step.file, step.command), secret, secret)
		if step.refusal == "" {
			s.checkIdentity(t, step.command, list, err)
		} else if err == nil || !strings.Contains(err.Error(), step.refusal) {
			t.Errorf("%s: %v", step.command, err)
		}
	}
	if _, err := Trusted(made("t.p12", "openssl pkcs12 -export -nokeys -in chain.pem -out t.p12 -passout pass:hush-hush"), secret); err == nil || !strings.Contains(err.Error(), "-nokeys") {
		t.Errorf("certificates that are not marked as trusted: %v", err)
	}
	pool, err := Trusted(made("t.pem", "openssl pkcs12 -in t.p12 -nokeys -out t.pem -passin pass:hush-hush"), "")
	s.checkTrust(t, "the same as PEM", pool, err)
}

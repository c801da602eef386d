package realkafka

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// Realm is the realm of a KDC.
const Realm = "KSTATE.TEST"

// KDC is MIT's Kerberos server on loopback, with all its files in a temporary folder.
type KDC struct {
	Config string // a krb5.conf that knows only this KDC

	t   testing.TB
	dir string
}

// StartKDC makes a realm, and waits until its server listens. Call Require first.
func StartKDC(t testing.TB) *KDC {
	t.Helper()
	k, address := &KDC{t: t, dir: t.TempDir()}, loopback(freePort(t))
	k.Config = WriteFile(t, k.dir, "krb5.conf", fmt.Sprintf(
		"[libdefaults]\n default_realm = %s\n dns_lookup_kdc = false\n dns_lookup_realm = false\n rdns = false\n dns_canonicalize_hostname = false\n"+
			"[realms]\n %[1]s = {\n  kdc = %s\n }\n", Realm, address))
	WriteFile(t, k.dir, "kdc.conf", fmt.Sprintf(
		"[kdcdefaults]\n kdc_listen = %s\n kdc_tcp_listen = %[1]s\n[logging]\n default = STDERR\n"+
			"[realms]\n %s = {\n  database_name = %s/principals\n  key_stash_file = %[3]s/stash\n  max_renewable_life = 1d\n }\n", address, Realm, k.dir))
	k.Run("kdb5_util", "create", "-s", "-P", "master")
	server := launch(t, "the KDC", filepath.Join(k.dir, "kdc.log"), k.command("krb5kdc", "-n"))
	await(t, time.Minute, "the KDC", []*process{server}, func() error {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			conn.Close()
		}
		return err
	})
	return k
}

// command returns a command that runs one of MIT's programs in this realm. If the program is not
// installed, it skips or fails the test, as Require does.
func (k *KDC) command(program string, args ...string) *exec.Cmd {
	k.t.Helper()
	path, err := exec.LookPath(program)
	if err != nil {
		path, err = exec.LookPath(filepath.Join("/usr/sbin", program))
	}
	if err != nil {
		if os.Getenv(requireKafkaEnv) == "1" {
			k.t.Fatalf("%s=1, but there is no %s", requireKafkaEnv, program)
		}
		k.t.Skipf("no %s: install krb5-kdc, krb5-admin-server and krb5-user", program)
	}

	cmd := exec.Command(path, args...)
	cmd.Dir = k.dir
	cmd.Env = append(os.Environ(), "KRB5_CONFIG="+k.Config, "KRB5_KDC_PROFILE="+filepath.Join(k.dir, "kdc.conf"))
	return cmd
}

// Run runs a program for this realm, such as kinit. It must succeed.
func (k *KDC) Run(program string, args ...string) {
	k.t.Helper()
	if out, err := k.command(program, args...).CombinedOutput(); err != nil {
		k.t.Fatalf("%s %q: %v: %s", program, args, err, out)
	}
}

// AddPrincipal makes a principal, with options of kadmin's addprinc, and returns its keytab.
func (k *KDC) AddPrincipal(name string, options ...string) string {
	k.t.Helper()
	k.Run("kadmin.local", append(append([]string{"addprinc", "-randkey", "+requires_preauth"}, options...), name)...)
	keytab := filepath.Join(k.t.TempDir(), "keytab")
	k.Run("kadmin.local", "ktadd", "-k", keytab, name)
	return keytab
}

// WriteFile makes a file that only its owner may read, and returns its path.
func WriteFile(t testing.TB, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

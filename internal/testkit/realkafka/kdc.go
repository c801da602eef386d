package realkafka

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// Realm is the Kerberos realm that a KDC serves.
const Realm = "KSTATE.TEST"

// krb5ConfFormat is the clients' configuration. Its arguments are the realm and the KDC's address.
const krb5ConfFormat = `[libdefaults]
 default_realm = %[1]s
 dns_lookup_kdc = false
 dns_lookup_realm = false
 rdns = false
 dns_canonicalize_hostname = false
[realms]
 %[1]s = {
  kdc = %[2]s
 }
`

// kdcConfFormat is the server's configuration. Its arguments are the realm, the address and a directory.
const kdcConfFormat = `[kdcdefaults]
 kdc_listen = %[2]s
 kdc_tcp_listen = %[2]s
[logging]
 default = STDERR
[realms]
 %[1]s = {
  database_name = %[3]s/principals
  key_stash_file = %[3]s/stash
  max_renewable_life = 1d
 }
`

// KDC is MIT's Kerberos server on loopback, with all its files in a temporary folder.
type KDC struct {
	Config string // a krb5.conf that knows only this KDC

	t   testing.TB
	dir string
}

// StartKDC creates a realm, starts its server and waits until that listens. Call Require first.
func StartKDC(t testing.TB) *KDC {
	t.Helper()
	k := &KDC{t: t, dir: t.TempDir()}
	address := loopback(FreePort(t))
	k.Config = WriteFile(t, k.dir, "krb5.conf", fmt.Sprintf(krb5ConfFormat, Realm, address))
	WriteFile(t, k.dir, "kdc.conf", fmt.Sprintf(kdcConfFormat, Realm, address, k.dir))
	k.Run("kdb5_util", "create", "-s", "-P", "master")

	server := launch(t, "the KDC", filepath.Join(k.dir, "kdc.log"), k.command("krb5kdc", "-n"))
	server.awaitListening(t, time.Minute, address)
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

// AddPrincipal creates a principal and returns the path of its keytab. options go to kadmin's addprinc.
func (k *KDC) AddPrincipal(name string, options ...string) string {
	k.t.Helper()
	addprinc := slices.Concat([]string{"addprinc", "-randkey", "+requires_preauth"}, options, []string{name})
	k.Run("kadmin.local", addprinc...)

	keytab := filepath.Join(k.t.TempDir(), "keytab")
	k.Run("kadmin.local", "ktadd", "-k", keytab, name)
	return keytab
}

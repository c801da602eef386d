package app

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// zooKeeperReleases imitates how each kind of server treats the requests that are newer than 3.5.
var zooKeeperReleases = map[string]map[server.OpCode]server.Verdict{
	"3.7":                         nil,
	"3.6":                         {server.OpWhoAmI: {Code: server.Unimplemented}},
	"3.5":                         {server.OpMultiRead: {Code: server.Unimplemented}},
	"server that drops the probe": {server.OpMultiRead: {Cut: server.CutAfter}},
}

func TestLoginIsCheckedOnEveryZooKeeper(t *testing.T) {
	brokersUser := server.ACL{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("kafka:secret")}
	for release, verdicts := range zooKeeperReleases {
		t.Run(release, func(t *testing.T) {
			addr := serveBrokerIDs(t, verdicts, brokersUser)

			if warnings, err := checkLoginAs(t, addr, "kafka:secret"); err != nil || warnings != nil {
				t.Errorf("as the brokers' user: got the error %v and the warnings %q, want neither", err, warnings)
			}

			const want = "ZooKeeper knows them as digest:kafka, and kstate as "
			if _, err := checkLoginAs(t, addr, "ops:other"); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("as another user: got the error %v, want one with %q", err, want)
			}
		})
	}
}

func TestLoginThatCannotBeCheckedIsAWarning(t *testing.T) {
	tests := map[string][]server.ACL{
		"does not report kstate's identity": {{Perms: server.PermAll, Scheme: "ip", ID: "127.0.0.1"}},
		"does not show their identity":      nil,
	}
	for want, acl := range tests {
		t.Run(want, func(t *testing.T) {
			addr := serveBrokerIDs(t, zooKeeperReleases["3.6"], acl...)

			warnings, err := checkLoginAs(t, addr, "ops:other")

			if err != nil || len(warnings) != 1 || !strings.Contains(warnings[0], want) {
				t.Errorf("got the error %v and the warnings %q, want only a warning with %q", err, warnings, want)
			}
		})
	}
}

// serveBrokerIDs starts a ZooKeeper in which anybody may read /brokers/ids, and returns its address.
func serveBrokerIDs(t *testing.T, verdicts map[server.OpCode]server.Verdict, acl ...server.ACL) string {
	store := server.NewStore(server.Options{Intercept: func(r server.Request) server.Verdict { return verdicts[r.Op] }})
	acl = append(acl, server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"})
	znodes := []server.Znode{{Path: znode.BrokersPath}, {Path: znode.BrokerIDsPath, ACL: acl}}
	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}

	zooKeeper := server.NewServer(store, server.ServerOptions{})
	addr, err := zooKeeper.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { zooKeeper.Close() })
	return addr.String()
}

func checkLoginAs(t *testing.T, addr, digest string) (warnings []string, err error) {
	opt := zkwatch.Options{Servers: addr, Digest: digest, SessionTimeout: time.Minute}
	conn, err := zkwatch.Dial(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	return (&znodeReader{conn}).checkLogin(t.Context(), opt)
}

func TestClaimsAreComparedWithTheACL(t *testing.T) {
	const principal = "sasl:kafka/b1@EXAMPLE.COM"
	tests := []struct {
		claims, acl string
		want        state.Verdict
	}{
		{"sasl:kafka", "sasl:kafka", state.Yes},
		{"sasl:super", "sasl:kafka", state.No},
		{"digest:kafka", "sasl:kafka", state.No},
		{"digest:super sasl:kafka", "sasl:ops sasl:kafka", state.Yes},
		{"", "sasl:kafka", state.No},

		{principal, principal, state.Yes},
		{principal, "sasl:kafka", state.Yes},
		{principal, "sasl:kafka/b1", state.Yes},
		{principal, "sasl:kafka@EXAMPLE.COM", state.Yes},
		{principal, "sasl:kafka/b2@EXAMPLE.COM", state.No},
		{principal, "sasl:kafka@EXAMPLE.ORG", state.No},
		{principal, "sasl:brokers", state.Undecided},
		{principal, "x509:CN=kafka", state.No},
		{"sasl:", "sasl:kafka", state.Undecided},

		{"x509:CN=kafka", "x509:CN=kafka", state.Yes},
		{"x509:CN=ops", "x509:CN=kafka", state.No},
		{"x509:CN=kafka", "x509:kafka", state.Undecided},
		{"digest:ops", "plugin:kafka sasl:kafka", state.Undecided},
	}
	for _, tt := range tests {
		if got := anyClaimMatches(strings.Fields(tt.claims), strings.Fields(tt.acl)); got != tt.want {
			t.Errorf("logins %q, ACL %q: got %v, want %v", tt.claims, tt.acl, got, tt.want)
		}
	}
}

type saslUser struct {
	zkwatch.SASL
	name string
}

func (u saslUser) User() string { return u.name }

func TestClaimedIdentities(t *testing.T) {
	publicKey, privateKey, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "cy", Organization: []string{"example"}}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, publicKey, privateKey)
	if err != nil {
		t.Fatal(err)
	}
	opt := zkwatch.Options{
		SASL:   saslUser{name: "ann"},
		Digest: "bob:secret",
		TLS:    &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}}}},
	}
	all := []string{"sasl:ann", "digest:bob", "x509:CN=cy,O=example"}

	if got := claimedIdentities(opt, zkwatch.State{}); !slices.Equal(got, all) {
		t.Errorf("got %q, want %q", got, all)
	}

	ignoresSASL := zkwatch.State{Anonymous: errors.New("the server ignores the login")}
	if got, want := claimedIdentities(opt, ignoresSASL), all[1:]; !slices.Equal(got, want) {
		t.Errorf("without SASL: got %q, want %q", got, want)
	}
}

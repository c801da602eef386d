package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		tree    string
		args    []string
		code    int
		out, in string // on standard output, on standard error
	}{
		{"52", nil, exitOK, "healthy according to ZooKeeper; brokers were not queried (--ask-brokers)\n", ""},
		{"20", nil, exitFound, "broker 2 is down; 2 partitions are offline; ", ""},
		{"35", []string{"--severity", "error"}, exitOK, "ZooKeeper, assuming min.insync.replicas is 1 (pass --properties);", ""},
		{"35", nil, exitFound, "t-9 has only 1 of 2 replicas in sync", ""},
		{"52", []string{"--if-down", "2"}, exitOK, "safe to stop broker 2: every online partition will keep a leader", ""},
		{"20", []string{"--if-down", "3"}, exitFound, "do not stop broker 3: 1 partition would go offline: payments-1", ""},
		{"20", []string{"--if-down", "2"}, exitOK, "broker 2 is already down", ""},
		{"20", []string{"--if-down", "9"}, exitError, "", "there is no broker 9"},
		{"41", []string{"--if-down", "1"}, exitFound, "no new leaders would be elected, because there is no controller", ""},
		{"17", []string{"--if-down", "1"}, exitFound, "no new leaders would be elected, because the controller, broker 2, has stopped working", ""},
		{"49", []string{"--if-down", "7"}, exitUnknown, "", "can't tell whether broker 7 is up"},
		{"56", []string{"--if-down", "1"}, exitFound, "the resulting controller failover would do harm", ""},
		{"kraft", []string{"--if-down", "2"}, exitUnknown, "", "a KRaft controller owns the cluster"},
		{"last-broker", []string{"--if-down", "1"}, exitFound, "no other broker is up", ""},
		{"registration-stays", []string{"--if-down", "2"}, exitFound, "the controller wouldn't notice", ""},
		{"registration-stays", []string{"--if-down", "3"}, exitFound, "the controller wouldn't notice, because broker 3's registration is not tied to a session", ""},
		{"watch-lost", []string{"--if-down", "2"}, exitFound, "won't notice brokers starting or stopping", ""},
		{"state-from-later-epochs", []string{"--if-down", "2"}, exitFound, "4 partitions would reject acks=all writes", ""},
		{"two-of-three-in-sync", []string{"--if-down", "2"}, exitUnknown, "", "would be left with one replica in sync (t-0), and ZooKeeper does not show min.insync.replicas. Pass --ask-brokers, --properties"},
		{"two-of-three-in-sync", []string{"--if-down", "2", "--override", "min.insync.replicas=1"}, exitOK, "safe to stop broker 2: " +
			"every online partition will keep a leader and enough in-sync replicas; brokers were not queried", ""},
		{"two-of-three-in-sync", []string{"--severity", "error"}, exitOK, "ZooKeeper, assuming min.insync.replicas is at most 2", ""},
		{"two-of-three-in-sync", []string{"--if-down", "2", "--override", "min.insync.replicas=2"}, exitFound, "1 partition would reject acks=all writes: t-0", ""},
		{"two-of-three-in-sync", []string{"--if-down", "2", "--override", "min.insync.replicas=3"}, exitOK, "replicas, except for 1 partition already below the minimum", ""},
		{"negative-partition", []string{"--if-down", "2"}, exitOK, "safe to stop", ""},
		{"no-permission", []string{"--format", "nagios"}, exitUnknown, "KSTATE UNKNOWN - ", ""},
		{"07", []string{"--if-down", "2"}, exitUnknown, "", "the controller cannot be copied"},
		{"33", []string{"--format", "nagios"}, exitFound, "KSTATE CRITICAL - broker 3 is down; ledger-0 is rejecting acks=all", ""},
		{"33", []string{"--format", "nagios"}, exitFound, "| offline=0 under_replicated=2 under_min_isr=1 leader_not_preferred=0\n", ""},
		{"52", []string{"--format", "nagios"}, exitOK, "KSTATE OK - healthy according to ZooKeeper; brokers were not queried (--ask-brokers) |", ""},
		{"33", []string{"--format", "prometheus"}, exitFound, "# TYPE kstate_healthy gauge\nkstate_healthy 0\n", ""},
		{"52", []string{"--format", "prometheus", "--if-down", "1"}, exitOK, "kstate_may_stop_broker{broker=\"1\"} 1\n", ""},
		{"20", []string{"--if-down", "3", "--json"}, exitFound, `"offline": [
   "payments-1"
  ]`, ""},
	} {
		clitest.Kstate(t, append([]string{"check", "--tree", clitest.TreeFile(t, c.tree)}, c.args...)...).Check(t, c.code, c.out, c.in)
	}
}

// A command that only reads takes any broker's file, and it stands in for /config/brokers.
func TestCheckReadsBrokerProperties(t *testing.T) {
	properties := filepath.Join(t.TempDir(), "server.properties")
	text := "min.insync.replicas=2\nauthorizer.class.name=com.example.Authorizer\nzookeeper.metadata.migration.enable=true\n"
	if err := os.WriteFile(properties, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "check", "--if-down", "2", "--tree", clitest.TreeFile(t, "two-of-three-in-sync"), "--properties", properties).Check(t, exitFound, "would reject acks=all writes", "")
	clitest.KstateWith(t, "clientPort=2181\n", "check", "--if-down", "2", "--tree", clitest.TreeFile(t, "two-of-three-in-sync"), "--properties", "-").Check(t, exitUnknown, "", "is not a broker's server.properties")

	f := labtest.LoadTree(t, clitest.TreeFile(t, "52"))
	f.Znodes = slices.DeleteFunc(f.Znodes, func(z state.Znode) bool { return strings.HasPrefix(z.Path, f.Chroot+model.ConfigBrokersPath) })
	f.Znodes = append(f.Znodes, state.Znode{Path: f.Chroot + model.ConfigBrokersPath, Error: "NoAuth"})
	var secured strings.Builder
	if err := state.Write(&secured, f); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(properties, []byte("broker.id=1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.KstateWith(t, secured.String(), "check", "--tree", "-").Check(t, exitOK, "unknown: the contents of /config/brokers", "")
	clitest.KstateWith(t, secured.String(), "state", "--tree", "-").Check(t, exitOK, "brokers up", "/config/brokers")
	clitest.KstateWith(t, secured.String(), "audit", "--tree", "-").Check(t, exitOK, "no permission to read /config/brokers", "")
	clitest.KstateWith(t, secured.String(), "check", "--tree", "-", "--properties", properties).Check(t, exitOK, "healthy", "")
	clitest.KstateWith(t, secured.String(), "check", "--tree", "-", "--if-down", "2").Check(t, exitUnknown, "", "min.insync.replicas")
	clitest.KstateWith(t, secured.String(), "check", "--tree", "-", "--if-down", "2", "--properties", properties).Check(t, exitOK, "safe to stop", "")
}

// healthyWithout is a tree file of a healthy cluster, in which one znode may not be read.
func healthyWithout(t *testing.T, path string) string { return reportWithout(t, "52", path) }

package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/lab/script"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
)

// isUnwritten reports whether no znode has ever been created at the root of a new server.
func isUnwritten(outside *lab.Lab) bool {
	fresh, _ := server.NewStore(server.Options{}).Exists("/")
	root, _ := outside.Store().Exists("/")
	return root.CVersion == fresh.CVersion
}

func TestHostedLabRefusals(t *testing.T) {
	outside := Keeper(t)
	at := outside.Addr()
	for _, c := range []struct {
		line string
		code int
		says string
	}{
		{"--zookeeper AT --yes", ExitUsage, "kstate observe --zookeeper AT\n"},
		{"--yes --zookeeper=AT/kafka", ExitUsage, "kstate lab --zookeeper AT\n"},
		{"lab --yes --zookeeper AT/kafka", ExitUsage, "kstate lab --fork AT/kafka"},
		{"lab --yes --zookeeper AT --fork AT", ExitUsage, "--zookeeper or --fork"},
		{"lab --yes --zookeeper AT --tree x.json", ExitUsage, "--zookeeper or --tree"},
		{"lab --yes --zookeeper AT --context prod", ExitUsage, "--zookeeper or --context"},
		{"lab --yes --zookeeper AT --zookeeper-port 1", ExitUsage, "needs the built-in ZooKeeper"},
		{"lab --yes --zookeeper AT --zookeeper-tls", ExitUsage, "neither TLS nor a login"},
		{"lab --yes --zookeeper AT --brokers 0", ExitUsage, "only the built-in ZooKeeper"},
		{"lab --yes --zookeeper AT --brokers 16", ExitUsage, "at most 15 brokers"},
		{"lab --yes --zookeeper AT lost-reply", ExitError, "only the built-in ZooKeeper can lose a request"},
		{"lab --zookeeper AT", ExitError, "not confirmed"},
		{"lab --yes --zookeeper-timeout 200ms --zookeeper 127.0.0.1:" + FreePort(t), ExitUnknown, "127.0.0.1"},
		{"observe --zookeeper AT", ExitError, "kstate lab --zookeeper AT"},
	} {
		args := strings.Fields(strings.ReplaceAll(c.line, "AT", at) + " --headless")
		KstateWith(t, "no\n", args...).Check(t, c.code, "", strings.ReplaceAll(c.says, "AT", at))
	}
	Kstate(t, "audit", "--zookeeper", at).Check(t, ExitError, "", "kstate lab --zookeeper "+at)
	for _, line := range []string{"check --format nagios", "audit --json"} {
		out := Kstate(t, append(strings.Fields(line), "--zookeeper", at)...).Out
		if !strings.Contains(out, "no Kafka cluster") || strings.Contains(out, "kstate lab") {
			t.Errorf("%s gives a program %q", line, out)
		}
	}

	t.Setenv("KSTATE_READ_ONLY", "true")
	Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, ExitError, "", "KSTATE_READ_ONLY")
	t.Setenv("KSTATE_READ_ONLY", "")

	outside.Store().Apply(0, server.Op{Kind: server.OpSetACL, Path: "/", Version: -1, ACL: []server.ACL{{Perms: 1, Scheme: "world", ID: "anyone"}}})
	Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, ExitError, "", "NOAUTH")
	if !isUnwritten(outside) {
		t.Error("something was written")
	}
}

func TestHostedLabIsNotChosenByTheEnvironment(t *testing.T) {
	production := labtest.Start(t, lab.Options{Brokers: 3})
	production.Up()
	at := production.Cluster().Addr()
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	Kstate(t, "context", "save", "prod", "--zookeeper", at).Check(t, ExitOK, "", "")
	Kstate(t, "context", "save", "guarded", "--read-only", "--zookeeper", at).Check(t, ExitOK, "", "")
	before, _ := production.Cluster().Store().Exists("/")
	for variable, value := range map[string]string{"KSTATE_ZOOKEEPER": at, "KSTATE_CONTEXT": "prod"} {
		t.Setenv(variable, value)
		for _, line := range []string{"--headless", "lab --headless"} {
			if used := StartCommand(t, strings.Fields(line)...).Says(`ZooKeeper is at (\S+)`)[1]; strings.HasPrefix(used, at) {
				t.Errorf("with %s, the lab is at %s", variable, used)
			}
		}
		t.Setenv(variable, "")
	}
	t.Setenv("KSTATE_CONTEXT", "guarded")
	Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, ExitError, "", "read-only")
	if after, _ := production.Cluster().Store().Exists("/"); after != before {
		t.Error("the root has changed")
	}
}

func TestHostedLabIsNoClusterToASearch(t *testing.T) {
	t.Parallel()
	at := Keeper(t).Addr()
	running := StartCommand(t, "lab", "--headless", "--yes", "--zookeeper", at)
	Kstate(t, "topics", "list", "--zookeeper", running.Says(`ZooKeeper is at (\S+)`)[1]).Check(t, ExitOK, "orders", "")
	Kstate(t, "audit", "--zookeeper", at).Check(t, ExitError, "", "no cluster under any other chroot")
	Kstate(t, "audit", "--zookeeper", at).Check(t, ExitError, "", "give its chroot:\n  --zookeeper "+at+"/kstate-lab-")
	running.Cancel()
	if code, left := running.End(), LabsAt(t, at); code != ExitOK || len(left) > 0 {
		t.Errorf("exit code %d, and %v is left", code, left)
	}
}

func TestHostedLabPlaysScenarios(t *testing.T) {
	t.Parallel()
	PlayScenariosAt(t, Keeper(t).Addr(), rounds.Sample(script.Names(), 4))
}

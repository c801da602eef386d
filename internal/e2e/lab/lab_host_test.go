package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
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
	outside := clitest.Keeper(t)
	at := outside.Addr()
	for _, c := range []struct {
		line string
		code int
		says string
	}{
		{"--zookeeper AT --yes", clitest.ExitUsage, "kstate observe --zookeeper AT\n"},
		{"--yes --zookeeper=AT/kafka", clitest.ExitUsage, "kstate lab --zookeeper AT\n"},
		{"lab --yes --zookeeper AT/kafka", clitest.ExitUsage, "kstate lab --fork AT/kafka"},
		{"lab --yes --zookeeper AT --fork AT", clitest.ExitUsage, "--zookeeper or --fork"},
		{"lab --yes --zookeeper AT --tree x.json", clitest.ExitUsage, "--zookeeper or --tree"},
		{"lab --yes --zookeeper AT --context prod", clitest.ExitUsage, "--zookeeper or --context"},
		{"lab --yes --zookeeper AT --zookeeper-port 1", clitest.ExitUsage, "needs the built-in ZooKeeper"},
		{"lab --yes --zookeeper AT --zookeeper-tls", clitest.ExitUsage, "neither TLS nor a login"},
		{"lab --yes --zookeeper AT --brokers 0", clitest.ExitUsage, "only the built-in ZooKeeper"},
		{"lab --yes --zookeeper AT --brokers 16", clitest.ExitUsage, "at most 15 brokers"},
		{"lab --yes --zookeeper AT lost-reply", clitest.ExitError, "only the built-in ZooKeeper can lose a request"},
		{"lab --zookeeper AT", clitest.ExitError, "not confirmed"},
		{"lab --yes --zookeeper-timeout 200ms --zookeeper 127.0.0.1:" + clitest.FreePort(t), clitest.ExitUnknown, "127.0.0.1"},
		{"observe --zookeeper AT", clitest.ExitError, "kstate lab --zookeeper AT"},
	} {
		args := strings.Fields(strings.ReplaceAll(c.line, "AT", at) + " --headless")
		clitest.KstateWith(t, "no\n", args...).Check(t, c.code, "", strings.ReplaceAll(c.says, "AT", at))
	}
	clitest.Kstate(t, "audit", "--zookeeper", at).Check(t, clitest.ExitError, "", "kstate lab --zookeeper "+at)
	for _, line := range []string{"check --format nagios", "audit --json"} {
		out := clitest.Kstate(t, append(strings.Fields(line), "--zookeeper", at)...).Out
		if !strings.Contains(out, "no Kafka cluster") || strings.Contains(out, "kstate lab") {
			t.Errorf("%s gives a program %q", line, out)
		}
	}

	t.Setenv("KSTATE_READ_ONLY", "true")
	clitest.Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, clitest.ExitError, "", "KSTATE_READ_ONLY")
	t.Setenv("KSTATE_READ_ONLY", "")

	outside.Store().Apply(0, server.Op{Kind: server.OpSetACL, Path: "/", Version: -1, ACL: []server.ACL{{Perms: 1, Scheme: "world", ID: "anyone"}}})
	clitest.Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, clitest.ExitError, "", "NOAUTH")
	if !isUnwritten(outside) {
		t.Error("something was written")
	}
}

func TestHostedLabIsNotChosenByTheEnvironment(t *testing.T) {
	production := labtest.Start(t, lab.Options{Brokers: 3})
	production.Up()
	at := production.Cluster().Addr()
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	clitest.Kstate(t, "context", "save", "prod", "--zookeeper", at).Check(t, clitest.ExitOK, "", "")
	clitest.Kstate(t, "context", "save", "guarded", "--read-only", "--zookeeper", at).Check(t, clitest.ExitOK, "", "")
	before, _ := production.Cluster().Store().Exists("/")
	for variable, value := range map[string]string{"KSTATE_ZOOKEEPER": at, "KSTATE_CONTEXT": "prod"} {
		t.Setenv(variable, value)
		for _, line := range []string{"--headless", "lab --headless"} {
			if used := clitest.StartCommand(t, strings.Fields(line)...).Says(`ZooKeeper is at (\S+)`)[1]; strings.HasPrefix(used, at) {
				t.Errorf("with %s, the lab is at %s", variable, used)
			}
		}
		t.Setenv(variable, "")
	}
	t.Setenv("KSTATE_CONTEXT", "guarded")
	clitest.Kstate(t, "lab", "--headless", "--yes", "--zookeeper", at).Check(t, clitest.ExitError, "", "read-only")
	if after, _ := production.Cluster().Store().Exists("/"); after != before {
		t.Error("the root has changed")
	}
}

func TestHostedLabIsNoClusterToASearch(t *testing.T) {
	t.Parallel()
	at := clitest.Keeper(t).Addr()
	running := clitest.StartCommand(t, "lab", "--headless", "--yes", "--zookeeper", at)
	clitest.Kstate(t, "topics", "list", "--zookeeper", running.Says(`ZooKeeper is at (\S+)`)[1]).Check(t, clitest.ExitOK, "orders", "")
	clitest.Kstate(t, "audit", "--zookeeper", at).Check(t, clitest.ExitError, "", "no cluster under any other chroot")
	clitest.Kstate(t, "audit", "--zookeeper", at).Check(t, clitest.ExitError, "", "give its chroot:\n  --zookeeper "+at+"/kstate-lab-")
	running.Cancel()
	if code, left := running.End(), clitest.LabsAt(t, at); code != clitest.ExitOK || len(left) > 0 {
		t.Errorf("exit code %d, and %v is left", code, left)
	}
}

func TestHostedLabPlaysScenarios(t *testing.T) {
	t.Parallel()
	clitest.PlayScenariosAt(t, clitest.Keeper(t).Addr(), rounds.Sample(script.Names(), 4))
}

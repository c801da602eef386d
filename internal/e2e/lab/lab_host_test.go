package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
)

// "kstate lab --zookeeper" runs a hosted lab: a simulated cluster that keeps its znodes on the user's
// ZooKeeper, under a chroot of its own. It must write there only when it is explicitly asked to.
// In these tests, clitest.StartEmptyZooKeeper, an empty ZooKeeper, plays the user's server.

func TestHostedLabRefusesWithoutWriting(t *testing.T) {
	host := clitest.StartEmptyZooKeeper(t)
	addr := host.Addr()

	// ADDR stands for the host's address.
	tests := []struct {
		line       string
		wantCode   int
		wantStderr string
	}{
		// Without a subcommand, kstate suggests one.
		{"--zookeeper ADDR --yes", clitest.ExitUsage, "kstate observe --zookeeper ADDR\n"},
		{"--yes --zookeeper=ADDR/kafka", clitest.ExitUsage, "kstate lab --zookeeper ADDR\n"},

		{"lab --yes --zookeeper ADDR/kafka", clitest.ExitUsage, "kstate lab --fork ADDR/kafka"},
		{"lab --yes --zookeeper ADDR --fork ADDR", clitest.ExitUsage, "--zookeeper or --fork"},
		{"lab --yes --zookeeper ADDR --tree x.json", clitest.ExitUsage, "--zookeeper or --tree"},
		{"lab --yes --zookeeper ADDR --context prod", clitest.ExitUsage, "--zookeeper or --context"},
		{"lab --yes --zookeeper ADDR --zookeeper-port 1", clitest.ExitUsage, "needs the built-in ZooKeeper"},
		{"lab --yes --zookeeper ADDR --zookeeper-tls", clitest.ExitUsage, "neither TLS nor a login"},
		{"lab --yes --zookeeper ADDR --brokers 0", clitest.ExitUsage, "only the built-in ZooKeeper"},
		{"lab --yes --zookeeper ADDR --brokers 16", clitest.ExitUsage, "at most 15 brokers"},
		{"lab --yes --zookeeper ADDR lost-reply", clitest.ExitError, "only the built-in ZooKeeper can lose a request"},
		{"lab --zookeeper ADDR", clitest.ExitError, "not confirmed"},
	}
	withAddr := strings.NewReplacer("ADDR", addr)
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			out := runKstateWithInput(t, "no\n", withAddr.Replace(tt.line)+" --headless")
			checkStderr(t, out, tt.wantCode, withAddr.Replace(tt.wantStderr))
		})
	}

	t.Run("unreachable server", func(t *testing.T) {
		out := runKstate(t, "lab --headless --yes --zookeeper-timeout 200ms --zookeeper 127.0.0.1:"+clitest.FreePort(t))
		checkStderr(t, out, clitest.ExitUnknown, "127.0.0.1")
	})
	t.Run("read-only mode", func(t *testing.T) {
		t.Setenv("KSTATE_READ_ONLY", "true")
		checkStderr(t, runKstate(t, "lab --headless --yes --zookeeper", addr), clitest.ExitError, "KSTATE_READ_ONLY")
	})
	t.Run("no permission", func(t *testing.T) {
		restrict := server.Op{Kind: server.OpSetACL, Path: "/", Version: server.AnyVersion, ACL: []server.ACL{worldReadable}}
		host.Store().Apply(noSession, restrict)
		checkStderr(t, runKstate(t, "lab --headless --yes --zookeeper", addr), clitest.ExitError, "NOAUTH")
	})

	checkRootUntouched(t, host.Store())
}

// checkRootUntouched checks that no znode has been created under the root, even temporarily.
func checkRootUntouched(t *testing.T, store *server.Store) {
	t.Helper()
	got, _ := store.Exists("/")
	want, _ := server.NewStore(server.Options{}).Exists("/")
	if got.CVersion != want.CVersion {
		t.Errorf("the root's child version is %d, want %d as on a new server", got.CVersion, want.CVersion)
	}
}

func TestEmptyZooKeeperSuggestsHostedLabOnlyToPeople(t *testing.T) {
	host := clitest.StartEmptyZooKeeper(t)

	for _, line := range []string{"observe --headless", "audit"} {
		out := runKstate(t, line, "--zookeeper", host.Addr())
		checkStderr(t, out, clitest.ExitError, "kstate lab --zookeeper "+host.Addr())
	}

	// Output that is meant for programs has no such hint.
	for _, line := range []string{"check --format nagios", "audit --json"} {
		out := runKstate(t, line, "--zookeeper", host.Addr())
		checkContains(t, "the output of "+line, out.Out, "no Kafka cluster")
		checkOmits(t, "the output of "+line, out.Out, "kstate lab")
	}

	checkRootUntouched(t, host.Store())
}

func TestHostedLabIsNotChosenByEnvironment(t *testing.T) {
	production := startLab(t)
	addr := production.addr()
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	checkExit(t, runKstate(t, "context save prod --zookeeper", addr), clitest.ExitOK)
	checkExit(t, runKstate(t, "context save guarded --read-only --zookeeper", addr), clitest.ExitOK)
	rootBefore, _ := production.store().Exists("/")

	// A lab uses its built-in ZooKeeper even if the environment names a cluster.
	for variable, value := range map[string]string{"KSTATE_ZOOKEEPER": addr, "KSTATE_CONTEXT": "prod"} {
		t.Setenv(variable, value)
		for _, line := range []string{"--headless", "lab --headless"} {
			running := clitest.StartCommand(t, strings.Fields(line)...)
			labAddr := running.AwaitStderr(`ZooKeeper is at (\S+)`)[1]
			if strings.HasPrefix(labAddr, addr) {
				t.Errorf("with %s set, kstate %s put its lab on the production server: %s", variable, line, labAddr)
			}
		}
		t.Setenv(variable, "")
	}

	// A read-only context in the environment forbids even an explicit request.
	t.Setenv("KSTATE_CONTEXT", "guarded")
	checkStderr(t, runKstate(t, "lab --headless --yes --zookeeper", addr), clitest.ExitError, "read-only")

	if rootAfter, _ := production.store().Exists("/"); rootAfter != rootBefore {
		t.Errorf("the production root's stat is %+v, want still %+v", rootAfter, rootBefore)
	}
}

func TestHostedLabIsNotMistakenForRealCluster(t *testing.T) {
	t.Parallel()
	hostAddr := clitest.StartEmptyZooKeeper(t).Addr()
	running := clitest.StartCommand(t, "lab", "--headless", "--yes", "--zookeeper", hostAddr)
	labAddr := running.AwaitStderr(`ZooKeeper is at (\S+)`)[1]

	// Given its chroot, commands see the lab.
	checkStdout(t, runKstate(t, "topics list --zookeeper", labAddr), clitest.ExitOK, "orders")

	// Without it, the search for clusters mentions the lab, but doesn't count it.
	checkStderr(t, runKstate(t, "audit --zookeeper", hostAddr), clitest.ExitError,
		"no cluster under any other chroot",
		"give its chroot:\n  --zookeeper "+hostAddr+"/kstate-lab-")

	// The lab removes its znodes when it exits.
	running.Cancel()
	if code := running.Wait(); code != clitest.ExitOK {
		t.Errorf("got exit code %d, want %d", code, clitest.ExitOK)
	}
	if left := clitest.LabChroots(t, hostAddr); len(left) > 0 {
		t.Errorf("the lab left %v behind, want nothing", left)
	}
}

func TestHostedLabPlaysScenarios(t *testing.T) {
	t.Parallel()
	scenarios := rounds.Sample(script.Names(), 4) // every fourth, or all in a thorough run
	clitest.PlayScenariosAt(t, clitest.StartEmptyZooKeeper(t).Addr(), scenarios)
}

//go:build unix

package terminal_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// A context is a saved connection. It remembers its cluster's ID and may be read-only, and commands must
// respect both. These tests can't be parallel, because an environment variable selects the file of contexts.

// createTopic is a command that writes to the cluster.
const createTopic = "topics create --topic new --replica-assignment 1 --yes"

func TestSavedContextRecordsClusterID(t *testing.T) {
	c := startClusterWithoutContexts(t)

	saved := mustRun(t, "context save prod --read-only --zookeeper "+c.addr)
	checkContains(t, saved.Out, "has cluster "+c.id+": 3 brokers")

	tested := mustRun(t, "context test prod")
	checkContains(t, tested.Out, "has not authenticated to ZooKeeper")
}

func TestContextSavedOfflineLearnsClusterIDWhenTested(t *testing.T) {
	c := startClusterWithoutContexts(t)

	saved := mustRun(t, "context save rw --offline --zookeeper "+c.addr)
	checkContains(t, saved.Out, "Saved")

	dryRun := mustRun(t, "topics delete --topic orders --dry-run --context rw")
	checkContains(t, dryRun.Err, "does not know its cluster's id, so it would not notice another cluster")

	tested := mustRun(t, "context test rw")
	checkContains(t, tested.Out, "Saved this cluster's id")
	checkContains(t, mustRun(t, "context show rw").Out, c.id)
}

func TestReplacedContextKeepsClusterID(t *testing.T) {
	c := startClusterWithContexts(t)
	digestFile := filepath.Join(t.TempDir(), "digest")
	if err := os.WriteFile(digestFile, []byte("ann:hush"), 0o600); err != nil {
		t.Fatal(err)
	}

	online := mustRun(t, "context save rw --replace --read-only --zookeeper "+c.addr+" --zookeeper-digest @"+digestFile)
	checkContains(t, online.Out, "authenticated to ZooKeeper as digest:ann")

	offline := mustRun(t, "context save rw --replace --read-write --offline --zookeeper "+c.addr)
	checkContains(t, offline.Out, "Saved")
	checkContains(t, mustRun(t, "context show rw").Out, c.id)

	// The context can write again.
	created := mustRun(t, createTopic+" --context rw --json")
	checkContains(t, created.Out, `"context": "rw"`)
}

func TestReadOnlyContextAllowsOnlyDryRuns(t *testing.T) {
	c := startClusterWithContexts(t)

	for _, command := range []string{createTopic, "admin --headless", "control --headless --listener 127.0.0.1:0"} {
		refused := mustFail(t, command+" --context prod")
		checkContains(t, refused.Err, "context prod is read-only")
	}

	dryRun := mustRun(t, createTopic+" --context prod --dry-run")
	checkContains(t, dryRun.Out, "on prod: cluster "+c.id)
}

func TestReadOnlyVariableOverridesWritableContext(t *testing.T) {
	startClusterWithContexts(t)
	t.Setenv("KSTATE_READ_ONLY", "true")

	refused := mustFail(t, createTopic+" --context rw")

	checkContains(t, refused.Err, "nothing was written: KSTATE_READ_ONLY is set")
}

func TestShellCompletionUsesContext(t *testing.T) {
	startClusterWithContexts(t)
	mustRun(t, createTopic+" --context rw")

	completions := mustRun(t, "__complete why topic --context rw n") // the topics that start with n

	checkContains(t, completions.Out, "new\n")
}

// Commands refuse an address at which they find another cluster than the context's.
func TestContextGuardsItsCluster(t *testing.T) {
	c := startClusterWithContexts(t)
	otherAddr := startClusterWithID(t, "other")

	for _, command := range []string{
		"state --zookeeper " + otherAddr,
		"watch --zookeeper " + otherAddr,
		"lab --headless --fork " + otherAddr,
		"control --headless --listener 127.0.0.1:0 --zookeeper " + otherAddr,
		createTopic + " --zookeeper " + otherAddr,
	} {
		refused := mustFail(t, command+" --context rw")
		checkContains(t, refused.Err, "has cluster other, not "+c.id)
	}
}

// KSTATE_CONTEXT selects the default context, which the user may have forgotten about.
func TestOutputNamesDefaultContext(t *testing.T) {
	startClusterWithContexts(t)
	otherAddr := startClusterWithID(t, "other")
	t.Setenv("KSTATE_CONTEXT", "prod")

	list := mustRun(t, "context list")
	checkContains(t, list.Out, "*  prod")

	unknownTopic := mustFail(t, "topics describe gone")
	checkContains(t, unknownTopic.Err, "(with --zookeeper from context prod)")

	otherCluster := mustFail(t, createTopic+" --zookeeper "+otherAddr)
	checkContains(t, otherCluster.Err, "add --context none")
}

func TestDashboardHeaderNamesContext(t *testing.T) {
	startClusterWithContexts(t)
	t.Setenv("KSTATE_CONTEXT", "prod")

	observer := clitest.OpenPane(t, 80, 24, "observe")
	waitForText(observer, "OBSERVE  prod ")

	// Given a context, the lab runs on a copy of its cluster.
	lab := clitest.OpenPane(t, 120, 24, "lab", "--context", "rw")
	waitForText(lab, "COPY of rw (")
}

func TestContextMustBeSavedAgainWhenClusterIDChanges(t *testing.T) {
	c := startClusterWithContexts(t)
	t.Setenv("KSTATE_CONTEXT", "prod")
	setClusterID(c.lab, "new")

	tested := mustFail(t, "context test prod")
	checkContains(t, tested.Err, "(context prod is for another cluster")

	saved := mustRun(t, "context save prod --replace --zookeeper "+c.addr)
	checkContains(t, saved.Out, "has cluster new")
	checkContains(t, saved.Err, "was for cluster "+c.id)

	// It stays read-only.
	refused := mustFail(t, createTopic)
	checkContains(t, refused.Err, "context prod is read-only")
}

type contextCluster struct {
	lab  *labtest.Lab
	addr string // of its ZooKeeper
	id   string // its original cluster ID
}

// startClusterWithoutContexts starts a simulated cluster, and gives the test an empty file of contexts.
func startClusterWithoutContexts(t *testing.T) contextCluster {
	clitest.UseTempContexts(t)
	lab, addr := startCluster(t)
	return contextCluster{lab: lab, addr: addr, id: lab.Cluster().ClusterID()}
}

// startClusterWithContexts also saves two contexts for the cluster: the read-only prod, and the writable rw.
func startClusterWithContexts(t *testing.T) contextCluster {
	c := startClusterWithoutContexts(t)
	mustRun(t, "context save prod --read-only --zookeeper "+c.addr)
	mustRun(t, "context save rw --zookeeper "+c.addr)
	return c
}

func startClusterWithID(t *testing.T, id string) (addr string) {
	lab, addr := startCluster(t)
	setClusterID(lab, id)
	return addr
}

func setClusterID(lab *labtest.Lab, id string) {
	const noSession = 0
	lab.Cluster().Store().Apply(noSession, server.Set(znode.ClusterIDPath, znode.EncodeClusterID(id), server.AnyVersion))
}

// mustRun runs a kstate command line that must succeed.
func mustRun(t *testing.T, line string) clitest.Output {
	t.Helper()
	return mustExitWith(t, clitest.ExitOK, line)
}

// mustFail runs a kstate command line that must fail.
func mustFail(t *testing.T, line string) clitest.Output {
	t.Helper()
	return mustExitWith(t, clitest.ExitError, line)
}

func mustExitWith(t *testing.T, wantCode int, line string) clitest.Output {
	t.Helper()
	out := clitest.Kstate(t, strings.Fields(line)...)
	if out.Code != wantCode {
		t.Fatalf("%s: got exit code %d, want %d; output:\n%s%s", line, out.Code, wantCode, out.Out, out.Err)
	}
	return out
}

func checkContains(t *testing.T, output, want string) {
	t.Helper()
	if !strings.Contains(output, want) {
		t.Errorf("the output does not contain %q:\n%s", want, output)
	}
}

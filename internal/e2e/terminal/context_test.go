//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// checkSucceeds runs a kstate command line, and checks its standard output and standard error. An empty
// text matches anything.
func checkSucceeds(t *testing.T, command, wantInOut, wantInErr string) {
	t.Helper()
	clitest.Kstate(t, strings.Fields(command)...).Check(t, clitest.ExitOK, wantInOut, wantInErr)
}

// checkFails runs a kstate command line, and checks its error message.
func checkFails(t *testing.T, command, wantInErr string) {
	t.Helper()
	clitest.Kstate(t, strings.Fields(command)...).Check(t, clitest.ExitError, "", wantInErr)
}

func setClusterID(cluster *labtest.Lab, id string) {
	cluster.Cluster().Store().Apply(0, server.Set(model.ClusterIDPath, model.EncodeClusterID(id), server.AnyVersion))
}

// A context is a saved connection. It remembers its cluster's ID and may be read-only, and commands must
// respect both. The steps build on one another, and use the contexts prod (read-only) and rw.
func TestContextGuardsItsCluster(t *testing.T) {
	const createTopic = "topics create --topic new --replica-assignment 1 --yes "
	clitest.UseTempContexts(t)
	cluster, addr := startCluster(t)
	clusterID := cluster.Cluster().ClusterID()

	// Saving records the cluster's ID. A context that was saved offline learns it when it is tested.
	checkSucceeds(t, "context save prod --read-only --zookeeper "+addr, "has cluster "+clusterID+": 3 brokers", "")
	checkSucceeds(t, "context save rw --offline --zookeeper "+addr, "Saved", "")
	checkSucceeds(t, "topics delete --topic orders --dry-run --context rw", "", "would not notice another cluster")
	checkSucceeds(t, "context test rw", "Saved this cluster's id", "")
	checkSucceeds(t, "context test prod", "has not authenticated", "")

	// Replacing a context keeps the ID, even offline.
	digest := " --zookeeper-digest @" + clitest.PEMFile(t, "ann:hush")
	checkSucceeds(t, "context save rw --replace --read-only --zookeeper "+addr+digest,
		"authenticated to ZooKeeper as digest:ann", "")
	checkSucceeds(t, "context save rw --replace --read-write --offline --zookeeper "+addr, "Saved", "")
	checkSucceeds(t, "context show rw", clusterID, "")

	// A read-only context allows a dry run, but nothing that writes.
	checkFails(t, createTopic+"--context prod", "context prod is read-only")
	checkFails(t, "admin --headless --context prod", "context prod is read-only")
	checkFails(t, "control --headless --listener 127.0.0.1:0 --context prod", "context prod is read-only")
	checkSucceeds(t, createTopic+"--context prod --dry-run", "on prod: cluster "+clusterID, "")

	// The other context can write, and shell completion uses it too.
	checkSucceeds(t, createTopic+"--context rw --json", `"context": "rw"`, "")
	checkSucceeds(t, "__complete why topic --context rw n", "new\n", "")

	// Commands refuse an address at which they find another cluster.
	other, otherAddr := startCluster(t)
	setClusterID(other, "other")
	for _, command := range []string{
		"state --context rw --zookeeper ",
		"watch --context rw --zookeeper ",
		"lab --headless --context rw --fork ",
		"control --headless --listener 127.0.0.1:0 --context rw --zookeeper ",
		createTopic + "--context rw --zookeeper ",
	} {
		checkFails(t, command+otherAddr, "has cluster other, not "+clusterID)
	}

	t.Run("KSTATE_READ_ONLY", func(t *testing.T) {
		t.Setenv("KSTATE_READ_ONLY", "true")
		checkFails(t, createTopic+"--context rw", "nothing was written: KSTATE_READ_ONLY is set")
	})

	// KSTATE_CONTEXT selects the default context. Errors and dashboards say which one is in use.
	t.Setenv("KSTATE_CONTEXT", "prod")
	checkSucceeds(t, "context list", "*  prod", "")
	checkFails(t, "topics describe gone", "(with --zookeeper from context prod)")
	checkFails(t, createTopic+"--zookeeper "+otherAddr, "add --context none")
	waitForText(clitest.OpenPane(t, 80, 24, "observe"), "OBSERVE  prod ")
	waitForText(clitest.OpenPane(t, 120, 24, "lab", "--context", "rw"), "COPY of rw (")

	// If the cluster gets a new ID, the context must be saved again. It stays read-only.
	setClusterID(cluster, "new")
	checkFails(t, "context test prod", "(context prod is for another cluster")
	checkSucceeds(t, "context save prod --replace --zookeeper "+addr, "has cluster new", "was for cluster "+clusterID)
	checkFails(t, createTopic, "context prod is read-only")
}

package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/kafka/client"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
	"kstate/model"
)

// A context is a named set of connection flags that kstate saves in the user's config directory.
// clitest.UseTempContexts gives a test its own such directory. The password in these tests is "hush".

func TestContextStoresPathsButNoPasswords(t *testing.T) {
	path := clitest.UseTempContexts(t)
	login := writeTempFile(t, "login", "u:hush\n")
	t.Chdir(filepath.Dir(login))
	const save = "context save a --offline "

	// Invalid commands save nothing.
	rejected := []struct{ line, wantStderr string }{
		{save + "--zookeeper z --zookeeper-digest u:hush", "don't store passwords"},
		{save + "--zookeeper u:hush@z", "don't store passwords"},
		{save + "--zookeeper z --bootstrap-server u:hush@b:1", "don't store passwords"},
		{save + "--zookeeper z --command-config -", "not standard input"},
		{save + "--zookeeper z --zookeeper-tls-ca gone", system.NoSuchFile},
		{save, "which cluster?"},
		{"context save none --zookeeper z", "cannot be called none"},
		{"context delete a", `there is no context "a"`},
	}
	for _, tt := range rejected {
		runKstate(t, tt.line).wantExitOtherThan(exitOK).wantInStderr(tt.wantStderr).wantNotInOutput("hush")
	}
	runKstate(t, "context").wantExit(exitOK).wantInStdout("There are no contexts")

	// Saving stores the login file's absolute path. Saving again needs --replace.
	runKstate(t, save+"--zookeeper z --read-only --zookeeper-digest @login").wantExit(exitOK).wantInStdout(path)
	runKstate(t, save+"--zookeeper y").wantExit(exitError).wantInStderr("add --replace")
	runKstate(t, "context show a").wantExit(exitOK).wantInStdout("@" + login)

	t.Run("replacing warns of what is not saved", func(t *testing.T) {
		t.Setenv("KSTATE_READ_RATE", "5")
		t.Setenv("KAFKA_OPTS", clitest.JaasOption+clitest.PEMFile(t, "KafkaClient { a.B required; };"))
		got := runKstate(t, save+"--zookeeper z --replace").wantExit(exitOK).wantInStdout("Saved")
		got.wantInStderr("KSTATE_READ_RATE is not saved", "the JAAS file in KAFKA_OPTS is not saved")
		got.wantInStderr("stays read-only", "does not know its cluster's id")
	})
	saved := mustReadFile(t, path)
	checkContains(t, "the contexts file", saved, `"read_only": true`)
	checkOmits(t, "the contexts file", saved, "hush")

	// Shell completion offers the context, and it can be deleted.
	runKstate(t, "__complete state --context", "").wantExit(exitOK).wantInStdout("a\n")
	runKstate(t, "context delete a").wantExit(exitOK).wantInStdout("Deleted context")
	runKstate(t, "context list").wantExit(exitOK).wantInStdout("There are no contexts")
}

func TestContextWarnsIfAddressInPropertiesChanges(t *testing.T) {
	clitest.UseTempContexts(t)
	properties := writeTempFile(t, "server.properties", "zookeeper.connect=e\n")
	warningsFor := func(flags string) string {
		inv := mustParseArgs(t, "state "+flags)
		var warnings strings.Builder
		inv.console.err = &warnings
		if err := inv.addDefaults(); err != nil {
			t.Errorf("%s: got error %q, want none", flags, err)
		}
		return warnings.String()
	}

	// The context "file" uses the file's address, and "tunnel" reaches the cluster at another.
	runKstate(t, "context save file --offline --properties", properties).wantExit(exitOK).wantInStdout("Saved")
	runKstate(t, "context save tunnel --offline --properties", properties, "--zookeeper", "t").
		wantExit(exitOK).wantInStdout("Saved")

	// Naming the same file again is no conflict.
	warningsFor("--context tunnel --properties " + properties)

	const warning = "If the cluster has moved"
	for _, name := range []string{"file", "tunnel"} {
		mustWriteFile(t, properties, "zookeeper.connect=e")
		checkOmits(t, "the warnings for "+name, warningsFor("--context "+name), warning)

		mustWriteFile(t, properties, "zookeeper.connect=moved")
		checkContains(t, "the warnings for "+name, warningsFor("--context "+name), warning)
	}
}

// Commands refuse changes in a read-only context. As a second line of defense, the connections
// themselves must be unable to write.
func TestReadOnlyContextMakesConnectionsReadOnly(t *testing.T) {
	cluster := labtest.Start(t, lab.Options{Brokers: 3})
	cluster.AwaitDefaultTopics()
	broker, _ := cluster.Cluster().Cluster().Broker(1).Address()
	inv := newInvocation(adminCommand(), nil)
	inv.flagValues["zookeeper"] = []string{"z"}
	inv.flagValues["bootstrap-server"] = []string{fmt.Sprintf("%s:%d", broker.Host, broker.Port)}
	inv.useContext(contextInUse{name: "prod", clusterID: "P", readOnly: true})

	options, err := zookeeperOptions(inv)
	if err != nil {
		t.Fatal(err)
	}
	if !options.ReadOnly || options.ClusterID != "P" {
		t.Errorf("ZooKeeper: got ReadOnly %t and ClusterID %q, want true and P", options.ReadOnly, options.ClusterID)
	}

	brokers, err := newBrokerClient(inv)
	if err != nil {
		t.Fatal(err)
	}
	defer brokers.Close()
	partitions := []model.TopicPartition{model.TP("orders", 0)}
	_, err = brokers.ElectLeaders(t.Context(), model.PreferredElection, partitions, clitest.Timeout)
	if _, stopped := errors.AsType[*client.ReadOnlyError](err); !stopped {
		t.Errorf("ElectLeaders: got error %v, want a ReadOnlyError", err)
	}
}

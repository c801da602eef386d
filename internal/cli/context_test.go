package cli

import (
	"errors"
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

// saveStaging is the start of a command that saves the context "staging" without contacting its cluster.
const saveStaging = "context save staging --offline "

func TestInvalidContextCommandsSaveNothing(t *testing.T) {
	clitest.UseTempContexts(t)
	tests := []struct{ line, wantStderr string }{
		{saveStaging + "--zookeeper zk1 --zookeeper-digest user:hush", "don't store passwords"},
		{saveStaging + "--zookeeper user:hush@zk1", "don't store passwords"},
		{saveStaging + "--zookeeper zk1 --bootstrap-server user:hush@broker1:9092", "don't store passwords"},
		{saveStaging + "--zookeeper zk1 --command-config -", "not standard input"},
		{saveStaging + "--zookeeper zk1 --zookeeper-tls-ca missing.pem", system.NoSuchFile},
		{saveStaging, "which cluster?"},
		{"context save none --zookeeper zk1", "cannot be called none"},
		{"context delete staging", `there is no context "staging"`},
	}
	for _, tt := range tests {
		runKstate(t, tt.line).wantExitOtherThan(exitOK).wantInStderr(tt.wantStderr).wantNotInOutput("hush")
	}

	runKstate(t, "context").wantExit(exitOK).wantInStdout("There are no contexts")
}

func TestContextStoresPathsButNoPasswords(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	loginFile := writeTempFile(t, "login", "user:hush\n")
	t.Chdir(filepath.Dir(loginFile))

	runKstate(t, saveStaging+"--zookeeper zk1 --read-only --zookeeper-digest @login").
		wantExit(exitOK).wantInStdout(contextsFile)

	runKstate(t, "context show staging").wantExit(exitOK).wantInStdout("@" + loginFile) // the absolute path
	checkOmits(t, "the contexts file", mustReadFile(t, contextsFile), "hush")
}

// saveReadOnlyStagingWithLogin saves the context that the next tests try to replace.
func saveReadOnlyStagingWithLogin(t *testing.T) {
	loginFile := writeTempFile(t, "login", "user:hush\n")
	runKstate(t, saveStaging+"--zookeeper zk1 --read-only --zookeeper-digest", "@"+loginFile).wantExit(exitOK)
}

func TestReplacingContextNeedsFlag(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	saveReadOnlyStagingWithLogin(t)
	before := mustReadFile(t, contextsFile)

	runKstate(t, saveStaging+"--zookeeper zk2").wantExit(exitError).wantInStderr("add --replace")

	if after := mustReadFile(t, contextsFile); after != before {
		t.Errorf("got the contexts file\n%s\nwant it unchanged:\n%s", after, before)
	}
}

func TestReplacingContextKeepsItReadOnlyAndWarnsOfUnsavedSettings(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	saveReadOnlyStagingWithLogin(t)
	jaasFile := writeTempFile(t, "jaas.conf", "KafkaClient { a.B required; };")
	t.Setenv("KAFKA_OPTS", clitest.JaasOption+filepath.ToSlash(jaasFile))
	t.Setenv("KSTATE_READ_RATE", "5")

	got := runKstate(t, saveStaging+"--zookeeper zk1 --replace")

	got.wantExit(exitOK).wantInStdout("Saved")
	saved := mustReadFile(t, contextsFile)

	// It stays read-only, although the flag wasn't repeated.
	got.wantInStderr("stays read-only")
	checkContains(t, "the contexts file", saved, `"read_only": true`)

	// It saves nothing from the environment, no cluster ID (because of --offline), and no password.
	got.wantInStderr("KSTATE_READ_RATE is not saved", "the JAAS file in KAFKA_OPTS is not saved")
	got.wantInStderr("does not know its cluster's id")
	checkOmits(t, "the contexts file", saved, "hush")
}

func TestShellCompletionOffersSavedContext(t *testing.T) {
	clitest.UseTempContexts(t)
	runKstate(t, saveStaging+"--zookeeper zk1 --read-only").wantExit(exitOK)

	const typedSoFar = ""
	runKstate(t, "__complete state --context", typedSoFar).wantExit(exitOK).wantInStdout("staging\n")
}

func TestContextCanBeDeleted(t *testing.T) {
	clitest.UseTempContexts(t)
	runKstate(t, saveStaging+"--zookeeper zk1 --read-only").wantExit(exitOK)

	runKstate(t, "context delete staging").wantExit(exitOK).wantInStdout("Deleted context")

	runKstate(t, "context list").wantExit(exitOK).wantInStdout("There are no contexts")
}

// addDefaultsTo parses a command and fills in the flags that its context supplies, without running it.
func addDefaultsTo(t *testing.T, line string) (warnings string, err error) {
	inv := mustParseArgs(t, line)
	var stderr strings.Builder
	inv.console.err = &stderr
	err = inv.addDefaults()
	return stderr.String(), err
}

func TestContextWarnsIfAddressInPropertiesChanges(t *testing.T) {
	clitest.UseTempContexts(t)
	properties := writeTempFile(t, "server.properties", "zookeeper.connect=zk1\n")

	// The context "file" uses the file's address, and "tunnel" reaches the cluster at another.
	runKstate(t, "context save file --offline --properties", properties).wantExit(exitOK).wantInStdout("Saved")
	runKstate(t, "context save tunnel --offline --properties", properties, "--zookeeper", "tunnel-host").
		wantExit(exitOK).wantInStdout("Saved")

	if _, err := addDefaultsTo(t, "state --context tunnel --properties "+properties); err != nil {
		t.Errorf("naming the context's own file again: got error %q, want no conflict", err)
	}

	tests := []struct {
		context, addressInFile string
		wantWarning            bool
	}{
		{context: "file", addressInFile: "zk1"},
		{context: "file", addressInFile: "moved", wantWarning: true},
		{context: "tunnel", addressInFile: "zk1"},
		{context: "tunnel", addressInFile: "moved", wantWarning: true},
	}
	for _, tt := range tests {
		mustWriteFile(t, properties, "zookeeper.connect="+tt.addressInFile)

		warnings, err := addDefaultsTo(t, "state --context "+tt.context)

		if err != nil {
			t.Errorf("%+v: got error %q, want none", tt, err)
		}
		if warned := strings.Contains(warnings, "If the cluster has moved"); warned != tt.wantWarning {
			t.Errorf("%+v: got warnings %q", tt, warnings)
		}
	}
}

// Commands refuse changes in a read-only context. As a second line of defense, the connections
// themselves must be unable to write.
func TestReadOnlyContextMakesConnectionsReadOnly(t *testing.T) {
	cluster := labtest.Start(t, lab.Options{Brokers: 3})
	cluster.AwaitDefaultTopics()
	inv := newInvocation(adminCommand(), nil)
	inv.flagValues["zookeeper"] = []string{"zk1"}
	inv.flagValues["bootstrap-server"] = []string{broker1Address(cluster)}
	inv.useContext(contextInUse{name: "prod", clusterID: "prod-id", readOnly: true})

	options, err := zookeeperOptions(inv)
	if err != nil {
		t.Fatal(err)
	}
	if !options.ReadOnly || options.ClusterID != "prod-id" {
		t.Errorf("ZooKeeper: got ReadOnly %t and ClusterID %q, want true and prod-id", options.ReadOnly, options.ClusterID)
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

func TestStoredContextMayHaveTimeoutWithoutUnit(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	runKstate(t, saveStaging+"--zookeeper zk1 --zookeeper-timeout 500ms").wantExit(exitOK)
	mustWriteFile(t, contextsFile, strings.Replace(mustReadFile(t, contextsFile), "500ms", "500", 1))

	runKstate(t, "context show staging").wantExit(exitOK).wantInStdout("500ms")
}

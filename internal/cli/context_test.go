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

// saveContextA is the start of a command that saves the context "a" without contacting its cluster.
const saveContextA = "context save a --offline "

func TestInvalidContextCommandsSaveNothing(t *testing.T) {
	clitest.UseTempContexts(t)
	tests := []struct{ line, wantStderr string }{
		{saveContextA + "--zookeeper z --zookeeper-digest u:hush", "don't store passwords"},
		{saveContextA + "--zookeeper u:hush@z", "don't store passwords"},
		{saveContextA + "--zookeeper z --bootstrap-server u:hush@b:1", "don't store passwords"},
		{saveContextA + "--zookeeper z --command-config -", "not standard input"},
		{saveContextA + "--zookeeper z --zookeeper-tls-ca gone", system.NoSuchFile},
		{saveContextA, "which cluster?"},
		{"context save none --zookeeper z", "cannot be called none"},
		{"context delete a", `there is no context "a"`},
	}
	for _, tt := range tests {
		runKstate(t, tt.line).wantExitOtherThan(exitOK).wantInStderr(tt.wantStderr).wantNotInOutput("hush")
	}

	runKstate(t, "context").wantExit(exitOK).wantInStdout("There are no contexts")
}

func TestContextStoresPathsButNoPasswords(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	loginFile := writeTempFile(t, "login", "u:hush\n")
	t.Chdir(filepath.Dir(loginFile))

	runKstate(t, saveContextA+"--zookeeper z --read-only --zookeeper-digest @login").
		wantExit(exitOK).wantInStdout(contextsFile)

	runKstate(t, "context show a").wantExit(exitOK).wantInStdout("@" + loginFile) // the absolute path
	checkOmits(t, "the contexts file", mustReadFile(t, contextsFile), "hush")
}

func TestReplacingContextKeepsItReadOnlyAndWarnsOfUnsavedSettings(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	loginFile := writeTempFile(t, "login", "u:hush\n")
	runKstate(t, saveContextA+"--zookeeper z --read-only --zookeeper-digest", "@"+loginFile).wantExit(exitOK)
	runKstate(t, saveContextA+"--zookeeper y").wantExit(exitError).wantInStderr("add --replace")
	t.Setenv("KSTATE_READ_RATE", "5")
	t.Setenv("KAFKA_OPTS", clitest.JaasOption+clitest.PEMFile(t, "KafkaClient { a.B required; };"))

	got := runKstate(t, saveContextA+"--zookeeper z --replace")

	got.wantExit(exitOK).wantInStdout("Saved")
	got.wantInStderr("KSTATE_READ_RATE is not saved", "the JAAS file in KAFKA_OPTS is not saved")
	got.wantInStderr("stays read-only", "does not know its cluster's id")
	saved := mustReadFile(t, contextsFile)
	checkContains(t, "the contexts file", saved, `"read_only": true`)
	checkOmits(t, "the contexts file", saved, "hush")
}

func TestShellCompletionOffersSavedContext(t *testing.T) {
	clitest.UseTempContexts(t)
	runKstate(t, saveContextA+"--zookeeper z --read-only").wantExit(exitOK)

	const typedSoFar = ""
	runKstate(t, "__complete state --context", typedSoFar).wantExit(exitOK).wantInStdout("a\n")
}

func TestContextCanBeDeleted(t *testing.T) {
	clitest.UseTempContexts(t)
	runKstate(t, saveContextA+"--zookeeper z --read-only").wantExit(exitOK)

	runKstate(t, "context delete a").wantExit(exitOK).wantInStdout("Deleted context")

	runKstate(t, "context list").wantExit(exitOK).wantInStdout("There are no contexts")
}

// applyContext fills in a command's flags from its context, without running it.
func applyContext(t *testing.T, line string) (warnings string, err error) {
	inv := mustParseArgs(t, line)
	var stderr strings.Builder
	inv.console.err = &stderr
	err = inv.addDefaults()
	return stderr.String(), err
}

func TestContextWarnsIfAddressInPropertiesChanges(t *testing.T) {
	clitest.UseTempContexts(t)
	properties := writeTempFile(t, "server.properties", "zookeeper.connect=e\n")

	// The context "file" uses the file's address, and "tunnel" reaches the cluster at another.
	runKstate(t, "context save file --offline --properties", properties).wantExit(exitOK).wantInStdout("Saved")
	runKstate(t, "context save tunnel --offline --properties", properties, "--zookeeper", "t").
		wantExit(exitOK).wantInStdout("Saved")

	if _, err := applyContext(t, "state --context tunnel --properties "+properties); err != nil {
		t.Errorf("naming the context's own file again: got error %q, want no conflict", err)
	}

	tests := []struct {
		context, addressInFile string
		wantWarning            bool
	}{
		{context: "file", addressInFile: "e"},
		{context: "file", addressInFile: "moved", wantWarning: true},
		{context: "tunnel", addressInFile: "e"},
		{context: "tunnel", addressInFile: "moved", wantWarning: true},
	}
	for _, tt := range tests {
		mustWriteFile(t, properties, "zookeeper.connect="+tt.addressInFile)

		warnings, err := applyContext(t, "state --context "+tt.context)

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
	inv.flagValues["zookeeper"] = []string{"z"}
	inv.flagValues["bootstrap-server"] = []string{broker1Address(cluster)}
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

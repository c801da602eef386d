package lab_test

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// These tests cover writes to a ZooKeeper with ACLs. Given any ACL, labtest.ServeTree also grants
// all permissions to the brokers' user, kafka:secret.

const createTopicX = "topics create --topic x --partitions 1 --replication-factor 1 --timeout 0 --yes"

// An operator may log in as a different user than the brokers, which must still be able to write
// below the operator's new topic.
func TestNewZnodesInheritParentACL(t *testing.T) {
	t.Parallel()
	opsACL := server.ACL{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("ops:other")}
	store, addr := labtest.ServeTree(t, loadTree(t, healthyTree), opsACL, worldReadable)
	op := newOperator(t, addr)

	// Users without the permission are warned, and then rejected.
	out := op.run(createTopicX)
	checkStdout(t, out, clitest.ExitUnknown, "WARNING: only digest:kafka, digest:ops may create these znodes")
	checkContains(t, "stderr", out.Err, "is not authenticated. To authenticate, pass that user with --zookeeper-digest")

	out = op.run(createTopicX + " --zookeeper-digest eve:other")
	checkStdout(t, out, clitest.ExitUnknown, "digest:eve")
	checkContains(t, "stderr", out.Err, "as digest:eve. That identity lacks the permission")

	// The user ops creates the topic without a warning.
	createAsOps := createTopicX + " --zookeeper-digest ops:other --override zookeeper.set.acl=true"
	out = op.run(createAsOps + " --dry-run")
	checkStdout(t, out, clitest.ExitOK, "acl digest:kafka:cdrwa, digest:ops:cdrwa, world:anyone:r")

	out = op.run(createAsOps)
	checkExit(t, out, clitest.ExitOK)
	checkOmits(t, "stdout", out.Out, "may create")
	checkZnodeExists(t, store, znode.TopicPath("x"))
	checkZnodeExists(t, store, znode.TopicConfigPath("x"))

	// The brokers' user can create its partitions.
	asBroker, err := zkwatch.Dial(t.Context(), zkwatch.Options{Servers: addr, Digest: "kafka:secret", Gate: zkwatch.Admin()})
	if err != nil {
		t.Fatal(err)
	}
	defer asBroker.Close()
	create := model.Op{Kind: model.OpCreate, Path: znode.TopicPath("x") + "/partitions"}
	if err := asBroker.Gate().Permit(create); err != nil {
		t.Fatal(err)
	}
	reply := asBroker.Do(&model.Call{Ops: []model.Op{create}})
	if got := reply.Ops[0].Code; got != model.CodeOK {
		t.Errorf("creating %s as the brokers' user: got %s, want %s", create.Path, got, model.CodeOK)
	}
}

func TestSetACLOnOpenClusterNeedsLogin(t *testing.T) {
	t.Parallel()
	op := newOperator(t, serveTree(t, healthyTree))

	out := op.run(createTopicX + " --override zookeeper.set.acl=true")

	checkStdout(t, out, clitest.ExitError, "ZooKeeper will reject this")
	checkContains(t, "stderr", out.Err, "INVALIDACL: nothing was written: zookeeper.set.acl in your settings")
}

// A controller's znodes belong to the user it logs in as, so that must be the brokers' user.
func TestControlMustLogInAsBrokersUser(t *testing.T) {
	t.Parallel()
	tree := &state.File{Znodes: []state.Znode{{Path: znode.BrokersPath}, {Path: znode.BrokerIDsPath}}}
	_, addr := labtest.ServeTree(t, tree, worldReadable)
	line := "control --headless --listener 127.0.0.1:0 --override zookeeper.set.acl=true --zookeeper " + addr

	out := runKstate(t, line)
	checkStderr(t, out, clitest.ExitUsage, "there are no credentials for ZooKeeper")

	out = runKstate(t, line+" --zookeeper-digest ops:other")
	checkStderr(t, out, clitest.ExitError, "ZooKeeper knows them as digest:kafka, and kstate as ")

	control := startControl(t, addr, "--override", "zookeeper.set.acl=true", "--zookeeper-digest", "kafka:secret")
	control.AwaitStderr("listening on") // waits for this line on stderr
}

func TestTakeoverWarnsIfTheBrokersUserIsUnknown(t *testing.T) {
	t.Parallel()
	tree := &state.File{Znodes: []state.Znode{{Path: znode.BrokersPath}, {Path: znode.BrokerIDsPath}}}
	_, addr := labtest.ServeTree(t, tree)

	control := startControl(t, addr, "--override", "zookeeper.set.acl=true", "--zookeeper-digest", "ops:other")

	control.AwaitStderr("WARNING: kstate cannot tell whether the brokers can change the znodes")
}

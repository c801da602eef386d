package lab_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// An operator may have another identity than the brokers, which must still be able to write below a
// new topic.
func TestNewZnodesGetTheACLOfTheirParent(t *testing.T) {
	t.Parallel()
	operator := server.ACL{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("ops:other")}
	everybody := server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"}
	store, addr := labtest.ServeTree(t, labtest.LoadTree(t, clitest.TreeFile(t, "52")), operator, everybody)
	c := clitest.NewChanger(t, addr)
	const create = "topics create --topic x --partitions 1 --replication-factor 1 --timeout 0 --yes"
	c.With("", create).Check(t, clitest.ExitUnknown, "WARNING: only digest:kafka, digest:ops may create these znodes", "is not authenticated. To authenticate, pass that user with --zookeeper-digest")
	c.With("", create+" --zookeeper-digest eve:other").Check(t, clitest.ExitUnknown, "digest:eve", "as digest:eve. That identity lacks the permission")
	allowed := c.With("", create+" --zookeeper-digest ops:other --override zookeeper.set.acl=true")
	if allowed.Check(t, clitest.ExitOK, "acl digest:kafka:cdrwa, digest:ops:cdrwa, world:anyone:r", ""); strings.Contains(allowed.Out, "may create") {
		t.Errorf("a warning for who has the right:\n%s", allowed.Out)
	}
	for _, path := range []string{model.TopicPath("x"), model.TopicConfigPath("x")} {
		if _, code := store.Exists(path); code != server.OK {
			t.Fatalf("%s: %s", path, code)
		}
	}
	brokers, err := zkwatch.Dial(t.Context(), zkwatch.Options{Servers: addr, Digest: "kafka:secret", Gate: zkwatch.Admin()})
	if err != nil {
		t.Fatal(err)
	}
	defer brokers.Close()
	op := model.Op{Kind: model.OpCreate, Path: model.TopicPath("x") + "/partitions"}
	if err := brokers.Gate().Permit(op); err != nil {
		t.Fatal(err)
	}
	if r := brokers.Do(&model.Call{Ops: []model.Op{op}}); r.Ops[0].Code != model.CodeOK {
		t.Errorf("the brokers cannot create the partitions: %s", r.Ops[0].Code)
	}
}

func TestSetACLOnAnOpenClusterNeedsALogin(t *testing.T) {
	t.Parallel()
	c := clitest.NewChanger(t, clitest.Serve(t, labtest.LoadTree(t, clitest.TreeFile(t, "52"))))
	c.With("", "topics create --topic x --partitions 1 --replication-factor 1 --timeout 0 --yes --override zookeeper.set.acl=true").
		Check(t, clitest.ExitError, "ZooKeeper will reject this", "INVALIDACL: nothing was written: zookeeper.set.acl in your settings")
}

// A controller's znodes get its own identity, which has to be that of the brokers.
func TestControlNeedsTheBrokersIdentity(t *testing.T) {
	t.Parallel()
	everybody := server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"}
	_, addr := labtest.ServeTree(t, &state.File{Znodes: []state.Znode{{Path: model.BrokersPath}, {Path: model.BrokerIDsPath}}}, everybody)
	control := []string{"--zookeeper", addr, "--listener", "127.0.0.1:0", "--override", "zookeeper.set.acl=true"}
	refused := func(flags ...string) clitest.Output {
		return clitest.Kstate(t, slices.Concat([]string{"control", "--headless"}, control, flags)...)
	}
	refused().Check(t, clitest.ExitUsage, "", "there are no credentials for ZooKeeper")
	refused("--zookeeper-digest", "ops:other").Check(t, clitest.ExitError, "", "ZooKeeper knows them as digest:kafka, and kstate as ")
	clitest.StartControl(t, append(control, "--zookeeper-digest", "kafka:secret")...).Says("listening on")
}

package zkwatch

import (
	"errors"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// The Controller gate allows the writes that a controller needs and no others. The last argument of
// setOp and deleteOp is the expected znode version, and createNullOp creates a znode without data.

func TestControllerGateAllowsControllerWrites(t *testing.T) {
	allowed := []model.Op{
		// The election.
		ephemeral(createOp("/controller", "x")),
		deleteOp("/controller", 0),
		createOp("/controller_epoch", "0"),
		setOp("/controller_epoch", "1", 0),

		// Topics and partitions.
		createOp("/brokers/topics/t", "x"),
		createOp("/brokers/topics/"+strings.Repeat("x", 249), "x"), // the longest valid name
		setOp("/brokers/topics/t", "x", anyVersion),
		deleteOp("/brokers/topics/t", anyVersion),
		createNullOp("/brokers/topics/t/partitions"),
		createNullOp("/brokers/topics/t/partitions/0"),
		createOp("/brokers/topics/t/partitions/0/state", "x"),
		setOp("/brokers/topics/t/partitions/0/state", "x", 1),
		deleteOp("/brokers/topics/t/partitions/0/state", anyVersion),
		deleteOp("/brokers/topics/t/whatever/lies/there", anyVersion),

		// A topic that was created by hand can have a name that Kafka would reject.
		setOp("/brokers/topics/with space", "x", anyVersion),
		deleteOp("/brokers/topics/with space", anyVersion),
		createOp("/brokers/topics/with space/partitions/0/state", "x"),

		// Configs.
		createOp("/config/users/u", "x"),
		setOp("/config/users/u", "x", anyVersion),
		createOp("/config/topics/t", "x"),
		setOp("/config/topics/t", "x", anyVersion),
		deleteOp("/config/topics/t", anyVersion),
		sequential(createNullOp(znode.ConfigChangePath(""))),

		// Admin requests and notifications.
		createNullOp("/admin/delete_topics/t"),
		deleteOp("/admin/delete_topics/t", anyVersion),
		setOp("/admin/reassign_partitions", "x", anyVersion),
		deleteOp("/admin/reassign_partitions", anyVersion),
		deleteOp("/admin/preferred_replica_election", anyVersion),
		deleteOp("/isr_change_notification/isr_change_0000000001", anyVersion),
		deleteOp("/log_dir_event_notification/log_dir_event_0000000001", anyVersion),

		// Features and producer IDs.
		createOp("/feature", "x"),
		setOp("/feature", "x", 3),
		createNullOp("/latest_producer_id_block"),
		setOp("/latest_producer_id_block", "x", 3),

		// Kafka's parent znodes.
		createNullOp("/consumers"),
		createNullOp("/brokers"),
		createNullOp("/brokers/ids"),
		createNullOp("/config/changes"),
		createNullOp("/admin"),
	}
	for _, op := range allowed {
		wantAllowed(t, Controller(), op)
	}
}

// Kafka: ZkData.PersistentZkPaths.
func TestControllerGateAllowsEveryPersistentPath(t *testing.T) {
	for _, path := range znode.PersistentPaths() {
		wantAllowed(t, Controller(), createNullOp(path))
	}
}

func TestControllerGateRejectsOtherOperations(t *testing.T) {
	rejected := []model.Op{
		// The wrong kind of znode.
		createOp("/controller", "x"),
		ephemeral(createOp("/brokers/topics/t", "x")),
		sequential(createNullOp("/brokers/topics/t")),
		sequential(model.Op{Kind: model.OpSet, Path: znode.ConfigChangePath("")}),
		createOp("/config/changes/config_change_", "x"),

		// The wrong kind of write to a znode that the controller does use.
		setOp("/controller", "x", anyVersion),
		deleteOp("/controller_epoch", anyVersion),
		deleteOp("/feature", anyVersion),
		deleteOp("/latest_producer_id_block", anyVersion),
		deleteOp("/config/users/u", anyVersion),
		createOp("/admin/reassign_partitions", "x"),
		createOp("/admin/preferred_replica_election", "x"),
		createOp("/isr_change_notification/isr_change_1", "x"),

		// Parent znodes may only be created, and without data.
		createOp("/brokers", "data"),
		deleteOp("/brokers", anyVersion),
		setOp("/brokers/topics", "x", anyVersion),
		deleteOp("/brokers/topics", anyVersion),
		setOp("/config/users", "x", anyVersion),
		deleteOp("/config/topics", anyVersion),
		deleteOp("/admin/delete_topics", anyVersion),
		deleteOp("/isr_change_notification", anyVersion),

		// Broker registrations, the cluster ID and the state of a KRaft migration.
		createOp("/brokers/ids/1", "x"),
		setOp("/brokers/ids/1", "x", anyVersion),
		deleteOp("/brokers/ids/1", anyVersion),
		createOp("/cluster/id", "x"),
		setOp("/cluster/id", "x", anyVersion),
		deleteOp("/cluster", anyVersion),
		createOp("/migration", "x"),
		setOp("/migration", "x", anyVersion),

		// The configs of brokers and clients.
		createOp("/config/brokers/1", "x"),
		setOp("/config/brokers/1", "x", anyVersion),
		setOp("/config/brokers/<default>", "x", anyVersion),
		createOp("/config/users/u/clients/c", "x"),
		setOp("/config/clients/c", "x", anyVersion),
		deleteOp("/config/clients/c", anyVersion),

		// ACLs, tokens, consumers and ZooKeeper's own znodes.
		createOp("/kafka-acl/Topic/t", "x"),
		deleteOp("/kafka-acl", anyVersion),
		createOp("/delegation_token/tokens/t", "x"),
		createOp("/consumers/g", "x"),
		createOp("/zookeeper/x", ""),
		setOp("/zookeeper/config", "x", anyVersion),

		// Znodes that Kafka doesn't know.
		createOp("/x", ""),
		setOp("/nonsense", "", anyVersion),
		createOp("/brokers/topics/t/x", "x"),
		setOp("/brokers/topics/t/x", "x", anyVersion),
		deleteOp("/isr_change_notification/other", anyVersion),

		// The root, and malformed paths.
		createOp("/", ""),
		deleteOp("/", anyVersion),
		createOp("", ""),
		setOp("", "x", anyVersion),
		deleteOp("/brokers/topics//x", anyVersion),
		deleteOp("/brokers/topics/t/../../ids/1", anyVersion),

		// Allow is only for writes.
		getOp("/controller"),
		getOp("/config/topics/t"),
		existsOp("/controller"),
		childrenOp("/brokers"),
	}
	for _, op := range rejected {
		wantControllerGateRejects(t, op)
	}

	if Controller().Allow() == nil {
		t.Error("an empty transaction is allowed, want an error")
	}
}

// Kafka: Topic.validate.
func TestControllerGateRejectsInvalidTopicNames(t *testing.T) {
	invalid := []string{"", ".", "..", "a/", "../ids", strings.Repeat("x", 250), "with space", "umlaut-ä"}
	for _, topic := range invalid {
		wantControllerGateRejects(t, createOp("/brokers/topics/"+topic, "x"))
		wantControllerGateRejects(t, createOp("/config/topics/"+topic, "x"))
	}

	// Not even a topic that was created by hand can have one of these names.
	for _, topic := range []string{".", ".."} {
		wantControllerGateRejects(t, setOp("/brokers/topics/"+topic, "x", anyVersion))
		wantControllerGateRejects(t, deleteOp("/brokers/topics/"+topic, anyVersion))
		wantControllerGateRejects(t, createOp("/brokers/topics/"+topic+"/partitions/0/state", "x"))
		wantControllerGateRejects(t, createNullOp("/admin/delete_topics/"+topic))
		wantControllerGateRejects(t, deleteOp("/config/topics/"+topic, anyVersion))
	}
}

// The Brokerless gate is for a controller that is not a broker. It adds one permission to those of the
// Controller gate: an ephemeral registration under its own ID.
func TestBrokerlessGate(t *testing.T) {
	const ownID, otherID = 1000, 1
	brokerless := Brokerless(ownID)
	registration := func(kind model.OpKind, id int32) model.Op {
		return model.Op{Kind: kind, Path: znode.BrokerIDPath(id), Ephemeral: true, Version: anyVersion}
	}

	for _, kind := range []model.OpKind{model.OpCreate, model.OpSet, model.OpDelete} {
		wantAllowed(t, brokerless, registration(kind, ownID))
		if brokerless.Allow(registration(kind, otherID)) == nil {
			t.Errorf("%s of another broker's registration is allowed, want an error", kind)
		}
		wantControllerGateRejects(t, registration(kind, otherID))
	}

	if brokerless.Allow(createNullOp(znode.BrokerIDPath(ownID))) == nil {
		t.Error("a persistent registration is allowed, want an error")
	}
	wantAllowed(t, brokerless, model.Op{Kind: model.OpSet, Path: znode.ControllerEpochPath})
}

func wantAllowed(t *testing.T, gate *Gate, op model.Op) {
	t.Helper()
	if err := gate.Allow(op); err != nil {
		t.Errorf("%s: got %v, want it allowed", op.String(), err)
	}
}

// wantControllerGateRejects checks that op is rejected both alone and after an allowed write.
func wantControllerGateRejects(t *testing.T, op model.Op) {
	t.Helper()
	gate := Controller()

	err := gate.Allow(op)
	if _, ok := errors.AsType[*GateError](err); !ok || !strings.Contains(err.Error(), op.Path) {
		t.Errorf("%s: got error %v, want a GateError that names the path", op.String(), err)
	}

	allowedWrite := ephemeral(createOp("/controller", "x"))
	if gate.Allow(allowedWrite, op) == nil {
		t.Errorf("%s is allowed in a transaction, want an error", op.String())
	}
}

package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model/znode"
)

// These tests cover the clusters and command lines with which "kstate control" refuses to start.

// tryControl runs "kstate control" until it exits. It adds a listener unless flags has one.
func tryControl(t *testing.T, zooKeeperAddr, flags string) clitest.Output {
	t.Helper()
	if !strings.Contains(flags, "--listener") {
		flags += " --listener 127.0.0.1:0"
	}
	return runKstate(t, "control --headless --take-over --zookeeper "+zooKeeperAddr+" "+flags)
}

func TestControlRefusesUnsuitableCluster(t *testing.T) {
	// Each chroot holds a different cluster. The chroot /x doesn't exist.
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	topic := znode.TopicAssignment{Version: 3, Partitions: assignmentOf([]int32{4, 1000})}
	const migration = `{"version":0,"kraft_metadata_offset":0,"kraft_controller_id":3001,` +
		`"kraft_metadata_epoch":0,"kraft_controller_epoch":0}`
	znodes := map[string][]byte{
		"/kraft/controller":         znode.EncodeController(2, 3000, 1, 4), // ID 3000, with a KRaft epoch
		"/migrating/migration":      []byte(migration),
		"/inuse/brokers/topics/t":   znode.EncodeTopic(topic),
		"/inuse/brokers/ids/5":      dummyRegistration(),
		"/broken/brokers/topics/t":  []byte(`{"version":3,"partitions":7}`),
		"/oddid/brokers/ids/five":   []byte(`{}`),
		"/noepoch/controller_epoch": []byte(`many`),
	}
	for path, data := range znodes {
		mustCreateZnodeWithParents(t, zooKeeper.Store(), path, data)
	}

	tests := []struct {
		name          string
		chroot, flags string
		wantCode      int
		wantStderr    string
	}{
		{
			name: "KRaft controller", chroot: "/kraft",
			wantCode: clitest.ExitError, wantStderr: "KRaft controller 3000 leads this cluster",
		},
		{
			name: "migration in progress", chroot: "/migrating",
			wantCode: clitest.ExitError, wantStderr: "KRaft controller 3001 is migrating this cluster",
		},
		{
			name: "ID has replicas", chroot: "/inuse", flags: "--id 4",
			wantCode: clitest.ExitUsage, wantStderr: "a broker with this id has replicas, for example of t-0",
		},
		{
			name: "ID is registered", chroot: "/inuse", flags: "--id 5",
			wantCode: clitest.ExitUsage, wantStderr: "a broker with this id is registered",
		},
		{
			name: "broker lacks the listener", chroot: "/inuse",
			flags: "--listener OTHER://127.0.0.1:0 --override inter.broker.listener.name=other" +
				" --override listener.security.protocol.map=OTHER:PLAINTEXT",
			wantCode: clitest.ExitError, wantStderr: "broker 5 has no listener OTHER",
		},
		{
			name: "brokers' listener is suggested", chroot: "/inuse",
			flags: "--listener A://127.0.0.1:0 --override inter.broker.listener.name=A" +
				" --override listener.security.protocol.map=A:PLAINTEXT",
			wantCode: clitest.ExitError, wantStderr: "Pass --listener PLAINTEXT://HOST:PORT, and a broker's server.properties",
		},
		{
			name: "missing chroot", chroot: "/x",
			wantCode: clitest.ExitError, wantStderr: "is the chroot wrong?",
		},
		{
			name: "malformed topic", chroot: "/broken",
			wantCode: clitest.ExitError, wantStderr: "no controller can start on this tree",
		},
		{
			name: "malformed broker ID", chroot: "/oddid",
			wantCode: clitest.ExitError, wantStderr: `"five" is not a broker id`,
		},
		{
			name: "malformed epoch", chroot: "/noepoch",
			wantCode: clitest.ExitError, wantStderr: "no controller can start on this tree",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkStderr(t, tryControl(t, zooKeeper.Addr()+tt.chroot, tt.flags), tt.wantCode, tt.wantStderr)
		})
	}
	checkNoZnode(t, zooKeeper.Store(), "/x")
}

func TestControlRejectsBadFlags(t *testing.T) {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	badProperties := writeTempFile(t, "server.properties", "delete.topic.enable=maybe\n")
	const saslListener = "--override listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT"

	tests := []struct{ flags, wantStderr string }{
		// Versions and settings.
		{"--inter-broker-protocol 9.9", `"9.9" is unknown`},
		{"--inter-broker-protocol 4.0", "the last version with a ZooKeeper controller is 3.9"},
		{"--override delete.topic.enable=yes", "must be true or false"},
		{"--override num.partitions=0", "must be a number from 1"},
		{"--override nonsense", "--override nonsense...: must be KEY=VALUE"},
		{"--override =hush", "must be KEY=VALUE"},
		{"--override sasl.jaas:hush", "--override sasl.jaas...: must be KEY=VALUE"},
		{"--override process.roles=broker", "KRaft"},
		{"--override zookeeper.metadata.migration.enable=true", "cannot take part in a migration"},

		// Listeners.
		{"--listener A://127.0.0.1:0 --listener B://127.0.0.1:0", "map=A:PLAINTEXT,B:PLAINTEXT"},
		{"--listener A://127.0.0.1:0 --listener B://127.0.0.1:0", "--override inter.broker.listener.name=NAME"},
		{"--listener INSIDE://127.0.0.1:0", "listener.security.protocol.map=INSIDE:PLAINTEXT"},
		{"--listener 0.0.0.0:1", "a host they can reach"},
		{"--listener PLAINTEXT://h:99999", "must be NAME://HOST:PORT"},
		{"--listener 127.0.0.1:0 --listener 127.0.0.1:0", "given twice"},
		{"--override listener.security.protocol.map=PLAINTEXT:TLS", "is not one of PLAINTEXT, SSL"},
		{"--override inter.broker.listener.name=INSIDE", "pass a --listener with that name, not only PLAINTEXT"},

		// TLS and SASL.
		{
			"--listener 127.0.0.1:0 --listener SSL://127.0.0.1:0",
			"ssl.keystore.location: a listener with TLS needs a certificate",
		},
		{
			"--listener 127.0.0.1:0 --listener SASL_PLAINTEXT://127.0.0.1:0",
			"gssapi.sasl.jaas.config: it is missing",
		},
		{
			saslListener + " --override sasl.enabled.mechanisms=SCRAM-SHA-256",
			"cannot connect to brokers on listener PLAINTEXT (SASL_PLAINTEXT): listener.name.plaintext.scram-sha-256.sasl.jaas.config",
		},
		{
			saslListener + " --override sasl.enabled.mechanisms=PLAIN --override plain.sasl.jaas.config=hush",
			"plain.sasl.jaas.config",
		},

		// Authorization.
		{"--override authorizer.class.name=my.Authorizer", "a file for --authorization"},
		{"--override super.users=root", `super.users=root: super users must be TYPE:NAME, separated by semicolons, not "root"`},
		{"--authorization " + badProperties, `line 1: "delete.topic.enable=maybe" is not a flag`},
	}
	for _, tt := range tests {
		t.Run(strings.ReplaceAll(tt.flags, badProperties, "FILE"), func(t *testing.T) {
			out := tryControl(t, zooKeeper.Addr()+"/x", tt.flags)

			checkStderr(t, out, clitest.ExitUsage, tt.wantStderr)
			checkOmits(t, "the output", out.Out+out.Err, "hush") // the password in some of the flags
		})
	}

	// A bad value in a file is no fault of the command line.
	out := tryControl(t, zooKeeper.Addr()+"/x", "--properties "+badProperties)
	checkStderr(t, out, clitest.ExitError, "delete.topic.enable=maybe: must be true or false")

	// A rejected command line must not create the chroot.
	checkNoZnode(t, zooKeeper.Store(), "/x")
}

func TestControlRequiresListenerAndZooKeeper(t *testing.T) {
	out := runKstate(t, "control --headless --zookeeper", clitest.StartEmptyZooKeeper(t).Addr())
	checkStderr(t, out, clitest.ExitUsage, "Pass --listener")

	out = runKstate(t, "control --headless --listener 127.0.0.1:0")
	checkStderr(t, out, clitest.ExitUsage, "Pass --zookeeper")
}

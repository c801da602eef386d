package migrate

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// The server.properties files of a cluster with ACLs, set up correctly for a migration. Tests
// change a setting or two, and look at what Check then reports:
//
//	controller := with(controllerFile, "super.users=")
//	report := reportOn(t, threeFiles(hybridFile, controller, kraftFile))
var (
	sharedSettings = map[string]string{
		"controller.quorum.voters":  "3000@a:1,3001@b:1,3002@c:1",
		"controller.listener.names": "CONTROLLER",
		protocolMapSetting:          "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
		"super.users":               "User:kafka;User:ops",
		"authorizer.class.name":     standardAuthorizer,
	}

	// Broker 1 in ZooKeeper mode, with the migration flag.
	hybridFile = with(sharedSettings,
		"broker.id=1",
		"zookeeper.connect=zk:2181",
		"zookeeper.metadata.migration.enable=true",
		"authorizer.class.name="+zooKeeperAuthorizers[0],
	)

	// A new KRaft controller.
	controllerFile = with(sharedSettings,
		"process.roles=controller",
		"node.id=3000",
		"listeners=CONTROLLER://:1",
		"zookeeper.connect=zk:2181",
		"zookeeper.metadata.migration.enable=true",
	)

	// Broker 1 after its restart in KRaft mode.
	kraftFile = with(sharedSettings, "process.roles=broker", "node.id=1")
)

// with returns a copy of settings with the given name=value lines applied.
func with(settings map[string]string, lines ...string) map[string]string {
	changed := maps.Clone(settings)
	for _, line := range lines {
		name, value, _ := strings.Cut(line, "=")
		changed[name] = value
	}
	return changed
}

// withoutSetting returns a copy of settings that lacks the named one.
func withoutSetting(settings map[string]string, name string) map[string]string {
	changed := maps.Clone(settings)
	delete(changed, name)
	return changed
}

// configFile returns a process whose settings come from a file. Reports refer to it by name.
func configFile(name string, settings map[string]string) Process {
	return Process{Name: name, Settings: settings, FromFile: true}
}

// threeFiles returns the files of a hybrid broker, a controller and a KRaft broker, named B, C and K.
func threeFiles(hybrid, controller, kraftBroker map[string]string) []Process {
	return []Process{configFile("B", hybrid), configFile("C", controller), configFile("K", kraftBroker)}
}

// reportOn runs Check for the processes, on the healthy cluster with the given changes to its znodes
// (see znode_helpers_test.go).
func reportOn(t *testing.T, processes []Process, changes ...string) *Report {
	t.Helper()
	return reportOnSnapshot(saslClusterWith(t, changes...), processes)
}

// reportOnSnapshot runs Check, and drops the routine note that a KRaft broker's file is for later.
func reportOnSnapshot(snapshot *state.Snapshot, processes []Process) *Report {
	r := Check(snapshot, Inputs{Processes: processes})
	r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Kind == "kraft-broker-for-later" })
	return r
}

// saslClusterWith is like healthyClusterWith, but broker 1 is registered with SASL, as hybridFile says.
func saslClusterWith(t *testing.T, changes ...string) *state.Snapshot {
	t.Helper()
	const saslBroker = `/brokers/ids/1 {"version":4,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:1"],` +
		`"listener_security_protocol_map":{"PLAINTEXT":"SASL_PLAINTEXT"}}`
	return healthyClusterWith(t, append([]string{saslBroker}, changes...)...)
}

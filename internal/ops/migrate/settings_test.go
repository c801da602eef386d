package migrate

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

func TestSettings(t *testing.T) {
	broker := map[string]string{"broker.id": "1", "zookeeper.connect": "zk:2181", "log.dirs": "/a", "inter.broker.protocol.version": "3.9",
		protocolMapSetting:                    "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"zookeeper.metadata.migration.enable": "true", "controller.quorum.voters": "3000@c:9093", "controller.listener.names": "CONTROLLER", "password.encoder.secret": "s"}
	controller := map[string]string{"process.roles": "controller", "node.id": "3000", "listeners": "CONTROLLER://:9093", "zookeeper.connect": "zk:2181", "zookeeper.metadata.migration.enable": "true",
		"controller.quorum.voters": "3000@c:9093", "controller.listener.names": "CONTROLLER", "password.encoder.secret": "s"}
	later := with(map[string]string{}, "process.roles=broker", "node.id=1", "log.dirs=/a", "controller.quorum.voters=3000@c:9093", "controller.listener.names=CONTROLLER", "password.encoder.secret=s")
	secret := "/config/brokers/1" + configData(`"listener.name.a.ssl.key.password":"x"`)
	for _, c := range []struct {
		name               string
		broker, controller map[string]string
		want               string
	}{
		{"all is well", broker, controller, ""},
		{"the controllers have another secret", broker, with(controller, "password.encoder.secret=t"), "encoded-secret /config/brokers/1"},
		{"an old protocol", with(broker, "inter.broker.protocol.version=3.3"), controller, "protocol-too-old B"},
		{"several directories", with(broker, "inter.broker.protocol.version=3.7-IV1", "log.dirs=/a,/b"), controller, "protocol-too-old B"},
		{"one directory and a comma", with(broker, "inter.broker.protocol.version=3.5", "log.dirs=/a, ,"), controller, "protocol-below-release 3.5"},
		{"the broker after the migration", later, controller, "kraft-broker-for-later B"},
		{"a broker skips a step", with(broker, "process.roles=broker"), controller, "kraft-broker-too-early B"},
		{"the flag alone gives that away", with(later, "zookeeper.metadata.migration.enable=true"), controller, "migration-settings-wrong B,kraft-broker-too-early B"},
		{"a later broker without a quorum", with(later, "controller.quorum.voters="), controller, "migration-settings-wrong B,kraft-broker-for-later B"},
		{"the broker has another chroot", with(broker, "zookeeper.connect=zk:2181/other"), controller, "controller-other-chroot B"},
		{"the controller is no voter", broker, with(controller, "node.id=3001"), "migration-settings-wrong C"},
		{"the broker has other voters", with(broker, "controller.quorum.voters=3001@c:9093"), controller, "migration-settings-wrong B"},
		{"the same voters, otherwise", with(broker, "controller.quorum.voters=3001@d:1,3000@10.0.0.1:9093"), with(controller, "controller.quorum.voters=3000@c:9093, 3001@d:1"), ""},
		{"no flag yet", with(broker, "zookeeper.metadata.migration.enable=false", "controller.listener.names="), controller, "no-migration-flag B"},
		{"half of the settings", with(broker, "zookeeper.metadata.migration.enable=false"), controller, "migration-settings-wrong B,no-migration-flag B"},
		{"no quorum", with(broker, "controller.quorum.voters="), controller, "migration-settings-wrong B"},
		{"a custom authorizer", with(broker, "authorizer.class.name=com.example.Mine"), controller, "authorizer-missing C,custom-authorizer B"},
		{"the controller lacks the flag", broker, with(controller, "zookeeper.metadata.migration.enable=false"), "migration-settings-wrong C"},
		{"the controller has a broker's id", with(broker, "controller.quorum.voters=2@c:9093"), with(controller, "node.id=2", "controller.quorum.voters=2@c:9093"), "controller-id-taken 2"},
		{"another listener", broker, with(controller, "security.inter.broker.protocol=SSL"), "controller-expects-other-listener C"},
		{"an early protocol", with(broker, "inter.broker.protocol.version=3.6-IV0"), controller, "protocol-below-release 3.6-IV0"},
		{"another chroot", broker, with(controller, "zookeeper.connect=zk:2181/kafka"), "controller-other-chroot C"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, err := state.ReadSnapshot(bytes.NewReader(changed(t, secret)))
			if err != nil {
				t.Fatal(err)
			}
			r := Check(f, Inputs{Processes: []Process{fileOf("B", c.broker), fileOf("C", c.controller)}})
			var have []string
			for _, f := range r.Findings {
				have = append(have, f.Kind+" "+f.Subject)
			}
			if got := strings.Join(have, ","); got != c.want {
				t.Errorf("%s\nwant %s", got, c.want)
			}
		})
	}
}

// The brokers know the ids that topics had, and the settings that ZooKeeper does not show.
func TestWhatBrokersKnow(t *testing.T) {
	f, err := state.ReadSnapshot(bytes.NewReader(changed(t, "/admin/delete_topics/gone", `/brokers/topics/u {"partitions":{}}`, "/brokers/topics/gone"+topic("", "XGuufBb9nPswqkTkkkw5pg"))))
	if err != nil {
		t.Fatal(err)
	}
	old, err := model.ParseUuid("xtfaipVqkKd8BeGcG_8VrQ")
	if err != nil {
		t.Fatal(err)
	}
	also := Inputs{TopicIDs: map[string]model.Uuid{"t": old, "u": old}, Processes: []Process{{Name: "Broker 1", Settings: map[string]string{
		"broker.id": "1", "delete.topic.enable": "false", "inter.broker.listener.name": "INTERNAL", "zookeeper.metadata.migration.enable": "false"}}}}
	r := Check(f, also)
	for _, want := range []string{
		"Topic t has a different id in ZooKeeper than on the brokers: xtfaipVqkKd8BeGcG_8VrQ on the brokers, fkLVZOomBwqA2buCC5ZTsA in ZooKeeper",
		"Topic u has no id: the brokers use xtfaipVqkKd8BeGcG_8VrQ",
		"Topic gone is marked for deletion, and delete.topic.enable is false",
		"Broker 1 lacks the inter-broker listener: it has PLAINTEXT, but not INTERNAL",
		"Broker 1 has no migration flag",
	} {
		if !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Text == want }) {
			t.Errorf("%q is not among %v", want, r.Findings)
		}
	}
}

func TestNoVerdictOnAFileThatIsNotUnderstood(t *testing.T) {
	for _, values := range []map[string]string{{}, {"replicaCount": "3"}, {"node.id": "${ID}"}, {"broker.id": "1", "zookeeper.metadata.migration.enable": `"true"`}} {
		if _, err := ProcessesOf("file", []config.Process{{Values: values}}); err == nil {
			t.Errorf("%v is understood", values)
		}
	}
}

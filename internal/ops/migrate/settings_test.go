package migrate

import (
	"slices"
	"testing"

	"kstate/model"
)

// These tests check the settings that a migration needs, on a healthy cluster with brokers 1 to 3
// and a topic t (see znode_helpers_test.go).

func TestCheckMigrationSettings(t *testing.T) {
	shared := map[string]string{
		"controller.quorum.voters":  "3000@c:9093",
		"controller.listener.names": "CONTROLLER",
		"password.encoder.secret":   "s",
	}
	broker := with(shared,
		"broker.id=1",
		"log.dirs=/a",
		"inter.broker.protocol.version=3.9",
		protocolMapSetting+"=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"zookeeper.connect=zk:2181",
		"zookeeper.metadata.migration.enable=true",
	)
	controller := with(shared,
		"process.roles=controller",
		"node.id=3000",
		"listeners=CONTROLLER://:9093",
		"zookeeper.connect=zk:2181",
		"zookeeper.metadata.migration.enable=true",
	)
	kraftBroker := with(shared, "process.roles=broker", "node.id=1", "log.dirs=/a")

	// The controller needs the brokers' password.encoder.secret to decode this znode.
	encodedPassword := "/config/brokers/1" + configData(`"listener.name.a.ssl.key.password":"x"`)

	tests := []struct {
		name               string
		broker, controller map[string]string // the files B and C
		want               []string          // "KIND SUBJECT" of each finding
	}{
		{
			name:       "valid files",
			broker:     broker,
			controller: controller,
		},
		{
			name:       "controller has a different encoder secret",
			broker:     broker,
			controller: with(controller, "password.encoder.secret=t"),
			want:       []string{"encoded-secret /config/brokers/1"},
		},
		{
			name:       "protocol version too old",
			broker:     with(broker, "inter.broker.protocol.version=3.3"),
			controller: controller,
			want:       []string{"protocol-too-old B"},
		},
		{
			name:       "protocol version too old for several log directories",
			broker:     with(broker, "inter.broker.protocol.version=3.7-IV1", "log.dirs=/a,/b"),
			controller: controller,
			want:       []string{"protocol-too-old B"},
		},
		{
			name:       "empty entries in log.dirs don't count",
			broker:     with(broker, "inter.broker.protocol.version=3.5", "log.dirs=/a, ,"),
			controller: controller,
			want:       []string{"protocol-below-release 3.5"},
		},
		{
			name:       "KRaft broker's file",
			broker:     kraftBroker,
			controller: controller,
			want:       []string{"kraft-broker-for-later B"},
		},
		{
			name:       "hybrid broker with process.roles",
			broker:     with(broker, "process.roles=broker"),
			controller: controller,
			want:       []string{"kraft-broker-too-early B"},
		},
		{
			name:       "KRaft broker with the migration flag",
			broker:     with(kraftBroker, "zookeeper.metadata.migration.enable=true"),
			controller: controller,
			want:       []string{"migration-settings-wrong B", "kraft-broker-too-early B"},
		},
		{
			name:       "KRaft broker without voters",
			broker:     with(kraftBroker, "controller.quorum.voters="),
			controller: controller,
			want:       []string{"migration-settings-wrong B", "kraft-broker-for-later B"},
		},
		{
			name:       "broker has a different chroot",
			broker:     with(broker, "zookeeper.connect=zk:2181/other"),
			controller: controller,
			want:       []string{"controller-other-chroot B"},
		},
		{
			name:       "controller is not a voter",
			broker:     broker,
			controller: with(controller, "node.id=3001"),
			want:       []string{"migration-settings-wrong C"},
		},
		{
			name:       "broker has different voters",
			broker:     with(broker, "controller.quorum.voters=3001@c:9093"),
			controller: controller,
			want:       []string{"migration-settings-wrong B"},
		},
		{
			name:       "same voters in another order and by other addresses",
			broker:     with(broker, "controller.quorum.voters=3001@d:1,3000@10.0.0.1:9093"),
			controller: with(controller, "controller.quorum.voters=3000@c:9093, 3001@d:1"),
		},
		{
			name:       "broker is not prepared yet",
			broker:     with(broker, "zookeeper.metadata.migration.enable=false", "controller.listener.names="),
			controller: controller,
			want:       []string{"no-migration-flag B"},
		},
		{
			name:       "broker has a controller listener but no flag",
			broker:     with(broker, "zookeeper.metadata.migration.enable=false"),
			controller: controller,
			want:       []string{"migration-settings-wrong B", "no-migration-flag B"},
		},
		{
			name:       "broker without voters",
			broker:     with(broker, "controller.quorum.voters="),
			controller: controller,
			want:       []string{"migration-settings-wrong B"},
		},
		{
			name:       "custom authorizer",
			broker:     with(broker, "authorizer.class.name=com.example.Mine"),
			controller: controller,
			want:       []string{"authorizer-missing C", "custom-authorizer B"},
		},
		{
			name:       "controller lacks the flag",
			broker:     broker,
			controller: with(controller, "zookeeper.metadata.migration.enable=false"),
			want:       []string{"migration-settings-wrong C"},
		},
		{
			name:       "controller has a broker's ID",
			broker:     with(broker, "controller.quorum.voters=2@c:9093"),
			controller: with(controller, "node.id=2", "controller.quorum.voters=2@c:9093"),
			want:       []string{"controller-id-taken 2"},
		},
		{
			name:       "controller expects a different listener",
			broker:     broker,
			controller: with(controller, "security.inter.broker.protocol=SSL"),
			want:       []string{"controller-expects-other-listener C"},
		},
		{
			name:       "protocol version below the release",
			broker:     with(broker, "inter.broker.protocol.version=3.6-IV0"),
			controller: controller,
			want:       []string{"protocol-below-release 3.6-IV0"},
		},
		{
			name:       "controller has a different chroot",
			broker:     broker,
			controller: with(controller, "zookeeper.connect=zk:2181/kafka"),
			want:       []string{"controller-other-chroot C"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := []Process{configFile("B", tt.broker), configFile("C", tt.controller)}

			report := Check(healthyClusterWith(t, encodedPassword), Inputs{Processes: files})

			if got := findingNames(report); !slices.Equal(got, tt.want) {
				t.Errorf("findings = %q, want %q", got, tt.want)
			}
		})
	}
}

// Running brokers know the IDs that topics used to have, and settings that ZooKeeper doesn't show.
func TestCheckUsesTopicIDsAndSettingsFromBrokers(t *testing.T) {
	snapshot := healthyClusterWith(t,
		"/admin/delete_topics/gone",
		`/brokers/topics/u {"partitions":{}}`,
		"/brokers/topics/gone"+topicData("", "XGuufBb9nPswqkTkkkw5pg"),
	)
	oldID, err := model.ParseUuid("xtfaipVqkKd8BeGcG_8VrQ")
	if err != nil {
		t.Fatal(err)
	}
	broker := Process{Name: "Broker 1", Settings: map[string]string{
		"broker.id":                           "1",
		"delete.topic.enable":                 "false",
		"inter.broker.listener.name":          "INTERNAL",
		"zookeeper.metadata.migration.enable": "false",
	}}

	report := Check(snapshot, Inputs{
		TopicIDs:  map[string]model.Uuid{"t": oldID, "u": oldID},
		Processes: []Process{broker},
	})

	wantTexts := []string{
		"Topic t has a different id in ZooKeeper than on the brokers: xtfaipVqkKd8BeGcG_8VrQ on the brokers, fkLVZOomBwqA2buCC5ZTsA in ZooKeeper",
		"Topic u has no id: the brokers use xtfaipVqkKd8BeGcG_8VrQ",
		"Topic gone is marked for deletion, and delete.topic.enable is false",
		"Broker 1 lacks the inter-broker listener: it has PLAINTEXT, but not INTERNAL",
		"Broker 1 has no migration flag",
	}
	for _, want := range wantTexts {
		if !slices.ContainsFunc(report.Findings, func(f Finding) bool { return f.Text == want }) {
			t.Errorf("no finding has the text %q; got %v", want, report.Findings)
		}
	}
}

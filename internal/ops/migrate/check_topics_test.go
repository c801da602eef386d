package migrate

import "testing"

// These tests change the topic and config znodes of a healthy cluster, whose topic t has two
// partitions, and check what Check predicts. A change is "PATH DATA", or just "PATH" for a znode
// without data. See check_znodes_test.go for znodeCase.

func TestCheckTopicZnodes(t *testing.T) {
	const (
		validState = ` {"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`
		idOfT      = "fkLVZOomBwqA2buCC5ZTsA"
		otherID    = "XGuufBb9nPswqkTkkkw5pg"
	)
	runZnodeCases(t, []znodeCase{
		// A topic that is marked for deletion isn't copied, so its faults take effect later or never.
		{
			name:         "marked topic without data",
			changes:      []string{markedForDeletion, "/brokers/topics/t"},
			wantOutcome:  Stuck,
			wantFindings: []string{"topic-znode-unreadable t", "pending-deletion t"},
		},
		{
			name:         "marked topic on a broker that is gone",
			changes:      []string{markedForDeletion, deleted("/brokers/ids/3")},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"pending-deletion t"},
		},
		{
			name:         "marked topic whose state has no data",
			changes:      []string{markedForDeletion, statesOfT + "0/state"},
			wantOutcome:  Stuck,
			wantFindings: []string{"state-znode-unreadable t-0", "pending-deletion t"},
		},
		{
			name:         "marked topic whose state is not JSON",
			changes:      []string{markedForDeletion, statesOfT + "0/state lost"},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"pending-deletion t"},
		},
		{
			name: "marked topic without replicas or state",
			changes: []string{
				markedForDeletion,
				"/brokers/topics/t" + topicData(`"0":[]`, idOfT),
				deleted(statesOfT + "0"),
			},
			wantOutcome:  Stuck,
			wantFindings: []string{"assignment-empty t-0", "pending-deletion t"},
		},
		{
			name:         "marked topic is half removed",
			changes:      []string{markedForDeletion, deleted(statesOfT + "0")},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"pending-deletion t"},
		},
		{
			name: "marked topic shares its ID",
			changes: []string{
				markedForDeletion,
				"/brokers/topics/u" + topicData(`"0":[1],"1":[1]`, idOfT),
				"/brokers/topics/u/partitions/0/state" + validState,
				"/brokers/topics/u/partitions/1/state" + validState,
			},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"pending-deletion t"},
		},
		{
			name:         "marked topic shares its ID with a topic that has fewer partitions",
			changes:      []string{markedForDeletion, "/brokers/topics/u" + topicData("", idOfT)},
			wantOutcome:  Stuck,
			wantFindings: []string{"duplicate-topic-id t", "duplicate-topic-id u", "pending-deletion t"},
		},

		// Other topics.
		{
			name:         "topic is a JSON list",
			changes:      []string{"/brokers/topics/t []"},
			wantOutcome:  Waits,
			wantFindings: []string{"topic-znode-unreadable t"},
		},
		{
			name:        "partition has a state but no replicas",
			changes:     []string{"/brokers/topics/t" + topicData(`"0":[]`, idOfT)},
			wantOutcome: GoesThrough,
		},
		{
			name:         "partition has no replicas and its state is not JSON",
			changes:      []string{"/brokers/topics/t" + topicData(`"0":[]`, idOfT), statesOfT + "0/state lost"},
			wantOutcome:  StopsControllers,
			wantFindings: []string{"assignment-empty t-0"},
		},
		{
			name:         "state is a JSON list",
			changes:      []string{statesOfT + "0/state []"},
			wantOutcome:  StopsControllers,
			wantFindings: []string{"state-znode-unreadable t-0"},
		},
		{
			name:         "unreadable state does not count as missing",
			changes:      []string{unreadable(statesOfT + "0")},
			wantOutcome:  Unknown,
			wantFindings: []string{"no-permission " + statesOfT + "0"},
		},
		{
			name: "two topics with the same ID and partition count",
			changes: []string{
				"/brokers/topics/u" + topicData(`"0":[1],"1":[1]`, idOfT),
				"/brokers/topics/u/partitions/0/state" + validState,
				"/brokers/topics/u/partitions/1/state" + validState,
			},
			wantOutcome:  DeletesTopics,
			wantFindings: []string{"duplicate-topic-id t", "duplicate-topic-id u"},
		},
		{
			name:        "topic without partitions",
			changes:     []string{"/brokers/topics/u" + topicData("", otherID)},
			wantOutcome: GoesThrough,
		},
		{
			name:         "deletion marker with children, for a topic that is gone",
			changes:      []string{"/admin/delete_topics/gone/x/y", "/admin/delete_topics/gone/z"},
			wantOutcome:  Stuck,
			wantFindings: []string{"delete-marker-not-removable /admin/delete_topics/gone"},
		},
	})
}

func TestCheckTopicAndBrokerConfigs(t *testing.T) {
	runZnodeCases(t, []znodeCase{
		{
			name:         "invalid config of a marked topic is not read",
			changes:      []string{markedForDeletion, "/config/topics/t" + configData(`"a":1`)},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"pending-deletion t"},
		},
		{
			name:         "invalid config of a topic that is gone is read after the copy",
			changes:      []string{"/config/topics/gone" + configData(`"a":null`)},
			wantOutcome:  Stuck,
			wantFindings: []string{"config-value-not-a-string /config/topics/gone", "orphan-topic-config gone"},
		},
		{
			name:        "broker ID with a leading zero",
			changes:     []string{"/config/brokers/01" + configData("")},
			wantOutcome: GoesThrough,
		},
		{
			name: "several secrets in one znode",
			changes: []string{
				"/config/brokers/1" +
					configData(`"listener.name.a.ssl.key.password":"x","listener.name.a.scram-sha-256.sasl.jaas.config":"y"`),
			},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"encoded-secret /config/brokers/1"},
		},
		{
			name:        "key store path is not a secret",
			changes:     []string{"/config/brokers/1" + configData(`"ssl.keystore.location":"x"`)},
			wantOutcome: GoesThrough,
		},
	})
}

func TestCheckQuotasAndUsers(t *testing.T) {
	const scram = `"SCRAM-SHA-256":"salt=MXZ0,stored_key=VHyQ,server_key=NwNX,iterations=4096"`
	runZnodeCases(t, []znodeCase{
		{
			name: "unusual but valid numbers",
			changes: []string{
				"/config/users/a" +
					configData(`"producer_byte_rate":" 5 ","consumer_byte_rate":"9223372036854775807","request_percentage":"-0.5","controller_mutation_rate":"1e400"`),
			},
			wantOutcome: GoesThrough,
		},
		{
			name:         "fractional byte rate",
			changes:      []string{"/config/clients/a" + configData(`"producer_byte_rate":"0.5"`)},
			wantOutcome:  Stuck,
			wantFindings: []string{"quota-refused /config/clients/a"},
		},
		{
			name:         "connection rate above the maximum",
			changes:      []string{"/config/ips/10.0.0.1" + configData(`"connection_creation_rate":"3000000000"`)},
			wantOutcome:  Stuck,
			wantFindings: []string{"quota-refused /config/ips/10.0.0.1"},
		},
		{
			name:         "byte rate for an IP address",
			changes:      []string{"/config/ips/10.0.0.1" + configData(`"producer_byte_rate":"3"`)},
			wantOutcome:  Stuck,
			wantFindings: []string{"unknown-quota-key /config/ips/10.0.0.1"},
		},
		{
			name:         "negative rate for a user's client",
			changes:      []string{"/config/users/a/clients/<default>" + configData(`"producer_byte_rate":"-1"`)},
			wantOutcome:  Stuck,
			wantFindings: []string{"quota-refused /config/users/a/clients/<default>"},
		},
		{
			name:         "SCRAM credential for a user's client",
			changes:      []string{"/config/users/a/clients/b" + configData(scram)},
			wantOutcome:  StopsControllers,
			wantFindings: []string{"quota-not-a-number /config/users/a/clients/b"},
		},
		{
			name:         "valid credential next to an invalid quota",
			changes:      []string{"/config/users/a" + configData(scram+`,"color":"blue"`)},
			wantOutcome:  StopsControllers,
			wantFindings: []string{"quota-not-a-number /config/users/a"},
		},
		{
			name:        "URL-encoded name",
			changes:     []string{"/config/users/CN%3Da%2COU%3Db%20c" + configData("")},
			wantOutcome: GoesThrough,
		},
		{
			name:         "name ends in a percent sign",
			changes:      []string{"/config/clients/50%"},
			wantOutcome:  StopsControllers,
			wantFindings: []string{"name-not-encoded /config/clients/50%"},
		},
		{
			name:         "unencoded plus sign in a name",
			changes:      []string{"/config/users/a+b" + configData(scram)},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"name-not-encoded /config/users/a+b"},
		},
	})
}

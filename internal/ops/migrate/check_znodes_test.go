package migrate

import (
	"slices"
	"testing"
)

// These tests damage the znodes of a healthy cluster, with brokers 1 to 3 and a topic t, and check
// what Check predicts. A change is "PATH DATA", or just "PATH" for a znode without data (see
// znode_helpers_test.go).

// markedForDeletion is the change that marks topic t for deletion.
const markedForDeletion = "/admin/delete_topics/t"

// statesOfT is the parent of the partition znodes of topic t.
const statesOfT = "/brokers/topics/t/partitions/"

type znodeCase struct {
	name         string
	changes      []string
	wantOutcome  Outcome
	wantFindings []string // "KIND SUBJECT"
}

func runZnodeCases(t *testing.T, tests []znodeCase) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			report := Check(healthyClusterWith(t, tt.changes...), Inputs{})

			if report.Outcome != tt.wantOutcome {
				t.Errorf("outcome = %s, want %s", report.Outcome, tt.wantOutcome)
			}
			if got := findingNames(report); !slices.Equal(got, tt.wantFindings) {
				t.Errorf("findings = %q, want %q", got, tt.wantFindings)
			}
		})
	}
}

func TestCheckZnodesNeededForTakeover(t *testing.T) {
	const (
		kraftEpoch0 = `/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":0}`
		kraftEpoch5 = `/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":5}`
	)
	runZnodeCases(t, []znodeCase{
		{
			name:        "healthy cluster",
			wantOutcome: GoesThrough,
		},
		{
			name:         "/migration with empty data",
			changes:      []string{"/migration "},
			wantOutcome:  Waits,
			wantFindings: []string{"migration-znode-unreadable /migration"},
		},
		{
			name:         "/migration without data",
			changes:      []string{"/migration"},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"migration-znode-empty /migration"},
		},
		{
			name:        "no /controller",
			changes:     []string{deleted("/controller")},
			wantOutcome: GoesThrough,
		},
		{
			name:         "/controller is a JSON list",
			changes:      []string{"/controller []"},
			wantOutcome:  Waits,
			wantFindings: []string{"controller-znode-unreadable /controller"},
		},
		{
			name:        "/controller has KRaft epoch 0",
			changes:     []string{kraftEpoch0},
			wantOutcome: GoesThrough,
		},
		{
			name:         "controller epoch is not a number",
			changes:      []string{"/controller_epoch twelve"},
			wantOutcome:  Waits,
			wantFindings: []string{"controller-epoch-missing /controller_epoch"},
		},
		{
			name:         "negative controller epoch",
			changes:      []string{"/controller_epoch -1"},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"state-epoch-above-controller-epoch /controller_epoch"},
		},
		{
			name:         "unreadable controller epoch does not count as missing",
			changes:      []string{unreadable("/controller_epoch")},
			wantOutcome:  Unknown,
			wantFindings: []string{"no-permission /controller_epoch"},
		},
		{
			name:         "unreadable cluster ID does not count as missing",
			changes:      []string{unreadable("/cluster")},
			wantOutcome:  Unknown,
			wantFindings: []string{"no-permission /cluster"},
		},
		{
			name:        "old KRaft epoch only delays a later fault",
			changes:     []string{kraftEpoch5, "/config/users/a" + configData(`"producer_byte_rate":"x"`)},
			wantOutcome: StopsControllers,
			wantFindings: []string{
				"kraft-controller-epoch-too-high /controller",
				"quota-not-a-number /config/users/a",
			},
		},
	})
}

// A /migration left by an earlier attempt makes the new controllers skip the copy. Other faults then
// take effect at a different stage.
func TestCheckWithSkippedCopy(t *testing.T) {
	const staleMigration = `/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":99,"kraft_metadata_epoch":5}`
	runZnodeCases(t, []znodeCase{
		{
			name:         "invalid quota",
			changes:      []string{staleMigration, "/config/users/a" + configData(`"producer_byte_rate":"x"`)},
			wantOutcome:  DeletesTopics,
			wantFindings: []string{"stale-migration-znode /migration", "quota-not-a-number /config/users/a"},
		},
		{
			name:         "invalid partition state",
			changes:      []string{staleMigration, statesOfT + "0/state {}"},
			wantOutcome:  Stuck,
			wantFindings: []string{"stale-migration-znode /migration", "state-znode-unreadable t-0"},
		},
		{
			name:         "topic without ID",
			changes:      []string{staleMigration, `/brokers/topics/t {"partitions":{}}`},
			wantOutcome:  Waits,
			wantFindings: []string{"topic-without-id t", "stale-migration-znode /migration"},
		},
		{
			name:         "no topics to lose",
			changes:      []string{staleMigration, markedForDeletion},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"stale-migration-znode /migration", "pending-deletion t"},
		},
	})
}

func TestCheckBrokerRegistrations(t *testing.T) {
	runZnodeCases(t, []znodeCase{
		{
			name:         "unreadable broker list does not count as empty",
			changes:      []string{unreadable("/brokers/ids")},
			wantOutcome:  Unknown,
			wantFindings: []string{"no-permission /brokers/ids"},
		},
		{
			name:         "unreadable registration does not count as missing",
			changes:      []string{unreadable("/brokers/ids/1")},
			wantOutcome:  Unknown,
			wantFindings: []string{"no-permission /brokers/ids/1"},
		},
		{
			name:        "lower-case listener name",
			changes:     []string{`/brokers/ids/1 {"endpoints":["plaintext://a:1"]}`},
			wantOutcome: GoesThrough,
		},
		{
			name:         "no listeners",
			changes:      []string{`/brokers/ids/1 {"version":5,"endpoints":[],"jmx_port":-1}`},
			wantOutcome:  Waits,
			wantFindings: []string{"broker-znode-unreadable 1"},
		},
		{
			name:         "persistent registration without data",
			changes:      []string{deleted("/brokers/ids/2"), "/brokers/ids/2"},
			wantOutcome:  Waits,
			wantFindings: []string{"broker-registration-persistent 2", "broker-znode-unreadable 2"},
		},
		{
			name: "only child of /brokers/ids is not a number",
			changes: []string{
				deleted("/brokers/ids"),
				"/brokers/ids/x",
				deleted("/brokers/topics/t"),
				deleted("/config/topics/t"),
			},
			wantOutcome:  Waits,
			wantFindings: []string{"no-broker-registered /brokers/ids", "broker-id-not-a-number /brokers/ids/x"},
		},
	})
}

func TestCheckOtherZnodes(t *testing.T) {
	runZnodeCases(t, []znodeCase{
		{
			name:         "producer ID block with empty data",
			changes:      []string{"/latest_producer_id_block "},
			wantOutcome:  StopsControllers,
			wantFindings: []string{"producer-id-block-malformed /latest_producer_id_block"},
		},
		{
			name:         "malformed prefixed ACL",
			changes:      []string{`/kafka-acl-extended/prefixed/Group/g {"version":1,"acls":[{}]}`},
			wantOutcome:  StopsControllers,
			wantFindings: []string{"acl-malformed /kafka-acl-extended/prefixed/Group/g"},
		},
		{
			name:         "unknown resource type without ACLs",
			changes:      []string{"/kafka-acl/Widget"},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"acl-resource-type-unknown /kafka-acl/Widget"},
		},
		{
			name:         "delegation token without data",
			changes:      []string{"/delegation_token/tokens/x"},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"delegation-tokens /delegation_token/tokens"},
		},
		{
			name:        "old consumers without offsets",
			changes:     []string{"/consumers/g/ids", "/consumers/g/offsets"},
			wantOutcome: GoesThrough,
		},
		{
			name:         "old consumers with offsets",
			changes:      []string{"/consumers/g/offsets/t/0 5", "/consumers/g/offsets/t/1 5"},
			wantOutcome:  GoesThrough,
			wantFindings: []string{"old-consumer-offsets /consumers/g"},
		},
	})
}

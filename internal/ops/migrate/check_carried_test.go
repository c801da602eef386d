package migrate

import (
	"testing"

	"kstate/internal/testkit/texttest"
)

// Some settings must be carried over from the ZooKeeper-mode brokers to the KRaft nodes. These tests
// change three files that agree (see config_helpers_test.go), and check the printed report. It calls
// the hybrid broker's file B, the controller's C and the KRaft broker's K.

type fileCase struct {
	name                      string
	broker, controller, kraft []string // name=value lines to apply to B, C and K
	wantOutcome               Outcome
	want                      []string // phrases of the report, in order
	wantAbsent                []string
}

func runFileCases(t *testing.T, tests []fileCase) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			report := reportOn(t, threeFiles(
				with(hybridFile, tt.broker...),
				with(controllerFile, tt.controller...),
				with(kraftFile, tt.kraft...),
			))

			if report.Outcome != tt.wantOutcome {
				t.Errorf("outcome = %s, want %s", report.Outcome, tt.wantOutcome)
			}
			text := reportText(t, report)
			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}

func TestCheckComparesTopicDefaults(t *testing.T) {
	runFileCases(t, []fileCase{
		{
			name:        "all files agree",
			wantOutcome: GoesThrough,
			want:        []string{"goes through"},
			wantAbsent:  []string{"error", "warning", "note"},
		},
		{
			name:   "same values, spelled differently",
			broker: []string{"num.partitions=1", "delete.topic.enable=FALSE", "log.retention.hours=168"},
			controller: []string{
				"delete.topic.enable=false ",
				"super.users=User:ops; User:kafka;",
				"default.replication.factor=01",
			},
			wantOutcome: GoesThrough,
			want:        []string{"goes through"},
			wantAbsent:  []string{"error", "warning", "note"},
		},
		{
			name:        "controller lacks the default replication factor",
			broker:      []string{"default.replication.factor=3", "auto.create.topics.enable=false"},
			kraft:       []string{"auto.create.topics.enable=false"},
			wantOutcome: GoesThrough,
			want: []string{
				"change how the cluster behaves",
				"warning  C differs",
				"is 1 there, and 3 on the brokers",
				"Fix: Set default.replication.factor=3",
			},
			wantAbsent: []string{"K differs"},
		},
		{
			name:        "KRaft broker lacks num.partitions",
			broker:      []string{"num.partitions=4"},
			controller:  []string{"num.partitions=4"},
			wantOutcome: GoesThrough,
			want:        []string{"K differs", "Set num.partitions=4"},
			wantAbsent:  []string{"C differs"},
		},
	})
}

func TestCheckComparesAccessControl(t *testing.T) {
	commas := []string{"super.users=User:kafka, User:ops"}
	runFileCases(t, []fileCase{
		{
			name:        "controller has no authorizer",
			controller:  []string{"authorizer.class.name="},
			wantOutcome: LosesACLs,
			want:        []string{"error    C has no authorizer", "delete every topic", "=" + standardAuthorizer},
		},
		{
			name:        "KRaft broker has no authorizer",
			kraft:       []string{"authorizer.class.name="},
			wantOutcome: LosesACLs,
			want:        []string{"error    K has no authorizer", "write every topic"},
		},
		{
			name:        "KRaft broker has the ZooKeeper authorizer",
			kraft:       []string{"authorizer.class.name=" + zooKeeperAuthorizers[0]},
			wantOutcome: Breaks,
			want:        []string{"error    K has the authorizer of the other mode", "=" + standardAuthorizer},
		},
		{
			name:        "hybrid broker has the KRaft authorizer",
			broker:      []string{"authorizer.class.name=" + standardAuthorizer},
			wantOutcome: Waits,
			want:        []string{"error    B has the authorizer of the other mode", "=" + zooKeeperAuthorizers[0]},
		},
		{
			name:        "only the KRaft nodes have an authorizer",
			broker:      []string{"authorizer.class.name="},
			wantOutcome: GoesThrough,
			want:        []string{"C differs", "Remove authorizer.class.name"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "controller has no super users",
			controller:  []string{"super.users="},
			wantOutcome: Waits,
			want:        []string{"error    C lacks the super.users", "Set super.users=User:kafka;User:ops"},
			wantAbsent:  []string{"warning"},
		},
		{
			name:        "no file has super users",
			broker:      []string{"super.users="},
			controller:  []string{"super.users="},
			kraft:       []string{"super.users="},
			wantOutcome: Waits,
			want:        []string{"C lacks the super.users"},
			wantAbsent:  []string{"K lacks"},
		},
		{
			name:        "KRaft broker has no super users",
			kraft:       []string{"super.users="},
			wantOutcome: Breaks,
			want:        []string{"error    K lacks the super.users"},
		},
		{
			name:        "controller has different super users",
			controller:  []string{"super.users=User:kafka;User:c"},
			wantOutcome: GoesThrough,
			want: []string{
				"lacks User:ops",
				"Set super.users=User:c;User:kafka;User:ops",
				"B gives neither",
				"User:c",
			},
		},
		{
			name:        "super users separated by commas in every file",
			broker:      commas,
			controller:  commas,
			kraft:       commas,
			wantOutcome: Waits,
			want:        []string{"error    C lacks the super.users", "commas between", "semicolons"},
			wantAbsent:  []string{"Set super.users="},
		},
		{
			name:        "comma between additional super users",
			controller:  []string{"super.users=User:kafka;User:ops;User:a,User:b"},
			wantOutcome: GoesThrough,
			want:        []string{"warning  C has commas"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "comma within a certificate name",
			controller:  []string{"super.users=User:kafka;User:ops;User:CN=a,OU=b"},
			wantOutcome: GoesThrough,
			want:        []string{"User:CN=a,OU=b"},
			wantAbsent:  []string{"commas"},
		},
		{
			name:        "only the controller allows everyone",
			controller:  []string{"allow.everyone.if.no.acl.found=True"},
			wantOutcome: LosesACLs,
			want:        []string{"error    C has allow.everyone"},
		},
		{
			name:        "only the hybrid broker allows everyone",
			broker:      []string{"allow.everyone.if.no.acl.found=true"},
			wantOutcome: GoesThrough,
			want:        []string{"C differs", "K differs", "Set allow.everyone.if.no.acl.found=true"},
		},
	})
}

func TestCheckInterpretsValuesLikeKafka(t *testing.T) {
	const mappingRules = "ssl.principal.mapping.rules"
	sameRules := []string{mappingRules + "=RULE:^CN=(.*),OU=a$/$1/,DEFAULT"}
	tlsController := []string{
		protocolMapSetting + "=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_SSL",
		"ssl.keystore.location=k",
	}
	runFileCases(t, []fileCase{
		{
			name:        "rebalance interval is ignored while rebalancing is off",
			broker:      []string{rebalanceSetting + "=false", "leader.imbalance.check.interval.seconds=5"},
			controller:  []string{rebalanceSetting + "=false"},
			wantOutcome: GoesThrough,
			want:        []string{"goes through"},
			wantAbsent:  []string{"warning"},
		},
		{
			name:        "different token secret is not printed",
			broker:      []string{"delegation.token.master.key=hush"},
			controller:  []string{tokenKeySetting + "=psst"},
			kraft:       []string{tokenKeySetting + "=hush"},
			wantOutcome: GoesThrough,
			want:        []string{"is not that of the brokers"},
			wantAbsent:  []string{"hush", "psst", "K differs"},
		},
		{
			name:        "quoted boolean",
			controller:  []string{`delete.topic.enable="true"`},
			wantOutcome: Waits,
			want:        []string{"error    C has settings", "Remove the quotes"},
		},
		{
			name:        "invalid boolean",
			controller:  []string{"delete.topic.enable=no"},
			wantOutcome: Waits,
			want:        []string{"error    C has settings", `delete.topic.enable is "no", not true or false`},
			wantAbsent:  []string{"C differs"},
		},
		{
			name:        "comment after a number",
			broker:      []string{"num.partitions=1 # same"},
			wantOutcome: Waits,
			want:        []string{"error    B has settings", "not a number"},
			wantAbsent:  []string{"Set num.partitions"},
		},
		{
			name:        "misspelled authorizer class",
			controller:  []string{"authorizer.class.name=org.apache.kafka.StandardAuthorizer"},
			wantOutcome: Waits,
			want:        []string{"error    C has settings", "Kafka has no class", "=" + standardAuthorizer},
		},
		{
			name:        "third-party authorizer",
			controller:  []string{"authorizer.class.name=com.example.Authorizer"},
			wantOutcome: GoesThrough,
			want:        []string{"warning  C has an authorizer that is not Kafka's own"},
		},
		{
			name:        "super user without a principal type",
			controller:  []string{"super.users=User:kafka;User:ops;admin"},
			wantOutcome: Waits,
			want:        []string{"error    C has settings", "not names such as User:kafka"},
		},
		{
			name:        "spaces between mapping rules",
			broker:      []string{mappingRules + "=RULE:^CN=(.*),OU=a$/$1/, DEFAULT"},
			controller:  sameRules,
			kraft:       sameRules,
			wantOutcome: GoesThrough,
			want:        []string{"goes through"},
			wantAbsent:  []string{"warning"},
		},
		{
			name:        "KRaft broker lacks a listener's mapping rules",
			broker:      []string{"listener.name.plaintext." + sameRules[0]},
			kraft:       []string{"listeners=PLAINTEXT://:1"},
			wantOutcome: GoesThrough,
			want:        []string{"K differs", "Set listener.name.plaintext." + mappingRules},
			wantAbsent:  []string{"C differs"},
		},
		{
			name:        "both brokers have a listener's mapping rules",
			broker:      []string{"listeners=PLAINTEXT://:1", "listener.name.plaintext." + sameRules[0]},
			kraft:       []string{"listeners=PLAINTEXT://:1", "listener.name.plaintext." + sameRules[0]},
			wantOutcome: GoesThrough,
			want:        []string{"goes through"},
			wantAbsent:  []string{"warning"},
		},
		{
			name:        "controller listener has different protocols",
			controller:  tlsController,
			kraft:       tlsController,
			wantOutcome: Waits,
			want:        []string{"error    B has settings", "CONTROLLER is SASL_PLAINTEXT there, and SASL_SSL in C"},
			wantAbsent:  []string{"K has"},
		},
		{
			name:        "logins can't be checked",
			broker:      tlsController,
			controller:  tlsController,
			kraft:       tlsController,
			wantOutcome: GoesThrough,
			want:        []string{"Not checked: whether the KRaft controllers and the brokers accept"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "placeholder can't be checked",
			controller:  []string{"num.partitions=${N}"},
			wantOutcome: GoesThrough,
			want:        []string{"Not checked: num.partitions in C"},
			wantAbsent:  []string{"warning"},
		},
	})
}

package migrate

import (
	"crypto/x509/pkix"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/config"
	"kstate/internal/testkit/testcert"
	"kstate/internal/testkit/texttest"
)

// These tests check that Check finds TLS, SASL and ACL settings that would keep the nodes from connecting to
// each other or to ZooKeeper. They start from two files that agree (see config_helpers_test.go): B for a
// broker, and C for a KRaft controller. Both have super.users=User:kafka;User:ops. The controller reaches
// the broker on the listener PLAINTEXT, and is reached on CONTROLLER.
//
// If a node can't connect to the controllers, the migration never begins: the outcome is Waits. If the
// controller can't connect to the brokers, it takes over and the cluster fails later: the outcome is Breaks.
// GoesThrough means that the migration succeeds, although the report may name conditions.

type connectionCase struct {
	name string

	// These name=value lines change the two files. "name=" unsets a config.
	both       []string
	broker     []string // for B only
	controller []string // for C only

	znodes []string // "PATH DATA" to add to a healthy cluster

	wantOutcome Outcome
	want        []string // phrases of the report, in order
	wantAbsent  []string
}

func runConnectionCases(t *testing.T, tests []connectionCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			broker := configFile("B", with(hybridFile, slices.Concat(tt.both, tt.broker)...))
			controller := configFile("C", with(controllerFile, slices.Concat(tt.both, tt.controller)...))

			report := reportOn(t, []Process{broker, controller}, tt.znodes...)

			if report.Outcome != tt.wantOutcome {
				t.Errorf("outcome = %s, want %s", report.Outcome, tt.wantOutcome)
			}
			text := reportText(t, report)
			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}

// The beginnings of the report's errors about a connection.
const (
	errorInB = "error    B keeps the nodes from talking to each other"
	errorInC = "error    C keeps the nodes from talking to each other"
)

const (
	secretPassword   = "hush" // which no report may show
	clusterActionACL = `/kafka-acl/Cluster/kafka-cluster {"version":1,"acls":[{"principal":"User:c","permissionType":"Allow","operation":"ClusterAction","host":"*"}]}`
)

func TestCheckFindsTLSProblems(t *testing.T) {
	const (
		extraSuperUserC = "super.users=User:kafka;User:ops;User:c"
		mapCtlToKafka   = `ssl.principal.mapping.rules=RULE:^CN=ctl$/kafka/`

		onlyIfUserIsAccepted = "would succeed only if the brokers accept the controllers' user"
		brokerRejectsUserC   = "warning  B gives neither super.users nor ClusterAction to a super user of the controllers: User:c"
	)
	mutualTLS := []string{
		protocolMapSetting + "=PLAINTEXT:SSL,CONTROLLER:SSL",
		"ssl.keystore.location=k", // kstate can't read this, so it doesn't know the nodes' users
		"ssl.client.auth=required",
	}
	mutualTLSWithMapping := slices.Concat(mutualTLS, []string{mapCtlToKafka})

	// kstate can read this key store, whose user is CN=ctl.
	localKeyStore := []string{"ssl.keystore.type=PEM", "ssl.keystore.location=" + writeKeyStore(t, "ctl")}

	runConnectionCases(t, []connectionCase{
		{
			name:        "mutual TLS",
			both:        mutualTLS,
			wantOutcome: GoesThrough,
			want: []string{
				"The migration goes through if Kafka accepts these files.",
				"Not checked: whether the KRaft controllers and the brokers accept each other's logins",
			},
			wantAbsent: []string{"warning"},
		},
		{
			name:        "controller doesn't authenticate TLS clients",
			both:        mutualTLS,
			controller:  []string{"ssl.client.auth=none"},
			wantOutcome: Waits,
			want:        []string{errorInC, "every node is User:ANONYMOUS", "Set ssl.client.auth=required"},
		},
		{
			name:        "listener overrides ssl.client.auth",
			both:        mutualTLS,
			controller:  []string{"listener.name.controller.ssl.client.auth=none"},
			wantOutcome: Waits,
			want:        []string{"Set listener.name.controller.ssl.client.auth=required"},
		},
		{
			name:        "key store for the controller listener only",
			both:        mutualTLS,
			controller:  []string{"ssl.keystore.location=", "listener.name.controller.ssl.keystore.location=k"},
			wantOutcome: Breaks,
			want:        []string{"no key store for PLAINTEXT", "the brokers will never hear from it"},
		},
		{
			name:        "controller has no key store",
			both:        mutualTLS,
			controller:  []string{"ssl.keystore.location="},
			wantOutcome: Waits,
			want:        []string{"no key store for CONTROLLER"},
		},
		{
			name:        "controller has an extra super user",
			both:        mutualTLS,
			controller:  []string{extraSuperUserC},
			wantOutcome: GoesThrough,
			want:        []string{onlyIfUserIsAccepted, brokerRejectsUserC},
		},
		{
			name:        "extra super user has the ClusterAction ACL",
			both:        mutualTLS,
			controller:  []string{extraSuperUserC},
			znodes:      []string{clusterActionACL},
			wantOutcome: GoesThrough,
			want:        []string{"The migration goes through"},
			wantAbsent:  []string{"warning"},
		},
		{
			name:        "certificate in a local key store is not a super user",
			both:        mutualTLS,
			controller:  localKeyStore,
			wantOutcome: Waits,
			want:        []string{errorInC, "its super.users lack User:CN=ctl", "if its host has the same key store"},
		},
		{
			name:        "mapping rule makes the certificate a super user",
			both:        mutualTLSWithMapping,
			controller:  localKeyStore,
			wantOutcome: GoesThrough,
			want:        []string{"The migration goes through"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "local key store may belong to a broker",
			both:        mutualTLSWithMapping,
			controller:  append(localKeyStore, extraSuperUserC),
			wantOutcome: GoesThrough,
			want:        []string{onlyIfUserIsAccepted, brokerRejectsUserC},
		},
	})
}

func plainLogin(listener, user string) string {
	const format = `listener.name.%s.plain.sasl.jaas.config=Plain required username="%s" password="%s";`
	return fmt.Sprintf(format, listener, user, secretPassword)
}

func kerberosLogin(listener, principal string) string {
	const format = `listener.name.%s.gssapi.sasl.jaas.config=Krb5LoginModule required principal="%s";`
	return fmt.Sprintf(format, listener, principal)
}

func TestCheckFindsSASLProblems(t *testing.T) {
	const (
		kerberosService = "sasl.kerberos.service.name=kafka"
		saslListeners   = protocolMapSetting + "=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"
	)
	saslPlain := []string{
		saslListeners,
		"sasl.enabled.mechanisms=PLAIN",
		"sasl.mechanism.controller.protocol=PLAIN",
		"sasl.mechanism.inter.broker.protocol=PLAIN",
	}
	kerberos := []string{saslListeners} // GSSAPI is Kafka's default mechanism
	scram := []string{
		saslListeners,
		"sasl.enabled.mechanisms=SCRAM-SHA-256,GSSAPI",
		"sasl.mechanism.controller.protocol=SCRAM-SHA-256",
	}

	runConnectionCases(t, []connectionCase{
		{
			name:        "broker falls back to Kerberos",
			both:        saslPlain,
			broker:      []string{"sasl.mechanism.controller.protocol="},
			wantOutcome: Waits,
			want:        []string{errorInB, "sasl.mechanism.controller.protocol is GSSAPI, and C takes only PLAIN"},
		},
		{
			name:        "controller's PLAIN user is not a super user",
			both:        saslPlain,
			controller:  []string{plainLogin("plaintext", "ctl")},
			wantOutcome: Breaks,
			want:        []string{errorInB, "its super.users lack User:ctl", "Add User:ctl to super.users"},
			wantAbsent:  []string{secretPassword},
		},
		{
			name:        "ACL is not enough for a controller to vote",
			both:        saslPlain,
			controller:  []string{plainLogin("controller", "c")},
			znodes:      []string{clusterActionACL},
			wantOutcome: Waits,
			want:        []string{errorInC, "its super.users lack User:c, as whom C connects"},
		},
		{
			name:        "Kerberos principal is not a super user",
			both:        kerberos,
			controller:  []string{kerberosService, kerberosLogin("plaintext", "steward/c@X")},
			wantOutcome: Breaks,
			want:        []string{errorInB, "its super.users lack User:steward"},
		},
		{
			name:        "no Kerberos service name",
			both:        kerberos,
			controller:  []string{kerberosLogin("plaintext", "steward/c@X")},
			wantOutcome: Breaks,
			want:        []string{"no sasl.kerberos.service.name for PLAINTEXT"},
		},
		{
			name:        "Kerberos settings may be in a JAAS file",
			both:        kerberos,
			wantOutcome: GoesThrough,
			want:        []string{"The migration goes through"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "SCRAM between controllers",
			both:        scram,
			wantOutcome: Waits,
			want:        []string{"KAFKA-15513"},
		},
	})
}

func TestCheckFindsZooKeeperConnectionProblems(t *testing.T) {
	zooKeeperTLS := []string{
		zooKeeperTLSSetting + "=true",
		zooKeeperSocketSetting + "=" + nettySocket,
		"zookeeper.ssl.truststore.location=t",
		"zookeeper.ssl.truststore.password=" + secretPassword,
	}

	runConnectionCases(t, []connectionCase{
		{
			name:        "TLS to ZooKeeper",
			both:        zooKeeperTLS,
			wantOutcome: GoesThrough,
			want:        []string{"The migration goes through"},
			wantAbsent:  []string{"warning", "error"},
		},
		{
			name:        "controller lacks Netty for TLS to ZooKeeper",
			both:        zooKeeperTLS,
			controller:  []string{zooKeeperSocketSetting + "="},
			wantOutcome: Waits,
			want:        []string{"missing: zookeeper.clientCnxnSocket"},
		},
		{
			name:        "Netty may be set by a system property",
			both:        []string{zooKeeperTLSSetting + "=true"},
			wantOutcome: GoesThrough,
			want:        []string{"The migration goes through"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "only the broker uses TLS to ZooKeeper",
			broker:      zooKeeperTLS,
			wantOutcome: GoesThrough,
			want: []string{
				"only if the controllers can connect",
				"Give it these lines",
				"ClientCnxnSocketNetty",
				"truststore.location=t",
			},
			wantAbsent: []string{secretPassword},
		},
		{
			name:        "only the broker protects its znodes",
			broker:      []string{"zookeeper.set.acl=true"},
			wantOutcome: LosesACLs,
			want:        []string{"error    C lacks zookeeper.set.acl", "Set zookeeper.set.acl=true"},
		},
		{
			name:        "both protect their znodes",
			both:        []string{"zookeeper.set.acl=true"},
			wantOutcome: GoesThrough,
			want:        []string{"The migration goes through", "the brokers' ZooKeeper login"},
		},
	})
}

func TestCheckFindsAnonymousNodesAndMissingRole(t *testing.T) {
	runConnectionCases(t, []connectionCase{
		{
			name:        "no authentication at all",
			both:        []string{protocolMapSetting + "=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"},
			wantOutcome: Waits,
			want:        []string{"its super.users lack User:ANONYMOUS"},
		},
		{
			name:        "controller has no process.roles",
			controller:  []string{rolesSetting + "="},
			wantOutcome: Waits,
			want:        []string{"Set process.roles=controller"},
			wantAbsent:  []string{"inter-broker"},
		},
	})
}

// writeKeyStore writes a PEM file with a key and a certificate, and returns its path.
func writeKeyStore(t *testing.T, commonName string) string {
	t.Helper()
	cert, key := testcert.NewAuthority(t).Issue(t, pkix.Name{CommonName: commonName}, "localhost")
	path := filepath.Join(t.TempDir(), "ctl.pem")
	if err := os.WriteFile(path, []byte(key+cert), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// A container image may add settings, such as a key store, that kstate doesn't see.
func TestCheckToleratesMissingKeyStoreInIncompleteFile(t *testing.T) {
	const tlsListeners = protocolMapSetting + "=PLAINTEXT:SSL,CONTROLLER:SSL"
	broker := configFile("B", with(hybridFile, tlsListeners))
	controller := configFile("C", with(controllerFile, tlsListeners))
	controller.mayBeIncomplete = true

	report := reportOn(t, []Process{broker, controller})

	if report.Outcome != GoesThrough {
		t.Errorf("outcome = %s, want %s:\n%s", report.Outcome, GoesThrough, reportText(t, report))
	}
	if report.uncheckedLogins == "" {
		t.Errorf("the report doesn't say that logins are unchecked:\n%s", reportText(t, report))
	}
}

// If the two name different inter-broker listeners, the fault is the controller's.
func TestCheckTrustsBrokersListenerOverControllers(t *testing.T) {
	brokerSettings := new(config.Broker).With("the tree", config.ListenerName, "PLAINTEXT")
	snapshot := healthyClusterWith(t).With(brokerSettings)
	controller := configFile("C", with(controllerFile, config.ListenerName+"=CONTROLLER"))

	text := reportText(t, Check(snapshot, Inputs{Processes: []Process{controller}}))

	checkContains(t, text, "C expects an inter-broker listener")
	checkAbsent(t, text, "lacks the inter-broker")
}

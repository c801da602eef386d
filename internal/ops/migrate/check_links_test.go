package migrate

import (
	"bytes"
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/testkit/testcert"
)

func TestTheNodesCanTalkToEachOther(t *testing.T) {
	const jaas = ".plain.sasl.jaas.config=Plain required username=\"ctl\" password=\"hush\";"
	const clusterAction = `/kafka-acl/Cluster/kafka-cluster {"version":1,"acls":[{"principal":"User:c","permissionType":"Allow","operation":"ClusterAction","host":"*"}]}`
	tls := []string{protocolMapSetting + "=PLAINTEXT:SSL,CONTROLLER:SSL", "ssl.keystore.location=k", "ssl.client.auth=required"}
	sasl := []string{protocolMapSetting + "=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT", "sasl.enabled.mechanisms=PLAIN",
		"sasl.mechanism.controller.protocol=PLAIN", "sasl.mechanism.inter.broker.protocol=PLAIN"}
	const krb = ".gssapi.sasl.jaas.config=Krb5LoginModule required principal=\"steward/c@X\";"
	const service = "sasl.kerberos.service.name=kafka"
	kerberos := []string{protocolMapSetting + "=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"}
	scram := []string{kerberos[0], "sasl.enabled.mechanisms=SCRAM-SHA-256,GSSAPI", "sasl.mechanism.controller.protocol=SCRAM-SHA-256"}
	zooKeeperTLS := []string{zooKeeperTLSSetting + "=true", zooKeeperSocketSetting + "=" + nettySocket, "zookeeper.ssl.truststore.location=t", "zookeeper.ssl.truststore.password=hush"}
	cert, key := testcert.NewAuthority(t).Issue(t, pkix.Name{CommonName: "ctl"}, "localhost")
	file := filepath.Join(t.TempDir(), "ctl.pem")
	if err := os.WriteFile(file, []byte(key+cert), 0o600); err != nil {
		t.Fatal(err)
	}
	store := []string{"ssl.keystore.type=PEM", "ssl.keystore.location=" + file}
	for name, c := range map[string]struct {
		both, broker, controller, znodes []string
		outcome                          Outcome
		want                             string
	}{
		"mutual TLS": {both: tls, outcome: GoesThrough, want: "goes through. Not checked: whether the KRaft controllers and|not:|warning"},
		"no client authentication": {both: tls, controller: []string{"ssl.client.auth=none"}, outcome: Waits,
			want: "error    C keeps|User:ANONYMOUS|Set ssl.client.auth=required"},
		"a key store for one listener": {both: tls, controller: []string{"ssl.keystore.location=", "listener.name.controller.ssl.keystore.location=k"},
			outcome: Breaks, want: "no key store for PLAINTEXT|never hear from it"},
		"no key store":           {both: tls, controller: []string{"ssl.keystore.location="}, outcome: Waits, want: "no key store for CONTROLLER"},
		"a user of its own":      {both: tls, controller: []string{"super.users=User:kafka;User:ops;User:c"}, outcome: GoesThrough, want: "only if|warning  B gives neither|User:c"},
		"the same, with its ACL": {both: tls, controller: []string{"super.users=User:kafka;User:ops;User:c"}, znodes: []string{clusterAction}, outcome: GoesThrough, want: "goes through|not:|warning"},
		"no login at all":        {both: []string{protocolMapSetting + "=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"}, outcome: Waits, want: "lack User:ANONYMOUS"},
		"Kerberos by default":    {both: sasl, broker: []string{"sasl.mechanism.controller.protocol="}, outcome: Waits, want: "error    B keeps|is GSSAPI, and C takes only PLAIN"},
		"a known user": {both: sasl, controller: []string{"listener.name.plaintext" + jaas}, outcome: Breaks,
			want: "error    B keeps|lack User:ctl|Add User:ctl|not:|hush"},
		"an ACL does not let a controller vote": {both: sasl, controller: []string{"listener.name.controller" + strings.Replace(jaas, "ctl", "c", 1)},
			znodes: []string{clusterAction}, outcome: Waits, want: "error    C keeps|lack User:c,"},
		"a key store that is here":       {both: tls, controller: store, outcome: Waits, want: "error    C keeps|lack User:CN=ctl|if its host has the same"},
		"and a rule for its name":        {both: append(tls, `ssl.principal.mapping.rules=RULE:^CN=ctl$/kafka/`), controller: store, outcome: GoesThrough, want: "goes through|not:|error"},
		"a Kerberos principal":           {both: kerberos, controller: []string{service, "listener.name.plaintext" + krb}, outcome: Breaks, want: "error    B keeps|lack User:steward"},
		"no service name":                {both: kerberos, controller: []string{"listener.name.plaintext" + krb}, outcome: Breaks, want: "no sasl.kerberos.service.name for PLAINTEXT"},
		"a JAAS file may have it":        {both: kerberos, outcome: GoesThrough, want: "goes through|not:|error"},
		"SCRAM between controllers":      {both: scram, outcome: Waits, want: "KAFKA-15513"},
		"TLS to ZooKeeper":               {both: zooKeeperTLS, outcome: GoesThrough, want: "goes through|not:|warning|error"},
		"without Netty":                  {both: zooKeeperTLS, controller: []string{zooKeeperSocketSetting + "="}, outcome: Waits, want: "missing: zookeeper.clientCnxnSocket"},
		"Netty may be a system property": {both: zooKeeperTLS[:1], outcome: GoesThrough, want: "goes through|not:|error"},
		"without any of it":              {broker: zooKeeperTLS, outcome: GoesThrough, want: "only if the controllers can connect|Give it these lines|Netty|truststore.location=t|not:|hush"},
		"a listener's own ssl.client.auth": {both: tls, controller: []string{"listener.name.controller.ssl.client.auth=none"}, outcome: Waits,
			want: "Set listener.name.controller.ssl.client.auth=required"},
		"the key store here may be a broker's": {both: append(tls, `ssl.principal.mapping.rules=RULE:^CN=ctl$/kafka/`),
			controller: append(store, "super.users=User:kafka;User:ops;User:c"), outcome: GoesThrough, want: "only if|warning  B gives neither|User:c"},
		"no role":          {controller: []string{rolesSetting + "="}, outcome: Waits, want: "Set process.roles=controller|not:|inter-broker"},
		"open znodes":      {broker: []string{"zookeeper.set.acl=true"}, outcome: LosesACLs, want: "error    C lacks zookeeper.set.acl|Set zookeeper.set.acl=true"},
		"protected znodes": {both: []string{"zookeeper.set.acl=true"}, outcome: GoesThrough, want: "goes through|the brokers' ZooKeeper login"},
	} {
		t.Run(name, func(t *testing.T) {
			broker := fileOf("B", with(with(hybridFile, c.both...), c.broker...))
			controller := fileOf("C", with(with(controllerFile, c.both...), c.controller...))
			r := compared(t, false, []Process{broker, controller}, c.znodes...)
			if r.Outcome != c.outcome {
				t.Errorf("outcome %s, want %s", r.Outcome, c.outcome)
			}
			inOrder(t, reportText(t, r), c.want)
		})
	}
}

func TestABrokersTwoFilesAreComparedWhole(t *testing.T) {
	for _, c := range []struct{ old, kraft, want string }{
		{"log.retention.hours=-1", "", "error    K changes|log.retention.hours is 168 there, and -1 in B"},
		{"log.retention.hours=48", "", "warning  K differs|not:|error"},
		{"log.retention.ms=1000000000", "", "error    K changes"},
		{"log.cleanup.policy=compact", "", "error    K changes"},
		{"log.retention.bytes=-1", "log.retention.bytes=9", "error    K changes"},
		{"log.dirs=/a,/b", "log.dirs=/a", "error    K changes|log.dirs"},
		{"log.dir=/a", "log.dirs=/a", "goes through|not:|warning|error"},
		{"message.max.bytes=5", "", "change how|warning  K differs|message.max.bytes is not set there, and 5 in B"},
		{"my.plugin.password=hush", "my.plugin.password=psst", "my.plugin.password is not as in B|not:|hush|psst"},
		{"zookeeper.session.timeout.ms=1", "broker.session.timeout.ms=1", "goes through|not:|warning|error"},
		{"log.dirs=/a/", "log.dirs=/a", "goes through|not:|warning|error"},
		{"", "log.retention.ms=604800000", "goes through|not:|warning|error"},
		{"log.dirs=/a", "node.id=2", "Not checked: whether K keeps|not:|warning|error"},
		{"log.retention.hours=-1", "node.id=7", "error    K changes|log.retention.hours|has no such broker"},
		{"num.io.threads=8", "inter.broker.listener.name=PLAINTEXT", "goes through|kafka-storage.sh info|not:|warning|error"},
		{"", rolesSetting + "=", "Set process.roles=broker|not:|zookeeper.connect"},
		{"", "kraft.mode=true", "goes through|not:|warning|error"},
		{"", "my.plugin.mode=true", "my.plugin.mode is not as in B|not:|secret"},
		{"", "zookeeper.connect=zk:2181", "goes through|not:|error"},
		{votersSetting + "=3000@a:2,3001@b:1,3002@c:1", "", "only if the nodes reach|B looks for a controller at another port: 3000@a:2"},
	} {
		inOrder(t, reportText(t, compared(t, false, files(with(hybridFile, c.old), controllerFile, with(kraftFile, c.kraft)))), c.want)
	}
}

func TestAListenerKeepsItsProtocol(t *testing.T) {
	const both = listenersSetting + "=PLAINTEXT://:1,CLIENT://:2"
	mapped := func(protocol string) string {
		return protocolMapSetting + "=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SSL,CLIENT:" + protocol
	}
	hybrid := fileOf("B", with(hybridFile, both, mapped("SASL_PLAINTEXT")))
	running := Process{Name: "Broker 1", Settings: with(hybridFile, both, mapped("SASL_SSL"))}
	for want, list := range map[string][]Process{
		"error    K changes the security protocol|CLIENT is PLAINTEXT there, and SASL_PLAINTEXT in B": {hybrid, fileOf("K", with(kraftFile, both, mapped("PLAINTEXT")))},
		"error    B changes the security protocol|SASL_SSL in Broker 1":                               {hybrid, running},
		"PLAINTEXT is SSL there, and SASL_PLAINTEXT in its registration":                              {fileOf("B", with(hybridFile, both, strings.Replace(mapped("SSL"), ":SASL_PLAINTEXT", ":SSL", 1)))},
		"goes through|not:|security protocol of":                                                      {hybrid, fileOf("K", with(kraftFile, both, mapped("sasl_plaintext")))},
	} {
		inOrder(t, reportText(t, compared(t, false, list)), want)
	}
}

func TestKRaftNeedsNoControlPlaneListener(t *testing.T) {
	old := with(hybridFile, listenersSetting+"=PLAINTEXT://:1,CONTROLLER://:2", controlPlaneSetting+"=CONTROLLER")
	inOrder(t, reportText(t, compared(t, false, files(old, controllerFile, with(kraftFile, listenersSetting+"=PLAINTEXT://:1")))), "goes through|not:|listeners is")
}

func TestAnImageMayAddTheKeyStore(t *testing.T) {
	const tls = protocolMapSetting + "=PLAINTEXT:SSL,CONTROLLER:SSL"
	controller := fileOf("C", with(controllerFile, tls))
	controller.mayBeIncomplete = true
	if r := compared(t, false, []Process{fileOf("B", with(hybridFile, tls)), controller}); r.Outcome != GoesThrough || r.uncheckedLogins == "" {
		t.Error(reportText(t, r))
	}
}

func TestTheBrokersOwnListenerWinsOverAControllers(t *testing.T) {
	f, err := state.ReadSnapshot(bytes.NewReader(changed(t)))
	if err != nil {
		t.Fatal(err)
	}
	f = f.With(new(config.Broker).With("the tree", config.ListenerName, "PLAINTEXT"))
	controller := fileOf("C", with(controllerFile, config.ListenerName+"=CONTROLLER"))
	inOrder(t, reportText(t, Check(f, Inputs{Processes: []Process{controller}})), "C expects an inter-broker listener|not:|lacks the inter-broker")
}

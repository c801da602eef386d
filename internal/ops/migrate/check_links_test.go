package migrate

import (
	"bytes"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

func TestTheNodesCanTalkToEachOther(t *testing.T) {
	const jaas = ".plain.sasl.jaas.config=Plain required username=\"ctl\" password=\"hush\";"
	const clusterAction = `/kafka-acl/Cluster/kafka-cluster {"version":1,"acls":[{"principal":"User:c","permissionType":"Allow","operation":"ClusterAction","host":"*"}]}`
	tls := []string{protocolMapSetting + "=PLAINTEXT:SSL,CONTROLLER:SSL", "ssl.keystore.location=k", "ssl.client.auth=required"}
	sasl := []string{protocolMapSetting + "=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT", "sasl.enabled.mechanisms=PLAIN",
		"sasl.mechanism.controller.protocol=PLAIN", "sasl.mechanism.inter.broker.protocol=PLAIN"}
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
		{"", "zookeeper.connect=zk:2181", "goes through|not:|error"},
		{votersSetting + "=3000@a:2,3001@b:1,3002@c:1", "", "only if the nodes reach|B looks for a controller at another port: 3000@a:2"},
	} {
		inOrder(t, reportText(t, compared(t, false, files(with(hybridFile, c.old), controllerFile, with(kraftFile, c.kraft)))), c.want)
	}
}

func TestAnImageMayAddTheKeyStore(t *testing.T) {
	const tls = protocolMapSetting + "=PLAINTEXT:SSL,CONTROLLER:SSL"
	controller := fileOf("C", with(controllerFile, tls))
	controller.partial = true
	if r := compared(t, false, []Process{fileOf("B", with(hybridFile, tls)), controller}); r.Outcome != GoesThrough || r.untried == "" {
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

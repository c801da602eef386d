package cli

import (
	"archive/zip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// On each kind of secured cluster, kstate reads, asks, changes and controls with the files that Kafka has.
func TestRealLogins(t *testing.T) {
	for _, kind := range []struct {
		name  string
		setUp func(*securedSetup)
	}{
		{"digest", func(s *securedSetup) { s.digest() }},
		{"required", (*securedSetup).required},
		{"keytab", (*securedSetup).kerberos},
		{"ticket", (*securedSetup).ticket},
		{"jks", func(s *securedSetup) { s.certificates("JKS", false) }},
		{"old-pkcs12", func(s *securedSetup) { s.certificates("PKCS12", true) }},
		{"providers", (*securedSetup).providers},
		{"scram", (*securedSetup).scram},
		{"pem", (*securedSetup).encryptedPEM},
	} {
		t.Run(kind.name, func(t *testing.T) {
			s := newSecuredSetup(t, realkafka.Versions[0])
			kind.setUp(s)
			c := s.start()
			s.operate(c)
			s.control(c)
		})
	}
}

// run runs a command with the operator's flags. It must succeed without a word on standard error.
func (s *securedSetup) run(c *realkafka.SecuredCluster, inOut string, args ...string) {
	s.t.Helper()
	r := Kstate(s.t, slices.Concat(args, []string{"--properties", c.Properties}, s.flags)...)
	r.Check(s.t, exitOK, inOut, "")
	if strings.Contains(r.Err, "log in") || strings.Contains(r.Err, "cannot authenticate") {
		s.t.Errorf("%s: %s", args, r.Err)
	}
	s.keptSecret(args[0], r.Out+r.Err)
}

func (s *securedSetup) keptSecret(where, text string) {
	s.t.Helper()
	if strings.Contains(text, loginSecret) {
		s.t.Errorf("the password is in %s", where)
	}
}

// keptSecretIn looks into a file, or into each file of an archive.
func (s *securedSetup) keptSecretIn(name string) {
	s.t.Helper()
	data, err := os.ReadFile(name)
	if archive, notZip := zip.OpenReader(name); notZip == nil {
		defer archive.Close()
		for _, f := range archive.File {
			var part []byte
			if in, failed := f.Open(); failed == nil {
				part, err = io.ReadAll(in)
			}
			data = append(data, part...)
		}
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.keptSecret(name, string(data))
}

func (s *securedSetup) createTopic(c *realkafka.SecuredCluster, name string) {
	s.t.Helper()
	s.tool("org.apache.kafka.tools.TopicCommand", "--bootstrap-server", c.Bootstrap, "--command-config", s.clientFile(), "--create", "--topic", name, "--replica-assignment", "1")
	s.awaitReplica(c, name)
}

func (s *securedSetup) awaitReplica(c *realkafka.SecuredCluster, topic string) {
	s.t.Helper()
	Await(s.t, "the broker has "+topic, func() bool { _, err := os.Stat(filepath.Join(c.DataDir, topic+"-0")); return err == nil })
}

// sameACLs holds a topic's lists against those of the topic that Kafka has made, unless ZooKeeper
// doesn't serve the test.
func (s *securedSetup) sameACLs(c *realkafka.SecuredCluster, topic string) {
	s.t.Helper()
	if s.ZooKeeper["sessionRequireClientSASLAuth"] != "" {
		return
	}
	conn := realkafka.Dial(s.t, c.ZooKeepers[0].Addr)
	for _, path := range []string{"/kafka/config/topics/%", "/kafka/brokers/topics/%", "/kafka/brokers/topics/%/partitions/0/state"} {
		ours, _, err := conn.GetACL(strings.Replace(path, "%", topic, 1))
		theirs, _, _ := conn.GetACL(strings.Replace(path, "%", "proof", 1))
		if err != nil || len(ours) != len(theirs) || slices.ContainsFunc(ours, func(a zk.ACL) bool { return !slices.Contains(theirs, a) }) {
			s.t.Errorf("%s of %s: %v, %v; Kafka makes %v", path, topic, ours, err, theirs)
		}
	}
}

func (s *securedSetup) operate(c *realkafka.SecuredCluster) {
	s.createTopic(c, "proof")
	s.run(c, "healthy", "check")
	s.run(c, "healthy", "check", "--command-config", s.clientFile())
	if s.client["sasl.jaas.config"] != "" || s.kdc == nil { // or else the operator lacks the broker's login
		s.run(c, "healthy", "check", "--ask-brokers")
	}
	s.run(c, `"1": "zookeeper"`, "migrate", "status", "--json", "--bootstrap-server", c.Bootstrap, "--command-config", s.clientFile())
	log, tree, bundle := filepath.Join(s.dir, "audit.log"), filepath.Join(s.dir, "tree.json"), filepath.Join(s.dir, "bundle.zip")
	s.run(c, "written", "topics", "create", "--topic", "made", "--replica-assignment", "1", "--yes", "--audit-log", log)
	s.awaitReplica(c, "made")
	s.sameACLs(c, "made")
	s.run(c, "written", "topics", "delete", "--topic", "made", "--yes", "--audit-log", log)
	s.run(c, "", "export", "--out", tree)
	s.run(c, "", "bundle", "--out", bundle)
	for _, name := range []string{log, tree, bundle} {
		s.keptSecretIn(name)
	}
}

// control has logins in all directions: Kafka's tool and the broker to kstate, and kstate to the broker.
func (s *securedSetup) control(c *realkafka.SecuredCluster) {
	journal := filepath.Join(s.dir, "control.journal")
	args := []string{"--take-over", "--id", "1000", "--properties", c.Properties, "--listener", s.Protocol + "://localhost:0", "--journal", journal}
	if s.brokerJAAS != "" {
		args = append(args, "--jaas", s.brokerJAAS)
	}
	controller := StartControl(s.t, args...)
	controller.Says("is the controller")
	c.AwaitBrokerLog("from controller 1000")
	s.createTopic(c, "served")
	s.sameACLs(c, "served")
	c.TermBroker()
	c.AwaitBrokerLog("Controlled shutdown request returned successfully")
	controller.Cancel()
	if code := controller.End(); code != exitOK {
		s.t.Errorf("exit code %d: %s", code, controller.Errs.String())
	}
	s.keptSecret("what control says", controller.Errs.String())
	replayed := Kstate(s.t, "replay", journal, "--json")
	replayed.Check(s.t, exitOK, "served", "")
	s.keptSecret("the journal", replayed.Out)
}

// kafkaTree gives a ZooKeeper without brokers what kstate takes for a cluster.
func kafkaTree(t *testing.T, c *realkafka.SecuredCluster) {
	conn := realkafka.Dial(t, c.ZooKeepers[0].Addr)
	for _, path := range []string{"", model.BrokersPath, model.BrokerIDsPath, model.TopicsPath, model.TopicPath("there")} {
		if _, err := conn.Create("/kafka"+path, []byte(`{"version":1,"partitions":{"0":[1]}}`), 0, zk.WorldACL(zk.PermAll)); err != nil {
			t.Fatal(err)
		}
	}
}

// refused tries a login that can't work. Asked for, it is an error; from KAFKA_OPTS, a warning.
func (s *securedSetup) refused(c *realkafka.SecuredCluster, login string, says ...string) Output {
	s.t.Helper()
	file := s.jaas("tried.jaas", "Client", login)
	asked := Kstate(s.t, "topics", "list", "--zookeeper", c.Connect, "--jaas", file)
	s.t.Setenv("KAFKA_OPTS", JaasOption+file)
	unasked := Kstate(s.t, "topics", "list", "--zookeeper", c.Connect)
	for _, text := range append(says, "section Client of "+file) {
		asked.Check(s.t, exitUnknown, "", text)
		unasked.Check(s.t, exitOK, "there", text)
	}
	s.keptSecret("an error", asked.Err+unasked.Err)
	return asked
}

// ZooKeeper 3.5 refuses by closing the connection, 3.8 with a code.
func TestRealDigestLoginsThatFail(t *testing.T) {
	for _, version := range []string{realkafka.Versions[0], realkafka.Versions[len(realkafka.Versions)-1]} {
		t.Run(version, func(t *testing.T) {
			s := newSecuredSetup(t, version)
			s.digest()
			s.ZooKeeperOptions = append(s.ZooKeeperOptions, "-Dfile.encoding=UTF-8")
			c := realkafka.StartSecured(t, s.jars, s.Security)
			kafkaTree(t, c)
			if r := Kstate(t, "topics", "list", "--zookeeper", c.Connect, "--jaas", s.jaas("ann.jaas", "Client", ByPassword(DigestModule, "ann", "päss"))); r.Code != exitOK || r.Err != "" {
				t.Errorf("a password that is not ASCII: %+v", r)
			}
			s.refused(c, ByPassword(DigestModule, "kafka", loginSecret+"x"), "as kafka with DIGEST-MD5", "the password is wrong")
			kdc := realkafka.StartKDC(t)
			kdc.AddPrincipal("zookeeper/localhost")
			t.Setenv("KRB5_CONFIG", kdc.Config)
			s.refused(c, byKeytab("ann", kdc.AddPrincipal("ann")), "the server wants DIGEST-MD5")
		})
	}
}

func TestRealKerberosLoginsThatFail(t *testing.T) {
	s := newSecuredSetup(t, realkafka.Versions[0])
	s.kerberos()
	cache := s.useCache()
	c := realkafka.StartSecured(t, s.jars, s.Security)
	kafkaTree(t, c)
	works := func(what, address, login string) {
		t.Helper()
		if r := Kstate(t, "topics", "list", "--zookeeper", address, "--jaas", s.jaas("works.jaas", "Client", login)); r.Code != exitOK || r.Err != "" {
			t.Errorf("%s: %+v", what, r)
		}
	}
	broker, cached := byKeytab("kafka/localhost", s.keytab), KerberosModule+" useTicketCache=true"
	works("by IP address", c.ZooKeepers[0].Addr+"/kafka", broker)
	works("an empty cache and a keytab", c.Connect, broker+" useTicketCache=true")
	s.refused(c, ByPassword(DigestModule, "kafka", loginSecret), "probably wants Kerberos")

	keytab := s.kdc.AddPrincipal("ann")
	s.kdc.Run("kadmin.local", "change_password", "-pw", loginSecret, "ann")
	s.refused(c, byKeytab("ann", keytab), "as ann@KSTATE.TEST with the keytab "+keytab, "the keytab is out of date")
	s.kdc.Run("kadmin.local", "ktadd", "-norandkey", "-k", keytab, "ann")
	works("a keytab with an old key and a new one", c.Connect, byKeytab("ann", keytab))

	s.kdc.Run("kinit", "-c", cache, "-l", "1s", "-k", "-t", keytab, "ann")
	time.Sleep(2 * time.Second)
	advice := regexp.MustCompile(`Run: (kinit .*)`).FindStringSubmatch(s.refused(c, cached, "as ann@KSTATE.TEST with the ticket cache", "the ticket expired").Err)
	s.kdc.Run("sh", "-c", "echo "+loginSecret+" | "+advice[1])
	works("after the advised kinit", c.Connect, cached)

	Kstate(t, "control", "--headless", "--zookeeper", c.Connect, "--jaas", s.brokerJAAS, "--listener", "SASL_PLAINTEXT://other:0",
		"--override", "security.inter.broker.protocol=SASL_PLAINTEXT").Check(t, exitUsage, "", "kstate has the keys of kafka/localhost@KSTATE.TEST")
	for property, says := range map[string]string{"zookeeper.sasl.client.username=other": "does not know the service other/localhost@KSTATE.TEST",
		"zookeeper.server.principal=kafka/localhost": "the ticket is for kafka/localhost@KSTATE.TEST"} {
		t.Setenv("KAFKA_OPTS", "-D"+property)
		Kstate(t, "topics", "list", "--zookeeper", c.Connect, "--jaas", s.brokerJAAS).Check(t, exitUnknown, "", says)
	}
}

// Two screens outlive their tickets, one with a keytab and one with a cache that nobody fills again. Each
// server of the ensemble restarts under them, and requires authentication.
func TestRealKerberosScreensOutliveTicketsAndServers(t *testing.T) {
	const lifetime = 20 * time.Second
	s := newSecuredSetup(t, realkafka.Versions[0])
	s.kerberos()
	s.Servers, s.ZooKeeper["sessionRequireClientSASLAuth"] = 3, "true"
	c := s.start()
	keytab := s.kdc.AddPrincipal("ann", "-maxlife", lifetime.String())
	withKeytab := OpenPane(t, 120, 40, "observe", "--properties", c.Properties, "--jaas", s.jaas("ann.jaas", "Client", byKeytab("ann", keytab)))
	s.kdc.Run("kinit", "-c", s.useCache(), "-r", "1h", "-k", "-t", keytab, "ann")
	expired := time.Now().Add(lifetime + time.Second)
	withCache := OpenPane(t, 120, 40, "observe", "--properties", c.Properties)
	screens := []*Pane{withKeytab, withCache}
	for _, p := range screens {
		p.Await(time.Minute, "the cluster", Holding("OBSERVE", "1 broker"))
	}
	time.Sleep(time.Until(expired))
	for i, z := range c.ZooKeepers {
		z.Stop()
		z.Start()
		topic := fmt.Sprintf("after-restart-%d", i+1)
		Kstate(t, "topics", "create", "--topic", topic, "--replica-assignment", "1", "--yes", "--timeout", "0", "--properties", c.Properties, "--jaas", s.brokerJAAS).Check(t, exitOK, "written", "")
		for _, p := range screens {
			p.Await(2*time.Minute, topic, Holding(topic))
		}
	}
	Kstate(t, "topics", "list", "--properties", c.Properties).Check(t, exitUnknown, "", "requires authentication") // the cache itself has expired
	Kstate(t, "topics", "list", "--properties", c.Properties, "--jaas", "none").Check(t, exitUnknown, "", "requires SASL authentication")
}

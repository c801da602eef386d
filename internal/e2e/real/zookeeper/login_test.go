//go:build real

package zookeeper_test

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

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// On each kind of secured cluster, kstate reads, asks, changes and controls with the files that Kafka has.
func TestRealLogins(t *testing.T) {
	for _, kind := range []struct {
		name  string
		setUp func(*realtest.SecuredSetup)
	}{
		{"digest", func(s *realtest.SecuredSetup) { s.Digest() }},
		{"required", (*realtest.SecuredSetup).Required},
		{"keytab", (*realtest.SecuredSetup).Kerberos},
		{"ticket", (*realtest.SecuredSetup).Ticket},
		{"jks", func(s *realtest.SecuredSetup) { s.Certificates("JKS", false) }},
		{"old-pkcs12", func(s *realtest.SecuredSetup) { s.Certificates("PKCS12", true) }},
		{"providers", (*realtest.SecuredSetup).Providers},
		{"scram", (*realtest.SecuredSetup).Scram},
		{"pem", (*realtest.SecuredSetup).EncryptedPEM},
	} {
		t.Run(kind.name, func(t *testing.T) {
			s := realtest.NewSecuredSetup(t, realkafka.Versions[0])
			kind.setUp(s)
			c := s.Start()
			operate(s, c)
			controlSecured(s, c)
		})
	}
}

// runSecured runs a command with the operator's flags. It must succeed without a word on standard error.
func runSecured(s *realtest.SecuredSetup, c *realkafka.SecuredCluster, inOut string, args ...string) {
	s.T.Helper()
	r := clitest.Kstate(s.T, slices.Concat(args, []string{"--properties", c.Properties}, s.Flags)...)
	r.Check(s.T, clitest.ExitOK, inOut, "")
	if strings.Contains(r.Err, "log in") || strings.Contains(r.Err, "cannot authenticate") {
		s.T.Errorf("%s: %s", args, r.Err)
	}
	keptSecret(s, args[0], r.Out+r.Err)
}

func keptSecret(s *realtest.SecuredSetup, where, text string) {
	s.T.Helper()
	if strings.Contains(text, realtest.LoginSecret) {
		s.T.Errorf("the password is in %s", where)
	}
}

// keptSecretIn looks into a file, or into each file of an archive.
func keptSecretIn(s *realtest.SecuredSetup, name string) {
	s.T.Helper()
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
		s.T.Fatal(err)
	}
	keptSecret(s, name, string(data))
}

func createTopic(s *realtest.SecuredSetup, c *realkafka.SecuredCluster, name string) {
	s.T.Helper()
	s.Tool("org.apache.kafka.tools.TopicCommand", "--bootstrap-server", c.Bootstrap, "--command-config", s.ClientFile(), "--create", "--topic", name, "--replica-assignment", "1")
	awaitReplica(s, c, name)
}

func awaitReplica(s *realtest.SecuredSetup, c *realkafka.SecuredCluster, topic string) {
	s.T.Helper()
	wait.For(s.T, "the broker has "+topic, func() bool { _, err := os.Stat(filepath.Join(c.DataDir, topic+"-0")); return err == nil })
}

// sameACLs holds a topic's lists against those of the topic that Kafka has made, unless ZooKeeper
// doesn't serve the test.
func sameACLs(s *realtest.SecuredSetup, c *realkafka.SecuredCluster, topic string) {
	s.T.Helper()
	if s.ZooKeeper["sessionRequireClientSASLAuth"] != "" {
		return
	}
	conn := realkafka.Dial(s.T, c.ZooKeepers[0].Addr)
	for _, path := range []string{"/kafka/config/topics/%", "/kafka/brokers/topics/%", "/kafka/brokers/topics/%/partitions/0/state"} {
		ours, _, err := conn.GetACL(strings.Replace(path, "%", topic, 1))
		theirs, _, _ := conn.GetACL(strings.Replace(path, "%", "proof", 1))
		if err != nil || len(ours) != len(theirs) || slices.ContainsFunc(ours, func(a zk.ACL) bool { return !slices.Contains(theirs, a) }) {
			s.T.Errorf("%s of %s: %v, %v; Kafka makes %v", path, topic, ours, err, theirs)
		}
	}
}

func operate(s *realtest.SecuredSetup, c *realkafka.SecuredCluster) {
	createTopic(s, c, "proof")
	runSecured(s, c, "healthy", "check")
	runSecured(s, c, "healthy", "check", "--command-config", s.ClientFile())
	if s.Client["sasl.jaas.config"] != "" || s.KDC == nil { // or else the operator lacks the broker's login
		runSecured(s, c, "healthy", "check", "--ask-brokers")
	}
	runSecured(s, c, `"1": "zookeeper"`, "migrate", "status", "--json", "--bootstrap-server", c.Bootstrap, "--command-config", s.ClientFile())
	log, tree, bundle := filepath.Join(s.Dir, "audit.log"), filepath.Join(s.Dir, "tree.json"), filepath.Join(s.Dir, "bundle.zip")
	runSecured(s, c, "written", "topics", "create", "--topic", "made", "--replica-assignment", "1", "--yes", "--audit-log", log)
	awaitReplica(s, c, "made")
	sameACLs(s, c, "made")
	runSecured(s, c, "written", "topics", "delete", "--topic", "made", "--yes", "--audit-log", log)
	runSecured(s, c, "", "export", "--out", tree)
	runSecured(s, c, "", "bundle", "--out", bundle)
	for _, name := range []string{log, tree, bundle} {
		keptSecretIn(s, name)
	}
}

// controlSecured has logins in all directions: Kafka's tool and the broker to kstate, and kstate to the broker.
func controlSecured(s *realtest.SecuredSetup, c *realkafka.SecuredCluster) {
	journal := filepath.Join(s.Dir, "control.journal")
	args := []string{"--take-over", "--id", "1000", "--properties", c.Properties, "--listener", s.Protocol + "://localhost:0", "--journal", journal}
	if s.BrokerJAAS != "" {
		args = append(args, "--jaas", s.BrokerJAAS)
	}
	controller := clitest.StartControl(s.T, args...)
	controller.Says("is the controller")
	c.AwaitBrokerLog("from controller 1000")
	createTopic(s, c, "served")
	sameACLs(s, c, "served")
	c.TermBroker()
	c.AwaitBrokerLog("Controlled shutdown request returned successfully")
	controller.Cancel()
	if code := controller.End(); code != clitest.ExitOK {
		s.T.Errorf("exit code %d: %s", code, controller.Errs.String())
	}
	keptSecret(s, "what control says", controller.Errs.String())
	replayed := clitest.Kstate(s.T, "replay", journal, "--json")
	replayed.Check(s.T, clitest.ExitOK, "served", "")
	keptSecret(s, "the journal", replayed.Out)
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

// refusedLogin tries a login that can't work. Asked for, it is an error; from KAFKA_OPTS, a warning.
func refusedLogin(s *realtest.SecuredSetup, c *realkafka.SecuredCluster, login string, says ...string) clitest.Output {
	s.T.Helper()
	file := s.JAAS("tried.jaas", "Client", login)
	asked := clitest.Kstate(s.T, "topics", "list", "--zookeeper", c.Connect, "--jaas", file)
	s.T.Setenv("KAFKA_OPTS", clitest.JaasOption+file)
	unasked := clitest.Kstate(s.T, "topics", "list", "--zookeeper", c.Connect)
	for _, text := range append(says, "section Client of "+file) {
		asked.Check(s.T, clitest.ExitUnknown, "", text)
		unasked.Check(s.T, clitest.ExitOK, "there", text)
	}
	keptSecret(s, "an error", asked.Err+unasked.Err)
	return asked
}

// ZooKeeper 3.5 refuses by closing the connection, 3.8 with a code.
func TestRealDigestLoginsThatFail(t *testing.T) {
	for _, version := range []string{realkafka.Versions[0], realkafka.Versions[len(realkafka.Versions)-1]} {
		t.Run(version, func(t *testing.T) {
			s := realtest.NewSecuredSetup(t, version)
			s.Digest()
			s.ZooKeeperOptions = append(s.ZooKeeperOptions, "-Dfile.encoding=UTF-8")
			c := realkafka.StartSecured(t, s.Jars, s.Security)
			kafkaTree(t, c)
			if r := clitest.Kstate(t, "topics", "list", "--zookeeper", c.Connect, "--jaas", s.JAAS("ann.jaas", "Client", clitest.ByPassword(clitest.DigestModule, "ann", "päss"))); r.Code != clitest.ExitOK || r.Err != "" {
				t.Errorf("a password that is not ASCII: %+v", r)
			}
			refusedLogin(s, c, clitest.ByPassword(clitest.DigestModule, "kafka", realtest.LoginSecret+"x"), "as kafka with DIGEST-MD5", "the password is wrong")
			kdc := realkafka.StartKDC(t)
			kdc.AddPrincipal("zookeeper/localhost")
			t.Setenv("KRB5_CONFIG", kdc.Config)
			refusedLogin(s, c, realtest.ByKeytab("ann", kdc.AddPrincipal("ann")), "the server wants DIGEST-MD5")
		})
	}
}

func TestRealKerberosLoginsThatFail(t *testing.T) {
	s := realtest.NewSecuredSetup(t, realkafka.Versions[0])
	s.Kerberos()
	cache := s.UseCache()
	c := realkafka.StartSecured(t, s.Jars, s.Security)
	kafkaTree(t, c)
	works := func(what, address, login string) {
		t.Helper()
		if r := clitest.Kstate(t, "topics", "list", "--zookeeper", address, "--jaas", s.JAAS("works.jaas", "Client", login)); r.Code != clitest.ExitOK || r.Err != "" {
			t.Errorf("%s: %+v", what, r)
		}
	}
	broker, cached := realtest.ByKeytab("kafka/localhost", s.Keytab), clitest.KerberosModule+" useTicketCache=true"
	works("by IP address", c.ZooKeepers[0].Addr+"/kafka", broker)
	works("an empty cache and a keytab", c.Connect, broker+" useTicketCache=true")
	refusedLogin(s, c, clitest.ByPassword(clitest.DigestModule, "kafka", realtest.LoginSecret), "probably wants Kerberos")

	keytab := s.KDC.AddPrincipal("ann")
	s.KDC.Run("kadmin.local", "change_password", "-pw", realtest.LoginSecret, "ann")
	refusedLogin(s, c, realtest.ByKeytab("ann", keytab), "as ann@KSTATE.TEST with the keytab "+keytab, "the keytab is out of date")
	s.KDC.Run("kadmin.local", "ktadd", "-norandkey", "-k", keytab, "ann")
	works("a keytab with an old key and a new one", c.Connect, realtest.ByKeytab("ann", keytab))

	s.KDC.Run("kinit", "-c", cache, "-l", "1s", "-k", "-t", keytab, "ann")
	time.Sleep(2 * time.Second)
	advice := regexp.MustCompile(`Run: (kinit .*)`).FindStringSubmatch(refusedLogin(s, c, cached, "as ann@KSTATE.TEST with the ticket cache", "the ticket expired").Err)
	s.KDC.Run("sh", "-c", "echo "+realtest.LoginSecret+" | "+advice[1])
	works("after the advised kinit", c.Connect, cached)

	clitest.Kstate(t, "control", "--headless", "--zookeeper", c.Connect, "--jaas", s.BrokerJAAS, "--listener", "SASL_PLAINTEXT://other:0",
		"--override", "security.inter.broker.protocol=SASL_PLAINTEXT").Check(t, clitest.ExitUsage, "", "kstate has the keys of kafka/localhost@KSTATE.TEST")
	for property, says := range map[string]string{"zookeeper.sasl.client.username=other": "does not know the service other/localhost@KSTATE.TEST",
		"zookeeper.server.principal=kafka/localhost": "the ticket is for kafka/localhost@KSTATE.TEST"} {
		t.Setenv("KAFKA_OPTS", "-D"+property)
		clitest.Kstate(t, "topics", "list", "--zookeeper", c.Connect, "--jaas", s.BrokerJAAS).Check(t, clitest.ExitUnknown, "", says)
	}
}

// Two screens outlive their tickets, one with a keytab and one with a cache that nobody fills again. Each
// server of the ensemble restarts under them, and requires authentication.
func TestRealKerberosScreensOutliveTicketsAndServers(t *testing.T) {
	const lifetime = 20 * time.Second
	s := realtest.NewSecuredSetup(t, realkafka.Versions[0])
	s.Kerberos()
	s.Servers, s.ZooKeeper["sessionRequireClientSASLAuth"] = 3, "true"
	c := s.Start()
	keytab := s.KDC.AddPrincipal("ann", "-maxlife", lifetime.String())
	withKeytab := clitest.OpenPane(t, 120, 40, "observe", "--properties", c.Properties, "--jaas", s.JAAS("ann.jaas", "Client", realtest.ByKeytab("ann", keytab)))
	s.KDC.Run("kinit", "-c", s.UseCache(), "-r", "1h", "-k", "-t", keytab, "ann")
	expired := time.Now().Add(lifetime + time.Second)
	withCache := clitest.OpenPane(t, 120, 40, "observe", "--properties", c.Properties)
	screens := []*clitest.Pane{withKeytab, withCache}
	for _, p := range screens {
		p.Await(time.Minute, "the cluster", clitest.Holding("OBSERVE", "1 broker"))
	}
	time.Sleep(time.Until(expired))
	for i, z := range c.ZooKeepers {
		z.Stop()
		z.Start()
		topic := fmt.Sprintf("after-restart-%d", i+1)
		clitest.Kstate(t, "topics", "create", "--topic", topic, "--replica-assignment", "1", "--yes", "--timeout", "0", "--properties", c.Properties, "--jaas", s.BrokerJAAS).Check(t, clitest.ExitOK, "written", "")
		for _, p := range screens {
			p.Await(2*time.Minute, topic, clitest.Holding(topic))
		}
	}
	clitest.Kstate(t, "topics", "list", "--properties", c.Properties).Check(t, clitest.ExitUnknown, "", "requires authentication") // the cache itself has expired
	clitest.Kstate(t, "topics", "list", "--properties", c.Properties, "--jaas", "none").Check(t, clitest.ExitUnknown, "", "requires SASL authentication")
	clitest.Kstate(t, "lab", "--headless", "--yes", "--zookeeper", strings.Split(c.Connect, "/")[0]).Check(t, clitest.ExitUnknown, "", "simulated brokers have no login")
}

package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"kstate/internal/config"
	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/security"
	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// noJAAS is the value of --jaas that keeps the file in KAFKA_OPTS from being used.
const noJAAS = "none"

// loginFlags say as whom to log in, apart from a certificate.
func loginFlags() flags {
	jaasFlag := fileFlag("jaas", "FILE", "JAAS file; ZooKeeper logins (Kerberos or DIGEST-MD5) use its Client section, and "+
		"broker logins use KafkaClient or KafkaServer (default: the file named in KAFKA_OPTS; pass none to disable)")
	jaasFlag[0].Value.(*flagValue).nonPathWords = []string{noJAAS}
	return slices.Concat(jaasFlag,
		stringFlag("zookeeper-digest", "USER:PASSWORD", "authenticate with the digest scheme (not SASL); use @FILE to read the value from a "+
			"file, which is safer because other users can see command lines"))
}

// connectionFileCache caches the connection settings that an invocation has read from files. Each file is
// read only once, because it may be a pipe.
type connectionFileCache struct {
	properties map[string][]config.Process // by the name of the file
	java       *security.Java
	client     *security.Channel // of --command-config
}

func systemProperties() jaas.Properties { return jaas.ParseOptions(os.Getenv("KAFKA_OPTS")) }

// java is what Kafka's tools would get from KAFKA_OPTS, with the file of --jaas.
func (inv *invocation) java() security.Java {
	if inv.fileCache.java == nil {
		properties := systemProperties()
		name := cmp.Or(inv.text("jaas"), properties.FileName())
		if name == noJAAS {
			name = ""
		}
		java := security.NewJava(properties, name)
		inv.fileCache.java = &java
	}
	return *inv.fileCache.java
}

// hasJAAS reports whether --jaas names a file.
func (inv *invocation) hasJAAS() bool { return inv.has("jaas") && inv.text("jaas") != noJAAS }

// addLogin sets the logins to ZooKeeper. One that nobody has asked for by a flag may fail, because most
// clusters let everybody read.
func addLogin(inv *invocation, opt *zkwatch.Options) (err error) {
	if opt.Digest, err = readDigest(inv); err != nil {
		return err
	}
	opt.SASLOptional = !inv.has("jaas")
	if opt.SASLOptional && systemProperties().Off("zookeeper.sasl.client") {
		return nil
	}
	var once sync.Once // a command may connect several times
	opt.OnAnonymous = func(why error) {
		once.Do(func() {
			inv.notify(fmt.Sprintf("%v. Continuing without SASL authentication. To skip it: --jaas none", why))
		})
	}
	opt.SASL, err = inv.java().ZooKeeperLogin()
	if err != nil && opt.SASLOptional {
		opt.OnAnonymous(fmt.Errorf("KAFKA_OPTS: %w", err))
		return nil
	}
	if err != nil {
		return fmt.Errorf("--jaas: %w", err)
	}
	if opt.SASL == nil && inv.hasJAAS() && !queriesBrokers(inv) && commandName(inv.command) != "control" { // those may need it for the brokers
		inv.notify(fmt.Sprintf("--jaas %s has no Client section, so it has no credentials for ZooKeeper", inv.text("jaas")))
	}
	return nil
}

// readDigest reads the ZooKeeper password. With @FILE, it doesn't appear on the command line.
func readDigest(inv *invocation) (string, error) {
	name, fromFile := strings.CutPrefix(inv.text("zookeeper-digest"), "@")
	if !fromFile {
		if inv.has("zookeeper-digest") && strings.Index(name, ":") < 1 {
			return "", inv.usageErrorf("--zookeeper-digest must be USER:PASSWORD or @FILE")
		}
		return name, nil
	}
	text, err := userfile.ReadFile(name)
	if err != nil {
		return "", fmt.Errorf("--zookeeper-digest: cannot read %s: %w", name, err)
	}
	return strings.TrimSpace(text), nil
}

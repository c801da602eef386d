package cli

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"sync"

	"kstate/internal/config"
	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/security"
	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// This file finds the credentials for ZooKeeper. SASL credentials come from a JAAS file, which
// --jaas names or, as for Kafka's own tools, KAFKA_OPTS. Digest credentials come from
// --zookeeper-digest. zookeeper_tls.go handles certificates.

// noJAAS is the value of --jaas that disables the file in KAFKA_OPTS.
const noJAAS = "none"

var (
	jaasFlag = fileFlag("jaas", "FILE",
		"JAAS file; ZooKeeper logins (Kerberos or DIGEST-MD5) use its Client section, and "+
			"broker logins use KafkaClient or KafkaServer (default: the file named in KAFKA_OPTS; pass none to disable)").
		withNonPathWords(noJAAS)

	zookeeperDigestFlag = stringFlag("zookeeper-digest", "USER:PASSWORD",
		"authenticate with the digest scheme (not SASL); use @FILE to read the value from a "+
			"file, which is safer because other users can see command lines")
)

// loginFlags are the flags for credentials other than certificates.
var loginFlags = flags{jaasFlag, zookeeperDigestFlag}

// A connectionFileCache holds the connection settings that an invocation has read from files. Each
// file is read only once, because it may be a pipe.
type connectionFileCache struct {
	properties map[string][]config.Process // by file name
	java       *security.Java              // see invocation.java
	client     *security.Channel           // from --command-config
}

// systemProperties returns the Java system properties (-Dname=value) in KAFKA_OPTS.
func systemProperties() jaas.Properties { return jaas.ParseOptions(os.Getenv("KAFKA_OPTS")) }

// java returns the security settings that Kafka's tools would get from their JVM: the system
// properties in KAFKA_OPTS and the JAAS file. --jaas takes precedence over the file in KAFKA_OPTS.
func (inv *invocation) java() security.Java {
	if inv.fileCache.java == nil {
		properties := systemProperties()
		jaasFile := cmp.Or(inv.get(jaasFlag), properties.FileName())
		if jaasFile == noJAAS {
			jaasFile = ""
		}
		java := security.NewJava(properties, jaasFile)
		inv.fileCache.java = &java
	}
	return *inv.fileCache.java
}

// hasJAAS reports whether --jaas names a file.
func (inv *invocation) hasJAAS() bool { return inv.has(jaasFlag) && inv.get(jaasFlag) != noJAAS }

// addLogin adds the digest and SASL credentials to opt. Without --jaas, a failure of SASL is only a
// warning, because most clusters let anybody read.
func addLogin(inv *invocation, opt *zkwatch.Options) (err error) {
	if opt.Digest, err = readDigest(inv); err != nil {
		return err
	}

	opt.SASLOptional = !inv.has(jaasFlag)
	if opt.SASLOptional && systemProperties().Off("zookeeper.sasl.client") {
		return nil
	}

	var warnOnce sync.Once // a command may connect several times
	opt.OnAnonymous = func(why error) {
		warnOnce.Do(func() {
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

	// A file without credentials for ZooKeeper is probably a mistake, unless the command may need
	// it to log in to brokers.
	if opt.SASL == nil && inv.hasJAAS() && !mayLogInToBrokers(inv) {
		inv.notify(fmt.Sprintf("--jaas %s has no Client section, so it has no credentials for ZooKeeper",
			inv.get(jaasFlag)))
	}
	return nil
}

func mayLogInToBrokers(inv *invocation) bool {
	mode := queryModeOf(inv)
	queriesAsBroker := mode == defaultQueries && inv.has(propertiesFlag)
	return queriesAsBroker || mode == requestedQueries || commandName(inv.command) == "control"
}

// readDigest returns USER:PASSWORD from --zookeeper-digest, or "" without that flag. The form @FILE
// keeps the password off the command line.
func readDigest(inv *invocation) (string, error) {
	value, fromFile := strings.CutPrefix(inv.get(zookeeperDigestFlag), "@")
	if !fromFile {
		hasUser := strings.Index(value, ":") >= 1
		if inv.has(zookeeperDigestFlag) && !hasUser {
			return "", inv.usageErrorf("--zookeeper-digest must be USER:PASSWORD or @FILE")
		}
		return value, nil
	}

	text, err := userfile.ReadFile(value)
	if err = cmp.Or(err, userfile.CheckValue(text)); err != nil {
		return "", fmt.Errorf("--zookeeper-digest: cannot read %s: %w", value, err)
	}
	return strings.TrimSpace(text), nil
}

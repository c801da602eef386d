package realkafka

import (
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const kafkaMainClass = "kafka.Kafka"

var (
	// fastStartOptions make a JVM start quickly and use few threads.
	fastStartOptions = []string{"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"}

	// productionOptions come from kafka-run-class.sh.
	productionOptions = []string{
		"-server",
		"-XX:+UseG1GC",
		"-XX:MaxGCPauseMillis=20",
		"-XX:InitiatingHeapOccupancyPercent=35",
		"-XX:+ExplicitGCInvokesConcurrent",
	}
)

// serverLog4j sends all logging to stdout. The controller and state-change loggers are at TRACE,
// because the tour's transitions are read from their output.
const serverLog4j = `log4j.rootLogger=INFO, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=[%d] %p %m (%c)%n
log4j.logger.kafka.controller=TRACE
log4j.logger.state.change.logger=TRACE
log4j.logger.org.apache.zookeeper=WARN
`

// A javaServer describes a broker, KRaft controller or ZooKeeper server to start.
type javaServer struct {
	name       string // for messages, and for the files NAME.properties and NAME.log
	mainClass  string
	conf       map[string]string // the contents of the properties file
	workDir    string
	heap       string // as for -Xmx
	production bool   // use the JVM options and log levels that Kafka ships with
}

// launchJava writes a server's configuration files and starts it.
func launchJava(t testing.TB, jars *Jars, spec javaServer) *process {
	t.Helper()
	log4j := serverLog4j
	tuning := fastStartOptions
	if spec.production {
		log4j = strings.ReplaceAll(serverLog4j, "TRACE", "INFO")
		tuning = productionOptions
	}

	log4jFile := filepath.Join(spec.workDir, "log4j.properties")
	if err := os.WriteFile(log4jFile, []byte(log4j), 0o644); err != nil {
		t.Fatalf("start %s: write its log4j settings: %v", spec.name, err)
	}
	confFile := filepath.Join(spec.workDir, spec.name+".properties")
	if err := os.WriteFile(confFile, []byte(properties(spec.conf)), 0o644); err != nil {
		t.Fatalf("start %s: write its settings: %v", spec.name, err)
	}

	log4jURL := url.URL{Scheme: "file", Path: log4jFile}
	args := slices.Concat(jars.options, tuning, []string{
		"-Xmx" + spec.heap,
		"-Dlog4j.configuration=" + log4jURL.String(),
		"-cp", jars.classPath(),
		spec.mainClass, confFile,
	})
	cmd := exec.Command(jars.java, args...)
	cmd.Dir = spec.workDir
	return launch(t, spec.name, filepath.Join(spec.workDir, spec.name+".log"), cmd)
}

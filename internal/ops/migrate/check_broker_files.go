package migrate

import (
	"fmt"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
)

// A broker gets a new config file when it is restarted in KRaft mode. This file compares that with
// its file for ZooKeeper mode, to find changes that the migration doesn't require.

// changedByMigration matches the settings in which a broker's two files must or may differ, such as
// zookeeper.connect or node.id. An alternative is a prefix unless it ends in $.
var changedByMigration = regexp.MustCompile(`^(?:` +
	`kraft\.|zookeeper\.|controller\.|metadata\.|password\.encoder\.|` +
	`broker\.(?:id|session|heartbeat)|node\.id$|process\.roles$|reserved\.broker\.max\.id$|` +
	`control\.plane\.|sasl\.mechanism\.controller\.|listener\.security\.protocol\.map$|` +
	`inter\.broker\.protocol\.version$|log\.message\.format\.version$|` +
	`delegation\.token\.master\.key$|leader\.imbalance\.|controlled\.shutdown\.(?:max|retry))`)

// recordDefaults holds Kafka's defaults for the settings that decide whether a broker keeps its records.
var recordDefaults = map[string]string{
	"log.dirs":            "/tmp/kafka-logs",
	"log.cleanup.policy":  "delete",
	"log.retention.hours": "168",
	"log.retention.bytes": "-1",
}

// spelledDefaults holds the defaults that files often spell out. Leaving one out is no change.
var spelledDefaults = map[string]string{
	"num.network.threads":                      "3",
	"num.io.threads":                           "8",
	"num.replica.fetchers":                     "1",
	"num.recovery.threads.per.data.dir":        "1",
	"socket.send.buffer.bytes":                 "102400",
	"socket.receive.buffer.bytes":              "102400",
	"socket.request.max.bytes":                 "104857600",
	"log.segment.bytes":                        "1073741824",
	"log.retention.check.interval.ms":          "300000",
	"log.cleaner.enable":                       "true",
	"offsets.topic.replication.factor":         "3",
	"transaction.state.log.replication.factor": "3",
	"transaction.state.log.min.isr":            "2",
	"group.initial.rebalance.delay.ms":         "3000",
	"message.max.bytes":                        "1048588",
	"compression.type":                         "producer",
	"replica.lag.time.max.ms":                  "30000",
	"controlled.shutdown.enable":               "true",
	"sasl.enabled.mechanisms":                  "GSSAPI",
	"sasl.mechanism.inter.broker.protocol":     "GSSAPI",
	clientAuthSetting:                          "none",
}

// compareBrokerFiles compares p, a broker's file for KRaft mode, with its file for ZooKeeper mode.
func (c *checker) compareBrokerFiles(p *Process, all []Process) {
	c.checkKeepsBrokerID(p)

	old, isSameBroker := zooKeeperFileFor(p.id(), all)
	if !isSameBroker {
		c.addNotChecked("whether " + p.Name + " keeps the other settings of its broker. Pass the file with the same id for ZooKeeper mode too")
	}
	if old == nil {
		return
	}

	before := old.comparableSettings(old)
	after := p.comparableSettings(old)
	for _, name := range changedSettings(before, after) {
		mayDiffer := p.isForControllerListener(name) || old.isForControllerListener(name)
		if mayDiffer || c.hasFindingFor(p, name) {
			continue
		}

		// Another broker may have other directories and other tuning. Its file shows only how long
		// records are kept.
		loses := losesRecords(name, before, after)
		shortensRetention := loses && name != "log.dirs"
		if !isSameBroker && !shortensRetention {
			continue
		}

		kind := "broker-files-differ"
		if loses {
			kind = "broker-file-loses-records"
		}
		c.add(kind, p.Name).because(describeChange(name, before, after, old)).about(name)
	}
}

// checkKeepsBrokerID reports a file whose ID belongs to no broker of a cluster that has partitions.
func (c *checker) checkKeepsBrokerID(p *Process) {
	id := p.id()
	if id < 0 || c.isBroker(id) || len(c.view.Assigned()) == 0 {
		return
	}

	why := fmt.Sprintf("node.id is %d, and the cluster has no such broker", id)
	f := c.add("broker-files-differ", p.Name).because(why).about("node.id")
	f.Effect = "A broker does not start on its logs with another id."
	f.Fix = "Keep the broker's id, unless this is a new broker."
}

// describeChange says how a setting differs from the file old. It hides values that may be secret.
func describeChange(name string, before, after map[string]string, old *Process) string {
	s := carriedSetting{name: name}
	if !isNonSecret(name) {
		s.typ = secretValue
	}
	why := fmt.Sprintf("%s is %s there, and %s in %s",
		name, s.displayValue(after[name]), s.displayValue(before[name]), old.Name)
	if s.typ == secretValue { // it may be just a setting that Kafka doesn't know, so don't call it a secret
		why = name + " is not as in " + old.Name
	}
	return why
}

// zooKeeperFileFor returns the given broker's file for ZooKeeper mode or, failing that, the first
// such file of another broker. It returns nil if there is none at all.
func zooKeeperFileFor(id int32, all []Process) (file *Process, isSameBroker bool) {
	for i := range all {
		p := &all[i]
		if !p.FromFile || !p.isZooKeeperBroker() {
			continue
		}
		if p.id() == id {
			return p, true
		}
		if file == nil {
			file = p
		}
	}
	return file, false
}

// changedSettings returns the sorted names of the settings that differ. A retention time that is
// merely given in another unit doesn't count.
func changedSettings(before, after map[string]string) []string {
	union := maps.Clone(before)
	maps.Copy(union, after)

	var changed []string
	for _, name := range slices.Sorted(maps.Keys(union)) {
		sameRetention := isRetentionTime(name) && retentionMillis(before) == retentionMillis(after)
		if before[name] != after[name] && !sameRetention {
			changed = append(changed, name)
		}
	}
	return changed
}

// losesRecords reports whether the change of a setting makes the broker keep fewer records.
func losesRecords(name string, before, after map[string]string) bool {
	switch name {
	case "log.dirs":
		removedDirs := without(splitList(before[name]), splitList(after[name]))
		return len(removedDirs) > 0
	case "log.cleanup.policy": // both "delete" and "compact" remove records
		addedPolicies := without(splitList(after[name]), splitList(before[name]))
		return len(addedPolicies) > 0
	case "log.retention.bytes":
		return limitOf(after[name]) < limitOf(before[name])
	}
	return isRetentionTime(name) && retentionMillis(after) < retentionMillis(before)
}

func isRetentionTime(name string) bool {
	return name == "log.retention.hours" || name == "log.retention.minutes" || name == "log.retention.ms"
}

// retentionMillis returns how long a broker keeps records. Kafka: KafkaConfig.logRetentionTimeMillis.
func retentionMillis(settings map[string]string) float64 {
	if ms := settings["log.retention.ms"]; ms != "" {
		return limitOf(ms)
	}
	if minutes := settings["log.retention.minutes"]; minutes != "" {
		return limitOf(minutes) * 60_000
	}
	return limitOf(settings["log.retention.hours"]) * 3_600_000
}

// limitOf parses a retention limit. It returns infinity for a negative or invalid value.
func limitOf(value string) float64 {
	n, err := strconv.ParseFloat(value, 64)
	if err != nil || n < 0 {
		return math.Inf(1)
	}
	return n
}

// comparableSettings returns p's settings in a canonical spelling, apart from those that a migration
// may change and those in carriedSettings. The old argument is the broker's file for ZooKeeper mode.
func (p *Process) comparableSettings(old *Process) map[string]string {
	settings := maps.Clone(recordDefaults)
	for name, value := range p.Settings {
		if isComparedBetweenFiles(name) {
			settings[name] = strings.Join(splitList(value), ",")
		}
	}

	// A default that is spelled out counts as not set.
	maps.DeleteFunc(settings, func(name, value string) bool {
		return value != "" && strings.EqualFold(value, spelledDefaults[name])
	})

	// Either of two settings can name the inter-broker listener.
	delete(settings, config.ListenerProtocol)
	settings[config.ListenerName] = p.interBrokerListener()

	// KRaft has no use for a control plane listener.
	for _, name := range []string{listenersSetting, advertisedSetting} {
		endpoints := slices.DeleteFunc(splitList(settings[name]), old.isControlPlaneEndpoint)
		settings[name] = strings.Join(endpoints, ",")
	}

	// Kafka falls back on log.dir.
	if dir, set := settings["log.dir"]; set && !p.has("log.dirs") {
		settings["log.dirs"] = dir
	}
	delete(settings, "log.dir")
	settings["log.dirs"] = canonicalDirs(settings["log.dirs"])
	return settings
}

// isComparedBetweenFiles reports whether a setting should be the same in a broker's two files. It
// leaves out the carried settings, which have checks of their own.
func isComparedBetweenFiles(name string) bool {
	looksLikeKafkaSetting := strings.Contains(name, ".") || name == listenersSetting
	isCarried := slices.ContainsFunc(carriedSettings, func(s carriedSetting) bool {
		return s.name == name || strings.HasSuffix(name, "."+s.name) // perhaps with a listener's prefix
	})
	return looksLikeKafkaSetting && !isCarried && !changedByMigration.MatchString(name)
}

// canonicalDirs cleans and sorts a list of directories, because neither the spelling nor the order
// of the paths matters. For example, "/b/,/a" becomes "/a,/b".
func canonicalDirs(list string) string {
	dirs := splitList(list)
	for i, dir := range dirs {
		dirs[i] = path.Clean(strings.ReplaceAll(dir, `\`, "/"))
	}
	slices.Sort(dirs)
	return strings.Join(dirs, ",")
}

const controlPlaneSetting = "control.plane.listener.name"

func (p *Process) isControlPlaneEndpoint(endpoint string) bool {
	name, _, _ := strings.Cut(endpoint, ":")
	return slices.Contains(p.listenerNames(controlPlaneSetting), strings.ToUpper(name))
}

// isForControllerListener reports whether a setting overrides something for a listener that is used
// to talk to the controller, in either mode.
func (p *Process) isForControllerListener(setting string) bool {
	listeners := slices.Concat(p.listenerNames(controllerListenersSetting), p.listenerNames(controlPlaneSetting))
	return slices.ContainsFunc(listeners, func(listener string) bool {
		return strings.HasPrefix(setting, listenerPrefix(listener))
	})
}

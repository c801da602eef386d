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

// changedByMigration matches the settings in which a broker's two files must or may differ.
var changedByMigration = regexp.MustCompile(`^(?:kraft\.|zookeeper\.|controller\.|metadata\.|password\.encoder\.|broker\.(?:id|session|heartbeat)|` +
	`node\.id$|process\.roles$|reserved\.broker\.max\.id$|control\.plane\.|inter\.broker\.protocol\.version$|log\.message\.format\.version$|` +
	`sasl\.mechanism\.controller\.|listener\.security\.protocol\.map$|delegation\.token\.master\.key$|leader\.imbalance\.|controlled\.shutdown\.(?:max|retry))`)

// recordDefaults are Kafka's, for the settings that decide whether a broker keeps its records.
var recordDefaults = map[string]string{"log.dirs": "/tmp/kafka-logs", "log.cleanup.policy": "delete", "log.retention.hours": "168", "log.retention.bytes": "-1"}

// spelledDefaults are those of Kafka's defaults that files often spell out.
var spelledDefaults = map[string]string{
	"num.network.threads": "3", "num.io.threads": "8", "num.replica.fetchers": "1", "num.recovery.threads.per.data.dir": "1",
	"socket.send.buffer.bytes": "102400", "socket.receive.buffer.bytes": "102400", "socket.request.max.bytes": "104857600",
	"log.segment.bytes": "1073741824", "log.retention.check.interval.ms": "300000", "log.cleaner.enable": "true",
	"offsets.topic.replication.factor": "3", "transaction.state.log.replication.factor": "3", "transaction.state.log.min.isr": "2",
	"group.initial.rebalance.delay.ms": "3000", "message.max.bytes": "1048588", "compression.type": "producer",
	"replica.lag.time.max.ms": "30000", "controlled.shutdown.enable": "true",
	"sasl.enabled.mechanisms": "GSSAPI", "sasl.mechanism.inter.broker.protocol": "GSSAPI", clientAuthSetting: "none",
}

// compareBrokerFiles compares a broker's file for KRaft mode with that for ZooKeeper mode, whole.
func (c *checker) compareBrokerFiles(p *Process, list []Process) {
	if id := p.id(); id >= 0 && !c.isBroker(id) && len(c.view.Assigned()) > 0 {
		f := c.add("broker-files-differ", p.Name).because(fmt.Sprintf("node.id is %d, and the cluster has no such broker", id))
		f.Setting, f.Then, f.First = "node.id", "A broker does not start on its logs with another id.", "Keep the broker's id, unless this is a new broker."
	}
	isOld := func(old Process) bool { return old.FromFile && old.isZooKeeperBroker() }
	i := slices.IndexFunc(list, func(old Process) bool { return isOld(old) && old.id() == p.id() })
	same := i >= 0
	if !same { // another broker's file still shows how long records are kept
		c.addNotChecked("whether " + p.Name + " keeps the other settings of its broker. Pass the file with the same id for ZooKeeper mode too")
		if i = slices.IndexFunc(list, isOld); i < 0 {
			return
		}
	}
	old := &list[i]
	before := old.comparable(old)
	after := p.comparable(old)
	names := slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after)))
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		switch {
		case before[name] == after[name], c.hasFindingFor(p, name), p.isOfControllerListener(name), old.isOfControllerListener(name):
			continue
		case isRetentionTime(name) && retention(before) == retention(after):
			continue
		case !same && (name == "log.dirs" || !losesRecords(name, before, after)):
			continue
		}
		s := carriedSetting{name: name}
		if !isPlain(name) {
			s.typ = secretValue
		}
		kind, what := "broker-files-differ", fmt.Sprintf("%s is %s there, and %s in %s", name, s.displayValue(after[name]), s.displayValue(before[name]), old.Name)
		if s.typ == secretValue { // also a setting that Kafka does not know, which need be none
			what = name + " is not as in " + old.Name
		}
		if losesRecords(name, before, after) {
			kind = "broker-file-loses-records"
		}
		c.add(kind, p.Name).because(what).Setting = name
	}
}

// losesRecords tells whether a setting that differs makes the broker keep fewer records.
func losesRecords(name string, before, after map[string]string) bool {
	switch name {
	case "log.dirs":
		return len(without(splitList(before[name]), splitList(after[name]))) > 0
	case "log.cleanup.policy":
		return len(without(splitList(after[name]), splitList(before[name]))) > 0
	case "log.retention.bytes":
		return limitOf(after[name]) < limitOf(before[name])
	}
	return isRetentionTime(name) && retention(after) < retention(before)
}

func isRetentionTime(name string) bool {
	return name == "log.retention.hours" || name == "log.retention.minutes" || name == "log.retention.ms"
}

// retention is in ms. Kafka: KafkaConfig.logRetentionTimeMillis.
func retention(settings map[string]string) float64 {
	if ms := settings["log.retention.ms"]; ms != "" {
		return limitOf(ms)
	}
	if minutes := settings["log.retention.minutes"]; minutes != "" {
		return limitOf(minutes) * 60_000
	}
	return limitOf(settings["log.retention.hours"]) * 3_600_000
}

// limitOf is infinite for -1.
func limitOf(value string) float64 {
	n, err := strconv.ParseFloat(value, 64)
	if err != nil || n < 0 {
		return math.Inf(1)
	}
	return n
}

// comparable has the settings that a migration need not change, and that have no rule of their own, in one spelling.
// old is the broker's file for ZooKeeper mode.
func (p *Process) comparable(old *Process) map[string]string {
	out := maps.Clone(recordDefaults)
	for name, value := range p.Settings {
		isCarried := slices.ContainsFunc(carriedSettings, func(s carriedSetting) bool { return s.name == name || strings.HasSuffix(name, "."+s.name) })
		if (strings.Contains(name, ".") || name == listenersSetting) && !isCarried && !changedByMigration.MatchString(name) {
			out[name] = strings.Join(splitList(value), ",")
		}
	}
	maps.DeleteFunc(out, func(name, value string) bool { return value != "" && strings.EqualFold(value, spelledDefaults[name]) })
	delete(out, config.ListenerProtocol)
	out[config.ListenerName] = p.interBrokerListener()
	for _, name := range []string{listenersSetting, advertisedSetting} { // KRaft has no use for a control plane listener
		out[name] = strings.Join(slices.DeleteFunc(splitList(out[name]), old.isControlPlaneEndpoint), ",")
	}
	if dir, set := out["log.dir"]; set && !p.has("log.dirs") {
		out["log.dirs"] = dir
	}
	delete(out, "log.dir")
	dirs := splitList(out["log.dirs"])
	for i, dir := range dirs {
		dirs[i] = path.Clean(strings.ReplaceAll(dir, `\`, "/"))
	}
	slices.Sort(dirs)
	out["log.dirs"] = strings.Join(dirs, ",")
	return out
}

const controlPlaneSetting = "control.plane.listener.name"

func (p *Process) isControlPlaneEndpoint(endpoint string) bool {
	name, _, _ := strings.Cut(endpoint, ":")
	return slices.Contains(p.listenerNames(controlPlaneSetting), strings.ToUpper(name))
}

// isOfControllerListener reports whether a setting is for a connection with the controller, of either mode.
func (p *Process) isOfControllerListener(setting string) bool {
	listeners := slices.Concat(p.listenerNames(controllerListenersSetting), p.listenerNames(controlPlaneSetting))
	return slices.ContainsFunc(listeners, func(listener string) bool {
		return strings.HasPrefix(setting, "listener.name."+strings.ToLower(listener)+".")
	})
}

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
)

// changedByMigration matches the settings in which a broker's two files must or may differ.
var changedByMigration = regexp.MustCompile(`^(?:zookeeper\.|controller\.|metadata\.|password\.encoder\.|broker\.(?:id|session|heartbeat)|` +
	`node\.id$|process\.roles$|reserved\.broker\.max\.id$|control\.plane\.|inter\.broker\.protocol\.version$|log\.message\.format\.version$|` +
	`sasl\.mechanism\.controller\.|listener\.security\.protocol\.map$|delegation\.token\.master\.key$|leader\.imbalance\.|controlled\.shutdown\.(?:max|retry))`)

// recordDefaults are Kafka's, for the settings that decide whether a broker keeps its records.
var recordDefaults = map[string]string{"log.dirs": "/tmp/kafka-logs", "log.cleanup.policy": "delete", "log.retention.hours": "168", "log.retention.bytes": "-1"}

// sameBroker compares a broker's file for KRaft mode with that for ZooKeeper mode, whole.
func (c *checker) sameBroker(p *Process, list []Process) {
	if id := p.id(); id >= 0 && !c.isBroker(id) && len(c.v.Assigned()) > 0 {
		f := c.add("broker-files-differ", p.Name).because(fmt.Sprintf("node.id is %d, and the cluster has no such broker", id))
		f.Setting, f.Then, f.First = "node.id", "A broker does not start on its logs with another id.", "Keep the broker's id, unless this is a new broker."
	}
	isOld := func(old Process) bool { return old.Secrets && old.isZooKeeperBroker() }
	i := slices.IndexFunc(list, func(old Process) bool { return isOld(old) && old.id() == p.id() })
	same := i >= 0
	if !same { // another broker's file still shows how long records are kept
		c.notChecked("whether " + p.Name + " keeps the other settings of its broker. Give the file with the same id for ZooKeeper mode too")
		if i = slices.IndexFunc(list, isOld); i < 0 {
			return
		}
	}
	old := &list[i]
	before, after := old.comparable(), p.comparable()
	names := slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after)))
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		switch {
		case before[name] == after[name], c.reported(p, name), p.isOfQuorumListener(name):
			continue
		case isRetentionTime(name) && retention(before) == retention(after):
			continue
		case !same && (name == "log.dirs" || !losesRecords(name, before, after)):
			continue
		}
		s := carried{name: name}
		if !isPlain(name) {
			s.typ = secretValue
		}
		kind, what := "broker-files-differ", fmt.Sprintf("%s is %s there, and %s in %s", name, s.shown(after[name]), s.shown(before[name]), old.Name)
		if s.shown(after[name]) == s.shown(before[name]) {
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
		return len(without(listed(before[name]), listed(after[name]))) > 0
	case "log.cleanup.policy":
		return len(without(listed(after[name]), listed(before[name]))) > 0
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
func (p *Process) comparable() map[string]string {
	out := maps.Clone(recordDefaults)
	for name, value := range p.Settings {
		isCarried := slices.ContainsFunc(carriedSettings, func(s carried) bool { return s.name == name || strings.HasSuffix(name, "."+s.name) })
		if (strings.Contains(name, ".") || name == listenersSetting) && !isCarried && !changedByMigration.MatchString(name) {
			out[name] = strings.Join(listed(value), ",")
		}
	}
	if dir, set := out["log.dir"]; set && !p.has("log.dirs") {
		out["log.dirs"] = dir
	}
	delete(out, "log.dir")
	dirs := listed(out["log.dirs"])
	for i, dir := range dirs {
		dirs[i] = path.Clean(strings.ReplaceAll(dir, `\`, "/"))
	}
	slices.Sort(dirs)
	out["log.dirs"] = strings.Join(dirs, ",")
	return out
}

// isOfQuorumListener tells that a setting is for the connection to the controllers.
func (p *Process) isOfQuorumListener(setting string) bool {
	return slices.ContainsFunc(p.listenerNames(controllerListenersSetting), func(listener string) bool {
		return strings.HasPrefix(setting, "listener.name."+strings.ToLower(listener)+".")
	})
}

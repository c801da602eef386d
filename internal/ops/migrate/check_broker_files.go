package migrate

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// A broker gets a new config file when it is restarted in KRaft mode. This file compares that new file
// with the old one, for ZooKeeper mode, to find changes that the migration doesn't require. The worst
// of them make the broker lose records.

// compareBrokerFiles compares a broker's new file with its old one, which it looks for in all. If only
// another broker's old file is there, it still reports a shorter retention.
func (c *checker) compareBrokerFiles(newFile *Process, all []Process) {
	c.checkKeepsBrokerID(newFile)

	oldFile, isSameBroker := zooKeeperFileFor(newFile.id(), all)
	if !isSameBroker {
		c.addNotChecked(fmt.Sprintf(
			"whether %s keeps the other settings of its broker. Pass the file with the same id for ZooKeeper mode too",
			newFile.Name))
	}
	if oldFile == nil {
		return
	}

	controlPlane := oldFile.listenerNames(controlPlaneSetting)
	diff := brokerFileDiff{
		oldFileName: oldFile.Name,
		before:      oldFile.canonicalBrokerSettings(controlPlane),
		after:       newFile.canonicalBrokerSettings(controlPlane),
	}
	for _, name := range diff.changedSettings() {
		mayDiffer := newFile.isForControllerListener(name) || oldFile.isForControllerListener(name)
		if mayDiffer || c.hasFindingFor(newFile, name) {
			continue
		}

		// Another broker may have other directories and other tuning, but should have the same retention.
		losesRecords := diff.shortensRetention(name) || (isSameBroker && diff.removesLogDir(name))
		if losesRecords {
			c.add("broker-file-loses-records", newFile.Name).because(diff.describe(name)).about(name)
		} else if isSameBroker {
			c.add("broker-files-differ", newFile.Name).because(diff.describe(name)).about(name)
		}
	}
}

// checkKeepsBrokerID reports a new file whose ID belongs to no broker of the cluster.
func (c *checker) checkKeepsBrokerID(newFile *Process) {
	id := newFile.id()
	if id < 0 || c.isBroker(id) {
		return // the file has no ID, or that of a broker
	}
	if len(c.view.Assigned()) == 0 {
		return // no broker has replicas, so there are no logs to keep
	}

	why := fmt.Sprintf("node.id is %d, and the cluster has no such broker", id)
	c.add("broker-files-differ", newFile.Name).because(why).about("node.id").
		withEffect("A broker does not start on its logs with another id.").
		withFix("Keep the broker's id, unless this is a new broker.")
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

// isForControllerListener reports whether a setting overrides something for a listener that is used
// to talk to the controller, in either mode.
func (p *Process) isForControllerListener(setting string) bool {
	listeners := slices.Concat(p.listenerNames(controllerListenersSetting), p.listenerNames(controlPlaneSetting))
	return slices.ContainsFunc(listeners, func(listener string) bool {
		return strings.HasPrefix(setting, listenerPrefix(listener))
	})
}

// A brokerFileDiff compares the settings of a broker's old and new file.
type brokerFileDiff struct {
	oldFileName   string
	before, after map[string]string // in canonical spelling, with Kafka's defaults for retention filled in
}

// changedSettings returns the sorted names of the settings that differ. A retention time that is
// merely given in another unit doesn't count.
func (d brokerFileDiff) changedSettings() []string {
	union := maps.Clone(d.before)
	maps.Copy(union, d.after)

	var changed []string
	for _, name := range slices.Sorted(maps.Keys(union)) {
		onlyUnitDiffers := isRetentionTime(name) && retentionMillis(d.before) == retentionMillis(d.after)
		if d.before[name] != d.after[name] && !onlyUnitDiffers {
			changed = append(changed, name)
		}
	}
	return changed
}

// describe returns a clause such as "num.io.threads is not set there, and 16 in old.properties",
// where "there" is the new file.
func (d brokerFileDiff) describe(name string) string {
	if isNonSecret(name) {
		return fmt.Sprintf("%s is %s there, and %s in %s",
			name, cmp.Or(d.after[name], "not set"), cmp.Or(d.before[name], "not set"), d.oldFileName)
	}
	// Hide the values, but don't call them secrets: it may be just a setting that Kafka doesn't know.
	return fmt.Sprintf("%s is not as in %s", name, d.oldFileName)
}

// removesLogDir reports whether the change of a setting takes a log directory away from the broker.
func (d brokerFileDiff) removesLogDir(name string) bool {
	if name != "log.dirs" {
		return false
	}
	removed := without(splitList(d.before[name]), splitList(d.after[name]))
	return len(removed) > 0
}

// shortensRetention reports whether the change of a setting makes the broker delete records sooner.
func (d brokerFileDiff) shortensRetention(name string) bool {
	switch {
	case name == "log.cleanup.policy": // both "delete" and "compact" remove records
		added := without(splitList(d.after[name]), splitList(d.before[name]))
		return len(added) > 0
	case name == "log.retention.bytes":
		return parseRetentionLimit(d.after[name]) < parseRetentionLimit(d.before[name])
	case isRetentionTime(name):
		return retentionMillis(d.after) < retentionMillis(d.before)
	}
	return false
}

func isRetentionTime(name string) bool {
	return name == "log.retention.hours" || name == "log.retention.minutes" || name == "log.retention.ms"
}

// retentionMillis returns how long a broker keeps records. Kafka: KafkaConfig.logRetentionTimeMillis.
func retentionMillis(settings map[string]string) float64 {
	if ms := settings["log.retention.ms"]; ms != "" {
		return parseRetentionLimit(ms)
	}
	if minutes := settings["log.retention.minutes"]; minutes != "" {
		return parseRetentionLimit(minutes) * 60_000
	}
	return parseRetentionLimit(settings["log.retention.hours"]) * 3_600_000
}

// parseRetentionLimit parses a time or size limit. It returns infinity for a negative or invalid value.
func parseRetentionLimit(value string) float64 {
	n, err := strconv.ParseFloat(value, 64)
	if err != nil || n < 0 {
		return math.Inf(1)
	}
	return n
}

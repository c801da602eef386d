package admin

import (
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// A topic znode has one of three JSON formats. Version 2 came with Kafka 2.4 and lists the replicas
// that a reassignment adds and removes. Version 3 came with Kafka 2.8 and can hold a topic ID.
// kstate writes a new topic in the format that the cluster's own brokers would use.

// topicsSampled is the number of topics that are read to find out which format the cluster uses.
const topicsSampled = 20

// A topicFormat says how a topic znode is written.
type topicFormat struct {
	version int32
	hasID   bool
}

// newTopicAssignment returns the contents of a new topic's znode, in the cluster's format.
func (d *draft) newTopicAssignment(partitions []znode.PartitionAssignment) znode.TopicAssignment {
	format := d.clusterTopicFormat()
	assignment := znode.TopicAssignment{Version: format.version, Partitions: partitions}
	if format.hasID {
		assignment.ID = d.planner.randomTopicID()
	}
	return assignment
}

// randomTopicID returns a random ID that Kafka allows for a topic.
func (p *Planner) randomTopicID() model.Uuid {
	for {
		if id := p.randomID(); !id.Reserved() {
			return id
		}
	}
}

// clusterTopicFormat returns the format for a new topic, and adds a note on the evidence. The best
// evidence is the brokers' inter-broker protocol, then the existing topics, then /feature. If in
// doubt, it leaves out the ID, because a controller that uses topic IDs adds one.
func (d *draft) clusterTopicFormat() topicFormat {
	sampled, hasSample := d.sampleTopicFormat()

	settings := d.planner.Settings.Broker
	if protocol := settings.Protocol(); protocol != model.NoIBP {
		var anyRelease model.ReleaseRange
		format := topicFormat{version: topicVersion(anyRelease.Since(protocol)), hasID: protocol.TopicIDs()}
		setting, _ := settings.Lookup(config.Protocol)
		d.addRoutineNote("topic id: %s, based on inter-broker protocol %s from %s",
			model.YesNo(format.hasID), protocol, setting.Source)
		return format
	}

	if hasSample {
		d.addRoutineNote("topic id: %s, like the other topics; their newest znode format is version %d",
			model.YesNo(sampled.hasID), sampled.version)
		return sampled
	}

	hasID := d.featureZnodeImpliesTopicIDs()
	if hasID {
		d.addRoutineNote(
			"topic id: yes, because %s has version 2, which brokers write from inter-broker protocol 3.3 on",
			znode.FeaturePath)
	} else {
		d.addNote("topic id: no, because there is no other topic to compare with, "+
			"and %s does not show protocol 3.3 or newer; a controller that uses topic ids will add one",
			znode.FeaturePath)
	}
	return topicFormat{version: topicVersion(d.releases()), hasID: hasID}
}

// featureZnodeImpliesTopicIDs reports whether /feature shows inter-broker protocol 3.3 or newer.
func (d *draft) featureZnodeImpliesTopicIDs() bool {
	z := d.get(znode.FeaturePath)
	features, err := znode.DecodeFeatures(z.Path, z.Data)
	return !z.Missing && err == nil && features.Version >= 2
}

// sampleTopicFormat returns the newest version among the first few topics, and whether any of them
// has an ID. It reports false if none of them is valid.
func (d *draft) sampleTopicFormat() (newest topicFormat, found bool) {
	for _, z := range d.getAll(d.sampleTopicPaths()...) {
		assignment, isJSON, err := znode.DecodeTopic(z.Path, z.Data)
		if z.Missing || !isJSON || err != nil {
			continue
		}

		found = true
		version := max(assignment.Version, 1) // a znode may lack the field
		newest.version = max(newest.version, version)
		if !assignment.ID.IsZero() {
			newest.hasID = true
		}
	}
	return newest, found
}

// sampleTopicPaths returns the znode paths of the first topicsSampled topics.
func (d *draft) sampleTopicPaths() (paths []string) {
	names := d.children(znode.TopicsPath)
	for _, name := range names[:min(len(names), topicsSampled)] {
		paths = append(paths, znode.TopicPath(name))
	}
	return paths
}

// topicVersion returns the newest znode version that all releases in r write. A newer one would do
// the brokers no harm, but would later be taken for a sign of a newer release.
func topicVersion(r model.ReleaseRange) int32 {
	switch {
	case r.Has(model.IBP_2_8_IV0):
		return 3
	case r.Has(model.IBP_2_4_IV0):
		return 2
	}
	return 1
}

// encodeTopic returns the data of a topic znode in the assignment's own version.
func encodeTopic(assignment znode.TopicAssignment) []byte {
	switch {
	case assignment.Version <= 1:
		return znode.EncodeTopicV1(assignment)
	case assignment.Version == 2:
		return znode.EncodeTopicV2(assignment)
	}
	return znode.EncodeTopic(assignment)
}

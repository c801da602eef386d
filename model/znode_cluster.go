package model

import (
	"maps"
	"math"
	"slices"
	"strconv"
)

// EncodeClusterID returns the data for /cluster/id.
// Kafka: ClusterIdZNode.toJson.
func EncodeClusterID(id string) []byte {
	var w jsonWriter
	return w.open('{').str("version", "1").str("id", id).close('}').b
}

// DecodeClusterID returns the cluster ID stored in /cluster/id.
// Kafka: ClusterIdZNode.fromJson.
func DecodeClusterID(path string, data []byte) (string, error) {
	root, bad := readJSON(path, data)
	if bad != nil {
		return "", bad
	}
	r := newFieldReader(path, &root)
	id := r.str("id")
	if r.err != nil {
		return "", r.err
	}
	return id, nil
}

// ProducerIDBlockSize is the number of producer IDs allocated to a broker at a time.
const ProducerIDBlockSize = 1000

// A ProducerIDBlock is a range of producer IDs, as stored in /latest_producer_id_block.
// Kafka: ProducerIdsBlock.
type ProducerIDBlock struct {
	Broker int32 // the broker that the block was allocated to
	First  int64
	Size   int32
}

// Last returns the last producer ID in the block.
func (b ProducerIDBlock) Last() int64 { return b.First + int64(b.Size) - 1 }

// EncodeProducerIDBlock returns the data for /latest_producer_id_block.
// Kafka: ProducerIdBlockZNode.generateProducerIdBlockJson.
func EncodeProducerIDBlock(b ProducerIDBlock) []byte {
	var w jsonWriter
	return w.open('{').int("version", 1).int("broker", int64(b.Broker)).
		str("block_start", strconv.FormatInt(b.First, 10)).str("block_end", strconv.FormatInt(b.Last(), 10)).close('}').b
}

// DecodeProducerIDBlock decodes /latest_producer_id_block. It returns an error for null data,
// although a controller takes null to mean that no block has been allocated yet.
// Kafka: ProducerIdBlockZNode.parseProducerIdBlockData.
func DecodeProducerIDBlock(path string, data []byte) (ProducerIDBlock, error) {
	root, bad := readJSON(path, data)
	if bad != nil {
		return ProducerIDBlock{}, bad
	}
	r := newFieldReader(path, &root)
	b := ProducerIDBlock{Broker: r.int32("broker"), First: r.quotedInt64("block_start")}
	size := r.quotedInt64("block_end") - b.First + 1
	if r.err == nil && (size < math.MinInt32 || size > math.MaxInt32) {
		r.fail("block_end", root.get("block_end").raw, OutOfRange, "the size of the block does not fit 32 bits")
	}
	b.Size = int32(size)
	if r.err != nil {
		return ProducerIDBlock{}, r.err
	}
	return b, nil
}

func (r *fieldReader) quotedInt64(field string) int64 {
	text := r.str(field)
	if r.err != nil {
		return 0
	}
	n, bad := parseJavaInt(text, 64)
	if bad != "" {
		r.fail(field, r.obj.get(field).raw, bad, "the text is not a number of 64 bits")
	}
	return n
}

// FeatureStatus indicates whether feature versioning is enabled.
type FeatureStatus int32

const (
	FeaturesDisabled FeatureStatus = 0
	FeaturesEnabled  FeatureStatus = 1
)

// FinalizedFeatures holds the contents of /feature.
// Kafka: FeatureZNode.
type FinalizedFeatures struct {
	Version  int32 // 1, or 2 since inter-broker protocol 3.3; see FeatureZnodeVersion
	Status   FeatureStatus
	Features map[string]int16 // finalized level of each feature, by name
}

// EncodeFeatures returns the data for /feature. Version 1 of the format also stores a minimum level
// for each feature, which is set to the finalized level.
// Kafka: FeatureZNode.encode.
func EncodeFeatures(f FinalizedFeatures) []byte {
	var w jsonWriter
	w.open('{').object("features")
	for _, name := range slices.Sorted(maps.Keys(f.Features)) {
		level := int64(f.Features[name])
		w.object(name).int("max_version_level", level)
		if f.Version == 1 {
			w.int("min_version_level", level)
		}
		w.close('}')
	}
	return w.close('}').int("version", int64(f.Version)).int("status", int64(f.Status)).close('}').b
}

// DecodeFeatures decodes version 1 or 2 of /feature. On success, the Features map is never nil.
// Kafka: FeatureZNode.decode.
func DecodeFeatures(path string, data []byte) (FinalizedFeatures, error) {
	root, bad := readJSON(path, data)
	if bad != nil {
		return FinalizedFeatures{}, bad
	}
	r := newFieldReader(path, &root)
	f := FinalizedFeatures{Version: r.int32("version")}
	if r.err == nil && (f.Version < 1 || f.Version > 2) {
		r.fail("version", root.get("version").raw, UnsupportedVersion, "versions are 1 and 2")
	}
	if n := r.optional("status"); n == nil {
		r.fail("status", "", MissingField, "")
	} else if f.Status = FeatureStatus(r.asInt32("status", n)); r.err == nil && f.Status != FeaturesEnabled && f.Status != FeaturesDisabled {
		r.fail("status", n.raw, InvalidValue, "it is neither 0 (disabled) nor 1 (enabled)")
	}
	f.Features = r.featureLevels(f.Version)
	if r.err != nil {
		return FinalizedFeatures{}, r.err
	}
	return f, nil
}

func (r *fieldReader) featureLevels(version int32) map[string]int16 {
	n := r.optional("features")
	if n == nil {
		r.fail("features", "", MissingField, "")
		return nil
	}
	in := r.within("features", n)
	levels := make([]*fieldReader, len(in.obj.keys))
	for i, name := range in.obj.keys { // first check all types, then the values
		levels[i] = in.within(name, &in.obj.kids[i])
		for k, label := range levels[i].obj.keys {
			levels[i].asInt32(label, &levels[i].obj.kids[k])
		}
		r.adopt(*levels[i])
	}
	r.adopt(*in)
	out := make(map[string]int16, len(levels))
	for i, name := range in.obj.keys {
		if r.err != nil {
			break
		}
		out[name] = levels[i].featureLevel(version)
		r.adopt(*levels[i])
	}
	return out
}

// featureLevel reads the levels of one feature. As in Kafka, the result is cut to 16 bits.
func (r *fieldReader) featureLevel(version int32) int16 {
	lowest := int32(1)
	if version == 1 {
		lowest = r.int32("min_version_level")
	}
	level := r.int32("max_version_level")
	switch {
	case r.err != nil:
	case lowest < 1:
		r.fail("min_version_level", itoa(lowest), InvalidValue, "levels begin at 1")
	case level < lowest:
		r.fail("max_version_level", itoa(level), InvalidValue, "it is below "+itoa(lowest))
	}
	return int16(level)
}

// MigrationState holds the contents of /migration, which a KRaft controller writes while it is
// migrating a cluster from ZooKeeper.
// Kafka: ZkMigrationLeadershipState.
type MigrationState struct {
	KRaftControllerID    int32
	KRaftControllerEpoch int32
	KRaftMetadataOffset  int64
	KRaftMetadataEpoch   int32
}

// DecodeMigration decodes /migration.
// Kafka: MigrationZNode.decode.
func DecodeMigration(path string, data []byte) (MigrationState, error) {
	root, bad := readJSON(path, data)
	if bad != nil {
		return MigrationState{}, bad
	}
	r := newFieldReader(path, &root)
	if v := r.int32("version"); r.err == nil && v != 0 {
		r.fail("version", root.get("version").raw, UnsupportedVersion, "the only version is 0")
	}
	m := MigrationState{
		KRaftControllerID:    r.int32("kraft_controller_id"),
		KRaftControllerEpoch: r.int32("kraft_controller_epoch"),
		KRaftMetadataOffset:  r.int64("kraft_metadata_offset"),
		KRaftMetadataEpoch:   r.int32("kraft_metadata_epoch"),
	}
	if r.err != nil {
		return MigrationState{}, r.err
	}
	return m, nil
}

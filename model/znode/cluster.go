package znode

import (
	"maps"
	"math"
	"slices"
	"strconv"

	"kstate/internal/util/text"
)

// EncodeClusterID returns the data for /cluster/id.
// Kafka: ClusterIdZNode.toJson.
func EncodeClusterID(id string) []byte {
	var w jsonWriter
	return w.open('{').str("version", "1").str("id", id).close('}').buf
}

// DecodeClusterID returns the cluster ID stored in /cluster/id.
// Kafka: ClusterIdZNode.fromJson.
func DecodeClusterID(path string, data []byte) (string, error) {
	root, jsonErr := readJSON(path, data)
	if jsonErr != nil {
		return "", jsonErr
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
	w.open('{')
	w.int("version", 1)
	w.int("broker", int64(b.Broker))
	w.str("block_start", strconv.FormatInt(b.First, 10))
	w.str("block_end", strconv.FormatInt(b.Last(), 10))
	return w.close('}').buf
}

// DecodeProducerIDBlock decodes /latest_producer_id_block. It returns an error for null data,
// although a controller takes null to mean that no block has been allocated yet.
// Kafka: ProducerIdBlockZNode.parseProducerIdBlockData.
func DecodeProducerIDBlock(path string, data []byte) (ProducerIDBlock, error) {
	root, jsonErr := readJSON(path, data)
	if jsonErr != nil {
		return ProducerIDBlock{}, jsonErr
	}

	r := newFieldReader(path, &root)
	broker := r.int32("broker")
	first := r.quotedInt64("block_start")
	last := r.quotedInt64("block_end")
	if r.err != nil {
		return ProducerIDBlock{}, r.err
	}

	size := last - first + 1
	if size < math.MinInt32 || size > math.MaxInt32 {
		r.fail("block_end", root.get("block_end").raw, OutOfRange, "the size of the block does not fit 32 bits")
		return ProducerIDBlock{}, r.err
	}
	return ProducerIDBlock{Broker: broker, First: first, Size: int32(size)}, nil
}

// quotedInt64 reads a number that is stored as a string, such as "1000".
func (r *fieldReader) quotedInt64(field string) int64 {
	text := r.str(field)
	if r.err != nil {
		return 0
	}

	n, problem := parseJavaInt(text, 64)
	if problem != "" {
		r.fail(field, r.obj.get(field).raw, problem, "the text is not a number of 64 bits")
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
	w.open('{')

	w.object("features")
	for _, name := range slices.Sorted(maps.Keys(f.Features)) {
		level := int64(f.Features[name])
		w.object(name)
		w.int("max_version_level", level)
		if f.Version == 1 {
			w.int("min_version_level", level)
		}
		w.close('}')
	}
	w.close('}')

	w.int("version", int64(f.Version))
	w.int("status", int64(f.Status))
	return w.close('}').buf
}

// DecodeFeatures decodes version 1 or 2 of /feature. On success, the Features map is never nil.
// Kafka: FeatureZNode.decode.
func DecodeFeatures(path string, data []byte) (FinalizedFeatures, error) {
	root, jsonErr := readJSON(path, data)
	if jsonErr != nil {
		return FinalizedFeatures{}, jsonErr
	}

	r := newFieldReader(path, &root)
	version := r.int32("version")
	if version < 1 || version > 2 {
		r.unsupportedVersion("versions are 1 and 2")
	}

	status := r.featureStatus()
	levels := r.featureLevels(version)
	if r.err != nil {
		return FinalizedFeatures{}, r.err
	}
	return FinalizedFeatures{Version: version, Status: status, Features: levels}, nil
}

func (r *fieldReader) featureStatus() FeatureStatus {
	n := r.requiredNonNull("status")
	if n == nil {
		return FeaturesDisabled
	}

	status := FeatureStatus(r.asInt32("status", n))
	if status != FeaturesEnabled && status != FeaturesDisabled {
		r.fail("status", n.raw, InvalidValue, "it is neither 0 (disabled) nor 1 (enabled)")
	}
	return status
}

// featureLevels reads the finalized level of each feature, given the znode's format version.
func (r *fieldReader) featureLevels(version int32) map[string]int16 {
	n := r.requiredNonNull("features")
	if n == nil {
		return nil
	}

	// A wrong type in any feature is reported before a bad level.
	features := r.nested("features", n)
	features.checkObjectsOfInts()
	r.recordError(features.err)
	if r.err != nil {
		return nil
	}

	levels := make(map[string]int16, len(n.keys))
	for i, name := range n.keys {
		feature := features.nested(name, &n.children[i])
		levels[name] = feature.featureLevel(version)
		r.recordError(feature.err)
	}
	return levels
}

// featureLevel reads one feature's object and returns its finalized level. As in Kafka, the level is
// truncated to 16 bits.
func (r *fieldReader) featureLevel(version int32) int16 {
	minLevel := int32(1)
	if version == 1 {
		minLevel = r.int32("min_version_level")
	}
	maxLevel := r.int32("max_version_level")
	if r.err != nil {
		return 0
	}

	switch {
	case minLevel < 1:
		r.fail("min_version_level", text.Itoa(minLevel), InvalidValue, "levels begin at 1")
	case maxLevel < minLevel:
		r.fail("max_version_level", text.Itoa(maxLevel), InvalidValue, "it is below "+text.Itoa(minLevel))
	}
	return int16(maxLevel)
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
	root, jsonErr := readJSON(path, data)
	if jsonErr != nil {
		return MigrationState{}, jsonErr
	}

	r := newFieldReader(path, &root)
	version := r.int32("version")
	if version != 0 {
		r.unsupportedVersion("the only version is 0")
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

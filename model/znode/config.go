package znode

import (
	"bytes"
	"maps"
	"slices"
	"strings"
)

// EncodeConfig returns the data for an entity's config znode. It sorts the configs by name, whereas
// Kafka writes them in hash map order.
// Kafka: ConfigEntityZNode.encode.
func EncodeConfig(config map[string]string) []byte {
	var w jsonWriter
	w.open('{').int("version", 1).object("config")
	for _, name := range slices.Sorted(maps.Keys(config)) {
		w.str(name, config[name])
	}
	return w.close('}').close('}').buf
}

// DecodeConfig decodes an entity's config znode. Null data, invalid JSON and JSON without a
// "config" object all yield an empty, non-nil map. It returns an error if a config value is not a
// string or the data's text encoding is broken.
// Kafka: ConfigEntityZNode.decode.
func DecodeConfig(path string, data []byte) (map[string]string, error) {
	config := map[string]string{}
	if data == nil || scanConfig(data, config) {
		return config, nil
	}
	return decodeConfigSlow(path, data)
}

// scanConfig decodes the compact JSON that Kafka itself writes into config, which may be nil if the
// caller only wants to validate data. It is much faster than the full parser, and expects exactly
// this layout:
//
//	{"version":1,"config":{"cleanup.policy":"compact","retention.ms":"1000"}}
//
// For any other data it returns false, and the caller must discard config and use decodeConfigSlow.
func scanConfig(data []byte, config map[string]string) bool {
	rest, ok := bytes.CutPrefix(data, []byte(`{"version":1,"config":{`))
	if !ok {
		return false
	}

	s := byteScanner{data: rest}
	for first := true; !s.failed && !s.accept('}'); first = false {
		if !first {
			s.expect(',')
		}
		name := s.plainString()
		s.expect(':')
		value := s.plainString()

		if config != nil {
			config[string(name)] = string(value)
		}
	}

	// The loop consumed the inner object's closing brace. Only the outer one may remain.
	s.expect('}')
	return !s.failed && s.pos == len(rest)
}

// decodeConfigSlow is the slow path of DecodeConfig, which uses the full parser.
func decodeConfigSlow(path string, data []byte) (map[string]string, error) {
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return nil, jsonErr
	}

	config := map[string]string{}
	object := root.get("config")
	if !isJSON || object == nil || object.kind != jsonObject {
		return config, nil
	}

	r := fieldReader{path: path, prefix: "config.", obj: object}
	for i, name := range object.keys {
		config[name] = r.asString(name, &object.children[i])
	}
	if r.err != nil {
		return nil, r.err
	}
	return config, nil
}

// A ConfigChange holds the contents of a config change notification znode.
type ConfigChange struct {
	Version    int32  // 1 (Kafka 0.8 and 0.9) or 2
	EntityPath string // entity type and name, e.g. "topics/orders"
}

// EncodeConfigChange returns the data for a version 2 config change notification.
// Kafka: ConfigEntityChangeNotificationSequenceZNode.encode.
func EncodeConfigChange(entityPath string) []byte {
	var w jsonWriter
	return w.open('{').int("version", 2).str("entity_path", entityPath).close('}').buf
}

// DecodeConfigChange decodes a version 1 or 2 config change notification and reports whether one is
// present. Invalid JSON counts as no notification and is not an error.
// Kafka: ZkConfigManager.ConfigChangedNotificationHandler.
func DecodeConfigChange(path string, data []byte) (c ConfigChange, present bool, err error) {
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return ConfigChange{}, false, jsonErr
	}
	if !isJSON {
		return ConfigChange{}, false, nil
	}

	r := newFieldReader(path, &root)
	c.Version = r.int32("version")
	switch c.Version {
	case 1:
		c.EntityPath = r.entityPathV1()
	case 2:
		c.EntityPath = r.entityPathV2()
	default:
		r.unsupportedVersion("versions are 1 and 2")
	}
	if r.err != nil {
		return ConfigChange{}, false, r.err
	}
	return c, true, nil
}

// entityPathV1 reads the entity of a version 1 notification, which has separate fields for its type
// and name.
func (r *fieldReader) entityPathV1() string {
	entityType := r.nonNullString("entity_type")
	if entityType != ConfigTypeTopics && entityType != ConfigTypeClients {
		r.fail("entity_type", entityType, InvalidValue, "version 1 knows topics and clients")
	}
	return entityType + "/" + r.nonNullString("entity_name")
}

// entityPathV2 reads the entity of a version 2 notification, which has one field of the form type/name.
func (r *fieldReader) entityPathV2() string {
	entityPath := r.nonNullString("entity_path")

	entityType, _, hasName := strings.Cut(entityPath, "/")
	knownTypes := []string{ConfigTypeTopics, ConfigTypeClients, ConfigTypeUsers, ConfigTypeBrokers, ConfigTypeIPs}
	if !hasName || !slices.Contains(knownTypes, entityType) {
		reason := "it must be type/name with a type of " + strings.Join(knownTypes, ", ")
		r.fail("entity_path", entityPath, InvalidValue, reason)
	}
	return entityPath
}

// nonNullString reads a required string. A JSON null counts as a missing field.
func (r *fieldReader) nonNullString(field string) string {
	if n := r.requiredNonNull(field); n != nil {
		return r.asString(field, n)
	}
	return ""
}

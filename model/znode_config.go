package model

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
	return w.close('}').close('}').b
}

// DecodeConfig decodes an entity's config znode. Null data, invalid JSON and JSON without a
// "config" object all yield an empty, non-nil map. It returns an error if a config value is not a
// string or the data's text encoding is broken.
// Kafka: ConfigEntityZNode.decode.
func DecodeConfig(path string, data []byte) (map[string]string, error) {
	out := map[string]string{}
	if data == nil || scanConfig(data, out) {
		return out, nil
	}
	return decodeConfig(path, data)
}

// scanConfig reads the text that Kafka itself writes, and is much faster than a full parser. For any other text it
// returns false, and decodeConfig reads it. settings may be nil.
func scanConfig(data []byte, settings map[string]string) bool {
	rest, ok := bytes.CutPrefix(data, []byte(`{"version":1,"config":{`))
	if !ok {
		return false
	}
	s := byteScanner{data: rest}
	for first := true; !s.bad && !s.lit('}'); first = false {
		if !first {
			s.want(',')
		}
		name := s.plainString()
		s.want(':')
		if value := s.plainString(); settings != nil {
			settings[string(name)] = string(value)
		}
	}
	return s.lit('}') && !s.bad && s.i == len(rest)
}

func decodeConfig(path string, data []byte) (map[string]string, error) {
	out := map[string]string{}
	root, ok, bad := readLenientJSON(path, data)
	if bad != nil {
		return nil, bad
	}
	n := root.get("config")
	if !ok || n == nil || n.kind != jsonObject {
		return out, nil
	}
	r := fieldReader{path: path, prefix: "config.", obj: n}
	for i, name := range n.keys {
		out[name] = r.asString(name, &n.kids[i])
	}
	if r.err != nil {
		return nil, r.err
	}
	return out, nil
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
	return w.open('{').int("version", 2).str("entity_path", entityPath).close('}').b
}

// DecodeConfigChange decodes a version 1 or 2 config change notification and reports whether one is
// present. Invalid JSON counts as no notification and is not an error.
// Kafka: ZkConfigManager.ConfigChangedNotificationHandler.
func DecodeConfigChange(path string, data []byte) (c ConfigChange, present bool, err error) {
	root, ok, bad := readLenientJSON(path, data)
	if bad != nil {
		return c, false, bad
	}
	if !ok {
		return c, false, nil
	}
	r := newFieldReader(path, &root)
	c.Version = r.int32("version")
	switch {
	case r.err != nil:
	case c.Version == 1:
		entityType := r.givenString("entity_type")
		if r.err == nil && entityType != ConfigTypeTopics && entityType != ConfigTypeClients {
			r.fail("entity_type", entityType, InvalidValue, "version 1 knows topics and clients")
		}
		c.EntityPath = entityType + "/" + r.givenString("entity_name")
	case c.Version == 2:
		c.EntityPath = r.givenString("entity_path")
		entityType, _, named := strings.Cut(c.EntityPath, "/")
		types := []string{ConfigTypeTopics, ConfigTypeClients, ConfigTypeUsers, ConfigTypeBrokers, ConfigTypeIPs}
		if r.err == nil && (!named || !slices.Contains(types, entityType)) {
			r.fail("entity_path", c.EntityPath, InvalidValue, "it must be type/name with a type of "+strings.Join(types, ", "))
		}
	default:
		r.fail("version", root.get("version").raw, UnsupportedVersion, "versions are 1 and 2")
	}
	if r.err != nil {
		return ConfigChange{}, false, r.err
	}
	return c, true, nil
}

// givenString is a string that must exist and not be null.
func (r *fieldReader) givenString(field string) string {
	n := r.optional(field)
	if n == nil {
		r.fail(field, "", MissingField, "")
		return ""
	}
	return r.asString(field, n)
}

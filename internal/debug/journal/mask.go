package journal

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"kstate/model/znode"
)

// masked replaces a secret. It is valid base64, so it also works for fields of type []byte.
const masked = "/masked/"

// secretFreeRoots are the parts of ZooKeeper's tree in which Kafka keeps no secrets.
var secretFreeRoots = []string{
	znode.BrokersPath,
	znode.AdminPath,
	znode.ControllerPath,
	znode.IsrChangeNotificationPath,
	znode.LogDirEventNotificationPath,
	znode.ClusterPath,
	znode.ProducerIDBlockPath,
	znode.FeaturePath,
	znode.ConsumersPath,
	znode.ConfigChangesPath,
	znode.MigrationPath,
	znode.ACLPath,
}

// maskData returns the data of the znode at path with its secrets masked. In a config, only the
// values of secret settings are replaced. Data at an unrecognized path is masked entirely.
func maskData(path string, data []byte) []byte {
	if len(data) == 0 {
		return data
	}
	if !isRecognizedPath(path) {
		return []byte(masked)
	}

	config, secretNames, readable := znode.SecretSettings(path, data)
	if !readable {
		return []byte(masked)
	}
	if secretNames == nil {
		return data
	}

	for _, name := range secretNames {
		config[name] = masked
	}
	return znode.EncodeConfig(config)
}

// isRecognizedPath reports whether path begins with one of secretFreeRoots or is under /config.
func isRecognizedPath(path string) bool {
	startsPath := func(root string) bool { return strings.HasPrefix(path, root) }
	return slices.ContainsFunc(secretFreeRoots, startsPath) || strings.HasPrefix(path, znode.ConfigPath+"/")
}

// MaskSettings returns a copy of a broker's settings with the secret values masked.
func MaskSettings(settings map[string]string) map[string]string {
	result := make(map[string]string, len(settings))
	for name, value := range settings {
		if znode.IsSecretBrokerSetting(name) && value != "" {
			value = masked
		}
		result[name] = value
	}
	return result
}

// encodeMasked returns the JSON encoding of v with its secrets masked, or "null" if v can't be encoded.
func encodeMasked(v any) []byte {
	encoded, err := json.Marshal(v)
	if err != nil {
		return []byte("null")
	}
	result, ok := maskJSON(encoded)
	if !ok {
		return []byte("null")
	}
	return result
}

// maskJSON returns the JSON document data with its secrets masked. A document without secrets is
// returned unchanged. maskJSON returns false if data is not valid JSON.
func maskJSON(data []byte) ([]byte, bool) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber() // a float64 would round large IDs
	var document any
	if err := decoder.Decode(&document); err != nil || decoder.More() {
		return nil, false
	}

	changed := maskValue(document)
	if !changed {
		return data, true
	}
	result, err := json.Marshal(document)
	return result, err == nil
}

// maskValue masks the secrets in a decoded JSON value, in place, and reports whether it changed anything.
func maskValue(value any) (changed bool) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			changed = maskValue(element) || changed
		}
	case map[string]any:
		changed = maskObject(value)
	}
	return changed
}

// maskObject implements maskValue for an object. It recognizes a secret by its name, in two forms:
//
//	{"name": "ssl.key.password", "value": "hunter2"}
//	{"ssl.key.password": "hunter2"}
func maskObject(object map[string]any) (changed bool) {
	if isSecretPair(object) {
		changed = maskString(object, "Value") || changed
		changed = maskString(object, "value") || changed
	}

	for key, value := range object {
		if znode.IsSecret(key) {
			changed = maskString(object, key) || changed
		}
		changed = maskValue(value) || changed
	}
	return changed
}

// isSecretPair reports whether object is a name/value pair whose name is that of a secret.
func isSecretPair(object map[string]any) bool {
	for _, key := range []string{"Name", "name", "Key", "key"} {
		if name, ok := object[key].(string); ok && znode.IsSecret(name) {
			return true
		}
	}
	return false
}

// maskString masks object[key] if it is a non-empty string, and reports whether the value changed.
func maskString(object map[string]any, key string) bool {
	text, ok := object[key].(string)
	if !ok || text == "" || text == masked {
		return false
	}
	object[key] = masked
	return true
}
